package outboxreader

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// standing is what the database knows of a source, and of the owner of its outbox's lease. The Unix epoch
// stands for never.
type standing struct {
	Now        time.Time
	Run        time.Time // the start of the source's current run
	ReadBefore time.Time // until when it has read before this run
	Admitted   bool      // saveAdmitted or Enable was called in this run
	Counted    bool      // it has owned the lease in this run, perhaps on another instance
	Held       bool
	HasOlder   bool // an older outbox source is enabled

	OwnerReports   bool      // the owner's instance reports to this database
	OwnerSource    string    // the owner's source; "" unless the owner's run is one that this database knows
	OwnerEnabled   bool      // that source is enabled
	OwnerCountedAt time.Time // when that source has last counted an outbox
}

const (
	// currentRun has the current run of the source @source.
	currentRun = `
WITH jump AS (
    SELECT coalesce(max(at), 'epoch') AS at FROM sequence_jump
), own AS (
    SELECT s.id, run, o.admitted_at, o.counted_at, o.held,
           CASE WHEN o.admitted_at >= run THEN o.read_before
                ELSE least(greatest(o.counted_at, o.admitted_at, 'epoch'), run) END AS read_before
    FROM source AS s LEFT JOIN outbox_state AS o ON o.source_id = s.id, jump, greatest(s.created_at, jump.at) AS run
    WHERE s.id = @source
)`

	// selectStanding compares the owner's report with the latest one, because no instance can report while the
	// database is read-only or full.
	selectStanding = currentRun + `
SELECT now(), run, own.read_before, (own.admitted_at >= run) IS TRUE, (own.counted_at >= run) IS TRUE, own.held IS TRUE,
       EXISTS (SELECT FROM source WHERE id < @source AND provider = @provider AND enabled AND deleted_at IS NULL),
       EXISTS (SELECT FROM instance
               WHERE name = @instance AND reported_at >= jump.at
                 AND reported_at > (SELECT max(reported_at) FROM instance) - interval '30 s'),
       coalesce(s.name, ''), (s.enabled AND s.deleted_at IS NULL) IS TRUE, coalesce(o.counted_at, 'epoch')
FROM own CROSS JOIN jump
LEFT JOIN source AS s ON s.id = @owner AND (s.created_at = @run OR @run IN (SELECT at FROM sequence_jump))
LEFT JOIN outbox_state AS o ON o.source_id = s.id`

	markAdmitted = currentRun + `
INSERT INTO outbox_state (source_id, admitted_at, read_before)
SELECT id, greatest(now(), run), read_before FROM own WHERE held OR NOT @only_held
ON CONFLICT (source_id) DO UPDATE
SET admitted_at = excluded.admitted_at, read_before = excluded.read_before, held = false`

	markHeld = `
INSERT INTO outbox_state (source_id, held) VALUES ($1, true) ON CONFLICT (source_id) DO UPDATE SET held = true`
)

// readStanding first lets the sequences jump if that is due, so that a fresh copy is in a run of its own.
func readStanding(ctx context.Context, conn pg.Conn, source int64, owner identity) (s standing, err error) {
	batch := &pgx.Batch{}
	batch.Queue(`SELECT guard_sequences()`)
	batch.Queue(selectStanding, pgx.StrictNamedArgs{
		"source": source, "provider": inbox.ProviderOutbox,
		"instance": inbox.ValidText(owner.Instance), "owner": owner.Source, "run": owner.Run,
	}).Query(func(rows pgx.Rows) (err error) {
		s, err = pgx.CollectExactlyOneRow(rows, pgx.RowToStructByPos[standing])
		return err
	})
	if err := conn.SendBatch(ctx, batch).Close(); err != nil {
		return s, fmt.Errorf("find out whether the source may read its outbox: %w", pg.MapError(err))
	}
	return s, nil
}

// saveAdmitted records that a source reads its outbox in its current run.
func saveAdmitted(ctx context.Context, conn pg.Conn, source int64) error {
	return saveStanding(ctx, conn, markAdmitted, pgx.StrictNamedArgs{"source": source, "only_held": false})
}

// saveHeld keeps a source from its outbox until it is admitted.
func saveHeld(ctx context.Context, conn pg.Conn, source int64) error {
	return saveStanding(ctx, conn, markHeld, source)
}

// Enable admits a source if it is held.
func Enable(ctx context.Context, conn pg.Conn, source int64) error {
	return saveStanding(ctx, conn, markAdmitted, pgx.StrictNamedArgs{"source": source, "only_held": true})
}

func saveStanding(ctx context.Context, conn pg.Conn, statement string, args any) error {
	if _, err := conn.Exec(ctx, statement, args); err != nil {
		return fmt.Errorf("record whether the source may read its outbox: %w", pg.MapError(err))
	}
	return nil
}
