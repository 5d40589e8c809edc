//go:build system

package faults_test

import (
	"flag"
	"fmt"
	"net/http"
	"os"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

var spoolRequests = flag.Int("spool-requests", 2000, "the number of requests that TestLongOutage sends")

// TestLongOutage: PostgreSQL is stopped, and all instances are replaced before it is back. Each request is sent once,
// and is delivered once. The instances' memory doesn't depend on the size of the spool.
func TestLongOutage(t *testing.T) {
	t.Parallel()
	total := *spoolRequests
	cluster := pgtest.Cluster(t, nil)
	w := rig.WorldAt(t, cluster.URL(""))
	var (
		arrivals  = make([]atomic.Int32, total)
		delivered atomic.Int64
	)
	handler := rig.NewDownstream(t, func(_ http.ResponseWriter, r *http.Request, body []byte) {
		var n int
		if _, err := fmt.Sscanf(r.Header.Get("Inbox-Message-Id"), "m%d", &n); err != nil || string(body) != bodyOf(n) {
			t.Errorf("the handler got another body than was sent for %s", r.Header.Get("Inbox-Message-Id"))
		} else if arrivals[n].Add(1) == 1 {
			delivered.Add(1)
		}
	})
	setUp := w.Start(t)
	rig.RegisterShop(t, setUp)
	rig.RegisterHandler(t, setUp, "books", handler.URL, map[string]any{"concurrency": 64, "timeout": "2m"})
	if err := setUp.Stop(); err != nil {
		t.Fatal(err)
	}
	folder := t.TempDir()
	flags := []string{"--spool=file://" + folder, "--drain-delay=0s", "--commit-timeout=1m"}
	start := func() *rig.Process {
		addresses := rig.FreeAddresses(t, 2)
		return w.StartProcess(t, addresses[0], addresses[1], flags...)
	}
	instances := []*rig.Process{start(), start()}
	rig.Eventually(t, "the spool has a copy of the sources", func() bool {
		_, err := os.Stat(folder + "/sources")
		return err == nil
	})
	if err := cluster.Stop(t.Context()); err != nil {
		t.Fatal(err)
	}

	// The instances that started with the database get a tenth of the requests. One is killed, and one is stopped.
	spoolRange(t, instances, 0, total/10)
	instances[0].Kill()
	instances[1].Signal(syscall.SIGTERM)
	<-instances[1].Exited
	instances = []*rig.Process{start(), start()}
	spoolRange(t, instances, total/10, total/4)
	early := peakMemory(t, instances)
	spoolRange(t, instances, total/4, total)
	checkFlat(t, "spooling", early, peakMemory(t, instances), total)

	if err := cluster.Restart(t.Context()); err != nil {
		t.Fatal(err)
	}
	awaitDelivered := func(want int) {
		for before := delivered.Load(); before < int64(want); before = delivered.Load() {
			rig.Eventually(t, "more messages are delivered", func() bool { return delivered.Load() > before })
		}
	}
	awaitDelivered(total / 4)
	early = peakMemory(t, instances)
	awaitDelivered(total)
	checkFlat(t, "taking in", early, peakMemory(t, instances), total)

	w.Pool.Reset() // its connections ended with the server
	rig.Eventually(t, "the spool is empty, and all deliveries are finished", func() bool {
		return instances[0].Metric(t, "inboxd_spool_files") == 0 && w.Count(t, `SELECT count(*) FROM delivery`) == 0
	})
	for n := range arrivals {
		if got := arrivals[n].Load(); got != 1 {
			t.Fatalf("message %d was delivered %d times, want once", n, got)
		}
	}
	if stored := w.Count(t, `SELECT count(*) FROM inbox_message`); stored != total {
		t.Errorf("%d messages are stored, want %d", stored, total)
	}
	w.CheckClean(t)
}

const spooledBodySize = 2000

func bodyOf(n int) string { return fmt.Sprintf(`{"n":%d,"text":"%0*d"}`, n, spooledBodySize, n) }

// spoolRange sends each message of the range once. Each must get a 200 from the spool.
func spoolRange(t *testing.T, instances []*rig.Process, from, to int) {
	t.Helper()
	const senders = 64
	client := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: senders}}
	defer client.CloseIdleConnections()
	var wg sync.WaitGroup
	for sender := range senders {
		wg.Go(func() {
			for n := from + sender; n < to && !t.Failed(); n += senders {
				to := instances[sender%len(instances)].Public
				status, header, err := rig.PostShop(t.Context(), client, to, fmt.Sprint("m", n), []byte(bodyOf(n)))
				if spooled := header.Get("Inbox-Spooled"); status != http.StatusOK || spooled != "true" {
					t.Errorf("message %d got %d, Inbox-Spooled %q, %v; want 200 from the spool", n, status, spooled, err)
				}
			}
		})
	}
	wg.Wait()
	if t.Failed() {
		t.FailNow()
	}
}

// peakMemory returns the largest resident memory that any of the processes has had, in MB. It is 0 without Linux.
func peakMemory(t *testing.T, instances []*rig.Process) (peak int) {
	t.Helper()
	if runtime.GOOS != "linux" {
		return 0
	}
	for _, p := range instances {
		status := rig.ReadFile(t, fmt.Sprintf("/proc/%d/status", p.Cmd.Process.Pid))
		_, rest, _ := strings.Cut(string(status), "VmHWM:")
		var kibibytes int
		if _, err := fmt.Sscan(rest, &kibibytes); err != nil {
			t.Fatal(err)
		}
		peak = max(peak, kibibytes*1024/1e6)
	}
	return peak
}

// checkFlat compares the memory after a quarter of the requests with that after all. Buffers and pools still grow in a
// short run, so only a long run is judged.
func checkFlat(t *testing.T, phase string, early, late, requests int) {
	t.Helper()
	t.Logf("%s: at most %d MB after a quarter of the requests, and %d MB after all", phase, early, late)
	if requests >= 100_000 && late > early*3/2 {
		t.Errorf("%s: the memory grew from %d MB to %d MB", phase, early, late)
	}
}
