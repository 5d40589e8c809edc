package inbox

import (
	"encoding/json"
	"time"
)

// FailureCause has the facts of a failed attempt that its error states in words. The code that words the error sets
// them, and doctor chooses its advice by them. The zero value gets the general advice.
//
// It is stored as JSON, and quotes nothing that a handler has answered.
type FailureCause struct {
	Kind FailureKind `json:"kind,omitzero"`
	// Short is the main part of the error, such as "answered 503" or "connection refused". It is "" if the error has no
	// shorter form.
	Short     string        `json:"short,omitzero"`
	AskedWait bool          `json:"asked_wait,omitzero"` // the next attempt waits for the handler's Retry-After
	Timeout   time.Duration `json:"timeout,omitzero"`    // for FailureNoAnswer: the handler's timeout at that time
	// Answer is a checksum for FailureUnclearAnswer. It tells whether an app always gives the same answer.
	Answer uint32 `json:"answer,omitzero"`
}

// FailureKind names a failure that has its own advice. The values are stored.
type FailureKind string

// The kinds of failure.
const (
	FailureThrottled     FailureKind = "throttled"      // the handler answered 429
	FailureNoAnswer      FailureKind = "no_answer"      // the request was sent, and timed out
	FailureUnfit         FailureKind = "unfit"          // the message doesn't fit the handler's queue
	FailureStatedAnswer  FailureKind = "stated_answer"  // the body of a 200 says that the app has failed
	FailureUnclearAnswer FailureKind = "unclear_answer" // the body of a 200 states neither a success nor a failure
	FailureWrongAnswer   FailureKind = "wrong_answer"   // one of the last two, in an attempt without a stored cause
)

// Encode returns the cause as JSON, or "" for the zero value.
func (c FailureCause) Encode() string {
	if c == (FailureCause{}) {
		return ""
	}

	c.Short = ErrorText(c.Short)
	text, _ := json.Marshal(c) // texts and numbers can't fail
	return string(text)
}

// TooOld precedes the error of a delivery that was parked because of the handler's MaxAge. Erasure must find it in
// stored errors, so the words can't change.
const TooOld = "too old for another attempt; "
