package nats

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	client "github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/queue"
)

const (
	// maxUnsettled is how many messages the server hands over before the first of them is settled.
	maxUnsettled = 512
	// ackWait is when the server sends again what isn't settled. Nobody waits for it: another reader gets all at once.
	// If it were short, or extended for some messages, they could come out of order.
	ackWait = 5 * time.Minute
	// heartbeat is how often an idle server shows that it knows the reader. A consumer that exists can't change it.
	heartbeat = time.Second
	maxSilent = 15 * time.Second // a server that says nothing for longer has forgotten the reader
	standTime = time.Second      // from one attempt to become the reader to the next
	askTime   = 3 * time.Second  // for an answer from a server
)

var (
	errClosed = errors.New("the reader is closed")
	errEnded  = errors.New("the connection to the queue has ended; what wasn't settled comes again")
)

var ack = []byte("+ACK")

// reader is a queue.Reader.
//
// The consumer pushes to a subject that only this reader listens to. The server lets nobody change that subject while
// somebody listens, so one instance reads and the others wait. When the subject changes, the server first sends again
// what isn't settled, in its order. So the reader takes a new subject whenever something may be missing.
type reader struct {
	*link
	stream, consumer, filter string

	turn sync.Mutex // held by each call. Close ends the call before it takes its turn
	conn *connection
	feed *feed // nil while another instance reads

	mu     sync.Mutex
	cancel context.CancelCauseFunc // ends the call that has its turn
	closed bool
}

// Reader returns a reader of the stream that the URL names.
func (Driver) Reader(cfg queue.Config) (queue.Reader, error) {
	if err := cfg.URL.Only("stream", "consumer", "subject"); err != nil {
		return nil, invalid(err.Error())
	}
	l, err := newLink(cfg)
	if err != nil {
		return nil, err
	}
	q := cfg.URL.Query
	r := &reader{
		link: l, stream: q.Get("stream"), consumer: cmp.Or(q.Get("consumer"), "inboxd"), filter: q.Get("subject"),
	}
	if r.stream == "" {
		return nil, invalid("must name a stream, as in nats://host/?stream=orders")
	}
	if strings.ContainsAny(r.stream+r.consumer, " \t\r\n.*>/\\") {
		return nil, invalid("must have names of stream and consumer without spaces, dots, slashes, * and >")
	}
	return r, nil
}

// begin takes the turn of a call. The context ends with Close, too.
func (r *reader) begin(ctx context.Context) (context.Context, func()) {
	r.turn.Lock()
	r.mu.Lock()
	defer r.mu.Unlock()
	ctx, cancel := context.WithCancelCause(ctx)
	if r.cancel = cancel; r.closed {
		cancel(errClosed)
	}
	return ctx, func() {
		cancel(nil)
		r.turn.Unlock()
	}
}

func (r *reader) Close() {
	r.mu.Lock()
	r.closed = true
	if r.cancel != nil {
		r.cancel(errClosed)
	}
	r.mu.Unlock()
	r.turn.Lock()
	defer r.turn.Unlock()
	ctx, cancel := context.WithTimeout(context.Background(), askTime)
	defer cancel()
	_ = r.confirm(ctx) // what the server hasn't heard of comes again
	r.feed = nil
	if r.conn != nil {
		r.conn.close()
		r.conn = nil
	}
}

