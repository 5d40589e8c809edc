//go:build system

package delivery_test

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/receiver"
)

var pullStormMessages = flag.Int("pull-storm", 600, "deliveries over which TestPullStorm kills workers and an instance")

// asWorker makes the test binary act as a worker. Its arguments are inboxd's URL, the token, the signing secret, and
// the URL to which it passes each delivery on.
const asWorker = "INBOXD_TEST_AS_WORKER"

func serveWorker(args []string) {
	http.DefaultTransport.(*http.Transport).MaxIdleConnsPerHost = 50
	// One worker must not be able to take all ordering keys that are left at the last kill.
	w := receiver.Worker{URL: args[0], Token: args[1], Secrets: args[2:3], Handler: "worker", Concurrency: 10}
	fmt.Fprintln(os.Stderr, w.Run(context.Background(), func(ctx context.Context, d *receiver.Delivery) error {
		request, err := http.NewRequestWithContext(ctx, http.MethodPost, args[3], bytes.NewReader(d.Body))
		if err != nil {
			return err
		}
		request.Header = d.Header
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			return err
		}
		return response.Body.Close()
	}))
	os.Exit(1)
}

// startProgram starts a command, and returns its output and a function that kills it.
func startProgram(t *testing.T, env []string, name string, args ...string) (output *rig.LockedBuffer, kill func()) {
	t.Helper()
	output = &rig.LockedBuffer{}
	cmd := exec.Command(name, args...)
	cmd.Env = append(os.Environ(), env...)
	cmd.Stdout = output
	cmd.Stderr = output
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	kill = sync.OnceFunc(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	})
	t.Cleanup(func() {
		kill()
		if t.Failed() {
			t.Logf("output of %s:\n%s", name, rig.LastLines(output.String(), 20))
		}
	})
	return output, kill
}

// TestPullStorm kills two workers and the instance in turn, each while a delivery is being processed. Every message
// arrives, in the order of its key, and each repeat has a higher fence.
func TestPullStorm(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	addresses := rig.FreeAddresses(t, 2)
	server := w.StartProcess(t, addresses[0], addresses[1])
	rig.RegisterOrders(t, &server.Instance)
	worker := registerWorker(t, &server.Instance, map[string]any{"ordering": "key", "timeout": "2s"})
	keys := make([]string, 100)
	for n := range keys {
		keys[n] = fmt.Sprint("order ", n)
	}
	each := max(*pullStormMessages/len(keys), 6)
	total := each * len(keys)
	rig.PostOrders(t, func() string { return server.Public }, keys, each)

	// The service freezes after each quarter of the messages, until the next victim has been killed.
	var (
		mu     sync.Mutex
		thawed = sync.NewCond(&mu)
		taken  = rig.NewAccepted()
		fences = make(map[string]map[int64]int) // by message, the attempt that had each fence
		limit  = total / 4
		frozen = make(map[string]bool) // the workers that wait for the service
	)
	service := rig.NewDownstream(t, func(_ http.ResponseWriter, r *http.Request, _ []byte) {
		taken.Take(r)
		id := r.Header.Get("Webhook-Id")
		fence, _ := strconv.ParseInt(r.Header.Get("Inbox-Fence"), 10, 64)
		mu.Lock()
		defer mu.Unlock()
		if fences[id] == nil {
			fences[id] = make(map[int64]int)
		}
		if _, again := fences[id][fence]; again {
			t.Errorf("%s came twice with the fence %d", id, fence)
		}
		fences[id][fence], _ = strconv.Atoi(r.Header.Get("Inbox-Attempt"))
		for reached := limit; len(fences) >= limit && limit == reached; {
			frozen[r.URL.Path] = true
			thawed.Wait()
		}
	})
	thaw := func(next int) {
		mu.Lock()
		defer mu.Unlock()
		limit = next
		clear(frozen)
		thawed.Broadcast()
	}
	defer thaw(total + 1)
	startWorker := func(path string) (kill func()) {
		_, kill = startProgram(t, []string{asWorker + "=1"}, os.Args[0],
			worker.URL, worker.Token, worker.Secret, service.URL+path)
		return kill
	}
	killA := startWorker("/a")
	killB := startWorker("/b")
	for n, restart := range []func(){
		func() { killA(); startWorker("/a") },
		func() { server.Kill(); w.StartProcess(t, addresses[0], addresses[1]) },
		func() { killB(); startWorker("/b") },
	} {
		rig.Eventually(t, "both workers are processing a delivery", func() bool {
			mu.Lock()
			defer mu.Unlock()
			return len(frozen) == 2
		})
		restart()
		thaw((n+2)*total/4 + n/2)
	}
	rig.Eventually(t, "all is DONE", func() bool {
		return w.Count(t, `SELECT count(*) FROM outcome WHERE result = 'DONE'`) == total
	})

	taken.Check(t, w, keys)
	mu.Lock()
	repeated := 0
	for id, attempts := range fences {
		var byFence []int
		for _, fence := range slices.Sorted(maps.Keys(attempts)) {
			byFence = append(byFence, attempts[fence])
		}
		if !slices.IsSorted(byFence) {
			t.Errorf("%s: a later attempt has a lower fence: %v", id, attempts)
		}
		repeated += min(len(attempts)-1, 1)
	}
	mu.Unlock()
	t.Logf("%d deliveries, %d of them came more than once", total, repeated)
	if repeated == 0 {
		t.Error("no delivery came again, so the kills interrupted nothing")
	}
	w.CheckClean(t)
}

