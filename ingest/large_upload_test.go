package ingest

import (
	"bytes"
	"io"
	"net/http"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// slowUpload sends its first bytes at once, and then just enough not to count as stalled.
type slowUpload struct {
	http.ResponseWriter
	atOnce  int
	aborted atomic.Bool
}

func (u *slowUpload) Read(p []byte) (int, error) {
	if n := min(len(p), u.atOnce); n > 0 {
		u.atOnce -= n
		return n, nil
	}
	time.Sleep(stallTimeout / 5)
	if u.aborted.Load() {
		return 0, os.ErrDeadlineExceeded
	}
	return min(len(p), minUploadBytes), nil
}

func (u *slowUpload) SetReadDeadline(time.Time) error {
	u.aborted.Store(true)
	return nil
}

func TestWebhooksAreReadBesideLargeUploads(t *testing.T) {
	const limit = 25 << 20
	for atOnce, uploads := range map[int]int{2<<20 + 1: 20, 5 << 20: 10, 9 << 20: 10, 17 << 20: 10} {
		synctest.Test(t, func(t *testing.T) {
			s := &Server{}
			s.intake.limit, s.intake.gauge = 64<<20, newTestIntake(0).gauge
			read := func(w *slowUpload, from io.Reader, size int) error {
				body, err := s.readBody(w, &http.Request{Body: io.NopCloser(from), ContentLength: int64(size)}, limit)
				s.intake.release(int64(cap(body)))
				return err
			}
			var forgers sync.WaitGroup
			end := time.Now().Add(10 * time.Second)
			for range uploads {
				forgers.Go(func() {
					for time.Now().Before(end) {
						u := &slowUpload{atOnce: atOnce}
						hangUp := time.AfterFunc(time.Until(end), func() { u.aborted.Store(true) })
						_ = read(u, u, limit)
						hangUp.Stop()
					}
				})
				time.Sleep(time.Millisecond)
			}
			for time.Now().Before(end) {
				for _, size := range []int{2000, 1_100_000} {
					if err := read(&slowUpload{}, bytes.NewReader(make([]byte, size)), size); err != nil {
						t.Errorf("beside uploads that send %d bytes at once, a body of %d bytes fails: %v", atOnce, size, err)
					}
					time.Sleep(300 * time.Millisecond)
				}
			}
			forgers.Wait()
			if s.intake.used.Load() != 0 || s.intake.aborting != 0 {
				t.Errorf("%d bytes stay reserved, and %d are being aborted", s.intake.used.Load(), s.intake.aborting)
			}
		})
	}
}
