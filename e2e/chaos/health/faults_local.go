//go:build linux

package main

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/inboxd/inboxd/e2e/chaos/internal/judge"
)

// The faults in this file hit one source or its first handler.

var noFault = fault{name: "none", inject: func(context.Context, *scenario) func() { return func() {} }}

// providerFault changes the provider's events.
func providerFault(name string, alter func(*event)) fault {
	return fault{name: name, inject: func(_ context.Context, s *scenario) func() {
		s.sender.change(func(b *behavior) { b.alter = alter })
		return func() { s.sender.change(func(b *behavior) { b.alter = nil }) }
	}}
}

// sourceSetting changes a setting of the source.
func sourceSetting(wrong, right string) fault {
	return fault{name: "source with " + wrong, inject: func(ctx context.Context, s *scenario) func() {
		s.inboxd(ctx, "sources", "change", s.name, wrong)
		return func() { s.inboxd(ctx, "sources", "change", s.name, right) }
	}}
}

var (
	otherSecret    = providerFault("the provider has another secret", wrongSecret)
	lowBodyLimit   = sourceSetting("--body-limit=200", "--body-limit=0")
	lowRateLimit   = sourceSetting("--rate-limit=0.07", "--rate-limit=0")
	disabledSource = sourceSetting("--no-enabled", "--enabled")
)

var wrongIDField = fault{name: "the id comes from the wrong field", inject: useWrongField}

func useWrongField(ctx context.Context, s *scenario) func() {
	// No request may be in flight during the change, or the sender wouldn't know which field counts.
	use := func(field string) {
		var before traffic
		s.sender.change(func(b *behavior) {
			before = b.traffic
			b.traffic = quiet
		})
		s.in.wait(ctx, 2)
		s.inboxd(ctx, "sources", "change", s.name, "--settings", sourceSettings(field))
		s.in.wait(ctx, 3)
		s.sender.change(func(b *behavior) {
			b.traffic = before
			b.idIsOrder = field == "order"
		})
	}
	use("order")
	return func() { use("id") }
}

// renamedField renames the field that the handler's expression reads, in every n-th event.
func renamedField(name string, n int) fault {
	return fault{name: name, inject: func(ctx context.Context, s *scenario) func() {
		s.inboxd(ctx, "handlers", "change", s.handlers[0].name, "--expression=body.amount > 0")
		s.sender.change(func(b *behavior) {
			b.alter = func(e *event) {
				if e.Number%n == 0 {
					e.Total = e.Amount
					e.Amount = 0
				}
			}
		})
		return func() {
			s.inboxd(ctx, "handlers", "change", s.handlers[0].name,
				"--expression=has(body.total) ? body.total > 0 : body.amount > 0")
		}
	}}
}

var (
	fieldRenamed       = renamedField("a field is renamed", 1)
	fieldPartlyRenamed = renamedField("a field is renamed in some events", 5)
)

var unroutedType = fault{name: "no handler wants a new type", inject: func(ctx context.Context, s *scenario) func() {
	s.send(ctx, 3, func(e *event) { e.Type = "refund.created" })
	end := s.stateWarning(s.source(), "messages are unrouted")
	return func() {
		end()
		s.inboxd(ctx, "sources", "change", s.name, "--ignore-unrouted=refund.*")
	}
}}

// handlerFault changes how the handler reacts.
func handlerFault(name string, react func(event) reaction) fault {
	return fault{name: name, inject: func(_ context.Context, s *scenario) func() {
		s.handlers[0].behave(react)
		return func() { s.handlers[0].behave(always(accept)) }
	}}
}

