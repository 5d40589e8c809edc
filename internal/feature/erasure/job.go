package erasure

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/filters"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/seal"
)

// erasureSearch is the associated data for encrypting the personal conditions of an erasure.
const erasureSearch = "search of an erasure"

// failTimeout limits the write that records why a step has failed.
const failTimeout = 3 * time.Second

// maxLeftMessages is the number of left messages that an erasure lists. It counts all of them.
const maxLeftMessages = 1000

// storedFilter is the column erasure.filter. A release refuses to run an erasure whose filter has an unknown field.
type storedFilter struct {
	inbox.Filter
	Bound bool `json:",omitempty"` // the column selection narrows the erasure
	// Exact keeps 0.5.0 from running the erasure. It would erase a text inside longer words, and miss the quarantined
	// requests that have a key.
	Exact bool `json:",omitempty"`
}

const insertErasure = `
INSERT INTO erasure (filter, search, searched_by, discard, selection, actor, token_id, reason, note, top)
SELECT @filter, @search, @searched_by, @discard, @selection, @actor, @token, @reason, @note, last_value + 1
FROM inbox_message_id
WHERE (SELECT guard_sequences()) -- in a logical copy, the sequence is behind the messages until it jumps
RETURNING id, created_at`

// CreateErasure stores an erasure for the leader to run. It moves the personal conditions out of e.Filter. They are
// stored only while the erasure runs, and encrypted if there is a key, because the WAL and backups outlast the row.
func (db *DB) CreateErasure(ctx context.Context, by inbox.Actor, e *inbox.Erasure) error {
	exact := searchesContent(e.Filter)
	personal := make(map[string]string)
	for name, value := range filters.Personal(&e.Filter) {
		if *value != "" {
			personal[name] = *value
			*value = ""
		}
	}
	e.By = by
	e.Status = inbox.JobRunning
	e.SearchedBy = append([]string{}, slices.Sorted(maps.Keys(personal))...)
	filter, err := json.Marshal(storedFilter{Filter: e.Filter.Filter, Bound: e.Selection != "", Exact: exact})
	if err != nil {
		return fmt.Errorf("create an erasure: %w", err)
	}
	encoded, _ := json.Marshal(personal) // strings always marshal
	search := string(encoded)
	if !db.keys.Empty() {
		if search, err = db.keys.Seal(search, erasureSearch); err != nil {
			return fmt.Errorf("create an erasure: %w", err)
		}
	}
	err = pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error {
		args := pg.WithActor(by, pgx.StrictNamedArgs{
			"filter": json.RawMessage(filter), "search": search, "searched_by": e.SearchedBy, "discard": e.Discard,
			"selection": e.Selection,
		})
		if err := tx.QueryRow(ctx, insertErasure, pg.Planned, args).Scan(&e.ID, &e.CreatedAt); err != nil {
			return err
		}
		shown := filters.Audited(&inbox.Job{Filter: e.Filter.Filter, Source: e.Source, Handler: e.Handler})
		return pg.Audit(ctx, tx, by, pg.Change{
			Action: inbox.ErasureCreate, Object: strconv.FormatInt(e.ID, 10), Source: e.Filter.SourceID,
			After: map[string]any{"filter": shown, "searched_by": e.SearchedBy, "discard_unfinished": e.Discard},
		})
	})
	if err != nil {
		return fmt.Errorf("create an erasure: %w", pg.MapError(err))
	}
	return nil
}

const (
	erasureColumns = `
SELECT id, filter, coalesce(search, ''), searched_by, discard, actor, coalesce(token_id, 0), reason, note, status,
       error, created_at, finished_at, top, in_messages, cursor, searched, undecided, erased, discarded, quarantined,
       left_count, left_messages, unsearched, unsearched_detail, new_matches, new_messages, new_requests, skipped,
       partial_matches, partial_messages, partial_requests, left_requests,
       coalesce((SELECT name FROM source AS s WHERE s.id = (e.filter ->> 'SourceID')::bigint), ''),
       coalesce((SELECT name FROM handler AS h WHERE h.id = (e.filter ->> 'HandlerID')::bigint), '')
FROM erasure AS e
`
	readErasure     = erasureColumns + `WHERE id = @id`
	listErasures    = erasureColumns + `WHERE id < @before ORDER BY id DESC LIMIT @limit`
	runningErasures = `SELECT id FROM erasure WHERE status = 'running' ORDER BY id LIMIT @limit`
)

