package queuetest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
)

// end is a marker message. Once a test receives it, the test has all earlier messages.
var end = queue.Outgoing{ID: "msg_end", Delivery: "msg_end/1", Body: []byte("end")}

func (f *fixture) write(w queue.Writer, messages ...queue.Outgoing) {
	f.Helper()
	for _, m := range messages {
		if err := w.Write(f.ctx, &m); err != nil {
			f.Fatalf("Write %s: %v", m.ID, err)
		}
	}
}

// taken returns the messages in the queue.
func (f *fixture) taken(w queue.Writer) []queue.Outgoing {
	f.Helper()
	f.retry("Write", func() error { return w.Write(f.ctx, &end) })
	all := f.Take(f, f.name, end.ID)
	return all[:len(all)-1]
}

func writes(f *fixture) {
	f.Make(f, f.name)
	w := f.writer()
	want := messages(0, 5)
	f.write(w, want...)
	got := f.taken(w)
	if !slices.Equal(sent(got), sent(want)) {
		f.Fatalf("the queue has %v, want %v", sent(got), sent(want))
	}
	for i, m := range got {
		if m.ID != want[i].ID || m.Type != want[i].Type || m.Header.Get("X-Shop") != "Köln" {
			f.Errorf("the queue has %+v, want %+v", m, want[i])
		}
	}
}

// copiesExactly copies messages from one queue to another, through the form in which the inbox stores them.
func copiesExactly(f *fixture) {
	f.Make(f, f.name)
	n, check := f.PutUnusual(f, f.name)
	read, _ := f.read(f.reader(), n)
	f.name += "-copy"
	f.Make(f, f.name)
	w := f.writer()
	for i, m := range messages(0, n) {
		m.Type = read[i].Header.Get(inbox.HeaderQueueType)
		m.Key = read[i].Header.Get(inbox.HeaderQueueKey)
		m.Header = read[i].Header
		m.Body = append([]byte{}, read[i].Body...)
		m.Original = inbox.Headers{}.WithOriginal(read[i].Original).Original()
		f.write(w, m)
	}
	check(f.name)
}

// writeAll writes n messages, 64 concurrently, and retries each until it is confirmed.
func (f *fixture) writeAll(w queue.Writer, n int, confirmed func()) {
	var writers sync.WaitGroup
	next := make(chan queue.Outgoing)
	for range 64 {
		writers.Go(func() {
			for m := range next {
				for f.ctx.Err() == nil && w.Write(f.ctx, &m) != nil {
					f.away.RLock()
					f.away.RUnlock() //nolint:staticcheck // an empty section waits until the server is back
				}
				confirmed()
			}
		})
	}
	for _, m := range messages(0, n) {
		next <- m
	}
	close(next)
	writers.Wait()
}

// complete checks that the queue has n messages, each at least once.
func (f *fixture) complete(w queue.Writer, n int) {
	f.Helper()
	missing := map[string]bool{}
	for _, m := range messages(0, n) {
		missing[m.ID] = true
	}
	for _, m := range f.taken(w) {
		delete(missing, m.ID)
	}
	if len(missing) > 0 {
		f.Errorf("of %d messages that were confirmed, the queue lacks %v", n, slices.Sorted(maps.Keys(missing)))
	}
}

func writesAtOnce(f *fixture) {
	f.Make(f, f.name)
	w := f.writer()
	f.writeAll(w, 1000, func() {})
	f.complete(w, 1000)
}

func storesReplay(f *fixture) {
	f.Make(f, f.name)
	w := f.writer()
	m := messages(0, 1)[0]
	f.write(w, m)
	m.Delivery += " again"
	f.write(w, m)
	if got := f.taken(w); len(got) != 2 || got[0].ID != got[1].ID {
		f.Errorf("the queue has %v, want the first delivery and its replay", sent(got))
	}
}

func unroutable(f *fixture) {
	w := f.writer()
	f.refusal(w.Check(f.ctx), f.name, "")
	m := messages(0, 1)[0]
	if err := w.Write(f.ctx, &m); !errors.Is(err, queue.ErrUnroutable) {
		f.Errorf("Write = %v without a queue, want ErrUnroutable", err)
	}
	f.Make(f, f.name)
	f.retry("Check", func() error { return w.Check(f.ctx) })
	f.retry("Write", func() error { return w.Write(f.ctx, &m) })
	if got := f.taken(w); len(got) != 1 {
		f.Errorf("the queue has %v, want one message", sent(got))
	}
}

