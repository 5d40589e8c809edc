package nats

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
)

const (
	maxSilent   = 15 * time.Second       // a server that is silent for longer has dropped the reader
	askTime     = 3 * time.Second        // the timeout of a request to the server
	recountTime = 500 * time.Millisecond // a takeover without progress for this long queries the server again
)

var (
	errClosed = errors.New("the reader is closed")
	errEnded  = errors.New("the connection to the queue has ended; unacknowledged messages will be redelivered")
)

// reader implements queue.Reader.
//
// The consumer pushes to one subject, to which all of its readers subscribe. So an old reader that is still connected
// gets only copies of the new reader's messages. A new reader makes the server redeliver all unacknowledged messages,
// and returns nothing until it has them all. A reader acknowledges only stored messages, in the stream's order, so an
// old reader that resumes can't lose or reorder anything. It also checks first that the consumer is still the same.
type reader struct {
	*link
	stream, consumer, filter string
	id                       string // unique to this reader
	owner                    string // the source's name

	turn     sync.Mutex // held by each call; Close cancels the running call before it locks this
	conn     *connection
	session  *session // nil if there is none
	bookmark string   // the last session's final position, for the next session; "" if unknown

	mu     sync.Mutex
	cancel context.CancelCauseFunc // cancels the running call
	closed bool
}

var _ queue.Owned = (*reader)(nil)

// Reader returns a reader of the stream that the URL names.
func (Driver) Reader(cfg queue.Config) (queue.Reader, error) {
	if err := cfg.URL.Only("stream", "consumer", "subject", "domain"); err != nil {
		return nil, invalid(err.Error())
	}
	l, err := newLink(cfg)
	if err != nil {
		return nil, err
	}
	q := cfg.URL.Query
	r := &reader{
		link: l, stream: q.Get("stream"), consumer: cmp.Or(q.Get("consumer"), "inboxd"), filter: q.Get("subject"),
		id: rand.Text(), owner: "an unnamed source",
	}
	if r.stream == "" {
		return nil, invalid("must name a stream, as in nats://host/?stream=orders")
	}
	if strings.ContainsAny(r.stream+r.consumer, notInNames) {
		return nil, invalid("must have stream and consumer names without spaces, dots, slashes, * and >")
	}
	return r, nil
}

