package browse

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// Lists scan messages from the highest id down, and jobs from the lowest id up. A scan proceeds in steps. Each step
// reads the next candidates from an index, and drops those that don't match the other filters. The work for one page
// is limited too, so a filter that rarely matches yields short pages instead of a full scan.
const (
	MessageStep = 500   // messages per step
	liveStep    = 5_000 // rows per step in the table delivery, whose rows are narrow
	maxWalked   = 5_000 // messages scanned per page; ten rows of delivery count as one

	// A page starts no new step after this time, so a busy database returns shorter pages rather than slower ones.
	walkTime = 100 * time.Millisecond
)

// scanPath is the index or table through which a scan finds its messages.
type scanPath int

const (
	byNumber  scanPath = iota // the messages themselves, by id
	byJob                     // the deliveries that a job has changed or skipped
	byFailure                 // failed attempts
	byStatus                  // unfinished deliveries, or the outcomes of messages that reached no handler
	byType                    // only the type column of many messages
	bySource                  // the newest messages of each source that the caller may see
	byHandler                 // the deliveries and outcomes of one handler
	byKey                     // the indexes of a lookup
)

// chooseScanPath picks the most selective path. Failed attempts, unfinished deliveries, and UNROUTED or DUPLICATE
// messages are rare, so scanning them is fast. A filter by key is faster still.
func chooseScanPath(f inbox.Filter, keyed bool) scanPath {
	switch {
	case f.Key != "":
		return byKey
	case keyed:
		return byNumber
	case f.Job != 0:
		return byJob
	case failedOnly(f):
		return byFailure
	case hasStatusIndex(f):
		return byStatus
	case f.MessageType != "":
		return byType
	case f.Within != nil && f.Within.Sources != nil && f.SourceID == 0:
		return bySource
	}
	return byNumber
}

// scanPaths returns the paths that take turns in a scan, given the one that chooseScanPath has picked. Either the
// handler or the other filter may be the rare one, and statistics can't tell which. Each path continues where the other
// has stopped, so the scan needs at most twice the steps of the better one.
func scanPaths(f inbox.Filter, via scanPath, keyed bool) []scanPath {
	switch {
	case f.HandlerID == 0 || keyed || (via == byStatus && statusIndexHasHandler(f)):
		return []scanPath{via}
	case via == byNumber && f.SourceID == 0 && f.DeliveredFrom.IsZero():
		return []scanPath{byHandler}
	}
	return []scanPath{via, byHandler}
}

// statusIndexHasHandler reports whether the path byStatus is fast however many deliveries other handlers have.
func statusIndexHasHandler(f inbox.Filter) bool {
	return len(f.Also) == 0 && (f.Status == inbox.ManualRequired || f.Status == inbox.Processing || f.Status.Finished())
}

func isUnfinished(s inbox.Status) bool { return s != "" && !s.Finished() }

// hasStatusIndex reports whether a single index contains all messages with the filter's statuses.
func hasStatusIndex(f inbox.Filter) bool {
	if len(f.Also) == 0 && (f.Status == inbox.Unrouted || f.Status == inbox.Duplicate) {
		return true
	}
	return isUnfinished(f.Status) && !slices.ContainsFunc(f.Also, func(s inbox.Status) bool { return !isUnfinished(s) })
}

// Walk calls take for each candidate message with first <= id < before, including its deliveries, until take returns
// true. It returns the id at which it stopped, or 0 if nothing is left. Walk applies the filter's message type, tenant,
// source and times of receipt. take must apply the status, the handler and the time of delivery.
func Walk(
	ctx context.Context, pool pg.Pool, f inbox.Filter, first, before int64, want int,
	take func(*inbox.MessageState) bool,
) (next int64, err error) {
	db := NewDB(pool)
	walked := 0
	started := time.Now()
	err = db.steps(ctx, f, first, before, want, func(
		messages []*inbox.MessageState, rest int64, looked int, lastPath bool,
	) (bool, error) {
		if err := db.complete(ctx, f, messages); err != nil {
			return false, err
		}
		for _, m := range messages {
			if take(m) {
				next = m.ID
				return false, nil
			}
		}
		next = rest
		walked += looked
		return !lastPath || (walked < maxWalked && time.Since(started) < walkTime), nil
	})
	return next, err
}

