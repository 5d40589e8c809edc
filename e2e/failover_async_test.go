package e2e

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/gateway"
	"github.com/inboxd/inboxd/postgres/pgtest"
)

// TestAsynchronousFailover: a standby takes over that lacks delivered messages, and a pooler hides the change. New
// messages get new webhook-ids, and one of the instances reports the recovery.
func TestAsynchronousFailover(t *testing.T) {
	t.Parallel()
	primary := pgtest.Cluster(t, nil)
	direct := worldAt(t, primary.URL(""))
	books, pager := newDownstream(t, nil), newDownstream(t, nil)
	first := direct.start(t)
	registerShop(t, first)
	registerHandler(t, first, "books", books.URL, nil)
	registerHandler(t, first, "pager", pager.URL, map[string]any{
		"sources": []string{"inboxd"}, "message_types": []string{"database.recovered"},
	})
	if err := first.stop(); err != nil {
		t.Fatal(err)
	}
	standby := pgtest.Standby(t, primary)
	if err := standby.Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
	name := newSwitch(t, primary.URL(""))
	w := &world{url: startPooler(t, name.url(primary.URL(""))), token: direct.token}
	log := &lockedBuffer{}
	logged := func(cfg *gateway.Config) { cfg.Log = zerolog.New(log) }
	instances := []*instance{w.start(t, logged), w.start(t, logged)}
	const each = 5
	send := func(prefix string) {
		t.Helper()
		for n := range each {
			eventually(t, "a message is taken", func() bool {
				status, _, _ := postShop(t.Context(), http.DefaultClient, instances[n%2].public, fmt.Sprint(prefix, n), nil)
				return status == http.StatusOK
			})
		}
	}
	send("lost")
	eventually(t, "the messages are delivered", func() bool { return books.distinct() == each })

	if err := errors.Join(primary.Kill(), standby.Restart(t.Context())); err != nil {
		t.Fatal(err)
	}
	reader := (&world{url: standby.URL(""), token: w.token}).start(t, func(c *gateway.Config) {
		c.Settings.ReadOnly = true
	})
	promote(t, standby)
	name.lead(standby.URL(""))
	send("new")
	eventually(t, "the new messages have webhook-ids of their own", func() bool { return books.distinct() == 2*each })
	eventually(t, "the recovery is reported", func() bool {
		return pager.distinct() > 0 && strings.Contains(log.String(), "The database was recovered")
	})
	if n := strings.Count(log.String(), "The database was recovered"); n != 1 || pager.distinct() != 1 {
		t.Errorf("%d log lines and %d notices, want one of each", n, pager.distinct())
	}
	if list := reader.command(t, 0, "messages", "list"); !strings.Contains(list, "new0") {
		t.Errorf("the read-only instance lists:\n%s", list)
	}
}
