// Package budget limits the bytes that concurrent requests keep in memory.
//
// An owner, such as one client, can have at most as many bytes as are still free. So the first owner gets up to half of
// the budget and the next one up to a quarter, and a slow owner doesn't stop the others. An owner can belong to a
// group, within which the same rule applies.
package budget

import (
	"context"
	"sync"
)

// Budget is a number of bytes that requests share. It is safe for concurrent use.
type Budget struct {
	mu      sync.Mutex
	free    int               // negative while an item that didn't fit is in memory
	used    map[string]int    // by group and by owner
	waiting map[*Share]func() // called and removed when bytes are returned
}

// New returns a budget of size bytes.
func New(size int) *Budget {
	return &Budget{free: size, used: make(map[string]int), waiting: make(map[*Share]func())}
}

// Share is what one request has of a budget. A nil Share has no limit.
type Share struct {
	budget *Budget
	owners []string
	size   int  // guarded by budget.mu
	closed bool // guarded by budget.mu
}

// Open returns an empty share. owners names the request's group, if it has one, and then its owner. The caller must
// close the share.
func (b *Budget) Open(owners ...string) *Share { return &Share{budget: b, owners: owners} }

type shareKey struct{}

// NewContext returns a context that carries a request's share to the code that loads its data.
func NewContext(ctx context.Context, s *Share) context.Context {
	return context.WithValue(ctx, shareKey{}, s)
}

// FromContext returns the share of a request, or nil if it has none.
func FromContext(ctx context.Context) *Share {
	s, _ := ctx.Value(shareKey{}).(*Share)
	return s
}

// unlimited is the room of a nil Share.
const unlimited = 1 << 30

// Room returns how many more bytes the share may have now. If there are none, it returns 0, and wake is called once
// when that may have changed. wake must not block or use the budget.
func (s *Share) Room(wake func()) int {
	if s == nil {
		return unlimited
	}
	s.budget.mu.Lock()
	defer s.budget.mu.Unlock()
	room := s.room()
	if room == 0 && !s.closed {
		s.budget.waiting[s] = wake
	}
	return room
}

func (s *Share) room() int {
	room := s.budget.free
	for _, owner := range s.owners {
		room = (room - s.budget.used[owner]) / 2
	}
	return max(room, 0)
}

// Take adds as many of the items as fit to the share, and returns their number. If there is any room, it takes the
// first item whatever its size. So the budget is exceeded by at most one item.
func (s *Share) Take(sizes []int) (n int) {
	if s == nil {
		return len(sizes)
	}
	s.budget.mu.Lock()
	defer s.budget.mu.Unlock()
	room := s.room()
	total := 0
	for ; room > 0 && n < len(sizes) && (n == 0 || total+sizes[n] <= room); n++ {
		total += sizes[n]
	}
	s.resize(s.size + total)
	return n
}

// Await is like Take, but waits for room. It returns 0 once ctx is done.
func (s *Share) Await(ctx context.Context, sizes []int) int {
	freed := make(chan struct{}, 1)
	wake := func() {
		select {
		case freed <- struct{}{}:
		default:
		}
	}
	for {
		if n := s.Take(sizes); n > 0 || len(sizes) == 0 {
			return n
		}
		if s.Room(wake) > 0 {
			continue
		}
		select {
		case <-freed:
		case <-ctx.Done():
			return 0
		}
	}
}

// Set changes the share to the bytes that the request really has, even if they don't fit.
func (s *Share) Set(size int) {
	if s != nil {
		s.budget.mu.Lock()
		defer s.budget.mu.Unlock()
		s.resize(size)
	}
}

// Close returns the share's bytes for good. Later calls of Take and Set don't change the budget.
func (s *Share) Close() {
	if s == nil {
		return
	}
	s.budget.mu.Lock()
	defer s.budget.mu.Unlock()
	s.resize(0)
	s.closed = true
	delete(s.budget.waiting, s)
}

func (s *Share) resize(size int) {
	b, added := s.budget, size-s.size
	if s.closed || added == 0 {
		return
	}
	s.size = size
	b.free -= added
	for _, owner := range s.owners {
		b.used[owner] += added
		if b.used[owner] == 0 {
			delete(b.used, owner)
		}
	}
	if added < 0 {
		for waiting, wake := range b.waiting {
			delete(b.waiting, waiting)
			wake()
		}
	}
}
