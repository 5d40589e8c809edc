package doctor

import (
	"slices"
	"time"

	"github.com/inboxd/inboxd/inbox"
)

const (
	// stalledAfter is how long pending work can make no progress before it counts as stalled. It is longer than a
	// failover to another instance.
	stalledAfter        = time.Minute
	behindAfter         = time.Minute         // work that makes progress is behind if its oldest item is this old
	activeFor           = inbox.TrafficWindow // a source or handler is idle after this long without a message
	oldestItemTolerance = 10 * time.Second    // tolerance between instances for the time of the oldest item
	defaultRefusedRatio = 0.2                 // the default of Judge.RefusedRatio
)

// Judge assesses the health of sources and handlers. Every report of health comes from a Judge.
//
// Symptoms come first: pending work that makes no progress is a failure, even if the cause is unknown.
type Judge struct {
	Sources  []*inbox.Source
	Handlers []*inbox.Handler // all handlers, even outside the reach, to find sources without a subscriber
	Vitals   *inbox.Vitals
	// RefusedRatio is the fraction of refused requests at which a source counts as refusing. 0 selects the default,
	// 0.2.
	RefusedRatio float64
	Secrets      SecretAdvisor // optional
}

// Assess returns the health of the sources, followed by the health of the handlers. within limits the result; nil
// means everything.
func (j *Judge) Assess(within *inbox.Reach) []inbox.Assessment {
	var all []inbox.Assessment
	sources, handlers := sourceVitalsOf(j.Vitals), handlerVitalsOf(j.Vitals)
	for _, s := range j.Sources {
		if within.Source(s.ID) {
			v := j.begin(inbox.Subject{SourceID: s.ID}, s.Name)
			j.source(v, s, sources.of(s))
			all = append(all, v.end())
		}
	}
	for _, h := range j.Handlers {
		if within.Handler(h.ID) {
			v := j.begin(inbox.Subject{HandlerID: h.ID}, h.Name)
			measured := handlers.of(h)
			v.handler(h, measured)
			v.expiredSignatures(h, measured, j.Secrets)
			all = append(all, v.end())
		}
	}
	return all
}

// verdict builds the assessment of one source or handler.
type verdict struct {
	inbox.Assessment
	now    time.Time
	before inbox.HealthRecord
}

func (j *Judge) begin(subject inbox.Subject, name string) *verdict {
	return &verdict{
		Assessment: inbox.Assessment{Subject: subject, Name: name, Health: inbox.Health{State: inbox.HealthIdle}},
		now:        j.Vitals.At, before: j.Vitals.Records[subject],
	}
}

func (v *verdict) end() inbox.Assessment {
	if v.Since = v.now; v.State == v.before.State {
		v.Since = v.before.Since
	}
	sortFindings(v.Findings)
	return v.Assessment
}

// states lists the health states from best to worst.
var states = []inbox.HealthState{
	inbox.HealthIdle, inbox.HealthHealthy, inbox.HealthDegraded, inbox.HealthPaused, inbox.HealthUnknown,
	inbox.HealthFailing,
}

// raiseState sets the state, unless the current state is worse.
func (v *verdict) raiseState(state inbox.HealthState) {
	if slices.Index(states, state) > slices.Index(states, v.State) {
		v.State = state
	}
}

// report adds a finding, and sets the state unless the current state is worse. The result is valid until the next
// finding is added.
func (v *verdict) report(state inbox.HealthState, severity inbox.Severity, kind, problem, effect string) finding {
	v.raiseState(state)
	f := inbox.Finding{Severity: severity, Kind: kind, Problem: sentence(problem), Effect: effect, Handler: v.Name}
	if v.SourceID != 0 {
		f.Source, f.Handler = v.Name, ""
	}
	v.Findings = append(v.Findings, f)
	return finding{&v.Findings[len(v.Findings)-1]}
}

// recent reports whether at is less than within ago.
func (v *verdict) recent(at time.Time, within time.Duration) bool { return v.now.Sub(at) < within }

// trackBacklog records the amount of pending work, and returns how long that work has made no progress. oldest is the
// time of the oldest item, or zero if unknown. moved is when an item was last finished.
//
// If oldest is known, it takes precedence over moved, because one partition of a queue can be stuck while the other
// partitions are read.
func (v *verdict) trackBacklog(n inbox.Count, oldest, moved time.Time) time.Duration {
	if n.N == 0 {
		return 0
	}
	v.raiseState(inbox.HealthHealthy)
	v.Wait = v.before.Wait
	switch {
	case v.Wait.Since.IsZero(), n.N < v.Wait.Count, oldest.Sub(v.Wait.Oldest).Abs() > oldestItemTolerance:
		v.Wait = inbox.Wait{Since: v.now, Count: n.N, Oldest: oldest}
	case oldest.IsZero(), n.AtLeast:
		v.Wait.Since = latest(v.Wait.Since, moved)
	}
	return v.now.Sub(v.Wait.Since)
}

func latest(times ...time.Time) time.Time { return slices.MaxFunc(times, time.Time.Compare) }
