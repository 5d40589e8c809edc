package inbox

import (
	"strings"
	"time"
)

// Token is the UUID that identifies a claim. Every write made under the claim must present it.
type Token [16]byte

// Want is a request to claim deliveries of one handler.
type Want struct {
	HandlerID int64
	Free      int           // the maximum number of deliveries to claim
	Bound     time.Time     // skip deliveries whose next_retry_time is earlier; zero means no lower bound
	Lease     time.Duration // how long each claim is valid

	// See Handler. With a TenantRate, Bound doesn't apply.
	TenantRate  float64
	TenantBurst int
}

// Claim is a processor's exclusive right to attempt a delivery until the lease expires.
type Claim struct {
	DeliveryID
	SourceID      int64
	Token         Token
	ClaimSeq      int64 // the fencing number: increases with each claim of the delivery
	ReceivedAt    time.Time
	RetryCount    int
	MaxRetryCount int
	ReplayNo      int       // 0 for the original run, incremented by each replay
	NextRetryTime time.Time // when the delivery became due

	// OrderingKey is the message's ordering key. The handler's later deliveries with the same key wait for this one.
	// It is "" if the handler did not use ordered delivery when the delivery was created. If the provider counts ids
	// for each tenant, the store appends the tenant.
	OrderingKey string

	// LateAfter is the id of a message with a later event time that the handler has already accepted. The processor sets
	// it for handlers that detect late arrivals. Otherwise it is 0.
	LateAfter int64

	// Traceparent identifies the attempt's span, in the format of the W3C header. The processor sets it while tracing is
	// on. Otherwise it is "".
	Traceparent string

	// Installation is the installation's name, which is a part of the webhook-id. It is "" if there is none.
	Installation string

	// Early marks an attempt that Handler.PassRejected adds to the regular ones. It uses up no retry. If ProbeUntil is
	// set, the delivery may be ahead of its turn, and must be released unless it is sent by then, on the database's clock.
	Early      bool
	ProbeUntil time.Time

	// FailingFor is the time from the delivery's first failure to this claim. It is 0 if the delivery hasn't failed.
	FailingFor time.Duration

	// WasExcused is true if attempts have failed, but all were Result.Excused.
	WasExcused bool

	// WasWidespread is true if the latest attempt was rejected with Result.OthersFail.
	WasWidespread bool

	// Behind is how many deliveries waited behind this one in its lane, at least. It is 0 if they weren't counted.
	Behind int

	// Repair marks an automatic repair that 0.5.0 has created. It must not be sent, and its release ends it.
	Repair bool
}

// AttemptRef identifies an attempt among those of one handler.
type AttemptRef struct{ Message, ClaimSeq int64 }

// Place is a position in a handler's deliveries, which are ordered by due time and then by message id.
type Place struct {
	Due     time.Time
	Message int64
}

// Lane identifies the unfinished deliveries that share an ordering key at a handler with ordered delivery. Equal keys
// from different sources are different lanes.
type Lane struct {
	HandlerID   int64
	SourceID    int64
	OrderingKey string
}

// Lane returns the lane of the claimed delivery.
func (c *Claim) Lane() Lane { return Lane{c.Handler, c.SourceID, c.OrderingKey} }

// BlockedKey is a lane whose deliveries are waiting behind a failed delivery.
type BlockedKey struct {
	Lane
	Source        string // the source's name
	Head          int64  // the message whose delivery failed
	ClaimSeq      int64  // of the failed delivery's latest claim
	Status        Status // Failed or ManualRequired
	ReceivedAt    time.Time
	NextRetryTime time.Time // zero unless Status is Failed
	LastError     string
	Waiting       Count // the deliveries waiting behind Head
}

// InOrder is an event's position among the events with the same source and ordering key.
type InOrder struct {
	Key       string
	EventTime time.Time
}

// InOrder returns the position that is used to detect whether the message arrives late at this handler. It returns the
// zero value if the handler ignores late arrivals, or if the message lacks an ordering key or an event time.
func (h *Handler) InOrder(m *Message) InOrder {
	if m == nil || h.Late == "" || h.Late == LateIgnore || m.OrderingKey == "" || m.EventTime.IsZero() {
		return InOrder{}
	}
	return InOrder{Key: m.OrderingKey, EventTime: m.EventTime}
}

// Overtaken explains why a delivery is late.
type Overtaken struct {
	By   int64 // the message with a later event time that was delivered first
	Held bool  // the delivery has already been parked once for being late
}

// Class is the category of a failed attempt. It is used as a metric label, so the set of values is small and fixed.
type Class string