func tooLarge(f *fixture) {
	f.Make(f, f.name)
	w := f.writer()
	var writers sync.WaitGroup
	for i, m := range messages(0, 100) {
		if i == 50 {
			m.Body = bytes.Repeat([]byte("x"), f.TooLarge)
		}
		writers.Go(func() {
			if err := w.Write(f.ctx, &m); errors.Is(err, queue.ErrRefused) != (i == 50) || (err != nil && i != 50) {
				f.Errorf("Write %s, a body of %d bytes: %v", m.ID, len(m.Body), err)
			}
		})
	}
	writers.Wait()
	if got := f.taken(w); len(got) != 99 {
		f.Errorf("the queue has %d messages, want 99", len(got))
	}
}

func writeEnds(f *fixture) {
	f.Make(f, f.name)
	w := f.writer()
	f.write(w, messages(0, 1)...)
	defer f.link.freeze()()
	var writers sync.WaitGroup
	for _, m := range messages(1, 64) {
		m.Body = bytes.Repeat([]byte("x"), 100_000) // more than the sockets can buffer
		writers.Go(func() {
			ctx, cancel := context.WithTimeout(f.ctx, 100*time.Millisecond)
			defer cancel()
			f.ended("Write", w.Write(ctx, &m))
		})
	}
	writers.Wait()
}

func keepsOrder(f *fixture) {
	f.Make(f, f.name)
	w := f.writer()
	f.write(w, messages(0, 1)...)
	m := messages(1, 2)
	thaw := f.link.freeze()
	ctx, cancel := context.WithTimeout(f.ctx, 100*time.Millisecond)
	defer cancel()
	f.ended("Write", w.Write(ctx, &m[0]))
	thaw()
	for _, m := range m {
		f.retry("Write", func() error { return w.Write(f.ctx, &m) })
	}
	var order []string
	for _, m := range f.taken(w) {
		order = append(order, m.ID)
	}
	if !slices.IsSorted(order) {
		f.Errorf("the queue has %v: a copy whose confirm was late came behind the next message", order)
	}
}

func writerPassword(f *fixture) {
	f.Make(f, f.name)
	credentials, password := f.wrongPassword()
	w, err := f.Driver.Writer(f.config(f.Handler, credentials))
	if err != nil {
		f.Fatal(err)
	}
	defer w.Close()
	f.refusal(w.Check(f.ctx), "credentials", password)
	m := messages(0, 1)[0]
	err = w.Write(f.ctx, &m)
	f.refusal(err, "credentials", password)
	if !errors.Is(err, queue.ErrNotSent) {
		f.Errorf("Write = %v, want ErrNotSent", err)
	}
	if err := w.Check(f.ctx); !errors.Is(err, queue.ErrNotSent) {
		f.Errorf("Check = %v, want ErrNotSent", err)
	}
}

// waitsWhileDown checks both halves of waiting: ErrNotSent from Write stops the claims, and they resume as soon as
// Check returns anything else.
func waitsWhileDown(f *fixture) {
	f.Make(f, f.name)
	connected := f.writer()
	m := messages(0, 2)
	f.write(connected, m[0])
	f.link.end()
	notSent := func(call func(context.Context) error) error {
		ctx, cancel := context.WithTimeout(f.ctx, 2*time.Second) // a handler's timeout
		defer cancel()
		if err := call(ctx); !errors.Is(err, queue.ErrNotSent) {
			return fmt.Errorf("the result is %v, want ErrNotSent", err) //nolint:errorlint // it may be nil
		}
		return nil
	}
	for name, w := range map[string]queue.Writer{"a connected writer": connected, "a new writer": f.writer()} {
		// A message that is written before the writer notices the outage may have arrived.
		f.retry("Write of "+name, func() error {
			return notSent(func(ctx context.Context) error { return w.Write(ctx, &m[1]) })
		})
		if err := notSent(w.Check); err != nil {
			f.Errorf("Check of %s: %v", name, err)
		}
	}
}

func writerCut(f *fixture) {
	f.Make(f, f.name)
	w := f.writer()
	var mu sync.Mutex
	confirmed := 0
	f.writeAll(w, 2000, func() {
		mu.Lock()
		defer mu.Unlock()
		confirmed++
		if confirmed%500 == 0 {
			f.link.cut()
		}
	})
	f.complete(w, 2000)
}

func writerRestart(f *fixture) {
	f.Make(f, f.name)
	w := f.writer()
	half := make(chan struct{}, 2000)
	done := make(chan struct{})
	go func() {
		defer close(done)
		f.writeAll(w, 2000, func() { half <- struct{}{} })
	}()
	for range 500 {
		<-half
	}
	f.restart(func() {
		m := queue.Outgoing{ID: "msg_down", Body: []byte("{}")}
		ctx, cancel := context.WithTimeout(f.ctx, time.Second)
		defer cancel()
		if err := w.Write(ctx, &m); err == nil {
			f.Errorf("Write = %v without a server, want an error", err)
		}
	})
	<-done
	f.complete(w, 2000)
}
