package api

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// TailStore reads the events for GET /tail. Each read is short, and no connection or transaction stays open between
// reads.
type TailStore interface {
	// TailFrom returns the position at which Tail starts to report the events since a time. A zero time means now.
	TailFrom(ctx context.Context, since time.Time) (string, error)
	// Tail returns the events after a position. It applies the filter's status, source, handler, message type and
	// reach. It returns ErrRefused if the position is invalid.
	Tail(ctx context.Context, f inbox.Filter, position string) (inbox.TailPage, error)
	// TailUntil is like Tail, but stops at until, a later position that another reader has reached.
	TailUntil(ctx context.Context, f inbox.Filter, position, until string) (inbox.TailPage, error)
}

const (
	maxTails         = 100                    // concurrent streams per instance
	maxScopedTails   = 20                     // per limited token, so that other tokens can still open streams
	tailTokenCheck   = 3 * time.Second        // how often an idle stream checks that its token is still valid
	tailInterval     = 500 * time.Millisecond // the poll interval
	tailHeartbeat    = 15 * time.Second       // the longest time between two ids; must match openapi.yaml
	tailReadTimeout  = 10 * time.Second       // per query
	tailWriteTimeout = 10 * time.Second       // per write; a slower client is disconnected
	tailChunkBytes   = 32 << 10               // the approximate number of bytes per write
)

// tailResponse writes the stream.
type tailResponse func(w http.ResponseWriter) error

// VisitTailResponse implements TailResponseObject.
func (f tailResponse) VisitTailResponse(w http.ResponseWriter) error { return f(w) }

// Tail handles GET /tail.
func (s *server) Tail(ctx context.Context, request TailRequestObject) (TailResponseObject, error) {
	p := request.Params
	sel, err := s.selection(ctx, p)
	if err != nil {
		return nil, err
	}
	filter := sel.Filter
	setStatuses(&filter, p.Status)
	filter.Within = nil // the reach is looked up again for each query
	var position string
	if p.LastEventID != nil {
		if position, err = decodeCursor("tail", filter, *p.LastEventID); err != nil {
			return nil, badEventID("isn't the id of an event of a stream with these filters")
		}
	} else if position, err = s.cfg.Store.TailFrom(ctx, or(p.Since, time.Time{})); err != nil {
		return nil, err
	}
	return tailResponse(func(w http.ResponseWriter) error {
		leave, err := s.streams.enter(ctx)
		if err != nil {
			return err
		}
		defer leave()
		page, err := s.poll(ctx, filter, position)
		if errors.Is(err, inbox.ErrRefused) {
			return badEventID("isn't a valid event id")
		}
		if err != nil {
			return err
		}
		t := &tail{w: http.NewResponseController(w), out: w, filter: filter}
		w.Header().Set("Content-Type", "text/event-stream")
		w.Header().Set("X-Accel-Buffering", "no") // a buffering proxy would never forward the stream
		if err := t.begin(position); err != nil {
			return nil // the client has disconnected, and the response has already started
		}
		if err := s.streamEvents(ctx, t, page); err != nil && ctx.Err() == nil {
			s.cfg.Logger.Warn().Err(err).Msg("an event stream failed; the client can resume it")
		}
		return nil
	}), nil
}

// streamEvents writes events, starting with page, until the client disconnects or the instance stops. It catches up
// with its own queries and then follows the shared reader.
func (s *server) streamEvents(ctx context.Context, t *tail, page inbox.TailPage) error {
	for caughtUp := false; ; caughtUp = true {
		for more := true; more; {
			if t.write(page, !caughtUp && !page.More) != nil {
				return nil // the client has disconnected
			}
			more = page.More
			if more {
				var err error
				if page, err = s.poll(ctx, t.filter, page.Next); err != nil {
					return err
				}
			}
		}
		position, over, err := s.follow(ctx, t, page.Next)
		if over || err != nil {
			return err
		}
		if page, err = s.poll(ctx, t.filter, position); err != nil {
			return err
		}
	}
}

// follow streams the pages of the shared reader, starting at position. If the stream falls behind, follow returns the
// position from which the stream must catch up on its own. over is true if the stream has ended.
func (s *server) follow(ctx context.Context, t *tail, position string) (next string, over bool, err error) {
	follower, leave := s.reader.follow(t.filter.SourceID)
	defer leave()
	filter := t.filter
	checked := time.Time{}
	for joined := false; ; joined = true {
		var page inbox.TailPage
		select {
		case <-ctx.Done():
			return "", true, nil
		case <-s.cfg.Draining:
			return "", true, nil
		case told, ok := <-follower.pages:
			if !ok {
				return position, false, nil
			}
			page = told
		}
		if !joined || len(page.Events) > 0 || time.Since(checked) >= tailTokenCheck {
			if filter.Within, err = s.currentReach(ctx); err != nil {
				return "", false, err
			}
			checked = time.Now()
		}
		if joined {
			page = filter.TellsOf(page)
		} else if page, err = s.join(ctx, t, filter, position, page.Next); err != nil {
			return "", false, err
		}
		if t.write(page, false) != nil {
			return "", true, nil
		}
		position = page.Next
	}
}

