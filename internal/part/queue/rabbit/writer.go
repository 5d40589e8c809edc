package rabbit

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/inboxd/inboxd/internal/part/queue"
)

// typeMark is the placeholder for the message's type in a routing key.
const typeMark = "{message_type}"

const (
	maxShort    = 255         // the maximum bytes of a routing key or a property
	reopenTime  = time.Second // the minimum time between two connections
	sizeBefore4 = 128 << 20   // the default maximum body size before RabbitMQ 4.0
	size4       = 16 << 20    // the default since RabbitMQ 4.0
	maxSize     = 512 << 20   // the highest limit that a server can have
	frameRoom   = 2048        // bytes of a frame reserved for headers that the server adds

	deniedTime = 5 * time.Second // the time between attempts while the user lacks write permission
)

// writer implements queue.Writer. It publishes all messages sequentially on one channel. So a retry arrives after the
// attempt that timed out, however long the server leaves both in the socket.
type writer struct {
	*link
	exchange string
	key      string // the routing key; may contain typeMark
	keepsID  bool   // keep the producer's message-id

	mu      sync.Mutex // guards the fields below
	limit   int        // the server's maximum body size; 0 until it is known
	session *session   // the latest session
	opened  time.Time  // when it was opened
	denied  time.Time  // when the server last denied a write
	closed  bool
	running sync.WaitGroup
}

// Writer returns a writer to the exchange and by the routing key that the URL names.
func (Driver) Writer(cfg queue.Config) (queue.Writer, error) {
	if err := cfg.URL.Only("exchange", "routing_key", "max_message_size", "message_id"); err != nil {
		return nil, invalid(err.Error())
	}
	l, err := newLink(cfg)
	if err != nil {
		return nil, err
	}
	w := &writer{link: l, exchange: cfg.URL.Query.Get("exchange"), key: cfg.URL.Query.Get("routing_key")}
	if w.exchange == "" && w.key == "" {
		return nil, invalid("must name an exchange, a routing_key or both; the latter alone is the name of a queue")
	}
	if w.keepsID, err = queue.KeepsMessageID(cfg.URL); err != nil {
		return nil, err
	}
	w.limit, err = number(cfg.URL, "max_message_size", 0, maxSize)
	return w, err
}

// attempt is a message that is being published.
type attempt struct {
	properties []byte // encoded
	body       []byte
	key        string
	ids        [2]string  // what a return is matched by
	returned   bool       // the server returned it as unroutable
	result     chan error // buffered, with a capacity of one
}

// session is a connection and the messages in flight on it.
type session struct {
	next   chan *attempt // unbuffered, so an attempt that isn't received was not sent
	done   chan struct{} // closed when the connection has ended or failed to open
	err    error         // the reason; set before done is closed
	cancel context.CancelFunc

	mu      sync.Mutex          // guards the fields below
	waiting map[uint64]*attempt // attempts that await their confirms, by sequence number
	blocked chan struct{}       // closed while the server blocks publishers
}

func (w *writer) Write(ctx context.Context, m *queue.Outgoing) error {
	a, err := w.attempt(m)
	if err != nil {
		return err
	}
	s := w.current()
	blocked := s.isBlocked()
	select {
	case <-blocked:
		return errBlocked
	default:
	}
	select {
	case s.next <- a:
	case <-blocked:
		return errBlocked
	case <-s.done:
		return fmt.Errorf("%w: %w", queue.ErrNotSent, s.err)
	case <-ctx.Done():
		return fmt.Errorf("%w: %w", queue.ErrNotSent, ctx.Err())
	}
	select {
	case err := <-a.result:
		return err
	case <-ctx.Done():
		return fmt.Errorf("the server hasn't confirmed it: %w", ctx.Err())
	}
}

var errWriterClosed = errors.New("the writer is closed")

var errBlocked = fmt.Errorf("%w: the server takes no messages now, because it is low on memory or disk space",
	queue.ErrNotSent)

