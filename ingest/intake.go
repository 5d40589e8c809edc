package ingest

import (
	"container/list"
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// When the intake is full, a body must deliver minUploadBytes within each stallTimeout. Otherwise it counts as stalled
// and may be aborted to free memory.
const (
	minUploadBytes = 16 << 10
	stallTimeout   = 500 * time.Millisecond
)

// reserveTimeout is how long a request waits for memory. That is long enough for stalled bodies to be aborted and for
// requests in flight to be answered.
const reserveTimeout = 4 * stallTimeout

// smallBody is the size up to which bodies are served in their order of arrival, and never give way while they make
// progress. It is below the default limit, or 16 slow uploads could fill the default intake.
const smallBody = 1<<20 + 1

// intake limits the memory of requests that are not answered yet. While memory is available, a reservation needs no
// lock.
//
// Partial bodies use memory too, so senders that start a body and then stop could fill the intake. When it is full,
// stalled uploads are aborted, starting with the one that has been stalled longest.
//
// Anybody can upload a body of a source's limit, because the signature can be checked only afterwards. So large uploads
// also give way while they make progress: smaller requests get freed memory first, and abort one if they wait too long.
// So under load, a slow sender or a large body is answered 503, and has to send the whole body again.
type intake struct {
	limit int64
	used  atomic.Int64
	gauge prometheus.Gauge

	queued atomic.Int64 // length of waiting, readable without the lock

	mu       sync.Mutex // guards the fields below
	waiting  list.List  // of *waiter: by size, and the small ones in order of arrival
	wanted   int64      // total bytes that the waiters need
	uploads  list.List  // of *upload; the one with the longest time since progress is first
	aborting int64      // bytes that aborted uploads are about to release

	roomy    context.Context // see untilFull; nil until it is asked for
	endRoomy context.CancelFunc
}

// waiter is a request that waits for memory.
type waiter struct {
	bytes   int64
	size    int64         // of its body, with these bytes
	granted chan struct{} // closed when the memory is reserved
}

// upload is a body that has not arrived completely yet.
type upload struct {
	intake *intake
	abort  func() // aborts the read of the body

	reserved   int64         // bytes reserved
	element    *list.Element // in intake.uploads; nil while it waits for memory, and after an abort
	progressAt time.Time     // when it last completed minUploadBytes
	aborted    error         // why; nil if it wasn't
	received   int64         // bytes since progressAt; only the reading goroutine accesses it
}

// tryReserve reserves n bytes if they are available. It never blocks.
func (i *intake) tryReserve(n int64) bool {
	if i.used.Add(n) > i.limit {
		i.used.Add(-n)
		return false
	}
	i.gauge.Add(float64(n))
	return true
}

// release frees n reserved bytes and passes them on to waiters.
func (i *intake) release(n int64) {
	i.subtract(n)
	if i.queued.Load() > 0 {
		i.mu.Lock()
		defer i.mu.Unlock()
		i.grantWaiters()
	}
}

func (i *intake) subtract(n int64) {
	i.used.Add(-n)
	i.gauge.Sub(float64(n))
}

// reserve reserves n bytes, and waits up to reserveTimeout for them. It reports whether it succeeded.
func (i *intake) reserve(n int64) bool { return i.reserveMore(n, n) }

// reserveMore is like reserve for a request that has size bytes with the new ones.
func (i *intake) reserveMore(n, size int64) bool {
	if i.tryReserve(n) {
		return true
	}

	i.mu.Lock()
	defer i.mu.Unlock()
	return i.wait(n, size)
}

// untilFull returns a context that ends when a request has to wait for memory.
func (i *intake) untilFull() context.Context {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.roomy == nil || i.roomy.Err() != nil {
		i.roomy, i.endRoomy = context.WithCancel(context.Background())
	}
	if i.waiting.Len() > 0 {
		i.endRoomy()
	}
	return i.roomy
}

// wait waits until n bytes are reserved or reserveTimeout has passed. The caller must lock i.mu. wait unlocks it while
// it blocks.
func (i *intake) wait(n, size int64) bool {
	w := &waiter{n, size, make(chan struct{})}
	began := time.Now()
	element := i.addWaiter(w)
	i.grantWaiters() // memory may have been released before this waiter was visible in queued
	if i.roomy != nil {
		i.endRoomy()
	}

	giveUp := time.NewTimer(reserveTimeout)
	defer giveUp.Stop()
	for {
		recheck := time.NewTimer(i.abortStalled(time.Now()))

		i.mu.Unlock()
		timedOut := false
		select {
		case <-w.granted:
		case <-recheck.C:
		case <-giveUp.C:
			timedOut = true
		}
		recheck.Stop()
		i.mu.Lock()

		select {
		case <-w.granted:
			return true
		default:
		}
		if timedOut {
			i.removeWaiter(element)
			return false
		}

		if i.aborting < n && time.Since(began) >= stallTimeout {
			i.abortLargest(size)
		}
	}
}

func (i *intake) addWaiter(w *waiter) *list.Element {
	i.wanted += w.bytes
	i.queued.Add(1)

	for ahead := i.waiting.Back(); ahead != nil; ahead = ahead.Prev() {
		if ahead.Value.(*waiter).size <= max(w.size, smallBody) {
			return i.waiting.InsertAfter(w, ahead)
		}
	}
	return i.waiting.PushFront(w)
}

// grantWaiters reserves memory for every waiter that fits. The caller must lock i.mu.
func (i *intake) grantWaiters() {
	for element := i.waiting.Front(); element != nil; {
		next := element.Next()
		w := element.Value.(*waiter)
		if i.tryReserve(w.bytes) {
			i.removeWaiter(element)
			close(w.granted)
		}
		element = next
	}
}

func (i *intake) removeWaiter(element *list.Element) {
	i.waiting.Remove(element)
	i.wanted -= element.Value.(*waiter).bytes
	i.queued.Add(-1)
}

// abortStalled aborts as many stalled uploads as the waiters need. It returns how long to wait before checking again.
func (i *intake) abortStalled(now time.Time) time.Duration {
	for i.aborting < i.wanted && i.uploads.Len() > 0 {
		up := i.uploads.Front().Value.(*upload)
		if rest := stallTimeout - now.Sub(up.progressAt); rest > 0 {
			return rest
		}
		i.abortUpload(up, errStalled)
	}
	return stallTimeout
}

// abortLargest aborts the largest upload, unless it is small or less than twice the size of the body that waits.
func (i *intake) abortLargest(waiting int64) {
	largest := &upload{}
	for element := i.uploads.Front(); element != nil; element = element.Next() {
		if up := element.Value.(*upload); up.reserved > largest.reserved {
			largest = up
		}
	}

	if largest.reserved > smallBody && largest.reserved >= 2*waiting {
		i.abortUpload(largest, errNoRoomForLarge)
	}
}

func (i *intake) abortUpload(up *upload, why error) {
	i.removeUpload(up)
	i.aborting += up.reserved
	up.aborted = why
	up.abort()
}

// startUpload registers an incomplete body that has already reserved memory. abort must interrupt the read of the
// body, and may be called from any goroutine.
func (i *intake) startUpload(reserved int64, abort func()) *upload {
	up := &upload{intake: i, abort: abort, reserved: reserved}
	i.mu.Lock()
	defer i.mu.Unlock()
	i.addUpload(up)
	return up
}

func (i *intake) addUpload(up *upload) {
	up.progressAt = time.Now()
	up.received = 0
	up.element = i.uploads.PushBack(up)
}

func (i *intake) removeUpload(up *upload) {
	i.uploads.Remove(up.element)
	up.element = nil
}

// progress notes that n more bytes have arrived.
func (u *upload) progress(n int) {
	u.received += int64(n)
	if u.received < minUploadBytes {
		return
	}
	u.received = 0

	u.intake.mu.Lock()
	defer u.intake.mu.Unlock()
	u.progressAt = time.Now()
	if u.element != nil {
		u.intake.uploads.MoveToBack(u.element)
	}
}

// grow reserves n more bytes, and waits for them if necessary. While it waits, the upload can't be aborted as stalled,
// because the delay is not the sender's fault.
func (u *upload) grow(n int64) bool {
	i := u.intake
	grown := i.tryReserve(n)

	i.mu.Lock()
	defer i.mu.Unlock()
	if u.aborted != nil {
		if grown {
			i.subtract(n)
			i.grantWaiters()
		}
		return false
	}

	i.removeUpload(u)
	if !grown && !i.wait(n, u.reserved+n) {
		return false
	}

	u.reserved += n
	i.addUpload(u)
	return true
}

// done unregisters the upload. If it was aborted, done releases its memory and returns the cause. Otherwise the
// caller must release the memory.
func (u *upload) done() (aborted error) {
	i := u.intake
	i.mu.Lock()
	defer i.mu.Unlock()
	if u.aborted != nil {
		i.aborting -= u.reserved
		i.subtract(u.reserved)
		i.grantWaiters()
	} else if u.element != nil {
		i.removeUpload(u)
	}
	return u.aborted
}
