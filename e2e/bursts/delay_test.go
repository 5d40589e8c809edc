//go:build system

package bursts_test

import (
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

func TestWrongDelay(t *testing.T) {
	t.Parallel()
	withAndWithoutOrder(t, func(t *testing.T, s site, settings map[string]any) {
		awaitLeft := func(n int) {
			t.Helper()
			rig.Eventually(t, "the deliveries are sent", func() bool { return s.Count(t, `SELECT count(*) FROM delivery`) <= n })
		}
		search := s.addApp(t, "search", settings, nil)
		s.deliver(t, issue(1, 1, 1))
		s.Expect(t, 0, "handlers change search --delay 24h")
		waiting := []event{issue(1, 2, 1), issue(1, 4, 1), issue(1, 5, 1)}
		s.send(t, waiting[0], issue(1, 3, 1), waiting[1], waiting[2])

		s.Expect(t, 0, "deliveries retry --handler search")
		s.awaitNone(t, `SELECT FROM job WHERE status = 'running'`)
		s.Expect(t, 0, "replay "+s.number(t, issue(1, 1, 1)))
		awaitLeft(4)
		search.want(t, "1/1 v1", "1/1 v1")

		want := []string{"1/3 v1"}
		if settings["ordering"] == "key" {
			want = []string{"1/2 v1", "1/3 v1"}
			waiting = waiting[1:]
		}
		s.Expect(t, 0, "deliveries retry --wait "+s.number(t, issue(1, 3, 1)))
		awaitLeft(len(waiting))
		search.want(t, want...)

		s.Expect(t, 0, "handlers change search --delay 1h")
		s.awaitNone(t, `SELECT FROM delivery WHERE not_before <> received_at + '1 h'`)
		search.want(t)
		s.run(t, "handlers change search --delay 0s")
		search.wantAll(t, waiting...)
	})
}
