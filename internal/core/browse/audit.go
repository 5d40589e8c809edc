package browse

import (
	"context"
	"fmt"
	"math"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// auditStep is the maximum number of entries that one page scans for a filter without an index.
const auditStep = 10_000

const auditColumns = `
SELECT id, at, actor, coalesce(token_id, 0), action, object, coalesce(source_id, 0), coalesce(handler_id, 0),
       coalesce(message, 0), coalesce(job_id, 0), reason, note, before, after`

// auditInReach is true of an entry that the caller may see.
const auditInReach = `
(NOT @some::boolean OR coalesce(source_id, handler_id) IS NOT NULL
 AND (source_id IS NULL OR @sources::bigint[] IS NULL OR source_id = ANY (@sources))
 AND (handler_id IS NULL OR @handlers::bigint[] IS NULL OR handler_id = ANY (@handlers)))`

// auditConditions applies the filters that have no index, and ends a statement.
const auditConditions = `
(@actor::text = '' OR actor = @actor) AND (@action::text = '' OR action = @action) AND at >= @from AND at < @to
  AND ` + auditInReach + `
ORDER BY id DESC LIMIT @limit`

// listAudit scans up to auditStep entries in order of id, using the indexed filters, and then applies the other
// filters.
const listAudit = `
WITH step AS MATERIALIZED (
    SELECT * FROM audit
    WHERE id < @before AND (@message::bigint = 0 OR message = @message) AND (@object::text = '' OR object = @object)
      AND (@job::bigint = 0 OR job_id = @job)
    ORDER BY id DESC LIMIT @step
)` + auditColumns + `
FROM step WHERE ` + auditConditions

// auditEnd returns the id at which a scan with too few matches stopped, or 0 if it reached the end of the table.
const auditEnd = `
SELECT coalesce((
    SELECT id FROM audit
    WHERE id < @before AND (@message::bigint = 0 OR message = @message) AND (@object::text = '' OR object = @object)
      AND (@job::bigint = 0 OR job_id = @job)
    ORDER BY id DESC OFFSET @step LIMIT 1
), 0)`

// ListAudit returns a page of the audit log, newest entry first. It continues after the given id, or starts at the
// newest entry if after is 0. A page can be short or empty even though more pages follow.
func (db *DB) ListAudit(ctx context.Context, f inbox.AuditFilter, after int64, limit int) (inbox.AuditPage, error) {
	if after == 0 {
		after = math.MaxInt64
	}
	args := auditArgs(f, after, limit)
	args["step"] = auditStep
	rows, _ := db.pool.Query(ctx, listAudit, pg.Planned, args)
	entries, err := pgx.CollectRows(rows, scanAudit)
	if err != nil {
		return inbox.AuditPage{}, fmt.Errorf("list the audit log: %w", pg.MapError(err))
	}
	if len(entries) > limit {
		return inbox.AuditPage{Items: entries[:limit], Next: entries[limit-1].ID}, nil
	}
	page := inbox.AuditPage{Items: entries}
	err = db.pool.QueryRow(ctx, auditEnd, pg.Planned, pgx.StrictNamedArgs{
		"before": after, "message": f.Message, "object": f.Object, "job": f.Job, "step": auditStep - 1,
	}).Scan(&page.Next)
	if err != nil {
		return page, fmt.Errorf("list the audit log: %w", pg.MapError(err))
	}
	return page, nil
}

// auditArgs asks for one entry more than limit, which shows whether another page follows.
func auditArgs(f inbox.AuditFilter, before int64, limit int) pgx.StrictNamedArgs {
	return pg.WithReach(f.Within, pgx.StrictNamedArgs{
		"before": before, "message": f.Message, "object": f.Object, "job": f.Job, "actor": f.Actor,
		"action": string(f.Action), "limit": limit + 1, "some": f.Within != nil,
		"from": pg.OrInfinity(f.From, pgtype.NegativeInfinity), "to": pg.OrInfinity(f.To, pgtype.Infinity),
	})
}

func scanAudit(row pgx.CollectableRow) (e inbox.AuditEntry, err error) {
	err = row.Scan(&e.ID, &e.At, &e.Actor.Name, &e.Actor.TokenID, &e.Action, &e.Object, &e.SourceID, &e.HandlerID,
		&e.Message, &e.Job, &e.Actor.Reason, &e.Actor.Note, &e.Before, &e.After)
	return e, err
}
