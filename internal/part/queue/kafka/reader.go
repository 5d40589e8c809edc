//go:build !nokafka

package kafka

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/rs/zerolog"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/inboxd/inboxd/internal/core/kafkagroup"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
)

const (
	// sessionTime is how long until a killed instance's partitions are reassigned. Kafka's default is 45 s, to avoid
	// reading messages twice, but the inbox detects duplicates. Brokers allow 6 s or more.
	sessionTime = 10 * time.Second
	heartbeat   = 3 * time.Second
	quietTime   = 2 * time.Second // after this time without messages, the topic is checked again
	answerTime  = 4 * time.Second // the timeout of that check; the relay doesn't wait much longer
)

var (
	errClosed = errors.New("the reader is closed")
	errSilent = errors.New("the broker doesn't answer")
)

// reader implements queue.Reader. The client prefetches records and divides the partitions among the group's members.
//
// A client reads one topic, identified by its id. A recreated topic gets a new client.
type reader struct {
	*client
	topic, group string
	log          zerolog.Logger

	turn       sync.Mutex       // locked by each call; Close cancels the running call before it locks this
	offsets    *offsets         // for the current topic; nil until the topic is found
	ahead      *readAhead       // for the current client
	leaders    int              // the number of brokers that lead partitions of the topic
	found      bool             // the topic needn't be checked before the next fetch
	stale      bool             // the client must be replaced, even if the topic's id seems unchanged
	unsettled  []record         // fetched but not settled; no rebalance happens while there are any
	unverified bool             // unsettled was fetched without a topic id, and the topic wasn't checked since
	gaps       []inbox.QueueGap // not reported yet
	handed     int              // the number of unsettled records that the last Next returned
	batch      int              // the n of the last Next

	unread map[int32]firstUnread // by partition, as of the last call to State

	mu     sync.Mutex
	cancel context.CancelCauseFunc // cancels the running call
	closed bool
}

var _ queue.Balanced = (*reader)(nil)

// Balanced marks the reader as a queue.Balanced: the consumer group assigns each partition to one instance.
func (r *reader) Balanced() {}

// Reader returns a reader of the topic that the URL names.
func (Driver) Reader(cfg queue.Config) (queue.Reader, error) {
	if err := onlyParameters(cfg.URL, "topic", "group"); err != nil {
		return nil, err
	}
	r := &reader{topic: cfg.URL.Query.Get("topic"), group: cfg.URL.Query.Get("group"), log: cfg.Logger}
	if !topicName.MatchString(r.topic) {
		return nil, errTopic
	}
	if r.group == "" {
		r.group = kafkagroup.Default
	}
	var err error
	r.client, err = configure(cfg,
		kgo.ConsumerGroup(r.group),
		kgo.SessionTimeout(sessionTime), kgo.HeartbeatInterval(heartbeat),
		kgo.BlockRebalanceOnPoll(),
		kgo.DisableAutoCommit(), // automatic commits wouldn't include the topic's id
		// By default the client would silently skip removed records.
		kgo.ConsumeStartOffset(kgo.NewOffset().AtStart()), kgo.ConsumeResetOffset(kgo.NoResetOffset()),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.KeepControlRecords(), // transaction markers must be settled too, or State would count them forever
	)
	return r, err
}

// begin waits until no other call is running, and returns a context that Close also cancels. The caller must call end.
func (r *reader) begin(ctx context.Context) (_ context.Context, end func(), err error) {
	r.turn.Lock()
	ctx, cancel := context.WithCancelCause(ctx)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.cancel = cancel
	if err = errClosed; !r.closed {
		err = r.open()
	}
	return ctx, func() {
		if len(r.unsettled) == 0 && r.Client != nil {
			r.AllowRebalance()
		}
		cancel(nil)
		r.turn.Unlock()
	}, err
}

func (r *reader) Next(ctx context.Context, n int) ([]inbox.QueueMessage, error) {
	ctx, end, err := r.begin(ctx)
	defer end()
	if err != nil {
		return nil, err
	}
	r.handed = 0
	r.batch = n
	for err == nil {
		switch {
		case len(r.gaps) > 0:
			err = &queue.GapError{Gaps: r.gaps}
			r.gaps = nil
		case r.unverified, len(r.unsettled) == 0 && !r.found:
			err = r.checkTopic(ctx)
		case len(r.unsettled) == 0:
			err = r.fetch(ctx)
		default:
			if messages := r.nextBatch(n); len(messages) > 0 {
				return messages, nil
			}
			err = r.settle(ctx) // the records were all transaction markers
		}
	}
	return nil, err
}

