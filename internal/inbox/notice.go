package inbox

import (
	"strings"
	"time"
)

// OwnSource is the name of the built-in source through which inboxd sends notices to operators. A handler receives the
// notices only if it names this source explicitly: "*" matches only registered sources.
const OwnSource = "inboxd"

// NoticeType is the type of a message of OwnSource.
type NoticeType string

// The notice types.
const (
	NoticeParked           NoticeType = "delivery.parked" // deliveries became MANUAL_REQUIRED
	NoticeBreakerOpened    NoticeType = "breaker.opened"
	NoticeBreakerClosed    NoticeType = "breaker.closed"
	NoticeSourceSilent     NoticeType = "source.silent"
	NoticeSourceRefusing   NoticeType = "source.refusing" // no request accepted since the source was created or changed
	NoticePartitionMissing NoticeType = "partition.missing"
	NoticeSnapshotHeld     NoticeType = "snapshot.held"
	NoticeOutboxParked     NoticeType = "outbox.parked" // tasks of a service's outbox are MANUAL_REQUIRED
	NoticeQueueWaiting     NoticeType = "queue.waiting" // messages from a source's queue are not being stored
	NoticeQueueHeld        NoticeType = "queue.held"    // unreadable queue messages are in quarantine
	NoticeQueueSkipped     NoticeType = "queue.skipped" // the queue removed messages before they were read

	// Changes of health.
	NoticeHandlerFailing   NoticeType = "handler.failing"
	NoticeHandlerRecovered NoticeType = "handler.recovered"
	NoticeSourceStalled    NoticeType = "source.stalled"  // the source's health is failing or unknown
	NoticeSourceUnrouted   NoticeType = "source.unrouted" // messages reached no handler
	NoticeSourceRecovered  NoticeType = "source.recovered"

	NoticeDatabaseRecovered NoticeType = "database.recovered" // after a failover, a crash or a restore

	// Only handlers with Incidents get these types. The id of such a notice is TYPE/INCIDENT/SEQUENCE.
	NoticeIncidentOpened  NoticeType = "incident.opened"
	NoticeIncidentUpdated NoticeType = "incident.updated" // its severity changed, it grew worse or it has lasted long
	NoticeIncidentClosed  NoticeType = "incident.closed"
)

// Admits reports whether the handler's setting Incidents allows a message. It restricts only notices. Unlike the rest
// of a subscription, it also applies to a replay that names the handler.
func (h *Handler) Admits(source, messageType string) bool {
	if source != OwnSource {
		return true
	}
	switch NoticeType(messageType) {
	case NoticeDatabaseRecovered, NoticePartitionMissing, NoticeSnapshotHeld:
		return true // events that open no incident
	}
	return h.Incidents == strings.HasPrefix(messageType, "incident.")
}

// Notice is the body of a message of OwnSource.
type Notice struct {
	// ID is used as the message's id, so a repeated notice (for example, from the next leader) is a duplicate. It starts
	// with the type and identifies the event, its subject and its time. It has at most 512 bytes.
	ID         string     `json:"id"`
	Type       NoticeType `json:"type"`
	At         time.Time  `json:"at"`   // set by the database; the sender leaves it zero
	Text       string     `json:"text"` // a readable sentence; chat services display "text"
	Handler    string     `json:"handler,omitempty"`
	Host       string     `json:"host,omitempty"` // of the handler's HTTP URL; the sender leaves it empty
	Source     string     `json:"source,omitempty"`
	Deliveries []string   `json:"deliveries,omitempty"` // at most 100 public delivery ids

	// Only notices about an incident have these fields. Handler or Source names the incident's subject. If both are
	// empty, the subject is the whole installation.
	Incident string `json:"incident,omitempty"` // the incident's id
	Severity string `json:"severity,omitempty"` // "critical" or "warning"

	// NeedsAction is true in a NoticeIncidentClosed if the incident has left something that waits for a person. Text
	// says what.
	NeedsAction bool `json:"needs_action,omitempty"`

	// Discarded is the number of deliveries that were discarded because the incident's handler was deleted.
	Discarded int64 `json:"discarded,omitempty"`

	// Deleted is the Reference of the incident's source or handler, if that was deleted.
	Deleted string `json:"deleted,omitempty"`
}
