package tasks_test

import (
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/relay/tasks"
)

// A password that looks like a placeholder is refused on entry. An earlier release may have stored it, and it may work.
func TestPlaceholderPassword(t *testing.T) {
	t.Parallel()
	const url = "postgres://u:********@127.0.0.1:1/app"
	source := &inbox.Source{Provider: inbox.ProviderOutbox, Secrets: []inbox.Secret{url}}
	if err := tasks.Check(t.Context(), source); err == nil || !strings.Contains(err.Error(), "placeholder") {
		t.Errorf("Check = %v, want it to name the placeholder", err)
	}
	store, err := tasks.Open(t.Context(), source)
	if err != nil {
		t.Fatalf("Open = %v", err)
	}
	store.Close()
}