// nextBatch returns the messages among the first unsettled records.
func (r *reader) nextBatch(n int) []inbox.QueueMessage {
	messages := make([]inbox.QueueMessage, 0, min(n, len(r.unsettled)))
	for size := 0; r.handed < min(n, len(r.unsettled)) && size < queue.BatchBytes; r.handed++ {
		if m := r.unsettled[r.handed]; !m.Attrs.IsControl() {
			messages = append(messages, m.message())
			size += m.size()
		}
	}
	return messages
}

// checkTopic looks up the topic, and subscribes to it if it is new. The client itself would wait silently for a
// missing topic or an unreachable broker.
func (r *reader) checkTopic(ctx context.Context) error {
	if len(r.unsettled) == 0 {
		r.AllowRebalance()
	}
	limited, cancel := context.WithTimeout(ctx, answerTime)
	defer cancel()
	topic, err := r.find(limited, r.topic)
	switch {
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case limited.Err() != nil:
		return errSilent
	case err != nil:
		r.noteFailure(err)
		return err
	}
	leaders := map[int32]bool{}
	for _, p := range topic.Partitions {
		leaders[p.Leader] = true
	}
	r.leaders = len(leaders)
	if id := topicID(topic.TopicID); r.offsets == nil || r.stale || (id.known() && id != r.offsets.id) {
		if err := r.subscribe(id); err != nil {
			return err
		}
	}
	r.found = true
	r.unverified = false
	return nil
}

// noteFailure records an error that may mean that the topic was deleted. Without topic ids, nothing else shows that.
func (r *reader) noteFailure(err error) {
	r.stale = r.stale || (isGone(err) && r.offsets != nil && !r.offsets.id.known())
}

// subscribe replaces the client by one that reads the topic with the given id.
func (r *reader) subscribe(id topicID) error {
	next := &offsets{topic: r.topic, id: id, log: r.log, partitions: map[int32]*partition{}}
	if old := r.offsets; old != nil {
		unread := old.abandon()
		next.recreated = old.id.known() && id.known() && old.id != id
		if next.recreated {
			r.gaps = append(r.gaps, unread...)
			r.log.Warn().Str("topic", r.topic).Msg("the topic was recreated, and is read from its beginning")
		}
	}
	r.close()
	r.Client = nil
	r.unsettled = nil
	r.offsets = next
	r.ahead = newReadAhead()
	err := r.open(append(next.options(),
		kgo.ConsumeTopics(r.topic), kgo.WithDecompressor(r.ahead), kgo.WithHooks(r.ahead),
		kgo.FetchMaxBytes(partitionFetchBytes), // until the compression ratio is known
	)...)
	r.stale = err != nil
	return err
}

// fetch waits up to quietTime for records and adds them to unsettled.
func (r *reader) fetch(ctx context.Context) error {
	r.AllowRebalance()
	r.offsets.caughtUp()
	limited, cancel := context.WithTimeout(ctx, quietTime)
	if err := r.offsets.commit(limited, r.Client); err != nil {
		r.log.Debug().Err(err).Msg("offsets aren't committed yet")
	}
	cancel()
	quiet, cancel := context.WithTimeout(ctx, quietTime)
	defer cancel()
	failed := r.buffer(ctx, r.PollRecords(quiet, r.batch))
	if len(r.unsettled) > 0 || len(r.gaps) > 0 {
		if failed != nil {
			r.log.Warn().Err(failed).Msg("some partitions of the topic can't be read")
		}
		return nil
	}
	r.found = false
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return failed
}

