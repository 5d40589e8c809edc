package jobs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/core/counted"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

const (
	// maxScopedJobs limits the share of one token with a restricted scope in pg.MaxRunningJobs, so that other tokens can
	// still create jobs.
	maxScopedJobs = 10

	// The limits of a dry run, which an operator is waiting for.
	planDeliveries = 100_000
	planTime       = 15 * time.Second

	// If a job would change nothing, a dry run counts up to this many deliveries with other statuses.
	planInstead = 10_000

	// planGroups is the maximum number of groups that a dry run returns.
	planGroups = 1000
)

const (
	// readJobStart reads the upper bound of a new job, and approximately where it will find its first match. That is the
	// lowest parked message, the lowest unfinished one, or the lowest of all.
	readJobStart = `
SELECT now(), fence.last, message.last + 1,
       least(message.last + 1, greatest(@first, coalesce(CASE WHEN @unfinished THEN (
           SELECT min(id) FROM delivery
       ) WHEN @parked THEN (
           SELECT min(p.id) FROM handler AS h
           CROSS JOIN LATERAL (SELECT id FROM delivery -- readWaiting explains the ANY
                               WHERE handler_id = ANY (ARRAY [h.id]) AND status = 'MANUAL_REQUIRED'
                               ORDER BY handler_id, id LIMIT 1) AS p
           WHERE @handler::bigint = 0 OR h.id = @handler
       ) ELSE (SELECT min(id) FROM inbox_message) END, message.last + 1)))
FROM (SELECT CASE WHEN is_called THEN last_value ELSE 0 END AS last FROM claim_fence) AS fence,
     (SELECT CASE WHEN is_called THEN last_value ELSE 0 END AS last FROM inbox_message_id) AS message
WHERE (SELECT guard_sequences()) -- in a logical copy, the sequences are behind the tables until they jump`

	countRunningJobs = `
SELECT count(*), count(*) FILTER (WHERE token_id = @token)
FROM (SELECT token_id FROM job WHERE status = 'running' LIMIT @limit) AS j`

	insertJob = `
INSERT INTO job (action, filter, to_handler, pace, actor, token_id, reason, note,
                 created_at, fence, top, bottom, cursor, total, selection)
VALUES (@action, @filter, @to_handler, @pace, @actor, @token, @reason, @note,
        @created_at, @fence, @top, @bottom, 0, @total, @selection)
RETURNING id`
)

// startJob sets the job's range of messages and the fence that excludes later changes.
func (db *DB) startJob(ctx context.Context, conn pg.Conn, j *inbox.Job) error {
	var first int64
	if !j.Filter.From.IsZero() {
		var err error
		if first, err = pg.FirstAt(ctx, conn, j.Filter.From.Add(-pg.ClockSkew)); err != nil {
			return err
		}
	}
	scan := scanFilter(j)
	parked := j.Action != inbox.JobReplay
	err := conn.QueryRow(ctx, readJobStart, pg.Planned, pgx.StrictNamedArgs{
		"first": first, "parked": parked, "unfinished": parked && len(scan.Also) > 0, "handler": scan.HandlerID,
	}).Scan(&j.CreatedAt, &j.Fence, &j.Top, &j.Bottom)
	if err == nil && len(j.Filter.Messages) > 0 {
		j.Top = min(j.Top, slices.Max(j.Filter.Messages)+1)
		j.Bottom = min(j.Top, max(j.Bottom, slices.Min(j.Filter.Messages)))
	}
	// Oldest first, so that messages with the same ordering key are replayed or retried in order.
	j.Status = inbox.JobRunning
	j.Cursor = 0
	j.Filter.OldestFirst = true
	return err
}

