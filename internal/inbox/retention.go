package inbox

// Retention is the number of days for which a source's data is kept after the day it was received. 0 means forever.
//
// Keys must be kept at least as long as outcomes, and outcomes at least as long as messages. A message without its
// outcome could not be replayed, and a message without its key could be accepted twice.
type Retention struct {
	MessageDays int // messages with headers and bodies
	OutcomeDays int // the outcomes of deliveries, and failed attempts
	KeyDays     int // the keys that detect duplicates
}

// DefaultRetention is the retention of a new source.
var DefaultRetention = Retention{MessageDays: 30, OutcomeDays: 30, KeyDays: 45}

// Change returns the retention with the non-nil values applied. An unspecified period is extended if it would
// otherwise be too short. Change returns an *InvalidError if a specified period is too short.
func (r Retention) Change(messageDays, outcomeDays, keyDays *int) (Retention, error) {
	if messageDays != nil {
		r.MessageDays = *messageDays
	}
	if outcomeDays != nil {
		r.OutcomeDays = *outcomeDays
	}
	if !outlasts(r.OutcomeDays, r.MessageDays) {
		if outcomeDays != nil {
			return r, &InvalidError{
				Field:  "outcome_days",
				Detail: "must be 0 (forever) or at least the message retention: showing and replaying need outcomes",
			}
		}
		r.OutcomeDays = r.MessageDays
	}
	if keyDays != nil {
		r.KeyDays = *keyDays
	}
	if !outlasts(r.KeyDays, r.OutcomeDays) {
		if keyDays != nil {
			return r, &InvalidError{
				Field:  "key_days",
				Detail: "must be 0 (forever) or at least the outcome retention: keys are needed to detect duplicates",
			}
		}
		r.KeyDays = r.OutcomeDays
	}
	return r, nil
}

func outlasts(days, others int) bool { return days == 0 || (others > 0 && others <= days) }
