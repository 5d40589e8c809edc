//go:build system

package faults_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
)

// slowBucket returns the URL of a bucket that takes half a second for each call.
func slowBucket(t *testing.T) string {
	t.Helper()
	store := s3mem.New()
	if err := store.CreateBucket("spool"); err != nil {
		t.Fatal(err)
	}
	bucket := gofakes3.New(store).Server()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		<-time.After(500 * time.Millisecond)
		bucket.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	return "s3://spool/main?region=eu-central-1&endpoint=" + server.URL
}

// TestSpoolingEndsInASlowBucket: senders that never retry keep posting ordered messages to two instances, through an
// outage and until the database takes the requests of all of them again.
func TestSpoolingEndsInASlowBucket(t *testing.T) {
	t.Parallel()
	w := newSpoolWorld(t)
	bucket := slowBucket(t)
	inBucket := func(c *gateway.Config) { c.Settings.Spool = bucket }
	first := w.Start(t, inBucket)
	books := rig.NewDownstream(t, nil)
	rig.RegisterHandler(t, first, "books", books.URL, map[string]any{"ordering": "key"})
	rig.RegisterOrders(t, first)
	instances := []*rig.Instance{first, w.Start(t, inBucket)}
	if err := w.server.Kill(); err != nil {
		t.Fatal(err)
	}

	const senders = 8
	var (
		sending          sync.WaitGroup
		ended            atomic.Bool
		sent, sinceSpool atomic.Int64
	)
	end := func() { ended.Store(true); sending.Wait() }
	defer end()
	for key := range senders {
		sending.Go(func() {
			for n := 0; !ended.Load(); n++ {
				status, header, err := rig.PostShop(t.Context(), http.DefaultClient, instances[(key+n)%2].Public,
					fmt.Sprintf("%d-%06d", key, n), fmt.Appendf(nil, `{"order": "%d"}`, key))
				sent.Add(1)
				if status != http.StatusOK {
					t.Errorf("a request got %d, %v", status, err)
					return
				}
				sinceSpool.Add(1)
				if header.Get("Inbox-Spooled") != "" {
					sinceSpool.Store(0)
				}
			}
		})
	}
	rig.Eventually(t, "requests are spooled", func() bool { return sent.Load() > 4*senders })
	w.startDatabase(t)
	rig.Eventually(t, "spooling ends", func() bool { return sinceSpool.Load() > 4*senders })
	end()
	rig.Eventually(t, "all are delivered", func() bool { return books.Distinct() == int(sent.Load()) })
	if n := w.Count(t, `SELECT count(*) FROM inbox_message AS a JOIN inbox_message AS b USING (ordering_key)
		WHERE ordering_key <> '' AND a.id < b.id AND a.message_id > b.message_id`); n > 0 {
		t.Errorf("%d pairs of messages are out of order", n)
	}
}
