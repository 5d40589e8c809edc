package inbox_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
)

// TestSnapshotFollows: after many changes, an indexed snapshot gives the same results as a linear scan.
func TestSnapshotFollows(t *testing.T) {
	random := rand.New(rand.NewPCG(7, 7))
	pick := func(from ...string) string { return from[random.IntN(len(from))] }
	names := []string{"shop", "bank", "post"}
	types := []string{"order.paid", "order.sent", "order[7].paid", "", "refund", "a/b", `a\b`, "order["}
	globs := append(slices.Clone(types),
		"*", "order.*", "order[7].*", "order.[a-p]*", "?efund", "*d", `order\[*`, "order[")
	var sources []*inbox.Source
	for i, name := range []string{"bank", "post", "shop"} {
		sources = append(sources, &inbox.Source{ID: int64(i + 1), Name: name})
	}
	var handlers []*inbox.Handler
	made := int64(0)
	change := func() {
		i := random.IntN(len(handlers) + 1)
		if i < len(handlers) && random.IntN(3) == 0 {
			handlers = slices.Delete(slices.Clone(handlers), i, i+1)
			return
		}
		h := &inbox.Handler{Name: fmt.Sprint("h", random.IntN(1000))}
		made++
		if i < len(handlers) && random.IntN(2) == 0 {
			h.Name = handlers[i].Name
			h.ID = handlers[i].ID
		} else {
			h.ID = made
		}
		for range 1 + random.IntN(3) {
			h.Sources = append(h.Sources, pick(append(names, "*", "s*", inbox.OwnSource)...))
			h.MessageTypes = append(h.MessageTypes, pick(globs...))
		}
		if random.IntN(20) == 0 {
			h.Sources = []string{"a", "b", "c", "d", "e", "f", "g", "h", "shop"}
		}
		byName := func(a, b *inbox.Handler) int { return cmp.Compare(a.Name, b.Name) }
		at, known := slices.BinarySearchFunc(handlers, h, byName)
		handlers = slices.Clone(handlers)
		if known {
			handlers[at] = h
		} else {
			handlers = slices.Insert(handlers, at, h)
		}
	}
	var before *inbox.Snapshot
	for version := range int64(500) {
		for range random.IntN(4) {
			change()
		}
		plain := &inbox.Snapshot{Version: version, Sources: sources, Handlers: handlers}
		next := (&inbox.Snapshot{Version: version, Sources: sources, Handlers: handlers}).Follow(before)
		for _, source := range append(names, inbox.OwnSource) {
			for _, messageType := range types {
				got := inbox.Message{MessageType: messageType}
				want := inbox.Message{MessageType: messageType}
				next.Route(&inbox.Source{Name: source}, &got)
				plain.Route(&inbox.Source{Name: source}, &want)
				for _, routes := range [][]inbox.Route{got.Routes, want.Routes} {
					slices.SortFunc(routes, func(a, b inbox.Route) int { return cmp.Compare(a.HandlerID, b.HandlerID) })
				}
				if !slices.Equal(got.Routes, want.Routes) {
					t.Fatalf("version %d: %q of %s goes to %v, want %v", version, messageType, source, got.Routes, want.Routes)
				}
			}
			if next.Source(source) != plain.Source(source) {
				t.Fatalf("version %d: Source(%s) = %v", version, source, next.Source(source))
			}
		}
		for id := range made + 2 {
			if next.Handler(id) != plain.Handler(id) || next.SourceByID(id) != plain.SourceByID(id) {
				t.Fatalf("version %d: Handler(%d) = %v, want %v", version, id, next.Handler(id), plain.Handler(id))
			}
		}
		before = next
	}
}

// manyHandlers returns handlers that each subscribe to one type, and a few that subscribe to everything.
func manyHandlers(n int) []*inbox.Handler {
	handlers := make([]*inbox.Handler, n)
	for i := range handlers {
		handlers[i] = &inbox.Handler{
			ID: int64(i + 1), Name: fmt.Sprintf("handler-%05d", i), Sources: []string{"shop"},
			MessageTypes: []string{fmt.Sprintf("order-%d.*", i), fmt.Sprintf("refund-%d.created", i)},
		}
		if i%(n/2) == 0 {
			handlers[i].Sources, handlers[i].MessageTypes = []string{"*"}, []string{"*"}
		}
	}
	return handlers
}

// BenchmarkRoute routes a message that three handlers subscribe to.
func BenchmarkRoute(b *testing.B) {
	for _, n := range []int{10, 500, 5000} {
		b.Run(fmt.Sprint("handlers=", n), func(b *testing.B) {
			s := prepared(&inbox.Snapshot{Handlers: manyHandlers(n)}, nil)
			m := &inbox.Message{MessageType: "order-7.paid"}
			source := &inbox.Source{Name: "shop"}
			b.ReportAllocs()
			for b.Loop() {
				s.Route(source, m)
				if len(m.Routes) != 3 {
					b.Fatalf("%d routes, want 3", len(m.Routes))
				}
			}
		})
	}
}

// BenchmarkFollow updates the index after a change to one handler.
func BenchmarkFollow(b *testing.B) {
	for _, n := range []int{10, 500, 5000} {
		b.Run(fmt.Sprint("handlers=", n), func(b *testing.B) {
			s := prepared(&inbox.Snapshot{Handlers: manyHandlers(n)}, nil)
			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				changed := slices.Clone(s.Handlers)
				at := i % n
				h := *changed[at]
				changed[at] = &h
				s = prepared(&inbox.Snapshot{Version: int64(i), Handlers: changed}, s)
			}
		})
	}
}

func prepared(s, before *inbox.Snapshot) *inbox.Snapshot { return s.Follow(before) }
