package postgres_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/long"
)

// TestListsAgreeWithTheView: for every page size, both lists agree with the view delivery_status and with the rule
// that derives a message's status.
func TestListsAgreeWithTheView(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	other := f.FillHistory(t)
	f.CheckClean(t)
	middle := time.Time{}
	if err := f.Pool.QueryRow(t.Context(),
		`SELECT received_at FROM inbox_message ORDER BY id OFFSET 20 LIMIT 1`).Scan(&middle); err != nil {
		t.Fatal(err)
	}

	type filter struct {
		name         string
		filter       inbox.Filter
		where        string // of delivery_status s, inbox_message m
		messageWhere string // of a message with its status; "" takes where of any delivery
	}
	filters := []filter{
		{"all", inbox.Filter{}, "true", "true"},
		{"source", inbox.Filter{SourceID: f.SourceID}, "m.source_id = " + fmt.Sprint(f.SourceID), "true"},
		{"other source", inbox.Filter{SourceID: 99}, "false", "false"},
		{"handler", inbox.Filter{HandlerID: other}, "s.handler_id = " + fmt.Sprint(other), ""},
		{"type", inbox.Filter{MessageType: "paid"}, "m.message_type = 'paid'", "m.message_type = 'paid'"},
		{"biz key", inbox.Filter{BizKey: "order 1"}, "m.biz_key = 'order 1'", "m.biz_key = 'order 1'"},
		{"ordering key", inbox.Filter{OrderingKey: "cart 1"}, "m.ordering_key = 'cart 1'", "m.ordering_key = 'cart 1'"},
		{"message id", inbox.Filter{MessageID: "m03"}, "m.message_id = 'm03'", "m.message_id = 'm03'"},
		{
			"message id of one source",
			inbox.Filter{MessageID: "m03", SourceID: f.SourceID},
			"m.message_id = 'm03'",
			"m.message_id = 'm03'",
		},
		{"no such message id", inbox.Filter{MessageID: "m99"}, "false", "false"},
		{
			"from",
			inbox.Filter{From: middle},
			"m.received_at >= '" + middle.Format(time.RFC3339Nano) + "'",
			"m.received_at >= '" + middle.Format(time.RFC3339Nano) + "'",
		},
		{
			"to",
			inbox.Filter{To: middle},
			"m.received_at < '" + middle.Format(time.RFC3339Nano) + "'",
			"m.received_at < '" + middle.Format(time.RFC3339Nano) + "'",
		},
	}
	for _, status := range inbox.Statuses() {
		where := fmt.Sprintf("s.status = '%s'", status)
		messageWhere := fmt.Sprintf("status = '%s'", status)
		if status == inbox.Discarded {
			messageWhere = "status IN ('DONE', 'DISCARDED') AND discarded"
		}
		filters = append(filters,
			filter{string(status), inbox.Filter{Status: status}, where, messageWhere},
			filter{
				string(status) + " at a handler",
				inbox.Filter{Status: status, HandlerID: f.HandlerID, MessageType: "paid"},
				where + fmt.Sprintf(" AND m.message_type = 'paid' AND s.handler_id = %d", f.HandlerID), "",
			},
			filter{string(status) + " and biz key", inbox.Filter{Status: status, BizKey: "order 1"}, where +
				" AND m.biz_key = 'order 1'", messageWhere + " AND m.biz_key = 'order 1'"},
		)
	}
	const one = `
WITH m AS (
    SELECT m.*, (SELECT s.status FROM delivery_status AS s WHERE s.id = m.id
                 ORDER BY array_position('{MANUAL_REQUIRED,PROCESSING,FAILED,PENDING,WAITING,DONE,DISCARDED}', ` +
		`s.status) LIMIT 1) AS status,
           EXISTS (SELECT FROM delivery_status AS s WHERE s.id = m.id AND s.status = 'DISCARDED') AS discarded
    FROM inbox_message AS m
) `
	for _, test := range filters {
		t.Run(test.name, func(t *testing.T) {
			wantDeliveries := f.Texts(t,
				`SELECT s.id || '.' || s.handler_id || ' ' || s.status FROM delivery_status AS s `+
					`JOIN inbox_message AS m USING (id)
WHERE s.handler_id IS NOT NULL AND `+test.where+` ORDER BY s.id DESC, s.handler_id DESC`)
			where := test.messageWhere
			if where == "" {
				where = `EXISTS (SELECT FROM delivery_status AS s WHERE s.id = m.id AND ` + test.where + `)`
			}
			wantMessages := f.Texts(t, one+`SELECT m.id || ' ' || m.status FROM m WHERE `+where+` ORDER BY m.id DESC`)
			for _, limit := range []int{1, 3, 500} {
				var deliveries, messages []string
				for after, pages := (inbox.DeliveryID{}), 0; pages == 0 || after.Message != 0; pages++ {
					page, err := f.ListDeliveries(t.Context(), test.filter, after, limit)
					if err != nil || len(page.Items) > limit || pages > 200 {
						t.Fatalf("ListDeliveries = %d items, %v, after %d pages", len(page.Items), err, pages)
					}
					for _, d := range page.Items {
						deliveries = append(deliveries, d.DeliveryID.String()+" "+string(d.Status))
					}
					after = page.Next
				}
				for after, pages := (inbox.DeliveryID{}), 0; pages == 0 || after.Message != 0; pages++ {
					page, err := f.ListMessages(t.Context(), test.filter, after, limit)
					if err != nil || len(page.Items) > limit || pages > 200 {
						t.Fatalf("ListMessages = %d items, %v, after %d pages", len(page.Items), err, pages)
					}
					for _, m := range page.Items {
						messages = append(messages, fmt.Sprintf("%d %s", m.ID, m.Status))
					}
					after = page.Next
				}
				if !slices.Equal(deliveries, wantDeliveries) {
					t.Errorf("deliveries by %d = %q, want %q", limit, deliveries, wantDeliveries)
				}
				if !slices.Equal(messages, wantMessages) {
					t.Errorf("messages by %d = %q, want %q", limit, messages, wantMessages)
				}
			}
		})
	}
}

