//go:build system

package database_test

import (
	"bytes"
	"context"
	"net/http"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/program"
)

// TestReadOnly: an instance on a hot standby is ready, serves reads, and refuses changes with the right error.
func TestReadOnly(t *testing.T) {
	t.Parallel()
	primary := pgtest.Cluster(t, nil)
	w := rig.WorldAt(t, primary.URL(""))
	one := w.Start(t)
	rig.RegisterShop(t, one)
	rig.RegisterHandler(t, one, "books", rig.NewDownstream(t, nil).URL, nil)
	post := func(id string) {
		t.Helper()
		status, _, err := rig.PostShop(t.Context(), http.DefaultClient, one.Public, id, []byte("{}"))
		if status != http.StatusOK {
			t.Fatalf("%d, %v", status, err)
		}
	}
	post("before")
	standby := pgtest.Standby(t, primary)
	replica := (&rig.World{URL: standby.URL(""), Token: w.Token, Pool: w.Pool}).Start(t, func(c *gateway.Config) {
		c.Settings.ReadOnly = true
	})
	post("after")
	rig.Eventually(t, "the standby shows what came since", func() bool {
		text := replica.Command(t, 0, "messages", "list")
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
		replica.Command(t, 0, args...)
	}
	ctx, end := context.WithCancel(t.Context())
	defer end()
	shown := new(rig.LockedBuffer)
	ended := make(chan int)
	go func() {
		ended <- program.Run(ctx, []string{"tail", "--since", "1h", "--api", replica.Admin, "--token", replica.Token},
			shown, shown, nil)
	}()
	post("at last")
	rig.Eventually(t, "the tail shows what comes", func() bool { return strings.Contains(shown.String(), "at last") })
	end()
	<-ended
	for _, args := range [][]string{
		{"sources", "create", "more", "--provider", "none"},
		{"handlers", "pause", "books"},
		{"replay", "1"},
		{"sources", "delete", "shop"},
	} {
		var said bytes.Buffer
		status := program.Run(t.Context(), append(args, "--api", replica.Admin, "--token", replica.Token), &said, &said, nil)
		if status != rig.ExitConflict || !strings.Contains(said.String(), "--read-only") {
			t.Errorf("%v ended with %d: %s", args, status, said.String())
		}
	}
}
