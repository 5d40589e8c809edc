package processor

import (
	"context"
	"sync"

	"github.com/inboxd/inboxd/internal/inbox"
)

// maxSentBytes is the size of bodies at which a statement takes no more of them.
const maxSentBytes = 8 << 20

// sentWriter stores the bodies of one handler's attempts. It runs one statement at a time, so that a handler with many
// slots can't take all database connections. Bodies that arrive while a statement runs form the next one.
type sentWriter struct {
	writing sync.Mutex // held while a statement runs

	mu   sync.Mutex
	next *sentBatch // the batch that still takes bodies, or nil; guarded by mu
}

// sentBatch is the bodies of one statement.
type sentBatch struct {
	bodies []inbox.SentBody
	size   int

	once   sync.Once // runs the statement, and sets stored and err
	stored []inbox.DeliveryID
	err    error
}

// write stores a body, and returns the result of the statement that contained it.
func (w *sentWriter) write(workCtx context.Context, store SentStore, body inbox.SentBody) ([]inbox.DeliveryID, error) {
	b := w.add(body)
	b.once.Do(func() {
		w.writing.Lock()
		defer w.writing.Unlock()

		w.seal(b)
		ctx, cancel := context.WithTimeout(workCtx, ClaimTimeout)
		defer cancel()
		b.stored, b.err = store.StoreSent(ctx, b.bodies)
	})
	return b.stored, b.err
}

// add adds a body to the next batch, and returns that batch.
func (w *sentWriter) add(body inbox.SentBody) *sentBatch {
	w.mu.Lock()
	defer w.mu.Unlock()

	if w.next == nil || w.next.size >= maxSentBytes {
		w.next = &sentBatch{}
	}
	w.next.bodies = append(w.next.bodies, body)
	w.next.size += len(body.Body)
	return w.next
}

// seal keeps further bodies out of a batch.
func (w *sentWriter) seal(b *sentBatch) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.next == b {
		w.next = nil
	}
}
