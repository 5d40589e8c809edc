//go:build system

package faults_test

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// TestAsynchronousFailover: a standby takes over that lacks delivered messages, and a pooler hides the change. New
// messages get new webhook-ids, and one of the instances reports the recovery.
func TestAsynchronousFailover(t *testing.T) {
	t.Parallel()
	primary := pgtest.Cluster(t, nil)
	direct := rig.WorldAt(t, primary.URL(""))
	books := rig.NewDownstream(t, nil)
	pager := rig.NewDownstream(t, nil)
	first := direct.Start(t)
	rig.RegisterShop(t, first)
	rig.RegisterHandler(t, first, "books", books.URL, nil)
	rig.RegisterHandler(t, first, "pager", pager.URL, map[string]any{
		"sources": []string{"inboxd"}, "message_types": []string{"database.recovered"},
	})
	if err := first.Stop(); err != nil {
		t.Fatal(err)
	}
	standby := pgtest.Standby(t, primary)
	if err := standby.Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
	name := newSwitch(t, primary.URL(""))
	w := &rig.World{URL: rig.StartPooler(t, name.url(primary.URL(""))), Token: direct.Token}
	log := &rig.LockedBuffer{}
	logged := func(cfg *gateway.Config) { cfg.Log = zerolog.New(log) }
	instances := []*rig.Instance{w.Start(t, logged), w.Start(t, logged)}
	const each = 5
	send := func(prefix string) {
		t.Helper()
		for n := range each {
			rig.Eventually(t, "a message is taken", func() bool {
				status, _, _ := rig.PostShop(t.Context(), http.DefaultClient, instances[n%2].Public, fmt.Sprint(prefix, n), nil)
				return status == http.StatusOK
			})
		}
	}
	send("lost")
	rig.Eventually(t, "the messages are delivered", func() bool { return books.Distinct() == each })

	if err := errors.Join(primary.Kill(), standby.Restart(t.Context())); err != nil {
		t.Fatal(err)
	}
	reader := (&rig.World{URL: standby.URL(""), Token: w.Token}).Start(t, func(c *gateway.Config) {
		c.Settings.ReadOnly = true
	})
	promote(t, standby)
	name.lead(standby.URL(""))
	send("new")
	rig.Eventually(t, "the new messages have webhook-ids of their own", func() bool { return books.Distinct() == 2*each })
	rig.Eventually(t, "the recovery's notice arrives", func() bool { return pager.Distinct() > 0 })
	rig.Eventually(t, "the recovery is logged", func() bool {
		return strings.Contains(log.String(), "The database was recovered")
	})
	if n := strings.Count(log.String(), "The database was recovered"); n != 1 || pager.Distinct() != 1 {
		t.Errorf("%d log lines and %d notices, want one of each", n, pager.Distinct())
	}
	if list := reader.Command(t, 0, "messages", "list"); !strings.Contains(list, "new0") {
		t.Errorf("the read-only instance lists:\n%s", list)
	}
}
