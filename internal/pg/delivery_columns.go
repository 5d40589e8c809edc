package pg

// Several packages change rows of delivery. This file says which combinations of their columns are legal, and has the
// changes that more than one package makes.

// DeliveryRule is a condition on one row of delivery. It is no constraint, because instances of an earlier release
// must keep working during an upgrade.
type DeliveryRule struct {
	Text  string
	Holds string // true of each row that this build writes

	// Tolerated is true of the other rows that a released build may have written. All code must cope with them.
	Tolerated string
}

// DeliveryRules is invariant (m) of docs/design/states.md. Invariant (b) covers the columns of a claim. The columns
// probes_left, chances and latest_key are unused, and type_hash may be set in any status.
var DeliveryRules = []DeliveryRule{{
	Text:      "a probe is in a lane, and is PENDING or PROCESSING",
	Holds:     `probe_until IS NULL OR ordering_key IS NOT NULL AND status IN ('PENDING', 'PROCESSING')`,
	Tolerated: `requested OR status = 'FAILED'`, // after an operator's retry, and after a claim whose response was lost
}, {
	Text:      "the times of the first and the latest failure are set together",
	Holds:     `(first_failed_at IS NULL) = (last_failed_at IS NULL)`,
	Tolerated: `false`,
}, {
	Text:      "only a delivery that has failed has a kind of failure, or a time that the handler has asked for",
	Holds:     `first_failed_at IS NOT NULL OR last_failure IS NULL AND asked_until IS NULL`,
	Tolerated: `requested`, // after an operator's retry
}, {
	Text:      "only a delivery that has failed is woken, or keeps the time of a retry",
	Holds:     `first_failed_at IS NOT NULL OR woken IS NULL AND resume_at IS NULL`,
	Tolerated: `claim_seq > 0`, // releases before 0.4.0 didn't store the time of a failure
}, {
	Text:      "woken is true or NULL",
	Holds:     `woken IS NOT FALSE`,
	Tolerated: `false`,
}}

const (
	endProbe = `probe_until = NULL, probes_left = NULL`

	// StartOver is an operator's retry of a delivery d, transition 14. Only the last error remains of its failures.
	StartOver = `status = CASE WHEN d.ordering_key IS NULL THEN 'PENDING' ELSE 'WAITING' END,
    next_retry_time = CASE WHEN d.ordering_key IS NULL THEN now() ELSE 'infinity' END,
    retry_count = 0, requested = true, first_failed_at = NULL, last_failed_at = NULL, last_failure = NULL,
    asked_until = NULL, resume_at = NULL, type_hash = NULL, woken = NULL, ` + endProbe

	// StepBack makes a PENDING or FAILED delivery d wait in its lane, transition 28. It keeps its retry time.
	StepBack = `status = 'WAITING', next_retry_time = 'infinity', ` + endProbe + `,
    resume_at = coalesce(d.resume_at, CASE WHEN d.status = 'FAILED' THEN d.next_retry_time END)`
)
