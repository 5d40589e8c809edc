package e2e

import (
	"net/http"
	"testing"
)

// TestStartReadsNoMessages: an instance becomes ready and serves metrics while the message tables are locked. `inboxd
// bench lists` measures the times with ten million messages.
func TestStartReadsNoMessages(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	tx, err := w.pool.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = tx.Rollback(t.Context()) }()
	if _, err := tx.Exec(t.Context(),
		`LOCK TABLE inbox_message, inbox_key, inbox_biz_key, delivery, outcome, attempt, quarantine`); err != nil {
		t.Fatal(err)
	}
	i := w.start(t) // waits until it is ready
	if status := i.probe("/metrics"); status != http.StatusOK {
		t.Errorf("GET /metrics = %d", status)
	}
	if err := tx.Rollback(t.Context()); err != nil {
		t.Fatal(err)
	}
}
