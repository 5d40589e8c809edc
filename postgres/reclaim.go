package postgres

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/inboxd/inboxd/inbox"
)

// takeLead renews the owner's lease or takes over an expired one. Each change of owner starts a new term. It also
// takes over a lease that ends later than a new one would, which happens after the clock was set back.
const takeLead = `
UPDATE leader
SET owner = @owner, expires_at = now() + @lease::interval,
    term = CASE WHEN owner = @owner AND expires_at >= now() THEN term ELSE term + 1 END
WHERE owner = @owner OR expires_at < now() OR expires_at > now() + @lease::interval + ` + clockSlack + `
RETURNING term`

// Lead acquires or renews the leader lease for owner. It returns the term, or 0 if another instance is the leader.
func (db *DB) Lead(ctx context.Context, owner string, lease time.Duration) (term int64, err error) {
	err = db.pool.QueryRow(ctx, takeLead, pgx.StrictNamedArgs{"owner": owner, "lease": lease}).Scan(&term)
	if err != nil && !errors.Is(err, pgx.ErrNoRows) {
		return 0, fmt.Errorf("acquire the leader lease: %w", mapError(err))
	}
	return term, nil
}

// Yield releases owner's lease, so that another instance needn't wait for it to expire.
func (db *DB) Yield(ctx context.Context, owner string) error {
	_, err := db.pool.Exec(ctx, `UPDATE leader SET expires_at = '-infinity' WHERE owner = @owner`,
		pgx.StrictNamedArgs{"owner": owner})
	if err != nil {
		return fmt.Errorf("release the leader lease: %w", mapError(err))
	}
	return nil
}

// MakePartitions creates the missing partitions for today and the next ahead days, and returns how many it created.
func (db *DB) MakePartitions(ctx context.Context, ahead int) (made int, err error) {
	err = db.pool.QueryRow(ctx, makePartition, pgx.StrictNamedArgs{"ahead": ahead}).Scan(&made)
	if err != nil {
		return 0, fmt.Errorf("create partitions: %w", mapError(err))
	}
	return made, nil
}

const (
	// expiredWithin matches the claims whose lease expired during the last @within.
	expiredWithin = `status = 'PROCESSING' AND lease_until < now() AND lease_until > now() - @within::interval`

	// anyExpired runs first, because usually no claim has expired and the rest needs a transaction.
	anyExpired = `SELECT EXISTS (SELECT FROM delivery WHERE ` + expiredWithin + `)`
)

// readExpiredLanes finds the lanes that may advance because of readExpired. now() is constant within a transaction, so
// no further lease can expire between the two statements.
const readExpiredLanes = `
SELECT handler_id, source_id, ordering_key FROM delivery
WHERE ` + expiredWithin + ` AND ordering_key IS NOT NULL`

// readExpired locks a page of expired claims. It skips locked rows, whose results are being recorded right now. The
// last column is the time left under the handler's max_age, or NULL if there is no limit. received_at is clamped,
// because infinity can't be subtracted.
const readExpired = `
SELECT id, handler_id, claim_token, retry_count,
       (SELECT nullif(h.max_age, '0') FROM handler AS h WHERE h.id = d.handler_id)
           - (now() - greatest('epoch', least(received_at, now())))
FROM delivery AS d
WHERE ` + expiredWithin + `
ORDER BY lease_until LIMIT @page
FOR UPDATE SKIP LOCKED`

// The intervals of the scan for expired claims.
const (
	// expirySlack is how far a scan overlaps the previous one, which may have skipped a locked row.
	expirySlack = 3 * time.Second
	expiryEach  = 30 * time.Second           // the interval between full scans
	everExpired = 100 * 365 * 24 * time.Hour // the range of a full scan
)

// expiryScan remembers when Reclaim last scanned. The index keeps an entry for each finished claim until VACUUM
// removes it, which is impossible while an old snapshot is held. So most scans skip the leases that expired before the
// previous scan.
type expiryScan struct {
	mu         sync.Mutex
	last, all  time.Time // the last scan and the last full scan, by Go's clock; zero before the first
	resetUntil time.Time // resetFutureTimes has handled the failures up to this database time
}

