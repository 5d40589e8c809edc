package connect

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/units"
)

// readHistories hides its limit from the planner, and uses ANY, so that only the index by source has the order. The
// primary key would be read for each source, with the messages of all the others.
const readHistories = `
SELECT s.id, h.*
FROM unnest(@sources::bigint[]) AS s (id)
CROSS JOIN LATERAL (
    SELECT count(*), coalesce(max(received_at) - min(received_at), '0'), coalesce(max(pause), '0')
    FROM (SELECT received_at, received_at - lag(received_at) OVER (ORDER BY received_at) AS pause
          FROM (SELECT received_at FROM inbox_message WHERE source_id = ANY (ARRAY [s.id])
                ORDER BY source_id DESC, id DESC LIMIT (SELECT @each::integer)) AS m) AS m
) AS h`

const (
	day = 24 * time.Hour

	// The numbers of messages that are read: of all sources together, and of each.
	historyInAll, minHistory, maxHistory = 50_000, 100, 5000
)

// history describes a source's latest messages.
type history struct {
	Source             int64
	Messages           int
	Span, LongestPause time.Duration
}

// silentAfter returns a time that the source's provider is unlikely to stay silent for, or 0 if the history is too
// short. cut means that the source has older messages too.
func (h history) silentAfter(cut bool) time.Duration {
	if h.Messages < 10 || (h.Span < day && !cut) {
		return 0
	}
	after := (2 * h.LongestPause).Truncate(time.Hour) + time.Hour
	if h.Span < 7*day { // it may lack a night or a weekend
		return max(after, day)
	}
	return after
}

// SuggestSilentAfter returns a note for each enabled webhook source that has a history, but no silent_after.
func (s *Safeguards) SuggestSilentAfter(ctx context.Context, sources []*inbox.Source) ([]inbox.Finding, error) {
	names := map[int64]string{}
	for _, source := range sources {
		if source.Enabled && source.TakesRequests() && source.SilentAfter == 0 {
			names[source.ID] = source.Name
		}
	}
	if len(names) == 0 {
		return nil, nil
	}
	each := min(max(historyInAll/len(names), minHistory), maxHistory)
	rows, _ := s.Pool.Query(ctx, readHistories, pg.Planned,
		pgx.StrictNamedArgs{"sources": slices.Sorted(maps.Keys(names)), "each": each})
	histories, err := pgx.CollectRows(rows, pgx.RowToStructByPos[history])
	if err != nil {
		return nil, fmt.Errorf("read the sources' pauses: %w", pg.MapError(err))
	}
	var notes []inbox.Finding
	for _, h := range histories {
		if after, name := h.silentAfter(h.Messages == each), names[h.Source]; after > 0 {
			notes = append(notes, inbox.Finding{
				Severity: inbox.SeverityNote, Kind: "no_silent_after", Source: name,
				Problem: "Nobody is told if the provider of the source " + name + " stops sending.",
				Effect: fmt.Sprintf("The longest pause between its last %d messages was %s.",
					h.Messages, units.Duration(h.LongestPause)),
				Commands: []string{fmt.Sprintf("inboxd sources change %s --silent-after %dh", name, after/time.Hour)},
			})
		}
	}
	return notes, nil
}
