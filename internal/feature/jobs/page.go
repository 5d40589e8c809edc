package jobs

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/core/counted"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// RunningJobs returns the jobs that have not finished, oldest first.
func (db *DB) RunningJobs(ctx context.Context) ([]inbox.Job, error) {
	// The plan is cached: this runs every second, and a full scan of this small table is fine.
	rows, _ := db.pool.Query(ctx, runningJobs, pgx.StrictNamedArgs{"limit": 2 * pg.MaxRunningJobs})
	jobs, err := pgx.CollectRows(rows, db.scanJob)
	if err != nil {
		return nil, fmt.Errorf("read running jobs: %w", pg.MapError(err))
	}
	return jobs, nil
}

// SelectForJob returns approximately limit of the deliveries after the job's cursor. For a handler with
// latest_only it may return many more, with outdated states behind the newest.
func (db *DB) SelectForJob(ctx context.Context, j *inbox.Job, limit int) (inbox.JobSelection, error) {
	registered, err := db.registry.Handlers(ctx)
	if err != nil {
		return inbox.JobSelection{}, err
	}
	if awaits, err := db.awaitsOrphans(ctx, j); err != nil {
		return inbox.JobSelection{}, fmt.Errorf("select for job %d: %w", j.ID, pg.MapError(err))
	} else if awaits {
		return inbox.JobSelection{AwaitsOrphans: true}, nil
	}
	bound, err := db.countedFor(ctx, j)
	if err != nil {
		return inbox.JobSelection{}, fmt.Errorf("select for job %d: %w", j.ID, pg.MapError(err))
	}

	s, err := db.selectForJob(ctx, j, bound, limit, registered, &inbox.JobPlan{})
	if err == nil && len(s.missed) > 0 && j.Filter.OldestFirst && j.Filter.Messages == nil {
		s.JobSelection, err = db.readAhead(ctx, *j, bound, s, registered)
	}
	if err != nil {
		return s.JobSelection, fmt.Errorf("select for job %d: %w", j.ID, pg.MapError(err))
	}
	if bound != nil {
		s.noteChanged(j, bound)
	}
	return s.JobSelection, nil
}

// selectForJob adds the progress of the job's search to plan. If bound isn't nil, it selects only what that covers.
func (db *DB) selectForJob(
	ctx context.Context, j *inbox.Job, bound *counted.Set, limit int, registered []*inbox.Handler, plan *inbox.JobPlan,
) (s selection, err error) {
	n := 0
	var failed error
	first, before := j.Cursor+1, j.Top
	if !j.Filter.OldestFirst {
		first, before = 0, j.Cursor
	}
	filter := scanFilter(j)
	itemsOf := func(m *inbox.MessageState) ([]inbox.JobItem, error) { return db.jobItems(ctx, j, m, registered) }
	if filter.Missed {
		at := slices.IndexFunc(registered, func(h *inbox.Handler) bool { return h.ID == j.ToHandler })
		if at < 0 {
			return s, nil // the handler was deleted
		}
		if filter, err = db.missedFilter(ctx, filter, registered[at]); err != nil {
			return s, err
		}
		itemsOf = func(m *inbox.MessageState) ([]inbox.JobItem, error) {
			if filter.Status == inbox.Discarded && !wasDiscardedAtDeleted(m, registered) {
				return nil, nil
			}
			return db.missedItems(ctx, m, registered[at])
		}
	}
	take := func(m *inbox.MessageState) bool {
		if m.Erased() {
			return false
		}
		var items []inbox.JobItem
		items, failed = itemsOf(m)
		if failed != nil {
			return true
		}
		n += len(items)
		if bound != nil {
			items = s.keepCounted(j, bound, m, items, registered)
		}
		if len(items) > 0 {
			s.add(m, items, registered)
		}
		return n >= limit
	}
	matcher := db.reader.NewMatcher(j.Search.Text, j.Search.Expression, j.Search.Admin).WithAnswers(j.CreatedAt)
	searched, next, err := browse.Scan(ctx, db.pool, filter, first, before, limit, matcher.Find(), take)
	undecided, failure := matcher.Undecided(searched)
	unsearched, detail := matcher.Unsearched(searched)
	s.Next = next
	plan.Searched += searched
	plan.Undecided += undecided
	plan.Failure = cmp.Or(plan.Failure, failure)
	plan.Unsearched += unsearched
	plan.UnsearchedDetail = cmp.Or(plan.UnsearchedDetail, detail)
	return s, cmp.Or(err, failed)
}

