//go:build system

package sources_test

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/testing/eventstest"
)

// TestAFetchedEventBreaksTheOrder: the first of two events about an object never arrives. GitHub's have no event time.
func TestAFetchedEventBreaksTheOrder(t *testing.T) {
	t.Parallel()
	for provider, store := range map[string]string{
		"stripe": "gaps check shop --since 3d --store",
		"github": "sources change shop --on-gap store",
	} {
		t.Run(provider, func(t *testing.T) {
			t.Parallel()
			f := eventstest.New(t, provider)
			w := rig.NewWorld(t)
			i := w.Start(t, rig.WithSheets(f))
			source := rig.ListedSource(f, "shop")
			if provider == "stripe" { // each of the fake's events has an object of its own
				source["settings"] = map[string]any{"ordering_key": "{json:type}"}
			}
			i.Call(t, "POST", "/sources", source, nil)
			w.Exec(t, `UPDATE source SET created_at = now() - interval '3 h', comparable_from = NULL`)

			var latest atomic.Value
			app := rig.NewDownstream(t, func(_ http.ResponseWriter, r *http.Request, _ []byte) {
				latest.Store(r.Header.Get("Inbox-Message-Id"))
			})
			i.Expect(t, 0, "handlers create app --source shop --ordering key --pass-rejected --to "+app.URL)
			awaitLatest := func(event int) {
				rig.Eventually(t, "the app's latest event is "+f.ID(event), func() bool { return latest.Load() == f.ID(event) })
			}
			isReported := func() bool {
				err := i.RunTask(t, "order_breaks")
				return err == nil && strings.Contains(i.Command(t, 0, "handlers", "get", "app"), "after newer ones")
			}

			f.Add(2, time.Now().Add(-2*time.Hour), time.Minute, "")
			if status := f.Post(1, i.Public+"/in/shop"); status != http.StatusOK {
				t.Fatalf("the webhook is answered with %d", status)
			}
			awaitLatest(1)
			i.Expect(t, 0, store)
			awaitLatest(0)
			rig.Eventually(t, "the broken order is reported", isReported)

			i.Expect(t, 0, "replay --handler app --out-of-order --type *")
			awaitLatest(1)
			rig.Eventually(t, "the finding ends", func() bool { return !isReported() })
		})
	}
}
