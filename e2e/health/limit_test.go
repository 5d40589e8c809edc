//go:build system

package health_test

import (
	"fmt"
	"net/http"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// TestLimitedHandler: an instance that sends nothing itself shows the limits of those that do, while they apply.
func TestLimitedHandler(t *testing.T) {
	t.Parallel()
	const kind = "handler_limited"
	w := rig.NewWorld(t)
	sender := w.Start(t)
	admin := w.Start(t, rig.OnlyAdmin)
	var recovered atomic.Bool
	app := rig.NewDownstream(t, func(_ http.ResponseWriter, r *http.Request, _ []byte) {
		if !recovered.Load() {
			<-r.Context().Done()
		}
	})
	rig.RegisterShop(t, sender)
	rig.RegisterHandler(t, sender, "app", app.URL, map[string]any{
		"ordering": "key", "when_parked": "skip", "pass_rejected": true, "timeout": "1s", "concurrency": 8,
		"breaker_failures": 0, "max_retry_count": 100,
	})
	rig.PostMany(t, sender, 16)
	limited := func() bool { return slices.Contains(rig.Kinds(admin.Findings(t)), kind) }
	sender.Reported(t, "the handler is limited", limited)
	admin.Expect(t, 0, "handlers get app --json", kind, "of its 8 slots at 1 instance.")

	// The report of the running instance is dated ahead, so that it stays current however long the test takes.
	w.Exec(t, `
INSERT INTO instance (name, reported_at, state)
SELECT other.name, now() + other.ahead, jsonb_build_object('slots', jsonb_build_object(h.id, 7))
FROM handler AS h, (VALUES ('running', interval '1 hour'), ('killed', '-1 min')) AS other (name, ahead)`)
	admin.FindingWith(t, kind, "to 7 of its 8 slots at 2 instances.")
	w.Exec(t, `DELETE FROM instance WHERE name = 'running'`)

	recovered.Store(true)
	sender.Expect(t, 0, "handlers change app --timeout 1m")
	n := 0
	sender.Reported(t, "quick answers have ended the limit", func() bool {
		n++
		sender.Post(t, fmt.Sprint("later-", n))
		return !limited()
	})
}