// join writes the events from position to until, where the shared reader takes over. It returns the last page instead
// of writing it.
func (s *server) join(
	ctx context.Context, t *tail, f inbox.Filter, position, until string,
) (page inbox.TailPage, err error) {
	for {
		limited, cancel := context.WithTimeout(ctx, tailReadTimeout)
		page, err = s.cfg.Store.TailUntil(limited, f, position, until)
		cancel()
		if err != nil || !page.More || t.write(page, false) != nil {
			return page, err
		}
		position = page.Next
	}
}

// streamCounter counts the open streams, to enforce their limits.
type streamCounter struct {
	mu     sync.Mutex // guards the fields below
	all    int
	scoped map[int64]int // by token
}

// enter counts a stream until leave is called.
func (t *streamCounter) enter(ctx context.Context) (leave func(), err error) {
	token := actor(ctx).TokenID
	limited := within(ctx) != nil
	t.mu.Lock()
	defer t.mu.Unlock()
	switch {
	case t.all >= maxTails:
		return nil, tooManyStreams("This instance has reached its limit of %d streams. "+
			"Use another instance, or try again when a stream has ended.", maxTails)
	case limited && t.scoped[token] >= maxScopedTails:
		return nil, tooManyStreams("This token has reached its limit of %d streams on this instance. "+
			"Close a stream first.", maxScopedTails)
	}
	t.all++
	if limited {
		if t.scoped == nil {
			t.scoped = make(map[int64]int)
		}
		t.scoped[token]++
	}
	return func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		t.all--
		if limited {
			t.scoped[token]--
			if t.scoped[token] == 0 {
				delete(t.scoped, token)
			}
		}
	}, nil
}

func tooManyStreams(format string, most int) error {
	return &apiError{kind: ProblemTooManyStreams, detail: fmt.Sprintf(format, most)}
}

func badEventID(detail string) error {
	return &apiError{kind: ProblemBadRequest, fields: []FieldError{{Field: "Last-Event-ID", Detail: detail}}}
}

// poll reads the events after position that the token can currently see. It fails if the token is no longer valid.
func (s *server) poll(ctx context.Context, f inbox.Filter, position string) (page inbox.TailPage, err error) {
	if f.Within, err = s.currentReach(ctx); err != nil {
		return page, err
	}
	ctx, cancel := context.WithTimeout(ctx, tailReadTimeout)
	defer cancel()
	return s.cfg.Store.Tail(ctx, f, position)
}

// currentReach looks up the current reach of the request's token. It fails if the token is no longer valid.
func (s *server) currentReach(ctx context.Context) (*inbox.Reach, error) {
	ctx, cancel := context.WithTimeout(ctx, tailReadTimeout)
	defer cancel()
	token, err := requestCredential(ctx).token(ctx)
	if err != nil {
		return nil, fmt.Errorf("look up the token: %w", err)
	}
	if token.Scope.Everything() {
		return nil, nil
	}
	return s.cfg.Store.Reach(ctx, token.Scope)
}

// tail writes a stream of events.
type tail struct {
	w      *http.ResponseController
	out    http.ResponseWriter
	filter inbox.Filter
	told   time.Time // when an id was last written
}

// begin starts the stream by sending its initial position.
func (t *tail) begin(position string) error {
	// The listener's read timeout is meant for short requests, and would end the stream.
	if err := t.w.SetReadDeadline(time.Time{}); err != nil {
		return err
	}
	var text bytes.Buffer
	text.WriteString("retry: 1000\n")
	t.id(&text, position)
	return t.send(text.Bytes())
}

// write sends the events of a page. It also sends the page's end position if end is true or a heartbeat is due.
func (t *tail) write(page inbox.TailPage, end bool) error {
	var text bytes.Buffer
	for _, e := range page.Events {
		if text.Len() >= tailChunkBytes {
			if err := t.send(text.Bytes()); err != nil {
				return err
			}
			text.Reset()
		}
		kind, line, err := tailEvent(e)
		if err != nil {
			return err
		}
		fmt.Fprintf(&text, "event: %s\ndata: %s\n", kind, line)
		t.id(&text, e.After)
	}
	if end || time.Since(t.told) >= tailHeartbeat {
		t.id(&text, page.Next)
	}
	if text.Len() == 0 {
		return nil
	}
	return t.send(text.Bytes())
}

func tailEvent(e inbox.TailEvent) (kind string, line []byte, err error) {
	if e.Message != nil {
		line, err = json.Marshal(showMessage(e.Message))
		return "message", line, err
	}
	line, err = json.Marshal(showDelivery(*e.Delivery))
	return "delivery", line, err
}

// id writes an id line, which ends the current event. Without a preceding event, the client only stores the id.
func (t *tail) id(text *bytes.Buffer, position string) {
	fmt.Fprintf(text, "id: %s\n\n", *encodeCursor("tail", t.filter, position))
	t.told = time.Now()
}

func (t *tail) send(text []byte) error {
	if err := t.w.SetWriteDeadline(time.Now().Add(tailWriteTimeout)); err != nil {
		return err
	}
	if _, err := t.out.Write(text); err != nil {
		return err
	}
	return t.w.Flush()
}
