package gateway

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

type oneToken struct {
	token inbox.OperatorToken
	err   error
	hangs bool
}

func (s *oneToken) TokenByHash(ctx context.Context, _ [32]byte) (*inbox.OperatorToken, error) {
	if s.hangs {
		<-ctx.Done()
	}
	return &s.token, s.err
}

// TestScrapeTokens plays each history, and then scrapes during an outage. The token expires after a day.
func TestScrapeTokens(t *testing.T) {
	t.Parallel()
	for history, want := range map[string]bool{
		"":                            false,
		"scrape 4m":                   true,
		"scrape 6m":                   false,
		"scrape 4m scrape 4m":         true,
		"scrape 4m down 9h":           true,
		"scrape hang":                 true,
		"scrape down 25h":             false,
		"scrape down 1h scrape up 6m": false,
		"scrape revoke scrape":        false,
		"scrape revoke 2s":            false,
		"scoped scrape":               false,
	} {
		now := time.Now()
		store := &oneToken{token: inbox.OperatorToken{Scope: inbox.Everything(), ExpiresAt: now.Add(24 * time.Hour)}}
		s := &scrapeTokens{store: store, now: func() time.Time { return now }}
		var err error
		for step := range strings.FieldsSeq(history + " down scrape") {
			switch step {
			case "scrape":
				_, err = s.TokenByHash(t.Context(), [32]byte{})
			case "down", "revoke", "up":
				store.err = map[string]error{"down": inbox.ErrUnavailable, "revoke": inbox.ErrNotFound}[step]
			case "hang":
				store.hangs = true
			case "scoped":
				store.token.Scope.Sources = []string{"shop"}
			default:
				passed, _ := time.ParseDuration(step)
				now = now.Add(passed)
				_ = s.forget(t.Context(), store)
			}
		}
		if (err == nil) != want {
			t.Errorf("after %q the scrape gets %v", history, err)
		}
	}
}
