package rabbit

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/queue"
)

const (
	prefetch  = 512         // messages that the server hands over before the first of them is settled
	standTime = time.Second // from one attempt to become the reader to the next: no server says when the other has left
)

var errClosed = errors.New("the reader is closed")

// reader is a queue.Reader. Its consumer is exclusive: one instance reads the queue, and the others wait until it ends.
type reader struct {
	*link
	queue     string
	prefetch  int
	exclusive bool

	turn      sync.Mutex // held by each call. Close ends the call before it takes its turn
	conn      *connection
	dialing   chan dialed        // has the next connection once it is made; nil unless it is being made
	stopDial  context.CancelFunc // ends that
	channel   *amqp.Channel      // with the consumer; nil for none
	ahead     chan delivery      // what the server has handed over, with room for all of it; closed with the consumer
	unsettled []delivery         // taken from ahead
	handed    int                // how many of them Next returned last

	mu     sync.Mutex
	cancel context.CancelCauseFunc // ends the call that has its turn
	closed bool
}

// delivery is a message that the server has handed over.
type delivery struct {
	message inbox.QueueMessage
	tag     uint64
	written time.Time
}

// Reader returns a reader of the queue that the URL names.
func (Driver) Reader(cfg queue.Config) (queue.Reader, error) {
	if err := cfg.URL.Only("queue", "prefetch", "exclusive"); err != nil {
		return nil, invalid(err.Error())
	}
	l, err := newLink(cfg)
	if err != nil {
		return nil, err
	}
	r := &reader{link: l, queue: cfg.URL.Query.Get("queue"), exclusive: true}
	if r.queue == "" {
		return nil, invalid("must name a queue, as in amqps://host/?queue=orders")
	}
	switch cfg.URL.Query.Get("exclusive") {
	case "", "true":
	case "false":
		r.exclusive = false
	default:
		return nil, invalid("must have exclusive=true or exclusive=false")
	}
	r.prefetch, err = number(cfg.URL, "prefetch", prefetch, 65535)
	return r, err
}

// begin waits for the turn of a call, and returns a context that ends with Close, too.
func (r *reader) begin(ctx context.Context) (context.Context, func()) {
	r.turn.Lock()
	ctx, cancel := context.WithCancelCause(ctx)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.cancel = cancel
	if r.closed {
		cancel(errClosed)
	}
	return ctx, func() {
		cancel(nil)
		r.turn.Unlock()
	}
}