// CreateJob stores a job for the leader to run, and sets its id and its range of messages.
func (db *DB) CreateJob(ctx context.Context, by inbox.Actor, j *inbox.Job) error {
	j.By = by
	err := pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error {
		var running, own int
		args := pgx.StrictNamedArgs{"limit": pg.MaxRunningJobs, "token": by.TokenID}
		if err := tx.QueryRow(ctx, countRunningJobs, pg.Planned, args).Scan(&running, &own); err != nil {
			return err
		}
		if by.Within != nil && own >= maxScopedJobs {
			return &inbox.ConflictError{
				Detail: fmt.Sprintf("%d jobs of this token are running. Wait for one to end, or cancel one.", own),
			}
		}
		if running >= pg.MaxRunningJobs {
			return &inbox.ConflictError{Detail: fmt.Sprintf("%d jobs are running. Wait for one to end, or cancel one.", running)}
		}
		if err := db.startJob(ctx, tx, j); err != nil {
			return err
		}
		filter, err := db.encodeFilter(j)
		if err != nil {
			return err
		}
		args = pg.WithActor(by, pgx.StrictNamedArgs{
			"action": string(j.Action), "filter": filter, "to_handler": pg.OrNull(j.ToHandler), "pace": j.Pace,
			"created_at": j.CreatedAt, "fence": j.Fence, "top": j.Top, "bottom": j.Bottom, "total": pg.OrNull(j.Total),
			"selection": j.Selection,
		})
		if err := tx.QueryRow(ctx, insertJob, pg.Planned, args).Scan(&j.ID); err != nil {
			return err
		}
		return pg.Audit(ctx, tx, by, pg.Change{
			Action: inbox.JobCreate, Object: strconv.FormatInt(j.ID, 10), Source: j.Filter.SourceID,
			Handler: cmp.Or(j.Filter.HandlerID, j.ToHandler), Job: j.ID, After: auditJob(j),
		})
	})
	if err != nil && !errors.Is(err, inbox.ErrConflict) {
		err = pg.MapError(err)
	}
	if err != nil {
		return fmt.Errorf("create a job: %w", err)
	}
	if j.Action == inbox.JobRetry || j.Action == inbox.JobReplay {
		var handlers []int64
		if j.Targets != nil && j.Targets.IDs != nil {
			handlers = j.Targets.IDs
		} else if handler := cmp.Or(j.ToHandler, j.Filter.HandlerID); handler != 0 && j.Targets == nil {
			handlers = []int64{handler}
		} else if j.Filter.Within != nil {
			handlers = j.Filter.Within.Handlers
		}
		db.registry.RequestTrials(ctx, handlers)
	}
	return nil
}

// PlanJob counts the deliveries that a job would change if it were created now. It changes nothing.
func (db *DB) PlanJob(ctx context.Context, j *inbox.Job) (inbox.JobPlan, error) {
	var plan inbox.JobPlan
	dry := *j
	if err := db.startJob(ctx, db.pool, &dry); err != nil {
		return plan, fmt.Errorf("plan a job: %w", pg.MapError(err))
	}
	registered, err := db.registry.Handlers(ctx)
	if err != nil {
		return plan, err
	}
	if awaits, err := db.awaitsOrphans(ctx, &dry); err != nil {
		return plan, fmt.Errorf("plan a job: %w", pg.MapError(err))
	} else if awaits {
		dry.Filter.Also = unfinishedStatuses
	}
	bound, err := counted.Parse(string(j.Action), j.Selection)
	if err != nil {
		return plan, fmt.Errorf("plan a job: the selection %w", err)
	}
	found := counted.Set{Action: string(j.Action)}
	names := make(map[int64]string, len(registered))
	for _, h := range registered {
		names[h.ID] = h.Name
	}
	type group struct{ handler, messageType string }
	groups := make(map[group]int)
	started := time.Now()
	limit := planTime
	if j.Filter.Missed {
		limit = planMissedTime
	}
	limit = cmp.Or(j.PlanTime, limit)
	var selected []inbox.DeliveryID
	var unsigned []string
	for {
		selection, err := db.selectForJob(ctx, &dry, bound, browse.MessageStep, registered, &plan)
		if err != nil {
			return plan, fmt.Errorf("plan a job: %w", pg.MapError(err))
		}
		unsigned = append(unsigned, selection.unsigned...)
		for _, m := range selection.Messages {
			for _, item := range m.Items {
				groups[group{names[item.HandlerID], m.Type}]++
				plan.Deliveries++
				selected = append(selected, inbox.DeliveryID{Message: m.ID, Handler: item.HandlerID})
				found.Items = append(found.Items, itemOf(m.ID, item))
			}
		}
		if bound != nil {
			selection.noteChanged(&dry, bound)
			plan.Deliveries += len(selection.Changed) // the job will skip them, so they are part of its total
		}
		dry.Cursor = selection.Next
		if dry.Cursor == 0 {
			break
		}
		if plan.Deliveries >= planDeliveries || time.Since(started) > limit {
			plan.AtLeast = true
			break
		}
	}
	if plan.AtLeast {
		if found.Rest, err = db.restOf(ctx, &dry); err != nil {
			return plan, fmt.Errorf("plan a job: %w", pg.MapError(err))
		}
	}
	plan.Selection = found.String()

	if plan.Risks, err = db.risksOf(ctx, j, registered, selected, plan.AtLeast); err != nil {
		return plan, fmt.Errorf("plan a job: %w", err)
	}
	if j.Action == inbox.JobReplay { // an unfinished delivery keeps its signature
		slices.Sort(unsigned)
		plan.Risks.Unsigned = slices.Compact(unsigned)
	}
	plan.Handlers = make(map[string]int)
	for g, n := range groups {
		plan.Handlers[g.handler] += n
		plan.Groups = append(plan.Groups, inbox.JobGroup{Handler: g.handler, MessageType: g.messageType, Deliveries: n})
	}
	slices.SortFunc(plan.Groups, func(a, b inbox.JobGroup) int {
		return cmp.Or(
			cmp.Compare(b.Deliveries, a.Deliveries), cmp.Compare(a.Handler, b.Handler),
			cmp.Compare(a.MessageType, b.MessageType),
		)
	})
	if len(plan.Groups) > planGroups {
		plan.Groups = plan.Groups[:planGroups]
	}
	undelivered := j.Filter.Missed || j.Filter.Status == inbox.Unrouted || j.Filter.Status == inbox.Duplicate
	if plan.Deliveries == 0 && !plan.AtLeast && !undelivered && j.Targets == nil && j.PlanTime == 0 {
		if plan.Instead, err = db.countUnfinished(ctx, &dry, started); err != nil {
			return plan, fmt.Errorf("plan a job: %w", pg.MapError(err))
		}
	}
	return plan, nil
}