// within returns how far back the next scan must look for expired leases.
func (e *expiryScan) within(now time.Time) time.Duration {
	e.mu.Lock()
	defer e.mu.Unlock()
	if now.Sub(e.all) >= expiryEach {
		return everExpired
	}
	return now.Sub(e.last) + expirySlack
}

// scanned records that a scan that started at the given time has released all expired claims.
func (e *expiryScan) scanned(at time.Time, within time.Duration) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.last = at
	if within == everExpired {
		e.all = at
	}
}

// Reclaim releases up to page expired claims. Each is recorded as a failed attempt of class lease_expired, so it uses
// up a retry, and the delivery is parked if none is left. delay returns a handler's backoff.
//
// Each full scan also resets stored times that are in the future.
func (db *DB) Reclaim(ctx context.Context, owner string, page int, delay func(handler int64, retryCount int) time.Duration) ([]inbox.Recorded, error) {
	within := db.expiry.within(time.Now())
	reclaimed, err := db.reclaimExpired(ctx, owner, within, page, delay)
	if err == nil && within == everExpired && len(reclaimed) < page {
		err = db.resetFutureTimes(ctx)
	}
	return reclaimed, err
}

func (db *DB) reclaimExpired(
	ctx context.Context, owner string, within time.Duration, page int,
	delay func(handler int64, retryCount int) time.Duration,
) ([]inbox.Recorded, error) {
	var reclaimed []inbox.Recorded
	started := time.Now()
	var found bool
	err := db.pool.QueryRow(ctx, anyExpired, planned, pgx.StrictNamedArgs{"within": within}).Scan(&found)
	if err != nil {
		return nil, fmt.Errorf("find expired leases: %w", mapError(err))
	}
	if !found {
		db.expiry.scanned(started, within)
		return nil, nil
	}
	err = pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error {
		rows, _ := tx.Query(ctx, readExpiredLanes, planned, pgx.StrictNamedArgs{"within": within})
		lanes, err := pgx.CollectRows(rows, pgx.RowToStructByPos[inbox.Lane])
		if err != nil {
			return err
		}
		return inLanes(ctx, tx, lanes, newestID, func() (err error) {
			reclaimed, err = db.reclaim(ctx, tx, owner, within, page, delay)
			return err
		})
	})
	if err != nil {
		return nil, fmt.Errorf("reclaim: %w", mapError(err))
	}
	if len(reclaimed) < page {
		db.expiry.scanned(started, within)
	}
	return reclaimed, nil
}

func (db *DB) reclaim(ctx context.Context, tx pgx.Tx, owner string, within time.Duration, page int, delay func(handler int64, retryCount int) time.Duration) ([]inbox.Recorded, error) {
	rows, _ := tx.Query(ctx, readExpired, planned, pgx.StrictNamedArgs{"within": within, "page": page})
	expired, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (inbox.Result, error) {
		r := inbox.Result{
			Verdict: inbox.VerdictRetry, Class: inbox.ClassLeaseExpired,
			Error: "the processor did not report a result before its lease expired",
		}
		var (
			token pgtype.UUID
			left  *time.Duration
		)
		err := row.Scan(&r.Message, &r.Handler, &token, &r.RetryCount, &left)
		r.Token = token.Bytes
		r.Delay = delay(r.Handler, r.RetryCount)
		if left != nil && r.Delay > *left {
			r.Verdict, r.Error = inbox.VerdictPermanent, "too old for another attempt; "+r.Error
		}
		return r, err
	})
	if err != nil || len(expired) == 0 {
		return nil, err
	}
	moved, err := record(ctx, tx, owner, expired)
	if err != nil {
		return nil, err
	}
	var reclaimed []inbox.Recorded
	for _, status := range moved {
		reclaimed = append(reclaimed, inbox.Recorded{Status: status})
	}
	return reclaimed, db.notifyParked(ctx, tx, moved)
}

