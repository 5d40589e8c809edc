package rabbit

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
)

const prefetch = 512 // the default maximum number of unacknowledged messages

var errClosed = errors.New("the reader is closed")

// reader implements queue.Reader. If exclusive is set, it doesn't overtake the source's previous reader.
type reader struct {
	*link
	queue     string
	prefetch  int
	exclusive bool

	turn      sync.Mutex  // held by each call; Close cancels the running call before it locks this
	conn      *connection // for counting, because messages may stall the consumer's connection
	refusedOn *connection // the connection on which the server has refused to count
	dialing   dialer[*connection]
	consumer  *consumer // nil for none
	joining   dialer[*consumer]
	takeover  takeover
	sharing   sharing
	unsettled []delivery // received from the consumer
	handed    int        // the number of those that the last Next returned

	mu     sync.Mutex
	cancel context.CancelCauseFunc // cancels the running call
	closed bool
}

// sharedReader reads with exclusive=false. All instances subscribe, and the broker distributes the messages:
// round-robin, or to the single active consumer.
type sharedReader struct{ *reader }

var _ queue.Balanced = sharedReader{}

func (sharedReader) Balanced() {}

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
	case "":
	case "true":
		r.sharing.forbidden = true
	case "false":
		r.exclusive = false
	default:
		return nil, invalid("must have exclusive=true or exclusive=false")
	}
	if r.prefetch, err = number(cfg.URL, "prefetch", prefetch, 65535); err != nil {
		return nil, err
	}
	if !r.exclusive {
		return sharedReader{r}, nil
	}
	return r, nil
}

// begin waits until no other call is running, and returns a context that Close also cancels.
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
	for len(r.unsettled) == 0 || !r.consumer.subscribed() {
		if err := r.consume(ctx); err != nil {
			return nil, err
		}
		select {
		case d, ok := <-r.consumer.ahead:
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
		case d, ok := <-r.consumer.ahead:
			more = ok
			if ok {
				r.unsettled = append(r.unsettled, d)
			}
		default:
			more = false
		}
	}
	messages := make([]inbox.QueueMessage, 0, min(n, len(r.unsettled)))
	for size := int64(0); r.handed < cap(messages) && size < queue.BatchBytes; r.handed++ {
		messages = append(messages, r.unsettled[r.handed].message)
		size += r.unsettled[r.handed].size
	}
	return messages, nil
}

func (r *reader) Settle(ctx context.Context) error {
	ctx, end := r.begin(ctx)
	defer end()
	if r.handed == 0 {
		return nil
	}
	// One ack covers all earlier messages, but none that were prefetched after them.
	c, last := r.consumer, r.unsettled[r.handed-1].tag
	if err := c.within(ctx, func() error { return c.channel.Ack(last, true) }); err != nil {
		r.drop()
		return r.explain(err)
	}
	c.release(r.unsettled[:r.handed])
	r.unsettled = slices.Delete(r.unsettled, 0, r.handed)
	r.handed = 0
	return nil
}

// Hold does nothing, because the server waits half an hour for an ack and needs no keepalive.
func (r *reader) Hold(context.Context) error { return nil }

func (r *reader) State(ctx context.Context) (inbox.QueueState, error) {
	ctx, end := r.begin(ctx)
	defer end()
	declared, err := r.inspect(ctx)
	if err != nil && !errors.Is(err, errCantCount) {
		return inbox.QueueState{}, err
	}
	if declared.Consumers > 0 && r.isReading() {
		_ = r.sharing.note(ctx, declared.Consumers == 1) // the next count tries again
	}
	// The server's count excludes the messages that it has already delivered.
	state := inbox.QueueState{Lag: int64(declared.Messages + len(r.unsettled))}
	if err != nil {
		state.CountError = err.Error() + "; give it the right to configure the queue"
	}
	if r.consumer != nil {
		state.Lag += int64(len(r.consumer.ahead))
	}
	if len(r.unsettled) > 0 {
		state.Oldest = r.unsettled[0].written
	}
	return state, nil
}

// errCantCount means that a passive declare was refused. RabbitMQ 4.2.6 and 4.3.0 require the configure permission for
// it.
var errCantCount = errors.New("the server doesn't let the user count the queue's messages and consumers")

// inspect queries the queue on a separate channel, because the server closes the channel if the queue doesn't exist.
func (r *reader) inspect(ctx context.Context) (declared amqp.Queue, err error) {
	if err := r.connected(ctx); err != nil {
		return declared, err
	}
	if r.refusedOn == r.conn {
		return declared, errCantCount // don't retry: each refusal is an error in the server's log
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
	if serverErr, ok := errors.AsType[*amqp.Error](err); ok && strings.Contains(serverErr.Reason, "configure access") {
		r.refusedOn = r.conn
		r.Logger.Warn().Err(r.explain(err)).Str("queue", r.queue).
			Msg("the reported lag is too low and other consumers go unnoticed until the user may configure the queue")
		return declared, errCantCount
	}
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
	r.leave()
	r.dialing.close()
	r.joining.close()
	if r.conn != nil {
		r.conn.close()
	}
}

// dialer connects in the background. If a call's context ends, the attempt continues for the next call.
type dialer[C interface{ close() }] struct {
	done chan struct{} // closed when conn and err are set; nil unless an attempt is in progress
	stop context.CancelFunc
	conn C
	err  error
}

func (d *dialer[C]) get(ctx context.Context, address string, dial func(context.Context) (C, error)) (none C, _ error) {
	if d.done == nil {
		background, stop := context.WithCancel(context.WithoutCancel(ctx))
		d.done = make(chan struct{})
		d.stop = stop
		go func() {
			defer close(d.done)
			defer stop()
			d.conn, d.err = dial(background)
		}()
	}
	select {
	case <-d.done:
		d.done = nil
		return d.conn, d.err
	case <-ctx.Done():
		return none, fmt.Errorf("there is no connection to %s yet", address)
	}
}

func (d *dialer[C]) close() {
	if d.done == nil {
		return
	}
	d.stop()
	<-d.done
	if d.err == nil {
		d.conn.close()
	}
	d.done = nil
}

// connected opens the connection for counting, unless it is already open.
func (r *reader) connected(ctx context.Context) (err error) {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if r.conn == nil || r.conn.IsClosed() {
		r.conn, err = r.dialing.get(ctx, r.address, func(ctx context.Context) (*connection, error) {
			return r.connect(ctx, readerHeartbeat, listener{})
		})
	}
	return err
}

// drop closes the consumer and forgets its messages, which the server will redeliver.
func (r *reader) drop() {
	if r.consumer != nil {
		r.consumer.close()
	}
	r.consumer = nil
	r.unsettled = nil
	r.handed = 0
	r.takeover = takeover{}
}

var _ queue.Sharing = (*reader)(nil)
