package retries

import "time"

// FewestForExtra is the lowest max_retry_count with which a delivery gets extra attempts and excused failures. An
// operator who sets a lower one wants to limit the calls, as for an app that mails the customer before it fails.
const FewestForExtra = 10

// Delivery is an unfinished delivery.
type Delivery struct {
	ID       int64
	Due      time.Time // when its next regular attempt is due
	Woken    bool      // it is to get an extra attempt before that
	IsReplay bool

	// Outdated is set with latest_only, once the handler has accepted a newer state. After each attempt of an outdated
	// delivery, inboxd must send the newer state again. So the delivery gets no extra attempts.
	Outdated bool

	FewRetries bool // its max_retry_count is below FewestForExtra

	// These are zero until it fails.
	FirstFailed, LastFailed time.Time
	Failure                 Failure   // the kind of its latest failure
	AskedUntil              time.Time // zero unless the handler has asked inboxd to wait
	LastStatus              int       // of the latest answer; 0 if there was none
	RetryCount              int       // the retries that have been used up or scheduled
}

// HasFailed reports whether an attempt has failed since the delivery was created, or retried by an operator.
func (d *Delivery) HasFailed() bool { return !d.FirstFailed.IsZero() }

// GetsExtraAttempts reports whether the delivery may be sent before its next regular attempt.
func (d *Delivery) GetsExtraAttempts() bool { return !d.Outdated && !d.limitsCalls() }

// limitsCalls reports whether few retries rule out extra attempts. They don't after an attempt that never reached the
// handler, because the next one only makes up for it.
func (d *Delivery) limitsCalls() bool { return d.FewRetries && d.Failure != Unreachable }

// earliestAttempt returns the time before which a failed delivery isn't sent, not even as a check.
func (d *Delivery) earliestAttempt() time.Time {
	if d.limitsCalls() {
		return d.Due
	}
	return d.AskedUntil
}

// failingFor returns the time from the first failure to the latest.
func (d *Delivery) failingFor() time.Duration { return d.LastFailed.Sub(d.FirstFailed) }

// hasYoungRetry reports whether the next retry is due within Grace of the first failure. With a backoff from 5 s, the
// retries after 5, 15 and 35 s are young.
func (d *Delivery) hasYoungRetry() bool { return d.Due.Sub(d.FirstFailed) < Grace }

// Attempt is an attempt that has just ended.
type Attempt struct {
	Delivery // as it was before the attempt
	Began    time.Time
	Ended    time.Time
	Probe    bool // it was sent out of order
}

func (a *Attempt) hadFailedLong() bool { return a.HasFailed() && a.Ended.Sub(a.FirstFailed) >= Grace }

// WakesOthers reports whether the acceptance of this attempt suggests that other failed deliveries would be accepted.
func (a *Attempt) WakesOthers() bool { return a.Woken || a.hadFailedLong() }
