package tasks

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// Claim implements Store. It needs no lower bound: ready tasks have their own range of the index, so a task is found
// no matter how late it was committed.
//
// Neither database provides an exact view of one moment. A locking search can skip an uncommitted row and then reach a
// row that was written after that commit. MariaDB also collects the running transactions one by one. So Claim searches
// for ordered tasks twice, and claims only the prefix of the second result that the first result contained. Everything
// that was committed before those tasks is visible to the second search.
func (s *mysqlStore) Claim(
	ctx context.Context, owner string, token inbox.Token, wants []inbox.Want,
) (claims []inbox.Claim, now time.Time, err error) {
	found, now, err := s.ready(ctx, wants)
	if first := found[inbox.OrderedTasks]; err == nil && len(first) > 0 {
		var again map[int64][]int64
		again, _, err = s.ready(ctx, slices.DeleteFunc(slices.Clone(wants), func(w inbox.Want) bool {
			return w.HandlerID != inbox.OrderedTasks
		}))
		second := again[inbox.OrderedTasks]
		if n := slices.IndexFunc(second, func(id int64) bool { return !slices.Contains(first, id) }); n >= 0 {
			second = second[:n]
		}
		found[inbox.OrderedTasks] = second
	}
	if err != nil || len(found[inbox.PlainTasks])+len(found[inbox.OrderedTasks]) == 0 {
		return nil, now, s.fail("find ready tasks", err)
	}
	err = s.transact(ctx, "claim tasks", func(tx *sql.Conn) error {
		claims = nil
		for _, w := range wants {
			taken, err := s.take(ctx, tx, owner, token, w, found[w.HandlerID], now)
			if err != nil {
				return err
			}
			claims = append(claims, taken...)
		}
		return nil
	})
	if err != nil {
		return nil, now, err // everything was rolled back, or the response to COMMIT was lost
	}
	return claims, now, nil
}

// spare multiplies the number of plain tasks to search for, because other instances may lock the first ones.
const spare = 4

// ready returns the ids of each track's claimable tasks, in order, and the database's time.
func (s *mysqlStore) ready(ctx context.Context, wants []inbox.Want) (map[int64][]int64, time.Time, error) {
	const part = `
(SELECT place, id, %s FROM outbox_task FORCE INDEX (outbox_task_place) WHERE place = %d AND %s LIMIT %d)`
	parts := []string{`SELECT 0, 0, ` + micros(`utc_timestamp(6)`)}
	for _, w := range wants {
		limit := w.Free
		if w.HandlerID == inbox.PlainTasks {
			limit *= spare
		}
		parts = append(parts,
			fmt.Sprintf(part, micros(`created_at`), w.HandlerID, `due IS NULL ORDER BY id`, limit),
			fmt.Sprintf(part, micros(`due`), w.HandlerID+placeLater, `due <= utc_timestamp(6) ORDER BY due, id`, limit))
	}
	var now int64
	places := make(map[int64][]ready)
	err := s.query(ctx, s.db, func(row *sql.Rows) error {
		var (
			place int64
			r     ready
			at    sql.Null[int64]
		)
		err := row.Scan(&place, &r.id, &at)
		r.at = at.V
		if place == 0 {
			now = r.at
		}
		places[place] = append(places[place], r)
		return err
	}, strings.Join(parts, " UNION ALL "))
	found := make(map[int64][]int64)
	for _, w := range wants {
		found[w.HandlerID] = merge(places[w.HandlerID], places[w.HandlerID+placeLater], now)
	}
	return found, time.UnixMicro(now), err
}

// ready is a task that can be claimed.
type ready struct {
	id int64
	at int64 // when it was written or became due, in microseconds since 1970
}

// merge interleaves the delayed tasks that are now due (later) with the tasks that had no delay (once). The latter are
// ordered by id, so their write times should increase. A write time that decreases or is in the future is ignored.
func merge(once, later []ready, now int64) []int64 {
	slices.SortFunc(once, func(a, b ready) int { return cmp.Compare(a.id, b.id) })
	slices.SortFunc(later, func(a, b ready) int { return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.id, b.id)) })
	ids := make([]int64, 0, len(once)+len(later))
	written := int64(0)
	for _, r := range once {
		if r.at <= now {
			written = max(written, r.at)
		}
		for len(later) > 0 && later[0].at <= written {
			ids = append(ids, later[0].id)
			later = later[1:]
		}
		ids = append(ids, r.id)
	}
	for _, r := range later {
		ids = append(ids, r.id)
	}
	return ids
}

