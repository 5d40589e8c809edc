package delivery

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// Record commits each result whose claim token is still the delivery's, and reports the effect of each. The lease
// doesn't matter until the leader has reclaimed the delivery. Record is safe to repeat after ErrUnavailable, because
// results that were already committed are recognized by their tokens.
func (s *Store) Record(ctx context.Context, owner string, results []inbox.Result) ([]inbox.Recorded, error) {
	effects := make([]inbox.Recorded, 0, len(results))

	// The statements report by delivery. A batch can have results for two claims of one delivery, if the first has
	// expired. Those are recorded one after the other, or the stale one would pass for the valid one.
	for len(effects) < len(results) {
		rest := results[len(effects):]
		rec := &recording{owner: owner, results: rest[:distinctDeliveries(rest)]}
		if err := s.commit(ctx, rec); err != nil {
			s.failedClaims.addNext(results)
			return nil, fmt.Errorf("record %d results: %w", len(rec.results), err)
		}

		rec.attempts.wakeOthers(ctx, s.Pool)
		for _, r := range rec.results {
			status := rec.statuses[r.DeliveryID]
			effect := inbox.Recorded{Status: status, Stale: status == "", Spacing: rec.spacings[r.DeliveryID].left}
			rec.steps.report(&r, &effect)
			effects = append(effects, effect)
		}
	}

	return effects, nil
}

// distinctDeliveries returns the number of results before the first one that repeats a delivery.
func distinctDeliveries(results []inbox.Result) int {
	seen := make(map[inbox.DeliveryID]bool, len(results))
	for i := range results {
		if seen[results[i].DeliveryID] {
			return i
		}
		seen[results[i].DeliveryID] = true
	}
	return len(results)
}

// commit records results in a transaction of their own.
func (s *Store) commit(ctx context.Context, rec *recording) error {
	committed := false // a second try of recordStale must keep the claims in rec.steps
	return s.Pool.Persist(ctx, func(conn pg.Session) (err error) {
		switch {
		case committed:
		case s.needsOnlyWrite(rec.results):
			rec.steps = &laneSteps{}
			rec.attempts = nil
			err = s.writeResults(ctx, conn, rec)
		default:
			rec.steps = nil
			err = pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error { return s.record(ctx, tx, rec) })
		}
		if err != nil {
			return err
		}

		committed = true
		return recordStale(ctx, conn, rec)
	})
}

// needsOnlyWrite reports whether writeResults is the only step of record that has work. That is the usual case.
func (s *Store) needsOnlyWrite(results []inbox.Result) bool {
	notifies := slices.ContainsFunc(results, mayPark) && s.WantsNotices()
	return !notifies && !slices.ContainsFunc(results, s.mayBeState) && !slices.ContainsFunc(results, s.concernsRules)
}
