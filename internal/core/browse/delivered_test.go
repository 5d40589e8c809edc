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

// TestListByTimeOfDelivery compares lists with a plain query. The messages arrive over three days, and many are
// delivered hours later, so a list needs both parts of the scan and several steps of each.
func TestListByTimeOfDelivery(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	other := f.AddHandler(t, "other")
	f.ReadVersion(t)
	messages := make([]inbox.Message, 1440)
	for i := range messages {
		messages[i] = f.NewMessage(fmt.Sprint(i))
		messages[i].MessageType = []string{"paid", "refunded"}[i%2]
	}
	f.MustInsert(t, messages...)
	start := storetest.Hour(0)
	f.Exec(t, `SELECT make_partition(p, '2020-01-01'::date + n)
FROM unnest('{inbox_message, outcome}'::text[]) AS p, generate_series(0, 6) AS n`)
	f.Exec(t, `UPDATE inbox_message SET received_at = $1::timestamptz + id * interval '3 min'`, start)
	f.Exec(t, `DELETE FROM delivery`)
	f.Exec(t, `
INSERT INTO outcome (id, handler_id, source_id, received_at, finished_at, claimed_at, replay_no, result)
SELECT m.id, h.id, source_id, received_at,
       received_at + ((m.id * h.id % 5) * (m.id % 7) + 24 * run) * interval '2 h' + interval '1 s',
       CASE WHEN m.id % 11 > 0 THEN received_at END, run, CASE WHEN m.id % 13 = 0 THEN 'DISCARDED' ELSE 'DONE' END
FROM inbox_message AS m, handler AS h, generate_series(0, 1) AS run WHERE run = 0 OR m.id % 17 = 0`)

	random := rand.New(rand.NewPCG(1, 2))
	minutes := func(most int) time.Duration { return time.Duration(1+random.IntN(most)) * time.Minute }
	found := 0
	for round := range 24 {
		filter := inbox.Filter{DeliveredFrom: start.Add(minutes(80 * 60)), OldestFirst: round%2 == 1}
		end := start.AddDate(1, 0, 0)
		if round%3 > 0 {
			end = filter.DeliveredFrom.Add(minutes(30 * 60))
			filter.DeliveredTo = end
		}
		if round == 4 {
			filter.DeliveredFrom = time.Time{}
		}
		filter.HandlerID = []int64{0, f.HandlerID, other}[random.IntN(3)]
		filter.MessageType = []string{"", "", "paid"}[random.IntN(3)]
		rows, _ := f.Pool.Query(t.Context(), `
SELECT DISTINCT id
FROM (SELECT DISTINCT ON (id, handler_id) * FROM outcome ORDER BY id, handler_id, replay_no DESC) AS o
JOIN inbox_message USING (id)
WHERE result = 'DONE' AND claimed_at IS NOT NULL AND finished_at >= $1 AND finished_at < $2
  AND $3::bigint IN (0, handler_id) AND $4::text IN ('', message_type)
ORDER BY id`, filter.DeliveredFrom, end, filter.HandlerID, filter.MessageType)
		want, err := pgx.CollectRows(rows, pgx.RowTo[int64])
		if err != nil {
			t.Fatal(err)
		}
		var got []int64
		for after, pages := (inbox.DeliveryID{}), 0; pages == 0 || after.Message != 0; pages++ {
			page, err := f.ListMessages(t.Context(), filter, after, 400)
			if err != nil || pages > 100 {
				t.Fatalf("ListMessages(%+v) = %v on page %d", filter, err, pages)
			}
			for _, m := range page.Items {
				got = append(got, m.ID)
			}
			after = page.Next
		}
		if !filter.OldestFirst {
			slices.Reverse(got)
		}
		found += len(want)
		if !slices.Equal(got, want) {
			t.Errorf("ListMessages(%+v) has %d messages, want %d others", filter, len(got), len(want))
		}
	}
	if found == 0 {
		t.Error("no filter has matched anything")
	}
}
