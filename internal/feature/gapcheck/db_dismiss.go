package gapcheck

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/counted"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

const (
	isDismissible = `source_id = @source AND reported AND NOT dismissed AND NOT ` + gapEventArrived

	readDismissible  = `SELECT message_id FROM gap_event AS e WHERE ` + isDismissible
	dismissGapEvents = `UPDATE gap_event AS e SET dismissed = true WHERE message_id = ANY (@ids) AND ` + isDismissible
)

func dismissible(ctx context.Context, conn pg.Conn, source int64) ([]string, error) {
	rows, _ := conn.Query(ctx, readDismissible, pg.Planned, pgx.StrictNamedArgs{"source": source})
	return pgx.CollectRows(rows, pgx.RowTo[string])
}

// skippedSpan returns the item of the span that a source's checks have skipped. No event's id has a NUL.
func skippedSpan(r *inbox.GapRecord) counted.Item {
	return counted.Named(fmt.Sprintf("\x00%d %d", r.SkippedFrom.UnixMicro(), r.SkippedUntil.UnixMicro()))
}

// PlanDismissGaps returns how many events DismissGaps would dismiss, and their selection. It changes nothing.
func (db *DB) PlanDismissGaps(ctx context.Context, source *inbox.Source) (n int64, selection string, err error) {
	ids, err := dismissible(ctx, db.pool, source.ID)
	if err != nil {
		return 0, "", fmt.Errorf("count missing events: %w", pg.MapError(err))
	}
	states, err := db.GapStates(ctx, &inbox.Reach{Sources: []int64{source.ID}})
	if err != nil {
		return 0, "", err
	}

	set := counted.Set{Action: counted.Dismiss}
	if state := states[source.ID]; state != nil {
		set.Items = append(set.Items, skippedSpan(&state.GapRecord))
	}
	for _, id := range ids {
		set.Items = append(set.Items, counted.Named(id))
	}
	return int64(len(ids)), set.String(), nil
}

// DismissGaps stops reporting a source's missing events and its skipped span, or only those in confirmed if that isn't
// nil. It returns the number of events that it has dismissed, and of those that it has left.
func (db *DB) DismissGaps(
	ctx context.Context, by inbox.Actor, source *inbox.Source, confirmed *counted.Set,
) (n, left int64, err error) {
	isNew := func(item counted.Item) bool { return confirmed != nil && !confirmed.Has(item) }
	err = pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error {
		after := map[string]any{}
		err := changeGapRecord(ctx, tx, source.ID, func(r *inbox.GapRecord, _ time.Time) {
			if r.SkippedFrom.IsZero() || isNew(skippedSpan(r)) {
				return
			}
			after["skipped_from"] = r.SkippedFrom.UTC()
			after["skipped_until"] = r.SkippedUntil.UTC()
			if r.SkippedUntil.After(r.CheckedFrom) { // the source must not seem complete for that span
				r.CheckedFrom = r.SkippedUntil
			}
			r.ForgetSkipped()
		})
		if err != nil {
			return err
		}

		ids, err := dismissible(ctx, tx, source.ID)
		if err != nil {
			return err
		}
		missing := len(ids)
		ids = slices.DeleteFunc(ids, func(id string) bool { return isNew(counted.Named(id)) })
		left = int64(missing - len(ids))

		tag, err := tx.Exec(ctx, dismissGapEvents, pg.Planned, pgx.StrictNamedArgs{"source": source.ID, "ids": ids})
		if err != nil {
			return err
		}
		n = tag.RowsAffected()
		after["events"] = n
		return pg.Audit(ctx, tx, by, pg.Change{
			Action: inbox.GapsDismiss, Object: source.Name, Source: source.ID, After: after,
		})
	})
	if err != nil {
		return 0, 0, fmt.Errorf("dismiss missing events: %w", pg.MapError(err))
	}
	return n, left, nil
}
