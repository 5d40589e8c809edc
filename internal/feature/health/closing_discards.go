package health

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"

	"github.com/dustin/go-humanize/english"
)

// This file has what the notices say of a handler that was deleted.

// discarded is trouble that is over as soon as it is known, so its Since lets the incident open at once.
func discarded(d tally.Discard) tally.Trouble {
	return tally.Trouble{
		Severity: tally.Warning, Since: d.Last.Add(-patience), Until: d.Last, Affected: d.Total,
		Kind: "deliveries_discarded", Summary: discardText(d),
	}
}

func discardText(d tally.Discard) string {
	deliveries := english.Plural(int(d.Total), "delivery was", "deliveries were")
	return deliveries + " discarded, because the handler " + d.Handler +
		" was deleted. You can replay them to another handler."
}

// discardOf returns nil unless deliveries of the handler were discarded because it was deleted.
func (a *Aftermath) discardOf(handler int64) *tally.Discard {
	at := slices.IndexFunc(a.Latest.Discards, func(d tally.Discard) bool { return d.HandlerID == handler })
	if at < 0 {
		return nil
	}
	return &a.Latest.Discards[at]
}

// replayCommands names the handler that has taken the deleted one's name, if there is one.
func (a *Aftermath) replayCommands(d *tally.Discard) []string {
	to := tally.NewHandler
	if slices.ContainsFunc(a.Snapshot.Handlers, func(h *inbox.Handler) bool { return h.Name == d.Handler }) {
		to = d.Handler
	}
	return []string{tally.ReplayDiscards(inbox.Reference(d.Handler, d.HandlerID), to) + " --dry-run"}
}

// maxUnreplayed ends the count early if a large backlog is still waiting.
const maxUnreplayed = 1000

// unreplayed returns a leftover unless all discarded deliveries have been replayed. d may be nil.
func (a *Aftermath) unreplayed(ctx context.Context, d *tally.Discard) []tally.Leftover {
	if d == nil {
		return nil
	}
	l := tally.Leftover{
		Kind: "deliveries_discarded", HandlerID: d.HandlerID, Name: d.Handler,
		Text: discardText(*d), Commands: a.replayCommands(d),
	}

	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	switch n, err := a.Store.Unreplayed(ctx, *d, maxUnreplayed); {
	case err != nil: // the notice doesn't wait for the count
		l.Text += " inboxd couldn't check whether that has been done."
	case n == 0:
		return nil
	case n < min(d.Total, maxUnreplayed):
		l.Text += " " + english.Plural(int(n), "of them hasn't", "of them haven't") + " been replayed yet."
	}
	return []tally.Leftover{l}
}

// countUnreplayed finds the discards by their time, because outcome has no index by handler. A discard is made up for
// when a replay brings its message to a handler that didn't have it. A handler that subscribed beside the deleted one
// has a run with replay_no 0, so a replay to that handler only repeats its own delivery.
//
// A handler that has made up for one discard is a successor. A replay to it skips the messages that it already has, so
// those count too, unless it has discarded them. The successors are read only when a row needs them.
const countUnreplayed = `
WITH discard AS NOT MATERIALIZED (
    SELECT id FROM outcome
    WHERE finished_at BETWEEN @first AND @last AND handler_id = @handler AND result = 'DISCARDED'
), successor AS MATERIALIZED (
    SELECT DISTINCT s.handler_id
    FROM discard AS o,
         LATERAL (SELECT handler_id FROM (` + otherRuns + `) AS run
                  GROUP BY handler_id HAVING bool_and(is_later_replay)) AS s
)
SELECT count(*) FROM (
    SELECT FROM discard AS o
    WHERE NOT EXISTS (
        SELECT FROM (` + otherRuns + `) AS run
        GROUP BY handler_id
        HAVING bool_and(is_later_replay) OR (bool_or(is_kept) AND handler_id IN (SELECT handler_id FROM successor)))
    LIMIT @limit
) AS unreplayed`

// otherRuns selects the runs of the message o.id at other handlers than the deleted one.
const otherRuns = `
SELECT handler_id, replay_no > 0 AS is_later_replay, true AS is_kept
FROM delivery WHERE id = o.id AND handler_id <> @handler AND repair IS NULL
UNION ALL
SELECT handler_id, replay_no > 0 AND finished_at >= @first, result <> 'DISCARDED'
FROM outcome WHERE id = o.id AND handler_id <> @handler`

// Unreplayed implements AftermathStore.
func (db *DB) Unreplayed(ctx context.Context, d tally.Discard, limit int64) (n int64, err error) {
	args := pgx.StrictNamedArgs{"handler": d.HandlerID, "first": d.First, "last": d.Last, "limit": limit}
	err = db.pool.QueryRow(ctx, countUnreplayed, pg.Planned, args).Scan(&n)
	return n, pg.MapError(err)
}

// skippedByDeleted returns a leftover if the expression of a deleted handler has failed during its incident. That
// finding has ended with the handler.
func skippedByDeleted(i *Incident, began time.Time) []tally.Leftover {
	if !i.hadFinding("expression_failed") {
		return nil
	}
	return []tally.Leftover{{
		Kind: "expression_failed", HandlerID: i.HandlerID, Name: i.Name, Unchecked: true,
		Text: "The handler " + i.Name + " was deleted, and never got the messages on which its expression failed. " +
			"The replay also repeats those that it got meanwhile.",
		Commands: []string{"inboxd replay --missed --to-handler NEW --from " + formatTime(began) + " --dry-run"},
	}}
}
