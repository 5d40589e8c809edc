package browse

import (
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/inboxd/inboxd/internal/core/pg"
)

// Message types have no index, because it would slow down every insert. So a scan by type reads only a few columns of
// many rows, and then fetches the matches. The first step is small, because a frequent type is found quickly.
const (
	typeStep    = 20_000
	typeStepsBy = 8 // the factor by which each step grows
)

// walkTypes scans all messages, and walkTypesOf those of some sources. A non-matching row is returned only to mark the
// end of the step.
const (
	typesHead = `
SELECT id, received_at, wanted, (n - lag(n, 1, 0) OVER (ORDER BY n))::int
FROM (
    SELECT id, received_at, message_type LIKE @type AS wanted, row_number() OVER (ORDER BY id DESC) AS n
    FROM (`
	typesTail = `
          ORDER BY id DESC LIMIT @step) AS step
) AS c
WHERE wanted OR n = @step
ORDER BY n`

	walkTypes = typesHead + `SELECT id, received_at, message_type FROM inbox_message
          WHERE id < @before AND id >= @first AND (@source::bigint = 0 OR source_id = @source)
            AND received_at >= @from AND received_at < @to` + typesTail

	walkTypesOf = typesHead + `SELECT m.* FROM unnest(@sources::bigint[]) AS s (id)
          CROSS JOIN LATERAL (
              SELECT id, received_at, message_type FROM inbox_message
              WHERE source_id = s.id AND id < @before AND id >= @first AND received_at >= @from AND received_at < @to
              ORDER BY id DESC LIMIT @step
          ) AS m` + typesTail
)

func typeStatement(w *walkArgs) (string, pgx.StrictNamedArgs) {
	args := pgx.StrictNamedArgs{
		"before": w.before, "first": w.first, "step": w.step, "type": likeGlob(w.messageType),
		"from": pg.OrInfinity(w.from, pgtype.NegativeInfinity), "to": pg.OrInfinity(w.to, pgtype.Infinity),
	}
	if w.source == 0 && w.within != nil && w.within.Sources != nil {
		args["sources"] = w.within.Sources
		return walkTypesOf, args
	}
	args["source"] = w.source
	return walkTypes, args
}

// likeGlob returns a LIKE pattern that matches at least everything that inbox.Match matches with the glob.
func likeGlob(glob string) string {
	before, _, open := strings.Cut(glob, "[") // a character class or a literal bracket
	escaped, _, more := strings.Cut(before, `\`)
	pattern := strings.NewReplacer("%", `\%`, "_", `\_`, "*", "%", "?", "_").Replace(escaped)
	if open || more {
		pattern += "%"
	}
	return pattern
}
