package e2e

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
)

// load sends messages of the shop until it is stopped, each until it is answered 2xx, as a provider does.
type load struct {
	mu       sync.Mutex
	acked    map[string]time.Time // when the 2xx came
	statuses map[int]int
	errors   []error       // requests without an answer
	refusals []http.Header // headers of the 503s
	lastAck  time.Time
	cancel   context.CancelFunc
	senders  sync.WaitGroup
}

// startLoad starts senders that send to the URL that target currently returns.
func startLoad(senders int, target func() string) *load {
	ctx, cancel := context.WithCancel(context.Background())
	l := &load{acked: make(map[string]time.Time), statuses: make(map[int]int), cancel: cancel}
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
			}
		})
	}
	return l
}

func (l *load) send(client *http.Client, target func() string, id string) bool {
	to := target()
	if to == "" {
		return false
	}
	status, header, err := postShop(context.Background(), client, to, id, []byte(`{"id":"`+id+`"}`))
	l.mu.Lock()
	defer l.mu.Unlock()
	l.statuses[status]++
	if err != nil {
		l.errors = append(l.errors, err)
		return false
	}
	if status == http.StatusServiceUnavailable {
		l.refusals = append(l.refusals, header)
	}
	if status/100 != 2 {
		return false
	}
	l.acked[id] = time.Now()
	l.lastAck = time.Now()
	return true
}

func (l *load) count() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.acked)
}

func (l *load) stop() {
	l.cancel()
	l.senders.Wait()
}

// missing returns the acknowledged messages that have no row.
func (l *load) missing(t *testing.T, w *world) []string {
	t.Helper()
	rows, _ := w.pool.Query(t.Context(), `SELECT message_id FROM inbox_message`)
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
