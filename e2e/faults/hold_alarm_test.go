//go:build system

package faults_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/testing/alerttest"
)

func TestAHeldDatabasePagesAtItsFirstWebhook(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	pager := alerttest.New(t, "pagerduty")
	var types rig.LockedBuffer
	plain := rig.NewDownstream(t, func(_ http.ResponseWriter, r *http.Request, _ []byte) {
		_, _ = types.Write([]byte(r.Header.Get("Inbox-Message-Type") + " "))
	})
	w.Exec(t, `UPDATE copy_hold SET held_by = 'operator'`)
	first := w.Start(t)
	second := w.Start(t)
	rig.RegisterShop(t, first)
	rig.RegisterHandler(t, first, "books", rig.NewDownstream(t, nil).URL, nil)
	first.Expect(t, 0, "handlers create plain --source inboxd --type database.* --to "+plain.URL)
	second.Expect(t, 0, "handlers create pager --source inboxd --format pagerduty --to "+pager.URL)
	want := func(open int, notices string, instances ...*rig.Instance) {
		t.Helper()
		rig.Eventually(t, "the notices are sent", func() bool {
			for _, i := range instances {
				_ = i.RunTask(t, "hold_alarm") // PagerDuty fails once
			}
			return pager.OpenIncidents() == open && len(types.String()) >= len(notices)
		})
		if got := strings.TrimSpace(types.String()); got != notices {
			t.Fatalf("the notices are %q, want %q", got, notices)
		}
		if got := instances[0].Metric(t, "inboxd_held_with_webhooks"); int(got) != open {
			t.Errorf("the metric is %v, want %d", got, open)
		}
	}

	const held = "This database is held as a copy"
	first.Expect(t, 0, "handlers list", held)
	first.Expect(t, 0, "handlers ping books", held)
	rig.WantTexts(t, "spool adopt", rig.Local(t, 0, "spool", "adopt", "--database-url", w.URL,
		"--spool", "file://"+t.TempDir(), "--secret-keys", rig.SecretKeys), held)
	first.Expect(t, 0, "sources create demo --provider stripe --mock")
	first.Expect(t, 0, "send demo")
	rig.PostStripe(t, first, "demo", "a forgery", []byte("{}"))
	want(0, "", first, second)

	pager.Fail(http.StatusInternalServerError)
	first.Post(t, "paid")
	second.Post(t, "shipped")
	want(1, "incident.opened", first, second)
	stop(t, first)
	stop(t, second)
	restarted := w.Start(t)
	restarted.Post(t, "refunded")
	want(1, "incident.opened", restarted)
	stop(t, restarted)

	// A copy of this database doesn't end its alert.
	copied := rig.NewWorld(t)
	copied.Exec(t, `DROP SCHEMA public CASCADE; CREATE SCHEMA public`)
	w.CopyTo(t, copied.URL)
	copied.Exec(t, `UPDATE copy_hold SET held_by = '', writer = pg_current_xact_id()::xid`)
	if err := copied.Start(t, rig.OnlyAdmin).RunTask(t, "hold_alarm"); err != nil || pager.OpenIncidents() != 1 {
		t.Fatalf("after the lift of a copy, %d alerts are open: %v", pager.OpenIncidents(), err)
	}

	rig.Local(t, 0, "copy", "lift", "--database-url", w.URL)
	want(0, "incident.opened incident.closed", w.Start(t))
}
