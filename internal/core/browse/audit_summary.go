package browse

import (
	"context"
	"fmt"
	"math"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// summaryStep is the range of ids that one page of the summary scans. One job can fill many such ranges.
const summaryStep = 100_000

const (
	// summaryFloor returns the lowest id that a page scans, or 0 if the page reaches the oldest entry.
	summaryFloor = `
SELECT coalesce((SELECT max(id) - @step FROM audit WHERE id < @before HAVING max(id) - @step > min(id)), 0)`

	// byErasure is true of an entry a that an erasure wrote. Only those of messages name the erasure, so the others are
	// recognized by their actor, reason and time.
	byErasure = `
(a.action = 'message.erase' AND a.after ->> 'erasure' IS NOT NULL
 OR a.action IN ('delivery.discard', 'quarantine.delete') AND EXISTS (
     SELECT FROM erasure AS e
     WHERE (e.actor, e.reason) = (a.actor, a.reason)
       AND a.at BETWEEN e.created_at AND coalesce(e.finished_at, 'infinity')))`

	// jobConcerns is true of an entry a of a job that names the source or handler @object. A job for all handlers is
	// judged by its first entries.
	jobConcerns = `
(@object IN (a.after ->> 'to_handler', a.after #>> '{filter,handler}', a.after #>> '{filter,source}')
 OR a.after -> 'handlers' @> to_jsonb(@object::text)
 OR coalesce(a.after #>> '{handlers,0}', a.after ->> 'to_handler', a.after #>> '{filter,handler}', '*') = '*'
    AND EXISTS (SELECT FROM (SELECT handler_id FROM audit WHERE job_id = a.job_id ORDER BY id LIMIT 1000) AS e
                WHERE e.handler_id IN (SELECT id FROM handler WHERE name = @object)))`

	// objectOrJob lets a filter by name use the index of objects. The object of a job's entry is the job's id.
	objectOrJob = `
object = ANY (@object::text || ARRAY(
    SELECT generate_series(1, greatest((SELECT max(id) FROM job), (SELECT max(id) FROM erasure)))::text))`

	// summarizeAudit lists the entries that no job wrote. It never omits an entry that @object names, or the entries
	// of a job or an erasure that the caller may not see.
	summarizeAudit = auditColumns + `
FROM audit AS a
WHERE id < @before AND id >= @floor AND (@object::text = '' OR ` + objectOrJob + `)
  AND (@message::bigint = 0 OR message = @message) AND (@job::bigint = 0 OR job_id = @job)
  AND CASE WHEN @object::text <> '' AND object = @object THEN true
           WHEN action IN ('job.create', 'job.cancel', 'erasure.create') THEN @object = '' OR ` + jobConcerns + `
           WHEN @object <> '' THEN false
           WHEN job_id IS NULL THEN @some::boolean OR NOT ` + byErasure + `
           ELSE @some AND NOT (SELECT ` + auditInReach + ` FROM audit WHERE job_id = a.job_id ORDER BY id LIMIT 1) END
  AND ` + auditConditions
)

// SummarizeAudit is like ListAudit, but omits the entries that a job or an erasure wrote for single deliveries,
// messages and quarantined requests. The filter's Object also finds the jobs of a source or handler.
func (db *DB) SummarizeAudit(
	ctx context.Context, f inbox.AuditFilter, after int64, limit int,
) (page inbox.AuditPage, err error) {
	if after == 0 {
		after = math.MaxInt64
	}
	if f.Object == "" {
		args := pgx.StrictNamedArgs{"before": after, "step": summaryStep}
		err = db.pool.QueryRow(ctx, summaryFloor, pg.Planned, args).Scan(&page.Next)
	}
	if err == nil {
		args := auditArgs(f, after, limit)
		args["floor"] = page.Next
		rows, _ := db.pool.Query(ctx, summarizeAudit, pg.Planned, args)
		page.Items, err = pgx.CollectRows(rows, scanAudit)
	}
	if err != nil {
		return inbox.AuditPage{}, fmt.Errorf("summarize the audit log: %w", pg.MapError(err))
	}
	if len(page.Items) > limit {
		page.Items = page.Items[:limit]
		page.Next = page.Items[limit-1].ID
	}
	return page, nil
}
