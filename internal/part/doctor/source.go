package doctor

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/units"
)

// sourceVitals contains the measurements of one source.
type sourceVitals struct {
	traffic           inbox.SourceStats
	queue             inbox.QueueState
	outbox            inbox.OutboxState
	quarantined, held inbox.ParkingPlace
	unrouted          []inbox.UnroutedType
}

// sourceIndex looks up the measurements of each source.
type sourceIndex struct {
	byName   map[string]*sourceVitals
	unrouted map[int64][]inbox.UnroutedType
}

func sourceVitalsOf(v *inbox.Vitals) sourceIndex {
	index := sourceIndex{byName: map[string]*sourceVitals{}, unrouted: map[int64][]inbox.UnroutedType{}}
	for _, s := range v.Sources {
		index.named(s.Source).traffic = s
	}
	for _, q := range v.Queues {
		index.named(q.Source).queue = q
	}
	for _, o := range v.Outboxes {
		index.named(o.Source).outbox = o
	}
	for _, p := range v.Parking {
		switch p.Place {
		case inbox.PlaceQuarantine:
			index.named(p.Source).quarantined = p
		case inbox.PlaceQueueHeld:
			index.named(p.Source).held = p
		}
	}
	for _, u := range v.Unrouted {
		index.unrouted[u.SourceID] = append(index.unrouted[u.SourceID], u)
	}
	return index
}

func (index sourceIndex) named(name string) *sourceVitals {
	if index.byName[name] == nil {
		index.byName[name] = &sourceVitals{}
	}
	return index.byName[name]
}

func (index sourceIndex) of(s *inbox.Source) *sourceVitals {
	m := index.named(s.Name)
	m.unrouted = index.unrouted[s.ID]
	return m
}

// refused returns the quarantined requests, without those that arrived while the source was disabled.
func (m *sourceVitals) refused() inbox.ParkingPlace {
	q := m.quarantined
	q.Count.N -= m.traffic.Answers.WhileDisabled
	return q
}

// source decides on a source, and explains the verdict.
func (j *Judge) source(v *verdict, s *inbox.Source, m *sourceVitals) {
	facts := j.sourceFacts(s, m)
	gaps := j.Vitals.Gaps[s.ID]
	v.Verdict = health.Source(s, &facts, v.now, v.before)
	v.unstored(s)
	j.sourceCause(v, s, m, &facts.Backlog)
	v.heldMessages(s, m.held)
	if s.Enabled {
		v.leftInBacklog(s, m)
		v.gaps(s, gaps, j.Advisor)
		v.unroutedUnmeasured(s, j.Vitals.UnroutedError)
		v.silence(s, &m.traffic)
		v.unsigned(s)
		j.sourceAdvice(v, s, m)
	}
	j.differentBodies(v, s, m.traffic.Answers.Different)
	v.unkept(s, &m.traffic.Answers)
	v.unrouted(s, m.unrouted, j.Handlers) // last, because these messages are safely stored
}

func (j *Judge) sourceFacts(s *inbox.Source, m *sourceVitals) health.SourceFacts {
	facts := health.SourceFacts{SourceStats: m.traffic, Led: j.Vitals.Led, Leftovers: m.held.Count.N}
	if j.Advisor != nil && m.traffic.Answers.Unsigned.Total > 0 {
		facts.AlsoUnsigned = j.Advisor.AlsoUnsigned(s)
	}

	var unrouted int64
	for _, u := range m.unrouted {
		if !s.IgnoresUnrouted(u.Type) {
			unrouted += u.Count.N
		}
	}
	facts.Leftovers += unrouted
	if unrouted > 0 {
		for _, h := range j.Handlers { // a message is unrouted if its only handler's expression has failed on it
			if h.SubscribesTo(s.Name) {
				facts.Explained = min(facts.Explained+j.Vitals.Counts.Skipped[h.ID].Total, unrouted)
			}
		}
	}
	if !s.Enabled {
		return facts
	}
	missing, blind := gapFacts(s, j.Vitals.Gaps[s.ID], j.Vitals.At)
	facts.Leftovers += missing + m.queue.Skipped + m.outbox.Parked.N + j.Vitals.Counts.Acceptable[s.ID]
	facts.Blind = blind
	facts.Uncounted = j.Vitals.UnroutedError != ""
	if q := &m.queue; s.Kind() == inbox.SourceQueue {
		facts.Backlog = health.Backlog{Problem: q.Problem, Waiting: inbox.Count{N: q.Lag}, Oldest: q.Oldest, CountedAt: q.At}
	} else {
		o := &m.outbox
		facts.Backlog = health.Backlog{
			Problem: o.Problem, SecondReader: o.SecondReader, Waiting: o.Pending, Oldest: o.OldestDue, CountedAt: o.At,
		}
	}
	return facts
}