func (r *reader) Next(ctx context.Context, n int) ([]inbox.QueueMessage, error) {
	ctx, end := r.begin(ctx)
	defer end()
	r.handed = 0
	for len(r.unsettled) == 0 || !r.consuming() {
		if err := r.consume(ctx); err != nil {
			return nil, err
		}
		select {
		case d, ok := <-r.ahead:
			if !ok {
				r.drop() // the connection has ended, or the queue was deleted
				continue
			}
			r.unsettled = append(r.unsettled, d)
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
	for more := true; more && len(r.unsettled) < n; {
		select {
		case d, ok := <-r.ahead:
			if more = ok; ok {
				r.unsettled = append(r.unsettled, d)
			}
		default:
			more = false
		}
	}
	r.handed = min(n, len(r.unsettled))
	messages := make([]inbox.QueueMessage, r.handed)
	for i := range messages {
		messages[i] = r.unsettled[i].message
	}
	return messages, nil
}

// message returns a delivery with its properties among its headers. What the sender has set by the same name as a
// property gives way to it.
func message(d *amqp.Delivery) inbox.QueueMessage {
	h := make(http.Header, len(d.Headers)+6)
	for name, value := range d.Headers {
		switch value := value.(type) {
		case nil, amqp.Table, []any: // such as x-death, which tells the way of a dead letter
		case string:
			queue.AddHeader(h, name, value)
		case []byte:
			queue.AddHeader(h, name, string(value))
		case time.Time:
			queue.AddHeader(h, name, value.UTC().Format(time.RFC3339))
		default:
			queue.AddHeader(h, name, fmt.Sprint(value))
		}
	}
	// It would pass for a place in this queue, which no two messages share.
	h.Del(inbox.HeaderQueuePosition)
	set := func(name, value string) {
		if value != "" {
			h.Del(name)
			queue.AddHeader(h, name, value)
		}
	}
	set(inbox.HeaderQueueID, d.MessageId)
	set(inbox.HeaderQueueType, d.Type)
	set(inbox.HeaderQueueRoute, d.RoutingKey)
	set("Content-Type", d.ContentType)
	set("Content-Encoding", d.ContentEncoding)
	set("Correlation-Id", d.CorrelationId)
	// The default exchange routes by the queue's name, which says nothing of the message.
	if d.Exchange != "" && h.Get(inbox.HeaderQueueKey) == "" {
		set(inbox.HeaderQueueKey, d.RoutingKey)
	}
	return inbox.QueueMessage{Header: h, Body: d.Body}
}

func (r *reader) Settle(ctx context.Context) error {
	ctx, end := r.begin(ctx)
	defer end()
	if r.handed == 0 {
		return nil
	}
	// It covers all before it, and nothing that was read ahead.
	channel, last := r.channel, r.unsettled[r.handed-1].tag
	if err := r.conn.within(ctx, func() error { return channel.Ack(last, true) }); err != nil {
		r.drop()
		return r.explain(err)
	}
	r.unsettled, r.handed = slices.Delete(r.unsettled, 0, r.handed), 0
	return nil
}

// Hold has nothing to do: the server waits half an hour, and asks for no sign.
func (r *reader) Hold(context.Context) error { return nil }

func (r *reader) State(ctx context.Context) (inbox.QueueState, error) {
	ctx, end := r.begin(ctx)
	defer end()
	declared, err := r.inspect(ctx)
	if err != nil {
		return inbox.QueueState{}, err
	}
	// The server counts what it hasn't handed over.
	state := inbox.QueueState{Lag: int64(declared.Messages + len(r.ahead) + len(r.unsettled))}
	if len(r.unsettled) > 0 {
		state.Oldest = r.unsettled[0].written
	}
	return state, nil
}

// inspect asks for the queue by a channel of its own, since the server closes it if there is none.
func (r *reader) inspect(ctx context.Context) (declared amqp.Queue, err error) {
	if err := r.connected(ctx); err != nil {
		return declared, err
	}
	err = r.conn.within(ctx, func() error {
		channel, err := r.conn.Channel()
		if err != nil {
			return err
		}
		if declared, err = channel.QueueDeclarePassive(r.queue, true, false, false, false, nil); err != nil {
			return err
		}
		return channel.Close()
	})
	return declared, r.explain(err)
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
	r.drop()
	if r.dialing != nil {
		r.stopDial()
		r.conn = (<-r.dialing).conn
	}
	if r.conn != nil {
		r.conn.close()
	}
}

// dialed is what came of an attempt to connect.
type dialed struct {
	conn *connection
	err  error
}

// connected sees to it that there is a connection. Making one goes on after ctx ends, for the next call.
func (r *reader) connected(ctx context.Context) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if r.conn != nil && !r.conn.IsClosed() {
		return nil
	}
	if r.dialing == nil {
		made := make(chan dialed, 1)
		r.dialing = made
		dial, stop := context.WithCancel(context.WithoutCancel(ctx))
		r.stopDial = stop
		go func() {
			conn, err := r.connect(dial)
			made <- dialed{conn, err}
		}()
	}
	select {
	case d := <-r.dialing:
		r.stopDial()
		r.conn, r.dialing = d.conn, nil
		return d.err
	case <-ctx.Done():
		return fmt.Errorf("there is no connection to %s yet", r.address)
	}
}

func (r *reader) consuming() bool {
	return r.channel != nil && !r.channel.IsClosed() && !r.conn.IsClosed()
}

// drop forgets the consumer and what it has brought: the server gives it again.
func (r *reader) drop() {
	if r.channel != nil {
		ctx, cancel := context.WithTimeout(context.Background(), closeTime)
		defer cancel()
		_ = r.conn.within(ctx, r.channel.Close)
	}
	r.channel, r.ahead, r.unsettled, r.handed = nil, nil, nil, 0
}

// consume sees to it that there is a consumer. While another instance reads the queue it waits.
func (r *reader) consume(ctx context.Context) error {
	if r.consuming() {
		return nil
	}
	r.drop()
	for refused := 0; ; {
		if err := r.connected(ctx); err != nil {
			return err
		}
		err := r.conn.within(ctx, r.subscribe)
		if said, ok := errors.AsType[*amqp.Error](err); !ok || !strings.Contains(said.Reason, "in exclusive use") {
			return r.explain(err)
		}
		declared, err := r.inspect(ctx)
		if err != nil {
			return err
		}
		if declared.Consumers > 0 {
			refused = 0
		} else if refused++; refused > 1 { // once may be chance: the other has just left
			return fmt.Errorf("queue %q has no reader and refuses an exclusive one, as queues with a single active "+
				"consumer do: add exclusive=false to its URL", r.queue)
		}
		select {
		case <-time.After(standTime):
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

func (r *reader) subscribe() error {
	channel, err := r.conn.Channel()
	if err != nil {
		return err
	}
	if err := channel.Qos(r.prefetch, 0, false); err != nil {
		return err
	}
	deliveries, err := channel.Consume(r.queue, "", false, r.exclusive, false, false, nil)
	if err != nil {
		return err
	}
	// amqp091-go hands over one delivery at a time, when it is asked. Without this most batches had one message.
	ahead := make(chan delivery, r.prefetch)
	go func() {
		defer close(ahead)
		for d := range deliveries {
			ahead <- delivery{message(&d), d.DeliveryTag, d.Timestamp} // while the batch before is committed
		}
	}()
	r.channel, r.ahead = channel, ahead
	return nil
}
