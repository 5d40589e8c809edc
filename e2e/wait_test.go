package e2e

import (
	"encoding/json"
	"fmt"
	"net/http"
	"sync/atomic"
	"testing"

	"github.com/inboxd/inboxd/client"
)

// switchable returns a handler that answers with the status that is stored.
func switchable(t *testing.T, first int32) (*downstream, *atomic.Int32) {
	t.Helper()
	var status atomic.Int32
	status.Store(first)
	return newDownstream(t, func(rw http.ResponseWriter, _ *http.Request, _ []byte) {
		rw.WriteHeader(int(status.Load()))
		_, _ = rw.Write([]byte("no such customer"))
	}), &status
}

func postMany(t *testing.T, i *instance, n int) {
	t.Helper()
	for m := range n {
		status, _, err := postShop(t.Context(), http.DefaultClient, i.public, fmt.Sprint("m-", m), []byte("{}"))
		if status != http.StatusOK {
			t.Fatalf("post = %d, %v", status, err)
		}
	}
}

// TestWait: every command that retries or replays reports the outcome of the deliveries.
func TestWait(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	i := w.start(t)
	crm, status := switchable(t, 422)
	registerShop(t, i)
	registerHandler(t, i, "crm", crm.URL,
		map[string]any{"permanent_statuses": []int{422}, "backoff_base": "1h", "backoff_cap": "1h"})
	postMany(t, i, 4)
	parked := func() bool { return w.count(t, `SELECT count(*) FROM delivery WHERE status = 'MANUAL_REQUIRED'`) == 4 }
	eventually(t, "all are parked", parked)
	i.expect(t, 0, "messages list --status FAILED,parked", "m-3")
	i.expect(t, 0, "deliveries list --status parked", "m-3")
	i.expect(t, exitUsage, "replay --status parked --all", "inboxd parked retry")
	i.expect(t, exitUsage, "parked retry --all --wait --detach", "--wait")

	i.expect(t, 0, "parked retry --all") // the status of old
	eventually(t, "all are parked again", parked)
	i.expect(t, 0, "jobs list", "4 failed again and parked")
	i.expect(t, 1, "jobs get 1 --wait", "4 at crm failed again: answered 422: no such customer")
	i.expect(t, 1, "parked retry 1.1 --wait", "1 failed again and parked", "no such customer")
	i.expect(t, 0, "parked discard 1.1")
	i.expect(t, 0, "messages list --status DISCARDED", " DISCARDED\n")

	status.Store(503)
	i.expect(t, 1, "parked retry --handler crm --wait", "3 failed again and will be retried", "answered 503")
	i.expect(t, 1, "deliveries retry m-1 --wait", "1 failed again and will be retried")
	i.expect(t, 1, "replay 1 --wait", "answered 503")

	status.Store(200)
	i.expect(t, 0, "handlers pause crm")
	i.expect(t, 1, "deliveries retry m-1 --wait", "1 not attempted", "inboxd handlers resume crm")
	i.expect(t, 1, "deliveries retry --messages 3 --wait", "1 not attempted", "inboxd handlers resume crm")
	i.expect(t, 0, "handlers resume crm --retry --wait", "2 delivered")
	eventually(t, "all are delivered", func() bool { return w.count(t, `SELECT count(*) FROM delivery`) == 0 })
	i.expect(t, 0, "replay 1 --wait", "1 delivered")
	out, _ := i.say(t, 0, "replay", "--status", "DONE", "--all", "--wait", "--json")
	var job client.Job
	if err := json.Unmarshal([]byte(out), &job); err != nil || job.Outcome.Delivered != 4 {
		t.Errorf("the replay prints %s, %v", out, err)
	}
	i.expect(t, 0, "handlers ping crm", "ok: answered 200")
}

// TestRetryBehindOpenBreaker: a retry doesn't wait for the breaker's pause, which is an hour here.
func TestRetryBehindOpenBreaker(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	i := w.start(t)
	crm, status := switchable(t, 503)
	registerShop(t, i)
	registerHandler(t, i, "crm", crm.URL, map[string]any{
		"concurrency": 1, "breaker_failures": 3, "breaker_pause": "1h", "backoff_base": "1h", "backoff_cap": "1h",
	})
	postMany(t, i, 6)
	eventually(t, "the breaker is open, and deliveries wait behind it", func() bool {
		return w.count(t, `SELECT count(*) FROM breaker`) == 1 &&
			w.count(t, `SELECT count(*) FROM delivery WHERE status = 'PROCESSING'`) == 0
	})
	const retry = "deliveries retry --handler crm --wait --wait-timeout 2m"
	i.expect(t, 1, retry, "the handler's breaker is open: answered 503")
	status.Store(200)
	i.expect(t, 0, retry)
	eventually(t, "all are delivered", func() bool { return w.count(t, `SELECT count(*) FROM delivery`) == 0 })
}
