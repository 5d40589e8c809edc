//go:build !nokafka

package kafka

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"golang.org/x/sync/semaphore"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/queue"
)

// typeMark stands for the message's type in the name of a topic.
const typeMark = "{message_type}"

const (
	defaultSize = 1_000_012 // bytes of a batch, which brokers take unless they are told otherwise
	minSize     = 512       // that the client takes as a limit
	maxSize     = 64 << 20
	everyone    = 1 << 30 // more than there are messages on their way
)

// writer is a queue.Writer. Its client sends the messages of a partition in the order in which they came, so a retry
// stands behind the copy that ran into its timeout.
type writer struct {
	*client
	topic string // with typeMark
	known *known
	turns *semaphore.Weighted // each message takes one, and one that has to be alone takes everyone's
	sent  atomic.Int64        // messages that the client has, also after Write has returned
}

// Writer returns a writer to the topic that the URL names.
func (Driver) Writer(cfg queue.Config) (queue.Writer, error) {
	if err := cfg.URL.Only("topic", "sasl"); err != nil {
		return nil, invalid(err.Error())
	}
	w := &writer{topic: cfg.URL.Query.Get("topic"), known: &known{}, turns: semaphore.NewWeighted(everyone)}
	if !topicName.MatchString(strings.ReplaceAll(w.topic, typeMark, "x")) {
		return nil, errTopic
	}
	var err error
	w.client, err = configure(cfg,
		kgo.WithHooks(w.known),
		// Each attempt waits for its answer, so the 10 ms of the default would bound a handler to 100 a second and slot.
		kgo.ProducerLinger(0),
		kgo.ProducerBatchMaxBytesFn(w.known.limit),
		// What has run into its timeout is given up, and not sent hours later when the broker is back. The client then
		// begins a new epoch, and the broker refuses what still comes from the one before.
		kgo.AllowIdempotentProduceCancellation(),
	)
	if err != nil {
		return nil, err
	}
	return w, w.open()
}

func (w *writer) Write(ctx context.Context, m *queue.Outgoing) error {
	record := w.record(m)
	if !topicName.MatchString(record.Topic) {
		return fmt.Errorf("%w: its type makes no name for a topic: %q", queue.ErrRefused, record.Topic)
	}
	if err := w.look(ctx, record.Topic); err != nil {
		return err
	}
	err := w.send(ctx, record, 1)
	if errors.Is(err, kerr.MessageTooLarge) {
		// The broker refuses a batch as a whole. Alone the message shows whether it was the one.
		err = w.send(ctx, record, everyone)
	}
	if isGone(err) {
		w.known.forget()
		w.PurgeTopicsFromProducing(record.Topic) // the client would not write to one that is made anew
		return fmt.Errorf("%w: %w", queue.ErrUnroutable, w.explain(err, record.Topic))
	}
	return w.explain(err, record.Topic)
}

func (w *writer) record(m *queue.Outgoing) *kgo.Record {
	record := &kgo.Record{Topic: strings.ReplaceAll(w.topic, typeMark, m.Type), Value: m.Body}
	if m.Key != "" {
		record.Key = []byte(m.Key)
	}
	header := maps.Clone(m.Header) // may have those of the queue that the message came by
	if header == nil {
		header = http.Header{}
	}
	header.Set(inbox.HeaderQueueID, m.ID)
	if header.Set(inbox.HeaderQueueType, m.Type); m.Type == "" {
		header.Del(inbox.HeaderQueueType)
	}
	for name, values := range header {
		for _, value := range values {
			record.Headers = append(record.Headers, kgo.RecordHeader{Key: name, Value: []byte(value)})
		}
	}
	return record
}

// look looks for a topic before the first message to it, and after a connection has ended. So a broker that is away is
// noticed before anything is sent.
func (w *writer) look(ctx context.Context, topic string) error {
	if w.known.has(topic) {
		return nil
	}
	if err := w.ask(ctx, topic); err != nil {
		return err
	}
	w.known.add(topic, w.size(ctx, topic))
	return nil
}