func (r *reader) Next(ctx context.Context, n int) ([]inbox.QueueMessage, error) {
	ctx, done := r.begin(ctx)
	defer done()
	for {
		f, err := r.open(ctx)
		if err != nil {
			return nil, err
		}
		if len(f.ahead) > 0 {
			f.handed = min(n, len(f.ahead))
			batch := make([]inbox.QueueMessage, f.handed)
			for i, m := range f.ahead[:f.handed] {
				batch[i] = m.QueueMessage
			}
			return batch, nil
		}
		f.goOn(r.conn)
		select {
		case m := <-f.messages:
			f.take(m)
		case <-r.conn.gone:
		case <-time.After(f.silence()):
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

func (r *reader) Settle(ctx context.Context) error {
	ctx, done := r.begin(ctx)
	defer done()
	f := r.current()
	if f == nil {
		return errEnded
	}
	if f.handed == 0 {
		return nil
	}
	for _, m := range f.ahead[:f.handed] {
		if err := r.conn.Publish(m.reply, ack); err != nil {
			return err
		}
	}
	f.settled, f.unconfirmed = f.settled[:0], true
	for _, m := range f.ahead[:f.handed] {
		f.settled = append(f.settled, message{reply: m.reply, sequence: m.sequence})
	}
	f.ahead, f.handed = slices.Delete(f.ahead, 0, f.handed), 0
	if len(f.ahead) > 0 {
		// The server works the acks off while the next batch is committed. If it doesn't, it soon sends no more.
		return nil
	}
	return r.confirm(ctx)
}

// confirm waits until the server knows of all that is settled. It takes acks in their order, so its answer to a
// repetition of the last one stands for all.
func (r *reader) confirm(ctx context.Context) error {
	f := r.feed
	if f == nil || !f.unconfirmed {
		return nil
	}
	if _, err := r.conn.RequestWithContext(ctx, f.settled[len(f.settled)-1].reply, ack); err != nil {
		r.leave()
		return fmt.Errorf("the server doesn't say that it knows what is stored: %w", err)
	}
	f.unconfirmed = false
	return nil
}

// Hold has nothing to tell: the server gives them to nobody else while this reader is connected.
func (r *reader) Hold(ctx context.Context) error {
	_, done := r.begin(ctx)
	defer done()
	if r.current() == nil {
		return errEnded
	}
	return nil
}

func (r *reader) State(ctx context.Context) (state inbox.QueueState, err error) {
	ctx, done := r.begin(ctx)
	defer done()
	if err := r.reach(ctx); err != nil {
		return state, err
	}
	if err := r.confirm(ctx); err != nil {
		return state, err
	}
	c, err := r.conn.js.PushConsumer(ctx, r.stream, r.consumer)
	if errors.Is(err, jetstream.ErrConsumerNotFound) || errors.Is(err, jetstream.ErrStreamNotFound) {
		r.leave() // its server no longer sends anything
	}
	if err != nil {
		return state, r.conn.explain(err)
	}
	info := c.CachedInfo()
	state.Lag = int64(info.NumPending) + int64(info.NumAckPending)
	if f := r.current(); f != nil && len(f.ahead) > 0 {
		state.Oldest = f.ahead[0].written
	}
	return state, nil
}

// reach makes the connection if there is none.
func (r *reader) reach(ctx context.Context) (err error) {
	if r.conn != nil && !r.conn.IsClosed() {
		return nil
	}
	r.feed = nil
	if r.conn != nil {
		r.conn.close()
	}
	r.conn, err = r.connect(ctx)
	return err
}

// current returns the feed with all that has come; nil if there is none or something may be missing.
func (r *reader) current() *feed {
	if r.feed == nil {
		return nil
	}
	if r.feed.gather(); r.conn.IsClosed() || r.feed.lost || r.feed.silence() <= 0 {
		r.leave()
	}
	return r.feed
}

// leave lets the server forget whom it sends to.
func (r *reader) leave() {
	if r.feed != nil {
		_ = r.feed.sub.Unsubscribe()
		r.feed = nil
	}
}

// open returns the feed, and waits for its turn if another instance reads.
func (r *reader) open(ctx context.Context) (*feed, error) {
	if f := r.current(); f != nil {
		return f, nil
	}
	for stands := false; ; stands = true {
		if err := r.reach(ctx); err != nil {
			return nil, err
		}
		err := r.subscribe(ctx)
		switch {
		case err == nil:
			return r.feed, nil
		case stands && ctx.Err() != nil:
			return nil, ctx.Err()
		case errors.Is(err, context.DeadlineExceeded):
			return nil, errors.New(err.Error()) // the context's own error means that a queue is only empty
		case !isTaken(err):
			return nil, err
		}
		select {
		case <-time.After(standTime):
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// isTaken reports whether the server refuses the consumer since somebody listens to its subject.
func isTaken(err error) bool {
	said, ok := errors.AsType[*jetstream.APIError](err)
	return ok && (said.ErrorCode == jetstream.JSErrCodeConsumerNameExists || said.ErrorCode == 10105)
}

func (r *reader) subscribe(ctx context.Context) error {
	ask, cancel := context.WithTimeout(ctx, askTime)
	defer cancel()
	stream, err := r.conn.js.Stream(ask, r.stream)
	if errors.Is(err, jetstream.ErrStreamNotFound) {
		return fmt.Errorf("there is no stream %s. Make it: inboxd makes none", r.stream)
	}
	if err != nil {
		return r.conn.explain(err)
	}
	f := &feed{
		// Heartbeats come, too.
		messages: make(chan message, 2*maxUnsettled), heard: time.Now(),
		// The numbers of a stream that was deleted and made again begin at 1.
		name: r.stream + "/" + stream.CachedInfo().Created.UTC().Format(time.RFC3339Nano),
	}
	if f.sub, err = r.conn.Subscribe(r.conn.NewInbox(), f.receive); err != nil {
		return err
	}
	_ = f.sub.SetPendingLimits(-1, -1) // the consumer has the limits; it fails only if the connection has ended
	_, err = stream.CreateOrUpdatePushConsumer(ask, jetstream.ConsumerConfig{
		Durable: r.consumer, DeliverSubject: f.sub.Subject, FilterSubject: r.filter,
		AckPolicy: jetstream.AckExplicitPolicy, AckWait: ackWait, MaxAckPending: maxUnsettled,
		MaxDeliver:    -1, // it never drops one, however often it comes
		IdleHeartbeat: heartbeat, FlowControl: true,
	})
	if err != nil {
		_ = f.sub.Unsubscribe()
		said, ok := errors.AsType[*jetstream.APIError](err)
		if ok && said.ErrorCode == jetstream.JSErrCodeConsumerCreate {
			return fmt.Errorf("the consumer %s can't become that of inboxd, name another one: %w", r.consumer, err)
		}
		if isTaken(err) {
			known, infoErr := stream.PushConsumer(ask, r.consumer)
			if infoErr == nil && known.CachedInfo().Config.FilterSubject != r.filter {
				return fmt.Errorf("the consumer %s is that of a source with other subjects, name another", r.consumer)
			}
		}
		return r.conn.explain(err)
	}
	r.feed = f
	return nil
}

// feed is what the server sends to one subject.
type feed struct {
	messages    chan message
	sub         *client.Subscription
	name        string    // of the stream and its incarnation
	ahead       []message // has come and isn't settled
	handed      int       // how many of them Next returned last
	settled     []message // the last batch, of which copies may be under way
	unconfirmed bool      // the server hasn't said yet that it knows of that batch
	flow        string    // the server wants to hear something there before it sends more; "" if it doesn't
	heard       time.Time // of the server last
	number      uint64    // of the delivery that came last; 0 for none. The server leaves none out
	lost        bool      // something is missing
}

type message struct {
	inbox.QueueMessage
	reply    string // where it is settled
	sequence uint64 // in the stream
	number   uint64 // of its delivery; 0 if that can't be read
	again    bool   // it was delivered before
	written  time.Time
	flow     string // of a message of the server itself, which has no reply
}

// silence returns how long the server may still be silent.
func (f *feed) silence() time.Duration { return time.Until(f.heard.Add(maxSilent)) }

// gather takes what has come.
func (f *feed) gather() {
	for {
		select {
		case m := <-f.messages:
			f.take(m)
		default:
			return
		}
	}
}

// goOn lets the server send more, once nothing that it has sent waits here: it may have been large.
func (f *feed) goOn(c *connection) {
	if f.flow != "" {
		_ = c.Publish(f.flow, nil) // what fails is asked again with the next heartbeat
		f.flow = ""
	}
}

// receive reads a message in the client's goroutine, while the batch before is committed.
func (f *feed) receive(sent *client.Msg) {
	var m message
	if !strings.HasPrefix(sent.Reply, "$JS.ACK.") {
		m.flow = cmp.Or(sent.Header.Get("Nats-Consumer-Stalled"), sent.Reply)
	} else if at, err := sent.Metadata(); err != nil {
		m.reply = sent.Reply
	} else {
		m = message{
			QueueMessage: inbox.QueueMessage{Header: f.header(sent, at.Sequence.Stream), Body: sent.Data},
			reply:        sent.Reply, sequence: at.Sequence.Stream, number: at.Sequence.Consumer,
			again: at.NumDelivered > 1, written: at.Timestamp,
		}
	}
	select {
	case f.messages <- m:
	default: // take sees that its number is missing
	}
}

func (f *feed) take(m message) {
	f.heard = time.Now()
	if m.reply == "" {
		f.flow = cmp.Or(m.flow, f.flow)
		return
	}
	if m.number == 0 || f.number != 0 && m.number != f.number+1 {
		f.lost = true
		return
	}
	f.number = m.number
	same := func(other message) bool { return other.sequence == m.sequence }
	if !m.again || !slices.ContainsFunc(f.ahead, same) && !slices.ContainsFunc(f.settled, same) {
		f.ahead = append(f.ahead, m)
	}
}

func (f *feed) header(m *client.Msg, sequence uint64) http.Header {
	h := make(http.Header, len(m.Header)+4)
	for name, values := range m.Header {
		for _, value := range values {
			queue.AddHeader(h, name, value)
		}
	}
	position := fmt.Sprintf("%s/%d", f.name, sequence)
	h.Set(inbox.HeaderQueuePosition, position)
	h.Set(inbox.HeaderQueueID, cmp.Or(m.Header.Get(jetstream.MsgIDHeader), position))
	h.Set(inbox.HeaderQueueRoute, m.Subject)
	if h.Get(inbox.HeaderQueueKey) == "" {
		h.Set(inbox.HeaderQueueKey, m.Subject)
	}
	return h
}
