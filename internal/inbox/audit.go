package inbox

import (
	"encoding/json"
	"time"
)

// Actor identifies who makes a change, and why. Every change to a source, handler, token or delivery requires an
// Actor, which is recorded in the audit log.
type Actor struct {
	Name    string // the token's name, or the program's name if no token was used
	TokenID int64  // 0 if no token was used
	Reason  string // the reason that the operator gave; may be empty
	Note    string // extra information for readers of the audit log; may be empty
	Within  *Reach // the sources and handlers that the actor may act on; nil for all
}

// AuditEntry records one change made by an actor. It is written in the same transaction as the change.
type AuditEntry struct {
	ID     int64
	At     time.Time
	Actor  Actor
	Action Action
	// Object is the name of a source, handler or token, or the id of a delivery or job.
	Object string
	// SourceID, HandlerID and Message identify what the change affects. Each is 0 if it doesn't apply.
	SourceID  int64
	HandlerID int64
	Message   int64
	Job       int64 // the job that made the change, or that was changed
	// Before and After are the old and new values as JSON objects, with secrets masked. Each is nil if there is no such
	// value, as before a creation.
	Before json.RawMessage
	After  json.RawMessage
}

// Action is the kind of change that an audit entry records.
type Action string

// The audited actions.
const (
	SourceCreate        Action = "source.create"
	SourceChange        Action = "source.change"
	SourceDelete        Action = "source.delete"
	SourceTest          Action = "source.test" // an operator sent a test event to the source
	SourceSecretAdd     Action = "source.secret.add"
	SourceSecretRotate  Action = "source.secret.rotate"
	SourceSecretRetire  Action = "source.secret.retire"
	HandlerCreate       Action = "handler.create"
	HandlerChange       Action = "handler.change"
	HandlerDelete       Action = "handler.delete"
	HandlerSecretRotate Action = "handler.secret.rotate"
	HandlerSecretRetire Action = "handler.secret.retire"
	TokenCreate         Action = "token.create"
	TokenRevoke         Action = "token.revoke"
	PersonSignIn        Action = "person.sign_in" // through an OpenID provider
	SecretsRekey        Action = "secrets.rekey"
	DeliveryRetry       Action = "delivery.retry"
	DeliveryDone        Action = "delivery.done"
	DeliveryDiscard     Action = "delivery.discard"
	DeliveryReplay      Action = "delivery.replay"
	JobCreate           Action = "job.create"
	JobCancel           Action = "job.cancel"
	QuarantineAccept    Action = "quarantine.accept" // a request was verified again and stored
	QuarantineDelete    Action = "quarantine.delete"
	TaskRetry           Action = "task.retry" // a task in a service's outbox
	TaskDiscard         Action = "task.discard"
)

// AuditFilter selects audit entries. Fields with zero values don't filter.
type AuditFilter struct {
	Actor   string // the actor's exact name
	Action  Action
	Object  string
	Message int64
	Job     int64
	From    time.Time // inclusive
	To      time.Time // exclusive
	// Within limits the entries to certain sources and handlers. It also excludes entries that belong to neither a source
	// nor a handler, such as changes to tokens.
	Within *Reach
}

// AuditPage is one page of the audit log, newest entry first. Next is the id to continue after, or 0 on the last page.
type AuditPage struct {
	Items []AuditEntry
	Next  int64
}
