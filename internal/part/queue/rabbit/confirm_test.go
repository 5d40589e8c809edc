//go:build system

package rabbit_test

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/part/queue"
	"github.com/inboxd/inboxd/internal/part/queue/rabbit/rabbittest"
)

// The server confirms an unroutable message immediately, and a stored one later. The client library delivers such
// confirms while it has the lock that publishing needs, and drops a confirm that isn't received within 5 s.
func TestConfirmsOutOfOrder(t *testing.T) {
	t.Parallel()
	s := rabbittest.Shared(t)
	name := fmt.Sprint("out-of-order-", time.Now().UnixNano())
	declare(t, s, name, nil)
	w := writer(t, "amqp://"+s.Addr+"/?routing_key={message_type}", password)
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	var writers sync.WaitGroup
	for k := range 64 {
		writers.Go(func() {
			for n := range 100 {
				m := queue.Outgoing{ID: fmt.Sprint("msg_", k, "_", n), Type: name, Body: []byte("{}")}
				want := error(nil)
				if (k+n)%2 == 0 {
					m.Type = "nowhere"
					want = queue.ErrUnroutable
				}
				if err := w.Write(ctx, &m); !errors.Is(err, want) {
					t.Errorf("Write of %s = %v, want %v", m.ID, err, want)
					return
				}
			}
		})
	}
	writers.Wait()
}