var (
	handlerDown      = handlerFault("the handler answers 503", always(http.StatusServiceUnavailable))
	handlerRejects   = handlerFault("the handler answers 500", always(reject))
	handlerRefuses   = handlerFault("the handler refuses everything for good", always(refuse))
	handlerGone      = handlerFault("the handler answers 410", always(http.StatusGone))
	handlerHangs     = handlerFault("the handler never answers", always(hang))
	handlerHangsUp   = handlerFault("the handler closes connections", always(hangUp))
	workersRelease   = handlerFault("the workers release everything", always(release))
	workersExtend    = handlerFault("the workers extend for ever", always(extend))
	handlerIsFlaky   = failInTurns(1, 3)
	mostAttemptsFail = failInTurns(15, 20)
	oneRefusedEvent  = badEvent("one message is refused for good", refuse)
)

func failInTurns(failures, of int) fault {
	name := fmt.Sprintf("%d of %d attempts fail", failures, of)
	return fault{name: name, inject: func(ctx context.Context, s *scenario) func() {
		attempts := 0
		return handlerFault(name, func(event) reaction {
			attempts++
			if attempts%of < failures {
				return reject
			}
			return accept
		}).inject(ctx, s)
	}}
}

// ifBad reacts so to bad events, and accepts all others.
func ifBad(r reaction) func(event) reaction {
	return func(e event) reaction {
		if e.Bad {
			return r
		}
		return accept
	}
}

// badEvent sends one event that the handler can't process.
func badEvent(name string, r reaction) fault {
	return fault{name: name, inject: func(ctx context.Context, s *scenario) func() {
		repair := handlerFault(name, ifBad(r)).inject(ctx, s)
		s.send(ctx, 1, bad)
		return repair
	}}
}

var workersAway = fault{name: "no worker polls", inject: func(_ context.Context, s *scenario) func() {
	h := s.handlers[0]
	h.update(func() { h.away = true })
	return func() { h.update(func() { h.away = false }) }
}}

// backlog gives a slow handler more messages than it can process during the fault.
var backlog = fault{name: "the handler is behind", inject: func(ctx context.Context, s *scenario) func() {
	return slowDown(ctx, s, 120*len(s.in.instances))
}}

// slowDown lets each instance deliver only one message in 3 s to the push handler, and sends n messages.
func slowDown(ctx context.Context, s *scenario, n int) (catchUp func()) {
	h := s.handlers[0]
	s.inboxd(ctx, "handlers", "change", h.name, "--concurrency=1")
	repair := handlerFault("", always(dawdle)).inject(ctx, s)
	s.send(ctx, n, nil)
	return func() {
		repair()
		s.inboxd(ctx, "handlers", "change", h.name, "--concurrency=10")
	}
}

// pauseHandler pauses the handler as an operator, and returns the function that resumes it.
func pauseHandler(ctx context.Context, s *scenario) (resume func()) {
	h := s.handlers[0]
	from := s.in.now()
	h.update(func() { h.seen.Pauses = []judge.Span{{From: from - time.Second, To: judge.Never}} })
	s.inboxd(ctx, "handlers", "pause", h.name)
	return func() {
		s.inboxd(ctx, "handlers", "resume", h.name)
		h.update(func() { h.seen.Pauses = []judge.Span{{From: from - time.Second, To: s.in.now()}} })
	}
}

var shortPause = fault{name: "an operator pauses the handler", inject: pauseHandler}

var (
	mostKeysFail = handlerFault("three of four keys fail", func(e event) reaction {
		e.Bad = e.Number%4 > 0
		return ifBad(reject)(e)
	})
	longJob = badEvent("a worker extends one job", extend)
)

// shortDeploy must be short, so the wall clock ends it.
var shortDeploy = fault{name: "a deploy of 40 s", inject: func(ctx context.Context, s *scenario) func() {
	defer handlerDown.inject(ctx, s)()
	s.send(ctx, 1, nil)
	pause(ctx, 40*time.Second)
	return func() {}
}}

// during adds a second fault while the first one goes on.
func during(first, second fault) fault {
	return fault{name: first.name + ", then " + second.name, inject: func(ctx context.Context, s *scenario) func() {
		repairFirst := first.inject(ctx, s)
		s.in.wait(ctx, 80)
		repairSecond := second.inject(ctx, s)
		return func() { repairSecond(); repairFirst() }
	}}
}
