package e2e

import (
	"fmt"
	"net/http"
	"testing"

	"golang.org/x/sync/errgroup"
)

// TestIntakeBesideManyChanges: while handlers are registered one after the other, at one instance and by several
// scripts, the other takes every message in, and each goes to the handlers of its commit.
func TestIntakeBesideManyChanges(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	one, two := w.start(t), w.start(t)
	registerShop(t, one)
	down := newDownstream(t, nil)
	const scripts, handlers = 4, 50
	var registering errgroup.Group
	for script := range scripts {
		registering.Go(func() error {
			for n := range handlers {
				body := map[string]any{
					"name": fmt.Sprintf("h-%d-%d", script, n), "url": down.URL,
					"sources": []string{"shop"}, "message_types": []string{"other"},
				}
				api := operators{url: one.admin, token: one.token}
				if status, err := api.call(t.Context(), http.MethodPost, "/handlers", body, nil); status != http.StatusCreated {
					return fmt.Errorf("registering was answered %d, %w", status, err)
				}
			}
			return nil
		})
	}
	registered := make(chan error, 1)
	go func() { registered <- registering.Wait() }()
	eventually(t, "the other instance knows the shop", func() bool {
		status, _, err := postShop(t.Context(), http.DefaultClient, two.public, "first", []byte("{}"))
		return err == nil && status == http.StatusOK
	})
	for n := 0; ; n++ {
		select {
		case err := <-registered:
			if err != nil {
				t.Fatal(err)
			}
			registerHandler(t, one, "all", down.URL, nil)
			status, _, err := postShop(t.Context(), http.DefaultClient, two.public, "last", []byte("{}"))
			if status != http.StatusOK {
				t.Fatalf("the last one was answered %d, %v", status, err)
			}
			if got := w.count(t, `SELECT count(*) FROM inbox_message AS m WHERE message_id = 'last' AND EXISTS (
SELECT FROM delivery_status AS d WHERE d.id = m.id)`); got != 1 {
				t.Error("a message didn't reach a handler that had been registered before")
			}
			t.Logf("%d messages came in meanwhile", n)
			return
		default:
			status, _, err := postShop(t.Context(), http.DefaultClient, two.public, fmt.Sprint("m", n), []byte("{}"))
			if status != http.StatusOK {
				t.Fatalf("message %d was answered %d, %v", n, status, err)
			}
		}
	}
}
