package api_test

import (
	"context"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/inboxd/inboxd/api"
	"github.com/inboxd/inboxd/internal/inbox"
)

// ticker is a store that has a new event for each poll.
type ticker struct{ looks int }

func (*ticker) TailFrom(context.Context, time.Time) (string, error) { return "0", nil }

func (s *ticker) Tail(context.Context, inbox.Filter, string) (inbox.TailPage, error) {
	s.looks++
	at := strconv.Itoa(s.looks)
	return inbox.TailPage{Events: []inbox.TailEvent{{After: at}}, Next: at}, nil
}

func (s *ticker) TailUntil(ctx context.Context, f inbox.Filter, position, _ string) (inbox.TailPage, error) {
	return s.Tail(ctx, f, position)
}

// TestTailsShareReads checks that many streams cause as many queries as one stream, and that there are no queries
// without streams. A slow stream is dropped without delaying the other streams.
func TestTailsShareReads(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		store := &ticker{}
		reader := api.NewTailReader(store)
		const streams = 50
		ends := make(chan int, streams)
		for range streams {
			pages, leave := reader.Follow()
			go func() {
				defer leave()
				last := 0
				for range 20 {
					page := <-pages
					next, _ := strconv.Atoi(page.Next)
					if last > 0 && next != last+1 {
						t.Errorf("after %d comes %d", last, next)
					}
					last = next
				}
				ends <- last
			}()
		}
		slow, leave := reader.Follow()
		for range streams {
			if last := <-ends; last > 22 {
				t.Errorf("after 20 pages there were %d looks", last)
			}
		}
		n := 0
		for range slow {
			n++
		}
		if n == 0 || n >= 20 {
			t.Errorf("a stream that took nothing meanwhile was kept for %d pages", n)
		}
		leave()
		before := store.looks
		time.Sleep(time.Hour) // synctest's fake time
		if store.looks != before {
			t.Errorf("without a stream there were %d looks", store.looks-before)
		}
	})
}
