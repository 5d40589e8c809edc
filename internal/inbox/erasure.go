package inbox

import (
	"fmt"
	"strings"
	"time"
)

// The audited actions of erasures.
const (
	MessageErase  Action = "message.erase"
	ErasureCreate Action = "erasure.create"
	ErasureCancel Action = "erasure.cancel"
)

// noteErased marks an erased message. It is part of the headers, so every reader of the emptied body also sees it.
const noteErased = ":erased"

// IsErased reports whether these are the headers of an erased message.
func (h Headers) IsErased() bool { return h.note(noteErased) != "" }

// Erased returns what an erasure leaves of the headers: a mark, and the notes that contain nothing from the request.
func (h Headers) Erased() Headers {
	erased := Headers(nil).Append(noteErased, "true")
	for _, name := range []string{noteDifferent, noteDerived, noteFetched, noteListed, noteSecret} {
		if value := h.note(name); value != "" {
			erased = erased.Append(name, value)
		}
	}
	return erased
}

// Erased reports whether the message was erased. Such a message has no body and must not be sent anywhere.
func (m *MessageState) Erased() bool { return !m.ErasedAt.IsZero() || m.Headers.IsErased() }

// ErasedError returns the ErrConflict for an operation that needs the content of an erased message.
func ErasedError(id int64) error {
	return &ConflictError{Detail: fmt.Sprintf("Message %d was erased, so its body and headers no longer exist.", id)}
}

// ApartPrefix returns how the ids begin of the messages that had the same id as m but a different body; see Apart. m
// can be the first message with the id, or one that was stored apart.
func (m *Message) ApartPrefix() string {
	id := m.MessageID
	if m.Headers.DifferentFrom() == 0 {
		id = withHashSuffix(id, nil)
	}
	if end := strings.LastIndexByte(id, '~'); end >= 0 {
		return id[:end+1]
	}
	return id
}

// ErasureFilter selects the messages of an erasure. A message must match all conditions.
type ErasureFilter struct {
	Filter
	Text       string // see Text
	Expression string
}

// Erasure is a job that erases the messages that matched its filter when it was created. It deletes the matching
// requests from the quarantine first, and then erases the messages, oldest first.
type Erasure struct {
	ID int64
	// Filter has no Text, Expression, MessageID, BizKey or OrderingKey when it is read from the database, because these
	// can contain personal data. SearchedBy has the API's names of those that were set.
	Filter     ErasureFilter
	SearchedBy []string
	Discard    bool // discard unfinished deliveries instead of leaving their messages
	By         Actor
	Selection  string // if set, the erasure covers only what these pages of a dry run have counted; never read back

	Status     JobStatus
	Error      string // why the job failed or, while it is running, why its latest page failed
	CreatedAt  time.Time
	FinishedAt time.Time // zero while the job is running

	Searched     int64   // messages and quarantined requests that the job has examined
	Undecided    int64   // those on which the expression failed
	Erased       int64   // messages
	Discarded    int64   // deliveries
	Quarantined  int64   // requests that were deleted from the quarantine
	Left         int64   // matching messages that were not erased
	LeftMessages []int64 // the first of them

	Spared               // the first of each kind
	PartialMatches int64 // all partial messages and requests

	// For an erasure with a selection.
	NewMatches  int64   // matching messages and requests that weren't counted, and so were not erased
	NewMessages []int64 // the first of those messages
	Skipped     int64   // counted messages that were not erased; set at the end

	Unsearched       int64  // messages and requests without a match whose body couldn't be searched completely
	UnsearchedDetail string // names the first of them and the cause

	Source, Handler string // the names of the filter's source and handler
}

// Spared has the numbers of what contains an erasure's text or key, but isn't selected.
type Spared struct {
	// In these, it is only a part of a longer word, number or address.
	PartialMessages, PartialRequests []int64
	// These quarantined requests may be the customer's, so the erasure is incomplete.
	LeftRequests []int64
}

// ErasureCursor is the position of an erasure. The zero value is the start.
type ErasureCursor struct {
	InMessages bool  // the quarantine has been searched
	After      int64 // the last message or quarantined request that was examined
}

// ErasureReport describes what was erased in one step, or what would be in a dry run.
type ErasureReport struct {
	Messages    []ErasureItem // in ascending order; messages that were erased earlier are omitted
	Quarantined []int64       // the requests that were deleted from the quarantine
	Selection   string        // for a dry run: what it has counted; see package counted

	// The matches that were not erased, because the erasure's selection doesn't have them.
	NewMessages, NewRequests []int64

	// The remaining fields are set only for an erasure with a filter.
	Spared
	Searched  int
	Undecided int
	Failure   string         // why the expression first failed; it can quote the expression, so it is never stored
	Next      *ErasureCursor // nil after the last step

	Unsearched       int // as in Erasure
	UnsearchedDetail string
}

// ErasureItem is a message that an erasure has selected.
type ErasureItem struct {
	ID          int64
	ReceivedAt  time.Time
	Source      string
	MessageType string
	Unfinished  int    // its unfinished deliveries, which are discarded unless the message is left
	Left        string // why the message is not erased; "" if it is
}