// countUnfinished counts the unfinished deliveries that match a job's filter except for their status. It uses only the
// time that is left of the dry run.
func (db *DB) countUnfinished(ctx context.Context, j *inbox.Job, started time.Time) ([]inbox.Unfinished, error) {
	counts := []inbox.Unfinished{
		{Status: inbox.Failed},
		{Status: inbox.ManualRequired},
		{Status: inbox.Waiting},
		{Status: inbox.Pending},
		{Status: inbox.Processing},
	}
	filter, total := j.Filter, 0
	filter.Status = counts[0].Status
	filter.Also = nil
	for _, c := range counts[1:] {
		filter.Also = append(filter.Also, c.Status)
	}
	next := int64(-1)
	for next != 0 && total < planInstead && time.Since(started) < planTime {
		var err error
		find := db.reader.NewMatcher(j.Search.Text, j.Search.Expression, j.Search.Admin).WithAnswers(j.CreatedAt).Find()
		_, next, err = browse.Scan(ctx, db.pool, filter, next+1, j.Top, browse.MessageStep, find, func(
			m *inbox.MessageState,
		) bool {
			for _, d := range m.Deliveries {
				i := slices.IndexFunc(counts, func(c inbox.Unfinished) bool { return c.Status == d.Status })
				if i < 0 || !filter.WantsDelivery(d) {
					continue
				}
				c := &counts[i]
				c.Deliveries++
				total++
				if c.NextRetryTime.IsZero() || d.NextRetryTime.Before(c.NextRetryTime) {
					c.NextRetryTime = d.NextRetryTime
				}
			}
			return false
		})
		if err != nil {
			return nil, err
		}
	}
	counts = slices.DeleteFunc(counts, func(c inbox.Unfinished) bool { return c.Deliveries == 0 })
	for i := range counts {
		counts[i].AtLeast = next != 0
	}
	return counts, nil
}

const (
	// jobWait is how long the next page must wait for the job's rate limit. An updated_at in the future means that the
	// clock was ahead, so next_at is ignored.
	jobWait = `CASE WHEN isfinite(next_at) AND updated_at <= now() + ` + pg.ClockSlack + `
            THEN greatest(next_at - now(), '0') ELSE '0' END`

	jobColumns = `
SELECT id, action, filter, coalesce(to_handler, 0), pace, actor, coalesce(token_id, 0), reason, note, status, error,
       created_at, finished_at, selected, moved, skipped, new_matches, fence, top, bottom, cursor,
       ` + jobWait + `,
       coalesce((SELECT name || CASE WHEN EXISTS (SELECT FROM source WHERE name = s.name AND id > s.id)
                                     THEN '~' || id ELSE '' END -- a reference, if the name has passed on
                 FROM source AS s WHERE s.id = (j.filter ->> 'SourceID')::bigint), ''),
       coalesce((SELECT name || CASE WHEN EXISTS (SELECT FROM handler WHERE name = h.name AND id > h.id)
                                     THEN '~' || id ELSE '' END
                 FROM handler AS h WHERE h.id = (j.filter ->> 'HandlerID')::bigint), ''),
       coalesce((SELECT name FROM handler AS h WHERE h.id = j.to_handler), ''),
       gap.total, gap.passed, coalesce(j.total, 0)
FROM job AS j
CROSS JOIN LATERAL (
    SELECT coalesce(sum(high - low), 0)::bigint AS total,
           coalesce(sum(high - low) FILTER (WHERE high < j.cursor), 0)::bigint AS passed
    FROM (SELECT greatest(jumped_from, j.bottom - 1) AS low, least(jumped_to, j.top - 1) AS high
          FROM sequence_jump) AS g
    WHERE high > low
) AS gap
`
	readJob  = jobColumns + `WHERE id = @id`
	listJobs = jobColumns + `WHERE id < @before AND (@status::text = '' OR status = @status)
  AND (@token::bigint = 0 OR token_id = @token)
ORDER BY id DESC LIMIT @limit`
	runningJobs = jobColumns + `WHERE status = 'running' ORDER BY id LIMIT @limit`
)