// storedErasure is a row of erasure.
type storedErasure struct {
	inbox.Erasure
	search string
	broken bool // this release can't decode the filter
	bound  bool
	top    int64
	cursor inbox.ErasureCursor

	newRequests []int64 // like NewMessages
}

func scanErasure(row pgx.CollectableRow) (e storedErasure, err error) {
	var (
		filter   []byte
		finished *time.Time
	)
	err = row.Scan(&e.ID, &filter, &e.search, &e.SearchedBy, &e.Discard, &e.By.Name, &e.By.TokenID, &e.By.Reason,
		&e.By.Note, &e.Status, &e.Error, &e.CreatedAt, &finished, &e.top, &e.cursor.InMessages, &e.cursor.After,
		&e.Searched, &e.Undecided, &e.Erased, &e.Discarded, &e.Quarantined, &e.Left, &e.LeftMessages, &e.Unsearched,
		&e.UnsearchedDetail, &e.NewMatches, &e.NewMessages, &e.newRequests, &e.Skipped, &e.PartialMatches,
		&e.PartialMessages, &e.PartialRequests, &e.LeftRequests, &e.Source, &e.Handler)
	e.FinishedAt = pg.OrZero(finished)
	decoder := json.NewDecoder(bytes.NewReader(filter))
	decoder.DisallowUnknownFields() // ignoring a condition would erase more than the operator asked for
	var stored storedFilter
	e.broken = decoder.Decode(&stored) != nil
	e.Filter.Filter = stored.Filter
	e.bound = stored.Bound
	return e, err
}

func (db *DB) storedErasure(ctx context.Context, id int64) (storedErasure, error) {
	rows, _ := db.pool.Query(ctx, readErasure, pg.Planned, pgx.StrictNamedArgs{"id": id})
	e, err := pgx.CollectExactlyOneRow(rows, scanErasure)
	if err != nil {
		return e, fmt.Errorf("read erasure %d: %w", id, pg.MapError(err))
	}
	return e, nil
}

// Erasure returns an erasure, or ErrNotFound.
func (db *DB) Erasure(ctx context.Context, id int64) (inbox.Erasure, error) {
	e, err := db.storedErasure(ctx, id)
	return e.Erasure, err
}

// ListErasures returns up to limit erasures, newest first, continuing after the given id (0 for the first page).
func (db *DB) ListErasures(ctx context.Context, after int64, limit int) ([]inbox.Erasure, error) {
	if after == 0 {
		after = math.MaxInt64
	}
	rows, _ := db.pool.Query(ctx, listErasures, pg.Planned, pgx.StrictNamedArgs{"before": after, "limit": limit})
	list, err := pgx.CollectRows(rows, scanErasure)
	if err != nil {
		return nil, fmt.Errorf("list erasures: %w", pg.MapError(err))
	}
	return pg.Column(list, func(e *storedErasure) inbox.Erasure { return e.Erasure }), nil
}

// RunningErasures returns the numbers of the oldest erasures that have not finished.
func (db *DB) RunningErasures(ctx context.Context) ([]int64, error) {
	rows, _ := db.pool.Query(ctx, runningErasures, pgx.StrictNamedArgs{"limit": pg.MaxRunningJobs})
	ids, err := pgx.CollectRows(rows, pgx.RowTo[int64])
	if err != nil {
		return nil, fmt.Errorf("read running erasures: %w", pg.MapError(err))
	}
	if last := db.parsed.Load(); last != nil && !slices.Contains(ids, last.erasure) {
		db.parsed.Store(nil)
	}
	return ids, nil
}

const stopErasure = `
UPDATE erasure SET status = @status, error = @error, search = NULL, finished_at = now()
WHERE id = @id AND status = 'running'`

