package quarantine

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

const (
	// lockOrdinary omits the requests that need the further steps of Accept. It waits for no lock, because a trim locks
	// requests in another order.
	lockOrdinary = `
SELECT q.id, q.numbers, q.received_at, q.refused_for
FROM quarantine AS q JOIN source AS s ON s.id = q.source_id
WHERE q.id = ANY (@ids) AND q.` + isRefused + ` AND ` + isWithinRetention + `
ORDER BY q.id FOR UPDATE OF q SKIP LOCKED`

	deleteAll = `DELETE FROM quarantine WHERE id = ANY (@ids)`
)

// errUnusual rolls back a transaction of AcceptTogether.
var errUnusual = errors.New("a request must be accepted by itself")

// passedRequest is a quarantined request that now passes verification, with its routed messages.
type passedRequest struct {
	ID       int64
	Messages []inbox.Message
}

// AcceptTogether is like Accept for each request in the order of their ids, but takes one transaction. It returns the
// results by request. It stores nothing and returns nil if one of them needs Accept, for example because it is gone or
// has a different body.
func (db *DB) AcceptTogether(
	ctx context.Context, by inbox.Actor, version int64, byRequest map[int64][]inbox.Message,
) (stored map[int64][]inbox.Stored, err error) {
	var requests []passedRequest
	for _, id := range slices.Sorted(maps.Keys(byRequest)) {
		requests = append(requests, passedRequest{ID: id, Messages: byRequest[id]})
	}

	err = db.pool.Persist(ctx, func(conn pg.Session) error {
		err := pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) (err error) {
			stored, err = db.storeTogether(ctx, tx, by, version, requests)
			return err
		})
		if errors.Is(err, errUnusual) {
			return nil // the connection is fine
		}
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("accept %d quarantined requests: %w", len(requests), err)
	}
	return stored, nil
}

// lockedRequest is a row of lockOrdinary.
type lockedRequest struct {
	ID         int64
	Numbers    []int64
	ReceivedAt time.Time
	RefusedFor string
}

func (db *DB) storeTogether(
	ctx context.Context, tx pgx.Tx, by inbox.Actor, version int64, requests []passedRequest,
) (map[int64][]inbox.Stored, error) {
	ids := pgx.StrictNamedArgs{"ids": pg.Column(requests, func(r *passedRequest) int64 { return r.ID })}
	rows, _ := tx.Query(ctx, lockOrdinary, pg.Planned, ids)
	locked, err := pgx.CollectRows(rows, pgx.RowToStructByPos[lockedRequest])
	if err != nil {
		return nil, err
	}
	messages, at, ok := join(requests, locked)
	if !ok {
		return nil, errUnusual
	}

	if _, err := tx.Exec(ctx, makeDays, pgx.StrictNamedArgs{"received_at": at.ReceivedAt}); err != nil {
		return nil, err
	}
	var all []inbox.Stored
	err = db.deliveries.JoinLanes(ctx, tx, messages, func() (err error) {
		all, err = insert(ctx, tx, db.core, version, messages, at)
		return err
	})
	if err != nil {
		return nil, err
	}
	if slices.ContainsFunc(all, func(s inbox.Stored) bool { return s.DifferentBody }) {
		return nil, errUnusual
	}

	if _, err := tx.Exec(ctx, deleteAll, pg.Planned, ids); err != nil {
		return nil, err
	}

	var entries []acceptedMessage
	stored := make(map[int64][]inbox.Stored, len(requests))
	for i, r := range requests {
		stored[r.ID] = all[:len(r.Messages)]
		all = all[len(r.Messages):]
		was := auditedQuarantined{RefusedFor: locked[i].RefusedFor, ReceivedAt: locked[i].ReceivedAt}
		entries = append(entries, acceptedMessages(r, was, stored[r.ID])...)
	}
	return stored, auditAcceptance(ctx, tx, by, entries)
}

// join returns the messages of all requests, with their reserved numbers. ok is false if one statement can't store
// them as successive ones would.
func join(requests []passedRequest, locked []lockedRequest) (messages []inbox.Message, at Arrival, ok bool) {
	if len(locked) != len(requests) {
		return nil, at, false
	}

	ids := make(map[string]bool)
	for i, r := range requests {
		n := len(r.Messages)
		if locked[i].ID != r.ID || len(locked[i].Numbers) < n {
			return nil, at, false
		}
		// The insert looks for a former id only among the stored messages.
		if slices.ContainsFunc(r.Messages, func(m inbox.Message) bool { return m.FormerID != "" && ids[m.FormerID] }) {
			return nil, at, false
		}

		for _, m := range r.Messages {
			ids[m.MessageID] = true
		}
		messages = append(messages, r.Messages...)
		at.Numbers = append(at.Numbers, locked[i].Numbers[:n]...)
		at.ReceivedAt = append(at.ReceivedAt, slices.Repeat([]time.Time{locked[i].ReceivedAt}, n)...)
	}
	return messages, at, true
}