// steps calls each with successive batches of candidates, until each returns false or nothing is left. The filter's
// message type, tenant, source and times are already applied. rest is the id at which the step stopped, or 0 if nothing
// is left. looked is the step's cost, counted against maxWalked. lastPath is false if another path has its turn next,
// which a page must not miss. want is the step size if every candidate matches.
func (db *DB) steps(
	ctx context.Context, f inbox.Filter, first, before int64, want int,
	each func(messages []*inbox.MessageState, rest int64, looked int, lastPath bool) (more bool, err error),
) error {
	w, some, err := db.newWalk(ctx, f, first, before)
	if err != nil || !some {
		return err
	}
	keyed := w.ids != nil || f.BizKey != "" || f.OrderingKey != "" || f.Key != ""
	via := chooseScanPath(f, keyed)
	if allCandidatesMatch(f, keyed) {
		w.step = want
	}
	var pivot int64
	if !f.DeliveredFrom.IsZero() && !keyed && (via == byNumber || via == byType || via == bySource) {
		if pivot, err = pg.FirstAt(ctx, db.pool, f.DeliveredFrom); err != nil {
			return err
		}
	}
	w.want = want
	paths := scanPaths(f, via, keyed)
	for turn := 0; ; turn = (turn + 1) % len(paths) {
		via := paths[turn]
		messages, rest, looked, err := db.stepAround(ctx, via, w, f, pivot)
		if err != nil {
			return err
		}
		messages = slices.DeleteFunc(messages, func(m *inbox.MessageState) bool {
			return (f.MessageType != "" && !inbox.Match(f.MessageType, m.MessageType)) ||
				(f.Tenant != "" && f.Tenant != m.Tenant) || slices.Contains(f.Except, m.ID) ||
				!f.Within.Source(m.SourceID) || (f.NoNotices && m.Source == inbox.OwnSource)
		})
		if more, err := each(messages, rest, looked, turn == len(paths)-1); err != nil || !more || rest == 0 {
			return err
		}
		w.continueAfter(rest)
		if via == byType {
			w.step = min(typeStepsBy*w.step, typeStep)
		}
	}
}

// allCandidatesMatch reports whether a step needs no more candidates than the page has items.
func allCandidatesMatch(f inbox.Filter, keyed bool) bool {
	byDelivery := f.HandlerID != 0 || f.ErrorClass != "" || f.ResponseStatus != 0 || f.Job != 0 || !f.DeliveredTo.IsZero()
	if byDelivery || f.MessageType != "" || f.Tenant != "" || f.Except != nil {
		return false
	}
	if f.Status == inbox.ManualRequired && len(f.Also) == 0 { // its index has neither keys nor sources
		return !keyed && f.SourceID == 0 && f.Within == nil
	}
	return f.Status == "" && (f.Within == nil || (f.Within.Handlers == nil && !keyed))
}

// complete adds the deliveries that the caller may see to the messages. It omits deliveries that don't match the
// filter's job or its conditions on failed attempts.
func (db *DB) complete(ctx context.Context, f inbox.Filter, messages []*inbox.MessageState) error {
	if len(messages) == 0 {
		return nil
	}
	if err := addDeliveries(ctx, db.pool, messages); err != nil {
		return err
	}
	for _, m := range messages {
		m.Limit(f.Within)
	}
	if f.Job != 0 {
		if err := db.keepChosen(ctx, f, messages); err != nil {
			return err
		}
	}
	if failedOnly(f) || f.AnyAttempt {
		return db.keepFailed(ctx, f, messages)
	}
	return nil
}

// newWalk narrows the range of ids to scan for the filter. If some is false, no message can match.
func (db *DB) newWalk(ctx context.Context, f inbox.Filter, first, before int64) (w walkArgs, some bool, err error) {
	w = walkArgs{
		first: first, before: before, up: f.OldestFirst,
		source: f.SourceID, handler: f.HandlerID, status: f.Status, also: f.Also, messageType: f.MessageType,
		bizKey: f.BizKey, orderingKey: f.OrderingKey, from: f.From, to: f.To, step: MessageStep, within: f.Within,
		lastClass: f.LastClass, lastStatus: f.LastResponseStatus,
	}
	if f.MessageID != "" {
		if w.ids, err = db.idsOf(ctx, f.SourceID, f.MessageID); err != nil || len(w.ids) == 0 {
			return w, false, err
		}
	}
	if f.Messages != nil {
		if w.ids == nil {
			w.ids = f.Messages
		} else {
			w.ids = slices.DeleteFunc(w.ids, func(id int64) bool { return !slices.Contains(f.Messages, id) })
		}
		if len(w.ids) == 0 {
			return w, false, nil
		}
		w.first = max(w.first, slices.Min(w.ids))
		w.before = min(w.before, slices.Max(w.ids)+1)
	}
	if !f.From.IsZero() {
		first, err := pg.FirstAt(ctx, db.pool, f.From.Add(-pg.ClockSkew))
		if err != nil {
			return w, false, err
		}
		w.first = max(w.first, first)
	}
	for _, to := range []time.Time{f.To, f.DeliveredTo} { // a message arrives before it is delivered
		if to.IsZero() {
			continue
		}
		last, err := pg.EndBefore(ctx, db.pool, to.Add(pg.ClockSkew))
		if err != nil {
			return w, false, err
		}
		w.before = min(w.before, last)
	}
	return w, true, nil
}

