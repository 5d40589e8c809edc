package inbox

import "time"

// LedgerFilter selects rows of a ledger, that is, of the history of failed attempts or of outcomes. Fields with zero
// values don't filter.
type LedgerFilter struct {
	SourceID       int64
	HandlerID      int64
	Message        int64     // the message's numeric id
	Class          Class     // applies to attempts only
	Result         Status    // applies to outcomes only
	ResponseStatus int       // the HTTP status of the handler's response
	From, To       time.Time // the finish time: From is inclusive, To is exclusive
	Within         *Reach
}

// LedgerPosition is a cursor into a list of attempts or outcomes. The zero value is the start of the list.
type LedgerPosition struct {
	FinishedAt time.Time
	DeliveryID
	ClaimSeq int64
}

// LedgerPage is one page of attempts or outcomes, newest first.
type LedgerPage[T any] struct {
	Items []T
	// Next is the cursor for the next page, or zero on the last page. Each page scans a limited number of rows, so a page
	// can be short or empty even though more pages follow.
	Next LedgerPosition
}

// AttemptEntry is a failed attempt, with the delivery that it belongs to.
type AttemptEntry struct {
	DeliveryID
	Handler string // the handler's name
	Source  string // the source's name
	Attempt
}

// OutcomeEntry records how a delivery ended. If the handler id is 0, it records that a message reached no handler.
type OutcomeEntry struct {
	DeliveryID
	Handler    string // the handler's name
	Source     string // the source's name
	ReceivedAt time.Time
	ClaimedAt  time.Time // the time of the claim that finished the delivery; zero if no claim did
	DupOf      int64     // for DUPLICATE: the earlier message with the same business key
	Outcome
}
