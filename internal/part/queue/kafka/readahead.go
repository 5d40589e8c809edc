//go:build !nokafka

package kafka

import (
	"errors"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/inboxd/inboxd/internal/part/queue"
)

const (
	aheadTarget = queue.BatchBytes     // the intended memory for the fetches from all brokers together
	aheadLimit  = 2 * queue.BatchBytes // no further batch is decompressed above this
	recordBytes = 200                  // the client's overhead per record
	ratioWindow = 4 << 20              // the bytes in memory over which the compression ratio is averaged

	minFetchBytes       = 1 << 10 // a broker sends one batch even if it is larger
	maxFetchBytes       = 8 << 20
	partitionFetchBytes = 1 << 20
)

var errAheadFull = errors.New("the read-ahead buffer is full")

// readAhead limits the memory of fetched records. Kafka's limits count compressed bytes, and the client decompresses a
// whole response at once. So readAhead does two things:
//
//   - It refuses to decompress beyond aheadLimit. The client keeps the batches before, and fetches the rest again.
//   - It sizes fetches by the recent compression ratio, so that refusals are rare.
//
// The batch that crosses the limit is decompressed whole, so a batch of any size is read.
type readAhead struct {
	decompressor kgo.Decompressor

	mu       sync.Mutex
	byBroker map[int32]int // the memory of each broker's latest response
	total    int           // the sum of byBroker
	wire     float64       // the compressed size of the recent batches
	memory   float64       // their size in memory
}

var (
	_ kgo.Decompressor       = (*readAhead)(nil)
	_ kgo.HookFetchBatchRead = (*readAhead)(nil)
	_ kgo.HookBrokerWrite    = (*readAhead)(nil)
)

func newReadAhead() *readAhead {
	return &readAhead{decompressor: kgo.DefaultDecompressor(), byBroker: map[int32]int{}, wire: 1, memory: 1}
}

func (a *readAhead) Decompress(src []byte, codec kgo.CompressionCodecType) ([]byte, error) {
	a.mu.Lock()
	full := a.total >= aheadLimit
	a.mu.Unlock()
	if full {
		return nil, errAheadFull
	}
	return a.decompressor.Decompress(src, codec)
}

// OnFetchBatchRead is called by the client after each batch, before it decompresses the next one.
func (a *readAhead) OnFetchBatchRead(broker kgo.BrokerMetadata, _ string, _ int32, batch kgo.FetchBatchMetrics) {
	if batch.NumRecords == 0 {
		return // the batch was refused, or is empty
	}
	size := batch.UncompressedBytes + batch.NumRecords*recordBytes
	a.mu.Lock()
	defer a.mu.Unlock()
	a.byBroker[broker.NodeID] += size
	a.total += size
	decay := ratioWindow / float64(ratioWindow+size)
	a.wire = a.wire*decay + float64(batch.CompressedBytes)
	a.memory = a.memory*decay + float64(size)
}

// OnBrokerWrite is called by the client. The client fetches from a broker again only after the broker's previous
// response has left the buffer.
func (a *readAhead) OnBrokerWrite(broker kgo.BrokerMetadata, key int16, _ int, _, _ time.Duration, _ error) {
	if key != kmsg.Fetch.Int16() {
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.total -= a.byBroker[broker.NodeID]
	delete(a.byBroker, broker.NodeID)
}

// reset must be called only when the buffer is empty. It forgets the responses of brokers that are no longer fetched
// from.
func (a *readAhead) reset() {
	a.mu.Lock()
	defer a.mu.Unlock()
	clear(a.byBroker)
	a.total = 0
}

// fetchBytes returns how many compressed bytes to request from each broker, given the number of brokers.
func (a *readAhead) fetchBytes(brokers int) int32 {
	a.mu.Lock()
	defer a.mu.Unlock()
	share := aheadTarget * a.wire / a.memory / float64(max(brokers, 1))
	return int32(min(max(share, minFetchBytes), maxFetchBytes))
}
