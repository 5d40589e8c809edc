package delivery

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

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
SELECT id, handler_id, claim_token, retry_count, repair IS TRUE,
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
	mu        sync.Mutex
	last, all time.Time // the last scan and the last full scan, by Go's clock; zero before the first

	// failuresReset is how many failed attempts had a future time when resetFutureTimes last reset all their deliveries.
	failuresReset int64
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

// scanned records that a scan that started at the given time has ended all expired claims.
func (e *expiryScan) scanned(at time.Time, within time.Duration) {
	e.mu.Lock()
	defer e.mu.Unlock()

	e.last = at
	if within == everExpired {
		e.all = at
	}
}

// Reclaim ends up to page expired claims. Each is recorded as a failed attempt of class lease_expired, so it uses
// up a retry, and the delivery is parked if none is left. delay returns a handler's backoff.
//
// Each full scan also resets stored times that are in the future.
func (s *Store) Reclaim(
	ctx context.Context, owner string, page int, delay func(handler int64, retryCount int) time.Duration,
) (Statuses, error) {
	within := s.expiry.within(time.Now())
	reclaimed, err := s.reclaimExpired(ctx, owner, within, page, delay)
	if err == nil && within == everExpired && len(reclaimed) < page {
		err = s.resetFutureTimes(ctx)
	}
	return reclaimed, err
}

func (s *Store) reclaimExpired(
	ctx context.Context, owner string, within time.Duration, page int,
	delay func(handler int64, retryCount int) time.Duration,
) (Statuses, error) {
	var moved Statuses
	started := time.Now()
	var found bool
	err := s.Pool.QueryRow(ctx, anyExpired, pg.Planned, pgx.StrictNamedArgs{"within": within}).Scan(&found)
	if err != nil {
		return nil, fmt.Errorf("find expired leases: %w", pg.MapError(err))
	}
	if !found {
		s.expiry.scanned(started, within)
		return nil, nil
	}

	err = pgx.BeginFunc(ctx, s.Pool, func(tx pgx.Tx) error {
		rows, _ := tx.Query(ctx, readExpiredLanes, pg.Planned, pgx.StrictNamedArgs{"within": within})
		lanes, err := pgx.CollectRows(rows, pgx.RowToStructByPos[inbox.Lane])
		if err != nil {
			return err
		}
		if err := LockLanes(ctx, tx, lanes); err != nil {
			return err
		}

		if moved, err = s.reclaim(ctx, tx, owner, within, page, delay); err != nil {
			return err
		}

		return Advance(ctx, tx, lanes)
	})
	if err != nil {
		return nil, fmt.Errorf("reclaim: %w", pg.MapError(err))
	}

	if len(moved) < page {
		s.expiry.scanned(started, within)
	}

	return moved, nil
}

func (s *Store) reclaim(
	ctx context.Context, tx pgx.Tx, owner string, within time.Duration, page int,
	delay func(handler int64, retryCount int) time.Duration,
) (Statuses, error) {
	rows, _ := tx.Query(ctx, readExpired, pg.Planned, pgx.StrictNamedArgs{"within": within, "page": page})
	expired, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (inbox.Result, error) {
		r := inbox.Result{
			Verdict: inbox.VerdictRetry, Class: inbox.ClassLeaseExpired,
			Error: "the processor did not report a result before its lease expired",
		}
		var (
			token pgtype.UUID
			left  *time.Duration
		)
		err := row.Scan(&r.Message, &r.Handler, &token, &r.RetryCount, &r.Repair, &left)

		r.Token = token.Bytes
		r.Delay = delay(r.Handler, r.RetryCount)
		if left != nil && r.Delay > *left {
			r.Verdict = inbox.VerdictPermanent
			r.Error = inbox.TooOld + r.Error
		}
		return r, err
	})
	if err != nil || len(expired) == 0 {
		return nil, err
	}

	rec := &recording{owner: owner, results: expired}
	err = s.record(ctx, tx, rec)
	return rec.statuses, err
}
