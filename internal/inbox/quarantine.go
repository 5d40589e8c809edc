package inbox

import (
	"time"
)

// Quarantined is a refused request that is stored for a limited time. An operator can inspect it, fix the source, and
// verify it again. An acknowledged request is also quarantined if it has the id of a stored message but a different
// body.
type Quarantined struct {
	ID         int64 // also the id that its first message gets if the request is accepted later
	SourceID   int64
	Source     string // the source's name
	ReceivedAt time.Time
	RefusedFor string // the reason, as in the label of inboxd_requests_rejected_total
	Client     string // the client's address
	Method     string
	Query      string  // with values masked
	Headers    Headers // masked; their remarks describe problems with the body or id; lists have only the remarks
	Body       []byte  // set only when a single request is read
	BodySize   int

	SourceDeleted bool // set when the request is read

	// Differences lists the request's messages whose ids already exist, if RefusedFor is DifferentBody. In lists, only
	// From is set.
	Differences []Difference

	// Head contains the original path, query and headers, which are needed to verify the request again. It is stored
	// encrypted. It is nil if it could not be encrypted or can't be decrypted.
	Head []byte
	// Items is the apparent number of messages in the request, at least 1. That many message ids are reserved.
	Items int
	// Held means that this is the only copy, because the sender will not send it again. It is kept until an operator
	// accepts or deletes it.
	Held bool
	// Position is a held message's position in its queue, used to store a redelivered message only once. It is "" if the
	// position is unknown. For a request to a disabled source, it is a hash that its retries share.
	Position string
	// Waited is the age of the request when it is passed to the store. The store subtracts it from the database's time to
	// compute ReceivedAt.
	Waited time.Duration
}

// Repeated is the quarantine reason of an authentic request with a {fresh} id, if an equal one was accepted in its
// place. It is probably the sender's retry of that one.
const Repeated = "repeated"

// QuarantineLimits limits the size of the quarantine. When a limit is exceeded, the oldest requests of the most
// frequent reasons are deleted. The limits don't apply to held requests, or to those with the reason DifferentBody.
type QuarantineLimits struct {
	Count int           // requests per source; 0 disables the quarantine
	Bytes int64         // the total size of their bodies and headers
	Age   time.Duration // the maximum time since a request was received
}

// QuarantineFilter selects quarantined requests. Fields with zero values don't filter.
type QuarantineFilter struct {
	IDs        []int64
	SourceID   int64
	RefusedFor string
	Held       bool      // only requests with Quarantined.Held set
	From, To   time.Time // the time of receipt: From is inclusive, To is exclusive
	Within     *Reach

	// Refused omits the requests with the reason DifferentBody, whose number has no limit.
	Refused bool
	// OrRepeated lets the reason Repeated match RefusedFor too.
	OrRepeated bool
}

// Verification is the result of verifying a quarantined request again.
type Verification struct {
	Quarantined
	// Refused is the reason why the request is still refused. If it is "", the request is now valid and has left the
	// quarantine, except in a dry run. DifferentBody and Repeated mean that the request is authentic, but stays in
	// quarantine until an operator selects it by its id or by that reason.
	Refused string
	// RefusedDetail describes the current problem with the body or the id. It is "" if Refused needs no detail.
	RefusedDetail string
	Stored        []Stored // the request's messages; empty in a dry run
}

// RefusalReason counts the quarantined requests of one source that have the same reason.
type RefusalReason struct {
	SourceID       int64
	Source         string
	RefusedFor     string
	Held           bool
	Count          Count
	Oldest, Newest time.Time // the range of receipt times of the counted requests
	Latest         int64     // the id of the newest request
}

// Tested is the result of sending a test event.
type Tested struct {
	Status     int      // the HTTP status that the provider would have received
	Body       []byte   // the first KB of the response body
	Messages   []string // the public ids of the resulting messages
	Duplicate  bool
	RefusedFor string   // "" if the event was accepted
	Remarks    []string // why a message's id, type, key or time differs from the value in the event
}
