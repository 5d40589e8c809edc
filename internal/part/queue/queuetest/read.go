package queuetest

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
)

// messages returns n messages, numbered from first.
func messages(first, n int) []queue.Outgoing {
	made := make([]queue.Outgoing, n)
	for i := range made {
		id := fmt.Sprintf("msg_%04d", first+i)
		made[i] = queue.Outgoing{
			ID: id, Delivery: id + "/1", Type: "order.created", Key: fmt.Sprintf("customer-%d", i%3),
			Header: http.Header{"X-Shop": {"Köln"}}, Body: fmt.Appendf(nil, `{"order": %d}`, first+i),
		}
	}
	return made
}

// read collects n messages in batches. It settles every batch except the last, which it also returns.
func (f *fixture) read(r queue.Reader, n int) (all, last []inbox.QueueMessage) {
	f.Helper()
	for {
		f.retry("Next", func() (err error) {
			last, err = r.Next(f.ctx, n-len(all))
			return err
		})
		if len(last) == 0 || len(last) > n-len(all) {
			f.Fatalf("Next returned %d messages, want 1 to %d", len(last), n-len(all))
		}
		all = append(all, last...)
		if len(all) == n {
			return all, last
		}
		f.settle(r)
	}
}

// drain behaves like the inbox while connections break: it stores messages and skips duplicates until it has n. It
// returns them in the order of their first arrival.
func (f *fixture) drain(r queue.Reader, stored []inbox.QueueMessage, n int) []inbox.QueueMessage {
	f.Helper()
	for len(stored) < n {
		f.retry("Next and Settle", func() error {
			batch, err := r.Next(f.ctx, n)
			if err != nil {
				return err
			}
			for _, m := range batch {
				if !slices.Contains(ids(stored), m.Header.Get(inbox.HeaderQueueID)) {
					stored = append(stored, m)
				}
			}
			return r.Settle(f.ctx)
		})
	}
	return stored
}

func (f *fixture) settle(r queue.Reader) {
	f.Helper()
	if err := r.Settle(f.ctx); err != nil {
		f.Fatalf("Settle: %v", err)
	}
}

// same compares the messages that were read with those that were published.
func (f *fixture) same(got []inbox.QueueMessage, want []queue.Outgoing) {
	f.Helper()
	if g, w := bodies(got), sent(want); !slices.Equal(g, w) {
		f.Fatalf("read %v, want %v", g, w)
	}
	for i, m := range got {
		id := m.Header.Get(inbox.HeaderQueueID)
		if id == "" || (!f.OwnIDs && id != want[i].ID) {
			f.Errorf("id = %q, want that of %s", id, want[i].ID)
		}
		for name, value := range map[string]string{
			inbox.HeaderQueueType: want[i].Type, inbox.HeaderQueueKey: want[i].Key, "X-Shop": "Köln",
		} {
			// If the key is a subject, it is prefixed by the queue's own subject.
			if got := m.Header.Get(name); !strings.HasSuffix(got, value) {
				f.Errorf("%s has %s: %q, want %q", id, name, got, value)
			}
		}
	}
}

func bodies(messages []inbox.QueueMessage) (all []string) {
	for _, m := range messages {
		all = append(all, string(m.Body))
	}
	return all
}

func ids(messages []inbox.QueueMessage) (all []string) {
	for _, m := range messages {
		all = append(all, m.Header.Get(inbox.HeaderQueueID))
	}
	return all
}

func sent(messages []queue.Outgoing) (all []string) {
	for _, m := range messages {
		all = append(all, string(m.Body))
	}
	return all
}

func readsInOrder(f *fixture) {
	f.Make(f, f.name)
	put := messages(0, 50)
	f.Put(f, f.name, put[:20]...)
	r := f.reader()
	got, _ := f.read(r, 7)
	f.settle(r)
	f.Put(f, f.name, put[20:]...)
	more, _ := f.read(r, 43)
	f.settle(r)
	f.same(append(got, more...), put)
	seen := map[string]bool{}
	for _, id := range append(ids(got), ids(more)...) {
		if seen[id] {
			f.Errorf("two messages have the id %s", id)
		}
		seen[id] = true
	}
}

