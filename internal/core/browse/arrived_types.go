package browse

import (
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// TypeAtSource is a glob of message types at a source.
type TypeAtSource struct {
	Source int64
	Glob   string
}

// readArrived takes one step of a scan by type for each source. It has the form of readRecentTypes, for the same
// reasons.
const readArrived = `
SELECT m.*
FROM unnest(@sources::bigint[], @patterns::text[], @before::bigint[]) WITH ORDINALITY AS s (id, pattern, before, no)
CROSS JOIN LATERAL (
    SELECT array_agg(DISTINCT message_type) FILTER (WHERE message_type LIKE s.pattern),
           CASE WHEN count(*) = @step::integer THEN min(id) ELSE 0 END
    FROM (SELECT id, message_type FROM inbox_message WHERE source_id = ANY (ARRAY [s.id]) AND id < s.before
          ORDER BY source_id DESC, id DESC LIMIT (SELECT @step::integer)) AS m
) AS m
ORDER BY s.no`

// arrivedStep is a row of readArrived.
type arrivedStep struct {
	Types []string // that may match the glob
	Rest  int64    // the id to continue from, or 0 if nothing is left
}

// arrivedSteps are the steps of the first page of a list by type.
var arrivedSteps = []int{MessageStep, typeStepsBy * MessageStep, typeStep, typeStep, typeStep}

// ArrivedTypes reports which of the types are among their source's latest messages. It looks as far back as the first
// page of a list by type does, but takes each step for all sources in one statement.
func ArrivedTypes(ctx context.Context, conn pg.Conn, types []TypeAtSource) (map[TypeAtSource]bool, error) {
	type scan struct {
		TypeAtSource
		before int64
	}
	scans := pg.Column(types, func(t *TypeAtSource) scan { return scan{*t, math.MaxInt64} })
	arrived := make(map[TypeAtSource]bool)
	started := time.Now()
	for _, step := range arrivedSteps {
		if len(scans) == 0 || time.Since(started) > time.Duration(len(types))*walkTime {
			break
		}

		rows, _ := conn.Query(ctx, readArrived, pg.Planned, pgx.StrictNamedArgs{
			"sources":  pg.Column(scans, func(s *scan) int64 { return s.Source }),
			"patterns": pg.Column(scans, func(s *scan) string { return likeGlob(s.Glob) }),
			"before":   pg.Column(scans, func(s *scan) int64 { return s.before }),
			"step":     step,
		})
		results, err := pgx.CollectRows(rows, pgx.RowToStructByPos[arrivedStep])
		if err != nil {
			return nil, fmt.Errorf("look for recent types: %w", pg.MapError(err))
		}

		var unfinished []scan
		for i, s := range scans {
			if slices.ContainsFunc(results[i].Types, func(t string) bool { return inbox.Match(s.Glob, t) }) {
				arrived[s.TypeAtSource] = true
			} else if rest := results[i].Rest; rest != 0 {
				unfinished = append(unfinished, scan{s.TypeAtSource, rest})
			}
		}
		scans = unfinished
	}
	return arrived, nil
}
