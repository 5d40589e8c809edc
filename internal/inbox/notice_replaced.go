package inbox

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"
)

// replacedTypes are the notices of 0.5.0 whose problems are incidents now. Stored handlers and users' files still
// select them, and would get no alerts. So they get incidents instead. That is decided when a notice is routed, because
// a file would undo a change of the stored handler, and a rollback needs it unchanged.
var replacedTypes = []NoticeType{
	"handler.failing", "handler.recovered", "breaker.opened", "breaker.closed", "source.stalled", "source.unrouted",
	"source.recovered", "source.silent", "source.refusing", "outbox.parked", "queue.waiting", "queue.held",
	"queue.skipped", "gap.failed", "database.failing", "database.repaired", "database.held", "database.lifted",
	NoticeGapFound, // it also reported the events that are still missing
}

var (
	dottedLiteral = regexp.MustCompile(`["']([a-z]+\.[a-z]*|\.[a-z]+)["']`)
	parkedWords   = regexp.MustCompile(`parked|delivery\.|deliveries`)
	readsText     = regexp.MustCompile(`body\.\??text\b|body\[\??["']text`)
)

// takesType is HasType for a message of a source. It adds the incidents that a handler gets instead of other types.
func (h *Handler) takesType(source, messageType string) bool {
	return h.HasType(messageType) || (isIncidentNotice(source, messageType) && h.hasOutdatedTypes())
}

// hasOutdatedTypes reports whether the handler's types omit incidents, and match a replaced notice or none at all.
func (h *Handler) hasOutdatedTypes() bool {
	has := func(t NoticeType) bool { return h.HasType(string(t)) }
	if has(NoticeIncidentOpened) {
		return false
	}
	return slices.ContainsFunc(replacedTypes, has) || !slices.ContainsFunc(noticeTypes, has)
}

// otherNotice is a type that no expression was written for.
const otherNotice = "other.notice"

// answerToNotice corrects an expression's answer to a notice. It tries the notice under other types to learn which of
// them the expression selects. Its other conditions still apply, such as one on the handler's name.
func (h *Handler) answerToNotice(e Expressions, source *Source, m *Message, answer Answer) Answer {
	var n Notice
	if json.Unmarshal(m.Body, &n) != nil { // the body was erased
		return answer
	}
	acceptsAs := func(t NoticeType) bool {
		return e.Evaluate(n.as(t, m), source, []string{h.Expression})[0].Yes
	}

	switch {
	case answer.Yes && n.Type == NoticeParked && !h.typesNameParked():
		return Answer{Yes: !acceptsAs(otherNotice)}
	case answer.Yes || !isIncidentNotice(OwnSource, m.MessageType):
		return answer
	case acceptsAs(NoticeIncidentOpened) || acceptsAs(otherNotice): // it leaves this notice out on purpose
		return answer
	case slices.ContainsFunc(replacedTypes, acceptsAs):
		return Answer{Yes: true}
	}
	return answer
}

// as returns the message that the notice would be with another type, without the fields that this type lacks.
func (n Notice) as(t NoticeType, m *Message) *Message {
	n.ID = string(t) + strings.TrimPrefix(n.ID, string(n.Type))
	n.Type = t
	n.Deliveries = nil
	if !isIncidentNotice(OwnSource, string(t)) {
		n.Incident = ""
		n.Severity = ""
		n.NeedsAction = false
	}

	other := *m
	other.MessageID = n.ID
	other.MessageType = string(t)
	other.Body, _ = json.Marshal(n) // it was just decoded
	return &other
}

// namesReplacedType reports whether an expression or a transform that doesn't know incidents quotes a replaced type, or
// a part of one such as "handler.".
func namesReplacedType(code string) bool {
	isReplaced := func(literal []string) bool {
		has := func(t NoticeType) bool { return strings.Contains(string(t), literal[1]) }
		return slices.ContainsFunc(replacedTypes, has) && !has(NoticeIncidentOpened) && !has(NoticeIncidentClosed)
	}
	return !strings.Contains(code, "incident.opened") && !strings.Contains(code, `"incident."`) &&
		slices.ContainsFunc(dottedLiteral.FindAllStringSubmatch(code, -1), isReplaced)
}

// OutdatedSetting returns the setting of a handler of notices that was written for the replaced types: "transform",
// "types" or "expression". It returns "" if there is none.
func (h *Handler) OutdatedSetting() string {
	switch {
	case !h.GetsIncidents():
		return ""
	case namesReplacedType(h.Transform):
		return "transform"
	case h.hasOutdatedTypes():
		return "types"
	case namesReplacedType(h.Expression):
		return "expression"
	}
	return ""
}

// OutdatedWarnings describes the handler's OutdatedSetting, if it has one.
func (h *Handler) OutdatedWarnings() []string {
	setting := h.OutdatedSetting()
	if setting == "" && h.GetsIncidents() && readsText.MatchString(h.Expression) {
		return []string{"The expression of the handler " + h.Name + " reads a notice's text, which changes between " +
			"releases, so it may miss alerts. Use the fields type, handler, source and severity instead."}
	}
	if setting == "" {
		return nil
	}
	return []string{"The handler " + h.Name + " gets incident.opened, incident.updated and incident.closed, which " +
		"have replaced notices such as handler.failing. Name those in its " + setting + "."}
}

// IncidentsColumn returns the value of the column incidents. Only 0.5.0 reads it, and sends a handler either incidents
// or the replaced notices. So the value must suit the subscription, or a rollback leaves the handler without alerts.
func (h *Handler) IncidentsColumn() bool {
	namesIncidents := h.HasType(string(NoticeIncidentOpened)) || h.HasType(string(NoticeIncidentClosed))
	wantsOnlyParked := parkedWords.MatchString(h.Expression) && !strings.Contains(h.Expression, "incident")
	return h.SubscribesTo(OwnSource) && namesIncidents && !wantsOnlyParked && h.OutdatedSetting() == ""
}