// TestFailedDeliveries tests the delivery filters on attempts, alone and combined with other filters.
func TestFailedDeliveries(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	other := f.FillHistory(t)
	const attempt = "EXISTS (SELECT FROM attempt AS a WHERE (a.id, a.handler_id) = (s.id, s.handler_id) AND "
	for _, test := range []struct {
		name   string
		filter inbox.Filter
		where  string
	}{
		{"class", inbox.Filter{ErrorClass: inbox.ClassTimeout}, attempt + "class = 'timeout')"},
		{
			"class and status",
			inbox.Filter{ErrorClass: inbox.ClassStatus, Status: inbox.Discarded},
			attempt + "class = 'status') AND s.status = 'DISCARDED'",
		},
		{
			"class and a live status",
			inbox.Filter{ErrorClass: inbox.ClassTimeout, Status: inbox.Failed},
			attempt + "class = 'timeout') AND s.status = 'FAILED'",
		},
		{
			"class and key",
			inbox.Filter{ErrorClass: inbox.ClassStatus, OrderingKey: "cart 1"},
			attempt + "class = 'status') AND m.ordering_key = 'cart 1'",
		},
		{"class at a handler", inbox.Filter{ErrorClass: inbox.ClassStatus, HandlerID: other}, "false"},
		{
			"answer of a failure",
			inbox.Filter{ResponseStatus: 500, HandlerID: f.HandlerID},
			attempt + "response_status = 500)",
		},
		{"class and an answer of another", inbox.Filter{ResponseStatus: 500, ErrorClass: inbox.ClassTimeout}, "false"},
		{"answer of success", inbox.Filter{ResponseStatus: 200}, "s.response_status = 200"},
		{"no such class", inbox.Filter{ErrorClass: inbox.ClassTLS}, "false"},
		{"class of old", inbox.Filter{ErrorClass: inbox.ClassStatus, To: time.Now().Add(-time.Hour)}, "false"},
	} {
		want := f.Texts(t,
			`SELECT s.id || '.' || s.handler_id FROM delivery_status AS s JOIN inbox_message AS m USING (id)
WHERE s.handler_id IS NOT NULL AND `+test.where+` ORDER BY s.id DESC, s.handler_id DESC`)
		if test.where != "false" && len(want) == 0 {
			t.Errorf("%s: the history has none", test.name)
		}
		for _, limit := range []int{1, 500} {
			var got []string
			for after, pages := (inbox.DeliveryID{}), 0; pages == 0 || after.Message != 0; pages++ {
				page, err := f.ListDeliveries(t.Context(), test.filter, after, limit)
				if err != nil || len(page.Items) > limit || pages > 200 {
					t.Fatalf("%s: %d items, %v, after %d pages", test.name, len(page.Items), err, pages)
				}
				for _, d := range page.Items {
					got = append(got, d.DeliveryID.String())
				}
				after = page.Next
			}
			if !slices.Equal(got, want) {
				t.Errorf("%s by %d = %q, want %q", test.name, limit, got, want)
			}
		}
	}
}

