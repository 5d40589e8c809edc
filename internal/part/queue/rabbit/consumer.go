package rabbit

import (
	"context"
	"net"
	"sync/atomic"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/inboxd/inboxd/internal/part/queue"
)

// maxUnsettled limits the bytes of unsettled messages that a consumer reads, so that one batch is stored while the next
// arrives. The message that crosses the limit is read completely.
const maxUnsettled = 2 * queue.BatchBytes

// consumer is a connection that is used only for consuming.
//
// RabbitMQ's prefetch counts messages, not bytes. So the consumer stops reading from its socket at maxUnsettled, which
// also blocks all responses from the server. Adjusting the prefetch instead would break the order: a quorum queue puts
// returned messages after those that were returned earlier, so a consumer must receive all of them together.
type consumer struct {
	*connection
	channel *amqp.Channel // nil until it has subscribed
	// ahead buffers the prefetched messages, and has room for all of them. It is closed when the subscription ends.
	ahead     chan delivery
	encoded   chan []byte   // the properties of messages that the library hasn't delivered yet
	unsettled atomic.Int64  // the bytes of the messages that are read but not settled
	freed     chan struct{} // signals that unsettled has decreased
	closing   chan struct{} // closed by close
}

func (r *reader) newConsumer(ctx context.Context) (*consumer, error) {
	c := &consumer{
		ahead: make(chan delivery, r.prefetch), encoded: make(chan []byte, r.prefetch),
		freed: make(chan struct{}, 1), closing: make(chan struct{}),
	}
	var err error
	if c.connection, err = r.connect(ctx, readerHeartbeat, listener{message: c.received}); err != nil {
		return nil, err
	}
	return c, nil
}

// received accepts the properties of the next message, after waiting until there is room for it.
func (c *consumer) received(closed <-chan struct{}, encoded []byte, bodySize uint64) error {
	for c.unsettled.Load() >= maxUnsettled {
		select {
		case <-c.freed:
		case <-c.closing:
			return c.pass(closed, nil) // keep reading: the response to the close follows these messages
		case <-closed:
			return net.ErrClosed
		}
	}
	c.unsettled.Add(int64(len(encoded)) + int64(bodySize))
	return c.pass(closed, encoded)
}

func (c *consumer) pass(closed <-chan struct{}, encoded []byte) error {
	select {
	case c.encoded <- encoded:
	case <-c.closing:
	case <-closed:
		return net.ErrClosed
	}
	return nil
}

// release frees the room of settled messages.
func (c *consumer) release(settled []delivery) {
	for i := range settled {
		c.unsettled.Add(-settled[i].size)
	}
	select {
	case c.freed <- struct{}{}:
	default:
	}
}

// consumeArguments make a stream reject the consumer, and have no effect on other queues, because 0 is the default
// priority. AMQP has no way to query a queue's type.
var consumeArguments = amqp.Table{"x-priority": int32(0)}

func (c *consumer) subscribe(name string, exclusive bool) error {
	channel, err := c.Channel()
	if err != nil {
		return err
	}
	if err := channel.Qos(cap(c.ahead), 0, false); err != nil {
		return err
	}
	deliveries, err := channel.Consume(name, "", false, exclusive, false, false, consumeArguments)
	if err != nil {
		return err
	}
	c.channel = channel
	// amqp091-go provides one delivery at a time, on demand. Without this goroutine, most batches had one message.
	c.running.Go(func() {
		defer close(c.ahead)
		for d := range deliveries {
			select {
			case <-c.closing: // discard the message
			case encoded := <-c.encoded:
				select {
				case c.ahead <- newDelivery(&d, encoded): // while the previous batch is being committed
				case <-c.closing:
				}
			}
		}
	})
	return nil
}

// subscribed reports whether the consumer has subscribed, and its channel is still open. c may be nil.
func (c *consumer) subscribed() bool {
	return c != nil && c.channel != nil && !c.channel.IsClosed() && !c.IsClosed()
}

// close closes the connection. The server requeues the unsettled messages.
func (c *consumer) close() {
	close(c.closing)
	c.connection.close()
}
