package inbox

import (
	"slices"
	"strconv"
	"strings"
	"time"
)

// Filter selects the messages or deliveries of a list. Fields with zero values don't filter.
type Filter struct {
	// Status is the message's status. If deliveries are listed or HandlerID is set, it is the delivery's status.
	Status      Status
	Also        []Status `json:",omitempty"` // more statuses to match; a job has unfinished ones, or DISCARDED
	SourceID    int64
	HandlerID   int64
	MessageType string // a type or a glob; see Match
	MessageID   string
	BizKey      string
	OrderingKey string
	From, To    time.Time // the time of receipt: From is inclusive, To is exclusive
	// Only these messages.
	Messages    []int64 `json:",omitempty"`
	Within      *Reach
	OldestFirst bool `json:",omitempty"` // set for all jobs except those created by older builds

	// ErrorClass and ResponseStatus apply to deliveries only. A single failed attempt of the delivery must match both. No
	// failed attempt has a status below 300, so such a ResponseStatus is compared with the response that finished the
	// delivery.
	ErrorClass     Class
	ResponseStatus int
	// AnyAttempt compares ResponseStatus with every response, also those before a replay. Jobs never set it, or a
	// repeated replay would select what the first one has repaired.
	AnyAttempt bool `json:"-"`

	// LastClass and LastResponseStatus match the latest attempt of a FAILED or MANUAL_REQUIRED delivery. Use NoAnswer as
	// the status to match attempts that got no response.
	LastClass          Class `json:",omitempty"`
	LastResponseStatus int   `json:",omitempty"`

	// Missed is used instead of Status in a replay to one handler. It selects the messages that the handler subscribes to
	// but has never had a delivery of. The status DISCARDED narrows it to those that were discarded at a deleted handler.
	Missed bool `json:",omitempty"`

	// Job selects the deliveries that the job with this id has changed. With Skipped, it selects the deliveries that the
	// job matched but skipped.
	Job     int64 `json:"-"`
	Skipped bool  `json:"-"`

	// DeliveredFrom (inclusive) and DeliveredTo (exclusive) select deliveries that the handler accepted in that time, and
	// their messages. Only the latest run of a replayed delivery counts.
	DeliveredFrom, DeliveredTo time.Time `json:",omitzero"`

	NoNotices bool `json:",omitempty"` // omit the messages of OwnSource

	Except []int64 `json:",omitempty"` // omit these messages

	Tenant string `json:",omitempty"` // see Message.Tenant

	// Key selects the messages that a lookup finds, with the keys as JoinKeys returns them. It can be personal data, so
	// jobs store it with their search.
	Key string `json:"-"`
}

// JoinKeys returns a Filter's Key. Each line has a key in quotes, because a key may have line breaks or be binary.
func JoinKeys(keys []string) string {
	lines := make([]string, len(keys))
	for i, key := range keys {
		lines[i] = strconv.Quote(key)
	}
	return strings.Join(lines, "\n")
}

// Keys returns the keys in Key. A message must have one of them.
func (f *Filter) Keys() (keys []string) {
	for line := range strings.SplitSeq(f.Key, "\n") {
		if key, err := strconv.Unquote(line); err == nil {
			keys = append(keys, key)
		}
	}
	return keys
}

// KeyTexts returns the filter's id and keys as a payload would contain them.
func (f *Filter) KeyTexts() (texts []string) {
	for _, key := range append(f.Keys(), f.MessageID, f.BizKey, f.OrderingKey) {
		if key != "" {
			texts = append(texts, strings.TrimPrefix(strings.TrimSpace(key), "#"))
		}
	}
	return texts
}

// HasStatus reports whether the filter matches status s.
func (f *Filter) HasStatus(s Status) bool {
	return f.Status == "" || f.Status == s || slices.Contains(f.Also, s)
}

// LeastFailed is the lowest HTTP response status that always means a failed attempt.
const LeastFailed = 300

// Wants reports whether a message matches the filter's status, handler and time of delivery. m must include all of its
// deliveries, except those that Job and AnyAttempt exclude.
func (f *Filter) Wants(m *MessageState) bool {
	if f.HandlerID != 0 || f.Job != 0 || f.AnyAttempt {
		return slices.ContainsFunc(m.Deliveries, f.WantsDelivery)
	}
	return (f.HasStatus(m.Status) || (m.Status == Done && m.Discarded && f.HasStatus(Discarded))) &&
		(f.anyDeliveryTime() || slices.ContainsFunc(m.Deliveries, f.deliveredInTime))
}

func (f *Filter) anyDeliveryTime() bool { return f.DeliveredFrom.IsZero() && f.DeliveredTo.IsZero() }

func (f *Filter) deliveredInTime(d DeliveryState) bool {
	return d.Accepted() && !d.FinishedAt.Before(f.DeliveredFrom) &&
		(f.DeliveredTo.IsZero() || d.FinishedAt.Before(f.DeliveredTo))
}

