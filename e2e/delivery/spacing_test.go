//go:build system

package delivery_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// TestABacklogKeepsSomeSpacing: two events arrive three seconds apart while their handler is paused. Afterwards, the
// app has half of that time for the first one. A busy machine can only make that longer.
func TestABacklogKeepsSomeSpacing(t *testing.T) {
	t.Parallel()
	answers := make(chan time.Time, 10)
	url, _ := rig.Answers(t, func(string) int {
		answers <- time.Now()
		return http.StatusOK
	})
	w, i := connectApp(t, url, "")
	i.Expect(t, 0, "handlers pause app")
	postOfSubscription(t, i, "first", "subscription", 0)
	rig.Eventually(t, "the first event has waited for three seconds", func() bool {
		return w.Count(t, `SELECT count(*) FROM delivery WHERE received_at < now() - interval '3 s'`) == 1
	})
	postOfSubscription(t, i, "second", "subscription", 3)

	i.Expect(t, 0, "handlers resume app")
	awaitDone(t, w, 2)
	first := <-answers
	second := <-answers
	took := w.Count(t, `SELECT ceil(extract(epoch FROM duration) * 1000)::integer FROM outcome ORDER BY id LIMIT 1`)
	want := (3*time.Second - time.Duration(took)*time.Millisecond) / 2
	if got := second.Sub(first); got < want {
		t.Errorf("the second event came %s after the answer to the first, want at least %s", got, want)
	}
	w.CheckClean(t)
}
