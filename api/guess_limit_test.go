package api_test

import (
	"context"
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/api"
	"github.com/inboxd/inboxd/internal/inbox"
)

// TestGuesses checks that an address with too many unknown tokens gets 429 without a database query. Other addresses
// aren't affected, and neither is a recently valid token from the same address.
func TestGuesses(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	guesses := api.NewGuessLimit(3, time.Hour)
	pass := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusOK) })
	guarded := api.RequireToken(g.DB, guesses, zerolog.Nop())(pass)
	try := func(address, token string) *httptest.ResponseRecorder {
		request := httptest.NewRequestWithContext(t.Context(), "GET", "/", nil)
		request.RemoteAddr = address
		if token != "" {
			request.Header.Set("Authorization", "Bearer "+token)
		}
		request.Header.Set("X-Forwarded-For", fmt.Sprint(time.Now().UnixNano())) // doesn't bypass the limit
		answer := httptest.NewRecorder()
		guarded.ServeHTTP(answer, request)
		return answer
	}
	fresh := g.as(t, inbox.OperatorToken{Name: "fresh", Role: inbox.RoleRead, Scope: inbox.Everything()}).token
	const guesser, neighbour = "192.0.2.7:1000", "192.0.2.8:1000"
	for range 10 { // valid and missing tokens don't count as failures
		for _, token := range []string{g.token, ""} {
			if got := try(guesser, token).Code; got == http.StatusTooManyRequests {
				t.Fatalf("with the token %q: %d", token, got)
			}
		}
	}
	for i := range 6 {
		answer := try(fmt.Sprintf("192.0.2.7:%d", 2000+i), fmt.Sprintf("inboxd_guess%d", i))
		want := http.StatusUnauthorized
		if i >= 3 {
			want = http.StatusTooManyRequests
			if wait, err := strconv.Atoi(answer.Header().Get("Retry-After")); err != nil || wait < 1 || wait > 3600 {
				t.Errorf("Retry-After = %q, want the seconds until the next try", answer.Header().Get("Retry-After"))
			}
			if !strings.Contains(answer.Body.String(), string(api.ProblemTooManyTries)) {
				t.Errorf("answered %s", answer.Body.String())
			}
		}
		if answer.Code != want {
			t.Errorf("failure %d = %d, want %d", i+1, answer.Code, want)
		}
	}
	if got := try(guesser, fresh).Code; got != http.StatusTooManyRequests {
		t.Errorf("a guess that is right at last = %d, want 429 without a look", got)
	}
	if got := try(guesser, g.token).Code; got != http.StatusOK {
		t.Errorf("a token that was valid before = %d, want 200", got)
	}
	if got := try(neighbour, fresh).Code; got != http.StatusOK {
		t.Errorf("another address = %d, want 200", got)
	}
	if err := g.RevokeToken(t.Context(), operator, "fresh"); err != nil {
		t.Fatal(err)
	}
	if got := try(guesser, fresh).Code; got != http.StatusUnauthorized {
		t.Errorf("the first look at a token that is no longer valid = %d, want 401", got)
	}
	if got := try(guesser, fresh).Code; got != http.StatusTooManyRequests {
		t.Errorf("the next = %d, want 429", got)
	}
	// An IPv6 /64 network counts as one address.
	for i := range 4 {
		got := try(fmt.Sprintf("[2001:db8::%x]:1", i+1), "inboxd_guess").Code
		if (got == http.StatusTooManyRequests) != (i == 3) {
			t.Errorf("address %d of one network: %d", i, got)
		}
	}
}

// TestGuessLimitIsBounded checks that the limit's memory is bounded, even with many addresses.
func TestGuessLimitIsBounded(t *testing.T) {
	t.Parallel()
	guesses := api.NewGuessLimit(1, time.Hour)
	guarded := api.RequireToken(noTokens{}, guesses, zerolog.Nop())(http.NotFoundHandler())
	for i := range 25_000 {
		request := httptest.NewRequestWithContext(t.Context(), "GET", "/", nil)
		request.RemoteAddr = fmt.Sprintf("10.%d.%d.%d:1", i>>16, i>>8&255, i&255)
		request.Header.Set("Authorization", "Bearer inboxd_guess")
		guarded.ServeHTTP(httptest.NewRecorder(), request)
	}
	if n := guesses.TrackedAddresses(); n < 10_000 || n > 20_000 {
		t.Errorf("%d addresses are remembered, want 10,000 to 20,000", n)
	}
}

// noTokens is a store without tokens.
type noTokens struct{}

func (noTokens) TokenByHash(context.Context, [sha256.Size]byte) (*inbox.OperatorToken, error) {
	return nil, inbox.ErrNotFound
}
