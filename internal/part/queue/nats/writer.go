package nats

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	"unicode"

	client "github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/inboxd/inboxd/internal/part/queue"
)

// typeMark is the placeholder for the message's type in a subject.
const typeMark = "{message_type}"

// lookupTime limits the request that finds out why no stream responded. The user may lack permission for it.
const lookupTime = time.Second

var errWriterClosed = fmt.Errorf("%w: the writer is closed", queue.ErrNotSent)

// writer implements queue.Writer.
type writer struct {
	*link
	subject string // may contain typeMark

	conn   atomic.Pointer[connection] // the latest connection; nil for none
	turn   chan struct{}              // held by the goroutine that is connecting
	closed chan struct{}              // closed by Close
	close  func()
}

// Writer returns a writer to the subject that the URL names.
func (Driver) Writer(cfg queue.Config) (queue.Writer, error) {
	if err := cfg.URL.Only("subject", "domain"); err != nil {
		return nil, invalid(err.Error())
	}
	l, err := newLink(cfg)
	if err != nil {
		return nil, err
	}
	w := &writer{
		link: l, subject: cfg.URL.Query.Get("subject"), turn: make(chan struct{}, 1), closed: make(chan struct{}),
	}
	w.close = sync.OnceFunc(func() { close(w.closed) })
	plain := strings.ReplaceAll(w.subject, typeMark, "type")
	if plain != token(plain) || strings.ContainsAny(plain, "{}") {
		return nil, invalid("must name a subject without wildcards, as in nats://host/?subject=orders.{message_type}")
	}
	return w, nil
}

// token makes a text valid within a subject. It keeps dots, and replaces wildcards and invalid characters.
func token(text string) string {
	parts := strings.Split(strings.Map(func(r rune) rune {
		if r == '*' || r == '>' || unicode.IsSpace(r) || unicode.IsControl(r) {
			return '_'
		}
		return r
	}, text), ".")
	for i, part := range parts {
		if part == "" {
			parts[i] = "_"
		}
	}
	return strings.Join(parts, ".")
}

func (w *writer) Write(ctx context.Context, m *queue.Outgoing) error {
	c, err := w.ensureConnected(ctx)
	if err != nil {
		return err
	}
	subject := strings.ReplaceAll(w.subject, typeMark, token(m.Type))
	confirmed, err := c.js.PublishMsg(ctx, &client.Msg{Subject: subject, Header: writeHeaders(m), Data: m.Body})
	code := codeOf(err)
	switch {
	case err == nil && w.domain != "" && confirmed.Domain != w.domain:
		return fmt.Errorf("%w: it was stored by the stream %s, which isn't in the domain %s",
			queue.ErrUnroutable, confirmed.Stream, w.domain)
	case err == nil && confirmed.Sequence == 0:
		// A cluster of nats-server 2.10 remembers an id before it stores the message, and even if it then refuses it.
		return fmt.Errorf("the stream %s knows the message's id, but hasn't stored the message. A retry can succeed "+
			"after the stream's duplicate window", confirmed.Stream)
	case err == nil:
		return nil
	case errors.Is(err, client.ErrMaxPayload):
		return fmt.Errorf("%w: body and headers exceed the server's max_payload of %d bytes",
			queue.ErrRefused, c.MaxPayload())
	case code == errTooLarge, code == errHeadersTooLarge:
		return fmt.Errorf("%w: %w", queue.ErrRefused, err)
	case code == errAccountFull, code == errServerFull, code == errStoreFailed && isStreamFull(err):
		return fmt.Errorf("%w: %w", queue.ErrNotSent, err)
	case errors.Is(err, jetstream.ErrNoStreamResponse):
		ctx, cancel := context.WithTimeout(ctx, lookupTime)
		defer cancel()
		if _, err := c.js.StreamNameBySubject(ctx, subject); isUnavailable(err) {
			return fmt.Errorf("%w: %w", queue.ErrNotSent, w.explain(err))
		}
		return fmt.Errorf("%w: no stream has the subject %s", queue.ErrUnroutable, subject)
	}
	if denied := c.denied.Load(); denied != nil && (denied.subscribe || denied.subject == subject) {
		return fmt.Errorf("%w: %w", denied, err)
	}
	return w.explain(err)
}

// isStreamFull reports whether a stream accepts no new messages. The server has no specific error code for that.
func isStreamFull(err error) bool {
	return strings.HasSuffix(err.Error(), "maximum messages exceeded") ||
		strings.HasSuffix(err.Error(), "maximum bytes exceeded")
}

// ensureConnected returns the connection, after connecting if necessary. Any error wraps queue.ErrNotSent.
func (w *writer) ensureConnected(ctx context.Context) (*connection, error) {
	if c := w.conn.Load(); c != nil && !c.IsClosed() {
		return c, nil
	}
	select {
	case w.turn <- struct{}{}:
		defer func() { <-w.turn }()
	case <-ctx.Done():
		return nil, fmt.Errorf("%w: %w", queue.ErrNotSent, ctx.Err())
	}
	select {
	case <-w.closed:
		return nil, errWriterClosed
	default:
	}
	last := w.conn.Load()
	if last != nil && !last.IsClosed() {
		return last, nil
	}
	if last != nil {
		last.close()
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		select {
		case <-w.closed:
			cancel()
		case <-ctx.Done():
		}
	}()
	c, err := w.connect(ctx, false)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", queue.ErrNotSent, err)
	}
	w.conn.Store(c)
	return c, nil
}

// Check checks that a stream has the subject. If the subject contains the message's type, it checks the prefix.
func (w *writer) Check(ctx context.Context) error {
	c, err := w.ensureConnected(ctx)
	if err != nil {
		return err
	}
	subject, _, typed := strings.Cut(w.subject, typeMark)
	if typed {
		subject = subject[:strings.LastIndexByte(subject, '.')+1] + ">"
	}
	_, err = c.js.StreamNameBySubject(ctx, subject)
	switch denied := c.denied.Load(); {
	case err == nil:
		return nil
	case errors.Is(err, jetstream.ErrStreamNotFound):
		return fmt.Errorf("no stream has the subject %s. Create one, because inboxd doesn't create streams", subject)
	case isUnavailable(err):
		return fmt.Errorf("%w: %w", queue.ErrNotSent, w.explain(err))
	case denied != nil:
		return fmt.Errorf("%w: %w", denied, err)
	}
	return w.explain(err)
}

func (w *writer) Close() {
	w.close()
	w.turn <- struct{}{}
	defer func() { <-w.turn }()
	if c := w.conn.Load(); c != nil {
		c.close()
	}
}