func returnsAgain(f *fixture) {
	f.Make(f, f.name)
	put := messages(0, 10)
	f.Put(f, f.name, put...)
	r := f.reader()
	_, last := f.read(r, 4)
	again, err := r.Next(f.ctx, len(last))
	if err != nil || !slices.Equal(ids(again), ids(last)) {
		f.Fatalf("Next = %v, %v; want %v again", ids(again), err, ids(last))
	}
	f.settle(r)
	rest, _ := f.read(r, 6)
	f.same(rest, put[4:])
}

func survivesCut(f *fixture) {
	f.Make(f, f.name)
	put := messages(0, 10)
	f.Put(f, f.name, put...)
	r := f.reader()
	all, last := f.read(r, 6)
	f.link.cut()
	f.same(f.drain(r, all[:6-len(last)], 10), put)
}

func survivesClose(f *fixture) {
	f.Make(f, f.name)
	put := messages(0, 10)
	f.Put(f, f.name, put...)
	r := f.reader()
	f.read(r, 3)
	f.settle(r)
	_, last := f.read(r, 4)
	r.Close()
	r = f.reader()
	rest, _ := f.read(r, 3+len(last))
	f.settle(r)
	f.same(rest, put[7-len(last):])
	if again := ids(rest)[:len(last)]; !slices.Equal(again, ids(last)) {
		f.Errorf("the ids are %v after another reader began, and were %v", again, ids(last))
	}
}

// takesOver starts a second reader while the first is connected and has unsettled messages. The second reader may get
// them immediately or only after the first has ended, but it gets them before any others.
func takesOver(f *fixture) {
	f.Make(f, f.name)
	put := messages(0, 10)
	f.Put(f, f.name, put...)
	r := f.reader()
	_, last := f.read(r, 5)
	second := f.reader()
	got := make(chan []inbox.QueueMessage, 1)
	ctx, cancel := context.WithCancel(f.ctx)
	defer cancel()
	go func() {
		defer close(got)
		for ctx.Err() == nil {
			if batch, err := second.Next(ctx, 1); err == nil {
				got <- batch
				return
			}
		}
	}()
	for range 100 {
		if err := r.Hold(f.ctx); err != nil {
			f.Fatalf("Hold: %v", err)
		}
	}
	r.Close()
	first := <-got
	if err := second.Settle(f.ctx); err != nil {
		f.Fatalf("Settle: %v", err)
	}
	rest, _ := f.read(second, 5+len(last)-1)
	f.same(append(first, rest...), put[5-len(last):])
}

// twoKeepOrder freezes a reader that has unsettled messages, as if its lease had expired, and starts the next reader.
func twoKeepOrder(f *fixture) {
	f.Make(f, f.name)
	put := messages(0, 1500) // more than a reader prefetches
	f.Put(f, f.name, put...)
	all, last := f.read(f.reader(), 5)
	stored := all[:5-len(last)]

	frozen := f.link
	thaw := frozen.freeze()
	defer thaw()
	f.link = newLink()
	second := f.reader()
	ctx, cancel := context.WithTimeout(f.ctx, 5*time.Second) // as the relay calls it
	defer cancel()
	if batch, err := second.Next(ctx, 1); err == nil && !slices.Equal(ids(batch), ids(last[:1])) {
		f.Fatalf("the second reader has %v, and the first one holds %v", ids(batch), ids(last))
	}
	frozen.end()
	thaw()
	f.same(f.drain(second, stored, len(put)), put)
}

func boundsBatch(f *fixture) {
	f.Make(f, f.name)
	const size = 900_000
	put := messages(0, 3*queue.BatchBytes/size)
	for i := range put {
		put[i].Body = append(put[i].Body, strings.Repeat(" ", size)...) // it compresses well
		f.Put(f, f.name, put[i])
	}
	r := f.reader()
	for read := 0; read < len(put); f.settle(r) {
		var batch []inbox.QueueMessage
		f.retry("Next", func() (err error) {
			batch, err = r.Next(f.ctx, len(put))
			return err
		})
		if len(batch) > queue.BatchBytes/size+1 {
			f.Fatalf("a batch has %d messages of %d bytes, want %d bytes at most", len(batch), size, queue.BatchBytes)
		}
		read += len(batch)
	}
}

