//go:build system

package sqs_test

import (
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/testing/sqstest"
)

// BenchmarkAgainstTheSDK moves messages of 1,000 bytes through a standard queue, with the driver and with the bare SDK.
// Both make up to 16 concurrent calls with ten messages each.
func BenchmarkAgainstTheSDK(b *testing.B) {
	const calls, total = 16, 4800
	s := sqstest.ElasticMQ(b)
	body := strings.Repeat("x", 1000)
	m := sqstest.Message{Body: body, Attributes: map[string]string{"inbox-headers": `{"Message-Id":"msg_1"}`}}
	took := map[string]time.Duration{}
	measure := func(name string, goroutines int, work func()) {
		var all sync.WaitGroup
		began := time.Now()
		for range goroutines {
			all.Go(work)
		}
		all.Wait()
		took[name] += time.Since(began)
	}
	for b.Loop() {
		name := s.NewQueue(b, "bench")
		measure("sdk-writes/s", calls, func() { s.Put(b, name, slices.Repeat([]sqstest.Message{m}, total/calls)...) })
		measure("sdk-reads/s", calls, func() { s.Drain(b, name) })

		w := newWriter(b, s.Endpoint, name)
		r := newReader(b, s.Endpoint, name)
		measure("driver-writes/s", 10*calls, func() {
			for range total / (10 * calls) {
				must(b, w.Write(b.Context(), outgoing(body, "")))
			}
		})
		measure("driver-reads/s", 1, func() {
			for read := 0; read < total; {
				batch, err := r.Next(b.Context(), 256)
				must(b, errors.Join(err, r.Settle(b.Context())))
				read += len(batch)
			}
		})
		r.Close()
	}
	for name, d := range took {
		b.ReportMetric(float64(b.N*total)/d.Seconds(), name)
	}
}
