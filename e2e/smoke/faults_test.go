package smoke_test

import (
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/feature/spool"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/lib/blob"
	"github.com/inboxd/inboxd/internal/lib/seal"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

func TestKillLosesNothing(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	addresses := rig.FreeAddresses(t, 2)
	books := rig.NewDownstream(t, nil)
	p := w.StartProcess(t, addresses[0], addresses[1])
	rig.RegisterShop(t, &p.Instance)
	rig.RegisterHandler(t, &p.Instance, "books", books.URL, nil)
	load := rig.StartLoad(8, func() string { return p.Public })
	defer load.Stop()
	rig.Eventually(t, "200 messages are acknowledged", func() bool { return load.Count() >= 200 })
	p.Kill()
	load.Stop()
	if lost := load.Missing(t, w); len(lost) > 0 {
		t.Fatalf("%d acknowledged messages aren't stored, such as %s", len(lost), lost[0])
	}

	// The test doesn't wait for the leases of the killed process.
	w.Exec(t, `UPDATE delivery SET lease_until = now() - interval '1 s' WHERE status = 'PROCESSING'`)
	w.Start(t)
	awaitFinished(t, w)
	if stored := w.Count(t, `SELECT count(*) FROM inbox_message`); books.Distinct() != stored {
		t.Errorf("the handler got %d of %d messages", books.Distinct(), stored)
	}
}

func TestSpoolBridgesAnOutage(t *testing.T) {
	t.Parallel()
	server := pgtest.Cluster(t, nil)
	folder := t.TempDir()
	shop := newApp(t, nil)
	w := rig.WorldAt(t, server.URL(""))
	i := w.Start(t, func(c *gateway.Config) { c.Settings.Spool = "file://" + folder })
	connectStripe(t, i, shop)
	keys, err := seal.Parse(rig.SecretKeys)
	if err != nil {
		t.Fatal(err)
	}
	rig.Eventually(t, "the spool knows the source", func() bool {
		copied, err := spool.Files{Store: blob.Folder(folder), Keys: keys}.ReadSources(t.Context())
		return err == nil && len(copied.Sources) == 1
	})
	if err := server.Kill(); err != nil {
		t.Fatal(err)
	}
	for _, id := range []string{"evt_1", "evt_1", "evt_2"} {
		if post(t, i, id, "pi_1").Get("Inbox-Spooled") != "true" {
			t.Errorf("%s wasn't spooled", id)
		}
	}
	if err := server.Restart(t.Context()); err != nil {
		t.Fatal(err)
	}
	awaitRows(t, w, 2, `outcome`)
	shop.want(t, w, "evt_1 evt_2")
}