// buffer adds the fetched records to unsettled, which must be empty, and returns the fetch error, if any.
func (r *reader) buffer(ctx context.Context, fetches kgo.Fetches) (failed error) {
	r.UpdateFetchMaxBytes(r.ahead.fetchBytes(r.leaders), partitionFetchBytes)
	var outOfRange []int32
	seek := map[int32]kgo.EpochOffset{}
	for _, f := range fetches.Errors() {
		switch loss, isLoss := errors.AsType[*kgo.ErrDataLoss](f.Err); {
		case errors.Is(f.Err, context.DeadlineExceeded):
		case errors.Is(f.Err, errAheadFull):
			if r.BufferedFetchRecords() == 0 {
				r.ahead.reset()
			}
		case errors.Is(f.Err, kerr.OffsetOutOfRange):
			outOfRange = append(outOfRange, f.Partition)
		case isLoss:
			gaps, rewind := r.offsets.truncated(loss)
			r.gaps = append(r.gaps, gaps...)
			if rewind {
				seek[f.Partition] = at(0)
			}
		default:
			r.noteFailure(f.Err)
			failed = r.explain(f.Err, r.topic)
		}
	}
	for _, f := range fetches {
		for _, topic := range f.Topics {
			r.bufferTopic(topic, seek)
		}
	}
	r.seek(seek)
	if len(outOfRange) > 0 {
		return errors.Join(failed, r.skipRemoved(ctx, outOfRange))
	}
	return failed
}

// bufferTopic adds the records of one response to unsettled, except those of partitions that are being rewound.
func (r *reader) bufferTopic(topic kgo.FetchTopic, rewound map[int32]kgo.EpochOffset) {
	id := topicID(topic.TopicID)
	if id.known() && r.offsets.id.known() && id != r.offsets.id {
		// The topic was recreated between checkTopic and the client's own metadata request.
		r.stale = true
		r.found = false
		return
	}
	for i, p := range topic.Partitions {
		if _, ok := rewound[p.Partition]; ok || len(p.Records) == 0 {
			continue
		}
		r.offsets.polled(&topic.Partitions[i], id)
		r.unverified = r.unverified || (!id.known() && r.offsets.id.known())
		for _, fetched := range p.Records {
			r.unsettled = append(r.unsettled, record{fetched, id})
		}
	}
}

// skipRemoved moves the partitions whose next offset is out of range to their start. After an error, the client
// fetches them again, which leads to another call.
func (r *reader) skipRemoved(ctx context.Context, partitions []int32) error {
	limited, cancel := context.WithTimeout(ctx, answerTime)
	defer cancel()
	starts, ends, err := r.bounds(limited, partitions)
	if err != nil {
		return err
	}
	// Offsets are listed by topic name, so they may belong to a recreated topic.
	topic, err := r.find(limited, r.topic)
	if id := topicID(topic.TopicID); err != nil || (id.known() && id != r.offsets.id) {
		r.found = false
		return err
	}
	config, _ := r.describe(limited, r.topic) // if the configuration is unknown, the gap is reported
	seek := map[int32]kgo.EpochOffset{}
	for _, p := range partitions {
		r.gaps = append(r.gaps, r.offsets.outOfRange(p, starts[p], ends[p], config.compactOnly)...)
		seek[p] = at(starts[p])
	}
	r.seek(seek)
	return nil
}

// seek must be called between a poll and AllowRebalance.
func (r *reader) seek(partitions map[int32]kgo.EpochOffset) {
	if len(partitions) > 0 {
		r.SetOffsets(map[string]map[int32]kgo.EpochOffset{r.topic: partitions})
	}
}

func (r *reader) Settle(ctx context.Context) error {
	ctx, end, err := r.begin(ctx)
	defer end()
	if err != nil || r.offsets == nil {
		return err
	}
	return r.settle(ctx)
}

// settle commits the records that Next returned. After an error, the next fetch or settle commits them.
func (r *reader) settle(ctx context.Context) error {
	r.offsets.settled(r.unsettled[:r.handed])
	clear(r.unsettled[:r.handed]) // release their memory
	r.unsettled = r.unsettled[r.handed:]
	r.handed = 0
	err := r.offsets.commit(ctx, r.Client)
	r.found = r.found && err == nil
	return r.explain(err, r.topic)
}

// Hold does nothing, because the client keeps sending heartbeats to the group.
func (r *reader) Hold(context.Context) error { return nil }

func (r *reader) Close() {
	r.mu.Lock()
	r.closed = true
	if r.cancel != nil {
		r.cancel(errClosed)
	}
	r.mu.Unlock()
	r.turn.Lock()
	defer r.turn.Unlock()
	r.close()
}
