//go:build !nokafka

package kafka

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sync/semaphore"

	"github.com/inboxd/inboxd/internal/part/queue"
)

// typeMark is the placeholder for the message's type in a topic name.
const typeMark = "{message_type}"

const everyone = 1 << 30 // the semaphore weight for exclusive use; more than can ever be in flight

// codecs are the values of the parameter compression. The default is none, which every consumer and broker supports.
var codecs = map[string]kgo.CompressionCodec{
	"": kgo.NoCompression(), "none": kgo.NoCompression(), "gzip": kgo.GzipCompression(),
	"snappy": kgo.SnappyCompression(), "lz4": kgo.Lz4Compression(), "zstd": kgo.ZstdCompression(),
}

// writer implements queue.Writer. Its client sends a partition's messages in the order of the calls, so a retry is
// written after the attempt that timed out.
type writer struct {
	*client // used under turns; replaced under exclusive use and mu
	format  recordFormat
	known   *topicCache
	turns   *semaphore.Weighted // each call acquires 1; a call that needs exclusive use acquires everyone
	sent    atomic.Int64        // messages that the client is still sending, even after Write has returned
	denied  atomic.Bool         // a write was denied, and the permission hasn't been seen since
	stale   atomic.Bool         // the client can't recover from a deleted topic or a refused producer id

	mu     sync.Mutex
	closed bool
}

// Writer returns a writer to the topic that the URL names.
func (Driver) Writer(cfg queue.Config) (queue.Writer, error) {
	if err := onlyParameters(cfg.URL, "topic", "compression", "message_id", "timestamp"); err != nil {
		return nil, err
	}
	format, err := parseFormat(cfg)
	if err != nil {
		return nil, err
	}
	codec, ok := codecs[cfg.URL.Query.Get("compression")]
	if !ok {
		return nil, invalid("must have compression=none, gzip, snappy, lz4 or zstd")
	}
	w := &writer{format: format, known: newTopicCache(), turns: semaphore.NewWeighted(everyone)}
	w.client, err = configure(cfg,
		kgo.WithHooks(w.known),
		// Each attempt waits for its response, so the default linger of 10 ms would limit each slot to 100 per second.
		kgo.ProducerLinger(0),
		kgo.ProducerBatchMaxBytesFn(w.known.limit),
		kgo.ProducerBatchCompression(codec),
		// Abandon a record that has timed out, instead of sending it hours later when the broker is back. The client then
		// starts a new producer epoch, and the broker rejects late records from the old one.
		kgo.AllowIdempotentProduceCancellation(),
	)
	if err != nil {
		return nil, err
	}
	w.asksRights = true
	return w, w.open()
}

func parseFormat(cfg queue.Config) (f recordFormat, err error) {
	f.topic = cfg.URL.Query.Get("topic")
	if !topicName.MatchString(strings.ReplaceAll(f.topic, typeMark, "x")) {
		return f, errTopic
	}
	switch cfg.URL.Query.Get("timestamp") {
	case "", "now":
	case "original":
		f.keepsTimestamp = true
	default:
		return f, invalid("must have timestamp=now or timestamp=original")
	}
	f.keepsID, err = queue.KeepsMessageID(cfg.URL)
	return f, err
}

func (w *writer) Write(ctx context.Context, m *queue.Outgoing) error {
	record := w.format.record(m)
	if !topicName.MatchString(record.Topic) {
		return fmt.Errorf("%w: its type doesn't form a valid topic name: %q", queue.ErrRefused, record.Topic)
	}
	if w.stale.Load() {
		if err := w.withTurns(ctx, everyone, w.replaceIfStale); err != nil {
			return err
		}
	}
	err := w.withTurns(ctx, 1, func() error {
		if err := w.checkTopic(ctx, record.Topic); err != nil {
			return err
		}
		return w.send(ctx, record)
	})
	if whyRefused(err) != "" {
		// The broker rejects a whole batch. Sending the message alone shows whether it was the cause.
		err = w.withTurns(ctx, everyone, func() error { return w.sendAlone(ctx, record) })
	}
	return err
}

func (w *writer) withTurns(ctx context.Context, n int64, call func() error) error {
	if err := w.turns.Acquire(ctx, n); err != nil {
		return fmt.Errorf("%w: %w", queue.ErrNotSent, err)
	}
	defer w.turns.Release(n)
	return call()
}

// whyRefused explains an error that was caused by a record in the batch. It returns "" for any other error.
func whyRefused(err error) string {
	switch {
	case errors.Is(err, kerr.MessageTooLarge), errors.Is(err, kerr.RecordListTooLarge):
		return "it is too large"
	case errors.Is(err, kerr.InvalidTimestamp):
		return "its timestamp is too old or too far ahead"
	case errors.Is(err, kerr.InvalidRecord):
		return "it is invalid, such as without a key on a compacted topic,"
	}
	return ""
}

// checkTopic checks a topic before the first message to it, and again after a connection has ended or a write has
// failed. So a broker that accepts nothing is detected before anything is sent.
func (w *writer) checkTopic(ctx context.Context, topic string) error {
	if w.known.has(topic) {
		return nil
	}
	config, err := w.ask(ctx, topic)
	if err == nil {
		w.known.add(topic, config.size)
	}
	return err
}

