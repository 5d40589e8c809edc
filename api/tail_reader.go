package api

import (
	"context"
	"sync"
	"time"

	"github.com/inboxd/inboxd/inbox"
)

// tailReader polls the database once for all streams that have caught up. Each stream catches up with its own queries
// first.
type tailReader struct {
	store TailStore

	mu  sync.Mutex   // guards now and the followers of each tailReading
	now *tailReading // nil if there are no followers
}

type tailReading struct {
	followers map[*tailFollower]bool
	stop      context.CancelFunc
	done      chan struct{} // closed when the read goroutine returns
}

// tailFollower is a stream that receives its pages from the shared reader.
type tailFollower struct {
	source int64 // the stream's source filter; 0 for all sources
	state  followerState
	// The first page is empty, and its Next is the position at which the following pages start. The reader closes the
	// channel if the stream is too slow or a query fails. The stream then catches up on its own and follows again.
	pages chan inbox.TailPage
}

type followerState int

const (
	followerCame  followerState = iota // the current poll may use a filter that excludes this follower
	followerWaits                      // waiting for the current poll to finish
	followerFollows
)

// tailAhead is the maximum number of pages that are buffered for a stream.
const tailAhead = 8

// follow registers a stream until leave is called. Polling starts with the first stream and stops with the last
// stream.
func (r *tailReader) follow(source int64) (f *tailFollower, leave func()) {
	f = &tailFollower{source: source, pages: make(chan inbox.TailPage, tailAhead)}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.now == nil {
		ctx, stop := context.WithCancel(context.Background())
		r.now = &tailReading{followers: make(map[*tailFollower]bool), stop: stop, done: make(chan struct{})}
		go r.read(ctx, r.now)
	}
	now := r.now
	now.followers[f] = true
	return f, func() {
		r.mu.Lock()
		delete(now.followers, f)
		last := len(now.followers) == 0 && r.now == now
		if last {
			r.now = nil
		}
		r.mu.Unlock()
		if last {
			now.stop()
			<-now.done
		}
	}
}

func (r *tailReader) read(ctx context.Context, now *tailReading) {
	defer close(now.done)
	defer now.stop()
	position, err := r.store.TailFrom(ctx, time.Time{})
	for err == nil {
		filter := r.begin(now)
		for more := true; more && err == nil; {
			var page inbox.TailPage
			limited, cancel := context.WithTimeout(ctx, tailReadTimeout)
			page, err = r.store.Tail(limited, filter, position)
			cancel()
			if err == nil {
				r.send(now, page)
				position, more = page.Next, page.More
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(tailInterval):
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.now == now {
		r.now = nil
	}
	for f := range now.followers {
		close(f.pages)
	}
	clear(now.followers)
}

// begin returns the filter for the next poll. New followers start to receive pages when that poll has finished.
func (r *tailReader) begin(now *tailReading) (filter inbox.Filter) {
	r.mu.Lock()
	defer r.mu.Unlock()
	first := true
	for f := range now.followers {
		if f.state == followerCame {
			f.state = followerWaits
		}
		if first {
			filter.SourceID = f.source
		} else if filter.SourceID != f.source {
			filter.SourceID = 0
		}
		first = false
	}
	return filter
}

func (r *tailReader) send(now *tailReading, page inbox.TailPage) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for f := range now.followers {
		told := page
		switch {
		case f.state == followerCame, f.state == followerWaits && page.More:
			continue
		case f.state == followerWaits:
			f.state, told = followerFollows, inbox.TailPage{Next: page.Next}
		}
		select {
		case f.pages <- told:
		default:
			close(f.pages)
			delete(now.followers, f)
		}
	}
}
