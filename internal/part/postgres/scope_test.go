package postgres_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// TestListsWithinReach: for every filter and page size, each restricted list equals the unrestricted list with the
// out-of-reach rows removed by the test.
func TestListsWithinReach(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	other := f.FillHistory(t)
	bank := f.Value(t, `INSERT INTO source (name, provider) VALUES ('bank', 'none') RETURNING id`)
	f.Exec(t, `UPDATE inbox_message SET source_id = $1 WHERE id % 3 = 1`, bank)
	f.Exec(t, `UPDATE inbox_key SET source_id = $1 WHERE id % 3 = 1`, bank)
	f.Exec(t, `UPDATE delivery SET source_id = $1 WHERE id % 3 = 1`, bank)
	f.Exec(t, `UPDATE outcome SET source_id = $1 WHERE id % 3 = 1`, bank)
	f.Exec(t, `UPDATE attempt SET source_id = $1 WHERE id % 3 = 1`, bank)

	everything := messagesOf(t, f, inbox.Filter{}, 500)
	filters := []inbox.Filter{
		{},
		{MessageType: "paid"},
		{BizKey: "order 1"},
		{OrderingKey: "cart 1"},
		{MessageID: "m03"},
		{From: time.Now().Add(-time.Hour)},
		{To: time.Now().Add(-time.Hour)},
		{ErrorClass: inbox.ClassTimeout},
		{ResponseStatus: 500},
		{ResponseStatus: 500, BizKey: "order 1"},
		{SourceID: f.SourceID},
		{HandlerID: f.HandlerID},
	}
	for _, status := range inbox.Statuses() {
		filters = append(filters, inbox.Filter{Status: status}, inbox.Filter{Status: status, MessageType: "refunded"},
			inbox.Filter{Status: status, BizKey: "order 1"})
	}
	// The unrestricted lists of each filter. A message's status depends on the rows within reach, so it is applied later.
	allMessages := make([][]*inbox.MessageState, len(filters))
	allDeliveries := make([][]inbox.DeliveryState, len(filters))
	for i, filter := range filters {
		allDeliveries[i] = f.Deliveries(t, filter, 500)
		filter.Status = ""
		allMessages[i] = messagesOf(t, f, filter, 500)
	}
	for name, reach := range map[string]*inbox.Reach{
		"one source":               {Sources: []int64{f.SourceID}},
		"both sources":             {Sources: []int64{f.SourceID, bank}},
		"one handler":              {Handlers: []int64{other}},
		"one of each":              {Sources: []int64{bank}, Handlers: []int64{f.HandlerID}},
		"a source, and no handler": {Sources: []int64{bank}, Handlers: []int64{}},
		"nothing":                  {Sources: []int64{}, Handlers: []int64{}},
	} {
		for i, filter := range filters {
			var messages, deliveries []string
			chosen := map[int64]bool{}
			for _, m := range allMessages[i] {
				chosen[m.ID] = true
			}
			for _, m := range everything {
				m := *m
				m.Deliveries = slices.Clone(m.Deliveries)
				m.Limit(reach)
				if !chosen[m.ID] || !reach.Source(m.SourceID) {
					continue
				}
				status := filter.Status == "" || m.Status == filter.Status || (filter.Status == inbox.Discarded &&
					m.Status == inbox.Done && m.Discarded)
				if filter.HandlerID != 0 {
					status = slices.ContainsFunc(m.Deliveries, func(d inbox.DeliveryState) bool {
						return d.DeliveryID.Handler == filter.HandlerID
					})
				}
				if status {
					messages = append(messages, fmt.Sprintf("%d %s", m.ID, m.Status))
				}
			}
			for _, d := range allDeliveries[i] {
				if reach.Source(d.SourceID) && reach.Handler(d.DeliveryID.Handler) {
					deliveries = append(deliveries, d.DeliveryID.String()+" "+string(d.Status))
				}
			}
			narrow := filter
			narrow.Within = reach
			for _, limit := range []int{2, 500} {
				var got []string
				if filter.ErrorClass == "" && filter.ResponseStatus == 0 { // filters of deliveries only
					for _, m := range messagesOf(t, f, narrow, limit) {
						got = append(got, fmt.Sprintf("%d %s", m.ID, m.Status))
					}
					if !slices.Equal(got, messages) {
						t.Errorf("%s: messages of %+v by %d = %q, want %q", name, filter, limit, got, messages)
					}
				}
				got = nil
				for _, d := range f.Deliveries(t, narrow, limit) {
					got = append(got, d.DeliveryID.String()+" "+string(d.Status))
				}
				if !slices.Equal(got, deliveries) {
					t.Errorf("%s: deliveries of %+v by %d = %q, want %q", name, filter, limit, got, deliveries)
				}
			}
		}

		attempts, err := f.ListAttempts(t.Context(), inbox.LedgerFilter{}, inbox.LedgerPosition{}, 500)
		if err != nil {
			t.Fatal(err)
		}
		outcomes, err := f.ListOutcomes(t.Context(), inbox.LedgerFilter{}, inbox.LedgerPosition{}, 500)
		if err != nil {
			t.Fatal(err)
		}
		bySource := map[string]int64{"shop": f.SourceID, "bank": bank}
		attempts.Items = slices.DeleteFunc(attempts.Items, func(a inbox.AttemptEntry) bool {
			return !reach.Source(bySource[a.Source]) || !reach.Handler(a.DeliveryID.Handler)
		})
		outcomes.Items = slices.DeleteFunc(outcomes.Items, func(o inbox.OutcomeEntry) bool {
			return !reach.Source(bySource[o.Source]) || (o.DeliveryID.Handler != 0 && !reach.Handler(o.DeliveryID.Handler))
		})
		some, err := f.ListAttempts(t.Context(), inbox.LedgerFilter{Within: reach}, inbox.LedgerPosition{}, 500)
		if err != nil || len(some.Items) != len(attempts.Items) || fmt.Sprint(some.Items) != fmt.Sprint(attempts.Items) {
			t.Errorf("%s: %d attempts, %v, want %d", name, len(some.Items), err, len(attempts.Items))
		}
		ends, err := f.ListOutcomes(t.Context(), inbox.LedgerFilter{Within: reach}, inbox.LedgerPosition{}, 500)
		if err != nil || len(ends.Items) != len(outcomes.Items) || fmt.Sprint(ends.Items) != fmt.Sprint(outcomes.Items) {
			t.Errorf("%s: %d outcomes, %v, want %d", name, len(ends.Items), err, len(outcomes.Items))
		}
		for _, limit := range []int{1, 50} {
			var got, want []int64
			for after, pages := (inbox.DeliveryID{}), 0; pages == 0 || after.Message != 0; pages++ {
				page, err := f.LookUp(t.Context(), reach, []string{"order 1"}, after, limit)
				if err != nil || len(page.Items) > limit || pages > 50 {
					t.Fatalf("LookUp = %d items, %v, page %d", len(page.Items), err, pages)
				}
				for _, m := range page.Items {
					got = append(got, m.ID)
				}
				after = page.Next
			}
			for _, m := range everything {
				if m.BizKey == "order 1" && reach.Source(m.SourceID) {
					want = append(want, m.ID)
				}
			}
			if !slices.Equal(got, want) {
				t.Errorf("%s: LookUp by %d = %v, want %v", name, limit, got, want)
			}
		}
	}
}