// ask returns a topic's configuration, or an error if it can't be written to. With an empty name, it only checks that
// the broker responds.
func (w *writer) ask(ctx context.Context, name string) (config topicConfig, err error) {
	topic, err := w.find(ctx, name)
	switch {
	case isGone(err):
		return config, fmt.Errorf("%w: %w", queue.ErrUnroutable, err)
	case err != nil:
		return config, fmt.Errorf("%w: %w", queue.ErrNotSent, err)
	case name == "":
		return config, nil
	}
	config, _ = w.describe(ctx, name) // the defaults are fine until a message exceeds them
	if !w.hasOneTopic() {
		return config, nil // messages of other types mustn't wait for this topic
	}
	// Not every broker lists permissions correctly, so trust the list only after a write was denied.
	if w.denied.Load() && lacksWrite(topic) {
		return config, fmt.Errorf("%w: %w", queue.ErrNotSent, w.explain(kerr.TopicAuthorizationFailed, name))
	}
	w.denied.Store(false)
	if err := checkReplicas(topic, config); err != nil {
		return config, fmt.Errorf("%w: in the topic %q %w", queue.ErrNotSent, name, err)
	}
	return config, nil
}

func (w *writer) hasOneTopic() bool { return !strings.Contains(w.format.topic, typeMark) }

// sendAlone sends a record whose batch was rejected. The caller must have exclusive use of the writer.
func (w *writer) sendAlone(ctx context.Context, record *kgo.Record) error {
	if w.sent.Load() > 0 {
		return w.send(ctx, record) // abandoned records may share its batch, so a rejection proves nothing
	}
	config, unknown := w.describe(ctx, record.Topic)
	if unknown == nil && config.size != w.known.limit(record.Topic) {
		if err := w.replaceClient(); err != nil {
			return err
		}
		w.known.resize(record.Topic, config.size)
	}
	err := w.send(ctx, record)
	why := whyRefused(err)
	if why == "" {
		return err
	}
	// The client's size limit may be outdated, unless the broker can't report the limit at all.
	if _, retriable := errors.AsType[*kerr.Error](unknown); unknown != nil && (retriable || w.isUnreachable(ctx)) {
		return fmt.Errorf("%s for the topic %q, whose configuration can't be read: %w", why, record.Topic, unknown)
	}
	return fmt.Errorf("%w: %s for the topic %q", queue.ErrRefused, why, record.Topic)
}

func (w *writer) isUnreachable(ctx context.Context) bool {
	_, err := w.find(ctx, "")
	return err != nil
}

func (w *writer) replaceIfStale() error {
	if !w.stale.Load() {
		return nil // another call has already replaced it
	}
	return w.replaceClient()
}

// replaceClient discards the client and its cached topic data. The caller must have exclusive use of the writer.
// Purging only the topic would restart its sequence numbers under the same producer id, and the broker would drop new
// records as duplicates.
func (w *writer) replaceClient() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.closed {
		return fmt.Errorf("%w: %w", queue.ErrNotSent, kgo.ErrClientClosed)
	}
	next := *w.client
	next.Client = nil
	if err := next.open(); err != nil {
		return fmt.Errorf("%w: %w", queue.ErrNotSent, err)
	}
	w.cancel() // no call is waiting for the client's remaining records
	w.close()
	w.client = &next
	w.stale.Store(false)
	return nil
}

// send waits until the broker has confirmed the record.
func (w *writer) send(ctx context.Context, record *kgo.Record) error {
	for {
		own := *record // the client modifies the record, even after ctx ends
		result := make(chan error, 1)
		w.sent.Add(1)
		w.Produce(ctx, &own, func(_ *kgo.Record, err error) {
			w.sent.Add(-1)
			result <- err
		})
		select {
		case err := <-result:
			// When one record times out, the client fails all records that wait for its partition. Send those again.
			other := errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded)
			if !other || ctx.Err() != nil {
				return w.failed(err, record.Topic)
			}
		case <-ctx.Done():
			return w.failed(fmt.Errorf("the broker hasn't confirmed it: %w", ctx.Err()), record.Topic)
		}
	}
}

// failed converts the error of a send to an error of package queue.
func (w *writer) failed(err error, topic string) error {
	if err == nil || whyRefused(err) != "" {
		return err
	}
	w.known.forget()
	switch {
	case isGone(err):
		w.stale.Store(true)
		return fmt.Errorf("%w: %w", queue.ErrUnroutable, w.explain(err, topic))
	case errors.Is(err, kerr.TopicAuthorizationFailed) && w.hasOneTopic():
		w.denied.Store(true)
		return fmt.Errorf("%w: %w", queue.ErrNotSent, w.explain(err, topic))
	case errors.Is(err, kerr.ClusterAuthorizationFailed):
		// The broker has refused a producer id, as it does if the user may write to no topic. The client never asks again.
		w.stale.Store(true)
		w.denied.Store(true)
		return fmt.Errorf("%w: %s need the permission Write on the topic %q, and before Kafka 3.0 IdempotentWrite on the "+
			"cluster: %w", queue.ErrNotSent, w.who, topic, err)
	case errors.Is(err, kerr.UnsupportedCompressionType):
		return fmt.Errorf("the broker doesn't support this compression; remove compression= from the URL: %w", err)
	}
	return w.explain(err, topic)
}

// Check checks that the topic is writable. If its name depends on the message, Check only contacts the broker.
func (w *writer) Check(ctx context.Context) error {
	topic := ""
	if w.hasOneTopic() {
		topic = w.format.topic
	}
	return w.withTurns(ctx, 1, func() error {
		_, err := w.ask(ctx, topic)
		return err
	})
}

func (w *writer) Close() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.closed = true
	w.close()
}
