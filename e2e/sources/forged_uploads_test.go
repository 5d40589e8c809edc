//go:build system

package sources_test

import (
	"bytes"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

func TestForgedUploadsTakeLittleMemory(t *testing.T) {
	t.Parallel()
	addresses := rig.FreeAddresses(t, 2)
	p := rig.NewWorld(t).StartProcess(t, addresses[0], addresses[1])
	p.Expect(t, 0, "sources create github --provider github"+secretFlag(t))
	body := make([]byte, 25<<20)
	var (
		forgers sync.WaitGroup
		read    atomic.Int64
	)
	for range 10 {
		forgers.Go(func() {
			for range 6 {
				r, _ := http.NewRequestWithContext(t.Context(), http.MethodPost, p.Public+"/in/github", bytes.NewReader(body))
				r.Header.Set("X-Hub-Signature-256", fmt.Sprintf("sha256=%064d", 0))
				if response, err := http.DefaultClient.Do(r); err == nil { // an upload that gives way may be cut off
					_ = response.Body.Close()
					if response.StatusCode == http.StatusUnauthorized {
						read.Add(1)
					}
				}
			}
		})
	}
	forgers.Wait()
	// The rest of 512 MB is for the program itself.
	if peak := p.Metric(t, "go_memstats_heap_sys_bytes"); peak == 0 || peak > 420e6 || read.Load() == 0 {
		t.Errorf("the heap has grown to %.0f MB, and %d uploads were read", peak/1e6, read.Load())
	} else {
		t.Logf("the heap has grown to %.0f MB", peak/1e6)
	}
}