// TestPullLoopsOfTheManual runs the loops for Python and Node from examples/pull, and then with a mistake that
// makes the result of a failure invalid.
func TestPullLoopsOfTheManual(t *testing.T) {
	t.Parallel()
	for _, loop := range []struct{ language, program, file string }{
		{"python", "python3", "worker.py"},
		{"js", "node", "worker.mjs"},
	} {
		t.Run(loop.language, func(t *testing.T) {
			t.Parallel()
			file := filepath.Join(t.TempDir(), loop.file)
			code := rig.ReadFile(t, "../../examples/pull/"+loop.file)
			if err := os.WriteFile(file, code, 0o600); err != nil {
				t.Fatal(err)
			}
			w := rig.NewWorld(t)
			address := rig.FreeAddresses(t, 1)[0]
			listen := func(cfg *gateway.Config) { cfg.Settings.AdminListen = address }
			i := w.Start(t, listen)
			rig.RegisterShop(t, i)
			worker := registerWorker(t, i, map[string]any{"max_retry_count": 1})
			rig.PostToShop(t, i, "not JSON", "bad")
			rig.PostToShop(t, i, `{"order": "first"}`, "a", "b")
			if err := i.Stop(); err != nil {
				t.Fatal(err)
			}

			env := []string{"INBOXD_URL=" + worker.URL, "INBOXD_TOKEN=" + worker.Token}
			output, kill := startProgram(t, env, loop.program, file)
			rig.Eventually(t, "the loop reports that inboxd is down", func() bool { return output.String() != "" })
			if !strings.HasPrefix(output.String(), "pull") {
				t.Fatal("the loop has failed")
			}
			i = w.Start(t, listen)
			rig.Eventually(t, "two deliveries are done, and one is parked after its retry", func() bool {
				return w.Count(t, `SELECT count(*) FROM outcome WHERE result = 'DONE'`) == 2 &&
					w.Count(t, `SELECT count(*) FROM delivery WHERE status = 'MANUAL_REQUIRED' AND retry_count = 1`) == 1 &&
					strings.Count(output.String(), "first") == 2
			})

			kill()
			rig.Eventually(t, "the killed loop's poll has ended", func() bool {
				return i.Metric(t, `inboxd_polls_waiting{handler="worker"}`) == 0
			})
			if err := os.WriteFile(file, bytes.Replace(code, []byte(`"retry"`), []byte(`"again"`), 1), 0o600); err != nil {
				t.Fatal(err)
			}
			rig.PostToShop(t, i, "not JSON", "worse")
			rig.PostToShop(t, i, `{"order": "second"}`, "c")
			output, _ = startProgram(t, env, loop.program, file)
			rig.Eventually(t, "the loop reports the invalid result", func() bool {
				return strings.Contains(output.String(), "must be one of")
			})
			if !strings.Contains(output.String(), "results refused") {
				t.Fatal("the whole request was refused")
			}
			rig.Eventually(t, "the loop continues with the next delivery", func() bool {
				return w.Count(t, `SELECT count(*) FROM outcome WHERE result = 'DONE'`) == 3
			})
		})
	}
}
