//go:build system

package delivery_test

import (
	"fmt"
	"net/http"
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/testing/long"
)

// TestIntakeBesideManyChanges: while handlers are registered one after the other, at one instance and by several
// scripts, the other takes every message in, and each goes to the handlers of its commit.
func TestIntakeBesideManyChanges(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	one := w.Start(t)
	two := w.Start(t)
	rig.RegisterShop(t, one)
	down := rig.NewDownstream(t, nil)
	scripts := 4
	handlers := long.Or(15, 50)
	var registering errgroup.Group
	for script := range scripts {
		registering.Go(func() error {
			for n := range handlers {
				body := map[string]any{
					"name": fmt.Sprintf("h-%d-%d", script, n), "url": down.URL,
					"sources": []string{"shop"}, "message_types": []string{"other"},
				}
				api := rig.Operators{URL: one.Admin, Token: one.Token}
				if status, err := api.Call(t.Context(), http.MethodPost, "/handlers", body, nil); status != http.StatusCreated {
					return fmt.Errorf("registering was answered %d, %w", status, err)
				}
			}
			return nil
		})
	}
	registered := make(chan error, 1)
	go func() { registered <- registering.Wait() }()
	rig.Eventually(t, "the other instance knows the shop", func() bool {
		status, _, err := rig.PostShop(t.Context(), http.DefaultClient, two.Public, "first", []byte("{}"))
		return err == nil && status == http.StatusOK
	})
	for n := 0; ; n++ {
		select {
		case err := <-registered:
			if err != nil {
				t.Fatal(err)
			}
			rig.RegisterHandler(t, one, "all", down.URL, nil)
			status, _, err := rig.PostShop(t.Context(), http.DefaultClient, two.Public, "last", []byte("{}"))
			if status != http.StatusOK {
				t.Fatalf("the last one was answered %d, %v", status, err)
			}
			if got := w.Count(t, `SELECT count(*) FROM inbox_message AS m WHERE message_id = 'last' AND EXISTS (
SELECT FROM delivery_status AS d WHERE d.id = m.id)`); got != 1 {
				t.Error("a message didn't reach a handler that had been registered before")
			}
			t.Logf("%d messages came in meanwhile", n)
			return
		default:
			status, _, err := rig.PostShop(t.Context(), http.DefaultClient, two.Public, fmt.Sprint("m", n), []byte("{}"))
			if status != http.StatusOK {
				t.Fatalf("message %d was answered %d, %v", n, status, err)
			}
		}
	}
}