// CancelErasure stops an erasure after its current step. It returns ErrConflict if the erasure has already ended.
func (db *DB) CancelErasure(ctx context.Context, by inbox.Actor, id int64) (inbox.Erasure, error) {
	ended := false
	err := pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error {
		args := pgx.StrictNamedArgs{"id": id, "status": string(inbox.JobCancelled), "error": ""}
		tag, err := tx.Exec(ctx, stopErasure, pg.Planned, args)
		ended = tag.RowsAffected() == 0
		if err != nil || ended {
			return err
		}
		return pg.Audit(ctx, tx, by, pg.Change{Action: inbox.ErasureCancel, Object: strconv.FormatInt(id, 10)})
	})
	if err != nil {
		return inbox.Erasure{}, fmt.Errorf("cancel erasure %d: %w", id, pg.MapError(err))
	}
	e, err := db.Erasure(ctx, id)
	if err == nil && ended {
		err = &inbox.ConflictError{Detail: fmt.Sprintf("The erasure isn't running: it is %s.", e.Status)}
	}
	return e, err
}

const (
	// lockErasure serializes the steps of an erasure, and makes a cancellation wait for the current step.
	lockErasure = `
SELECT FROM erasure WHERE id = @id AND status = 'running' AND in_messages = @in_messages AND cursor = @cursor
FOR UPDATE`

	advanceErasure = `
UPDATE erasure
SET in_messages = @in_messages, cursor = @cursor, error = '', searched = searched + @searched,
    undecided = undecided + @undecided, erased = erased + @erased, discarded = discarded + @discarded,
    quarantined = quarantined + @quarantined, left_count = @left_count, left_messages = @left_messages,
    new_matches = @new_matches, new_messages = @new_messages, new_requests = @new_requests,
    partial_matches = @partial_matches, partial_messages = @partial_messages, partial_requests = @partial_requests,
    left_requests = @left_requests, unsearched = unsearched + @unsearched,
    unsearched_detail = coalesce(nullif(unsearched_detail, ''), @unsearched_detail),
    status = CASE WHEN @done THEN 'done' ELSE status END, finished_at = CASE WHEN @done THEN now() END,
    search = CASE WHEN NOT @done THEN search END
WHERE id = @id`

	noteErasureError = `UPDATE erasure SET error = @error WHERE id = @id AND status = 'running'`
)

// AdvanceErasure runs the next step of an erasure, and returns the erasure's new state. The step's changes and the
// cursor are committed together, so two leaders can overlap. If the step fails, the erasure keeps running and shows
// the error.
func (db *DB) AdvanceErasure(ctx context.Context, id int64) (inbox.Erasure, error) {
	e, err := db.storedErasure(ctx, id)
	if err != nil || e.Status != inbox.JobRunning {
		return e.Erasure, err
	}
	if why := db.openSearch(&e); why != "" {
		args := pgx.StrictNamedArgs{"id": id, "status": string(inbox.JobFailed), "error": why}
		_, err = db.pool.Exec(ctx, stopErasure, pg.Planned, args)
		err = pg.MapError(err)
	} else {
		err = db.stepErasure(ctx, &e)
	}
	if err == nil {
		return db.Erasure(ctx, id)
	}
	if !errors.Is(ctx.Err(), context.Canceled) { // a shutdown is not a failure
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), failTimeout)
		defer cancel()
		text := inbox.ErrorText("The latest step failed and is repeated: " + err.Error())
		// The caller logs err, so nothing is lost if this fails too.
		_, _ = db.pool.Exec(ctx, noteErasureError, pg.Planned, pgx.StrictNamedArgs{"id": id, "error": text})
	}
	return inbox.Erasure{}, fmt.Errorf("run a step of erasure %d: %w", id, err)
}

// openSearch puts the personal conditions back into the filter. It returns why this instance can't run the erasure,
// or "" if it can.
func (db *DB) openSearch(e *storedErasure) string {
	const newer = "The leader can't read the erasure's filter, because a newer release wrote it. Create the erasure " +
		"again when all instances run the same release."
	search := e.search
	if seal.Sealed(search) {
		var err error
		if search, err = db.keys.Open(search, erasureSearch); err != nil {
			return "The leader can't decrypt the erasure's filter. Give all instances the same INBOXD_SECRET_KEYS, " +
				"and create the erasure again."
		}
	}
	var personal map[string]string
	if e.broken || json.Unmarshal([]byte(search), &personal) != nil {
		return newer
	}
	conditions := filters.Personal(&e.Filter)
	for name, value := range personal {
		if conditions[name] == nil {
			return newer
		}
		*conditions[name] = value
	}
	return ""
}

