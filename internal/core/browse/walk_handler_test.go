package browse_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// addMessages stores a message for each id that a query returns. Every seventh belongs to a second source.
func addMessages(t *testing.T, f *fixture, ids string) (second int64) {
	t.Helper()
	second = f.Value(t, `INSERT INTO source (name, provider) VALUES ('second', 'none') RETURNING id`)
	f.Exec(t, `SELECT make_partition(p, '2020-01-01'::date + n)
FROM unnest('{inbox_message, outcome, attempt}'::text[]) AS p, generate_series(0, 4) AS n`)
	f.Exec(t, `
INSERT INTO inbox_message (id, received_at, source_id, message_id, message_type, content_type, headers, body)
SELECT id, $1::timestamptz + interval '1 day' * percent_rank() OVER (ORDER BY id),
       CASE WHEN id % 7 = 0 THEN $2::bigint ELSE $3 END, id,
       CASE WHEN id % 3 = 0 THEN 'paid' ELSE 'sent' END, '', '', ''
FROM (`+ids+`) AS ids (id)`, storetest.Hour(0), second, f.SourceID)
	return second
}

// TestQuietHandlerHasFullFirstPage: other handlers' messages, backlogs and failures don't use up a page's work.
func TestQuietHandlerHasFullFirstPage(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	quiet := f.AddHandler(t, "quiet")
	addMessages(t, f, `SELECT generate_series(1, 60000)`)
	const owned = `
FROM (SELECT *, CASE WHEN id <= 200 THEN $1::bigint ELSE $2 END AS handler_id FROM inbox_message) AS m`
	f.Exec(t, `
INSERT INTO outcome (id, handler_id, source_id, received_at, finished_at, claimed_at, result)
SELECT id, handler_id, source_id, received_at, received_at, received_at, 'DONE'`+owned, quiet, f.HandlerID)
	f.Exec(t, `
INSERT INTO delivery (id, handler_id, source_id, received_at, next_retry_time, max_retry_count, replay_no, status)
SELECT id, handler_id, source_id, received_at, now(), 2, 1, 'FAILED'`+owned+` WHERE id > 100`, quiet, f.HandlerID)

	for name, filter := range map[string]inbox.Filter{
		"no status":          {},
		"DONE":               {Status: inbox.Done},
		"FAILED":             {Status: inbox.Failed},
		"failed or parked":   {Status: inbox.Failed, Also: []inbox.Status{inbox.ManualRequired}},
		"a busy source":      {SourceID: f.SourceID},
		"a time of delivery": {DeliveredFrom: storetest.Hour(0)},
	} {
		filter.HandlerID = quiet
		deliveries, err := f.ListDeliveries(t.Context(), filter, inbox.DeliveryID{}, 50)
		if err != nil || len(deliveries.Items) != 50 {
			t.Errorf("%s: ListDeliveries = %d deliveries, %v, want 50", name, len(deliveries.Items), err)
		}
		messages, err := f.ListMessages(t.Context(), filter, inbox.DeliveryID{}, 50)
		if err != nil || len(messages.Items) != 50 {
			t.Errorf("%s: ListMessages = %d messages, %v, want 50", name, len(messages.Items), err)
		}
	}
}

// randomDeliveries gives the first handler most messages, and each further one a sixth of that. A delivery has up to
// two finished runs, and may have an unfinished one.
const randomDeliveries = `
SELECT setseed(0.25);
CREATE TEMPORARY TABLE run ON COMMIT DROP AS
SELECT *, floor(random() * 3)::int AS finished, random() AS luck
FROM (SELECT m.id, h.id AS handler_id, source_id, received_at, random() AS draw, rank
      FROM inbox_message AS m, (SELECT id, row_number() OVER (ORDER BY id) AS rank FROM handler) AS h
      ORDER BY 1, 2) AS pairs
WHERE draw < 5 / 6 ^ rank;
INSERT INTO outcome (id, handler_id, source_id, received_at, finished_at, claimed_at, replay_no, result)
SELECT id, handler_id, source_id, received_at, received_at + (n + luck) * interval '1 day', received_at, n,
       CASE WHEN random() < 0.2 THEN 'DISCARDED' ELSE 'DONE' END
FROM run, generate_series(0, finished - 1) AS n;
INSERT INTO delivery (id, handler_id, source_id, received_at, next_retry_time, max_retry_count, replay_no, status)
SELECT id, handler_id, source_id, received_at, now(), 2, finished,
       ('{PENDING, FAILED, MANUAL_REQUIRED}'::text[])[1 + floor(random() * 3)]
FROM run WHERE finished = 0 OR luck < 0.2;
INSERT INTO attempt (id, handler_id, source_id, finished_at, claim_seq, claim_token, replay_no, retry_count,
                     response_status, class, error, response_body)
SELECT id, handler_id, source_id, received_at, 1, gen_random_uuid(), 0, 0, 0, 'timeout', '', ''
FROM run WHERE random() < 0.3;
UPDATE handler SET sources = '{elsewhere}'`