func (db *DB) scanJob(row pgx.CollectableRow) (inbox.Job, error) {
	var (
		j        inbox.Job
		filter   []byte
		finished *time.Time
	)
	err := row.Scan(&j.ID, &j.Action, &filter, &j.ToHandler, &j.Pace, &j.By.Name, &j.By.TokenID, &j.By.Reason,
		&j.By.Note, &j.Status, &j.Error, &j.CreatedAt, &finished, &j.Selected, &j.Moved, &j.Skipped, &j.NewMatches,
		&j.Fence, &j.Top, &j.Bottom, &j.Cursor, &j.Wait, &j.Source, &j.Handler, &j.ToHandlerName, &j.Gap, &j.GapPassed,
		&j.Total)
	if err != nil {
		return j, err
	}
	j.FinishedAt = pg.OrZero(finished)
	j.Broken = !db.decodeFilter(filter, &j)
	return j, nil
}

// Job returns a job, or ErrNotFound.
func (db *DB) Job(ctx context.Context, id int64) (inbox.Job, error) {
	rows, _ := db.pool.Query(ctx, readJob, pg.Planned, pgx.StrictNamedArgs{"id": id})
	j, err := pgx.CollectExactlyOneRow(rows, db.scanJob)
	if err != nil {
		return j, fmt.Errorf("read job %d: %w", id, pg.MapError(err))
	}
	return j, nil
}

// ListJobs returns up to limit jobs, newest first, continuing after the given id (0 for the first page). It filters by
// status unless that is "", and by the creating token unless that is 0.
func (db *DB) ListJobs(
	ctx context.Context, status inbox.JobStatus, token, after int64, limit int,
) ([]inbox.Job, error) {
	if after == 0 {
		after = math.MaxInt64
	}
	args := pgx.StrictNamedArgs{"before": after, "status": string(status), "token": token, "limit": limit}
	rows, _ := db.pool.Query(ctx, listJobs, pg.Planned, args)
	jobs, err := pgx.CollectRows(rows, db.scanJob)
	if err != nil {
		return nil, fmt.Errorf("list jobs: %w", pg.MapError(err))
	}
	return jobs, nil
}

const cancelJob = `
UPDATE job SET status = 'cancelled', filter = ` + forgetSearch + `, finished_at = now(), updated_at = now()
WHERE id = @id AND status = 'running'
RETURNING moved`

// CancelJob stops a job after its current page. Changes that it has already made remain. It returns ErrConflict if the
// job has already ended.
func (db *DB) CancelJob(ctx context.Context, by inbox.Actor, id int64) (inbox.Job, error) {
	ended := false
	err := pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error {
		var moved int64
		err := tx.QueryRow(ctx, cancelJob, pg.Planned, pgx.StrictNamedArgs{"id": id}).Scan(&moved)
		if errors.Is(err, pgx.ErrNoRows) {
			ended = true
			return nil
		}
		if err != nil {
			return err
		}
		return pg.Audit(ctx, tx, by, pg.Change{
			Action: inbox.JobCancel, Object: strconv.FormatInt(id, 10), Job: id,
			Before: map[string]any{"status": inbox.JobRunning},
			After:  map[string]any{"status": inbox.JobCancelled, "moved": moved},
		})
	})
	if err != nil {
		return inbox.Job{}, fmt.Errorf("cancel job %d: %w", id, pg.MapError(err))
	}
	j, err := db.Job(ctx, id)
	if err == nil && ended {
		err = fmt.Errorf("cancel job %d: %w", id, &inbox.ConflictError{
			Detail: fmt.Sprintf("The job isn't running: it is %s.", j.Status),
		})
	}
	return j, err
}