func (db *DB) stepErasure(ctx context.Context, job *storedErasure) error {
	if job.cursor == (inbox.ErasureCursor{}) {
		if wait, err := db.awaitIndexing(ctx, job); wait || err != nil {
			return pg.MapError(err)
		}
		if wait, err := db.awaitSpool(ctx, job); wait || err != nil {
			return pg.MapError(err)
		}
	}
	page, err := db.searchForErasure(ctx, job.Filter, job.cursor, job.top)
	if err != nil {
		return pg.MapError(err)
	}
	e := eraser{by: job.By, job: job.ID, discard: job.Discard, except: job.Filter.Except}
	if e.confirmed, err = db.countedFor(ctx, job); err != nil {
		return pg.MapError(err)
	}
	return db.pool.Persist(ctx, func(conn pg.Session) error {
		return pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error {
			tag, err := tx.Exec(ctx, lockErasure, pg.Planned, pgx.StrictNamedArgs{
				"id": job.ID, "in_messages": job.cursor.InMessages, "cursor": job.cursor.After,
			})
			if err != nil || tag.RowsAffected() == 0 { // it was cancelled, or another leader has run this step
				return err
			}
			if len(page.messages)+len(page.requests) > 0 {
				if err := e.erase(ctx, tx, page.messages, page.requests); err != nil {
					return err
				}
			}
			if page.next == nil && e.confirmed != nil {
				if err := countSkipped(ctx, tx, job, e.confirmed); err != nil {
					return err
				}
			}
			_, err = tx.Exec(ctx, advanceErasure, pg.Planned, progressArgs(job, page.complete(e.report)))
			return err
		})
	})
}

// progressArgs returns the arguments of advanceErasure. A message can be in several steps, if it has the id of a
// message in another step.
func progressArgs(job *storedErasure, r inbox.ErasureReport) pgx.StrictNamedArgs {
	var erased, discarded int
	left := job.Left
	listed := append([]int64{}, job.LeftMessages...)
	for _, item := range r.Messages {
		at := slices.Index(listed, item.ID)
		switch {
		case item.Left == "":
			erased++
			discarded += item.Unfinished
			if at >= 0 {
				left--
				listed = slices.Delete(listed, at, at+1)
			}
		case at < 0:
			left++
			if len(listed) < maxLeftMessages {
				listed = append(listed, item.ID)
			}
		}
	}
	newMessages, moreMessages := addNumbers(job.NewMessages, r.NewMessages)
	newRequests, moreRequests := addNumbers(job.newRequests, r.NewRequests)

	spared := withoutErased(job.Spared, r)
	partial := job.PartialMatches - countPartial(job.Spared) + countPartial(spared) + countPartial(r.Spared)
	spared.PartialMessages, _ = addNumbers(spared.PartialMessages, r.PartialMessages)
	spared.PartialRequests, _ = addNumbers(spared.PartialRequests, r.PartialRequests)
	spared.LeftRequests, _ = addNumbers(spared.LeftRequests, r.LeftRequests)

	next := pg.OrZero(r.Next)
	return pgx.StrictNamedArgs{
		"id": job.ID, "in_messages": next.InMessages, "cursor": next.After, "done": r.Next == nil,
		"searched": r.Searched, "undecided": r.Undecided, "erased": erased, "discarded": discarded,
		"quarantined": len(r.Quarantined), "left_count": left, "left_messages": listed,
		"unsearched": r.Unsearched, "unsearched_detail": r.UnsearchedDetail,
		"new_matches": job.NewMatches + moreMessages + moreRequests, "new_messages": newMessages,
		"new_requests": newRequests, "partial_matches": partial, "partial_messages": spared.PartialMessages,
		"partial_requests": spared.PartialRequests, "left_requests": spared.LeftRequests,
	}
}

func countPartial(s inbox.Spared) int64 {
	return int64(len(s.PartialMessages) + len(s.PartialRequests))
}
