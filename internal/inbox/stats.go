package inbox

import (
	"fmt"
	"time"

	"github.com/inboxd/inboxd/internal/lib/tally"
)

// Stats describes the current state of the inbox. No figure requires a full table scan: each count stops at a limit
// and reports when it did.
type Stats struct {
	At     time.Time     // the database's time
	Window time.Duration // rates and latencies cover this period before At

	Received Rate // messages stored
	Attempts Rate // attempts sent to handlers, whether or not they failed
	Failed   Rate // failed attempts, including expired leases
	Ended    Rate // outcomes recorded

	// Unfinished counts all unfinished deliveries. Backlog counts them by status.
	Unfinished Count
	Backlog    map[Status]Count
	Handlers   []HandlerStats // sorted by name
	Sources    []SourceStats  // enabled sources, sorted by name
	Outboxes   []OutboxState  // sorted by name
	Queues     []QueueState   // sorted by name
	Parking    []ParkingPlace
}

// Rate is how often something happened.
type Rate struct {
	PerMinute float64
	Estimated bool // there were too many rows to count, so the rate comes from counters or from a sample
}

// Count is a number of items that may be capped or estimated.
type Count struct {
	N         int64
	AtLeast   bool // counting stopped at N, so there may be more
	Estimated bool // from PostgreSQL's statistics
}

// Add returns the sum of two counts.
func (c Count) Add(d Count) Count {
	return Count{N: c.N + d.N, AtLeast: c.AtLeast || d.AtLeast, Estimated: c.Estimated || d.Estimated}
}

// HandlerStats describes a handler's backlog, and its performance during Stats.Window.
type HandlerStats struct {
	HandlerID    int64
	Handler      string
	Paused       bool
	Deleted      bool // the remaining deliveries will be discarded soon
	Backlog      map[Status]Count
	OldestDue    time.Time    // when the oldest due delivery became due; zero if none is due
	OldestParked time.Time    // when the oldest parked message was received
	ExpiredLease Count        // deliveries that are still PROCESSING well after their lease expired
	OpenBreaker  *OpenBreaker // nil unless the breaker is open on some instance

	LongFailing      Count  // deliveries that have failed for 27 hours, and are still retried
	LongFailingError string // their most frequent error

	Done      Rate
	Discarded Rate
	Failed    Rate // failed attempts
	// EndToEnd is the time from receipt to successful delivery, excluding replays. Attempt is the duration of successful
	// attempts.
	EndToEnd Percentiles
	Attempt  Percentiles
}

// SourceStats counts a source's requests during TrafficWindow, regardless of Stats.Window, and records when the source
// last accepted a request.
type SourceStats struct {
	SourceID     int64
	Source       string
	Accepted     int64         // stored, or recognized as duplicates
	Refused      int64         // refused for a reason that leads to quarantine
	LastAccepted time.Time     // zero if no request was ever accepted
	LastRefused  time.Time     // the time of the newest quarantined request; zero if there is none
	Quiet        time.Duration // the time since LastAccepted, or since the source was registered
	SilentAfter  time.Duration // see Source.SilentAfter
	Changed      time.Time     // when the source was registered or last changed
	Refusal      *Refusal      // nil if a request was accepted or the source was changed after the refusal

	Received Rate // messages stored within Stats.Window; set only in Stats

	RefusedInARow int // requests quarantined since the last accepted one, counted up to RefusedRun

	Answers tally.Answers // the requests that weren't taken, whether or not they were quarantined
}

// RefusedRun is the number of consecutive refused requests that makes a source failing, however slowly they arrive.
const RefusedRun = 5

// Refusal is the latest request that a source has refused.
type Refusal struct {
	Request int64 // the request's id in the quarantine
	For     string
	At      time.Time
}

// TrafficWindow is how far back a source's requests are counted.
const TrafficWindow = 15 * time.Minute

// Silent reports whether the source has accepted no request for longer than SilentAfter.
func (s *SourceStats) Silent() bool { return s.SilentAfter > 0 && s.Quiet > s.SilentAfter }

// New reports whether no request was accepted since the source was registered or changed.
func (s *SourceStats) New() bool { return s.LastAccepted.Before(s.Changed) }

// RefusedRatio returns the fraction of requests that were refused, from 0 to 1. It is 0 if there were no requests.
func (s *SourceStats) RefusedRatio() float64 {
	return float64(s.Refused) / float64(max(s.Accepted+s.Refused, 1))
}

// Traffic is the number of requests that a source has received since its counts were last saved.
type Traffic struct {
	SourceID          int64
	Accepted, Refused int64
}

// Results counts the attempts for one source and handler, by result, since their counts were last saved.
type Results struct {
	SourceID, HandlerID  int64
	Done, Failed, Parked int64 // Failed counts attempts that will be retried
	// Recent is appended to the handler's Activity.Recent. It covers all sources, and is set in only one of the handler's
	// Results.
	Recent string
	// Unanswered is the handler's Activity.Unanswered after the attempts in Recent.
	Unanswered bool
}

// HistoryDays is the number of days for which the traffic history is kept.
const HistoryDays = 14

// HistoryStep is one interval of the traffic history. Each request and attempt is counted in the interval in which it
// happened.
type HistoryStep struct {
	At                   time.Time // the start of the interval
	Accepted, Refused    int64     // requests
	Done, Failed, Parked int64     // attempts
}

// HistoryFilter selects a part of the traffic history. A SourceID or HandlerID of 0 matches all.
type HistoryFilter struct {
	From, To            time.Time // From is the start of the first interval
	Step                time.Duration
	SourceID, HandlerID int64
	Within              *Reach
}

// Percentiles are latency percentiles of a sample. They are 0 if the sample is empty.
type Percentiles struct {
	Sample        int // the sample size
	P50, P95, P99 time.Duration
}

