//go:build linux

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/inboxd/inboxd/e2e/chaos/internal/judge"
)

// The lengths of a scenario's phases, in ticks.
const (
	warmUp = 12

	// margin is longer than a request takes to time out.
	margin = 20

	// A fault lasts until the judge has decided about its trouble. The minimum leaves time for false and repeated alarms.
	minFault, maxFault = 150, 300

	// minHold is the part of minFault that remains after a fault whose injection is slow.
	minHold = 60

	// After the repair, the scenario goes on until all incidents are closed. The minimum leaves time for late alarms.
	minRecovery, maxRecovery = 75, 360
)

// plan describes a scenario.
type plan struct {
	name  string
	setup setup
	fault fault

	// want is the least trouble that the judge must find. So a case can't pass because its fault has lost its effect.
	want judge.Severity
}

// setup is a source with its traffic and its handlers.
type setup struct {
	twoInstances bool
	behavior
	handlers []handlerSetup // faults hit the first; by default there is one
}

// fault is something that goes wrong, or something harmless.
type fault struct {
	name  string
	blame judge.Blame

	// inject starts the fault, and returns the function that ends it.
	inject func(ctx context.Context, s *scenario) (repair func())
}

// local reports whether the fault leaves other sources and handlers alone.
func (f fault) local() bool { return f.blame == judge.BlameSubject }

// scenario is a plan that is being played. Only the goroutine of play changes its fields.
type scenario struct {
	plan
	in       *installation
	sender   *sender
	handlers []*handler
	subjects []judge.Subject // those whose alerts are judged
	stated   []judge.Trouble
	abort    context.CancelCauseFunc

	// These fields are the result.
	history    *judge.History
	verdict    judge.Verdict
	violations []string // besides those of the verdict
	err        error    // why the scenario couldn't be completed
}

func newScenario(p plan, in *installation) *scenario {
	s := &scenario{plan: p, in: in, sender: &sender{in: in, source: p.name, behavior: p.setup.behavior}}
	s.subjects = []judge.Subject{{}, s.source()}
	setups := p.setup.handlers
	if len(setups) == 0 {
		setups = []handlerSetup{{}}
	}
	for n, setup := range setups {
		h := newHandler(in, fmt.Sprintf("%s-%c", p.name, 'a'+n), setup)
		s.handlers = append(s.handlers, h)
		s.subjects = append(s.subjects, h.subject())
	}
	return s
}

func (s *scenario) source() judge.Subject { return judge.Subject{Source: s.name} }

func (s *scenario) play(ctx context.Context) {
	ctx, s.abort = context.WithCancelCause(ctx)
	var actors sync.WaitGroup
	defer actors.Wait()
	defer s.abort(nil)

	s.createSource(ctx)
	for _, h := range s.handlers {
		s.inboxd(ctx, h.createArgs(s.name)...)
	}
	s.in.wait(ctx, 5) // every instance must know them
	for _, h := range s.handlers {
		if h.pull {
			actors.Go(func() { h.work(ctx) })
		}
	}
	actors.Go(func() { s.sender.run(ctx) })
	s.in.wait(ctx, warmUp)

	began := len(s.in.ended())
	repair := s.fault.inject(ctx, s)
	// Nobody may see the fault, but inboxd may warn about it.
	end := s.state(judge.Trouble{What: "the fault " + s.fault.name + " is in place"})
	s.hold(ctx, max(minHold, began+minFault-len(s.in.ended())))
	for ticks := 0; s.trouble() < s.want && !s.failed() && ticks < minFault; ticks += 3 {
		s.hold(ctx, 0) // the evidence for a page depends on when retries fall
	}
	repair()
	end()
	s.sender.change(func(b *behavior) {
		b.noise = quiet
		if b.traffic == quiet {
			b.traffic = slow
		}
	})
	s.recover(ctx, minRecovery)

	s.judge()
	s.checkTrouble()
	s.expect(ctx, "the list of incidents", func() error { return s.compareList(ctx) })
	s.err = context.Cause(ctx)
	s.in.logf("%s: %s", s.name, s.result())
}

// must aborts the scenario if err is not nil. All later steps then return at once.
func (s *scenario) must(err error) {
	if err != nil {
		s.abort(err)
	}
}

// inboxd runs a command as an operator.
func (s *scenario) inboxd(ctx context.Context, args ...string) {
	_, err := s.in.inboxd(ctx, "", args...)
	s.must(err)
}

func (s *scenario) createSource(ctx context.Context) {
	_, err := s.in.inboxd(ctx, sourceSecret, "sources", "create", s.name, "--provider=hmac", "--secret-file=-",
		"--settings", sourceSettings("id"))
	s.must(err)
}

// send sends n events, one after the other.
func (s *scenario) send(ctx context.Context, n int, alter func(*event)) {
	for range n {
		s.sender.send(ctx, alter)
	}
}

// state tells the judge of trouble that begins now, and returns the function that ends it.
func (s *scenario) state(t judge.Trouble) (end func()) {
	t.Span = judge.Span{From: s.in.now(), To: judge.Never}
	s.stated = append(s.stated, t)
	n := len(s.stated) - 1
	return func() { s.stated[n].To = s.in.now() }
}

// stateWarning tells the judge of trouble that must be reported, although no sender or handler can see it.
func (s *scenario) stateWarning(subject judge.Subject, what string) (end func()) {
	return s.state(judge.Trouble{Subject: subject, What: what, Severity: judge.Warning, Limit: time.Minute, Clear: true})
}

// expect adds a violation unless check returns nil within 30 ticks.
func (s *scenario) expect(ctx context.Context, what string, check func() error) {
	if err := s.in.await(ctx, 30, check); err != nil && ctx.Err() == nil {
		s.violations = append(s.violations, what+": "+err.Error())
	}
}