type walkArgs struct {
	before, first   int64 // the range of ids: first <= id < before
	up              bool  // scan in ascending order
	source, handler int64
	status          inbox.Status
	also            []inbox.Status
	messageType     string // a glob; used only by the path byType
	bizKey          string
	orderingKey     string
	ids             []int64   // nil matches any id
	from, to        time.Time // the time of receipt: from is inclusive, to is exclusive, zero is unbounded
	step            int       // the maximum number of candidates per step
	want            int       // the number of matches that fill the page
	within          *inbox.Reach

	lastClass  inbox.Class // see inbox.Filter.LastClass
	lastStatus int
}

// continueAfter removes the ids up to rest, in the scan's order, from the range.
func (w *walkArgs) continueAfter(rest int64) {
	if w.up {
		w.first = rest + 1
	} else {
		w.before = rest
	}
}

// ordered reverses the order of a newest-first statement if the scan is ascending.
func (w *walkArgs) ordered(statement string) string {
	if w.up {
		return strings.ReplaceAll(statement, "id DESC", "id")
	}
	return statement
}

// idsOf finds the messages with a provider's id through the unique key, in one source or in all.
const idsOf = `
SELECT k.id FROM source AS s JOIN inbox_key AS k ON k.source_id = s.id AND k.message_id = @message_id
WHERE @source::bigint = 0 OR s.id = @source`

func (db *DB) idsOf(ctx context.Context, source int64, messageID string) ([]int64, error) {
	rows, _ := db.pool.Query(ctx, idsOf, pg.Planned, pgx.StrictNamedArgs{"source": source, "message_id": messageID})
	return pgx.CollectRows(rows, pgx.RowTo[int64])
}

// messageColumns doesn't search long headers for the User-Agent of a test event. Long headers may be stored out of
// line, and a test event's headers are short.
const messageColumns = `
SELECT id, received_at, source_id, message_id, message_type, event_time, coalesce(biz_key, ''),
       coalesce(ordering_key, ''), coalesce(tenant, ''), content_type, octet_length(body),
       coalesce((SELECT name FROM source AS s WHERE s.id = m.source_id), ''),
       coalesce((SELECT isfinite(deleted_at) FROM source AS s WHERE s.id = m.source_id), false),
       CASE WHEN octet_length(headers) > 2000 THEN false
            ELSE ` + pg.IsTest + ` END,
       CASE WHEN octet_length(body) = 0 THEN (SELECT erased_at FROM erased_message AS e WHERE e.id = m.id) END`

// walkMessages reads the next messages by id. The time range prunes partitions.
const walkMessages = messageColumns + `
FROM inbox_message AS m
WHERE id < @before AND id >= @first
  AND (@source::bigint = 0 OR source_id = @source)
  AND (@biz_key::text = '' OR biz_key = @biz_key)
  AND (@ordering_key::text = '' OR ordering_key = @ordering_key)
  AND (@ids::bigint[] IS NULL OR id = ANY (@ids))
  AND received_at >= @from AND received_at < @to
ORDER BY id DESC LIMIT @step`

func stepMessages(
	ctx context.Context, conn pg.Conn, w walkArgs,
) (messages []*inbox.MessageState, rest int64, looked int, err error) {
	rows, _ := conn.Query(ctx, w.ordered(walkMessages), pg.Planned, pgx.StrictNamedArgs{
		"before": w.before, "first": w.first, "source": w.source, "biz_key": w.bizKey, "ordering_key": w.orderingKey,
		"ids": w.ids, "from": pg.OrInfinity(w.from, pgtype.NegativeInfinity),
		"to":   pg.OrInfinity(w.to, pgtype.Infinity),
		"step": w.step,
	})
	messages, err = pgx.CollectRows(rows, scanMessageState)
	if err == nil && len(messages) == w.step {
		rest = messages[len(messages)-1].ID
	}
	return messages, rest, len(messages), err
}

