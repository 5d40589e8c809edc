//go:build system && !nokafka

package kafka_test

import (
	"runtime"
	"strconv"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/inboxd/inboxd/internal/part/queue"
	"github.com/inboxd/inboxd/internal/testing/long"
)

func liveHeap() int64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}

// It measures the heap of the process, so it doesn't run in parallel.
func TestMemoryIsBounded(t *testing.T) {
	const size, partitions, bound = 900_000, 6, 8 * queue.BatchBytes
	n := long.Or(2*bound/size, 360)
	b := start(t, kfake.SeedTopics(partitions, "orders"))
	client := b.client(t,
		kgo.ProducerBatchCompression(kgo.ZstdCompression()), kgo.RecordPartitioner(kgo.RoundRobinPartitioner()),
	)
	value := make([]byte, size)
	for range n {
		produce(t, client, "orders", &kgo.Record{Value: value})
	}
	before := liveHeap()
	most := int64(0)
	r := open(t, config(t, b.url("topic=orders"), nil))
	for read := 0; read < n; {
		read += len(next(t, r))
		most = max(most, liveHeap()-before)
		if err := r.Settle(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	t.Logf("at most %d MB", most/1e6)
	if most > bound {
		t.Errorf("the reader takes %d MB for %d records of %d bytes, want %d MB at most", most/1e6, n, size, bound>>20)
	}
}

func TestBatchesAboveTheBoundAreRead(t *testing.T) {
	t.Parallel()
	const partitions, each = 3, 2
	b := start(t, kfake.SeedTopics(partitions, "orders"))
	client := b.client(t, kgo.ProducerBatchCompression(kgo.ZstdCompression()), kgo.ProducerBatchMaxBytes(64<<20),
		kgo.RecordPartitioner(kgo.ManualPartitioner()))
	value := make([]byte, 2*queue.BatchBytes+1)
	for i := range partitions * each {
		key := []byte(strconv.Itoa(i))
		produce(t, client, "orders", &kgo.Record{Partition: int32(i % partitions), Key: key, Value: value})
	}
	r := open(t, config(t, b.url("topic=orders"), nil))
	for seen := map[string]bool{}; len(seen) < partitions*each; {
		batch, err := r.Next(t.Context(), 256)
		if err != nil || len(batch) != 1 || len(batch[0].Body) != len(value) {
			t.Fatalf("Next = %d messages, %v; want one whole record", len(batch), err)
		}
		seen[string(batch[0].Original.Key)] = true
		if err := r.Settle(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
}