// attempt encodes a message for the server.
func (w *writer) attempt(m *queue.Outgoing) (*attempt, error) {
	a := &attempt{key: strings.ReplaceAll(w.key, typeMark, m.Type), result: make(chan error, 1)}
	if len(a.key) > maxShort {
		return nil, refused("its routing key has", len(a.key), maxShort)
	}
	p := outgoingProperties(m, w.keepsID)
	a.properties = p.encode()
	a.body = m.Body
	a.ids = identify(a.properties)
	return a, nil
}

// current returns the open session, or starts a new one.
func (w *writer) current() *session {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.session != nil && !w.session.hasEnded() {
		return w.session
	}
	ctx, cancel := context.WithCancel(context.Background())
	s := &session{
		next: make(chan *attempt), done: make(chan struct{}), cancel: cancel,
		waiting: map[uint64]*attempt{}, blocked: make(chan struct{}),
	}
	if w.closed {
		cancel()
		s.end(errWriterClosed)
		return s
	}
	pause := max(0, time.Until(w.opened.Add(reopenTime)))
	w.session = s
	w.opened = time.Now().Add(pause)
	w.running.Go(func() {
		defer cancel()
		s.end(w.run(ctx, s, pause))
	})
	return s
}

func (w *writer) Close() {
	w.mu.Lock()
	w.closed = true
	if w.session != nil {
		w.session.cancel()
	}
	w.mu.Unlock()
	w.running.Wait()
}

// run connects, serves the session, and returns why the connection ended.
func (w *writer) run(ctx context.Context, s *session, pause time.Duration) error {
	select {
	case <-time.After(pause):
	case <-ctx.Done():
		return errWriterClosed
	}
	conn, err := w.connect(ctx, writerHeartbeat, listener{message: s.markReturned, method: s.handleMethod})
	if err != nil {
		return err
	}
	defer conn.close()
	// Without a limit, a server that sends only heartbeats would keep this session, and with it every Write, waiting.
	opening, cancel := context.WithTimeout(ctx, connectTime)
	defer cancel()
	var channel *amqp.Channel
	err = conn.within(opening, func() error {
		if channel, err = conn.Channel(); err == nil {
			err = channel.Confirm(false)
		}
		return err
	})
	if err != nil {
		return w.explain(err)
	}
	w.learnRelease(conn.Properties)

	closed := channel.NotifyClose(make(chan *amqp.Error, 1)) // with room for the only error, it can't be dropped
	publishing, stop := context.WithCancel(ctx)
	var publisher sync.WaitGroup
	publisher.Go(func() { w.publish(publishing, conn, channel, s) })
	defer publisher.Wait()
	defer stop()
	select {
	case serverErr := <-closed:
		return w.ended(serverErr)
	case <-ctx.Done():
		conn.close() // unblocks the publisher
		return errWriterClosed
	}
}

// publish sends the attempts from s.next until ctx or the connection ends.
func (w *writer) publish(ctx context.Context, conn *connection, channel *amqp.Channel, s *session) {
	for {
		select {
		case <-ctx.Done():
			return
		case a := <-s.next:
			if err := w.fits(a, conn.Config.FrameSize); err != nil {
				a.result <- err
				continue
			}
			number := channel.GetNextPublishSeqNo()
			s.mu.Lock()
			s.waiting[number] = a
			s.mu.Unlock()
			conn.frames.outgoing = a.properties
			if err := channel.Publish(w.exchange, a.key, true, false, amqp.Publishing{Body: a.body}); err != nil {
				_ = conn.socket.Close() // a part of the message may have been sent
				return
			}
		}
	}
}

func refused(what string, bytes, limit int) error {
	return fmt.Errorf("%w: %s %d bytes, and the server's limit is %d", queue.ErrRefused, what, bytes, limit)
}

