package jobs

import (
	"cmp"
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/counted"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// This file binds a job to what its dry run has counted. Such a job acts on the deliveries that were counted and still
// match, and reports the difference in both directions.

func itemOf(message int64, item inbox.JobItem) counted.Item {
	return counted.Item{ID: message, Handler: item.HandlerID, Run: item.ReplayNo}
}

const readInFlight = `SELECT claim_seq FROM delivery WHERE status = 'PROCESSING'`

// restOf describes the matches that a dry run hasn't reached. An attempt that is still in flight has a claim below the
// fence, but its delivery fails or finishes only after the dry run.
func (db *DB) restOf(ctx context.Context, dry *inbox.Job) (*counted.Rest, error) {
	rows, _ := db.pool.Query(ctx, readInFlight, pg.Planned)
	inFlight, err := pgx.CollectRows(rows, pgx.RowTo[int64])
	return &counted.Rest{After: dry.Cursor, Top: dry.Top, At: dry.CreatedAt, Fence: dry.Fence, InFlight: inFlight}, err
}

const readSelection = `SELECT selection FROM job WHERE id = @id`

// countedFor returns what a stored job is bound to, or nil. The column can be large, so only this reads it.
func (db *DB) countedFor(ctx context.Context, j *inbox.Job) (*counted.Set, error) {
	if !j.Bound {
		return nil, nil
	}
	var text string
	if err := db.pool.QueryRow(ctx, readSelection, pg.Planned, pgx.StrictNamedArgs{"id": j.ID}).Scan(&text); err != nil {
		return nil, err
	}
	return counted.Parse(string(j.Action), text)
}

// keepCounted returns the items of a message that the dry run covers, and notes the others as new matches.
func (s *selection) keepCounted(
	j *inbox.Job, set *counted.Set, m *inbox.MessageState, items []inbox.JobItem, registered []*inbox.Handler,
) (kept []inbox.JobItem) {
	for _, item := range items {
		if set.Has(itemOf(m.ID, item)) || isInRest(j, set.Rest, m, item, registered) {
			kept = append(kept, item)
		} else {
			s.NewMatches = append(s.NewMatches, inbox.DeliveryID{Message: m.ID, Handler: item.HandlerID})
		}
	}
	return kept
}

// isInRest reports whether the dry run would have counted an item if it hadn't stopped early.
func isInRest(
	j *inbox.Job, rest *counted.Rest, m *inbox.MessageState, item inbox.JobItem, registered []*inbox.Handler,
) bool {
	if !rest.Has(m.ID) {
		return false
	}

	handler := item.HandlerID
	if j.ToHandler != 0 {
		handler = cmp.Or(j.Filter.HandlerID, handler) // the delivery that has matched
	}
	at := slices.IndexFunc(m.Deliveries, func(d inbox.DeliveryState) bool { return d.DeliveryID.Handler == handler })
	if at < 0 || isDiscardedAtDeleted(m.Deliveries[at], registered) {
		return true
	}

	d := m.Deliveries[at]
	dry := inbox.Job{Action: j.Action, CreatedAt: rest.At, Fence: rest.Fence}
	return !changedSince(&dry, d) && !slices.Contains(rest.InFlight, d.ClaimSeq)
}

// noteChanged notes the counted deliveries that the selection has passed without finding them. The operator may have
// chosen only some of the handlers that the dry run has counted.
func (s *selection) noteChanged(j *inbox.Job, set *counted.Set) {
	found := make(map[inbox.DeliveryID]bool)
	for _, m := range s.Messages {
		for _, item := range m.Items {
			found[inbox.DeliveryID{Message: m.ID, Handler: item.HandlerID}] = true
		}
	}

	for _, item := range set.Between(j.Cursor, s.Next) {
		id := inbox.DeliveryID{Message: item.ID, Handler: item.Handler}
		isChosen := j.Targets == nil || j.Targets.IDs == nil || slices.Contains(j.Targets.IDs, id.Handler)
		if isChosen && !found[id] {
			s.Changed = append(s.Changed, id)
			found[id] = true
		}
	}

	// A counted delivery that was replayed since is reported once.
	s.NewMatches = slices.DeleteFunc(s.NewMatches, func(id inbox.DeliveryID) bool { return found[id] })
}

// passedBy returns the deliveries of the messages with after < id <= last. If last is 0, there is no upper limit.
func passedBy(deliveries []inbox.DeliveryID, after, last int64) []inbox.DeliveryID {
	return slices.DeleteFunc(slices.Clone(deliveries), func(d inbox.DeliveryID) bool {
		return d.Message <= after || (last != 0 && d.Message > last)
	})
}
