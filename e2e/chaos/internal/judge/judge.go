package judge

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

const (
	// tolerance is how long after a stated limit an alert may arrive.
	tolerance = 2 * time.Minute

	// closing is the stated time between the end of trouble and the end of its incident.
	closing = time.Minute

	// slack is how much longer than the judge inboxd may have seen the same trouble. It measures at intervals.
	slack = 10 * time.Second

	// brief is how long trouble must have lasted to be worth waiting for. A handler with a backlog is always between
	// two successes.
	brief = 45 * time.Second

	// overdue is how long a heartbeat must be silent to be an alarm. It is due every minute.
	overdue = 70 * time.Second
)

// Rule names a way to get incidents wrong.
type Rule string

// The rules.
const (
	Missed     Rule = "missed"      // clear trouble got no incident of its severity in time
	FalseAlarm Rule = "false alarm" // an incident was critical without such trouble
	Duplicate  Rule = "duplicate"   // one problem got two incidents, or an incident got a needless message
	Dropped    Rule = "dropped"     // an incident was closed or lowered while its trouble went on
	NotClosed  Rule = "not closed"  // an incident outlasted its trouble
	Heartbeat  Rule = "heartbeat"   // the heartbeat went on in a critical incident, or stayed silent after it
)

// Violation is one broken rule.
type Violation struct {
	Rule    Rule
	Subject Subject
	Text    string
}

func (v Violation) String() string { return fmt.Sprintf("%s: %s: %s", v.Rule, v.Subject, v.Text) }

// Verdict is the judgement of a history so far.
type Verdict struct {
	Violations []Violation // the first for each rule and subject

	Troubles    []Trouble // the clear trouble that has lasted for its limit
	Unannounced []Trouble // clear trouble that goes on, and whose incident may still come in time
	Ongoing     []Trouble // all trouble that hasn't ended

	// Silenced means that a silent heartbeat was accepted as the alarm.
	Silenced bool

	// Awaited means that a late alert, a closing message or a heartbeat is due and may still come in time.
	Awaited bool
}

// incident has the alerts with one id, in the order in which inboxd stored them.
type incident []Alert

func (i incident) subject() Subject { return i[0].Subject }

// span returns when its first alert and its closing alert arrived.
func (i incident) span() Span {
	s := Span{Never, Never}
	for _, a := range i {
		s.From = min(s.From, a.At)
		if a.Change == Closed {
			s.To = min(s.To, a.At)
		}
	}
	return s
}

// severity returns what the alert handler knew at the given time.
func (i incident) severity(at Time) Severity {
	severity := None
	for _, a := range i {
		switch {
		case a.At > at:
		case a.Change == Closed:
			return None
		default:
			severity = a.Severity
		}
	}
	return severity
}

// trial is the state of one judgement.
type trial struct {
	*History
	Verdict
	troubles  []Trouble
	incidents []incident // in the order in which they opened
}

// Judge judges a history. It can be called while the history grows, but only the last verdict counts.
func Judge(h *History) Verdict {
	t := &trial{History: h, troubles: h.troubles(), incidents: h.incidents()}
	for _, trouble := range t.troubles {
		if trouble.To == Never {
			t.Ongoing = append(t.Ongoing, trouble)
		}
		if trouble.Clear {
			t.checkAnnounced(trouble)
			t.checkKept(trouble)
		}
	}
	for n, i := range t.incidents {
		t.checkMessages(i)
		t.checkJustified(i)
		t.checkSingle(i, t.incidents[:n])
		t.checkClosed(i)
	}
	if h.HasHeartbeat {
		t.checkHeartbeat()
	}
	return t.Verdict
}

func (h *History) troubles() []Trouble {
	requests := slices.SortedFunc(slices.Values(h.Requests), func(a, b Request) int {
		return cmp.Compare(a.Sent, b.Sent)
	})
	collided := collisions(requests)
	troubles := slices.Concat(h.Stated, h.sourceTrouble(requests, collided))
	owed := slices.DeleteFunc(requests, func(r Request) bool { return !r.taken() || r.Unwanted || collided[r.Message] })
	for _, handler := range h.Handlers {
		troubles = append(troubles, h.handlerTrouble(handler, owed)...)
	}
	return troubles
}

func (h *History) incidents() []incident {
	alerts := slices.SortedFunc(slices.Values(h.Alerts), func(a, b Alert) int { return cmp.Compare(a.Number, b.Number) })
	var incidents []incident
	for _, a := range alerts {
		if n := slices.IndexFunc(incidents, func(i incident) bool { return i[0].Incident == a.Incident }); n >= 0 {
			incidents[n] = append(incidents[n], a)
		} else {
			incidents = append(incidents, incident{a})
		}
	}
	return incidents
}

