package alert

import (
	"cmp"
	"net/url"
	"strings"
	"time"
)

// Notice is the body of a notice.
type Notice struct {
	ID      string    `json:"id"`
	Type    string    `json:"type"`
	At      time.Time `json:"at"`
	Text    string    `json:"text"`
	Handler string    `json:"handler"`
	Host    string    `json:"host"` // of the handler
	Source  string    `json:"source"`

	Severity    string `json:"severity"`     // only in the notices about an incident
	NeedsAction bool   `json:"needs_action"` // the closed incident has left something for a person
	Discarded   int64  `json:"discarded"`    // the deliveries that were discarded with the incident's handler
	Deleted     string `json:"deleted"`      // stands for the name in a link, if the handler or source was deleted
}

// TypeTest is the type of the notice that a ping sends.
const TypeTest = "inboxd.ping"

// Instances send their own notices while the database can't store any, or is held as a copy.
const (
	DatabaseIncident = "database" // the subject in their ids
	HoldIncident     = "hold-"    // the start of that subject for a held database
)

// The types of the notices about an incident.
const (
	incidentOpened  = "incident.opened"
	incidentUpdated = "incident.updated"
	incidentClosed  = "incident.closed"
)

// The severities have PagerDuty's names, except for resolved.
const (
	critical = "critical" // messages aren't getting through
	failure  = "error"    // some messages wait for an operator, or are lost
	warning  = "warning"
	info     = "info"
	resolved = "resolved" // the notice is a recovery
)

// kind describes a type of notice.
type kind struct {
	title    string // NAME stands for the handler or source
	severity string
	page     string // the console's page, if it isn't that of the handler or source
}

var kinds = map[string]kind{
	"delivery.parked":    {"Deliveries to NAME are parked", failure, "/parked?handler=NAME"},
	"gap.found":          {"Events of NAME never arrived", warning, ""},
	"partition.missing":  {"Partitions were missing", warning, "/system"},
	"snapshot.held":      {"Dead rows can't be removed", warning, "/system"},
	"database.recovered": {"The database had a failover, crash or restore", warning, "/system"},
	TypeTest:             {"Test of the handler NAME", info, ""},

	// Only 0.5.0 and earlier releases store these. Without its entry, a recovery would page.
	"handler.failing":   {"Handler NAME is failing", critical, ""},
	"handler.paused":    {"Handler NAME was paused", critical, ""},
	"handler.recovered": {"Handler NAME has recovered", resolved, ""},
	"handler.repaired":  {"Handler NAME has got a newest state again", info, ""},
	"breaker.opened":    {"The breaker of NAME is open", warning, ""},
	"breaker.closed":    {"The breaker of NAME is closed", resolved, ""},
	"source.stalled":    {"Source NAME is stalled", critical, ""},
	"source.refusing":   {"Source NAME refuses requests", critical, "/quarantine?source=NAME"},
	"source.unrouted":   {"Messages of NAME reach no handler", warning, ""},
	"source.recovered":  {"Source NAME has recovered", resolved, ""},
	"source.silent":     {"Source NAME is silent", failure, ""},
	"gap.failed":        {"The gap check of NAME can't run", failure, ""},
	"outbox.parked":     {"Events in the outbox of NAME are parked", failure, ""},
	"queue.waiting":     {"Messages in the queue of NAME aren't stored", critical, ""},
	"queue.held":        {"The queue of NAME has unreadable messages", failure, "/quarantine?held=true&source=NAME"},
	"queue.skipped":     {"The queue of NAME removed unread messages", failure, ""},
}

// Knows reports whether a type of notice has its own title and severity.
func Knows(noticeType string) bool { return kinds[noticeType] != kind{} || ownIncident.has(noticeType) }

func (n *Notice) kind() kind {
	if ownIncident.has(n.Type) {
		return n.incidentKind()
	}
	if k, ok := kinds[n.Type]; ok {
		return k
	}
	return kind{title: n.Type + " NAME", severity: warning} // from a newer instance
}

// incidentKind describes a notice about an incident, whose severity and subject don't follow from its type.
func (n *Notice) incidentKind() kind {
	k := kind{title: "Critical", severity: critical} // also if the severity is unknown, so that no page is missed
	switch {
	case n.Type == incidentClosed && n.NeedsAction:
		k = kind{title: "Action needed", severity: warning}
	case n.Type == incidentClosed:
		k = kind{title: "Resolved", severity: resolved}
	case n.Severity == warning:
		k = kind{title: "Warning", severity: warning}
	}
	k.title += ": " + strings.ReplaceAll(n.Type, ".", " ") + " for "
	switch {
	case n.Handler != "":
		k.title += "handler NAME"
		if n.Discarded > 0 {
			k.page = "/messages?handler=NAME&status=DISCARDED"
		}
	case n.Source != "":
		k.title += "source NAME"
	default:
		k.title += "the installation"
		k.page = "/incidents"
	}
	return k
}

// name returns the name of the handler or source that the notice is about, or "".
func (n *Notice) name() string {
	if n.Handler != "" {
		return n.Handler
	}
	return n.Source
}

// maxTitle is below Slack's limit for a header, which is the lowest: 150 characters.
const maxTitle = 140

func (n *Notice) title() string {
	name := n.name()
	if n.Host != "" {
		name += " (" + n.Host + ")"
	}
	return fit("inboxd: "+strings.ReplaceAll(n.kind().title, "NAME", name), maxTitle, nil)
}

// link returns the URL of the console's page for a notice, or "" if the console's URL is unknown.
func (d *Delivery) link(n *Notice) string {
	page := n.kind().page
	switch {
	case d.Console == "":
		return ""
	case page != "":
	case n.Handler != "":
		page = "/handlers/NAME"
	case n.Source != "":
		page = "/sources/NAME"
	default:
		page = "/"
	}
	subject := cmp.Or(n.Deleted, n.name())
	return linkEscaper.Replace(d.Console + strings.ReplaceAll(page, "NAME", url.QueryEscape(subject)))
}

// linkEscaper encodes the characters that would end a link in Slack's or Discord's markup.
var linkEscaper = strings.NewReplacer("(", "%28", ")", "%29", "<", "%3C", ">", "%3E", "|", "%7C", " ", "%20")
