package inbox

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/lib/audience"
)

// EventKind says what happened to a message.
type EventKind string

// The kinds of events.
const (
	EventReceived    EventKind = "received"
	EventQuarantined EventKind = "quarantined" // the request was refused, and verified again later
	EventDifferent   EventKind = "different"   // another request had the same id and a different body
	EventVerified    EventKind = "verified"
	EventStored      EventKind = "stored"
	EventUnrouted    EventKind = "unrouted"   // no handler subscribed when the message arrived
	EventDuplicate   EventKind = "duplicate"  // an earlier message has the same business key
	EventRouted      EventKind = "routed"     // a delivery was created
	EventUndecided   EventKind = "undecided"  // a handler's expression failed, so no delivery was created
	EventReplayed    EventKind = "replayed"   // an operator replayed the delivery
	EventClaimed     EventKind = "claimed"    // the current claim, or the claim that finished the delivery
	EventFailed      EventKind = "failed"     // an attempt failed
	EventStale       EventKind = "stale"      // an attempt was reported after its claim was lost
	EventParked      EventKind = "parked"     // no retries are left, or the failure is permanent
	EventDone        EventKind = "done"       // the handler accepted it, or an operator marked it as done
	EventDiscarded   EventKind = "discarded"  // by an operator, for a newer message, or with its handler
	EventDue         EventKind = "due"        // the next attempt, which may be in the future
	EventActed       EventKind = "acted"      // an operator retried, finished, discarded or replayed the delivery
	EventLeaseEnds   EventKind = "lease_ends" // when the claim expires unless a result is reported
)

// Event is one entry in a message's timeline. Fields that don't apply to the event are zero.
type Event struct {
	At             time.Time
	Kind           EventKind
	Delivery       DeliveryID
	Handler        string // the handler's name
	Detail         string // a human-readable description
	Brief          string // for EventVerified: the event in a few words, with its verb
	ClaimSeq       int64
	ReplayNo       int
	ResponseStatus int
	Duration       time.Duration
	Class          Class
	Owner          string
	ResponseBody   []byte // the first KB
	SentBody       []byte // the start of the body that inboxd built for the attempt; see Handler.BuildsBody
	SentSize       int    // the size of that body
	Actor          Actor  // for EventActed, where Detail is the action
	Job            int64  // for EventActed: the job that acted; 0 for a direct action by an operator
	SupersededBy   int64  // for EventDiscarded: the newer message, if there is one
	Extra          bool   // for EventFailed: see Attempt.Extra
}

// NotRouted explains why a handler has no delivery of a message, based on the handler's current subscription.
type NotRouted struct {
	Handler string
	Reason  string
}

// Timeline lists all known events of a message in chronological order.
type Timeline struct {
	Message   *MessageState
	Events    []Event
	NotRouted []NotRouted
}

