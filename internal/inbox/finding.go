package inbox

import "time"

// Severity says how serious a finding is.
type Severity string

// The severities, most serious first.
const (
	SeverityError   Severity = "error"   // messages are being refused, lost or delayed now
	SeverityWarning Severity = "warning" // messages may be refused, lost or delayed
	SeverityNote    Severity = "note"    // everything works, and the condition may be intentional
)

// Finding describes a problem that an operator should know about, and how to fix it. It contains no secrets and no
// payloads, but its texts may quote a response from a handler or a request from a provider. The console shows
// them too, so they name a setting by its label, and quote no command and no reason's code.
type Finding struct {
	Severity Severity
	Kind     string // a machine-readable code from a small, fixed set
	Source   string // the source's name, if the finding is about a source
	Handler  string // the handler's name, if the finding is about a handler
	Problem  string // one sentence that says what is wrong
	Effect   string // one sentence that states the consequence
	Count    Count  // of what the finding is about; zero if it counts nothing
	Cause    string // a short cause, such as "answered 503", or ""
	Needs    Need   // what a step needs from a person, if the console has a form or a caveat for it
	// Commands fix the problem when run in order. The list is empty if commands alone can't fix it. An uppercase word is
	// a placeholder that the operator must fill in.
	Commands []string
	// Actions are the API requests for the commands that need no input, plus alternatives to those commands.
	Actions []FindingAction
	// OtherCommands aren't steps of the fix. They show more, or are right only under a condition that a person must
	// check.
	OtherCommands []OtherCommand
}

// Need names the input that a finding's steps need, so that no action can do them.
type Need string

// The needs.
const (
	NeedsSecret  Need = "secret"  // the source needs another secret
	NeedsHandler Need = "handler" // the source needs a new handler
	NeedsLookup  Need = "lookup"  // a repair leaves out a message, which a person must look up
)

// OtherCommand is a command with the occasion for it.
type OtherCommand struct {
	Command string
	Purpose string // such as "If the app has failed", without a final colon or period
}

// FindingUnrouted is the kind of finding about messages that reached no handler.
const FindingUnrouted = "messages_unrouted"

// FindingAction is a request to the operators' API that helps to resolve a finding.
type FindingAction struct {
	Body      map[string]any // the JSON request body; nil for none
	Command   string         // the equivalent shell command
	Label     string         // the text of the button in the console
	Method    string
	Operation string // the operationId in openapi.yaml
	Path      string // relative to the API's root
}

// Condition contains the properties of a database, apart from its data, that decide whether inboxd can use it.
type Condition struct {
	At       time.Time
	Role     string // the role that inboxd connects as
	Database string
	Schema   string // the schema that contains inboxd's tables, or will after the first migration

	Standby  bool // the server is a replica
	ReadOnly bool // a setting makes transactions read-only
	Pooled   bool // a connection pooler may run each transaction in a different session

	Autovacuum  bool
	Connections int64 // the connections in use by all clients
	Allowed     int64 // the maximum number of client connections

	Migrated  bool     // inboxd's tables exist
	MayCreate bool     // the role may create tables in the schema
	Foreign   []string // inboxd's tables, views, sequences and functions that are owned by another role
	Owner     string   // the owner of the first object in Foreign

	Timeouts []Timeout // the configured timeouts that cancel statements
	Slots    []Slot    // inactive replication slots that retain more WAL than PostgreSQL is configured for
}

// Timeout is a PostgreSQL setting that cancels operations that exceed a time limit.
type Timeout struct {
	Name  string
	Limit time.Duration
	InURL bool // set in the database URL, which overrides the server's setting
}

// Slot is a replication slot.
type Slot struct {
	Name  string
	Bytes int64 // the amount of WAL that the slot retains
}

// LatestFailure is one of a handler's most recently failed deliveries.
type LatestFailure struct {
	HandlerID int64
	Status    Status // FAILED or MANUAL_REQUIRED
	Error     string
	Cause     FailureCause
	Next      time.Time // the time of the next attempt; far in the future if there is none
	SourceID  int64
	// RefusedAfter is the message's age when the handler first gave this answer, if the answer is one that apps give to
	// a wrong signature. Otherwise it is 0.
	RefusedAfter time.Duration
	// Answers has the distinct causes of the attempts that got a 200, in the sample of deliveries that this one was
	// chosen from.
	Answers []FailureCause
}
