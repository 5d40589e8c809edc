package postgres

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/inboxd/inboxd/inbox"
)

// Lists scan messages from the highest id down, and jobs from the lowest id up. A scan proceeds in steps. Each step
// reads the next candidates from an index, and drops those that don't match the other filters. The work for one page
// is limited too, so a filter that rarely matches yields short pages instead of a full scan.
const (
	messageStep = 500   // messages per step
	liveStep    = 5_000 // rows per step in the table delivery, whose rows are narrow
	maxWalked   = 5_000 // messages scanned per page; ten rows of delivery count as one

	// A page starts no new step after this time, so a busy database returns shorter pages rather than slower ones.
	walkTime = 100 * time.Millisecond
)

// clockSkew is the maximum disagreement between the order of ids and the order of times. A message's time is the start
// of its transaction, which may wait for a lock before it gets an id.
const clockSkew = time.Minute

// ledgerSlack is how much earlier than received_at a finished_at may be. After a failover, the clock may differ.
const ledgerSlack = time.Hour

// ListMessages returns the page of messages that follows the cursor after, in the order that the filter specifies.
func (db *DB) ListMessages(
	ctx context.Context, f inbox.Filter, after inbox.DeliveryID, limit int,
) (inbox.Page[*inbox.MessageState], error) {
	var page inbox.Page[*inbox.MessageState]
	first, before := rangeAfter(f, after)
	next, err := db.walk(ctx, f, first, before, limit+1, func(m *inbox.MessageState) bool {
		if f.Wants(m) {
			page.Items = append(page.Items, m)
		}
		return len(page.Items) > limit
	})
	if err != nil {
		return page, fmt.Errorf("list messages: %w", mapError(err))
	}
	if len(page.Items) > limit {
		page.Items = page.Items[:limit]
		next = page.Items[limit-1].ID
	}
	page.Next = inbox.DeliveryID{Message: next}
	return page, nil
}

// rangeAfter returns the range of message ids, first <= id < before, that remains after the cursor.
func rangeAfter(f inbox.Filter, after inbox.DeliveryID) (first, before int64) {
	switch {
	case after.Message == 0:
		return 0, math.MaxInt64
	case f.OldestFirst:
		return after.Message + 1, math.MaxInt64
	}
	return 0, after.Message
}

// ListDeliveries returns the page of deliveries that follows the cursor after, newest message first.
func (db *DB) ListDeliveries(ctx context.Context, f inbox.Filter, after inbox.DeliveryID, limit int) (inbox.Page[inbox.DeliveryState], error) {
	var page inbox.Page[inbox.DeliveryState]
	before := after.Message
	switch {
	case before == 0:
		before = math.MaxInt64
	case after.Handler != 0:
		before++ // this message has more deliveries to list
	}
	next, err := db.walk(ctx, f, 0, before, limit+1, func(m *inbox.MessageState) bool {
		for _, d := range m.Deliveries {
			seen := m.ID == after.Message && d.DeliveryID.Handler >= after.Handler
			if !seen && f.WantsDelivery(d) {
				page.Items = append(page.Items, d)
			}
		}
		return len(page.Items) > limit
	})
	if err != nil {
		return page, fmt.Errorf("list deliveries: %w", mapError(err))
	}
	page.Next = inbox.DeliveryID{Message: next}
	if len(page.Items) > limit {
		page.Items = page.Items[:limit]
		page.Next = page.Items[limit-1].DeliveryID
	}
	return page, nil
}

// scanPath is the index or table through which a scan finds its messages.
type scanPath int

const (
	byNumber  scanPath = iota // the messages themselves, by id
	byJob                     // the deliveries that a job has changed or skipped
	byFailure                 // failed attempts
	byStatus                  // unfinished deliveries, or the outcomes of messages that reached no handler
	byType                    // only the type column of many messages
	bySource                  // the newest messages of each source that the caller may see
)