func outlasts(f *fixture) {
	f.Make(f, f.name)
	put := messages(0, 10)
	f.Put(f, f.name, put...)
	r := f.reader()
	f.read(r, 5)
	f.Outlast(f, f.name, func() {
		if err := r.Hold(f.ctx); err != nil {
			f.Errorf("Hold: %v", err)
		}
	})
	f.settle(r)
	rest, _ := f.read(r, 5)
	f.same(rest, put[5:])
}

func nextEnds(f *fixture) {
	f.Make(f, f.name)
	r := f.reader()
	put := messages(0, 2)
	f.Put(f, f.name, put[0])
	f.read(r, 1)
	f.settle(r)
	ctx, cancel := context.WithCancel(f.ctx)
	go cancel()
	_, err := r.Next(ctx, 1)
	f.ended("Next", err)
	f.Put(f, f.name, put[1])
	got, _ := f.read(r, 1)
	f.same(got, put[1:])
}

func tellsSilence(f *fixture) {
	f.Make(f, f.name)
	defer f.link.freeze()()
	ctx, cancel := context.WithTimeout(f.ctx, 5*time.Second) // as the relay calls it
	defer cancel()
	_, err := f.reader().Next(ctx, 1)
	if err == nil || errors.Is(err, context.DeadlineExceeded) {
		f.Errorf("Next = %v while the server doesn't answer, want an error of its own", err)
	}
}

func closeEndsNext(f *fixture) {
	f.Make(f, f.name)
	r := f.reader()
	f.Put(f, f.name, messages(0, 1)...)
	f.read(r, 1)
	f.settle(r)
	go r.Close()
	if got, err := r.Next(f.ctx, 1); err == nil || f.ctx.Err() != nil {
		f.Errorf("Next = %v, %v beside Close, want an error", ids(got), err)
	}
	r.Close()
}

// answerToNext returns the error of the first Next that the server answers. On a busy machine, a driver may give up
// before that.
func (f *fixture) answerToNext(r queue.Reader) error {
	for {
		_, err := r.Next(f.ctx, 1)
		if err == nil || f.ctx.Err() != nil || !gaveUp(err) {
			return err
		}
	}
}

// gaveUp reports whether a driver's time has run out. A dial can notice that just before the driver does.
func gaveUp(err error) bool {
	return strings.Contains(err.Error(), "doesn't answer") || strings.Contains(err.Error(), "i/o timeout")
}

func findsQueue(f *fixture) {
	r := f.reader()
	f.refusal(f.answerToNext(r), f.name, "")
	f.Make(f, f.name)
	put := messages(0, 1)
	f.Put(f, f.name, put...)
	got, _ := f.read(r, 1)
	f.same(got, put)
}

func readerPassword(f *fixture) {
	f.Make(f, f.name)
	credentials, password := f.wrongPassword()
	r, err := f.Driver.Reader(f.config(f.Source, credentials))
	if err != nil {
		f.Fatal(err)
	}
	defer r.Close()
	f.refusal(f.answerToNext(r), "credentials", password)
}

func counts(f *fixture) {
	f.Make(f, f.name)
	f.Put(f, f.name, messages(0, 9)...)
	r := f.reader()
	_, last := f.read(r, 3)
	f.lag(r, 6+len(last))
	f.settle(r)
	f.lag(r, 6)
}

// lag waits until the reader counts n messages, because some servers update their counts with a delay.
func (f *fixture) lag(r queue.Reader, n int) {
	f.Helper()
	f.retry("State", func() error {
		state, err := r.State(f.ctx)
		if err == nil && state.Lag != int64(n) {
			return fmt.Errorf("%d messages aren't settled, want %d", state.Lag, n)
		}
		return err
	})
}

// survivesRestart holds an unsettled batch while writerRestart restarts the server.
func survivesRestart(f *fixture) {
	f.Make(f, f.name)
	put := messages(0, 10)
	f.Put(f, f.name, put...)
	r := f.reader()
	all, last := f.read(r, 6)
	f.name += "-written"
	writerRestart(f)
	f.same(f.drain(r, all[:6-len(last)], 10), put)
}
