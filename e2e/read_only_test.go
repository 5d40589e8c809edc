package e2e

import (
	"bytes"
	"context"
	"net/http"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/gateway"
	"github.com/inboxd/inboxd/postgres/pgtest"
	"github.com/inboxd/inboxd/program"
)

// TestReadOnly: an instance on a hot standby is ready, serves reads, and refuses changes with the right error.
func TestReadOnly(t *testing.T) {
	t.Parallel()
	primary := pgtest.Cluster(t, nil)
	w := worldAt(t, primary.URL(""))
	one := w.start(t)
	registerShop(t, one)
	registerHandler(t, one, "books", newDownstream(t, nil).URL, nil)
	post := func(id string) {
		t.Helper()
		status, _, err := postShop(t.Context(), http.DefaultClient, one.public, id, []byte("{}"))
		if status != http.StatusOK {
			t.Fatalf("%d, %v", status, err)
		}
	}
	post("before")
	standby := pgtest.Standby(t, primary)
	replica := (&world{url: standby.URL(""), token: w.token, pool: w.pool}).start(t, func(c *gateway.Config) {
		c.Settings.ReadOnly = true
	})
	post("after")
	eventually(t, "the standby shows what came since", func() bool {
		text := replica.command(t, 0, "messages", "list")
		return strings.Contains(text, "before") && strings.Contains(text, "after")
	})
	for _, args := range [][]string{
		{"sources", "list"},
		{"sources", "get", "shop"},
		{"sources", "unregistered"},
		{"handlers", "list"},
		{"handlers", "blocked", "books"},
		{"handlers", "try", "true"},
		{"messages", "get", "1"},
		{"messages", "timeline", "1"},
		{"deliveries", "list"},
		{"parked", "list"},
		{"quarantine", "list"},
		{"jobs", "list"},
		{"lookup", "before"},
		{"stats"},
		{"system"},
		{"audit"},
	} {
		replica.command(t, 0, args...)
	}
	ctx, end := context.WithCancel(t.Context())
	defer end()
	shown, ended := new(lockedBuffer), make(chan int)
	go func() {
		ended <- program.Run(ctx, []string{"tail", "--since", "1h", "--api", replica.admin, "--token", replica.token},
			shown, shown, nil)
	}()
	post("at last")
	eventually(t, "the tail shows what comes", func() bool { return strings.Contains(shown.String(), "at last") })
	end()
	<-ended
	for _, args := range [][]string{
		{"sources", "create", "more", "--provider", "none"},
		{"handlers", "pause", "books"},
		{"replay", "1"},
		{"sources", "delete", "shop"},
	} {
		var said bytes.Buffer
		status := program.Run(t.Context(), append(args, "--api", replica.admin, "--token", replica.token), &said, &said, nil)
		if status != exitConflict || !strings.Contains(said.String(), "--read-only") {
			t.Errorf("%v ended with %d: %s", args, status, said.String())
		}
	}
}
