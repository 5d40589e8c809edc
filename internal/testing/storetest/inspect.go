package storetest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/inbox"
)

// Row is the expected state of a delivery. Attempts counts its rows in the attempt table.
type Row struct {
	Status     string
	RetryCount int
	ReplayNo   int
	Attempts   int
	Stale      int
	Due        string // "now", "never", or how long after the last attempt
	Class      string // of the last attempt
}

// ReadRow returns the current state of the delivery.
func (f *Fixture) ReadRow(t *testing.T, id inbox.DeliveryID) Row {
	t.Helper()
	var (
		r   Row
		due *time.Duration
	)
	err := f.Pool.QueryRow(t.Context(), `
SELECT s.status, s.retry_count, s.replay_no,
       CASE WHEN s.next_retry_time <= now() THEN interval '0'
            WHEN isfinite(s.next_retry_time) THEN s.next_retry_time - (
                SELECT max(finished_at) FROM attempt WHERE (id, handler_id) = (s.id, s.handler_id) AND NOT stale) END,
       (SELECT count(*) FROM attempt WHERE (id, handler_id) = (s.id, s.handler_id) AND NOT stale),
       (SELECT count(*) FROM attempt WHERE (id, handler_id) = (s.id, s.handler_id) AND stale),
       coalesce((SELECT class FROM attempt WHERE (id, handler_id) = (s.id, s.handler_id)
                 ORDER BY finished_at DESC, claim_seq DESC LIMIT 1), '')
FROM delivery_status AS s WHERE s.id = @id AND s.handler_id = @handler`,
		pgx.StrictNamedArgs{"id": id.Message, "handler": id.Handler}).
		Scan(&r.Status, &r.RetryCount, &r.ReplayNo, &due, &r.Attempts, &r.Stale, &r.Class)
	if err != nil {
		t.Fatalf("read %s: %v", id, err)
	}
	switch {
	case due == nil:
		r.Due = "never"
	case *due == 0:
		r.Due = "now"
	default:
		r.Due = due.String()
	}
	return r
}

// Ledger returns the outcomes of a delivery, as "result replay_no claim_seq attempts last_error".
func (f *Fixture) Ledger(t *testing.T, id inbox.DeliveryID) []string {
	t.Helper()
	d, err := f.Delivery(t.Context(), id)
	if err != nil {
		t.Fatalf("Delivery(%s) = %v", id, err)
	}
	var list []string
	for _, o := range d.Outcomes {
		list = append(list, fmt.Sprintf("%s %d %d %d %s", o.Result, o.ReplayNo, o.ClaimSeq, o.Attempts, o.LastError))
	}
	return list
}

// LaneStatuses returns the statuses of a key's deliveries, ordered by number, and whether the key still has a lane.
func (f *Fixture) LaneStatuses(t *testing.T, key string) string {
	t.Helper()
	rows, _ := f.Pool.Query(t.Context(), `
SELECT status FROM delivery_status JOIN inbox_message AS m USING (id) WHERE m.ordering_key = $1 ORDER BY id`, key)
	statuses, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		t.Fatal(err)
	}
	if f.Value(t, `SELECT count(*) FROM lane WHERE ordering_key = $1`, key) == 0 {
		statuses = append(statuses, "no lane")
	}
	return strings.Join(statuses, " ")
}

// Deliveries lists all deliveries that match the filter, in pages of the given size.
func (f *Fixture) Deliveries(t *testing.T, filter inbox.Filter, limit int) (list []inbox.DeliveryState) {
	t.Helper()
	for after, pages := (inbox.DeliveryID{}), 0; pages == 0 || after.Message != 0; pages++ {
		page, err := f.ListDeliveries(t.Context(), filter, after, limit)
		if err != nil || len(page.Items) > limit || pages > 200 {
			t.Fatalf("ListDeliveries(%+v) = %d items, %v, page %d", filter, len(page.Items), err, pages)
		}
		list = append(list, page.Items...)
		after = page.Next
	}
	return list
}

// AuditEntries returns the audit entries that match the filter. They must fit on one page of 100.
func (f *Fixture) AuditEntries(t *testing.T, filter inbox.AuditFilter) []inbox.AuditEntry {
	t.Helper()
	page, err := f.ListAudit(t.Context(), filter, 0, 100)
	if err != nil || page.Next != 0 {
		t.Fatalf("ListAudit = next %d, %v", page.Next, err)
	}
	return page.Items
}
