package listen

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/lib/profile"
)

const (
	pollSize = 100 // messages per poll
	// pollWait is the wait of a poll. It is short, because only a missing response reveals a dead connection.
	pollWait = 3 * time.Second
	// maxSilence is how long an established connection may be silent before it counts as dead.
	maxSilence = pollWait + 5*time.Second
	// connectTimeout replaces maxSilence while there is no connection, so that a slow API is still usable.
	connectTimeout = 20 * time.Second

	minReconnectDelay = 100 * time.Millisecond
	maxReconnectDelay = 2 * time.Second
)

// poller fetches a listener's messages into a queue. It keeps the cursor, so it misses and repeats nothing if a
// response is lost, the server restarts or the listener expires.
type poller struct {
	flags   cli.RemoteFlags
	request client.NewListener
	queue   *eventQueue
	output  output

	api        atomic.Pointer[client.Client] // the sender reads it too
	registered bool                          // the server has a listener named request.Name, as far as the poller knows
	cursor     string
	resumeAt   time.Time // a new listener that starts at this time misses no message after the cursor
	lost       bool      // the latest poll has failed
}

// start creates the listener. Unlike run, it doesn't retry, so that a wrong URL or token fails immediately.
func (p *poller) start(ctx context.Context) (created client.CreatedListener, err error) {
	api, err := p.flags.Connect()
	if err != nil {
		return created, err
	}
	p.api.Store(api)
	p.resumeAt = time.Now()
	if p.request.Since != nil {
		p.resumeAt = *p.request.Since
	}
	created, err = p.register(ctx)
	if cli.HasStatus(err, http.StatusNotFound) {
		err = fmt.Errorf("the inboxd at %s doesn't support listeners; upgrade it", p.flags.API)
	}
	return created, err
}

var notInListenerName = regexp.MustCompile(`[^a-z0-9]+`)

// register creates a listener with a new name. An earlier listener of this poller expires by itself.
func (p *poller) register(ctx context.Context) (client.CreatedListener, error) {
	host, _ := os.Hostname()
	host, _, _ = strings.Cut(strings.ToLower(host), ".")
	host = notInListenerName.ReplaceAllString(host[:min(len(host), 40)], "-")
	p.request.Name = strings.TrimLeft(host+"-"+strings.ToLower(rand.Text()[:6]), "-")
	created, err := readWatched[client.CreatedListener](ctx, connectTimeout,
		func(ctx context.Context) (*http.Response, error) { return p.api.Load().CreateListener(ctx, p.request) })
	if err != nil {
		return created, err
	}
	p.registered = true
	p.request.Since = nil
	if p.cursor == "" {
		p.cursor = created.Cursor
	}
	return created, nil
}

// stop deletes the listener. If that fails, the listener expires by itself.
func (p *poller) stop(ctx context.Context) {
	timeout := connectTimeout
	if p.lost {
		timeout = 2 * time.Second // don't keep the user waiting for a server that is probably down
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), timeout)
	defer cancel()
	_, _ = client.Read[struct{}](p.api.Load().DeleteListener(ctx, p.request.Name))
}

// run polls until ctx is done. It returns an error only if retrying can't help, such as for a revoked token.
func (p *poller) run(ctx context.Context) error {
	for delay, reported := time.Duration(0), ""; ; {
		err := p.poll(ctx)
		if ctx.Err() != nil {
			return nil
		}
		if err == nil {
			if p.lost {
				p.output.connected(p.flags.API)
			}
			p.lost = false
			delay = 0
			reported = ""
			continue
		}
		p.lost = true
		if !p.prepareRetry(err) {
			return err
		}
		if reason := connectionFailure(err); reason.Error() != reported {
			reported = reason.Error()
			p.output.disconnected(reason)
		}
		delay = min(max(2*delay, minReconnectDelay), maxReconnectDelay)
		if !periodic.Sleep(ctx, delay) {
			return nil
		}
	}
}

