package delivery

import (
	"time"

	"github.com/jackc/pgx/v5/pgtype/zeronull"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/core/retries"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/instant"
)

const (
	// seen is the type_hash of a delivery that the rules have seen. The indexes of failed deliveries begin with the
	// column, so all get the same value.
	seen = `1`

	// isOutdated compares states as supersede_rules.go does.
	isOutdated = `d.state_key IS NOT NULL AND (
    SELECT s.id > 0 AND CASE WHEN d.event_at IS NOT NULL AND s.event_at IS NOT NULL THEN d.event_at < s.event_at
                             WHEN greatest(d.received_at, s.received_at) > ` + latestNow + ` THEN d.id < s.id
                             ELSE (d.received_at, d.id) < (s.received_at, s.id) END
           AND (SELECT latest_only FROM handler WHERE id = s.handler_id)
    FROM latest_state AS s WHERE (s.handler_id, s.state_key) = (d.handler_id, d.state_key)) IS TRUE`

	// rowColumns are the columns of a delivery d that ruleRow.fields scans.
	rowColumns = `d.id, d.status, d.claim_seq, d.retry_count, d.max_retry_count, nullif(d.next_retry_time, 'infinity'),
       d.resume_at, ` + delayEnd + `, (d.type_hash = ` + seen + `) IS TRUE, d.woken IS TRUE,
       d.first_failed_at, d.last_failed_at, d.last_failure, d.asked_until, d.last_class, d.last_response_status,
       d.probe_until IS NOT NULL, d.replay_no > 0, ` + isOutdated
)

// ruleRow is a stored delivery, with what the rules of internal/core/retries need of it.
type ruleRow struct {
	retries.Delivery
	status              inbox.Status
	claimSeq            int64
	maxRetryCount       int
	nextAttempt         time.Time // zero unless it is PENDING, FAILED or PROCESSING
	resumeAt, notBefore time.Time
	lastClass           inbox.Class
	lastStatus          zeronull.Int4
	seen, probe         bool
}

// fields returns the targets for rowColumns. The caller must call complete after the scan.
func (r *ruleRow) fields() []any {
	return []any{
		&r.ID, &r.status, &r.claimSeq, &r.RetryCount, &r.maxRetryCount,
		pg.Nullable(&r.nextAttempt), pg.Nullable(&r.resumeAt), pg.Nullable(&r.notBefore), &r.seen, &r.Woken,
		pg.Nullable(&r.FirstFailed), pg.Nullable(&r.LastFailed), (*zeronull.Text)(&r.Failure),
		pg.Nullable(&r.AskedUntil), (*zeronull.Text)(&r.lastClass), &r.lastStatus, &r.probe,
		&r.IsReplay, &r.Outdated,
	}
}

// complete returns the row with the fields that follow from its columns.
func (r ruleRow) complete() ruleRow {
	r.LastStatus = int(r.lastStatus)
	r.FewRetries = r.maxRetryCount < retries.FewestForExtra
	r.Due = instant.Latest(r.resumeAt, r.notBefore)
	if r.resumeAt.IsZero() && r.status != inbox.Waiting {
		r.Due = r.nextAttempt
	}

	if r.Failure == "" && r.lastClass != "" { // an earlier release has recorded the failure
		result := &inbox.Result{Verdict: inbox.VerdictRetry, Class: r.lastClass, ResponseStatus: r.LastStatus}
		r.Failure = retries.Classify(result)
		if _, asked := retries.AskedFor(result, false); asked {
			r.AskedUntil = r.Due
		}
	}

	return r
}

// mustPark reports whether the delivery is to be parked when its lane gets to it; see create_parked.go.
func (r *ruleRow) mustPark() bool { return r.claimSeq == 0 && r.lastClass == inbox.ClassRequest }
