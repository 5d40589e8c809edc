//go:build system

package bursts_test

import (
	"encoding/json"
	"maps"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"sync"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// seen is a request that an app has answered.
type seen struct {
	name                            string
	accepted, replay, late, fetched bool
}

// app is a handler that notes its requests in the order of its answers.
type app struct {
	mu   sync.Mutex
	seen []seen
}

// newApp starts an app and returns its URL. If accepts is nil, it accepts everything.
func newApp(t *testing.T, accepts func(event string) bool) (*app, string) {
	t.Helper()
	a := &app{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var body struct {
			Name   string
			Events []struct{ Name string } // with as_provider, an event of GoCardless is a batch of one
		}
		err := json.NewDecoder(r.Body).Decode(&body)
		if len(body.Events) == 1 {
			body.Name = body.Events[0].Name
		}
		accepted := err == nil && (accepts == nil || accepts(body.Name))
		a.mu.Lock()
		defer a.mu.Unlock()
		a.seen = append(a.seen, seen{
			body.Name, accepted, r.Header.Get("Inbox-Replay") != "0", r.Header.Get("Inbox-Late") != "",
			r.Header.Get("Inbox-Fetched") != "",
		})
		if !accepted {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	}))
	t.Cleanup(server.Close)
	return a, server.URL
}

// connect runs `inboxd connect` for a new app. The source and the handler have the provider's name.
func (s site) connect(t *testing.T, provider string, accepts func(event string) bool) *app {
	t.Helper()
	a, url := newApp(t, accepts)
	printed := s.Command(t, 0, "connect", provider, "--to", url, "--secret-file", rig.TempFile(t, secret))
	s.paths[provider] = regexp.MustCompile(`/in/\S+`).FindString(printed)
	return a
}

// addApp registers a new app as a handler of all sources. By default its retries are an hour apart.
func (s site) addApp(t *testing.T, name string, settings map[string]any, accepts func(event string) bool) *app {
	t.Helper()
	a, url := newApp(t, accepts)
	all := map[string]any{
		"message_types": []string{
			"order.updated", "order.created", "issues", "customer.subscription.updated", "payments.submitted",
		},
		"backoff_base": "1h", "backoff_cap": "1h",
	}
	maps.Copy(all, settings)
	rig.RegisterHandler(t, s.Instance, name, url, all)
	return a
}

// take returns what the app has seen since the last call.
func (a *app) take() (all []seen) {
	a.mu.Lock()
	defer a.mu.Unlock()
	all = a.seen
	a.seen = nil
	return all
}

func (a *app) takeAccepted() (names []string) {
	for _, s := range a.take() {
		if s.accepted && s.late {
			names = append(names, s.name+" late")
		} else if s.accepted {
			names = append(names, s.name)
		}
	}
	return names
}

// want checks what the app has accepted since the last check.
func (a *app) want(t *testing.T, names ...string) {
	t.Helper()
	if got := a.takeAccepted(); !slices.Equal(got, names) {
		t.Errorf("the app accepted %q, want %q", got, names)
	}
}

// wantAll is like want, in any order.
func (a *app) wantAll(t *testing.T, events ...event) {
	t.Helper()
	got := a.takeAccepted()
	names := []string(nil)
	for _, e := range events {
		names = append(names, e.name)
	}
	slices.Sort(got)
	slices.Sort(names)
	if !slices.Equal(got, names) {
		t.Errorf("the app accepted %q, want %q", got, names)
	}
}