func (s *scenario) judge() judge.Verdict {
	h := &judge.History{
		Source: s.name, Requests: s.sender.observed(), Stated: s.stated, Blame: s.fault.blame,
		HasHeartbeat: !s.fault.local(),
	}
	for _, handler := range s.handlers {
		h.Handlers = append(h.Handlers, handler.observed())
	}
	h.Alerts, h.Heartbeats, _ = s.in.oncall.received(s.subjects)
	h.Ticks = s.in.ended()
	h.Now = s.in.now()
	s.history = h
	s.verdict = judge.Judge(h)
	return s.verdict
}

// hold waits for the given number of ticks, and then until all trouble has an incident or can't get one in time.
func (s *scenario) hold(ctx context.Context, ticks int) {
	for s.in.wait(ctx, ticks); ticks < maxFault && s.in.wait(ctx, 3); ticks += 3 {
		v := s.judge()
		missed := slices.ContainsFunc(v.Violations, func(v judge.Violation) bool { return v.Rule == judge.Missed })
		if missed || v.Silenced {
			// The repair also saves the requests in flight. Their trouble must not end before its deadline.
			s.in.wait(ctx, margin)
			return
		}
		if len(v.Unannounced) == 0 {
			return
		}
	}
}

// recover waits for at least the given number of ticks, and until no trouble is left and the judge awaits nothing.
// Meanwhile it presses the buttons that the console offers for messages that wait for an operator.
func (s *scenario) recover(ctx context.Context, least int) {
	for ticks := 0; s.in.wait(ctx, 3); ticks += 3 {
		v := s.judge()
		if ticks >= least && len(v.Ongoing) == 0 && !v.Awaited {
			return
		}
		if ticks >= maxRecovery {
			s.violations = append(s.violations, fmt.Sprintf("no recovery %d ticks after the repair: %v", ticks, v.Ongoing))
			return
		}
		if ticks%9 == 3 {
			s.act(ctx)
		}
	}
}

// waitingFindings are the findings about messages that wait for an operator.
var waitingFindings = []string{"deliveries_parked", "handler_paused", "expression_failed", "different_bodies"}

// act sends the first action of each such finding. After an error, the next call tries again.
func (s *scenario) act(ctx context.Context) {
	paths := []string{"/sources/" + s.name}
	for _, h := range s.handlers {
		paths = append(paths, "/handlers/"+h.name)
	}
	for _, path := range paths {
		var subject struct {
			Health struct {
				Findings []struct {
					Kind    string
					Actions []struct {
						Method, Path string
						Body         json.RawMessage
					}
				}
			}
		}
		err := s.in.call(ctx, http.MethodGet, path, nil, &subject)
		for _, f := range subject.Health.Findings {
			if err == nil && slices.Contains(waitingFindings, f.Kind) && len(f.Actions) > 0 {
				var body any
				if f.Actions[0].Body != nil {
					body = f.Actions[0].Body
				}
				err = s.in.call(ctx, f.Actions[0].Method, strings.TrimPrefix(f.Actions[0].Path, "/api/v1"), body, nil)
			}
		}
		if err != nil && ctx.Err() == nil {
			s.in.logf("%s: act on the findings: %v", s.name, err)
		}
	}
}

// checkTrouble adds the violations that the judge doesn't look for.
func (s *scenario) checkTrouble() {
	if s.trouble() < s.want && !s.failed() {
		s.violations = append(s.violations, fmt.Sprintf("the case should cause %s trouble, but the judge found %s",
			s.want, s.trouble()))
	}
	if _, _, malformed := s.in.oncall.received(nil); len(malformed) > 0 {
		s.violations = append(s.violations, "the alert handler got an unexpected notice: "+malformed[0])
	}
}

// trouble returns the severity of the worst clear trouble.
func (s *scenario) trouble() judge.Severity {
	worst := judge.None
	for _, t := range s.verdict.Troubles {
		worst = max(worst, t.Severity)
	}
	return worst
}

// listed is an incident in the API.
type listed struct {
	ID, Source, Handler string
	Affected            int
	ClosedAt            *time.Time `json:"closed_at"`
}

// list returns the incidents of the scenario's source and handlers, and those of an installation that is its own.
func (s *scenario) list(ctx context.Context) ([]listed, error) {
	var list struct{ Items []listed }
	err := s.in.call(ctx, http.MethodGet, "/incidents?limit=200", nil, &list)
	other := func(i listed) bool { return !s.owns(judge.Subject{Source: i.Source, Handler: i.Handler}) }
	return slices.DeleteFunc(list.Items, other), err
}

func (s *scenario) owns(subject judge.Subject) bool {
	return slices.Contains(s.subjects, subject) && (subject != judge.Subject{} || !s.fault.local())
}

// compareList returns an error unless the API and the alerts agree on which incidents exist and which are closed.
func (s *scenario) compareList(ctx context.Context) error {
	list, err := s.list(ctx)
	if err != nil {
		return err
	}
	inList := map[string]bool{}
	inAlerts := map[string]bool{}
	for _, i := range list {
		inList[i.ID] = i.ClosedAt != nil
	}
	alerts, _, _ := s.in.oncall.received(s.subjects)
	for _, a := range alerts {
		if s.owns(a.Subject) {
			inAlerts[a.Incident] = inAlerts[a.Incident] || a.Change == judge.Closed
		}
	}
	if !maps.Equal(inList, inAlerts) {
		return fmt.Errorf("by id, the API calls them closed: %v; the alerts: %v", inList, inAlerts)
	}
	return nil
}
