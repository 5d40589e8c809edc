package gapcheck_test

import (
	"bytes"
	"io"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// BenchmarkLiveTraffic measures the response time of webhooks, sent one after another. Each iteration has two turns of
// the same length: one while a check stores 2,000 events, and one without a check. The fake runs in the same process
// and has no rate limit, so the check works harder than it could against a provider.
func BenchmarkLiveTraffic(b *testing.B) {
	const live, lost = 100_000_000, 2000
	w := newWorld(b, "stripe")
	w.Add(live, w.ago(35*day), 0, "")              // no check goes back that far
	w.db = openDB(b, w.pool.Config().ConnString()) // as in a gateway, checks don't use the connections of ingest
	w.lead()
	w.scheduled(1)
	w.Add(1, w.ago(25*day), 0, "") // matches the list with the source
	w.post(live, live+1)
	w.run(inbox.GapCheck{Since: w.ago(time.Hour)}, counts{})

	sent := 0
	send := func() time.Duration {
		webhook := w.Webhook(sent, w.url) // outside the measured time, because it shares a lock with the fake's list
		sent++
		r, err := http.NewRequestWithContext(b.Context(), webhook.Method, w.url, bytes.NewReader(webhook.Body))
		check(b, err)
		r.Header = webhook.Header
		started := time.Now()
		resp, err := http.DefaultClient.Do(r)
		check(b, err)
		defer resp.Body.Close()
		if _, err := io.Copy(io.Discard, resp.Body); err != nil || resp.StatusCode != http.StatusOK {
			b.Fatalf("a webhook was answered with %d: %v", resp.StatusCode, err)
		}
		return time.Since(started)
	}
	for range 20 { // opens the connections, and gives the source its type
		send()
	}

	var with, without []time.Duration
	var checking time.Duration
	rounds := 0
	for at := w.ago(20 * day); b.Loop(); at = at.Add(time.Minute) {
		w.Add(lost, at, 10*time.Millisecond, "")
		id := w.start(inbox.GapCheck{Since: at.Add(-time.Second), Until: at.Add(30 * time.Second), Store: true})
		w.eventually("the check begins", func() bool { return w.read(id).Claim > 0 })
		// turn polls the check in both turns, so that they differ only in the check's work.
		turn := func(times *[]time.Duration, over func(*inbox.GapCheck, time.Duration) bool) time.Duration {
			for started := time.Now(); ; {
				for range 10 {
					*times = append(*times, send())
				}
				if length := time.Since(started); over(w.read(id), length) {
					return length
				}
			}
		}
		length := turn(&with, func(c *inbox.GapCheck, _ time.Duration) bool { return c.Status != inbox.JobRunning })
		w.expect(w.read(id), counts{Listed: lost, Stored: lost})
		turn(&without, func(_ *inbox.GapCheck, elapsed time.Duration) bool { return elapsed >= length })
		checking, rounds = checking+length, rounds+1
	}
	for name, times := range map[string][]time.Duration{"check": with, "idle": without} {
		slices.Sort(times)
		b.ReportMetric(times[len(times)/2].Seconds()*1000, name+"-p50-ms")
		b.ReportMetric(times[len(times)*99/100].Seconds()*1000, name+"-p99-ms")
		b.ReportMetric(float64(len(times)), name+"-webhooks")
	}
	b.ReportMetric(float64(rounds*lost)/checking.Seconds(), "stored/s")
	b.ReportMetric(0, "ns/op")
}
