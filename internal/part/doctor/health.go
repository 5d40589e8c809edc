package doctor

import (
	"slices"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/core/kafkagroup"
	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
	"github.com/inboxd/inboxd/providers"
)

const defaultRefusedRatio = 0.2 // the default of Judge.RefusedRatio

// Judge assesses the health of sources and handlers. Every report of health comes from a Judge. It passes the
// measurements to internal/feature/health, which decides, and explains each verdict with findings.
type Judge struct {
	Sources  []*inbox.Source
	Handlers []*inbox.Handler // all handlers, even outside the reach, to find sources without a subscriber
	Vitals   *inbox.Vitals
	// RefusedRatio is the fraction of refused requests at which the finding about them is a warning, even if the latest
	// request was accepted. 0 selects the default, 0.2.
	RefusedRatio float64
	Advisor      Advisor            // optional
	Sheets       *providers.Catalog // without it, every type of webhook counts as a fact
}

// Assess returns the health of the sources, followed by the health of the handlers. within limits the result; nil
// means everything.
func (j *Judge) Assess(within *inbox.Reach) []inbox.Assessment {
	// The leader assesses thousands of idle handlers every few seconds, so they share the memory for their measurements.
	all := make([]inbox.Assessment, 0, len(j.Sources)+len(j.Handlers))
	v := new(verdict)
	measured := new(handlerVitals)
	sources := sourceVitalsOf(j.Vitals)
	handlers := handlerVitalsOf(j.Vitals)
	conflicts := kafkagroup.Conflicts(j.Sources)
	for _, s := range j.Sources {
		if within.Source(s.ID) {
			*v = j.begin(inbox.Subject{SourceID: s.ID}, s.Name)
			v.within = within
			j.source(v, s, sources.of(s))
			j.sharedGroup(v, s, conflicts[s.Name])
			all = append(all, v.end())
		}
	}
	visible := slices.DeleteFunc(slices.Clone(j.Handlers), func(h *inbox.Handler) bool { return !within.Handler(h.ID) })
	twins := inbox.Twins(visible)
	for _, h := range visible {
		*v = j.begin(inbox.Subject{HandlerID: h.ID}, h.Name)
		*measured = handlers.of(h)
		v.Verdict = health.Handler(h, &measured.HandlerFacts, v.now, v.before)
		v.handler(h, measured)
		j.orderBreaks(v, h, measured.OrderBreaks)
		j.swaps(v, h, j.Vitals.Counts.Swaps[h.ID])
		j.droppedParameters(v, h)
		v.expiredSignatures(h, measured, j.Advisor)
		v.rejectedTypes(h, measured.Types, j.Sources)
		v.sentTwice(h, twins[h.Name])
		all = append(all, v.end())
	}
	return all
}

// verdict collects the findings that explain the health of one source or handler.
type verdict struct {
	health.Verdict
	subject inbox.Subject
	name    string
	now     time.Time
	before  inbox.HealthRecord

	findings []inbox.Finding
	briefs   []*brief // one for each finding
	causes   []int    // the indexes of the findings that aren't mere advice

	leftovers []leftover

	within    *inbox.Reach   // what the caller may see; set for a source
	forCaller map[int]string // see addForCaller; by the finding's index
}

func (j *Judge) begin(subject inbox.Subject, name string) verdict {
	return verdict{subject: subject, name: name, now: j.Vitals.At, before: j.Vitals.Records[subject]}
}

func (v *verdict) end() inbox.Assessment {
	a := inbox.Assessment{
		Subject: v.subject, Name: v.name, Wait: v.Wait, Trouble: v.summarized(),
		State: v.State, Since: v.now, Findings: v.findings,
	}
	a.Trouble.Repair = v.repair()
	if v.State == v.before.State {
		a.Since = v.before.Since
	}
	for i, text := range v.forCaller {
		a.Findings[i].Effect += text
	}
	sortFindings(a.Findings)
	return a
}

// summarized returns the trouble, with the kind and the text of the findings that explain it.
func (v *verdict) summarized() tally.Trouble {
	t := v.Trouble
	if t.Severity == "" {
		return tally.Trouble{}
	}
	var texts []string
	causes := v.sortedCauses()
	for _, f := range causes {
		texts = append(texts, f.noticeText())
		t.Kinds += " " + f.Kind
	}
	if slices.ContainsFunc(causes, func(f finding) bool { return f.needsResend }) {
		texts = append(texts, tally.SendAgain)
	}
	if v.Extent != "" {
		t.Kinds += " " + string(v.Extent)
	}
	if len(causes) == 0 {
		t.Kind = "health_unknown"
		t.Summary = "The health of " + v.name + " is " + string(v.State) + "."
		return t
	}
	t.Kind = causes[0].Kind
	t.Summary = strings.Join(texts, " ")
	return t
}

// sortedCauses returns the findings that explain the verdict, the most severe first.
func (v *verdict) sortedCauses() (causes []finding) {
	for _, i := range v.causes {
		causes = append(causes, v.finding(i))
	}
	if !v.Trouble.Database { // otherwise its finding stays first, also as a note after the repair
		slices.SortStableFunc(causes, func(a, b finding) int { return bySeverity(*a.Finding, *b.Finding) })
	}
	return causes
}

// report adds a finding that explains the verdict. The result is valid until the next finding is added.
func (v *verdict) report(severity inbox.Severity, kind, problem, effect string) finding {
	v.causes = append(v.causes, len(v.findings))
	return v.advise(severity, kind, problem, effect)
}

// advise is like report, for a finding that has no bearing on the verdict.
func (v *verdict) advise(severity inbox.Severity, kind, problem, effect string) finding {
	f := inbox.Finding{Severity: severity, Kind: kind, Problem: sentence(problem), Effect: effect, Handler: v.name}
	if v.subject.SourceID != 0 {
		f.Source = v.name
		f.Handler = ""
	}
	v.findings = append(v.findings, f)
	v.briefs = append(v.briefs, &brief{})
	return v.finding(len(v.findings) - 1)
}

func (v *verdict) finding(i int) finding { return finding{&v.findings[i], v.briefs[i]} }

// addForCaller appends text to the effect of the latest finding, but not to the summary of the incident. Tokens with
// a narrower scope than the caller's read that summary too.
func (v *verdict) addForCaller(text string) {
	if v.forCaller == nil {
		v.forCaller = map[int]string{}
	}
	v.forCaller[len(v.findings)-1] = text
}

// severity returns the severity of the finding that explains the verdict's cause.
func (v *verdict) severity() inbox.Severity {
	if v.State == inbox.HealthFailing {
		return severityError
	}
	return severityWarning
}
