package retries

import (
	"context"
	"hash/fnv"
	"time"

	"github.com/jackc/pgx/v5/pgtype/zeronull"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/browse"
	"github.com/inboxd/inboxd/internal/pg"
)

// DB applies the rules to the database. Its statements wait for no lane and no delivery: they skip what is locked.
type DB struct{ pool pg.Pool }

// NewDB returns a DB.
func NewDB(pool pg.Pool) *DB { return &DB{pool: pool} }

// rowColumns are the columns of a delivery d that row.fields scans.
const rowColumns = `d.id, d.received_at, d.status, d.claim_seq, d.retry_count, d.max_retry_count,
       nullif(d.next_retry_time, 'infinity'), d.resume_at, d.not_before, d.type_hash, d.woken IS TRUE,
       d.first_failed_at, d.last_failed_at, d.last_failure, d.asked_until, d.last_class, d.last_response_status,
       d.probe_until IS NOT NULL, d.probes_left, d.state_key IS NOT NULL, d.replay_no > 0`

// row is a stored delivery.
type row struct {
	Delivery
	receivedAt                time.Time
	status                    inbox.Status
	claimSeq                  int64
	retryCount, maxRetryCount int
	nextAttempt               time.Time // zero unless it is PENDING, FAILED or PROCESSING
	resumeAt, notBefore       time.Time
	storedType                *int64
	lastClass                 inbox.Class
	lastStatus                int64
	probe                     bool
	passesLeft                *int // nil unless its lane has the turn
}

// fields returns the targets for rowColumns. The caller must call complete after the scan.
func (r *row) fields() []any {
	return []any{
		&r.ID, &r.receivedAt, &r.status, &r.claimSeq, &r.retryCount, &r.maxRetryCount,
		pg.Nullable(&r.nextAttempt), pg.Nullable(&r.resumeAt), pg.Nullable(&r.notBefore), &r.storedType, &r.Woken,
		pg.Nullable(&r.FirstFailed), pg.Nullable(&r.LastFailed), (*zeronull.Text)(&r.Failure),
		pg.Nullable(&r.AskedUntil), (*zeronull.Text)(&r.lastClass), (*zeronull.Int8)(&r.lastStatus), &r.probe,
		&r.passesLeft, &r.IsState, &r.IsReplay,
	}
}

// complete returns the row with the fields that follow from its columns.
func (r row) complete() row {
	r.Type, r.Due = pg.OrZero(r.storedType), latest(r.resumeAt, r.notBefore)
	if r.resumeAt.IsZero() && r.status != inbox.Waiting {
		r.Due = r.nextAttempt
	}
	if r.Failure == "" && r.lastClass != "" { // an earlier release has recorded the failure
		result := &inbox.Result{Verdict: inbox.VerdictRetry, Class: r.lastClass, ResponseStatus: int(r.lastStatus)}
		r.Failure = Classify(result)
		if _, asked := AskedFor(result, false); asked {
			r.AskedUntil = r.Due
		}
	}
	return r
}

// hasType reports whether Type is stored. A delivery that an operator has retried may still have Alone from before.
func (r *row) hasType() bool { return r.storedType != nil && r.failed() }

// mustPark reports whether the delivery is to be parked when its lane gets to it; see postgres/stopped.go.
func (r *row) mustPark() bool { return r.claimSeq == 0 && r.lastClass == inbox.ClassRequest }

// readTypes sets the Type of rows from their messages.
func readTypes(ctx context.Context, conn pg.Conn, rows []*row) error {
	var messages pg.IDSpan
	for _, r := range rows {
		messages.Add(r.ID, r.receivedAt)
	}
	types, err := browse.MessageTypes(ctx, conn, messages)
	for _, r := range rows {
		r.Type = hashType(types[r.ID])
	}
	return err
}

// hashType never returns Alone. Its results are stored.
func hashType(messageType string) int64 {
	hash := fnv.New64a()
	_, _ = hash.Write([]byte(messageType))
	return int64(hash.Sum64() | 1)
}