func (w *writer) ask(ctx context.Context, topic string) error {
	_, err := w.find(ctx, topic)
	switch {
	case err == nil:
		return nil
	case isGone(err):
		return fmt.Errorf("%w: %w", queue.ErrUnroutable, err)
	}
	return fmt.Errorf("%w: %w", queue.ErrNotSent, err)
}

// size returns the most bytes that a topic takes at once. Not everybody may ask.
func (w *writer) size(ctx context.Context, topic string) int {
	asked := kmsg.NewDescribeConfigsRequestResource()
	asked.ResourceType, asked.ResourceName = kmsg.ConfigResourceTypeTopic, topic
	asked.ConfigNames = []string{"max.message.bytes"}
	request := kmsg.NewPtrDescribeConfigsRequest()
	request.Resources = append(request.Resources, asked)
	response, err := request.RequestWith(ctx, w.Client)
	if err != nil {
		return defaultSize
	}
	for _, resource := range response.Resources {
		for _, config := range resource.Configs {
			if config.Value == nil {
				continue
			}
			if n, err := strconv.Atoi(*config.Value); err == nil {
				return n
			}
		}
	}
	return defaultSize
}

// send waits until the broker has the record, together with others unless it takes everyone's turn.
func (w *writer) send(ctx context.Context, record *kgo.Record, turns int64) error {
	if err := w.turns.Acquire(ctx, turns); err != nil {
		return fmt.Errorf("%w: %w", queue.ErrNotSent, err)
	}
	defer w.turns.Release(turns)
	alone := turns == everyone && w.sent.Load() == 0
	for {
		own := *record // the client writes into it, for longer than ctx
		result := make(chan error, 1)
		w.sent.Add(1)
		w.Produce(ctx, &own, func(_ *kgo.Record, err error) {
			w.sent.Add(-1)
			result <- err
		})
		select {
		case err := <-result:
			if alone && errors.Is(err, kerr.MessageTooLarge) {
				return fmt.Errorf("%w: it is too large for the topic %q", queue.ErrRefused, record.Topic)
			}
			// The client gives up all that waits for a partition when the first of them has run into its timeout.
			other := errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded)
			if !other || ctx.Err() != nil {
				return err
			}
		case <-ctx.Done():
			return fmt.Errorf("the broker hasn't confirmed it: %w", ctx.Err())
		}
	}
}

// Check looks for the topic. One whose name depends on the message can't be looked for.
func (w *writer) Check(ctx context.Context) error {
	topic := w.topic
	if strings.Contains(topic, typeMark) {
		topic = ""
	}
	return w.ask(ctx, topic)
}

func (w *writer) Close() { w.close() }

// known has the topics that were found since the last connection ended, and the most bytes that each takes.
type known struct {
	mu     sync.Mutex
	topics map[string]bool
	sizes  map[string]int
}

func (k *known) has(topic string) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.topics[topic]
}

func (k *known) add(topic string, size int) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.topics == nil {
		k.topics = map[string]bool{}
	}
	if k.sizes == nil {
		k.sizes = map[string]int{}
	}
	k.topics[topic], k.sizes[topic] = true, size
}

func (k *known) forget() {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.topics = nil
}

func (k *known) limit(topic string) int32 {
	k.mu.Lock()
	defer k.mu.Unlock()
	size, ok := k.sizes[topic]
	if !ok {
		size = defaultSize
	}
	return int32(min(max(size, minSize), maxSize))
}

// OnBrokerConnect is called by the client after each attempt.
func (k *known) OnBrokerConnect(_ kgo.BrokerMetadata, _ time.Duration, _ net.Conn, err error) {
	if err != nil {
		k.forget()
	}
}

// OnBrokerDisconnect is called by the client.
func (k *known) OnBrokerDisconnect(kgo.BrokerMetadata, net.Conn) { k.forget() }