// take claims tasks of one track. Ordered tasks are claimed only by the leader, and only if its lease outlasts the
// claims. The lease row is locked, so that no other instance becomes the leader before the commit. Claiming ordered
// tasks stops at the first one that another session has locked.
func (s *mysqlStore) take(
	ctx context.Context, tx *sql.Conn, owner string, token inbox.Token, w inbox.Want, ids []int64, now time.Time,
) (claims []inbox.Claim, err error) {
	if w.HandlerID == inbox.OrderedTasks && len(ids) > 0 {
		leads := false
		err := s.query(ctx, tx, func(*sql.Rows) error { leads = true; return nil }, `
SELECT one FROM outbox_relay WHERE owner = ? AND expires_at >= utc_timestamp(6) + INTERVAL ? MICROSECOND
FOR UPDATE`, owner, w.Lease.Microseconds())
		if err != nil || !leads {
			return nil, err
		}
		ids = ids[:min(len(ids), w.Free)]
	}
	tasks, err := s.lock(ctx, tx, ids, fmt.Sprintf(`place IN (%d, %d) ORDER BY id LIMIT %d FOR UPDATE SKIP LOCKED`,
		w.HandlerID, w.HandlerID+placeLater, w.Free))
	if err != nil || len(tasks) == 0 {
		return nil, err
	}
	var taken []int64
	for _, id := range ids {
		t, ok := tasks[id]
		if !ok && w.HandlerID == inbox.OrderedTasks {
			break
		}
		if !ok {
			continue
		}
		if t.written.Unix() < 0 || t.written.After(now) {
			t.written = now // the stored time is impossible
		}
		taken = append(taken, id)
		claims = append(claims, inbox.Claim{
			Message: id, Handler: w.HandlerID, SourceID: s.sourceID, Token: token,
			ReceivedAt: t.written, NextRetryTime: t.due, RetryCount: t.retryCount, MaxRetryCount: t.maxRetryCount,
		})
	}
	return claims, s.exec(ctx, tx, `
UPDATE outbox_task FORCE INDEX (PRIMARY)
SET status = 'PROCESSING', claim_token = ?, claimed_at = utc_timestamp(6),
    lease_until = utc_timestamp(6) + INTERVAL ? MICROSECOND
WHERE id IN (`+list(taken)+`)`, token[:], w.Lease.Microseconds())
}

// OrderedClaimed implements Store. A claim transaction whose response was lost has ended by now, because the lease
// renewal since then had to wait for its lock.
func (s *mysqlStore) OrderedClaimed(ctx context.Context) (claimed bool, err error) {
	err = s.query(ctx, s.db, func(row *sql.Rows) error { return row.Scan(&claimed) },
		`SELECT EXISTS (SELECT * FROM outbox_task WHERE place = ?)`, placeProcessing+inbox.OrderedTasks)
	return claimed, s.fail("find claimed tasks", err)
}

// Messages implements Store.
func (s *mysqlStore) Messages(ctx context.Context, claims []inbox.Claim) (map[int64]*inbox.Message, error) {
	messages := make(map[int64]*inbox.Message, len(claims))
	err := s.query(ctx, s.db, func(row *sql.Rows) error {
		var (
			id                   int64
			m                    = inbox.Message{SourceID: s.sourceID}
			headers, contentType *string
			written              sql.Null[int64]
		)
		err := row.Scan(&id, &m.MessageID, &m.MessageType, &m.BizKey, &m.OrderingKey, &headers, &contentType, &m.Body,
			&written)
		m.EventTime = timeOf(written)
		complete(&m, headers, contentType)
		messages[id] = &m
		return err
	}, `
SELECT id, left(message_id, 513), left(message_type, 513),
       coalesce(left(biz_key, 513), ''), coalesce(left(ordering_key, 513), ''),
       IF(length(headers) > ?, NULL, coalesce(headers, '{}')), IF(length(content_type) <= ?, content_type, NULL),
       IF(length(body) <= ?, body, NULL),
       IF(created_at BETWEEN '1970-01-01' AND utc_timestamp(6) + INTERVAL 1 DAY, `+micros(`created_at`)+`, NULL)
FROM outbox_task FORCE INDEX (PRIMARY)
WHERE id IN (`+list(taskIDs(claims, func(c *inbox.Claim) int64 { return c.Message }))+`)`,
		textLimit, textLimit, s.bodyLimit)
	return messages, s.fail("read events", err)
}