// TestHandlerListsMatchScanByNumber compares a handler's lists with those of the scan by number, which a filter with
// all message numbers selects. It also continues from that scan's cursors, which are those of earlier releases. No
// handler subscribes to its messages any more, and the ids have gaps of all sizes.
func TestHandlerListsMatchScanByNumber(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	handlers := []int64{f.HandlerID, f.AddHandler(t, "some"), f.AddHandler(t, "few")}
	second := addMessages(t, f, `
SELECT sum(CASE WHEN n = 1700 THEN 1e12 WHEN n < 900 THEN 1 WHEN n < 1400 THEN 40 ELSE 1 + n * n % 9973 END)
       OVER (ORDER BY n)::bigint
FROM generate_series(1, 2200) AS n`)
	f.Exec(t, randomDeliveries)
	rows, _ := f.Pool.Query(t.Context(), `SELECT id FROM inbox_message`)
	all, err := pgx.CollectRows(rows, pgx.RowTo[int64])
	if err != nil {
		t.Fatal(err)
	}

	random := rand.New(rand.NewPCG(3, 4))
	sometimes := func() bool { return random.IntN(5) == 0 }
	hour := func() time.Time { return storetest.Hour(random.IntN(24)) }
	statuses := [][]inbox.Status{
		{""},
		{inbox.Done},
		{inbox.Discarded},
		{inbox.Pending},
		{inbox.Failed, inbox.ManualRequired},
		{inbox.ManualRequired},
		{inbox.Unrouted, inbox.Done, inbox.Failed},
	}
	found := 0
	for round := range 2 * len(statuses) * len(handlers) {
		status := statuses[round%len(statuses)]
		filter := inbox.Filter{HandlerID: handlers[round%len(handlers)], Status: status[0], Also: status[1:]}
		list := listDeliveries
		if round%2 == 0 {
			list = listMessages
			filter.OldestFirst = round%4 == 0
		}
		for _, add := range []func(){
			func() { filter.SourceID = second },
			func() { filter.MessageType = "paid" },
			func() { filter.ErrorClass = inbox.ClassTimeout },
			func() { filter.From = hour() },
			func() { filter.DeliveredFrom = hour() },
			func() { filter.Within = &inbox.Reach{Sources: []int64{f.SourceID}} },
		} {
			if sometimes() {
				add()
			}
		}
		byNumber := filter
		byNumber.Messages = all
		want, cursors := readPages(t, f, list, byNumber, inbox.DeliveryID{}, 200)
		found += len(want)
		for cursor, before := range cursors {
			if before > 0 && len(cursors) > 3 && cursor.Message%3 > 0 {
				continue
			}
			if got, _ := readPages(t, f, list, filter, cursor, 20+len(want)/3); !slices.Equal(got, want[before:]) {
				t.Errorf("round %d: %+v after %v lists %d items, want %d others", round, filter, cursor, len(got),
					len(want)-before)
			}
		}
	}
	if found == 0 {
		t.Error("no filter has matched anything")
	}
}

// pageReader returns a page's items as text, and its cursor.
type pageReader func(*testing.T, *fixture, inbox.Filter, inbox.DeliveryID, int) ([]string, inbox.DeliveryID)

func listDeliveries(
	t *testing.T, f *fixture, filter inbox.Filter, after inbox.DeliveryID, limit int,
) (items []string, next inbox.DeliveryID) {
	t.Helper()
	page, err := f.ListDeliveries(t.Context(), filter, after, limit)
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range page.Items {
		items = append(items, fmt.Sprint(d.DeliveryID, d.Status, d.ReplayNo))
	}
	return items, page.Next
}

func listMessages(
	t *testing.T, f *fixture, filter inbox.Filter, after inbox.DeliveryID, limit int,
) (items []string, next inbox.DeliveryID) {
	t.Helper()
	page, err := f.ListMessages(t.Context(), filter, after, limit)
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range page.Items {
		items = append(items, fmt.Sprint(m.ID, m.Status, len(m.Deliveries)))
	}
	return items, page.Next
}

// readPages reads a list to its end. cursors has the number of items before each page.
func readPages(
	t *testing.T, f *fixture, list pageReader, filter inbox.Filter, after inbox.DeliveryID, limit int,
) (all []string, cursors map[inbox.DeliveryID]int) {
	t.Helper()
	cursors = make(map[inbox.DeliveryID]int)
	for range 100 {
		cursors[after] = len(all)
		var items []string
		items, after = list(t, f, filter, after, limit)
		all = append(all, items...)
		if after.Message == 0 {
			return all, cursors
		}
	}
	t.Fatalf("%+v has more than 100 pages", filter)
	return nil, nil
}
