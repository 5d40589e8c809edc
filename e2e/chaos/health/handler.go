//go:build linux

package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/inboxd/inboxd/e2e/chaos/internal/judge"
)

// handlerSetup is how a handler is registered. The zero value is a push handler that doesn't keep order.
type handlerSetup struct {
	pull, ordered, breaker bool
	timeout                time.Duration // 10 s by default
	retries                int           // 36 by default
	pullEvery              time.Duration // how often its workers promise to come
	flags                  []string
}

func (s handlerSetup) String() string {
	text := "push"
	if s.pull {
		text = "pull"
	}
	if s.pullEvery > 0 {
		text += " every " + s.pullEvery.String()
	}
	if s.ordered {
		text += ", ordered"
	}
	if s.breaker {
		text += ", breaker"
	}
	return fmt.Sprintf("%s, timeout %s, %d retries", text, s.timeout, s.retries)
}

// A reaction is what a handler or its worker does with a message: an HTTP status, or one of the constants below.
type reaction int

const (
	accept reaction = http.StatusOK
	refuse reaction = http.StatusUnprocessableEntity // the handler's permanent status
	reject reaction = http.StatusInternalServerError

	dawdle  reaction = iota // it accepts the message after 3 s
	hang                    // it never answers; a worker never reports
	hangUp                  // it closes the connection
	release                 // a worker gives the delivery back
	extend                  // a worker extends the lease again and again
)

func (r reaction) result() judge.Result {
	switch r {
	case accept, dawdle:
		return judge.Accepted
	case refuse:
		return judge.Refused
	case reject:
		return judge.Rejected
	case hang:
		return judge.Hung
	}
	return judge.Unavailable
}

func always(r reaction) func(event) reaction { return func(event) reaction { return r } }

// handler is a service that gets the messages of one source.
type handler struct {
	handlerSetup
	in   *installation
	name string

	mu    sync.Mutex
	react func(event) reaction // called under mu
	away  bool                 // its workers don't poll
	seen  judge.Handler        // its slices are only appended to
}

func newHandler(in *installation, name string, setup handlerSetup) *handler {
	setup.timeout = cmp.Or(setup.timeout, 10*time.Second)
	setup.retries = cmp.Or(setup.retries, 36)
	h := &handler{handlerSetup: setup, in: in, name: name, react: always(accept)}
	h.seen = judge.Handler{Name: name, Ordered: setup.ordered, Timeout: setup.timeout, PullEvery: setup.pullEvery}
	in.mux.Handle("POST /"+name, h)
	return h
}

func (h *handler) subject() judge.Subject { return judge.Subject{Handler: h.name} }

// createArgs returns the command that registers the handler.
func (h *handler) createArgs(source string) []string {
	args := []string{
		"handlers", "create", h.name, "--source", source, "--type=order.*", "--timeout", h.timeout.String(),
		"--max-retry-count", strconv.Itoa(h.retries), "--backoff-base=2s", "--backoff-cap=15s",
		"--pass-rejected=false", // the judge knows only the attempts of the backoff
	}
	if h.pull {
		args = append(args, "--pull")
	} else {
		args = append(args, "--to", h.in.server.URL+"/"+h.name, "--permanent-status=422")
	}
	if h.pullEvery > 0 {
		args = append(args, "--pull-every", h.pullEvery.String())
	}
	if h.ordered {
		args = append(args, "--ordering=key")
	} else {
		args = append(args, "--ordering=none")
	}
	if h.breaker {
		args = append(args, "--breaker-failures=5", "--breaker-pause=10s")
	}
	return slices.Concat(args, h.flags)
}

// update changes the fields that mu guards.
func (h *handler) update(change func()) {
	h.mu.Lock()
	defer h.mu.Unlock()
	change()
}

func (h *handler) behave(react func(event) reaction) { h.update(func() { h.react = react }) }

func (h *handler) reaction(e event) (r reaction) {
	h.update(func() { r = h.react(e) })
	return r
}

func (h *handler) record(e event, result judge.Result) {
	h.update(func() {
		h.seen.Calls = append(h.seen.Calls, judge.Call{Message: e.Number, At: h.in.now(), Result: result})
	})
}

func (h *handler) observed() (seen judge.Handler) {
	h.update(func() { seen = h.seen })
	return seen
}

func (h *handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var e event
	if body, err := io.ReadAll(r.Body); err != nil || json.Unmarshal(body, &e) != nil {
		panic(http.ErrAbortHandler) // the instance was stopped while it sent the body
	}
	reaction := h.reaction(e)
	if reaction == dawdle && !pause(r.Context(), 3*time.Second) {
		reaction = hangUp
	}
	h.record(e, reaction.result())
	switch reaction {
	case dawdle:
	case hang:
		<-r.Context().Done()
	case hangUp:
		panic(http.ErrAbortHandler)
	default:
		w.WriteHeader(int(reaction))
	}
}

// claim is a pulled delivery.
type claim struct {
	ID    string `json:"id"`
	Token string `json:"claim_token"`
	Body  []byte `json:"body_base64"`
}

// work is the worker of a pull handler. It polls all the time, or empties the backlog every 30 ticks if the handler
// has promised an interval.
func (h *handler) work(ctx context.Context) {
	var claims sync.WaitGroup
	defer claims.Wait()
	for rest := 1; h.in.wait(ctx, rest); {
		var away bool
		h.update(func() { away = h.away })
		if away {
			rest = 1
			continue
		}
		var pulled struct{ Items []claim }
		poll := map[string]any{"max": 50, "wait": "3s"}
		if h.pullEvery > 0 {
			poll["wait"] = "0s"
		}
		// After an error nothing was pulled, and the worker polls again.
		_ = h.in.call(ctx, http.MethodPost, "/handlers/"+h.name+"/pull", poll, &pulled)
		for _, c := range pulled.Items {
			claims.Go(func() { h.process(ctx, c) })
		}
		rest = 1
		if h.pullEvery > 0 && len(pulled.Items) == 0 {
			rest = 30
		}
	}
}

func (h *handler) process(ctx context.Context, c claim) {
	var e event
	if json.Unmarshal(c.Body, &e) != nil {
		return // the judge sees a message that never arrives
	}
	reaction := h.reaction(e)
	for reaction == extend {
		if !h.report(ctx, "extend", map[string]any{"id": c.ID, "claim_token": c.Token}) || !h.in.wait(ctx, 3) {
			h.record(e, judge.Unavailable)
			return
		}
		h.record(e, judge.Extended)
		reaction = h.reaction(e)
	}
	result := map[string]any{"id": c.ID, "claim_token": c.Token}
	switch reaction {
	case hang:
		h.record(e, judge.Abandoned)
		return
	case accept:
		result["result"] = "done"
	case refuse:
		result["result"] = "permanent"
	case release:
		h.in.wait(ctx, 5) // the delivery is due again at once
		result["result"] = "release"
	default:
		result["result"] = "retry"
		result["response_status"] = reaction
	}
	// A worker learns whether its result counts. Until it does, the message is still owed.
	if !h.report(ctx, "results", result) {
		reaction = hangUp
	}
	h.record(e, reaction.result())
}

// report sends a result or extends a lease, and reports whether inboxd has confirmed it.
func (h *handler) report(ctx context.Context, operation string, item map[string]any) bool {
	var answer struct{ Lost []string }
	err := h.in.call(ctx, http.MethodPost, "/handlers/"+h.name+"/"+operation, map[string]any{"items": []any{item}},
		&answer)
	return err == nil && len(answer.Lost) == 0
}
