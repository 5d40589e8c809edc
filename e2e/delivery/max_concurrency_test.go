//go:build system

package delivery_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

func TestMaxConcurrencySetting(t *testing.T) {
	t.Parallel()
	url := rig.NewDownstream(t, nil).URL
	w, i := connectApp(t, url, "")
	rising := i.Command(t, 0, "export")
	const both = "    concurrency: 10\n    max_concurrency: 64\n"
	if !strings.Contains(rising, both) {
		t.Fatalf("the export lacks the two limits:\n%s", rising)
	}
	i.Expect(t, 0, "connect stripe --dry-run --to "+url, "  max_concurrency: 64", "up to 320")
	i.Expect(t, 0, "connect stripe --name small --concurrency 3 --to "+url, "at once: up to 3.")
	i.Expect(t, 0, "connect stripe --name large --to "+url, "at once: up to 64.", "large --concurrency N")
	i.Expect(t, rig.ExitUsage, "handlers create strict --source app --ordering key --max-concurrency 64 --to "+url,
		"pass rejected messages")
	i.Expect(t, rig.ExitUsage, "handlers change app --max-concurrency 1001", "concurrency")

	wantLimits := func(after, want string) {
		t.Helper()
		if w.Count(t, `SELECT count(*) FROM handler WHERE name = 'app' AND concurrency || '-' || max_concurrency = $1`,
			want) != 1 {
			t.Errorf("after %s, the limits aren't %s:\n%s", after, want, i.Command(t, 0, "handlers", "list"))
		}
	}
	for _, file := range []struct{ limits, want, says string }{
		{"    concurrency: 5\n    max_concurrency: 64\n", "5-64", "still allows"},
		{"    concurrency: 10\n", "10-0", "max_concurrency"},
		{"", "10-64", "max_concurrency"},
	} {
		i.Expect(t, 0, "apply "+rig.YAMLFile(t, "limits.yaml", strings.Replace(rising, both, file.limits, 1)), file.says)
		wantLimits("a file with "+file.limits, file.want)
	}

	const dropped = "no longer has a maximum concurrency of 64"
	for _, change := range []struct{ flags, want, says string }{
		{"--concurrency 2", "2-0", dropped},
		{"--concurrency 10", "10-0", dropped},
		{"--concurrency 100 --max-concurrency 64", "100-64", "has no effect"},
		{"--pass-rejected=false", "10-0", dropped},
		{"--max-retry-count 3", "10-0", dropped},
		{"--timeout 10s", "10-64", " 10-64 "},
	} {
		i.Expect(t, 0, "handlers change app "+change.flags, change.says)
		wantLimits(change.flags, change.want)
		i.Expect(t, 0, "apply "+rig.YAMLFile(t, "export.yaml", rising))
	}

	w.Exec(t, `UPDATE handler SET max_concurrency = 64, pass_rejected = false`) // as 0.4.3 can leave it
	i.Expect(t, 0, "apply "+rig.YAMLFile(t, "rollback.yaml", i.Command(t, 0, "export")))
}

// TestSlotsRise: a handler gets a second slot, and loses it with a 429. internal/core/retries tests the rule itself.
func TestSlotsRise(t *testing.T) {
	t.Parallel()
	var (
		i     *rig.Instance
		risen atomic.Bool
	)
	const slots = `inboxd_handler_slots{handler="app"}`
	app := rig.NewDownstream(t, func(w http.ResponseWriter, _ *http.Request, _ []byte) {
		// The app reads the metric itself, because the slots fall again if its answers happen to slow down.
		if !risen.Load() && i.Metric(t, slots) == 2 && !risen.Swap(true) {
			w.WriteHeader(http.StatusTooManyRequests)
		}
	})
	_, i = connectApp(t, app.URL, " --concurrency 1 --max-concurrency 2")
	for sent := 0; !risen.Load(); {
		for range 50 {
			sent++
			rig.PostStripe(t, i, "app", storySecret, fmt.Appendf(nil, `{"id": "evt_%d", "type": "ping"}`, sent))
		}
		rig.Eventually(t, "the app has the events", func() bool { return app.Distinct() == sent })
		if sent > 20000 {
			t.Fatal("the slots don't rise")
		}
	}
	rig.Eventually(t, "the slots have fallen", func() bool { return i.Metric(t, slots) == 1 })
	i.Reported(t, "the statistics have the slots", func() bool {
		return strings.Contains(strings.Join(strings.Fields(i.Command(t, 0, "stats", "--json")), ""), `"slots":[1]`)
	})
}