// chooseScanPath picks the most selective path. Failed attempts, unfinished deliveries, and UNROUTED or DUPLICATE
// messages are rare, so scanning them is fast. A filter by key is faster still.
func chooseScanPath(f inbox.Filter, keyed bool) scanPath {
	switch {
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

// hasStatusIndex reports whether a single index contains all messages with the filter's statuses.
func hasStatusIndex(f inbox.Filter) bool {
	unfinished := func(s inbox.Status) bool { return s != "" && !s.Finished() }
	if len(f.Also) == 0 && (f.Status == inbox.Unrouted || f.Status == inbox.Duplicate) {
		return true
	}
	return unfinished(f.Status) && !slices.ContainsFunc(f.Also, func(s inbox.Status) bool { return !unfinished(s) })
}

// walk calls take for each candidate message with first <= id < before, including its deliveries, until take returns
// true. It returns the id at which it stopped, or 0 if nothing is left. walk applies the filter's message type, source
// and times. take must apply the status and the handler.
func (db *DB) walk(
	ctx context.Context, f inbox.Filter, first, before int64, want int, take func(*inbox.MessageState) bool,
) (next int64, err error) {
	walked := 0
	started := time.Now()
	err = db.steps(ctx, f, first, before, want, func(
		messages []*inbox.MessageState, rest int64, looked int,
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
		return walked < maxWalked && time.Since(started) < walkTime, nil
	})
	return next, err
}

// steps calls each with successive batches of candidates, until each returns false or nothing is left. The filter's
// message type, source and times are already applied. rest is the id at which the step stopped, or 0 if nothing is
// left. looked is the step's cost, counted against maxWalked. want is the step size to use if every candidate matches.
func (db *DB) steps(
	ctx context.Context, f inbox.Filter, first, before int64, want int,
	each func(messages []*inbox.MessageState, rest int64, looked int) (more bool, err error),
) error {
	w, some, err := db.newWalk(ctx, f, first, before)
	if err != nil || !some {
		return err
	}
	keyed := w.ids != nil || f.BizKey != "" || f.OrderingKey != ""
	via := chooseScanPath(f, keyed)
	if f.MessageType == "" && f.Status == "" && f.HandlerID == 0 && f.ErrorClass == "" && f.ResponseStatus == 0 &&
		f.Job == 0 && (f.Within == nil || f.Within.Handlers == nil && !keyed) {
		w.step = want
	}
	for {
		messages, rest, looked, err := db.step(ctx, via, w, f)
		if err != nil {
			return err
		}
		messages = slices.DeleteFunc(messages, func(m *inbox.MessageState) bool {
			return f.MessageType != "" && !inbox.Match(f.MessageType, m.MessageType) || !f.Within.Source(m.SourceID)
		})
		if more, err := each(messages, rest, looked); err != nil || !more || rest == 0 {
			return err
		}
		if w.up {
			w.first = rest + 1
		} else {
			w.before = rest
		}
		if via == byType {
			w.step = min(typeStepsBy*w.step, typeStep)
		}
	}
}

// complete adds the deliveries that the caller may see to the messages. It omits deliveries that don't match the
// filter's job or its conditions on failed attempts.
func (db *DB) complete(ctx context.Context, f inbox.Filter, messages []*inbox.MessageState) error {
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
	if failedOnly(f) {
		return db.keepFailed(ctx, f, messages)
	}
	return nil
}

// newWalk narrows the range of ids to scan for the filter. If some is false, no message can match.
func (db *DB) newWalk(ctx context.Context, f inbox.Filter, first, before int64) (w walkArgs, some bool, err error) {
	w = walkArgs{
		first: first, before: before, up: f.OldestFirst,
		source: f.SourceID, handler: f.HandlerID, status: f.Status, also: f.Also, messageType: f.MessageType,
		bizKey: f.BizKey, orderingKey: f.OrderingKey, from: f.From, to: f.To, step: messageStep, within: f.Within,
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
		w.first, w.before = max(w.first, slices.Min(w.ids)), min(w.before, slices.Max(w.ids)+1)
	}
	if !f.From.IsZero() {
		first, err := db.firstAt(ctx, f.From.Add(-clockSkew))
		if err != nil {
			return w, false, err
		}
		w.first = max(w.first, first)
	}
	if !f.To.IsZero() {
		last, err := db.firstAt(ctx, f.To.Add(clockSkew))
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
	within          *inbox.Reach

	lastClass  inbox.Class // see inbox.Filter.LastClass
	lastStatus int
}

// ordered reverses the order of a newest-first statement if the scan is ascending.
func (w *walkArgs) ordered(statement string) string {
	if w.up {
		return strings.ReplaceAll(statement, "id DESC", "id")
	}
	return statement
}

// withReach adds the arguments of a statement that is limited by a Reach. NULL allows everything.
func withReach(r *inbox.Reach, args pgx.StrictNamedArgs) pgx.StrictNamedArgs {
	args["sources"], args["handlers"] = []int64(nil), []int64(nil)
	if r != nil {
		args["sources"], args["handlers"] = r.Sources, r.Handlers
	}
	return args
}

// firstAt finds the approximate message id for a time, by binary search. The time has no index, but ids increase with
// time.
const firstAt = `
WITH RECURSIVE step AS (
    SELECT min(id) AS low, max(id) + 1 AS high FROM inbox_message
    UNION ALL
    SELECT CASE WHEN m.received_at < @time THEN m.id + 1 ELSE s.low END,
           CASE WHEN m.received_at < @time THEN s.high ELSE s.low + (s.high - s.low) / 2 END
    FROM step AS s
    CROSS JOIN LATERAL (SELECT id, received_at FROM inbox_message
                        WHERE id >= s.low + (s.high - s.low) / 2 ORDER BY id LIMIT 1) AS m
    WHERE s.low < s.high
)
SELECT coalesce(max(low), 0) FROM step`

func (db *DB) firstAt(ctx context.Context, t time.Time) (id int64, err error) {
	err = db.pool.QueryRow(ctx, firstAt, planned, pgx.StrictNamedArgs{"time": t}).Scan(&id)
	return id, err
}

// idsOf finds the messages with a provider's id through the unique key, in one source or in all.
const idsOf = `
SELECT k.id FROM source AS s JOIN inbox_key AS k ON k.source_id = s.id AND k.message_id = @message_id
WHERE @source::bigint = 0 OR s.id = @source`

func (db *DB) idsOf(ctx context.Context, source int64, messageID string) ([]int64, error) {
	rows, _ := db.pool.Query(ctx, idsOf, planned, pgx.StrictNamedArgs{"source": source, "message_id": messageID})
	return pgx.CollectRows(rows, pgx.RowTo[int64])
}

// messageColumns doesn't search long headers for the User-Agent of a test event. Long headers may be stored out of
// line, and a test event's headers are short.
const messageColumns = `
SELECT id, received_at, source_id, message_id, message_type, event_time, coalesce(biz_key, ''),
       coalesce(ordering_key, ''), content_type, octet_length(body),
       coalesce((SELECT name FROM source AS s WHERE s.id = m.source_id), ''),
       CASE WHEN octet_length(headers) > 2000 THEN false
            ELSE position(E'\nUser-Agent: ` + inbox.TestUserAgent + `\r'::bytea IN E'\n'::bytea || headers) > 0 END`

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
	ctx context.Context, conn execer, w walkArgs,
) (messages []*inbox.MessageState, rest int64, looked int, err error) {
	rows, _ := conn.Query(ctx, w.ordered(walkMessages), planned, pgx.StrictNamedArgs{
		"before": w.before, "first": w.first, "source": w.source, "biz_key": w.bizKey, "ordering_key": w.orderingKey,
		"ids": w.ids, "from": orInfinity(w.from, pgtype.NegativeInfinity), "to": orInfinity(w.to, pgtype.Infinity),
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
		m         inbox.MessageState
		eventTime *time.Time
	)
	err := row.Scan(&m.ID, &m.ReceivedAt, &m.SourceID, &m.MessageID, &m.MessageType, &eventTime, &m.BizKey,
		&m.OrderingKey, &m.ContentType, &m.BodySize, &m.Source, &m.Test)
	m.EventTime = orZero(eventTime)
	return &m, err
}

// These statements find the newest candidate messages by delivery status, by the outcomes UNROUTED and DUPLICATE, or
// by source. Each returns id, received_at, whether the candidate matches, and the number of rows scanned for it.
const (
	// walkParked merges each handler's newest parked deliveries, because the index is ordered by handler. See readWaiting
	// for why it uses ANY.
	walkParked = `
SELECT d.id, d.received_at, bool_or((@sources::bigint[] IS NULL OR d.source_id = ANY (@sources)) AND d.of_cause), 1
FROM handler AS h
CROSS JOIN LATERAL (
    SELECT id, received_at, source_id, ` + ofCause + ` AS of_cause
    FROM delivery
    WHERE handler_id = ANY (ARRAY [h.id]) AND status = 'MANUAL_REQUIRED' AND id < @before AND id >= @first
    ORDER BY handler_id DESC, id DESC LIMIT @step
) AS d
WHERE (@handler::bigint = 0 OR h.id = @handler) AND (@handlers::bigint[] IS NULL OR h.id = ANY (@handlers))
GROUP BY d.id, d.received_at
ORDER BY d.id DESC LIMIT @step`

	// walkProcessing reads all claims. The handlers' concurrency limits keep their number small.
	walkProcessing = `
WITH claimed AS MATERIALIZED (SELECT id, handler_id, source_id, received_at FROM delivery WHERE status = 'PROCESSING')
SELECT DISTINCT id, received_at, true, 1 FROM claimed
WHERE id < @before AND id >= @first AND (@handler::bigint = 0 OR handler_id = @handler)
  AND (@handlers::bigint[] IS NULL OR handler_id = ANY (@handlers)) AND (@sources::bigint[] IS NULL OR source_id = ANY (@sources))
ORDER BY id DESC LIMIT @step`

	// walkUndelivered finds the messages that reached no handler on arrival. UNROUTED and DUPLICATE each have an index. A
	// filter by handler matches none of these messages.
	walkUndelivered = `
SELECT id, received_at, @sources::bigint[] IS NULL OR source_id = ANY (@sources), 1 FROM outcome
WHERE result = @status AND id < @before AND id >= @first AND @handler::bigint = 0
ORDER BY id DESC LIMIT @step`

	// walkUnfinished scans all unfinished deliveries, because the indexes of PENDING, FAILED and WAITING are not ordered
	// by id.
	walkUnfinished = `
SELECT id, received_at,
       bool_or(status = ANY (@statuses) AND (@handler::bigint = 0 OR handler_id = @handler)
               AND (@handlers::bigint[] IS NULL OR handler_id = ANY (@handlers))
               AND (@sources::bigint[] IS NULL OR source_id = ANY (@sources))
               AND ` + ofCause + `),
       count(*)
FROM (SELECT id, handler_id, source_id, received_at, status, last_class, last_response_status FROM delivery
      WHERE id < @before AND id >= @first ORDER BY id DESC LIMIT @step) AS d
GROUP BY id, received_at
ORDER BY id DESC`

	// walkSources merges each source's newest messages, for a caller who may see only some sources. A scan by id would
	// also read all messages of the other sources.
	walkSources = `
SELECT m.id, m.received_at, true, 1
FROM unnest(@sources::bigint[]) AS s (id)
CROSS JOIN LATERAL (
    SELECT id, received_at FROM inbox_message
    WHERE source_id = s.id AND id < @before AND id >= @first AND received_at >= @from AND received_at < @to
    ORDER BY id DESC LIMIT @step
) AS m
ORDER BY m.id DESC LIMIT @step`
)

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

// statusStatement returns the statement that finds messages by status. It also sets w.step for that statement.
func statusStatement(w *walkArgs) (string, pgx.StrictNamedArgs) {
	args := withReach(w.within, pgx.StrictNamedArgs{
		"before": w.before, "first": w.first, "step": w.step, "handler": w.handler,
	})
	switch {
	case len(w.also) > 0: // only the primary key orders several statuses together
	case w.status == inbox.ManualRequired:
		if w.lastClass != "" || w.lastStatus != 0 {
			w.step = liveStep // only some of the rows will match
			args["step"] = w.step
		}
		return walkParked, causeArgs(w, args)
	case w.status == inbox.Processing:
		return walkProcessing, args
	case w.status == inbox.Unrouted || w.status == inbox.Duplicate:
		delete(args, "handlers")
		args["status"] = string(w.status)
		return walkUndelivered, args
	}
	w.step = liveStep
	args["statuses"], args["step"] = append([]inbox.Status{w.status}, w.also...), w.step
	return walkUnfinished, causeArgs(w, args)
}

func sourceStatement(w *walkArgs) (string, pgx.StrictNamedArgs) {
	return walkSources, pgx.StrictNamedArgs{
		"before": w.before, "first": w.first, "step": w.step, "sources": w.within.Sources,
		"from": orInfinity(w.from, pgtype.NegativeInfinity), "to": orInfinity(w.to, pgtype.Infinity),
	}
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
	case byJob:
		return db.stepChosen(ctx, w, f)
	case byFailure:
		return db.stepFailed(ctx, w, f)
	case byStatus:
		statement, args = statusStatement(&w)
	case byType:
		statement, args = typeStatement(&w)
	case bySource:
		statement, args = sourceStatement(&w)
	}
	candidates, rest, looked, err := db.candidates(ctx, w, statement, args, statement == walkUnfinished)
	if err != nil || len(candidates) == 0 {
		return nil, rest, looked, err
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
	if last = last.Add(time.Microsecond); w.to.IsZero() || w.to.After(last) {
		w.to = last
	}
	w.step = len(w.ids)
	messages, _, _, err = stepMessages(ctx, db.pool, w)
	return messages, rest, looked, err
}

// candidates runs one step of a statement and returns its matching candidates. rest and looked are as for step.
// counted means that one candidate can represent several rows.
func (db *DB) candidates(
	ctx context.Context, w walkArgs, statement string, args pgx.StrictNamedArgs, counted bool,
) (candidates []candidate, rest int64, looked int, err error) {
	rows, _ := db.pool.Query(ctx, w.ordered(statement), planned, args)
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
	if len(candidates) > messageStep {
		candidates = candidates[:messageStep]
		rest = candidates[messageStep-1].id
	}
	return candidates, rest, max(looked/10, len(candidates)), nil
}

// readDeliveries reads the messages' unfinished deliveries and their latest outcomes.
const readDeliveries = `
SELECT d.*, coalesce((SELECT name FROM handler AS h WHERE h.id = d.handler_id), '')
FROM (
    SELECT id, coalesce(handler_id, 0) AS handler_id, status, retry_count, max_retry_count,
           CASE WHEN status IN ('PENDING', 'FAILED') THEN next_retry_time END, claim_seq, claimed_at, lease_until,
           coalesce(owner, ''), replay_no, coalesce(ordering_key, ''), coalesce(last_error, ''),
           NULL::timestamptz AS finished_at, 0, NULL::interval, 0::bigint,
           CASE WHEN status IN ('FAILED', 'MANUAL_REQUIRED') THEN ` + lastClass + ` ELSE '' END,
           CASE WHEN status IN ('FAILED', 'MANUAL_REQUIRED') THEN ` + lastStatus + ` ELSE 0 END
    FROM delivery WHERE id = ANY (@ids)
    UNION ALL
    (SELECT DISTINCT ON (id, handler_id)
            id, coalesce(handler_id, 0), result, greatest(attempts - 1, 0), max_retry_count,
            NULL, claim_seq, claimed_at, NULL,
            '', replay_no, coalesce(ordering_key, ''), coalesce(last_error, ''),
            finished_at, response_status, duration, coalesce(dup_of, 0), '', 0
     FROM outcome WHERE id = ANY (@ids) AND finished_at >= @since
     ORDER BY id, handler_id, replay_no DESC)
) AS d
ORDER BY d.id DESC, d.handler_id DESC, d.finished_at DESC NULLS FIRST`

// addDeliveries sets each message's status and its deliveries, in descending order of handler id.
func addDeliveries(ctx context.Context, conn execer, messages []*inbox.MessageState) error {
	if len(messages) == 0 {
		return nil
	}
	ids := make([]int64, len(messages))
	byID := make(map[int64]*inbox.MessageState, len(messages))
	since := messages[0].ReceivedAt
	for i, m := range messages {
		ids[i], byID[m.ID] = m.ID, m
		if m.ReceivedAt.Before(since) {
			since = m.ReceivedAt
		}
	}
	rows, _ := conn.Query(ctx, readDeliveries, planned, pgx.StrictNamedArgs{"ids": ids, "since": since.Add(-ledgerSlack)})
	deliveries, err := pgx.CollectRows(rows, scanDelivery)
	if err != nil {
		return err
	}
	for _, d := range deliveries {
		m := byID[d.Message]
		if n := len(m.Deliveries); n > 0 && m.Deliveries[n-1].DeliveryID == d.DeliveryID {
			continue // the outcome of an earlier run: the delivery is being replayed
		}
		d.Source, d.SourceID, d.MessageID, d.MessageType, d.BizKey = m.Source, m.SourceID, m.MessageID, m.MessageType, m.BizKey
		d.ReceivedAt = m.ReceivedAt
		m.Deliveries = append(m.Deliveries, d)
	}
	for _, m := range messages {
		m.Status = inbox.Done // the default if its outcomes have already expired
		if last := len(m.Deliveries) - 1; last >= 0 && m.Deliveries[last].DeliveryID.Handler == 0 {
			// The message reached no handler on arrival. Any later delivery overrides this status.
			m.CameToNone = true
			m.Status, m.DupOf = m.Deliveries[last].Status, m.Deliveries[last].DupOf
			m.Deliveries = m.Deliveries[:last]
		}
		if len(m.Deliveries) > 0 {
			statuses := make([]inbox.Status, len(m.Deliveries))
			for i, d := range m.Deliveries {
				statuses[i] = d.Status
			}
			m.Status, m.Discarded = inbox.MessageStatus(statuses...)
		}
	}
	return nil
}

func scanDelivery(row pgx.CollectableRow) (inbox.DeliveryState, error) {
	var (
		d                                          inbox.DeliveryState
		status                                     string
		nextRetry, claimedAt, leaseUntil, finished *time.Time
		duration                                   *time.Duration
	)
	err := row.Scan(&d.Message, &d.DeliveryID.Handler, &status, &d.RetryCount, &d.MaxRetryCount, &nextRetry, &d.ClaimSeq,
		&claimedAt, &leaseUntil, &d.Owner, &d.ReplayNo, &d.OrderingKey, &d.LastError, &finished, &d.ResponseStatus,
		&duration, &d.DupOf, &d.LastClass, &d.LastResponseStatus, &d.Handler)
	d.Status = inbox.Status(status)
	d.NextRetryTime, d.ClaimedAt, d.LeaseUntil, d.FinishedAt = orZero(nextRetry), orZero(claimedAt), orZero(leaseUntil), orZero(finished)
	d.Duration = orZero(duration)
	return d, err
}

const (
	readHeaders = `SELECT headers FROM inbox_message WHERE id = @id AND received_at = @received_at`

	readPayload = `SELECT headers, body FROM inbox_message WHERE id = @id AND received_at = @received_at`
)

// Message returns a message with its headers, body and deliveries, or ErrNotFound.
func (db *DB) Message(ctx context.Context, id int64) (*inbox.MessageState, error) {
	m, err := messageState(ctx, db.pool, id)
	if err == nil {
		err = addPayload(ctx, db.pool, m)
	}
	if err != nil {
		return nil, fmt.Errorf("read message %d: %w", id, mapError(err))
	}
	return m, nil
}

// MessageHead returns a message with its headers and deliveries, without its body, or ErrNotFound.
func (db *DB) MessageHead(ctx context.Context, id int64) (*inbox.MessageState, error) {
	m, err := messageState(ctx, db.pool, id)
	if err == nil {
		args := pgx.StrictNamedArgs{"id": m.ID, "received_at": m.ReceivedAt}
		err = db.pool.QueryRow(ctx, readHeaders, planned, args).Scan((*[]byte)(&m.Headers))
	}
	if err != nil {
		return nil, fmt.Errorf("read message %d: %w", id, mapError(err))
	}
	return m, nil
}

func addPayload(ctx context.Context, conn execer, m *inbox.MessageState) error {
	args := pgx.StrictNamedArgs{"id": m.ID, "received_at": m.ReceivedAt}
	return conn.QueryRow(ctx, readPayload, planned, args).Scan((*[]byte)(&m.Headers), &m.Body)
}

// messageState reads one message and its deliveries.
func messageState(ctx context.Context, conn execer, id int64) (*inbox.MessageState, error) {
	messages, _, _, err := stepMessages(ctx, conn, walkArgs{before: id + 1, first: id, step: 1})
	if err != nil {
		return nil, err
	}
	if len(messages) == 0 {
		return nil, pgx.ErrNoRows
	}
	return messages[0], addDeliveries(ctx, conn, messages)
}

func (db *DB) delivery(ctx context.Context, id inbox.DeliveryID) (inbox.DeliveryState, error) {
	m, err := messageState(ctx, db.pool, id.Message)
	if err != nil {
		return inbox.DeliveryState{}, err
	}
	for _, d := range m.Deliveries {
		if d.DeliveryID == id {
			return d, nil
		}
	}
	return inbox.DeliveryState{}, pgx.ErrNoRows
}

const (
	readAttempts = `
SELECT finished_at, claim_seq, replay_no, retry_count, stale, response_status, duration, class, error, owner,
       response_body
FROM attempt
WHERE id = @id AND handler_id = @handler AND finished_at >= @since
ORDER BY finished_at DESC, claim_seq DESC LIMIT 1000`

	readOutcomes = `
SELECT finished_at, result, replay_no, claim_seq, attempts, max_retry_count, response_status, duration,
       coalesce(last_error, ''), coalesce(late_after, 0)
FROM outcome
WHERE id = @id AND handler_id = @handler AND finished_at >= @since
ORDER BY replay_no`
)

// Delivery returns a delivery with its attempts and outcomes, or ErrNotFound.
func (db *DB) Delivery(ctx context.Context, id inbox.DeliveryID) (*inbox.DeliveryDetail, error) {
	d, err := db.delivery(ctx, id)
	if err != nil {
		return nil, fmt.Errorf("read delivery %s: %w", id, mapError(err))
	}
	detail := &inbox.DeliveryDetail{DeliveryState: d}
	args := pgx.StrictNamedArgs{"id": id.Message, "handler": id.Handler, "since": d.ReceivedAt.Add(-ledgerSlack)}
	rows, _ := db.pool.Query(ctx, readAttempts, planned, args)
	detail.Attempts, err = pgx.CollectRows(rows, func(row pgx.CollectableRow) (a inbox.Attempt, err error) {
		var (
			duration *time.Duration
			class    string
		)
		err = row.Scan(&a.FinishedAt, &a.ClaimSeq, &a.ReplayNo, &a.RetryCount, &a.Stale, &a.ResponseStatus, &duration,
			&class, &a.Error, &a.Owner, &a.ResponseBody)
		a.Duration, a.Class = orZero(duration), inbox.Class(class)
		return a, err
	})
	if err != nil {
		return nil, fmt.Errorf("read attempts of %s: %w", id, mapError(err))
	}
	slices.Reverse(detail.Attempts)
	rows, _ = db.pool.Query(ctx, readOutcomes, planned, args)
	detail.Outcomes, err = pgx.CollectRows(rows, func(row pgx.CollectableRow) (o inbox.Outcome, err error) {
		var (
			duration *time.Duration
			result   string
		)
		err = row.Scan(&o.FinishedAt, &result, &o.ReplayNo, &o.ClaimSeq, &o.Attempts, &o.MaxRetryCount, &o.ResponseStatus,
			&duration, &o.LastError, &o.LateAfter)
		o.Duration, o.Result = orZero(duration), inbox.Status(result)
		return o, err
	})
	if err != nil {
		return nil, fmt.Errorf("read outcomes of %s: %w", id, mapError(err))
	}
	return detail, nil
}

// orZero returns *p, or the zero value if p is nil.
func orZero[T any](p *T) T {
	if p == nil {
		var zero T
		return zero
	}
	return *p
}

// orInfinity converts t to a timestamp. A zero t becomes the given infinity, which leaves that end of a range open.
func orInfinity(t time.Time, open pgtype.InfinityModifier) pgtype.Timestamptz {
	if t.IsZero() {
		return pgtype.Timestamptz{InfinityModifier: open, Valid: true}
	}
	return pgtype.Timestamptz{Time: t, Valid: true}
}
