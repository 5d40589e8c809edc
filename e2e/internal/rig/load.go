package rig

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/testing/long"
)

// Load sends messages of the shop until it is stopped, each until it is answered 2xx, as a provider does.
type Load struct {
	Mu       sync.Mutex
	acked    map[string]time.Time // when the 2xx came
	Statuses map[int]int
	Errors   []error       // requests without an answer
	Refusals []http.Header // headers of the 503s
	counted  time.Time     // when Count was last called
	cancel   context.CancelFunc
	senders  sync.WaitGroup
}

// StartLoad starts senders that send to the URL that target currently returns.
func StartLoad(senders int, target func() string) *Load {
	ctx, cancel := context.WithCancel(context.Background())
	l := &Load{acked: make(map[string]time.Time), Statuses: make(map[int]int), counted: time.Now(), cancel: cancel}
	for sender := range senders {
		l.senders.Go(func() {
			client := &http.Client{Transport: &http.Transport{}, Timeout: 15 * time.Second}
			defer client.CloseIdleConnections()
			for n := 0; ctx.Err() == nil; n++ {
				id := fmt.Sprintf("m-%d-%d", sender, n)
				for !l.send(client, target, id) {
					if ctx.Err() != nil {
						return
					}
					time.Sleep(20 * time.Millisecond) // a provider that sends again waits a little
				}
				l.rest(ctx)
			}
		})
	}
	return l
}

// burst is how long senders keep their full speed after a call of Count. It outlasts a pause of Eventually.
const burst = 2 * time.Second

// rest slows a sender down while the test waits for something other than messages, such as a lease or a shutdown.
// Tests count before they inject a fault, so the fault meets the full load.
func (l *Load) rest(ctx context.Context) {
	l.Mu.Lock()
	unwatched := time.Since(l.counted) > burst
	l.Mu.Unlock()
	if unwatched {
		periodic.Sleep(ctx, long.Or(200*time.Millisecond, 0))
	}
}

func (l *Load) send(client *http.Client, target func() string, id string) bool {
	to := target()
	if to == "" {
		return false
	}
	status, header, err := PostShop(context.Background(), client, to, id, []byte(`{"id":"`+id+`"}`))
	l.Mu.Lock()
	defer l.Mu.Unlock()
	l.Statuses[status]++
	if err != nil {
		l.Errors = append(l.Errors, err)
		return false
	}
	if status == http.StatusServiceUnavailable {
		l.Refusals = append(l.Refusals, header)
	}
	if status/100 != 2 {
		return false
	}
	l.acked[id] = time.Now()
	return true
}

// Count returns the number of acknowledged messages.
func (l *Load) Count() int {
	l.Mu.Lock()
	defer l.Mu.Unlock()
	l.counted = time.Now()
	return len(l.acked)
}

// Stop stops the senders and waits for them.
func (l *Load) Stop() {
	l.cancel()
	l.senders.Wait()
}

// Missing returns the acknowledged messages that have no row.
func (l *Load) Missing(t *testing.T, w *World) []string {
	t.Helper()
	rows, _ := w.Pool.Query(t.Context(), `SELECT message_id FROM inbox_message`)
	stored, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		t.Fatal(err)
	}
	have := make(map[string]bool, len(stored))
	for _, id := range stored {
		have[id] = true
	}
	var lost []string
	for id := range l.acked {
		if !have[id] {
			lost = append(lost, id)
		}
	}
	return lost
}