func (t *trial) violate(rule Rule, subject Subject, format string, args ...any) {
	if !slices.ContainsFunc(t.Violations, func(v Violation) bool { return v.Rule == rule && v.Subject == subject }) {
		t.Violations = append(t.Violations, Violation{rule, subject, fmt.Sprintf(format, args...)})
	}
}

// reports says whether an incident about one subject may report the trouble of another.
func (t *trial) reports(about, troubled Subject) bool {
	if about.isInstallation() {
		return t.Blame != BlameSubject
	}
	return about == troubled && t.Blame != BlameInstallation
}

// announced says whether an incident that is severe enough was open for the trouble at the given time.
func (t *trial) announced(trouble Trouble, at Time) bool {
	return slices.ContainsFunc(t.incidents, func(i incident) bool {
		severity := i.severity(at)
		return t.reports(i.subject(), trouble.Subject) &&
			(severity >= trouble.Severity || (severity != None && i[0].FollowsAlarm))
	})
}

// alerted says whether an alert that is severe enough arrived for the trouble by the given time.
func (t *trial) alerted(trouble Trouble, by Time) bool {
	return slices.ContainsFunc(t.Alerts, func(a Alert) bool {
		return t.reports(a.Subject, trouble.Subject) && a.Change != Closed &&
			(a.Severity >= trouble.Severity || a.FollowsAlarm) && a.At >= trouble.From-slack && a.At <= by
	})
}

func (t *trial) checkAnnounced(trouble Trouble) {
	if min(trouble.To, t.Now)-trouble.From >= trouble.Limit {
		t.Troubles = append(t.Troubles, trouble)
	}
	deadline := t.after(trouble.From, trouble.Limit+tolerance)
	switch {
	case trouble.From == trouble.To && slices.Contains(t.Stated, trouble): // an event, such as a deletion
		if t.alerted(trouble, deadline) {
			return
		}
		if deadline == Never {
			t.Unannounced = append(t.Unannounced, trouble)
			return
		}
	case trouble.To < deadline, t.announced(trouble, deadline):
		return
	case deadline == Never:
		if t.Now-trouble.From >= min(trouble.Limit, brief) {
			t.Unannounced = append(t.Unannounced, trouble)
		}
		return
	case t.Blame != BlameSubject && t.HasHeartbeat && !t.beats(deadline-overdue, deadline):
		// inboxd may be unable to store or send a notice. Then the alert must follow the repair.
		t.Silenced = true
		deadline = t.after(t.lastTrouble(), tolerance)
		if t.alerted(trouble, deadline) {
			return
		}
		if deadline == Never {
			t.Awaited = true
			return
		}
	}
	t.violate(Missed, trouble.Subject, "%s, but no %s incident was announced by %s", trouble, trouble.Severity,
		seconds(deadline))
}

func (t *trial) checkKept(trouble Trouble) {
	for _, a := range t.Alerts {
		if a.At > trouble.From+trouble.Limit && a.At < trouble.To-slack &&
			t.announced(trouble, a.At-1) && !t.announced(trouble, a.At) {
			t.violate(Dropped, trouble.Subject, "%s, but incident %s was %s at %s", trouble, a.Incident, a.Change,
				seconds(a.At))
		}
	}
}

// checkMessages demands one opening message, updates only for a new severity or finding, and nothing after the
// closing message.
func (t *trial) checkMessages(i incident) {
	if i[0].Change != Opened {
		if t.after(i.span().From, tolerance) == Never {
			t.Awaited = true // the opening message may be waiting for a retry
		} else {
			t.violate(Missed, i.subject(), "incident %s has no opening message", i[0].Incident)
		}
	}
	var told []string
	for n, a := range i[1:] {
		repeats := a.Findings == nil ||
			slices.ContainsFunc(a.Findings, func(f string) bool { return slices.Contains(told, f) })
		told = append(told, a.Findings...)
		if before := i[n]; a.Change == Opened || before.Change == Closed ||
			(a.Change == Updated && a.Severity == before.Severity && repeats) {
			t.violate(Duplicate, a.Subject, "incident %s was %s as %s at %s, and %s as %s at %s", a.Incident,
				before.Change, before.Severity, seconds(before.At), a.Change, a.Severity, seconds(a.At))
		}
	}
}