// jobItems returns the deliveries of one candidate message that the job acts on. It skips deleted handlers.
func (db *DB) jobItems(
	ctx context.Context, j *inbox.Job, m *inbox.MessageState, registered []*inbox.Handler,
) ([]inbox.JobItem, error) {
	var items []inbox.JobItem
	if j.Action == inbox.JobReplay && m.Source == inbox.OwnSource {
		registered = slices.DeleteFunc(slices.Clone(registered), func(h *inbox.Handler) bool {
			return !h.Admits(m.Source, m.MessageType)
		})
	}
	if j.Targets != nil {
		return db.targetItems(ctx, j, m, registered)
	}
	if j.Filter.Status == inbox.Unrouted || j.Filter.Status == inbox.Duplicate {
		if !m.CameToNone || m.Status != j.Filter.Status {
			return nil, nil
		}
		return db.firstItems(ctx, j, m, registered)
	}
	for _, d := range m.Deliveries {
		isNewer := changedSince(j, d) && !isDiscardedAtDeleted(d, registered) // the job has waited for that discard
		if isNewer || !j.Filter.WantsDelivery(d) {
			continue
		}
		id, replayNo := d.DeliveryID.Handler, d.ReplayNo
		if j.ToHandler != 0 && j.ToHandler != id {
			// Replay the message to ToHandler instead, unless that handler has already had it.
			had := slices.ContainsFunc(m.Deliveries, func(d inbox.DeliveryState) bool {
				return d.DeliveryID.Handler == j.ToHandler
			})
			if j.Filter.HandlerID == 0 || had {
				continue
			}
			id, replayNo = j.ToHandler, inbox.NeverHad
		}
		items = db.appendItem(items, registered, m, inbox.JobItem{HandlerID: id, ClaimSeq: d.ClaimSeq, ReplayNo: replayNo})
	}
	return items, nil
}

// changedSince reports whether a delivery has changed since the job was created.
func changedSince(j *inbox.Job, d inbox.DeliveryState) bool {
	if j.Action == inbox.JobReplay {
		return d.FinishedAt.After(j.CreatedAt)
	}
	return d.ClaimSeq > j.Fence
}

// appendItem appends an item with its lane, if its handler is one of handlers.
func (db *DB) appendItem(
	items []inbox.JobItem, handlers []*inbox.Handler, m *inbox.MessageState, item inbox.JobItem,
) []inbox.JobItem {
	at := slices.IndexFunc(handlers, func(h *inbox.Handler) bool { return h.ID == item.HandlerID })
	if at < 0 {
		return items
	}
	item.OrderingKey = db.deliveries.Keys.LaneAt(handlers[at], &m.Message)
	return append(items, item)
}

// firstItems returns the deliveries of a message that reached no handler: to the job's ToHandler, or else to those of
// the handlers that subscribe to it now.
func (db *DB) firstItems(
	ctx context.Context, j *inbox.Job, m *inbox.MessageState, handlers []*inbox.Handler,
) (items []inbox.JobItem, err error) {
	var stopped map[inbox.DeliveryID]string
	if j.ToHandler == 0 {
		if handlers, stopped, err = db.registry.Subscribers(ctx, m, handlers); err != nil {
			return nil, err
		}
	}
	for _, h := range handlers {
		if j.Filter.Within.Handler(h.ID) && (h.ID == j.ToHandler || j.ToHandler == 0) {
			items = append(items, inbox.JobItem{
				HandlerID: h.ID, OrderingKey: db.deliveries.Keys.LaneAt(h, &m.Message),
				Stopped: stopped[inbox.DeliveryID{Message: m.ID, Handler: h.ID}],
			})
		}
	}
	return items, nil
}

const (
	// lockJob serializes the pages of a job, and makes a cancellation wait for the current page.
	lockJob = `SELECT FROM job WHERE id = @id AND status = 'running' AND cursor = @cursor FOR UPDATE`

	// noteSkipped records as skipped the selected deliveries that linkMoved did not record.
	noteSkipped = `
INSERT INTO job_skipped (job_id, id, handler_id)
SELECT @job, c.id, c.handler_id FROM unnest(@ids::bigint[], @handlers::bigint[]) AS c (id, handler_id)
WHERE NOT EXISTS (SELECT FROM job_delivery AS d WHERE (d.id, d.handler_id, d.job_id) = (c.id, c.handler_id, @job))`

	// advanceJob also stores when the job's rate limit allows the next page.
	advanceJob = `
UPDATE job
SET cursor = @cursor::bigint, selected = selected + @selected::bigint, moved = moved + @moved::bigint,
    skipped = skipped + @selected::bigint - @moved::bigint, new_matches = new_matches + @new_matches::bigint,
    next_at = now() + CASE WHEN pace > 0 THEN @moved::bigint * interval '1 s' / pace ELSE '0' END, updated_at = now(),
    error = coalesce(nullif(@error::text, ''), error),
    status = CASE WHEN @cursor::bigint = 0 THEN 'done' ELSE status END,
    filter = CASE WHEN @cursor::bigint = 0 THEN ` + forgetSearch + ` ELSE filter END,
    finished_at = CASE WHEN @cursor::bigint = 0 THEN now() END
WHERE id = @id`
)

