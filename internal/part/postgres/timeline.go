package postgres

import (
	"context"
	"slices"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/feature/orderbreak"
	"github.com/inboxd/inboxd/internal/inbox"
)

// timelineEntries is the maximum number of attempts, outcomes and audit entries in a timeline. The newest are shown.
const timelineEntries = 1000

// Timeline returns the history of a message, or ErrNotFound.
func (db *DB) Timeline(ctx context.Context, id int64) (*inbox.Timeline, error) {
	m, err := db.Message(ctx, id)
	if err != nil {
		return nil, err
	}
	// The time prunes the partitions of days before the message.
	f := inbox.LedgerFilter{Message: id, From: m.ReceivedAt.Add(-pg.LedgerSlack)}
	attempts, err := db.ListAttempts(ctx, f, inbox.LedgerPosition{}, timelineEntries)
	if err != nil {
		return nil, err
	}
	outcomes, err := db.ListOutcomes(ctx, f, inbox.LedgerPosition{}, timelineEntries)
	if err != nil {
		return nil, err
	}
	acts, err := db.ListAudit(ctx, inbox.AuditFilter{Message: id}, 0, timelineEntries)
	if err != nil {
		return nil, err
	}
	now, err := db.registered(ctx)
	if err != nil {
		return nil, err
	}
	different, kept, err := db.differentBodies(ctx, m)
	if err != nil {
		return nil, err
	}
	sent, err := db.sentPreviews(ctx, id)
	if err != nil {
		return nil, err
	}
	slices.Reverse(attempts.Items)
	slices.Reverse(outcomes.Items)
	slices.Reverse(acts.Items)
	t := inbox.NewTimeline(m, attempts.Items, outcomes.Items, acts.Items, now)
	t.AddDifferent(ctx, different, kept)
	t.AddSent(sent)
	return t, orderbreak.Explain(ctx, db.pool, t)
}