// poll makes one request. While the queue is full, it asks for no messages, and only checks the connection.
func (p *poller) poll(ctx context.Context) error {
	limit, wait, silence := pollSize, pollWait, maxSilence
	if p.lost {
		wait, silence = 0, connectTimeout
	}
	if !p.queue.awaitRoom(ctx, wait) {
		limit = 0
		silence -= wait
	}
	if !p.registered {
		if _, err := p.register(ctx); err != nil {
			return err
		}
	}
	request := client.ListenerPoll{Cursor: p.cursor, Max: &limit, Wait: new(wait.String())}
	page, err := readWatched[client.PulledMessages](ctx, silence, func(ctx context.Context) (*http.Response, error) {
		return p.api.Load().PullMessages(ctx, p.request.Name, request)
	})
	if err == nil && page.Cursor == "" {
		err = errors.New("the response has no cursor, so it isn't from inboxd")
	}
	if err != nil {
		return err
	}
	p.cursor = page.Cursor
	if len(page.Items) > 0 {
		p.resumeAt = page.Items[len(page.Items)-1].ReceivedAt
	}
	p.queue.add(page.Items)
	return nil
}

// prepareRetry adapts the poller to an error, and reports whether another poll can succeed.
func (p *poller) prepareRetry(err error) bool {
	// Other pooled connections are probably dead too. HTTP/2 would even keep using the one that has just timed out.
	p.flags.HTTP.CloseIdleConnections()
	if login := p.flags.Login; login != nil && login.DevDir != "" && login.Token != "" {
		// After a restart, inboxd dev has a new token, and possibly another port.
		dev, running := profile.ReadDev(login.DevDir)
		if running && (dev.Token != p.flags.Token || dev.URL != p.flags.API) {
			p.flags.API = dev.URL
			p.flags.Token = dev.Token
			p.registered = false
			api, err := p.flags.Connect()
			if err == nil {
				p.api.Store(api)
			}
			return err == nil
		}
		if !running && cli.HasStatus(err, http.StatusUnauthorized) {
			return true // it is starting, and hasn't published its token yet
		}
	}
	switch {
	case cli.HasStatus(err, http.StatusNotFound): // the listener has expired
		p.registered = false
	case cli.HasStatus(err, http.StatusUnprocessableEntity) && p.registered:
		p.output.notice("The server's database was restored or replaced, so events may be missing or repeated.")
		p.registered = false
		p.cursor = ""
		p.request.Since = new(p.resumeAt)
	case cli.HasStatus(err, http.StatusBadRequest, http.StatusUnauthorized, http.StatusForbidden,
		http.StatusUnprocessableEntity):
		return false
	}
	return true
}

// connectionFailure removes the method and the URL from an error, which are the same for each poll.
func connectionFailure(err error) error {
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, syscall.ECONNRESET) {
		return errors.New("the connection was closed")
	}
	if failure, ok := errors.AsType[*url.Error](err); ok {
		return failure.Err
	}
	return err
}

// readWatched is like client.Read, but fails if the server sends nothing for the time silence. It also checks the wall
// clock, because timers stop while a laptop sleeps, and the connection is usually dead afterwards.
func readWatched[T any](
	ctx context.Context, silence time.Duration, call func(context.Context) (*http.Response, error),
) (T, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	body := &watchedBody{}
	body.readAt.Store(new(time.Now()))
	errSilent := errors.New("the server doesn't respond")
	go func() {
		for ticks := time.Tick(250 * time.Millisecond); ; {
			select {
			case <-ctx.Done():
				return
			case <-ticks:
			}
			if last := *body.readAt.Load(); max(time.Since(last), time.Since(last.Round(0))) > silence {
				cancel(errSilent)
			}
		}
	}()
	response, err := call(ctx) //nolint:bodyclose // client.Read closes it
	if err == nil {
		body.ReadCloser = response.Body
		response.Body = body
	}
	answer, err := client.Read[T](response, err)
	if err != nil && errors.Is(context.Cause(ctx), errSilent) {
		err = errSilent
	}
	return answer, err
}

// watchedBody records when data last arrived.
type watchedBody struct {
	io.ReadCloser
	readAt atomic.Pointer[time.Time]
}

func (b *watchedBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	b.readAt.Store(new(time.Now()))
	return n, err
}