// TestListsUnderInserts: pages that are read while messages arrive contain each older message once.
func TestListsUnderInserts(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	arrive := func(from, n int) {
		var batch []inbox.Message
		for i := range n {
			batch = append(batch, f.NewMessage(fmt.Sprintf("m%d", from+i)))
		}
		f.MustInsert(t, batch...)
	}
	arrive(0, 100)
	seen := map[string]int{}
	var last int64
	var after inbox.DeliveryID
	for pages := 0; pages == 0 || after.Message != 0; pages++ {
		page, err := f.ListMessages(t.Context(), inbox.Filter{}, after, 7)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range page.Items {
			if last != 0 && m.ID >= last {
				t.Errorf("message %d came after %d", m.ID, last)
			}
			last = m.ID
			seen[m.MessageID]++
		}
		after = page.Next
		arrive(100+7*pages, 7)
	}
	for i := range 100 {
		if n := seen[fmt.Sprintf("m%d", i)]; n != 1 {
			t.Errorf("message m%d was listed %d times, want once", i, n)
		}
	}
	if len(seen) != 100 {
		t.Errorf("%d messages were listed, want the 100 that were there", len(seen))
	}
}

// TestListsWalkInSteps: a filter with few matches is scanned in many steps. Beyond the scan limit of one page, it
// continues on further pages, which can be empty.
func TestListsWalkInSteps(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	other := f.AddHandler(t, "other")
	f.ReadVersion(t)
	total := long.Or(6000, 12_000) // a page scans 5,000
	for from := 0; from < total; from += 1000 {
		var batch []inbox.Message
		for i := from; i < from+1000; i++ {
			m := f.NewMessage(fmt.Sprintf("m%d", i))
			if i < total-1 { // the newest has one delivery, so a step ends in the middle of a message
				m.Routes = append(m.Routes, inbox.Route{HandlerID: other, MaxRetryCount: 2})
			}
			if i%2999 == 0 {
				m.MessageType = "rare"
			}
			batch = append(batch, m)
		}
		f.MustInsert(t, batch...)
	}
	f.Exec(t, `UPDATE delivery SET status = 'FAILED', retry_count = 1 WHERE handler_id = $1
AND (id % 3001 = 1 OR id IN (SELECT id FROM inbox_message ORDER BY id DESC OFFSET 2490 LIMIT 20))`, f.HandlerID)
	f.Exec(t,
		`UPDATE delivery SET status = 'MANUAL_REQUIRED', next_retry_time = 'infinity' `+
			`WHERE id % 7 = 3 AND handler_id = $1`, other)
	for _, test := range []struct {
		name   string
		filter inbox.Filter
		want   string // statement that counts
	}{
		{
			"rare type",
			inbox.Filter{MessageType: "rare"},
			`SELECT count(*) FROM inbox_message WHERE message_type = 'rare'`,
		},
		{
			"types of a glob",
			inbox.Filter{MessageType: "r*[e]"},
			`SELECT count(*) FROM inbox_message WHERE message_type = 'rare'`,
		},
		{
			"rare type within reach",
			inbox.Filter{MessageType: "rare", Within: &inbox.Reach{Sources: []int64{f.SourceID}}},
			`SELECT count(*) FROM inbox_message WHERE message_type = 'rare'`,
		},
		{
			"few of one status",
			inbox.Filter{Status: inbox.Failed, HandlerID: f.HandlerID},
			`SELECT count(*) FROM delivery WHERE status = 'FAILED'`,
		},
		{"most of one status", inbox.Filter{
			Status: inbox.Pending,
		}, `SELECT count(DISTINCT id) FROM delivery AS d WHERE status = 'PENDING'
AND NOT EXISTS (SELECT FROM delivery AS o WHERE o.id = d.id AND o.status <> 'PENDING')`},
		{
			"parked",
			inbox.Filter{Status: inbox.ManualRequired},
			`SELECT count(*) FROM delivery WHERE status = 'MANUAL_REQUIRED'`,
		},
		{"none", inbox.Filter{Status: inbox.Done}, `SELECT 0`},
	} {
		seen := map[int64]bool{}
		short := false
		var after inbox.DeliveryID
		for pages := 0; pages == 0 || after.Message != 0; pages++ {
			page, err := f.ListMessages(t.Context(), test.filter, after, 500)
			if err != nil || pages > 50 {
				t.Fatalf("%s: %v, after %d pages", test.name, err, pages)
			}
			for _, m := range page.Items {
				if seen[m.ID] {
					t.Errorf("%s: message %d came twice", test.name, m.ID)
				}
				seen[m.ID] = true
			}
			after = page.Next
			short = short || (after.Message != 0 && len(page.Items) < 500)
		}
		if want := f.Value(t, test.want); int64(len(seen)) != want {
			t.Errorf("%s: %d messages were listed, want %d", test.name, len(seen), want)
		}
		if test.name == "none" && !short {
			t.Errorf("%s: no page stopped at its bound", test.name)
		}
	}
}

