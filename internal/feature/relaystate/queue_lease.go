package relaystate

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
)

// queueLeaseIsFree is also true for a lease that ends later than a new one would, which happens after the clock was
// set back.
const queueLeaseIsFree = `(l.expires_at < now() OR l.expires_at > now() + @length::interval + ` + pg.ClockSlack + `)`

const readQueueLease = `
SELECT NOT EXISTS (SELECT FROM queue_lease AS l
                   WHERE source_id = @source AND owner <> @owner AND NOT ` + queueLeaseIsFree + `),
       coalesce((SELECT problem FROM queue_state WHERE source_id = @source), '')`

// QueueLease reports whether owner could take the lease on a source's queue. It also returns the problem that the
// queue's reader last reported.
func (db *DB) QueueLease(
	ctx context.Context, sourceID int64, owner string, length time.Duration,
) (free bool, problem string, err error) {
	args := pgx.StrictNamedArgs{"source": sourceID, "owner": owner, "length": length}
	if err := db.pool.QueryRow(ctx, readQueueLease, args).Scan(&free, &problem); err != nil {
		return false, "", fmt.Errorf("read a queue's lease: %w", pg.MapError(err))
	}
	return free, problem, nil
}

// takeQueueLease commits asynchronously. If a crash loses the lease, the worst result is a takeover.
const takeQueueLease = `
INSERT INTO queue_lease AS l (source_id, owner, expires_at)
SELECT @source, @owner, now() + @length::interval FROM set_config('synchronous_commit', 'off', true)
ON CONFLICT (source_id) DO UPDATE SET owner = @owner, expires_at = excluded.expires_at
WHERE l.owner = @owner OR ` + queueLeaseIsFree

// TakeQueueLease takes or renews the lease on a source's queue. It returns false while another instance has it.
func (db *DB) TakeQueueLease(ctx context.Context, sourceID int64, owner string, length time.Duration) (bool, error) {
	args := pgx.StrictNamedArgs{"source": sourceID, "owner": owner, "length": length}
	tag, err := db.pool.Exec(ctx, takeQueueLease, args)
	if err != nil {
		return false, fmt.Errorf("take a queue's lease: %w", pg.MapError(err))
	}
	return tag.RowsAffected() > 0, nil
}

const releaseQueueLease = `UPDATE queue_lease SET expires_at = '-infinity' WHERE source_id = @source AND owner = @owner`

// ReleaseQueueLease releases owner's lease, so that another instance needn't wait for it to expire.
func (db *DB) ReleaseQueueLease(ctx context.Context, sourceID int64, owner string) error {
	args := pgx.StrictNamedArgs{"source": sourceID, "owner": owner}
	if _, err := db.pool.Exec(ctx, releaseQueueLease, args); err != nil {
		return fmt.Errorf("release a queue's lease: %w", pg.MapError(err))
	}
	return nil
}

const readSoleConsumer = `SELECT EXISTS (SELECT FROM queue_lease WHERE source_id = @source AND sole_consumer)`

// SoleConsumer reports whether a reader of the source was its queue's only consumer, and may still be subscribed.
func (db *DB) SoleConsumer(ctx context.Context, sourceID int64) (sole bool, err error) {
	if err := db.pool.QueryRow(ctx, readSoleConsumer, pgx.StrictNamedArgs{"source": sourceID}).Scan(&sole); err != nil {
		return false, fmt.Errorf("read a queue's lease: %w", pg.MapError(err))
	}
	return sole, nil
}

const setSoleConsumer = `UPDATE queue_lease SET sole_consumer = @sole WHERE source_id = @source AND owner = @owner`

// SetSoleConsumer sets the result of SoleConsumer. It does nothing if another instance has taken owner's lease.
func (db *DB) SetSoleConsumer(ctx context.Context, sourceID int64, owner string, sole bool) error {
	args := pgx.StrictNamedArgs{"source": sourceID, "owner": owner, "sole": sole}
	if _, err := db.pool.Exec(ctx, setSoleConsumer, args); err != nil {
		return fmt.Errorf("update a queue's lease: %w", pg.MapError(err))
	}
	return nil
}