// The failure classes.
const (
	ClassStatus       Class = "status"        // the response status was not 2xx, or check_answer refused a 200
	ClassTimeout      Class = "timeout"       // no response within the handler's timeout
	ClassConnection   Class = "connection"    // the connection failed or was lost, or a firewall sent a challenge
	ClassTLS          Class = "tls"           // the handler's certificate was rejected
	ClassRefused      Class = "refused"       // the egress rules don't allow the address
	ClassRedirect     Class = "redirect"      // a 3xx response; redirects are not followed
	ClassRequest      Class = "request"       // the request could not be built from the handler's URL or transform
	ClassToken        Class = "token"         // the handler's token endpoint returned no token
	ClassLate         Class = "late"          // not sent: the handler is set to park late messages
	ClassFunction     Class = "function"      // an in-process handler function returned an error
	ClassResult       Class = "result"        // the handler reported a failure in the inbox-result header
	ClassUnroutable   Class = "unroutable"    // the broker has no queue, topic or stream for the message
	ClassLeaseExpired Class = "lease_expired" // the processor reported no result before the lease expired
)

// Verdict says what happens to a delivery after an attempt.
type Verdict int

// The verdicts.
const (
	VerdictRelease   Verdict = iota // not sent: release the claim and leave the retry count unchanged
	VerdictDone                     // the handler accepted the message
	VerdictRetry                    // retry after Delay, or park the delivery if no retries are left
	VerdictPermanent                // a retry can't succeed: park the delivery
)

// Result is what a processor reports about one claim.
type Result struct {
	Claim
	Verdict        Verdict
	Class          Class         // "" for VerdictDone and VerdictRelease
	Delay          time.Duration // for VerdictRetry: the time until the next attempt
	ResponseStatus int           // 0 if there was no response
	ResponseBody   []byte        // the first KB of the response; of a success only with Handler.KeepAnswers
	Duration       time.Duration // how long the attempt took
	Ended          time.Time     // when it ended, estimated for the database's clock; zero if that is unknown
	Error          string        // at most 1 KB of UTF-8, without secrets and payload
	Cause          FailureCause  // the facts that Error states
	Uncounted      bool          // for VerdictRetry: don't use up a retry; the handler is at fault, not the message
	Excused        bool          // for VerdictRetry: added slots may be the cause, so the delivery stays untried
	OthersFail     bool          // for VerdictRetry: other keys fail too, and the handler accepts nothing
	InOrder        InOrder       // for VerdictDone: stored to detect late arrivals; zero if those are ignored
	AskedFor       time.Duration // the part of Delay that the handler has asked for, as with Retry-After
	Unreached      bool          // no connection was established, so the handler hasn't seen the message
	Next           *Hold         // for VerdictDone: the store may claim the lane's next delivery; one token for a batch
	SentTo         *Handler      // for VerdictRetry: the handler as the attempt knew it; nil for a worker's report
}

// HandlerDown reports whether the attempt got no answer from the handler's own code, at a time when the handler was
// known to be at fault: its breaker was open, or its queue was unreachable. Other failures are Uncounted too, such as
// a chat's 429, but say nothing about an outage.
func (r *Result) HandlerDown() bool {
	return r.Uncounted && (r.Class == ClassConnection || (r.Class == ClassStatus && r.ResponseStatus >= 502))
}

// Rejected reports whether the handler's own code has refused the message, without asking for time. A status from 502
// up may be a proxy's.
func (r *Result) Rejected() bool {
	return r.Class == ClassFunction ||
		(r.Class == ClassStatus && r.ResponseStatus < 502 && r.ResponseStatus != 408 && r.ResponseStatus != 429)
}

// ValidText replaces invalid UTF-8 and NUL bytes with U+FFFD, so that PostgreSQL accepts the text.
func ValidText(text string) string {
	return strings.ReplaceAll(strings.ToValidUTF8(text, "\uFFFD"), "\x00", "\uFFFD")
}

const maxErrorText = 1024

// ErrorText prepares a text for Result.Error: it applies ValidText and truncates the result to 1 KB.
func ErrorText(text string) string {
	text = ValidText(text)
	if len(text) > maxErrorText {
		text = strings.ToValidUTF8(text[:maxErrorText], "")
	}
	return text
}

// Recorded is the effect of storing a Result.
type Recorded struct {
	Status Status // the delivery's new status; "" if Stale
	// Stale means that the claim had been lost. The delivery was not changed, and the attempt was recorded as stale.
	Stale bool

	Next      *Claim // the next delivery of the lane, if it was claimed under the result's Next
	NoneReady bool   // the result has left nothing to claim in its lane; false if that is unknown

	Spacing time.Duration // unless 0, the lane's next delivery isn't due until this time has passed
}

// Backlog summarizes the deliveries that are waiting for one handler.
type Backlog struct {
	HandlerID int64
	Pending   int           // PENDING or FAILED deliveries, counted up to a limit
	OldestAge time.Duration // how long the oldest due delivery has been due; 0 if none is due
	Parked    int           // MANUAL_REQUIRED deliveries, counted up to a limit
}
