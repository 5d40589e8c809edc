package delivery

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// recording is a batch of results for different deliveries, and what has become of them.
type recording struct {
	owner   string
	results []inbox.Result

	statuses Statuses      // a stale result has none
	attempts EndedAttempts // those that the rules of pass_rejected have seen
	steps    *laneSteps    // nil unless the results may claim the next deliveries of their lanes
	spacings spacings
}

// record stores results, and all that follows from them. A step without work runs no statement.
func (s *Store) record(ctx context.Context, tx pgx.Tx, rec *recording) (err error) {
	// Read what the results will overwrite.
	if rec.attempts, err = ReadAttempts(ctx, tx, filter(rec.results, s.concernsRules)); err != nil {
		return err
	}
	states, err := s.readStateResults(ctx, tx, rec.results)
	if err != nil {
		return err
	}

	// Lock the lanes, and write the results. states.lanes is empty without latest_only, and writeResults then locks
	// them. The results of a reclaim name no lane, because the reclaim has locked those.
	if err := LockLanes(ctx, tx, states.lanes); err != nil {
		return err
	}
	if err := s.writeResults(ctx, tx, rec); err != nil {
		return err
	}

	// With latest_only, settle the states, and advance their lanes.
	if err := s.settleResults(ctx, tx, states, rec.statuses); err != nil {
		return err
	}
	if err := Advance(ctx, tx, states.lanes); err != nil {
		return err
	}

	// With pass_rejected, apply the rules. They come after the advance, because they may replace the new head.
	rec.attempts = rec.attempts.among(rec.statuses)
	if err := rec.attempts.ApplyRules(ctx, tx); err != nil {
		return err
	}

	// Notify.
	return s.NotifyParked(ctx, tx, rec.statuses)
}

// writeResults locks the lanes, finishes, fails or releases each delivery, and spaces and advances the lanes. That is
// one round trip, and outside a transaction it is one of its own.
//
// Each statement checks the claim's token, and leaves a row with another token unchanged.
//
// The statements must find their rows by primary key regardless of the statistics, which are never accurate for a
// table that constantly fills and empties. This explains three unusual choices:
//   - They join delivery in the form that pg.KeepPlans requires.
//   - They omit status = 'PROCESSING', which a CHECK already ties to the token. The condition would attract the
//     planner to the lease index, which has a dead entry for every delivery since the last VACUUM.
//   - Their arrays are wrapped in sub-selects, which hide the lengths, so that PostgreSQL caches one plan.
func (s *Store) writeResults(ctx context.Context, conn pg.Conn, rec *recording) (err error) {
	var done, inOrder, failed, released, dropped []inbox.Result
	for _, r := range rec.results {
		switch {
		case r.Verdict == inbox.VerdictDone && r.InOrder.Key != "":
			inOrder = append(inOrder, r)
		case r.Verdict == inbox.VerdictDone:
			done = append(done, r)
		case dropsRepair(r):
			dropped = append(dropped, r)
		case r.Verdict == inbox.VerdictRelease:
			released = append(released, r)
		default:
			failed = append(failed, r)
		}
	}

	if err := s.setLateKeys(ctx, conn, inOrder); err != nil {
		return err
	}
	if rec.spacings, err = s.decideSpacings(ctx, conn, rec.results); err != nil {
		return err
	}

	rec.statuses = make(Statuses, len(rec.results))
	read := func(rows pgx.Rows) error { return readStatuses(rows, rec.statuses) }
	lanes := s.lanesOfResults(rec.results)
	return pg.KeepPlans(ctx, conn, func(batch *pgx.Batch) {
		if len(lanes) > 0 {
			batch.Queue(LockLanesSQL, lockArgs(lanes, newestID))
		}
		if len(done) > 0 {
			batch.Queue(recordDone, doneArgs(done)).Query(read)
		}
		if len(inOrder) > 0 {
			batch.Queue(recordDoneInOrder, doneInOrderArgs(inOrder)).Query(read)
		}
		if len(failed) > 0 {
			batch.Queue(recordFailed, s.failedArgs(rec.owner, failed)).Query(read)
		}
		if len(released) > 0 {
			batch.Queue(recordReleased, claimArgs(released)).Query(read)
		}
		if len(dropped) > 0 {
			batch.Queue(endRepairs, endRepairsArgs(dropped)).Query(read)
		}
		if len(rec.spacings) > 0 {
			batch.Queue(spaceLanes, rec.spacings.args())
		}
		if len(lanes) > 0 {
			rec.steps.advance(batch, lanes, filter(rec.results, asksForNext))
		}
	})
}

// lanesOfResults returns the lanes that may advance, because a result finishes or parks one of their deliveries,
// or ends a probe or a repair. It includes the lanes that the rules of pass_rejected must see.
func (s *Store) lanesOfResults(results []inbox.Result) (lanes []inbox.Lane) {
	for _, r := range results {
		ends := r.Verdict == inbox.VerdictDone || mayPark(r) || dropsRepair(r) || !r.ProbeUntil.IsZero()
		if r.OrderingKey != "" && (ends || s.concernsRules(r)) {
			lanes = append(lanes, r.Lane())
		}
	}
	return lanes
}

func readStatuses(rows pgx.Rows, statuses Statuses) error {
	var (
		id     inbox.DeliveryID
		status string
	)
	_, err := pgx.ForEachRow(rows, []any{&id.Message, &id.Handler, &status}, func() error {
		statuses[id] = inbox.Status(status)
		return nil
	})
	return err
}
