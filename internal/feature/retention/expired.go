package retention

import (
	"encoding/json"
	"errors"
	"time"
)

// The reasons why a day's partition can't be removed yet.
var (
	ErrBusy       = errors.New("the partition is in use by another session")
	ErrUnfinished = errors.New("the partition has too many rows of unfinished deliveries to move them elsewhere")
)

// MessageTable is the partitioned table of the messages.
const MessageTable = "inbox_message"

// ExpiredDay is a daily partition of messages, outcomes or attempts with rows that are past their source's retention.
type ExpiredDay struct {
	Table     string // MessageTable, outcome or attempt
	Partition string
	Day       time.Time // the start of the day, in UTC
	Whole     bool      // the day is past the retention of every source, so the partition can be dropped
	Sources   []int64   // if not Whole, the sources whose rows must be deleted
	Attached  bool      // false once the partition is detached, and queries no longer see it
	Detaching bool      // an instance stopped while it was detaching the partition
	Keep      []int64   // messages that must be kept because they were unfinished when the day was archived
}

// MaxUnfinished is the maximum number of rows of unfinished deliveries that are moved out of a partition before it is
// dropped. A partition with more such rows is kept.
const MaxUnfinished = 10_000

// ArchivedMessage is a message with all the data that an archive stores about it.
type ArchivedMessage struct {
	Source   string          // the source's name
	Row      json.RawMessage // all columns except headers and body, as JSON produced by PostgreSQL
	Headers  []byte
	Body     []byte
	Outcomes json.RawMessage // a JSON array of outcome rows
}

// Sweep is the state of an incremental scan that deletes expired rows from a table.
type Sweep struct {
	Next    int64 // the next table block to scan
	Deleted int64 // the number of rows deleted
	Kept    int64 // expired rows that were kept because they belong to unfinished deliveries
	Done    bool
}

// SweptTable is a table from which a Sweep deletes expired rows.
type SweptTable string

// The tables that grow and are not partitioned.
const (
	SweptKeys   SweptTable = "inbox_key" // also deletes the business keys of the same messages
	SweptAudit  SweptTable = "audit"
	SweptLate   SweptTable = "last_delivered" // used to detect late arrivals
	SweptSent   SweptTable = "sent_body"      // only the bodies of messages that were removed
	SweptLookup SweptTable = "lookup_value"   // only the values of messages that were removed
	SweptStates SweptTable = "latest_state"   // only the states whose messages were removed
	SweptMoves  SweptTable = "job_delivery"
	SweptSkips  SweptTable = "job_skipped"
	SweptJobs   SweptTable = "job" // only jobs with no rows left in the two tables above
)