// discardOrphans discards the deliveries of deleted handlers, with one branch for each partial index. It leaves
// PROCESSING deliveries to their processor, so that the result is recorded; a later page finds them if necessary.
//
// The DELETE uses index lookups (see keepPlans). A hash or merge join would read the whole table, including all dead
// rows that an old snapshot keeps, only to find nothing.
const discardOrphans = `
WITH orphan AS (
    SELECT d.id, d.handler_id
    FROM handler AS h
    CROSS JOIN LATERAL (
        SELECT * FROM (SELECT id, handler_id FROM delivery
                       WHERE handler_id = h.id AND status IN ('PENDING', 'FAILED')
                       LIMIT @page FOR UPDATE SKIP LOCKED) AS ready
        UNION ALL
        SELECT * FROM (SELECT id, handler_id FROM delivery
                       WHERE handler_id = h.id AND status = 'WAITING'
                       LIMIT @page FOR UPDATE SKIP LOCKED) AS waiting
        UNION ALL
        SELECT * FROM (SELECT id, handler_id FROM delivery
                       WHERE handler_id = h.id AND status = 'MANUAL_REQUIRED'
                       LIMIT @page FOR UPDATE SKIP LOCKED) AS parked
    ) AS d
    WHERE h.deleted_at IS NOT NULL
), finished AS (
    DELETE FROM delivery AS d USING orphan AS o WHERE d.id = ANY (ARRAY [o.id]) AND d.handler_id = ANY (ARRAY [o.handler_id])
    RETURNING d.*
)
INSERT INTO outcome (id, handler_id, source_id, received_at, finished_at, claim_seq, replay_no, attempts,
                     max_retry_count, result, ordering_key, last_error)
SELECT id, handler_id, source_id, received_at, now(), claim_seq, replay_no, retry_count, max_retry_count,
       'DISCARDED', ordering_key, 'the handler was deleted'
FROM finished
RETURNING id`

// DiscardOrphans discards a page of deliveries of deleted handlers, and returns how many. It deletes their lanes
// first, so that no lane needs to be advanced.
func (db *DB) DiscardOrphans(ctx context.Context, page int) (int, error) {
	if _, err := db.pool.Exec(ctx, endOrphanLanes, planned, pgx.StrictNamedArgs{"page": page}); err != nil {
		return 0, fmt.Errorf("delete the lanes of deleted handlers: %w", mapError(err))
	}
	var messages []int64
	err := pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) (err error) {
		rows, _ := tx.Query(ctx, discardOrphans, planned, pgx.StrictNamedArgs{"page": page})
		if messages, err = pgx.CollectRows(rows, pgx.RowTo[int64]); err != nil || len(messages) == 0 {
			return err
		}
		return releaseBizKeys(ctx, tx, messages)
	})
	if err != nil {
		return 0, fmt.Errorf("discard deliveries of deleted handlers: %w", mapError(err))
	}
	return len(messages), nil
}

// readBacklogs counts by handler through the partial indexes, and stops at @cap.
const readBacklogs = `
SELECT h.id, ready.n, ready.age, parked.n
FROM handler AS h
CROSS JOIN LATERAL (
    SELECT count(*) AS n, now() - greatest('epoch', least(min(next_retry_time), now())) AS age
    FROM (SELECT next_retry_time FROM delivery
          WHERE handler_id = h.id AND status IN ('PENDING', 'FAILED')
          ORDER BY next_retry_time LIMIT @cap) AS d
) AS ready
CROSS JOIN LATERAL (
    SELECT count(*) AS n
    FROM (SELECT FROM delivery WHERE handler_id = h.id AND status = 'MANUAL_REQUIRED' LIMIT @cap) AS d
) AS parked
WHERE h.deleted_at IS NULL`

// Backlogs counts each handler's waiting deliveries, up to limit.
func (db *DB) Backlogs(ctx context.Context, limit int) ([]inbox.Backlog, error) {
	rows, _ := db.pool.Query(ctx, readBacklogs, planned, pgx.StrictNamedArgs{"cap": limit})
	backlogs, err := pgx.CollectRows(rows, pgx.RowToStructByPos[inbox.Backlog])
	if err != nil {
		return nil, fmt.Errorf("count backlogs: %w", mapError(err))
	}
	return backlogs, nil
}
