//go:build system

package sources_test

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
)

// TestSlowSenders: senders that stop in the middle of a body don't use up the memory for other requests, however much
// they have sent. Slow genuine senders are asked to retry.
func TestSlowSenders(t *testing.T) {
	t.Parallel()
	const (
		intake = 4 << 20
		long   = 1 << 20
	)
	for _, test := range []struct {
		name    string
		size    int // of each body
		sent    int // bytes sent at the start
		trickle bool
		chunked bool
	}{
		{name: "nothing", size: 256 << 10},
		{name: "one byte", size: long, sent: 1},
		{name: "one byte of little", size: 100, sent: 1},
		{name: "some, and then a byte now and then", size: long, sent: 100 << 10, trickle: true},
		{name: "all but the last byte", size: 256 << 10, sent: 256<<10 - 1},
		{name: "all but the last byte of much", size: long, sent: long - 1},
		{name: "chunks without an end", sent: 300 << 10, chunked: true},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			w := rig.NewWorld(t)
			i := w.Start(t, func(cfg *gateway.Config) {
				cfg.Settings.BodyLimit, cfg.Settings.IntakeBytes = 2*long, intake
			})
			rig.RegisterShop(t, i)
			// Twice the number that would fill the intake if each reserved 256 KiB before sending.
			senders := 2 * intake / max(test.sent, min(test.size, 256<<10))
			if test.sent > 1000 {
				senders = 2 * intake / test.sent
			}
			stop := make(chan struct{})
			var slow sync.WaitGroup
			defer slow.Wait()
			defer close(stop)
			for range min(senders, 300) {
				conn := dialSender(t, i)
				head := fmt.Sprintf("Content-Length: %d\r\n\r\n", test.size)
				if test.chunked {
					head = fmt.Sprintf("Transfer-Encoding: chunked\r\n\r\n%x\r\n", test.sent)
				}
				slow.Go(func() {
					head = "POST /in/shop HTTP/1.1\r\nHost: x\r\n" + head
					_, _ = io.WriteString(conn, head+strings.Repeat("x", test.sent))
					for test.trickle {
						select {
						case <-time.After(100 * time.Millisecond):
							if _, err := conn.Write([]byte("x")); err != nil {
								return
							}
						case <-stop:
							return
						}
					}
				})
			}
			if test.sent > 1000 {
				rig.Eventually(t, "the intake is full", func() bool {
					return i.Metric(t, "inboxd_intake_bytes") > intake*3/4
				})
			}
			client := &http.Client{}
			for n := range 20 {
				size := 100
				if n%4 == 0 {
					size = long
				}
				body := []byte(`"` + strings.Repeat("x", size) + `"`)
				status := 0
				err := error(nil)
				for range 3 { // as providers do; on a busy machine one may come slowly itself
					status, _, err = rig.PostShop(t.Context(), client, i.Public, fmt.Sprint("m", n), body)
					if status == http.StatusOK {
						break
					}
				}
				if status != http.StatusOK {
					t.Errorf("a genuine request of %d bytes: %d, %v", size, status, err)
				}
			}
		})
	}
}

// TestSlowSenderIsAskedToRetry: a body that gave way to others may be a genuine one.
func TestSlowSenderIsAskedToRetry(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t, func(cfg *gateway.Config) { cfg.Settings.BodyLimit, cfg.Settings.IntakeBytes = 1<<20, 2<<20 })
	rig.RegisterShop(t, i)
	conn := dialSender(t, i)
	head := fmt.Sprintf("POST /in/shop HTTP/1.1\r\nHost: x\r\nContent-Length: %d\r\n\r\n", 1<<20)
	_, _ = io.WriteString(conn, head+strings.Repeat("x", 1<<20-1))
	rig.Eventually(t, "its bytes have come", func() bool { return i.Metric(t, "inboxd_intake_bytes") == 1<<20 })
	body := []byte(`"` + strings.Repeat("x", 1<<20-3) + `"`)
	var (
		others   sync.WaitGroup
		answered atomic.Bool
	)
	for n := range 2 {
		others.Go(func() {
			for !answered.Load() { // the room is needed only while both requests are in flight
				status, _, err := rig.PostShop(t.Context(), &http.Client{}, i.Public, fmt.Sprint("m", n), body)
				if status != http.StatusOK {
					t.Errorf("a request that needs its room: %d, %v", status, err)
					return
				}
			}
		})
	}
	if status, header := conn.answer(t); status != http.StatusServiceUnavailable || header.Get("Retry-After") == "" {
		t.Errorf("the slow sender is answered %d, Retry-After %q; want 503", status, header.Get("Retry-After"))
	}
	answered.Store(true)
	others.Wait()
	if n := i.Metric(t, "inboxd_intake_bytes"); n != 0 {
		t.Errorf("%v bytes are still taken", n)
	}
}
