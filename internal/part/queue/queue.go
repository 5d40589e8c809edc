// Package queue defines the interface between inboxd and message queues. A Reader brings a queue's messages into the
// inbox, and a Writer delivers messages to a queue.
//
// The subpackages kafka, nats, rabbit and sqs are the drivers, and each is the only importer of its client library.
// Package gateway maps URL schemes to drivers. Package queuetest checks that every driver follows the same contract.
package queue

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/inbox"
)

// Config identifies a queue and says how to connect to it.
type Config struct {
	URL         *inbox.QueueURL
	Credentials *inbox.Credentials // nil for none; references are already resolved
	// Token returns an unexpired token if the credentials are OAuth 2. It is called for each connection.
	Token func(ctx context.Context) (string, error)
	// Dial must be used for every connection, because it enforces the egress rules. That includes the other hosts that a
	// broker names.
	Dial     func(ctx context.Context, network, address string) (net.Conn, error)
	Instance string // this instance's unique name, which changes at each restart
	Logger   zerolog.Logger
	// RoleEndpoints are the servers besides AWS's own that may get requests with the machine's role, as https://host.
	RoleEndpoints []string
}

// Driver creates readers and writers for one kind of broker. Both methods only validate the configuration, and return
// an *inbox.InvalidError if it is unusable. The returned Reader or Writer connects later.
type Driver interface {
	Reader(cfg Config) (Reader, error)
	Writer(cfg Config) (Writer, error)
}

// Reader reads one queue in batches. Except for Close, it is used by one goroutine.
//
// Next reconnects after a broken connection. Redelivered messages are not an error, because the inbox detects
// duplicates.
//
// Unless it is Balanced, a Reader is used only by the instance that owns the source's lease. The previous owner may be
// frozen or disconnected, and still have unsettled messages. The new reader never overtakes them: it either receives
// them first, or returns an error that says what it is waiting for.
type Reader interface {
	// Next waits for messages and returns up to n of those available, in the queue's order. Unsettled messages from the
	// previous call come first. A batch ends with the message that makes it reach BatchBytes.
	//
	// Next returns an error as soon as it knows that the queue can't be read; the next call tries again. If ctx ends and
	// the queue is readable, it returns the context's error. If the queue has removed unread messages, Next returns a
	// *GapError before any later message, and the next call continues after the gaps.
	Next(ctx context.Context, n int) ([]inbox.QueueMessage, error)
	// Settle acknowledges the messages from the last call to Next, after they are stored. After an error they may be
	// redelivered. ctx must have a deadline, because the broker's response may be lost.
	Settle(ctx context.Context) error
	// Hold signals that the messages are still being processed, for brokers that would otherwise redeliver them.
	// Messages are never rejected, because brokers count redeliveries and drop a message after too many.
	Hold(ctx context.Context) error
	// State counts the unsettled messages. It sets only Lag and Oldest, and CountError if Lag may be too low.
	State(ctx context.Context) (inbox.QueueState, error)
	// Close closes the connection and interrupts a waiting call. Unsettled messages are redelivered.
	Close()
}

// BatchBytes limits the size of a batch's bodies and headers. A reader prefetches at most a small multiple of it.
const BatchBytes = 16 << 20

// Balanced is a Reader whose broker divides the queue among the instances and keeps each part in order. All instances
// read concurrently, and none needs the source's lease.
type Balanced interface {
	Reader
	Balanced()
}

// Sharing is a Reader that can't tell its predecessor from another program's consumer by itself. It needs a note that
// is kept with the source's lease: whether the source's reader is the queue's only consumer.
type Sharing interface {
	Reader
	NoteSoleConsumer(load func(context.Context) (bool, error), save func(context.Context, bool) error)
}

// Refusable is a Reader whose broker can refuse the messages that it has, while polls that find none succeed. So only a
// stored message shows that such a refusal has ended.
type Refusable interface {
	Reader
	// IsRefusal reports whether an error of Next is such a refusal.
	IsRefusal(error) bool
}

// Owned is a Reader that records its source at the broker, so that no other source takes its messages.
type Owned interface {
	Reader
	// SetOwner sets the source's identity. It must be called before Next.
	SetOwner(name string)
}

// GapError reports messages that a queue removed before they were read. A gap may be reported again, by any instance.
type GapError struct {
	Gaps []inbox.QueueGap
}

func (e *GapError) Error() string {
	var n int64
	for _, gap := range e.Gaps {
		n += gap.To - gap.From
	}
	return fmt.Sprintf("the queue removed up to %d messages before they were read", n)
}

// Outgoing is a delivery to be written to a queue.
type Outgoing struct {
	ID string // the webhook-id, which is the same for every attempt and replay
	// Delivery is the id for queues that drop duplicates. It is the same for every attempt of one run, and unique
	// otherwise. ID isn't: replays and other handlers share it, and another installation may use it too.
	Delivery string
	Type     string      // the message type; may be ""
	Key      string      // the ordering key; "" for none
	Header   http.Header // as an HTTP handler would receive them; drivers write the result of Headers
	Body     []byte
	Original *inbox.QueueOriginal // as the producer wrote it; nil if Header loses no information
	// BothNames makes Headers repeat a header under its name in Header, if the queue gets it under another name.
	BothNames bool
}

// Writer delivers messages to one queue. It is safe for concurrent use.
type Writer interface {
	// Write returns nil once the queue has confirmed that it has stored the message. After an error other than those
	// below, the queue may or may not have the message. Write returns when ctx ends, even if the broker is frozen.
	Write(ctx context.Context, m *Outgoing) error
	// Check returns an error if writing can't succeed, for example because the exchange, topic or stream is missing. It
	// writes nothing.
	Check(ctx context.Context) error
	Close()
}

// The errors for which Write knows that the queue doesn't have the message. Write wraps them with details.
var (
	// ErrNotSent means that the broker is unreachable or accepts nothing now. The message is not at fault.
	ErrNotSent = errors.New("nothing was sent")
	// ErrRefused is permanent, for example for a message that is too large.
	ErrRefused = errors.New("the queue refuses the message")
	// ErrUnroutable persists until an operator fixes a binding, stream or topic.
	ErrUnroutable = errors.New("no queue takes the message")
)
