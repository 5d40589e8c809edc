package stats_test

import (
	"math"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// rates returns the statistics of the last five minutes.
func (f *fixture) rates(t *testing.T, within *inbox.Reach) *inbox.Stats {
	t.Helper()
	s, err := f.Stats(t.Context(), within, 5*time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// checkRate allows an estimate to be 1% off.
func checkRate(t *testing.T, name string, got, want inbox.Rate) {
	t.Helper()
	tolerance := 0.0
	if want.Estimated {
		tolerance = want.PerMinute / 100
	}
	if got.Estimated != want.Estimated || math.Abs(got.PerMinute-want.PerMinute) > tolerance {
		t.Errorf("%s = %+v, want %+v", name, got, want)
	}
}

// TestReceivedAveragesABurst: the rate of a burst is spread over the whole window, and a burst doesn't hide the
// messages that another source received before it.
func TestReceivedAveragesABurst(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	quiet := f.AddSource(t, "quiet")
	f.StoreMessages(t, f.SourceID, 1000, 10*time.Minute)
	f.StoreMessages(t, quiet, 5, 0)
	f.StoreMessages(t, f.SourceID, 60_000, 0)

	s := f.rates(t, nil)
	checkRate(t, "received", s.Received, inbox.Rate{PerMinute: 12_001, Estimated: true})
	checkRate(t, "received by quiet", s.Sources[0].Received, inbox.Rate{PerMinute: 1})
	checkRate(t, "received by shop", s.Sources[1].Received, inbox.Rate{PerMinute: 12_000, Estimated: true})

	s = f.rates(t, &inbox.Reach{Sources: []int64{quiet}})
	checkRate(t, "received, for a token of quiet", s.Received, inbox.Rate{PerMinute: 1})
}

// finish stores n outcomes of a handler, or of no handler if it is 0.
func (f *fixture) finish(t *testing.T, handler int64, result inbox.Status, n int) {
	t.Helper()
	f.Exec(t, `INSERT INTO outcome (id, handler_id, source_id, received_at, finished_at, claimed_at, result)
SELECT n, nullif($1::bigint, 0), $2, now(), now(), CASE WHEN $3 = 'DONE' THEN now() END, $3
FROM generate_series(1, $4) AS n`, handler, f.SourceID, string(result), n)
}

// failAgain stores n copies of the only failed attempt.
func (f *fixture) failAgain(t *testing.T, n int) {
	t.Helper()
	f.Exec(t, `INSERT INTO attempt SELECT a.* FROM attempt AS a, generate_series(1, $1)`, n)
}

func TestFinishedAndFailedAverageABurst(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.MustInsert(t, f.NewMessage("failed"))
	f.Park(t)
	quiet := f.AddHandler(t, "quiet")
	f.finish(t, quiet, inbox.Done, 5)
	f.finish(t, f.HandlerID, inbox.Discarded, 5000)
	f.finish(t, f.HandlerID, inbox.Done, 15_000)
	f.failAgain(t, 14_999)

	s := f.rates(t, nil)
	checkRate(t, "ended", s.Ended, inbox.Rate{PerMinute: 4001})
	checkRate(t, "failed", s.Failed, inbox.Rate{PerMinute: 3000})
	checkRate(t, "attempts", s.Attempts, inbox.Rate{PerMinute: 6001})
	checkRate(t, "done by books", s.Handlers[0].Done, inbox.Rate{PerMinute: 3000})
	checkRate(t, "discarded at books", s.Handlers[0].Discarded, inbox.Rate{PerMinute: 1000})
	checkRate(t, "failed at books", s.Handlers[0].Failed, inbox.Rate{PerMinute: 3000})
	checkRate(t, "done by quiet", s.Handlers[1].Done, inbox.Rate{PerMinute: 1})
}

// TestRatesBeyondTheCountedRows: where the count of rows stops, the instances' counters and a sample of the messages
// supply the rest.
func TestRatesBeyondTheCountedRows(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.MustInsert(t, f.NewMessage("failed"))
	f.Park(t)
	quiet := f.AddHandler(t, "quiet")
	f.StoreMessages(t, f.SourceID, 15_000, 0)
	f.Exec(t, `INSERT INTO outcome (id, source_id, received_at, finished_at, result)
SELECT id, source_id, received_at, now(), 'UNROUTED' FROM inbox_message`)
	f.finish(t, f.HandlerID, inbox.Done, 30_000)
	f.failAgain(t, 30_000)
	err := f.CountResults(t.Context(), []inbox.Results{
		{SourceID: f.SourceID, HandlerID: f.HandlerID, Done: 200_000, Failed: 140_000, Parked: 10_000},
		{SourceID: f.SourceID, HandlerID: quiet, Done: 5},
	})
	if err != nil {
		t.Fatal(err)
	}
	f.Exec(t, `INSERT INTO traffic (minute, source_id, handler_id, done, failed)
VALUES (date_trunc('minute', now()) - interval '6 min', $1, $2, 1e6, 1e6)`, f.SourceID, f.HandlerID)

	s := f.rates(t, nil)
	checkRate(t, "ended", s.Ended, inbox.Rate{PerMinute: 43_001, Estimated: true})
	checkRate(t, "failed", s.Failed, inbox.Rate{PerMinute: 30_000, Estimated: true})
	checkRate(t, "attempts", s.Attempts, inbox.Rate{PerMinute: 70_001, Estimated: true})
	checkRate(t, "done by books", s.Handlers[0].Done, inbox.Rate{PerMinute: 40_000, Estimated: true})
	checkRate(t, "done by quiet", s.Handlers[1].Done, inbox.Rate{PerMinute: 1, Estimated: true})

	s = f.rates(t, &inbox.Reach{Handlers: []int64{quiet}})
	checkRate(t, "ended, for a token of quiet", s.Ended, inbox.Rate{PerMinute: 3001, Estimated: true})
	checkRate(t, "failed, for a token of quiet", s.Failed, inbox.Rate{Estimated: true})
	s = f.rates(t, &inbox.Reach{Sources: []int64{f.SourceID + 100}})
	checkRate(t, "ended, for a token of another source", s.Ended, inbox.Rate{Estimated: true})
}

// TestCountersBeginWithTheWindow: the minute in which the window begins counts only for its part in the window.
func TestCountersBeginWithTheWindow(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.finish(t, f.HandlerID, inbox.Done, 30_000)
	// The counters have one delivery per millisecond, until end.
	end := f.rates(t, nil).At.Truncate(time.Minute)
	f.Exec(t, `INSERT INTO traffic (minute, source_id, handler_id, done)
SELECT $3::timestamptz - n * interval '1 min', $1, $2, 60000 FROM generate_series(1, 10) AS n`,
		f.SourceID, f.HandlerID, end)
	rateAt := func(now time.Time) float64 { return float64(end.Sub(now.Add(-5*time.Minute)).Milliseconds()) / 5 }

	s := f.rates(t, nil)
	most := rateAt(s.At) + 1
	least := rateAt(f.rates(t, nil).At) - 1
	if got := s.Ended.PerMinute; got < least || got > most {
		t.Errorf("ended = %v per minute, want from %v to %v", got, least, most)
	}
}
