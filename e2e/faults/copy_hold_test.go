//go:build system

package faults_test

import (
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// drill is a running production, and a dump of it in which one delivery is due. Production has paused that.
type drill struct {
	*spoolWorld
	production *rig.Instance
	copied     *rig.World
	app        *rig.Downstream
}

func newDrill(t *testing.T) *drill {
	t.Helper()
	d := &drill{spoolWorld: newSpoolWorld(t), app: rig.NewDownstream(t, nil)}
	d.production = d.startShop(t)
	rig.RegisterHandler(t, d.production, "books", d.app.URL, map[string]any{"paused": true})
	d.production.Post(t, "paid")
	d.copied = d.dumpTo(t, "drill")
	d.copied.Exec(t, `UPDATE handler SET paused = false`)
	return d
}

func (d *drill) adopt(t *testing.T, status int) string {
	t.Helper()
	return rig.Local(t, status, "spool", "adopt", "--database-url", d.copied.URL, "--spool", "file://"+d.folder,
		"--secret-keys", rig.SecretKeys)
}

func (d *drill) wantNoClaim(t *testing.T) {
	t.Helper()
	if n := d.copied.Count(t, `SELECT count(*) FROM delivery WHERE claim_seq <> 0`) + d.app.Distinct(); n > 0 {
		t.Fatalf("the copy has claimed or sent %d deliveries", n)
	}
}

func (d *drill) awaitDelivery(t *testing.T) {
	t.Helper()
	rig.Eventually(t, "the app gets the event", func() bool { return d.app.Distinct() > 0 })
}

func TestHeldCopy(t *testing.T) {
	t.Parallel()
	d := newDrill(t)
	rig.WantTexts(t, "the refusal", rig.Local(t, 1, "copy", "hold", "--database-url", d.URL), "is using this database")
	rig.Local(t, 0, "copy", "hold", "--database-url", d.copied.URL)
	stop(t, d.production)

	heartbeat, beats := rig.Answers(t, func(string) int { return http.StatusOK })
	folder := t.TempDir() // it has no owner, so only the hold keeps the copy out
	i := d.copied.Start(t, spoolIn(folder), func(c *gateway.Config) { c.Settings.HeartbeatURL = heartbeat })
	rig.RegisterOutbox(t, i, "orders", rig.OpenShop(t, pgtest.New(t).URL).URL)
	i.Expect(t, 0, "handlers create worker --source shop --pull")
	i.Post(t, "new")
	var pulled client.PulledDeliveries
	i.Call(t, http.MethodPost, "/handlers/worker/pull", map[string]any{"wait": "1s"}, &pulled)
	i.Expect(t, 0, "messages erase --text grace@example.org --reason staging --yes")
	i.Finding(t, "copy_held")
	d.wantNoClaim(t)
	outward := []string{"retention", "heartbeat", "incidents", "gap_checks", "outbox/orders"}
	runs := func(task string) bool { return strings.Contains(rig.Scrape(t, i), `task="`+task+`"`) }
	if at := slices.IndexFunc(outward, runs); at >= 0 {
		t.Errorf("the held copy runs the task %s", outward[at])
	}
	ownsSpool := func() bool { _, err := os.Stat(folder + "/owner/database"); return err == nil }
	if owned := ownsSpool(); owned || beats.Load() > 0 {
		t.Errorf("the held copy has sent %d heartbeats; it owns the spool: %t", beats.Load(), owned)
	}

	rig.Local(t, 0, "copy", "lift", "--database-url", d.copied.URL)
	d.awaitDelivery(t)
	for _, task := range outward {
		rig.Eventually(t, "the task "+task+" runs", func() bool { return runs(task) })
	}
	rig.Eventually(t, "the copy owns its spool", ownsSpool)
	i.AwaitNoFinding(t, "copy_held")
	i.Expect(t, 0, "audit", "copy.hold", "copy.lift")
}

func TestDumpHoldsItselfBesideProduction(t *testing.T) {
	t.Parallel()
	d := newDrill(t)
	d.copied.Start(t, func(c *gateway.Config) { c.Settings.Roles = []string{"processor"} })
	i := d.copied.Start(t, spoolIn(d.folder))
	i.FindingWith(t, "copy_held", "another database was at work")
	rig.WantTexts(t, "the refusal", d.adopt(t, 1), "is still using the spool")
	d.wantNoClaim(t)

	d.closeDatabase(t, d.database())
	mustSpool(t, d.production, "shop", "late", "{}")
	stop(t, d.production)
	d.adopt(t, 0)
	d.awaitDelivery(t)
	awaitStored(t, d.copied, "late")
}

func TestRestoreIsNotHeld(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]func(*testing.T, *drill){
		"the old instances were stopped": func(t *testing.T, d *drill) { stop(t, d.production) },
		"they have lost their database":  func(t *testing.T, d *drill) { d.closeDatabase(t, d.database()) },
		"it has owned the spool": func(t *testing.T, d *drill) {
			stop(t, d.production)
			d.adopt(t, 0)
			(&drill{spoolWorld: d.spoolWorld, copied: d.World}).adopt(t, 0)
			d.Start(t, spoolIn(d.folder))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := newDrill(t)
			end(t, d)
			d.copied.Start(t, spoolIn(d.folder))
			d.awaitDelivery(t)
		})
	}
}