// NewTimeline builds a message's timeline from its state, its attempts, outcomes and audit entries (each oldest
// first), and the current snapshot. An outcome with handler id 0 means that the message reached no handler.
func NewTimeline(
	m *MessageState, attempts []AttemptEntry, outcomes []OutcomeEntry, acts []AuditEntry, now *Snapshot,
) *Timeline {
	t := &Timeline{Message: m}
	at := m.ReceivedAt
	received := "at source " + m.Source
	if !m.Erased() {
		received = fmt.Sprintf("%d bytes %s", m.BodySize, received)
	}
	t.add(Event{At: at, Kind: EventReceived, Detail: received})
	for _, act := range acts {
		if reason := act.acceptedFrom(); reason != "" {
			detail := "the request was refused for " + reason
			if reason == DifferentBody {
				detail = fmt.Sprintf("message %d had the same id and a different body or query",
					m.Headers.DifferentFrom())
			}
			t.add(Event{At: at, Kind: EventQuarantined, Detail: detail})
			at = act.At
		}
	}
	// Add operators' actions first. An action and its effect share a transaction, and so a timestamp, and the sort is
	// stable.
	for _, act := range acts {
		t.addAct(act)
	}
	verified, brief := howVerified(m.Headers.SecretID(), now.SourceByID(m.SourceID))
	if host, check := m.Headers.Fetched(); host != "" {
		verified = "fetched from " + host + " with the source's API key, by the gap check " + check
		brief = ""
	}
	t.add(Event{At: at, Kind: EventVerified, Detail: verified, Brief: cmp.Or(brief, "verified "+verified)})
	stored := fmt.Sprintf("as message %d", m.ID)
	if waited, spooled := m.Headers.Spooled(); spooled {
		stored += "; it was spooled, and committed " + waited.String() + " after its arrival"
	}
	if m.Headers.IsDerived() {
		stored += "; the provider sent no id, so the id was derived from the request"
	}
	if from := m.Headers.DifferentFrom(); from != 0 {
		stored += fmt.Sprintf("; its id has a suffix, because message %d had the same id and a different body or query",
			from)
	}
	if remarks := m.Headers.Remarks(); len(remarks) > 0 {
		stored += "; " + strings.Join(remarks, "; ")
	}
	t.add(Event{At: at, Kind: EventStored, Detail: stored})
	for _, failure := range m.Headers.ExpressionFailures() {
		e := Event{
			At: at, Kind: EventUndecided, Delivery: DeliveryID{Message: m.ID, Handler: failure.HandlerID},
			Detail: "the handler's expression failed: " + failure.Reason,
		}
		if h := now.Handler(failure.HandlerID); h != nil {
			e.Handler = h.Name
		}
		t.add(e)
	}
	runs := t.addRuns(m, at, attempts, outcomes)
	for _, o := range outcomes {
		t.addOutcome(o)
	}
	for _, a := range attempts {
		e := Event{
			At: a.FinishedAt, Kind: EventFailed, Delivery: a.DeliveryID, Handler: a.Handler, Detail: a.Error,
			ClaimSeq: a.ClaimSeq, ReplayNo: a.ReplayNo, ResponseStatus: a.ResponseStatus, Duration: a.Duration,
			Class: a.Class, Owner: a.Owner, ResponseBody: a.ResponseBody, Extra: a.Extra,
		}
		if a.Stale {
			e.Kind = EventStale
		}
		t.add(e)
	}
	for _, d := range m.Deliveries {
		t.addLive(d, attempts)
	}
	for _, act := range acts {
		t.addActedOn(act, attempts)
	}
	t.sort()
	answers := Ask(now.Expressions, now.ItemsOf(m.SourceID), now.SourceByID(m.SourceID), &m.Message,
		slices.DeleteFunc(slices.Clone(now.Handlers), func(h *Handler) bool {
			return runs[h.ID] || !h.Selects(m)
		}))
	for _, h := range now.Handlers {
		if !runs[h.ID] {
			t.NotRouted = append(t.NotRouted, NotRouted{Handler: h.Name, Reason: whyNot(m, h, answers)})
		}
	}
	return t
}

// howVerified describes how a message was verified, given the id of the verifying secret and the source's current
// state. brief is "" if the description has no shorter form.
func howVerified(secret string, source *Source) (how, brief string) {
	by := ""
	if secret != "" {
		by = "by the secret with the id " + secret
		if source != nil && !slices.ContainsFunc(source.SecretInfo, func(i SecretInfo) bool { return i.ID == secret }) {
			by += ", which the source no longer has"
		}
	}
	switch {
	case source == nil && secret == "":
		return "the method is unknown because the source was deleted", ""
	case source == nil:
		return by, ""
	case secret != "":
		return by + ", as the provider " + source.Provider + " requires (the source's current provider)", "verified " + by
	case source.Provider == "none":
		const why = "the source's current provider is none"
		return "no verification: " + why, "not verified because " + why
	}
	required := "as the provider " + source.Provider + " requires (the source's current provider)"
	return required + "; the secret was not recorded", ""
}

// acceptedFrom returns the original refusal reason if this entry records a request's acceptance from the quarantine.
// It returns "" for any other entry, and if the message turned out to be a duplicate.
func (a *AuditEntry) acceptedFrom() string {
	var was struct {
		RefusedFor string `json:"refused_for"`
		Duplicate  bool
	}
	if a.Action != QuarantineAccept || json.Unmarshal(a.Before, &was) != nil ||
		json.Unmarshal(a.After, &was) != nil || was.Duplicate {
		return ""
	}
	return was.RefusedFor
}

func (t *Timeline) add(e Event) { t.Events = append(t.Events, e) }

func (t *Timeline) sort() {
	slices.SortStableFunc(t.Events, func(a, b Event) int { return a.At.Compare(b.At) })
}