// MoveForJob acts on a page of a job. It changes the deliveries, writes the audit entries and advances the cursor in
// one transaction. It returns how many deliveries it changed; the others had changed since they were selected.
//
// It returns ErrConflict if the job has ended or its cursor has moved, and ErrRefused if the database rejects a row.
// In both cases nothing is changed.
func (db *DB) MoveForJob(ctx context.Context, j *inbox.Job, page inbox.JobPage) (moved int, err error) {
	ids, handlers := deliveriesOf(page.Messages)
	for _, d := range page.Changed {
		ids = append(ids, d.Message)
		handlers = append(handlers, d.Handler)
	}
	selected := len(ids)
	gone := false
	err = db.pool.Persist(ctx, func(conn pg.Session) error {
		moved = 0
		return pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error {
			tag, err := tx.Exec(ctx, lockJob, pg.Planned, pgx.StrictNamedArgs{"id": j.ID, "cursor": j.Cursor})
			gone = err == nil && tag.RowsAffected() == 0
			if gone || err != nil {
				return err
			}
			if len(page.Messages) > 0 && page.Refused == "" {
				if moved, err = db.move(ctx, tx, j, page.Messages); err != nil {
					return err
				}
			}
			if moved < selected {
				args := pgx.StrictNamedArgs{"job": j.ID, "ids": ids, "handlers": handlers}
				if _, err := tx.Exec(ctx, noteSkipped, pg.Planned, args); err != nil {
					return err
				}
			}
			_, err = tx.Exec(ctx, advanceJob, pg.Planned, pgx.StrictNamedArgs{
				"id": j.ID, "cursor": page.Cursor, "selected": selected, "moved": moved, "error": inbox.ValidText(page.Refused),
				"new_matches": len(page.NewMatches),
			})
			return err
		})
	})
	if err == nil && gone {
		err = &inbox.ConflictError{Detail: "The job has ended, or another instance runs it."}
	}
	if err != nil {
		return 0, fmt.Errorf("process a page of job %d: %w", j.ID, err)
	}
	return moved, nil
}

// deliveriesOf returns the message id and the handler id of every item.
func deliveriesOf(messages []inbox.JobMessage) (ids, handlers []int64) {
	for _, m := range messages {
		for _, item := range m.Items {
			ids = append(ids, m.ID)
			handlers = append(handlers, item.HandlerID)
		}
	}
	return ids, handlers
}

const failJob = `
UPDATE job SET status = 'failed', error = @error, filter = ` + forgetSearch + `, finished_at = now(), updated_at = now()
WHERE id = @id AND status = 'running'`

// FailJob marks a running job as failed, with the reason.
func (db *DB) FailJob(ctx context.Context, id int64, why string) error {
	args := pgx.StrictNamedArgs{"id": id, "error": inbox.ValidText(why)}
	if _, err := db.pool.Exec(ctx, failJob, pg.Planned, args); err != nil {
		return fmt.Errorf("fail job %d: %w", id, pg.MapError(err))
	}
	return nil
}

// jobRooms counts due deliveries up to half of the handler's slots. If a job added more than that, new messages
// would have to wait behind them. With a tenant rate, only those without a tenant count: a tenant's backlog delays
// nobody else, and waiting for it would stall the job for all tenants and handlers.
//
// Only the instances know how far the slots have risen towards max_concurrency, so the claims stand for them.
const jobRooms = `
SELECT h.id, CASE WHEN h.paused THEN @most ELSE (s.slots + 1) / 2 - d.due END,
       EXISTS (SELECT FROM breaker AS b WHERE b.handler_id = h.id AND b.seen_at > now() - ` + pg.BreakerSeen + `)
FROM handler AS h
CROSS JOIN LATERAL (
    SELECT greatest(count(*)::integer, h.concurrency) AS slots
    FROM (SELECT FROM delivery WHERE status = 'PROCESSING' AND handler_id + 0 = h.id -- uses the index delivery_lease
          ORDER BY lease_until LIMIT h.max_concurrency) AS claims
) AS s
CROSS JOIN LATERAL (
    SELECT count(*)::integer AS due
    FROM (SELECT FROM delivery
          WHERE h.tenant_rate = 0 AND handler_id = h.id AND status IN ('PENDING', 'FAILED') AND next_retry_time <= now()
          UNION ALL
          SELECT FROM delivery
          WHERE h.tenant_rate > 0 AND handler_id = h.id AND tenant = '' AND next_retry_time <= now()
            AND status || '' IN ('PENDING', 'FAILED') -- the condition of the index delivery_tenant
          LIMIT (s.slots + 1) / 2) AS due
) AS d
WHERE h.id = ANY (@handlers)`

// JobRooms returns how many deliveries may be added to each handler. For a paused handler, that is most.
func (db *DB) JobRooms(ctx context.Context, handlers []int64, most int) ([]inbox.JobRoom, error) {
	rows, _ := db.pool.Query(ctx, jobRooms, pg.Planned, pgx.StrictNamedArgs{"handlers": handlers, "most": most})
	rooms, err := pgx.CollectRows(rows, pgx.RowToStructByPos[inbox.JobRoom])
	if err != nil {
		return nil, fmt.Errorf("count due deliveries: %w", pg.MapError(err))
	}
	return rooms, nil
}