func scanMessageState(row pgx.CollectableRow) (*inbox.MessageState, error) {
	var (
		m                   inbox.MessageState
		eventTime, erasedAt *time.Time
	)
	err := row.Scan(&m.ID, &m.ReceivedAt, &m.SourceID, &m.MessageID, &m.MessageType, &eventTime, &m.BizKey,
		&m.OrderingKey, &m.Tenant, &m.ContentType, &m.BodySize, &m.Source, &m.SourceDeleted, &m.Test, &erasedAt)
	m.EventTime = pg.OrZero(eventTime)
	m.ErasedAt = pg.OrZero(erasedAt)
	return &m, err
}

// candidate is a message that a step has found.
type candidate struct {
	id     int64
	at     time.Time
	wanted bool
	rows   int // the number of rows scanned for it
}

func scanCandidate(row pgx.CollectableRow) (c candidate, err error) {
	err = row.Scan(&c.id, &c.at, &c.wanted, &c.rows)
	return c, err
}

// step reads the next messages on a scan path. rest is the id to continue from, or 0 if nothing is left. looked is the
// step's cost, counted against maxWalked.
func (db *DB) step(
	ctx context.Context, via scanPath, w walkArgs, f inbox.Filter,
) (messages []*inbox.MessageState, rest int64, looked int, err error) {
	var (
		statement string
		args      pgx.StrictNamedArgs
	)
	switch via {
	case byNumber:
		return stepMessages(ctx, db.pool, w)
	case byKey:
		return db.stepKey(ctx, w, f.Keys())
	case byJob:
		return db.stepChosen(ctx, w, f)
	case byFailure:
		return db.stepFailed(ctx, w, f)
	case byHandler:
		return db.stepHandler(ctx, w)
	case byStatus:
		statement, args = statusStatement(&w)
	case byType:
		statement, args = typeStatement(&w)
	case bySource:
		statement, args = sourceStatement(&w)
	}
	candidates, rest, looked, err := db.candidates(ctx, w, statement, args, statement == walkUnfinished)
	if err == nil {
		messages, err = db.readCandidates(ctx, w, candidates)
	}
	return messages, rest, looked, err
}

// readCandidates reads the messages of candidates that have their time of receipt.
func (db *DB) readCandidates(ctx context.Context, w walkArgs, candidates []candidate) ([]*inbox.MessageState, error) {
	if len(candidates) == 0 {
		return nil, nil
	}
	// The candidates' time range prunes the partitions of other days.
	first, last := candidates[0].at, candidates[0].at
	for _, c := range candidates {
		w.ids = append(w.ids, c.id)
		if c.at.Before(first) {
			first = c.at
		}
		if c.at.After(last) {
			last = c.at
		}
	}
	if w.from.Before(first) {
		w.from = first
	}
	last = last.Add(time.Microsecond)
	if w.to.IsZero() || w.to.After(last) {
		w.to = last
	}
	w.step = len(w.ids)
	messages, _, _, err := stepMessages(ctx, db.pool, w)
	return messages, err
}

// candidates runs one step of a statement and returns its matching candidates. rest and looked are as for step.
// counted means that one candidate can represent several rows.
func (db *DB) candidates(
	ctx context.Context, w walkArgs, statement string, args pgx.StrictNamedArgs, counted bool,
) (candidates []candidate, rest int64, looked int, err error) {
	rows, _ := db.pool.Query(ctx, w.ordered(statement), pg.Planned, args)
	if candidates, err = pgx.CollectRows(rows, scanCandidate); err != nil {
		return nil, 0, 0, err
	}
	for _, c := range candidates {
		looked += c.rows
	}
	if looked == w.step {
		if counted && len(candidates) > 1 {
			// The step may have read only some of its last message's rows.
			candidates = candidates[:len(candidates)-1]
		}
		rest = candidates[len(candidates)-1].id
	}
	candidates = slices.DeleteFunc(candidates, func(c candidate) bool { return !c.wanted })
	if most := max(MessageStep, w.want); len(candidates) > most {
		candidates = candidates[:most]
		rest = candidates[most-1].id
	}
	return candidates, rest, max(looked/10, len(candidates)), nil
}
