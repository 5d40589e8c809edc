package browse_test

import (
	"slices"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

func TestRecountHistory(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.MustInsert(t, f.NewMessage("a"), f.NewMessage("b"))
	claims := f.MustClaim(t, 2)
	f.MustRecord(t, storetest.Done(claims[0]), storetest.Permanent(claims[1]))
	other := f.AddHandler(t, "other")

	// Everything happened in the first step, and the counters were saved in the second.
	from := time.Now().Add(-time.Hour).Truncate(time.Second)
	filter := inbox.HistoryFilter{From: from, To: from.Add(4 * time.Hour), Step: 2 * time.Hour}
	saved := inbox.HistoryStep{At: from.Add(filter.Step), Accepted: 3, Done: 1, Parked: 1}
	check := func(name string, filter inbox.HistoryFilter, exact []string, want ...inbox.HistoryStep) {
		t.Helper()
		got, gotExact, err := f.RecountHistory(t.Context(), filter, []inbox.HistoryStep{saved})
		equal := slices.EqualFunc(got, want, func(a, b inbox.HistoryStep) bool {
			a.At, b.At = a.At.UTC(), b.At.UTC()
			return a == b
		})
		if err != nil || !equal || !slices.Equal(gotExact, exact) {
			t.Errorf("%s: RecountHistory = %+v, %v, %v, want %+v, %v", name, got, gotExact, err, want, exact)
		}
	}
	all := []string{"accepted", "refused", "done", "failed"}
	check("all", filter, all, inbox.HistoryStep{At: from, Accepted: 2, Done: 1, Failed: 1})
	narrow := filter
	narrow.HandlerID = other
	check("another handler", narrow, all)
	narrow = filter
	narrow.Within = &inbox.Reach{Handlers: []int64{other}}
	check("a token for another handler", narrow, all, inbox.HistoryStep{At: from, Accepted: 2})
	narrow.Within = &inbox.Reach{Sources: []int64{f.SourceID + 100}}
	check("a token for another source", narrow, all)

	saved.Refused = 7
	f.Exec(t, `INSERT INTO attempt SELECT a.* FROM attempt AS a, generate_series(1, 20000)`)
	check("too many attempts, and refusals that weren't kept", filter, []string{"accepted", "done"},
		inbox.HistoryStep{At: from, Accepted: 2, Done: 1}, inbox.HistoryStep{At: saved.At, Refused: 7, Parked: 1})
}

// TestRecountManyMessages: with too many messages to count, the history still shows messages, not requests.
func TestRecountManyMessages(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	quiet := f.AddSource(t, "quiet")
	f.StoreMessages(t, f.SourceID, 20_000, 3*time.Hour)
	f.StoreMessages(t, quiet, 7, time.Hour)
	// The numbers jump whenever PostgreSQL restarts, by very different distances.
	for _, jump := range []int64{6e13, 1e9} {
		f.Exec(t, `SELECT setval('inbox_message_id', nextval('inbox_message_id') + $1)`, jump)
		f.StoreMessages(t, f.SourceID, 20_000, time.Hour)
	}

	from := time.Now().Add(-4 * time.Hour).Truncate(time.Second)
	for name, c := range map[string]struct {
		filter         inbox.HistoryFilter
		requests, want [2]int64
		tolerance      int64
	}{
		"batches":               {requests: [2]int64{40, 80}, want: [2]int64{20_000, 40_007}, tolerance: 100},
		"duplicates":            {requests: [2]int64{40_000, 80_000}, want: [2]int64{20_000, 40_007}, tolerance: 100},
		"unsaved counters":      {want: [2]int64{20_000, 40_007}, tolerance: 100},
		"a message per request": {requests: [2]int64{20_003, 40_004}, want: [2]int64{20_003, 40_004}},
		"a quiet source": {
			filter: inbox.HistoryFilter{SourceID: quiet}, requests: [2]int64{0, 1}, want: [2]int64{0, 7},
		},
		"a token for a quiet source": {
			filter: inbox.HistoryFilter{Within: &inbox.Reach{Sources: []int64{quiet}}}, want: [2]int64{0, 7},
		},
		"a source that the token lacks": {
			filter: inbox.HistoryFilter{SourceID: f.SourceID, Within: &inbox.Reach{Sources: []int64{quiet}}},
		},
		"a handler": {filter: inbox.HistoryFilter{HandlerID: f.HandlerID}},
	} {
		c.filter.From = from
		c.filter.To = from.Add(4 * time.Hour)
		c.filter.Step = 2 * time.Hour
		steps, exact, err := f.RecountHistory(t.Context(), c.filter, []inbox.HistoryStep{
			{At: from, Accepted: c.requests[0]}, {At: from.Add(c.filter.Step), Accepted: c.requests[1]},
		})
		if err != nil {
			t.Fatal(err)
		}

		var got [2]int64
		for _, s := range steps {
			got[s.At.Sub(from)/c.filter.Step] = s.Accepted
		}
		off := max(got[0]-c.want[0], c.want[0]-got[0], got[1]-c.want[1], c.want[1]-got[1])
		if off > c.tolerance || slices.Contains(exact, "accepted") {
			t.Errorf("%s: accepted = %v, exact = %v, want an estimate of %v", name, got, exact, c.want)
		}
	}
}

// TestRecountAfterRetention: the days whose messages have expired keep their counters.
func TestRecountAfterRetention(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	for name, test := range map[string]struct {
		messageDays int
		oneIsKept   bool // as if it were parked
		perRequest  int64
	}{
		"a message per request":      {messageDays: 1, perRequest: 1},
		"batches":                    {messageDays: 1, perRequest: 100},
		"a message outlasts its day": {messageDays: 1, perRequest: 1, oneIsKept: true},
		"the period has grown since": {messageDays: 30, perRequest: 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			f.Exec(t, `UPDATE source SET message_days = $1`, test.messageDays)
			if test.oneIsKept {
				f.Exec(t, `SELECT make_partition('inbox_message', ((now() - interval '60 h') AT TIME ZONE 'UTC')::date)`)
				f.StoreMessages(t, f.SourceID, 1, 60*time.Hour)
			}
			f.StoreMessages(t, f.SourceID, 30_000, time.Hour)

			from := time.Now().Add(-3 * day).Truncate(time.Second)
			filter := inbox.HistoryFilter{From: from, To: from.Add(3 * day), Step: day}
			steps, _, err := f.RecountHistory(t.Context(), filter, []inbox.HistoryStep{
				{At: from, Accepted: 9000},
				{At: from.Add(day), Accepted: 8000},
				{At: from.Add(2 * day), Accepted: 30_000 / test.perRequest},
			})
			if err != nil || len(steps) != 3 {
				t.Fatalf("RecountHistory = %+v, %v, want three steps", steps, err)
			}
			if steps[0].Accepted != 9000 || steps[1].Accepted != 8000 || steps[2].Accepted < 29_900 {
				t.Errorf("RecountHistory = %+v, want 9000, 8000 and about 30000 messages", steps)
			}
		})
	}
}
