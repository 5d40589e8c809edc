package delivery_test

import (
	"cmp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/core/delivery"
	"github.com/inboxd/inboxd/internal/core/retries"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// passingApp plays an app, a processor and the leader on a real database. Time passes by ageing the rows.
type passingApp struct {
	*storetest.Fixture
	t       *testing.T
	backoff inbox.Backoff
	age     time.Duration

	latestOnly bool
	eventTime  time.Time

	outage   int // the status of all answers, except to the type that the app ignores; 0 while it works
	askedFor time.Duration
	stale    int // the number of further answers that fail anyway

	breakerOpen bool // failures use up no retry
	othersFail  bool // as a processor would find
	maxRetries  int  // 100 if 0
	unreported  bool // results don't reach handler_activity

	names            map[int64]string
	runs             map[string]int
	accepted         []string
	requests, probes int
}

func newPassingApp(t *testing.T) *passingApp {
	t.Helper()
	t.Parallel()
	return newPassingAppIn(t, storetest.New(t))
}

func newPassingAppIn(t *testing.T, f *storetest.Fixture) *passingApp {
	t.Helper()
	a := &passingApp{
		Fixture: f, t: t, names: map[int64]string{}, runs: map[string]int{},
		backoff: inbox.Backoff{Base: 5 * time.Second, Cap: time.Hour},
	}
	a.Exec(t, `UPDATE handler SET pass_rejected = true, updated_at = now() - interval '1 year'`) // rows age, it doesn't
	a.KeepOrder(t, inbox.WhenParkedSkip)
	a.refresh()
	return a
}

// refresh follows a change of the handler.
func (a *passingApp) refresh() {
	a.ReadVersion(a.t)
	if err := a.Snapshots().Refresh(a.t.Context()); err != nil {
		a.t.Fatal(err)
	}
}

// store stores messages whose key is their first letter; those with "-" have none. The app rejects those that end with
// "!". It also rejects the type of those that end with "?", and ignores the type of those that end with "~". A
// limit stops the handler's expression on those that end with "#".
func (a *passingApp) store(names ...string) {
	var batch []inbox.Message
	for _, name := range names {
		m := a.Ordered(name, name[:1])
		if name[0] == '-' {
			m = a.NewMessage(name)
		}
		m.MessageType = cmp.Or(map[byte]string{'?': "unknown", '~': "ignored"}[name[len(name)-1]], "paid")
		m.Routes[0].MaxRetryCount = cmp.Or(a.maxRetries, 100)
		m.Routes[0].LatestOnly = a.latestOnly
		m.EventTime = a.eventTime
		if strings.HasSuffix(name, "#") {
			m.Routes[0].Stopped = "it takes too long"
		}
		batch = append(batch, m)
	}
	for i, stored := range a.MustInsert(a.t, batch...) {
		a.names[stored.ID] = names[i]
	}
}

func (a *passingApp) send(names string) {
	a.store(strings.Fields(names)...)
	a.review()
}

func (a *passingApp) reviewLanes() {
	if _, err := (&delivery.Reviewer{Pool: a.DB.Pool()}).Review(a.t.Context(), []int64{a.HandlerID}); err != nil {
		a.t.Fatal(err)
	}
}

func (a *passingApp) sample() {
	if _, err := a.RetryEarly(a.t.Context(), a.HandlerID, 100); err != nil {
		a.t.Fatal(err)
	}
}

// review is the leader's review, followed by all attempts that are due.
func (a *passingApp) review() {
	requests := a.requests
	accepted := len(a.accepted)
	a.reviewLanes()
	for claims := a.MustClaim(a.t, 100); len(claims) > 0; claims = a.MustClaim(a.t, 100) {
		var results []inbox.Result
		for _, c := range claims {
			results = append(results, a.answer(c))
		}
		a.MustRecord(a.t, results...)
		if a.requests > 10_000 {
			a.t.Fatal("the attempts don't end")
		}
	}
	if a.requests > requests && !a.unreported {
		a.report(len(a.accepted) - accepted)
	}
}

// report updates the handler's activity, as a processor does.
func (a *passingApp) report(done int) {
	counts := []inbox.Results{{SourceID: a.SourceID, HandlerID: a.HandlerID, Done: int64(done)}}
	if err := a.CountResults(a.t.Context(), counts); err != nil {
		a.t.Fatal(err)
	}
}

func (a *passingApp) answer(c inbox.Claim) inbox.Result {
	if !c.ProbeUntil.IsZero() && c.ProbeUntil.Before(c.ReceivedAt) { // see expireProbes
		return storetest.Release(c)
	}
	a.requests++
	if !c.ProbeUntil.IsZero() {
		a.probes++
	}
	name, r := a.names[c.Message], storetest.Failed(c)
	a.runs[name]++
	r.Uncounted = a.breakerOpen
	r.OthersFail = a.othersFail || c.WasWidespread
	r.Delay = max(a.backoff.Delay(c.RetryCount), a.askedFor)
	switch {
	case a.outage < 0:
		r.Class = inbox.ClassConnection
		r.ResponseStatus = 0
		r.Unreached = true
	case a.outage != 0 && !strings.HasSuffix(name, "~"):
		r.ResponseStatus = a.outage
		r.AskedFor = a.askedFor
	case a.stale > 0:
		a.stale--
	case !strings.ContainsAny(name, "!?"):
		a.accepted, r = append(a.accepted, name), storetest.Done(c)
	}
	return r
}

const ageRows = `
WITH lanes AS (UPDATE lane SET review_at = review_at - $1::interval),
activity AS (UPDATE handler_activity SET done_at = done_at - $1),
recoveries AS (UPDATE handler_turn SET recovered_at = recovered_at - $1)
UPDATE delivery
SET next_retry_time = next_retry_time - $1, resume_at = resume_at - $1, asked_until = asked_until - $1,
    first_failed_at = first_failed_at - $1, last_failed_at = last_failed_at - $1`

func (a *passingApp) wait(d time.Duration) {
	const step = 5 * time.Second
	for range d / step {
		a.Exec(a.t, ageRows, step)
		a.age += step
		if a.age%retries.SampleEvery == 0 {
			a.sample()
		}
		a.review()
	}
}

// want compares the accepted messages, key by key.
func (a *passingApp) want(want string) {
	a.t.Helper()
	slices.SortStableFunc(a.accepted, func(x, y string) int { return strings.Compare(x[:1], y[:1]) })
	if got := strings.Join(a.accepted, " "); got != want {
		a.t.Fatalf("the app has accepted %q, want %q", got, want)
	}
	a.CheckClean(a.t)
}
