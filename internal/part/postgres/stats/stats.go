package stats

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/feature/relaystate"
	"github.com/inboxd/inboxd/internal/inbox"
)

// The limits of the statistics. A count that reaches its limit reports that it did.
const (
	statsSample  = 10_000 // the newest messages of the window, and its newest outcomes for the latencies
	statsEnded   = 30_000 // the newest outcomes and failed attempts of the window, each
	statsBacklog = 60_000 // deliveries in total, shared equally among the handlers
	statsLeast   = 200    // the minimum share of a handler
	statsRefused = 5_000  // quarantined requests in total; each source gets at least statsLeast
)

// Stats returns statistics for the sources and handlers that within allows. Rates and latencies cover the last window.
func (db *DB) Stats(ctx context.Context, within *inbox.Reach, window time.Duration) (*inbox.Stats, error) {
	s, err := db.stats(ctx, within, window)
	if err != nil {
		return nil, fmt.Errorf("read statistics: %w", pg.MapError(err))
	}
	return s, nil
}

func (db *DB) stats(ctx context.Context, within *inbox.Reach, window time.Duration) (*inbox.Stats, error) {
	s := &inbox.Stats{Window: window}
	received, err := db.readReceived(ctx, within, s)
	if err != nil {
		return nil, err
	}
	list, err := db.readWaiting(ctx, within)
	if err != nil {
		return nil, err
	}
	s.Backlog = make(map[inbox.Status]inbox.Count)
	for _, w := range list {
		s.Handlers = append(s.Handlers, w.HandlerStats)
		for status, n := range w.Backlog {
			s.Backlog[status] = s.Backlog[status].Add(n)
			s.Unfinished = s.Unfinished.Add(n)
		}
	}
	if s.Unfinished.AtLeast && within == nil {
		// The count hit its limit, so PostgreSQL's estimate of the total is more accurate.
		estimate, err := db.estimateRows(ctx, "delivery")
		if err != nil {
			return nil, err
		}
		if estimate > s.Unfinished.N {
			s.Unfinished = inbox.Count{N: estimate, Estimated: true}
		}
	}
	if err := db.readEnded(ctx, within, s); err != nil {
		return nil, err
	}
	if err := db.readLatencies(ctx, within, s); err != nil {
		return nil, err
	}
	if s.Sources, err = db.sourceStats(ctx, within, true); err != nil {
		return nil, err
	}
	for i := range s.Sources {
		s.Sources[i].Received = received[s.Sources[i].SourceID]
	}
	if s.Outboxes, err = relaystate.OutboxStates(ctx, db.pool, within); err != nil {
		return nil, err
	}
	if s.Queues, err = relaystate.NewDB(db.pool).QueueStates(ctx, within); err != nil {
		return nil, err
	}
	handlers, err := db.busyHandlers(ctx, list)
	if err != nil {
		return nil, err
	}
	byID := statsByHandler(s)
	for _, h := range handlers {
		if stats := byID[h.ID]; stats != nil {
			stats.OpenBreaker = h.OpenBreaker
		}
	}
	s.Parking, err = db.parking(ctx, within, handlers, list)
	return s, err
}

// busyHandlers returns the handlers that have a backlog or an open breaker. Decrypting the secrets of thousands of
// idle handlers would take longer than all the counting.
func (db *DB) busyHandlers(ctx context.Context, list []waiting) ([]*inbox.Handler, error) {
	var ids []int64
	for _, w := range list {
		if !w.empty() {
			ids = append(ids, w.HandlerID)
		}
	}
	return db.core.HandlersWithBreakers(ctx, ids)
}

// average returns the rate of n events in the window.
func average(n int64, window time.Duration, estimated bool) inbox.Rate {
	return inbox.Rate{PerMinute: float64(n) / window.Minutes(), Estimated: estimated}
}

func statsByHandler(s *inbox.Stats) map[int64]*inbox.HandlerStats {
	byID := make(map[int64]*inbox.HandlerStats, len(s.Handlers))
	for i := range s.Handlers {
		byID[s.Handlers[i].HandlerID] = &s.Handlers[i]
	}
	return byID
}

// estimateRows returns a table's number of rows according to PostgreSQL's statistics.
func (db *DB) estimateRows(ctx context.Context, table string) (n int64, err error) {
	err = db.pool.QueryRow(ctx, `
SELECT greatest(reltuples, pg_stat_get_live_tuples(oid), 0)::bigint FROM pg_class WHERE oid = @table::text::regclass`,
		pgx.StrictNamedArgs{"table": table}).Scan(&n)
	return n, err
}
