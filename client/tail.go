package client

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"
)

// TailEvent is an event from GET /tail. Exactly one of its fields is set.
type TailEvent struct {
	Message  *Message  `json:"message,omitempty"`
	Delivery *Delivery `json:"delivery,omitempty"`
}

const (
	tailIdleTimeout = 45 * time.Second // idle timeout; the server sends a heartbeat every 15 s
	tailMaxWait     = 15 * time.Second // the longest delay before reconnecting
	maxTailLine     = 1 << 20          // bytes
)

// Follow streams events and calls handle for each event. It returns nil when ctx is done, or the error of handle.
//
// If an established stream is interrupted, Follow calls interrupted with the error and reconnects until it succeeds.
// No event is skipped or repeated. Errors that reconnecting can't fix, such as a revoked token, are returned.
func (c *Client) Follow(
	ctx context.Context, params TailParams, interrupted func(error), handle func(TailEvent) error,
) error {
	var wait time.Duration
	for begun := false; ; {
		err := c.follow(ctx, &params, func(e TailEvent) error {
			if err := handle(e); err != nil {
				return &fatalError{err}
			}
			return nil
		}, func() { begun, wait = true, 0 })
		if ctx.Err() != nil {
			return nil
		}
		if stop, ok := errors.AsType[*fatalError](err); ok {
			return stop.err
		}
		if refusal, ok := errors.AsType[*Error](err); !begun ||
			(ok && refusal.Status < 500 && refusal.Status != http.StatusTooManyRequests) {
			return err
		}
		interrupted(err)
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(wait):
		}
		wait = min(max(2*wait, time.Second), tailMaxWait)
	}
}

// fatalError wraps an error that must end Follow instead of causing a reconnect.
type fatalError struct{ err error }

func (e *fatalError) Error() string { return e.err.Error() }

// follow reads one connection's stream, and stores the id of the last event in params.
func (c *Client) follow(ctx context.Context, params *TailParams, handle func(TailEvent) error, begun func()) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	idle := time.AfterFunc(tailIdleTimeout,
		func() { cancel(fmt.Errorf("the server sent nothing for %s", tailIdleTimeout)) })
	defer idle.Stop()
	response, err := c.Tail(ctx, params)
	if err != nil {
		return err
	}
	if response.StatusCode != http.StatusOK ||
		!strings.HasPrefix(response.Header.Get("Content-Type"), "text/event-stream") {
		if _, err := Read[struct{}](response, nil); err != nil {
			return err
		}
		return fmt.Errorf("the server responded with %s but no event stream; check that the URL points to inboxd's "+
			"operators' listener", response.Status)
	}
	defer response.Body.Close()
	begun()
	lines := bufio.NewScanner(response.Body)
	lines.Buffer(nil, maxTailLine)
	var id, kind, data string
	for lines.Scan() {
		idle.Reset(tailIdleTimeout)
		field, value, _ := strings.Cut(lines.Text(), ":")
		value = strings.TrimPrefix(value, " ")
		switch field {
		case "id":
			id = value
		case "event":
			kind = value
		case "data":
			data = value // inboxd sends one data line per event
		case "":
			if lines.Text() != "" {
				continue // a comment
			}
			if data != "" {
				event, err := parseTailEvent(kind, data)
				if err != nil {
					return err
				}
				if err := handle(event); err != nil {
					return err
				}
			}
			if id != "" {
				params.LastEventID = new(id)
			}
			kind, data = "", ""
		}
	}
	if cause := context.Cause(ctx); cause != nil {
		return cause
	}
	if err := lines.Err(); err != nil {
		return fmt.Errorf("read the stream: %w", err)
	}
	return errors.New("the stream has ended")
}

func parseTailEvent(kind, data string) (event TailEvent, err error) {
	switch kind {
	case "message":
		err = json.Unmarshal([]byte(data), &event.Message)
	case "delivery":
		err = json.Unmarshal([]byte(data), &event.Delivery)
	default:
		err = fmt.Errorf("unknown event type %q", kind)
	}
	if err != nil {
		return event, &fatalError{fmt.Errorf("read an event: %w", err)}
	}
	return event, nil
}