// TestSlowListsGiveShortPages: a page that has taken long ends after its step, and the next one goes on there.
func TestSlowListsGiveShortPages(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	const total = 1200
	var batch []inbox.Message
	for i := range total {
		batch = append(batch, f.NewMessage(fmt.Sprint("m", i)))
	}
	f.MustInsert(t, batch...)
	slow, err := f.Pool.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = slow.Rollback(context.WithoutCancel(t.Context())) }()
	if _, err := slow.Exec(t.Context(), `LOCK TABLE inbox_message`); err != nil {
		t.Fatal(err)
	}
	var page inbox.Page[*inbox.MessageState]
	listed := make(chan error)
	go func() {
		var err error
		page, err = f.ListMessages(t.Context(), inbox.Filter{MessageType: "nothing"}, inbox.DeliveryID{}, 10)
		listed <- err
	}()
	for f.Value(t,
		`SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'`) == 0 {
		select {
		case err := <-listed:
			t.Fatalf("the list didn't wait: %v", err)
		default:
		}
	}
	_, err = slow.Exec(t.Context(), `SELECT pg_sleep(0.15)`)
	if err := errors.Join(err, slow.Commit(t.Context()), <-listed); err != nil {
		t.Fatal(err)
	}
	if len(page.Items) != 0 || page.Next.Message != total-500+1 {
		t.Errorf("the page has %d items and goes on at %d, want none and %d", len(page.Items), page.Next.Message,
			total-500+1)
	}
	if page, err = f.ListMessages(t.Context(), inbox.Filter{MessageType: "nothing"}, inbox.DeliveryID{Message: 400},
		10); err != nil || page.Next.Message != 0 {
		t.Errorf("the last page = %+v, %v", page, err)
	}
}
