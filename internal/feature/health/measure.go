package health

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/copyhold"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

const (
	tallyColumns = `t.kind, t.total, t.first_at, t.last_at, t.in_a_row, t.many_since, t.reason, t.detail, t.sample`

	readAnswers = `
SELECT now(), s.id, s.name, s.updated_at, ` + tallyColumns + `
FROM tally AS t JOIN source AS s ON s.id = t.source_id
WHERE s.deleted_at IS NULL AND s.enabled = @enabled AND (@sources::bigint[] IS NULL OR s.id = ANY (@sources))
  AND NOT (t.kind = 'different' AND s.ignore_different_bodies)`

	// readTrafficBefore reads the history, because a source's recent counts fade while it accepts nothing.
	readTrafficBefore = `
SELECT count(*), count(*) FILTER (WHERE t.accepted > 0), coalesce(sum(t.accepted), 0)::bigint
FROM source AS s
CROSS JOIN LATERAL generate_series(date_trunc('minute', @last::timestamptz),
    greatest(date_trunc('minute', s.created_at), @last - @window::interval + interval '1 microsecond'),
    interval '-1 minute') AS m (minute)
LEFT JOIN LATERAL (
    SELECT accepted FROM traffic WHERE minute = m.minute AND source_id = s.id AND handler_id = 0 LIMIT 1) AS t ON true
WHERE s.id = @source`

	// readHandlerTallies omits skipped messages for a token that may not see all sources: they aren't counted by source.
	readHandlerTallies = `
SELECT h.id, h.name, ` + tallyColumns + `
FROM tally AS t JOIN handler AS h ON h.id = t.handler_id
WHERE (@handlers::bigint[] IS NULL OR h.id = ANY (@handlers))
  AND NOT (t.kind = 'skipped' AND h.ignore_expression_failures)
  AND (@sources::bigint[] IS NULL OR NOT EXISTS (
      SELECT FROM source AS s
      WHERE s.deleted_at IS NULL AND s.id <> ALL (@sources)
        AND (s.name = ANY (h.sources) OR array_to_string(h.sources, '') ~ '[*?[]')))`

	readDeletedSources = `
SELECT name FROM source GROUP BY name HAVING bool_and(deleted_at IS NOT NULL AND isfinite(deleted_at))`
)

func tallyFields(kind *tally.Kind, t *tally.Tally) []any {
	return []any{
		kind, &t.Total, &t.First, &t.Last, &t.InARow, pg.Nullable(&t.ManySince), &t.Reason, &t.Detail, &t.Sample,
	}
}

// ReadAnswers adds the tallies to the statistics of sources that are enabled, or disabled. It appends the sources that
// have a tally and are missing in list.
func ReadAnswers(
	ctx context.Context, conn pg.Conn, within *inbox.Reach, enabled bool, list []inbox.SourceStats,
) ([]inbox.SourceStats, error) {
	var (
		now  time.Time
		s    inbox.SourceStats
		kind tally.Kind
		t    tally.Tally
	)

	args := pg.WithReach(within, pgx.StrictNamedArgs{"enabled": enabled})
	delete(args, "handlers")
	rows, _ := conn.Query(ctx, readAnswers, args)
	fields := append([]any{&now, &s.SourceID, &s.Source, &s.Changed}, tallyFields(&kind, &t)...)
	_, err := pgx.ForEachRow(rows, fields, func() error {
		at := slices.IndexFunc(list, func(known inbox.SourceStats) bool { return known.SourceID == s.SourceID })
		if at < 0 {
			at = len(list)
			list = append(list, s)
		}

		if of := list[at].Answers.Of(kind); of != nil { // otherwise it is from a later release
			*of = t
			list[at].Answers.At = now
		}
		return nil
	})

	for i := 0; i < len(list) && err == nil; i++ {
		if s, before := &list[i], &list[i].Answers.Before; s.Answers.Unsigned.InARow > 0 && !s.LastAccepted.IsZero() {
			err = conn.QueryRow(ctx, readTrafficBefore, pg.Planned, pgx.StrictNamedArgs{
				"source": s.SourceID, "last": s.LastAccepted, "window": inbox.TrafficWindow,
			}).Scan(&before.Minutes, &before.Active, &before.Accepted)
		}
	}
	return list, err
}

// Measure adds to v the progress and tallies of handlers, and the instances' reports.
func Measure(ctx context.Context, conn pg.Pool, within *inbox.Reach, v *inbox.Vitals) (err error) {
	if err := measureProgress(ctx, conn, within, v); err != nil {
		return err
	}
	if err := measureBusyKeys(ctx, conn, within, v); err != nil {
		return err
	}

	var (
		d    tally.Discard
		kind tally.Kind
	)
	v.Counts.Skipped = make(map[int64]tally.Tally)
	rows, _ := conn.Query(ctx, readHandlerTallies, pg.WithReach(within, pgx.StrictNamedArgs{}))
	_, err = pgx.ForEachRow(rows, append([]any{&d.HandlerID, &d.Handler}, tallyFields(&kind, &d.Tally)...), func() error {
		switch kind {
		case tally.Skipped:
			v.Counts.Skipped[d.HandlerID] = d.Tally
		case tally.Discarded:
			v.Counts.Discards = append(v.Counts.Discards, d)
		}
		return nil
	})
	if err != nil {
		return err
	}

	rows, _ = conn.Query(ctx, readDeletedSources)
	v.Counts.DeletedSources, err = pgx.CollectRows(rows, pgx.RowTo[string])
	slices.Sort(v.Counts.DeletedSources)
	if err != nil {
		return err
	}

	mark, err := copyhold.Read(ctx, conn)
	v.Counts.HeldBy = mark.HeldBy
	if err != nil && !errors.Is(err, copyhold.ErrOldSchema) {
		return err
	}

	rows, _ = conn.Query(ctx, readInstancesBriefly)
	instances, err := pgx.CollectRows(rows, scanInstance)
	running := live(instances, v.At)
	v.Counts.Limits = limitsOf(running)
	v.Counts.Rises = RisesOf(running)
	if within == nil {
		v.Counts.Instances = instances
	}
	return err
}

// limitsOf combines the instances' lowered slots, by handler id.
func limitsOf(instances []tally.Instance) map[int64]tally.Limit {
	limits := make(map[int64]tally.Limit)
	for _, in := range instances {
		for handler, slots := range in.Slots {
			l := limits[handler]
			limits[handler] = tally.Limit{
				Instances: l.Instances + 1, Fewest: min(cmp.Or(l.Fewest, slots), slots), Most: max(l.Most, slots),
			}
		}
	}
	return limits
}

// RisesOf collects the instances' rising slots, by handler id.
func RisesOf(instances []tally.Instance) map[int64][]tally.Rise {
	rises := make(map[int64][]tally.Rise)
	for _, in := range instances {
		for handler, rise := range in.Rises {
			rises[handler] = append(rises[handler], rise)
		}
	}
	return rises
}

func encode(in *tally.Instance) string {
	state, _ := json.Marshal(in) // it has only texts, numbers and times of our own clock
	return string(state)
}

func scanInstance(row pgx.CollectableRow) (in tally.Instance, err error) {
	var state []byte
	if err := row.Scan(&in.Name, &in.At, &state); err != nil {
		return in, err
	}
	err = json.Unmarshal(state, &in)
	return in, err
}