// begin waits until no other call is running, and returns a context that Close also cancels.
func (r *reader) begin(ctx context.Context) (context.Context, func()) {
	r.turn.Lock()
	r.mu.Lock()
	defer r.mu.Unlock()
	ctx, cancel := context.WithCancelCause(ctx)
	r.cancel = cancel
	if r.closed {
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
	// If this fails, messages are redelivered, and the next reader detects fewer gaps.
	if s := r.current(); s != nil && r.confirmLater(ctx, s) == nil {
		if info, err := r.inspect(ctx, s); err == nil && !s.isLost() {
			_ = r.record(ctx, s, info, true)
		}
	}
	r.session = nil
	if r.conn != nil {
		r.conn.close()
		r.conn = nil
	}
}

func (r *reader) Next(ctx context.Context, n int) ([]inbox.QueueMessage, error) {
	ctx, done := r.begin(ctx)
	defer done()
	for {
		s, err := r.open(ctx)
		if err != nil {
			return nil, err
		}
		batch, err := r.collect(ctx, s, n)
		_, isGap := errors.AsType[*queue.GapError](err)
		switch {
		case len(batch) > 0 || isGap:
			return batch, err
		case err != nil && ctx.Err() == nil:
			return nil, r.failure(err)
		}
		s.requestMore(r.conn)
		select {
		case <-s.changed:
		case <-r.conn.gone:
		case <-time.After(recountTime):
		case <-ctx.Done():
		}
		if ctx.Err() == nil {
			continue
		}
		if s.awaited > 0 && errors.Is(ctx.Err(), context.DeadlineExceeded) && time.Since(s.began) > askTime {
			return nil, fmt.Errorf("the consumer %s hasn't redelivered all of the previous reader's messages; %d messages "+
				"are missing", r.consumer, s.awaited)
		}
		return nil, ctx.Err()
	}
}

// collect returns the next batch, or the gaps that precede it. It doesn't wait for messages.
func (r *reader) collect(ctx context.Context, s *session, n int) ([]inbox.QueueMessage, error) {
	if err := r.takeOver(ctx, s); err != nil {
		return nil, err
	}
	if copies := s.takeCopies(); len(copies) > 0 {
		if err := r.checkConsumer(ctx, s); err != nil {
			return nil, err
		}
		for _, reply := range copies {
			_ = r.conn.Publish(reply, ack) // otherwise the copy comes again
		}
	}
	last := s.gaps.search(s.feed)
	if s.gaps == nil || len(s.gaps.gaps) == 0 {
		return s.batch(n, last), nil
	}
	// The stream may have been given a limit per subject since the session began.
	ask, cancel := context.WithTimeout(ctx, askTime)
	defer cancel()
	stream, err := r.streamInfo(ask)
	if err != nil {
		return nil, err
	}
	if !showsGaps(&stream.Config, r.filter) {
		s.gaps = nil
		delete(s.config.Metadata, keyBookmark)
		return s.batch(n, last), nil
	}
	report := &queue.GapError{Gaps: s.gaps.gaps}
	s.gaps.gaps = nil
	return nil, report
}

func (r *reader) Settle(ctx context.Context) error {
	ctx, done := r.begin(ctx)
	defer done()
	s := r.current()
	if s == nil {
		return r.failure(errEnded)
	}
	if err := r.checkConsumer(ctx, s); err != nil {
		return r.failure(err)
	}

	replies, more := s.settle()
	for _, reply := range replies {
		if err := r.conn.Publish(reply, ack); err != nil {
			return r.failure(err)
		}
		s.unconfirmed = reply
	}
	if more && s.mayAck {
		// The server processes the acks while the next batch is committed. If it doesn't, it soon stops sending.
		return nil
	}
	return r.confirm(ctx, s)
}

// checkConsumer must succeed before an ack is sent. An ack names only the stream, the consumer and a sequence. If the
// stream was recreated and another reader has taken over, it would acknowledge a new message that isn't stored. The
// server doesn't tell a subscriber that its consumer was deleted.
func (r *reader) checkConsumer(ctx context.Context, s *session) error {
	info, err := r.inspect(ctx, s)
	if err == nil && info.Config.DeliverSubject != s.config.DeliverSubject {
		return errEnded
	}
	return err
}

// confirmLater is confirm for the acks of an earlier call.
func (r *reader) confirmLater(ctx context.Context, s *session) error {
	if s.unconfirmed == "" {
		return nil
	}
	if err := r.checkConsumer(ctx, s); err != nil {
		return r.failure(err)
	}
	return r.confirm(ctx, s)
}

// confirm waits until the server has processed all acks. It processes them in order, so its response to a repetition
// of the last ack confirms all of them.
func (r *reader) confirm(ctx context.Context, s *session) error {
	if s.unconfirmed == "" {
		return nil
	}
	if _, err := r.conn.RequestWithContext(ctx, s.unconfirmed, ack); err != nil {
		s.lose()
		return fmt.Errorf("acknowledge the stored messages: %w", r.failure(err))
	}
	s.unconfirmed = ""
	s.mayAck = true
	return nil
}

// Hold sends nothing, because the server only redelivers messages, however long they stay unacknowledged.
func (r *reader) Hold(ctx context.Context) error {
	_, done := r.begin(ctx)
	defer done()
	if r.current() == nil {
		return r.failure(errEnded)
	}
	return nil
}

func (r *reader) State(ctx context.Context) (state inbox.QueueState, err error) {
	ctx, done := r.begin(ctx)
	defer done()
	s := r.current()
	if s == nil { // don't subscribe here, because that would take over the messages
		if err := r.ensureConnected(ctx); err != nil {
			return state, err
		}
		c, err := r.conn.js.PushConsumer(ctx, r.stream, r.consumer)
		if err != nil {
			return state, r.failure(err)
		}
		return inbox.QueueState{Lag: lagOf(c.CachedInfo())}, nil
	}
	if err := r.confirmLater(ctx, s); err != nil {
		return state, err
	}
	info, err := r.inspect(ctx, s)
	if err != nil {
		return state, r.failure(err)
	}
	if !s.isLost() && s.missing() == 0 {
		if err := r.record(ctx, s, info, false); err != nil {
			r.Logger.Debug().Err(err).Msg("the NATS consumer's metadata can't be written now")
		}
	}
	return inbox.QueueState{Lag: lagOf(info), Oldest: s.oldest().written}, nil
}

func lagOf(info *jetstream.ConsumerInfo) int64 {
	return int64(info.NumPending) + int64(info.NumAckPending)
}

// failure returns the error to report. A missing permission is reported once, instead of the errors that it causes.
func (r *reader) failure(err error) error {
	if r.conn != nil {
		if denied := r.conn.denied.Swap(nil); denied != nil {
			return denied
		}
	}
	if err = r.explain(err); errors.Is(err, context.DeadlineExceeded) {
		return errors.New(err.Error()) // unwrapped, because callers treat a context error as an empty queue
	}
	return err
}

// ensureConnected connects unless there is an open connection.
func (r *reader) ensureConnected(ctx context.Context) (err error) {
	if r.conn != nil && !r.conn.IsClosed() {
		return nil
	}
	if r.conn != nil {
		r.conn.close()
		if err := r.failure(nil); err != nil {
			return err
		}
	}
	r.conn, err = r.connect(ctx, true)
	return err
}

// current returns the session, or nil if there is none or it may have missed messages.
func (r *reader) current() *session {
	if s := r.session; s != nil && (r.conn.IsClosed() || s.isLost()) {
		_ = s.sub.Unsubscribe()
		if s.gaps != nil && s.missing() == 0 {
			r.bookmark = s.gaps.bookmark(s.feed, true).String()
		}
		r.session = nil
	}
	return r.session
}

// open returns the session, and starts one if there is none.
func (r *reader) open(ctx context.Context) (_ *session, err error) {
	if s := r.current(); s != nil {
		return s, nil
	}
	if err := r.ensureConnected(ctx); err != nil {
		return nil, err
	}
	if r.session, err = r.subscribe(ctx); err != nil {
		return nil, r.failure(err)
	}
	return r.session, nil
}