// WantsDelivery reports whether a delivery matches the filter's status, handler, time of delivery and conditions on
// the last attempt.
func (f *Filter) WantsDelivery(d DeliveryState) bool {
	return (f.HandlerID == 0 || d.DeliveryID.Handler == f.HandlerID) && f.HasStatus(d.Status) &&
		(f.anyDeliveryTime() || f.deliveredInTime(d)) &&
		(f.ResponseStatus == 0 || f.ResponseStatus >= LeastFailed || f.AnyAttempt || d.ResponseStatus == f.ResponseStatus) &&
		(f.LastClass == "" || d.LastClass == f.LastClass) &&
		(f.LastResponseStatus == 0 || (d.LastClass != "" && d.LastResponseStatus == max(f.LastResponseStatus, 0)))
}

// Page is one page of a list.
type Page[T any] struct {
	Items []T
	// Next is the cursor for the next page, or zero on the last page. Each page scans a limited number of rows, so a page
	// can be short or empty even though more pages follow.
	Next DeliveryID
}

// Searched reports how far one page of a text search got.
type Searched struct {
	Messages int       // the number of messages whose headers and body were searched
	Until    time.Time // when the last searched message was received; zero if the search is complete
}

// TestUserAgent is the User-Agent of the test events that inboxd generates.
const TestUserAgent = "inboxd-test"

// MessageState is a message with its overall status, as shown in lists. Headers and Body are set only when a single
// message is read.
type MessageState struct {
	Message
	Source     string // the source's name
	BodySize   int
	Status     Status
	Discarded  bool  // at least one delivery ended as DISCARDED
	DupOf      int64 // for DUPLICATE: the earlier message with the same business key
	CameToNone bool  // no handler got the message on arrival; it may have been replayed since
	Deliveries []DeliveryState
	Test       bool // the request had TestUserAgent

	SourceDeleted bool
	ErasedAt      time.Time // zero unless the message was erased
}

// DeliveryState is a finished or unfinished delivery, with the fields that identify its message.
type DeliveryState struct {
	DeliveryID
	SourceID       int64
	Handler        string // the handler's name; DeliveryID.Handler is its id
	HandlerDeleted bool   // set only among a MessageState's deliveries
	Source         string
	MessageID      string
	MessageType    string
	BizKey         string
	OrderingKey    string
	ReceivedAt     time.Time
	Status         Status
	RetryCount     int
	MaxRetryCount  int
	NextRetryTime  time.Time // zero if no attempt is scheduled
	ClaimSeq       int64
	ClaimedAt      time.Time
	LeaseUntil     time.Time
	Owner          string
	ReplayNo       int
	LastError      string

	// Set only for a FAILED or MANUAL_REQUIRED delivery.
	LastClass          Class
	LastResponseStatus int // 0 if there was no response

	// Set only for a finished delivery.
	FinishedAt     time.Time
	ResponseStatus int
	Duration       time.Duration
	DupOf          int64
	SupersededBy   int64 // the newer message for which the delivery was discarded; 0 for none
}

// DeliveryDetail is a delivery with its failed attempts and its outcomes, oldest first.
type DeliveryDetail struct {
	DeliveryState
	Attempts []Attempt
	Outcomes []Outcome
}

// Attempt is the record of one failed attempt.
type Attempt struct {
	FinishedAt     time.Time
	ClaimSeq       int64
	ReplayNo       int
	RetryCount     int // the delivery's retry count before the attempt
	Stale          bool
	Extra          bool // Handler.PassRejected added it to the regular attempts
	ResponseStatus int
	Duration       time.Duration // 0 if unknown
	Class          Class
	Error          string
	Owner          string
	ResponseBody   []byte
}

// Outcome records how a delivery ended. A delivery that was replayed has one outcome for each finished run.
type Outcome struct {
	FinishedAt     time.Time
	Result         Status
	ReplayNo       int
	ClaimSeq       int64
	Attempts       int
	MaxRetryCount  int
	ResponseStatus int
	Duration       time.Duration
	LastError      string
	LateAfter      int64  // a newer event's message that was delivered before this one; 0 for none
	SupersededBy   int64  // as in DeliveryState
	ResponseBody   string // see Handler.KeepAnswers
}

// MessageStatus derives a message's overall status from the statuses of its deliveries, of which there must be at
// least one. The result is the first of them in the order of Statuses. So it is DISCARDED only if no delivery is
// unfinished or DONE, and UNROUTED or DUPLICATE only if there is no real delivery. discarded reports whether any
// delivery was discarded.
func MessageStatus(deliveries ...Status) (status Status, discarded bool) {
	rank := len(Statuses())
	for _, d := range deliveries {
		discarded = discarded || d == Discarded
		for i, s := range Statuses() {
			if s == d && i < rank {
				status, rank = s, i
			}
		}
	}
	return status, discarded
}

// ConflictError is an ErrConflict with a description of the conflict that is safe to show to users.
type ConflictError struct {
	Detail   string
	Override string // the parameter that overrides the refusal, if there is one
}

// These are the API's names of what overrides a refusal. Each client has its own way to offer them.
const (
	OverrideDiscard     = "discard_unfinished"
	OverrideAllHandlers = "all_handlers"
	OverridePathToken   = "access.path_token"
)

// Error returns the detail.
func (e *ConflictError) Error() string { return e.Detail }

// Unwrap returns ErrConflict.
func (e *ConflictError) Unwrap() error { return ErrConflict }
