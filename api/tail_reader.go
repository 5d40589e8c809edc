package api

import (
	"context"
	"sync"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
)

// tailReader polls the database once for all streams that have caught up. Each stream catches up with its own queries
// first.
type tailReader struct {
	store TailStore

	mu     sync.Mutex  // guards poller and the followers of each tailPoller
	poller *tailPoller // nil if there are no followers
}

type tailPoller struct {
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
	followerNew     followerState = iota // the current poll may use a filter that excludes this follower
	followerWaiting                      // waiting for the current poll to finish
	followerActive
)

// tailBufferPages is the maximum number of pages that are buffered for a stream.
const tailBufferPages = 8

// follow registers a stream until leave is called. Polling starts with the first stream and stops with the last
// stream.
func (r *tailReader) follow(source int64) (f *tailFollower, leave func()) {
	f = &tailFollower{source: source, pages: make(chan inbox.TailPage, tailBufferPages)}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.poller == nil {
		ctx, stop := context.WithCancel(context.Background())
		r.poller = &tailPoller{followers: make(map[*tailFollower]bool), stop: stop, done: make(chan struct{})}
		go r.read(ctx, r.poller)
	}
	poller := r.poller
	poller.followers[f] = true
	return f, func() {
		r.mu.Lock()
		delete(poller.followers, f)
		last := len(poller.followers) == 0 && r.poller == poller
		if last {
			r.poller = nil
		}
		r.mu.Unlock()
		if last {
			poller.stop()
			<-poller.done
		}
	}
}

func (r *tailReader) read(ctx context.Context, poller *tailPoller) {
	defer close(poller.done)
	defer poller.stop()
	position, err := r.store.TailFrom(ctx, time.Time{})
	for err == nil {
		filter := r.begin(poller)
		for more := true; more && err == nil; {
			var page inbox.TailPage
			limited, cancel := context.WithTimeout(ctx, tailReadTimeout)
			page, err = r.store.Tail(limited, filter, position)
			cancel()
			if err == nil {
				r.send(poller, page)
				position, more = page.Next, page.More
			}
		}
		if !periodic.Sleep(ctx, tailInterval) {
			return
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.poller == poller {
		r.poller = nil
	}
	for f := range poller.followers {
		close(f.pages)
	}
	clear(poller.followers)
}

// begin returns the filter for the next poll. New followers start to receive pages when that poll has finished.
func (r *tailReader) begin(poller *tailPoller) (filter inbox.Filter) {
	r.mu.Lock()
	defer r.mu.Unlock()
	first := true
	for f := range poller.followers {
		if f.state == followerNew {
			f.state = followerWaiting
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

func (r *tailReader) send(poller *tailPoller, page inbox.TailPage) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for f := range poller.followers {
		next := page
		switch {
		case f.state == followerNew, f.state == followerWaiting && page.More:
			continue
		case f.state == followerWaiting:
			f.state = followerActive
			next = inbox.TailPage{Next: page.Next}
		}
		select {
		case f.pages <- next:
		default:
			close(f.pages)
			delete(poller.followers, f)
		}
	}
}