func messagesOf(t *testing.T, f *fixture, filter inbox.Filter, limit int) (list []*inbox.MessageState) {
	t.Helper()
	for after, pages := (inbox.DeliveryID{}), 0; pages == 0 || after.Message != 0; pages++ {
		page, err := f.ListMessages(t.Context(), filter, after, limit)
		if err != nil || len(page.Items) > limit || pages > 200 {
			t.Fatalf("ListMessages(%+v) = %d items, %v, page %d", filter, len(page.Items), err, pages)
		}
		list = append(list, page.Items...)
		after = page.Next
	}
	return list
}

// TestRareSourceAmongMany: a page for a caller with narrow access doesn't scan the rows that the caller may not see.
func TestRareSourceAmongMany(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	bank := f.Value(t, `INSERT INTO source (name, provider) VALUES ('bank', 'none') RETURNING id`)
	f.Exec(t,
		`INSERT INTO inbox_message (id, received_at, source_id, message_id, message_type, content_type, headers, body)
SELECT n, now(), CASE WHEN n % 9000 = 7 THEN $1::bigint ELSE $2 END, n, 'paid', '', '', '' `+
			`FROM generate_series(1, 20000) AS n`, bank, f.SourceID)
	page, err := f.ListMessages(t.Context(), inbox.Filter{Within: &inbox.Reach{Sources: []int64{bank}}},
		inbox.DeliveryID{}, 50)
	if err != nil || len(page.Items) != 3 || page.Next.Message != 0 {
		t.Errorf("ListMessages = %d items, next %v, %v, want all 3 on one page", len(page.Items), page.Next, err)
	}
}