// AddDifferent adds events for requests that had the message's id but a different body. Each request in kept, which is
// still in quarantine, gets its own event. The rest are summarized in one event.
func (t *Timeline) AddDifferent(ctx context.Context, all DifferentBodies, kept []Quarantined) {
	for _, q := range kept {
		advice := audience.Choose(ctx, fmt.Sprintf("the quarantine has it as request %d", q.ID),
			fmt.Sprintf("to deliver it, run `inboxd quarantine verify %d`", q.ID))
		detail := fmt.Sprintf("a request of %d bytes had this id and a different body or query; %s", q.BodySize, advice)
		t.add(Event{At: q.ReceivedAt, Kind: EventDifferent, Detail: detail})
	}
	if others := all.Count - len(kept); others > 0 {
		detail := "a request with this id had a different body or query"
		if others > 1 {
			detail = fmt.Sprintf("%d requests with this id had different bodies or queries; this was the latest", others)
		}
		if all.Stored != 0 {
			detail += fmt.Sprintf("; it was stored as message %d", all.Stored)
		} else {
			detail += "; it is no longer in the quarantine"
		}
		t.add(Event{At: all.LatestAt, Kind: EventDifferent, Detail: detail})
	}
	t.sort()
}

// addRuns adds an event for the start of each run of each delivery: either the initial routing or a replay. It returns
// the set of handlers that had a run.
func (t *Timeline) addRuns(
	m *MessageState, stored time.Time, attempts []AttemptEntry, outcomes []OutcomeEntry,
) map[int64]bool {
	type run struct {
		id DeliveryID
		no int
	}
	begun := map[run]Event{}
	handlers := map[int64]bool{}
	see := func(id DeliveryID, handler string, no int, by time.Time) {
		if id.Handler == 0 {
			return
		}
		handlers[id.Handler] = true
		r := run{id, no}
		if e, ok := begun[r]; !ok || (!by.IsZero() && by.Before(e.At)) {
			begun[r] = Event{
				At: by, Kind: EventReplayed, Delivery: id, Handler: handler,
				ReplayNo: no, Detail: "at this time or shortly before",
			}
		}
	}
	for _, a := range attempts {
		see(a.DeliveryID, a.Handler, a.ReplayNo, a.FinishedAt.Add(-a.Duration))
	}
	for _, o := range outcomes {
		by := o.FinishedAt
		if !o.ClaimedAt.IsZero() {
			by = o.ClaimedAt
		}
		see(o.DeliveryID, o.Handler, o.ReplayNo, by)
	}
	for _, d := range m.Deliveries {
		if d.Status.Finished() {
			continue // already covered by its outcome
		}
		by := d.NextRetryTime // zero if parked; its attempts then provide the time
		if !d.ClaimedAt.IsZero() {
			by = d.ClaimedAt
		}
		see(d.DeliveryID, d.Handler, d.ReplayNo, by)
	}
	for _, r := range slices.SortedFunc(maps.Keys(begun), func(a, b run) int {
		return cmp.Or(cmp.Compare(a.id.Handler, b.id.Handler), cmp.Compare(a.no, b.no))
	}) {
		e := begun[r]
		if e.At.IsZero() {
			e.At = m.ReceivedAt
		}
		if r.no == 0 {
			e.At = stored
			e.Kind = EventRouted
			e.Detail = "the handler was subscribed when the message arrived"
		}
		t.add(e)
	}
	return handlers
}

func (t *Timeline) addOutcome(o OutcomeEntry) {
	e := Event{
		At: o.FinishedAt, Delivery: o.DeliveryID, Handler: o.Handler, Detail: o.LastError, ClaimSeq: o.ClaimSeq,
		ReplayNo: o.ReplayNo, ResponseStatus: o.ResponseStatus, Duration: o.Duration,
	}
	switch o.Result {
	case Unrouted:
		e.Kind = EventUnrouted
		e.Detail = "no handler was subscribed when the message arrived"
	case Duplicate:
		e.Kind = EventDuplicate
		e.Detail = fmt.Sprintf("message %d has the same business key", o.DupOf)
	case Done:
		e.Kind = EventDone
		if o.LateAfter != 0 {
			e.Detail = fmt.Sprintf("late: message %d has a later event time and was delivered first", o.LateAfter)
		}
	default:
		e.Kind = EventDiscarded
		e.SupersededBy = o.SupersededBy
		if o.SupersededBy != 0 {
			e.Detail = fmt.Sprintf("superseded by message %d", o.SupersededBy)
		}
	}
	if !o.ClaimedAt.IsZero() {
		claimed := e
		claimed.At = o.ClaimedAt
		claimed.Kind = EventClaimed
		claimed.Detail = ""
		claimed.ResponseStatus = 0
		claimed.Duration = 0
		t.add(claimed)
	}
	e.ResponseBody = []byte(o.ResponseBody)
	t.add(e)
}

