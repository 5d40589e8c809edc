package delivery_test

import (
	"net/http"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// TestARejectedMessageIsPassed: the leader and a processor pass the message, and its timeline says so. The backoff is
// much shorter than the leader's interval.
func TestARejectedMessageIsPassed(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	url, _ := rig.Answers(t, func(id string) int {
		if id == "will_be_due" {
			return http.StatusInternalServerError
		}
		return http.StatusOK
	})
	rig.RegisterOrders(t, i)
	rig.RegisterHandler(t, i, "app", url, map[string]any{
		"ordering": "key", "pass_rejected": true, "breaker_failures": 1, "backoff_base": "4s", "backoff_cap": "4s",
		"max_retry_count": 100,
	})
	rejected := i.MustPost(t, "will_be_due", `{"order": "a"}`)
	paid := i.MustPost(t, "paid", `{"order": "a"}`)
	w.Exec(t, `UPDATE delivery SET first_failed_at = now() - interval '1 min' WHERE status <> 'WAITING'`)

	rig.Eventually(t, "the second message is delivered", func() bool {
		return w.Count(t, `SELECT count(*) FROM outcome WHERE result = 'DONE'`) == 1
	})
	i.Expect(t, 0, "messages timeline "+rejected, "passed by message "+paid)
	w.CheckClean(t)
}
