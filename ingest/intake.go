package ingest

import (
	"container/list"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// When the intake is full, a body must deliver minUploadBytes within each stallTimeout. Otherwise it counts as stalled
// and may be aborted to free memory.
const (
	uploadStride = 16 << 10
	uploadPause  = 500 * time.Millisecond
)

// reserveTimeout is how long a request waits for memory. That is long enough for stalled bodies to be aborted and for
// requests in flight to be answered.
const roomPatience = 4 * uploadPause

// intake limits the memory of requests that are not answered yet. While memory is available, a reservation needs no
// lock.
//
// Partial bodies use memory too, so senders that start a body and then stop could fill the intake. When it is full,
// stalled uploads are aborted, starting with the one that has been stalled longest.
type intake struct {
	limit int64
	used  atomic.Int64
	gauge prometheus.Gauge

	queued atomic.Int64 // length of waiting, readable without the lock

	mu      sync.Mutex // guards the fields below
	waiting list.List  // of *waiter, in order of arrival
	wanted  int64      // total bytes that the waiters need
	uploads list.List  // of *upload; the one with the longest time since progress is first
	leaving int64      // bytes that aborted uploads are about to release
}

// waiter is a request that waits for memory.
type wish struct {
	bytes int64
	given chan struct{} // closed when the memory is reserved
}

// upload is a body that has not arrived completely yet.
type upload struct {
	intake *intake
	end    func() // aborts the read of the body

	held  int64         // bytes reserved
	place *list.Element // in intake.uploads; nil while it waits for memory, and after an abort
	moved time.Time     // when it last completed minUploadBytes
	ended bool
	came  int64 // bytes since progressAt; only the reading goroutine accesses it
}

// tryReserve reserves n bytes if they are available. It never blocks.
func (i *intake) take(n int64) bool {
	if i.used.Add(n) > i.limit {
		i.used.Add(-n)
		return false
	}
	i.gauge.Add(float64(n))
	return true
}

// release frees n reserved bytes and passes them on to waiters.
func (i *intake) release(n int64) {
	i.giveBack(n)
	if i.queued.Load() > 0 {
		i.mu.Lock()
		defer i.mu.Unlock()
		i.serve()
	}
}

func (i *intake) giveBack(n int64) {
	i.used.Add(-n)
	i.gauge.Sub(float64(n))
}

// reserve reserves n bytes, and waits up to reserveTimeout for them. It reports whether it succeeded.
func (i *intake) hold(n int64) bool {
	if i.take(n) {
		return true
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	return i.wait(n)
}

// wait waits until n bytes are reserved or reserveTimeout has passed. The caller must lock i.mu. wait unlocks it while
// it blocks.
func (i *intake) wait(n int64) bool {
	mine := &wish{n, make(chan struct{})}
	place := i.waiting.PushBack(mine)
	i.wanted += n
	i.queued.Add(1)
	i.serve() // memory may have been released before this waiter was visible in queued
	giveUp := time.NewTimer(roomPatience)
	defer giveUp.Stop()
	for {
		look := time.NewTimer(i.makeRoom(time.Now()))
		i.mu.Unlock()
		late := false
		select {
		case <-mine.given:
		case <-look.C:
		case <-giveUp.C:
			late = true
		}
		look.Stop()
		i.mu.Lock()
		select {
		case <-mine.given:
			return true
		default:
		}
		if late {
			i.forget(place)
			return false
		}
	}
}

// grantWaiters reserves memory for every waiter that fits. The caller must lock i.mu.
func (i *intake) serve() {
	for place := i.waiting.Front(); place != nil; {
		next, mine := place.Next(), place.Value.(*wish)
		if i.take(mine.bytes) {
			i.forget(place)
			close(mine.given)
		}
		place = next
	}
}

func (i *intake) forget(place *list.Element) {
	i.waiting.Remove(place)
	i.wanted -= place.Value.(*wish).bytes
	i.queued.Add(-1)
}

// abortStalled aborts as many stalled uploads as the waiters need. It returns how long to wait before checking again.
func (i *intake) makeRoom(now time.Time) time.Duration {
	for i.leaving < i.wanted && i.uploads.Len() > 0 {
		up := i.uploads.Front().Value.(*upload)
		if rest := uploadPause - now.Sub(up.moved); rest > 0 {
			return rest
		}
		i.leave(up)
		i.leaving += up.held
		up.ended = true
		up.end()
	}
	return uploadPause
}

// startUpload registers an incomplete body that has already reserved memory. abort must interrupt the read of the
// body, and may be called from any goroutine.
func (i *intake) enter(held int64, end func()) *upload {
	up := &upload{intake: i, end: end, held: held}
	i.mu.Lock()
	defer i.mu.Unlock()
	i.join(up)
	return up
}

func (i *intake) join(up *upload) {
	up.moved, up.came = time.Now(), 0
	up.place = i.uploads.PushBack(up)
}

func (i *intake) leave(up *upload) {
	i.uploads.Remove(up.place)
	up.place = nil
}

// progress notes that n more bytes have arrived.
func (u *upload) progress(n int) {
	if u.came += int64(n); u.came < uploadStride {
		return
	}
	u.came = 0
	u.intake.mu.Lock()
	defer u.intake.mu.Unlock()
	if u.moved = time.Now(); u.place != nil {
		u.intake.uploads.MoveToBack(u.place)
	}
}

// grow reserves n more bytes, and waits for them if necessary. While it waits, the upload can't be aborted as stalled,
// because the delay is not the sender's fault.
func (u *upload) grow(n int64) bool {
	i := u.intake
	grown := i.take(n)
	i.mu.Lock()
	defer i.mu.Unlock()
	if u.ended {
		if grown {
			i.giveBack(n)
			i.serve()
		}
		return false
	}
	i.leave(u)
	if !grown && !i.wait(n) {
		return false
	}
	u.held += n
	i.join(u)
	return true
}

// done unregisters the upload and reports whether it was aborted. If so, its memory is released. Otherwise the caller
// must release the memory.
func (u *upload) done() (ended bool) {
	i := u.intake
	i.mu.Lock()
	defer i.mu.Unlock()
	if u.ended {
		i.leaving -= u.held
		i.giveBack(u.held)
		i.serve()
	} else if u.place != nil {
		i.leave(u)
	}
	return u.ended
}