func (t *trial) checkJustified(i incident) {
	for _, a := range i {
		justifies := func(trouble Trouble) bool {
			concerned := a.Subject == trouble.Subject || (a.Subject.isInstallation() && t.Blame != BlameSubject)
			return concerned && trouble.Severity == Critical && a.At >= trouble.Evidence &&
				min(trouble.To, a.At)-trouble.From >= trouble.Limit-slack &&
				a.At <= t.after(trouble.To, closing+tolerance)
		}
		if a.Change != Closed && a.Severity == Critical && !slices.ContainsFunc(t.troubles, justifies) {
			t.violate(FalseAlarm, a.Subject, "incident %s was critical at %s: %s", a.Incident, seconds(a.At), a.Text)
		}
	}
}

// episodes returns the times in which the subject had any trouble. The installation has the trouble of all subjects.
func (t *trial) episodes(subject Subject) []Span {
	var spans []Span
	for _, trouble := range t.troubles {
		if trouble.Evidence != 0 && !trouble.Clear {
			continue // it may reach back into an earlier episode, and its messages are trouble of their own
		}
		if subject.isInstallation() || trouble.Subject.isInstallation() || trouble.Subject == subject {
			spans = append(spans, trouble.Span)
		}
	}
	return merge(spans, closing/2)
}

// lastTrouble returns the end of the latest trouble.
func (t *trial) lastTrouble() Time {
	var last Time
	for _, trouble := range t.troubles {
		last = max(last, trouble.To)
	}
	return last
}

// checkSingle demands that each incident has an episode of its own.
func (t *trial) checkSingle(i incident, earlier []incident) {
	for _, other := range earlier {
		subject := i.subject()
		if other.subject() != subject {
			if t.Blame == BlameSubject || (!subject.isInstallation() && !other.subject().isInstallation()) {
				continue
			}
			subject = Subject{}
		}
		first := other.span()
		second := i.span()
		begins := func(s Span) bool { return s.From > first.From && s.From <= second.From }
		if second.From < first.To || !slices.ContainsFunc(t.episodes(subject), begins) {
			t.violate(Duplicate, i.subject(), "incident %s opened at %s for the problem of incident %s (%s, since %s)",
				i[0].Incident, seconds(second.From), other[0].Incident, other.subject(), seconds(first.From))
		}
	}
}

func (t *trial) checkClosed(i incident) {
	s := i.span()
	end := s.From
	for _, episode := range t.episodes(i.subject()) {
		if episode.From <= t.after(end, closing+tolerance) {
			end = max(end, episode.To)
		}
	}
	switch deadline := t.after(end, closing+tolerance); {
	case s.To == Never && deadline == Never:
		t.Awaited = true
	case s.To > deadline:
		t.violate(NotClosed, i.subject(), "the trouble ended at %s, but incident %s was still open at %s",
			seconds(end), i[0].Incident, seconds(deadline))
	}
}

func (h *History) beats(from, to Time) bool {
	return slices.ContainsFunc(h.Heartbeats, func(at Time) bool { return at >= from && at <= to })
}

func (t *trial) checkHeartbeat() {
	for _, i := range t.incidents {
		for _, at := range t.Heartbeats {
			// The alert that ends the silence may arrive later than the first heartbeat.
			if until := t.after(at, 3*slack); i.subject().isInstallation() && until != Never &&
				i.severity(at-slack) == Critical && i.severity(until) == Critical {
				t.violate(Heartbeat, Subject{}, "it was called at %s, in the critical incident %s", seconds(at),
					i[0].Incident)
			}
		}
	}
	end := t.lastTrouble()
	switch deadline := t.after(end, closing+time.Minute+tolerance); {
	case t.beats(end, deadline):
	case deadline == Never:
		t.Awaited = true
	default:
		t.violate(Heartbeat, Subject{}, "the trouble ended at %s, but it wasn't called by %s", seconds(end),
			seconds(deadline))
	}
}

func (t Trouble) String() string {
	if t.To == Never {
		return fmt.Sprintf("%s since %s", t.What, seconds(t.From))
	}
	return fmt.Sprintf("%s from %s to %s", t.What, seconds(t.From), seconds(t.To))
}

func (a Alert) String() string {
	return fmt.Sprintf("%s: incident %s %s, %s, %s: %s", seconds(a.At), a.Incident, a.Change, a.Severity, a.Subject,
		a.Text)
}

func seconds(t Time) string { return fmt.Sprintf("%.0f s", t.Seconds()) }