func (t *Timeline) addAct(a AuditEntry) {
	e := Event{At: a.At, Kind: EventActed, Detail: string(a.Action), Actor: a.Actor, Job: a.Job}
	if a.HandlerID != 0 {
		e.Delivery = DeliveryID{Message: a.Message, Handler: a.HandlerID}
		e.Handler = t.handler(a.HandlerID)
	}
	t.add(e)
}

// handler returns the name of the handler with this id, or "" if the message has no delivery to it.
func (t *Timeline) handler(id int64) string {
	for _, d := range t.Message.Deliveries {
		if d.DeliveryID.Handler == id {
			return d.Handler
		}
	}
	return ""
}

// addActedOn adds an EventParked if the operator acted on a parked delivery. After the action, only the audit entry
// shows that the delivery was parked.
func (t *Timeline) addActedOn(a AuditEntry, attempts []AttemptEntry) {
	var was struct {
		Status    Status `json:"status"`
		ClaimSeq  int64  `json:"claim_seq"`
		LastError string `json:"last_error"`
	}
	if a.HandlerID == 0 || json.Unmarshal(a.Before, &was) != nil || was.Status != ManualRequired {
		return
	}
	t.addParked(Event{
		Delivery: DeliveryID{Message: a.Message, Handler: a.HandlerID}, Handler: t.handler(a.HandlerID),
		Detail: was.LastError, ClaimSeq: was.ClaimSeq,
	}, attempts)
}

// addParked adds an EventParked at the end of the attempt that caused the parking.
func (t *Timeline) addParked(e Event, attempts []AttemptEntry) {
	e.At = t.Message.ReceivedAt
	e.Kind = EventParked
	for _, a := range attempts {
		if a.DeliveryID == e.Delivery && a.ClaimSeq == e.ClaimSeq && !a.Stale {
			e.At = a.FinishedAt
			e.ReplayNo = a.ReplayNo
		}
	}
	t.add(e)
}

// addLive adds the events for the current state of an unfinished delivery.
func (t *Timeline) addLive(d DeliveryState, attempts []AttemptEntry) {
	e := Event{Delivery: d.DeliveryID, Handler: d.Handler, ClaimSeq: d.ClaimSeq, ReplayNo: d.ReplayNo}
	switch d.Status {
	case Processing:
		e.At = d.ClaimedAt
		e.Kind = EventClaimed
		e.Owner = d.Owner
		t.add(e)
		e.At = d.LeaseUntil
		e.Kind = EventLeaseEnds
	case ManualRequired:
		e.Detail = d.LastError
		t.addParked(e, attempts)
		return
	case Pending, Failed:
		e.At = d.NextRetryTime
		e.Kind = EventDue
		e.Detail = fmt.Sprintf("retry %d of %d", d.RetryCount, d.MaxRetryCount)
		if d.RetryCount == 0 {
			e.Detail = "the first attempt"
		}
	default:
		return
	}
	t.add(e)
}

// whyNot explains why a handler has no delivery of the message.
func whyNot(m *MessageState, h *Handler, answers map[int64]Answer) string {
	if m.Erased() && h.Selects(m) {
		return "the handler subscribes to the source and the type, but the message was erased"
	}
	if reason := h.Declines(m, answers[h.ID]); reason != "" {
		return reason
	}
	switch {
	case m.DupOf != 0:
		return fmt.Sprintf("the handler subscribes, but the message is a duplicate of message %d", m.DupOf)
	case h.CreatedAt.After(m.ReceivedAt):
		return "the handler subscribes, but was registered after the message arrived"
	case h.UpdatedAt.After(m.ReceivedAt):
		return "the handler subscribes now, but was changed after the message arrived"
	case h.Skipping:
		return "the handler's file no longer lists it, so it skips the messages that a listed handler sends to its URL"
	}
	return "the handler subscribes, but any record of its delivery has expired"
}