// fits rejects a message that would make the server close the channel and fail all messages in flight.
func (w *writer) fits(a *attempt, frame int) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(a.body) > w.limit {
		return refused("it has", len(a.body), w.limit)
	}
	if frame > 0 && len(a.properties) > frame-frameRoom {
		return refused("its headers have", len(a.properties), frame-frameRoom)
	}
	return nil
}

// learnRelease sets the size limit to the default of the server's version, unless the URL sets one.
func (w *writer) learnRelease(server amqp.Table) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.limit > 0 {
		return
	}
	w.limit = sizeBefore4
	version, _ := server["version"].(string)
	major, _, _ := strings.Cut(version, ".")
	if n, err := strconv.Atoi(major); err == nil && n >= 4 {
		w.limit = size4
	}
}

// ended returns the error for the server's reason for closing the channel or connection.
func (w *writer) ended(serverErr *amqp.Error) error {
	if serverErr == nil {
		return errWriterClosed
	}
	// For example: "message size 3000000 is larger than configured max size 2000000". Remember the limit, so that the
	// message's next attempt is rejected before it affects others.
	if _, size, ok := strings.Cut(serverErr.Reason, "max size "); ok && serverErr.Code == amqp.PreconditionFailed {
		if n, err := strconv.Atoi(size); err == nil && n > 0 {
			w.mu.Lock()
			w.limit = n
			w.mu.Unlock()
		}
	}
	// A topic permission affects only one routing key. Its error contains "access to topic".
	if serverErr.Code == amqp.AccessRefused && !strings.Contains(serverErr.Reason, "access to topic") {
		w.mu.Lock()
		w.denied = time.Now()
		w.mu.Unlock()
		return fmt.Errorf("%w: %w", queue.ErrNotSent, w.explain(serverErr))
	}
	if serverErr.Code == amqp.NotFound {
		return fmt.Errorf("%w: %w", queue.ErrUnroutable, w.explain(serverErr))
	}
	return w.explain(serverErr)
}

// Check checks that the exchange exists, or the queue if the URL names one. AMQP can't inspect bindings.
func (w *writer) Check(ctx context.Context) error {
	w.mu.Lock()
	s, denied := w.session, w.denied
	w.mu.Unlock()
	if time.Since(denied) < deniedTime { // only a write can show whether the permission was granted
		return fmt.Errorf("%w: the server refuses the user the right to write", queue.ErrNotSent)
	}
	if s != nil && !s.hasEnded() {
		select {
		case <-s.isBlocked(): // only publishing connections are told about a block
			return errBlocked
		default:
		}
	}
	conn, err := w.connect(ctx, writerHeartbeat, listener{})
	if err != nil {
		return fmt.Errorf("%w: %w", queue.ErrNotSent, err)
	}
	defer conn.close()
	err = conn.within(ctx, func() error {
		channel, err := conn.Channel()
		if err != nil {
			return err
		}
		if w.exchange != "" {
			return channel.ExchangeDeclarePassive(w.exchange, amqp.ExchangeDirect, true, false, false, false, nil)
		}
		if !strings.Contains(w.key, typeMark) {
			_, err = channel.QueueDeclarePassive(w.key, true, false, false, false, nil)
		}
		return err
	})
	if hasCode(err, amqp.AccessRefused) {
		return fmt.Errorf("inboxd can't check that it exists, though writing may work: %w. The check needs any right "+
			"on it, and in RabbitMQ 4.2.6 and 4.3.0 the right to configure it", w.explain(err))
	}
	if err != nil && !hasCode(err, amqp.NotFound) {
		return fmt.Errorf("%w: %w", queue.ErrNotSent, w.explain(err))
	}
	return w.explain(err)
}

func (s *session) hasEnded() bool {
	select {
	case <-s.done:
		return true
	default:
		return false
	}
}

// end fails the attempts that are still in flight. It is unknown whether they have arrived.
func (s *session) end(err error) {
	s.err = err
	close(s.done)
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, a := range s.waiting {
		a.result <- fmt.Errorf("the connection ended before the server confirmed it: %w", err)
	}
	s.waiting = nil
}