// The values of ParkingPlace.Place.
const (
	PlaceParked         = "parked"          // deliveries that are MANUAL_REQUIRED
	PlaceBlocked        = "blocked"         // ordering keys whose later deliveries wait for a parked one
	PlacePaused         = "paused"          // deliveries that wait at a paused handler
	PlaceHandlerSecret  = "handler_secret"  // deliveries that can't be signed: a secret is missing or undecryptable
	PlaceHandlerDeleted = "handler_deleted" // deliveries that the leader has not discarded yet
	PlaceLeaseExpired   = "lease_expired"   // expired claims that the leader has not released yet
	PlaceUnrouted       = "unrouted"        // messages that no handler subscribed to
	PlaceQuarantine     = "quarantine"      // a source's refused requests
	PlaceOutboxParked   = "outbox_parked"   // tasks of a service's outbox that are MANUAL_REQUIRED
	PlaceOutboxAway     = "outbox_away"     // an outbox whose database is unusable; its tasks can't be listed
	PlaceQueueHeld      = "queue_held"      // unreadable queue messages; also counted in the quarantine
	PlaceQueueAway      = "queue_away"      // a queue that is not being read
	PlaceSourceDisabled = "source_disabled" // a source that responds with 404 and stores no messages
	PlaceSourceSecret   = "source_secret"   // a source that responds with 503 and stores nothing
)

// ParkingPlace is a place where messages, deliveries or requests stay until an operator or the leader acts.
type ParkingPlace struct {
	Place   string
	Handler string    // the handler's name, if the place belongs to a handler
	Source  string    // the source's name, if the place belongs to a source
	Count   Count     // 0 for a source that refuses requests without storing them
	Oldest  time.Time // the time of the oldest counted item; zero if unknown
}

// System describes the state of the instances and the database.
type System struct {
	At         time.Time
	PostgreSQL string // the server's version
	Durability Durability
	Schema     Schema
	Leader     Leader
	Instances  []Instance
	Tables     []Table
	Reports    []tally.Instance // of the running instances
	Spools     []tally.Spool    // those that instances use, and those that weren't left empty for certain
	// Oldest holds the oldest database snapshot. VACUUM can't remove rows that were deleted after that snapshot. It is
	// nil if no snapshot is held.
	Oldest *Holder
}

// Durability contains the PostgreSQL settings that determine whether committed data survives a crash.
type Durability struct {
	SynchronousCommit string // the value for inboxd's own commits; never "off"
	Fsync             bool
	FullPageWrites    bool
	// Neon is true on Neon, which commits to its own replicated storage. Fsync and FullPageWrites concern only the local
	// disk, which is a cache there.
	Neon bool
}

// Risks describes the settings that could lose acknowledged messages in a crash. inboxd can't override them.
func (d Durability) Risks() []string {
	risks := []string{}
	if d.Neon {
		if d.SynchronousCommit == "local" {
			risks = append(risks, "synchronous_commit is local: commits don't wait for Neon's storage, so a crash can "+
				"lose acknowledged messages; set it to on")
		}
		return risks
	}
	if !d.Fsync {
		risks = append(risks, "fsync is off: a crash of PostgreSQL's machine can lose acknowledged messages or the "+
			"whole database; set it to on")
	}
	if !d.FullPageWrites {
		risks = append(risks, "full_page_writes is off: a crash of PostgreSQL's machine can leave partially written "+
			"pages; set it to on, unless the file system prevents partial page writes")
	}
	return risks
}

// Schema compares the database's schema version with the version that this build expects.
type Schema struct {
	Applied int64 // the latest migration applied to the database
	Known   int64 // the latest migration in this build
}

// Newer returns a warning with instructions if a newer release has migrated the database. Otherwise it returns "".
func (s Schema) Newer() string {
	if s.Applied <= s.Known {
		return ""
	}
	return fmt.Sprintf("a newer release of inboxd has migrated the database to schema %d, and this one knows %d: a "+
		"release is compatible only with the schema of the next release, so upgrade this instance too", s.Applied, s.Known)
}

// Leader identifies the current leader, or the most recent one.
type Leader struct {
	Owner     string // the instance's name; "" if there has never been a leader
	Term      int64
	ExpiresAt time.Time // in the past if there is no current leader
}

// Instance is a running inboxd that is the leader or has claims. Other instances are not visible in the database.
type Instance struct {
	Owner   string
	Leading bool
	Claims  Count
}

// Table describes one of inboxd's tables, which may be partitioned.
type Table struct {
	Name       string
	Rows       Count       // always estimated
	Bytes      int64       // including indexes and TOAST
	Until      time.Time   // the end of the last partition; zero if the table has no partitions
	Partitions []Partition // sorted by time
}

// Partition is one partition of a table. inboxd never creates a default partition. If an administrator has created
// one, its From and To are zero.
type Partition struct {
	Name     string
	Default  bool
	From, To time.Time
	Rows     Count // always estimated
	Bytes    int64
}

// Holder is a session, prepared transaction or replication slot that prevents VACUUM from removing rows.
type Holder struct {
	Kind string        // "session", "prepared transaction" or "replication slot"
	Name string        // the session's application and process id, or the transaction's or slot's name
	Age  int64         // the number of transactions started since its snapshot
	Open time.Duration // how long its transaction has been open; 0 if unknown
	PID  int           // the session's process id; 0 for the other kinds
}

// Horizon describes which dead rows VACUUM can remove.
type Horizon struct {
	Next   int64    // the next transaction id
	Oldest *Holder  // VACUUM can't remove rows deleted after this holder started; nil if there is none
	Dirty  []string // frequently updated tables whose dead or uncounted rows justify a VACUUM
}