func (j *Judge) sourceCause(v *verdict, s *inbox.Source, m *sourceVitals, backlog *health.Backlog) {
	switch v.Cause {
	case health.NoCause, health.Paused:
	case health.SecretUnusable:
		v.sourceSecret(s)
	case health.NotTaken:
		v.notTaken(s, &m.traffic, cmp.Or(j.RefusedRatio, defaultRefusedRatio), j.Advisor)
	case health.Unconfirmed:
		v.unconfirmed(s, m.refused())
	default:
		v.backlog(s, backlog, cmp.Or(m.queue.CountError, m.outbox.CountError))
	}
	if !s.Enabled {
		v.advise(severityNote, "source_disabled", "The source "+s.Name+" is disabled",
			effectOn(s, "Requests to the source get 404. Authentic ones are quarantined.")).addActions(enable(s.Name))
		v.waitsForPerson(s.UpdatedAt)
	}
}

// effectOn returns onRequests for a source that takes requests, and otherwise says where its messages stay.
func effectOn(s *inbox.Source, onRequests string) string {
	if s.TakesRequests() {
		return onRequests
	}
	return "Its messages stay in the " + string(s.Kind()) + "."
}

func (v *verdict) sourceSecret(s *inbox.Source) {
	about := "The source " + s.Name + " "
	effect := effectOn(s, "Requests to the source get 503.")
	if enter := inbox.EnterSecretsCommand(inbox.KindSource, s.Name, s.MissingSecrets()); enter != "" {
		v.report(severityError, "source_secret", about+"can't be used, because "+s.SecretFault, effect).addCommand(enter)
		return
	}
	flag := " --secret-file -"
	if s.Kind() == inbox.SourceQueue && len(s.Secrets) == 0 {
		flag = " --credentials-file -"
	}
	v.report(severityError, "source_secret", about+"can't use its secrets: "+s.SecretFault,
		effect+" If the encryption key is lost, enter the secret again.").addCommand("inboxd sources change " + s.Name + flag)
}

func (v *verdict) silence(s *inbox.Source, t *inbox.SourceStats) {
	if !t.Silent() {
		return
	}
	effect := "The provider may have disabled the webhook, or may be calling the wrong URL."
	if !s.TakesRequests() {
		effect = "Nothing is written to its " + string(s.Kind()) + ", or inboxd can't read it."
	}
	v.report(severityWarning, "source_silent", fmt.Sprintf(
		"The source %s has accepted nothing for %s; it counts as silent after %s", s.Name, rounded(t.Quiet),
		units.Duration(t.SilentAfter),
	), effect).addCommand("inboxd sources get " + s.Name)
}

// unsigned reports the requests that a source refuses although they have its path token, while it accepts others.
func (v *verdict) unsigned(s *inbox.Source) {
	t := &v.Unsigned
	if reported := v.Cause == health.NotTaken && v.Refused.Reason == t.Reason; t.Total == 0 || reported {
		return
	}
	f := v.advise(severityNote, "source_refusing",
		fmt.Sprintf("The source %s has refused %s, although the path token was right. The latest one: %s",
			s.Name, countedRequests(t), inbox.Advice(t.Reason)),
		"It has accepted other requests, so the provider may also send a kind of notification that lacks the expected "+
			"signature. Your app doesn't get those. If it needs them, read the provider's notes. If all requests have been "+
			"refused since, a proxy may be removing the signature. This note ends a day after the last such request.",
	).counts(inbox.Count{N: t.Total})
	f.Cause = t.Reason
	f.addCommand("inboxd quarantine list --source " + s.Name).addCommand("inboxd providers show " + s.Provider)
}

func (j *Judge) sourceAdvice(v *verdict, s *inbox.Source, m *sourceVitals) {
	v.keptWhileDisabled(s, &m.traffic.Answers)
	q := m.refused()
	if n := j.Vitals.Counts.Acceptable[s.ID]; n > 0 {
		f := v.report(severityWarning, "requests_acceptable", fmt.Sprintf("The source %s would now accept %s", s.Name,
			formatCount(inbox.Count{N: n}, "request that it has refused", "requests that it has refused")),
			"Unless the provider has sent them again, they are lost when they expire. Verify them again, or "+
				"delete them.",
		).counts(inbox.Count{N: n}).addActions(verifyAgain(s.Name, false))
		f.inShort(f.Problem, "Verify them again before they expire, or delete them.", mayOverwrite)
	} else if v.Cause == health.NoCause && s.TakesRequests() && q.Count.N > 0 && q.Oldest.Before(m.traffic.Changed) {
		v.advise(severityNote, "requests_quarantined", fmt.Sprintf("%s in the quarantine of the source %s",
			formatCount(q.Count, "refused request is", "refused requests are"), s.Name),
			"The source has been changed since the oldest request was refused, so the requests may be accepted now.",
		).counts(q.Count).addActions(verifyAgain(s.Name, false))
	}
	v.suspiciousSecrets(s, j.Advisor)
	j.sharedOrder(v, s)
	if !slices.ContainsFunc(j.Handlers, func(h *inbox.Handler) bool { return h.SubscribesTo(s.Name) }) {
		v.advise(severityNote, "source_without_handler", "The source "+s.Name+" has no handler that subscribes to it",
			"Its messages are stored but not delivered.").addCommand(createHandler(s.Name)).needs(inbox.NeedsHandler)
	}
}

func createHandler(source string) string {
	return "inboxd handlers create NAME --to URL --source " + source
}
