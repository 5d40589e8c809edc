package ledgertest_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/feature/orderbreak"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// event returns a message that happened at an hour.
func (l *ledger) event(key string, hour int) inbox.Message {
	l.stored++
	m := l.Ordered(fmt.Sprint(l.stored), key)
	m.EventTime = storetest.Hour(hour)
	return m
}

// fetch stores messages as a gap check does that dies before it has counted them.
func (l *ledger) fetch(messages ...inbox.Message) {
	l.Exec(l.t, `
INSERT INTO gap_check (source_id, cause, actor, since, until, note, dry_run, store, take_refused, take_dismissed,
                       take_other_version, position, status, created_at, finished_at)
VALUES ($1, 'schedule', '', now() - interval '1 day', now(), '', false, true, false, false, false, now(), 'cancelled',
        now() - interval '2 h', now() - interval '1 h')`, l.SourceID)
	for i := range messages {
		messages[i].Headers = messages[i].Headers.WithFetched("api.example", 1)
	}
	l.MustInsert(l.t, messages...)
}

func TestAFetchedEvent(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		arrived, fetched []int // the hours of the events
		want             string
	}{
		"overwrites a newer state":    {[]int{1, 3, 4}, []int{2}, "incident [2 3]"},
		"is the newest":               {[]int{1, 2}, []int{3}, "nothing"},
		"is the only one":             {nil, []int{1, 2}, "nothing"},
		"has the time of another":     {[]int{1}, []int{1}, "nothing"},
		"is one of a longer gap":      {[]int{4}, []int{1, 2, 3}, "incident [1]"},
		"is older than the next gap":  {[]int{2}, []int{1, 3}, "incident [1 3]"},
		"lies between two that came":  {[]int{2, 4}, []int{1, 3}, "incident [1 2]"},
		"follows the provider's swap": {[]int{4, 3}, []int{2}, "incident [1]"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLedger(t)
			for _, hour := range test.arrived {
				l.MustInsert(t, l.event("a", hour))
			}
			l.acceptAll()
			for _, hour := range test.fetched {
				l.fetch(l.event("a", hour))
			}
			l.acceptAll()

			l.want(test.want)
			l.repair()
			l.wantNoSuspect()
		})
	}
}

// The fetched event is the second of three within one second, and the provider's times have no fractions.
func TestAFetchedEventWithinOneSecond(t *testing.T) {
	t.Parallel()
	second := storetest.Hour(1)
	for name, eventTime := range map[string]time.Time{"with event times": second, "without event times": {}} {
		t.Run(name, func(t *testing.T) {
			l := newLedger(t)
			arrived := []inbox.Message{l.Ordered("older", "a"), l.Ordered("newer", "a")}
			for i := range arrived {
				arrived[i].EventTime = eventTime
				arrived[i].ReceivedAt = second.Add(time.Duration(i+1) * 300 * time.Millisecond)
				arrived[i].Headers = arrived[i].Headers.WithSpooled(0)
			}
			l.MustInsert(t, arrived...)
			l.acceptAll()

			fetched := l.Ordered("fetched", "a")
			fetched.EventTime = eventTime
			fetched.Headers = fetched.Headers.WithListed(second, []string{"of another key", "newer"})
			l.fetch(fetched)
			l.acceptAll()

			l.want("incident [2]")
			l.repair()
			l.wantNoSuspect()
		})
	}
}

func TestALateWebhookBesideAGapCheckIsNoBreak(t *testing.T) {
	l := newLedger(t)
	l.fetch(l.event("b", 1))
	l.MustInsert(t, l.event("a", 2), l.event("a", 1))
	l.acceptAll()
	l.wantNoSuspect()
}

func TestTheTimelineOfAFetchedEventWithoutATime(t *testing.T) {
	l := newLedger(t)
	l.deliver("a")
	fetched := l.Ordered("fetched", "a")
	fetched.Headers = fetched.Headers.WithListed(storetest.Hour(1), nil)
	l.fetch(fetched)
	l.acceptAll()

	timeline, err := l.Timeline(t.Context(), 2)
	l.must(nil, err)
	namesNewer := func(e inbox.Event) bool { return strings.Contains(e.Detail, "already accepted message 1") }
	if !slices.ContainsFunc(timeline.Events, namesNewer) {
		t.Errorf("the timeline doesn't name the newer message: %+v", timeline.Events)
	}
}

func TestAFetchedEventOfALongKey(t *testing.T) {
	t.Parallel()
	for newer, wantTooLong := range map[int]bool{200: false, 210: true} {
		t.Run(fmt.Sprint(newer, " newer ones"), func(t *testing.T) {
			l := newLedger(t)
			var batch []inbox.Message
			for range newer {
				batch = append(batch, l.event("a", 2))
			}
			l.MustInsert(t, batch...)
			l.fetch(l.event("a", 1))
			l.acceptAll()

			if sent := l.repair(); len(sent) != 200 || sent[199] != int64(newer) {
				t.Errorf("the repair has sent %v, want the 200 newest messages", sent)
			}
			l.repair() // examines all suspects, however busy the machine is
			b := l.find()[l.HandlerID]
			if (b.Count > 0) != wantTooLong || b.TooLongIsFetched != wantTooLong || len(b.Resend) > 0 {
				t.Errorf("after the repair, the report is %+v", b)
			}
		})
	}
}

// TestRandomGaps loses random events of keys that have two objects each. The judge is an app that stores the latest
// event that it has got about each object.
func TestRandomGaps(t *testing.T) {
	t.Parallel()
	for name, hasEventTimes := range map[string]bool{"with event times": true, "without event times": false} {
		t.Run(name, func(t *testing.T) {
			l := newLedger(t)
			app := newStateApp(l)
			random := rand.New(rand.NewPCG(1, 2))
			var arrived, lost []inbox.Message
			for hour := range 6 {
				for key := range 60 {
					m := l.event(fmt.Sprint(key), hour)
					m.Body = fmt.Appendf(nil, "%d/%d", key, random.IntN(2))
					app.happen(m, hour)
					if !hasEventTimes {
						m.EventTime = time.Time{}
					}
					if random.IntN(3) > 0 {
						arrived = append(arrived, m)
						continue
					}
					m.Headers = m.Headers.WithListed(storetest.Hour(hour), nil)
					lost = append(lost, m)
				}
			}
			for i := range arrived { // only a spooled message keeps a time of arrival in the past
				arrived[i].ReceivedAt = storetest.Hour(app.events[arrived[i].MessageID].hour)
				arrived[i].Headers = arrived[i].Headers.WithSpooled(0)
			}
			l.MustInsert(t, arrived...)
			app.acceptAll()
			l.fetch(lost...)
			app.acceptAll()
			if len(app.stale()) == 0 {
				t.Fatal("the gaps have done no harm")
			}

			// A replay goes by the numbers. If it must repeat a fetched event, a second one sends the newer siblings.
			if _, more := app.repair(); !more {
				t.Error("the first repair doesn't ask for a second")
			}
			app.repair()
			if stale := app.stale(); len(stale) > 0 {
				t.Errorf("after two repairs, these objects are stale: %v", stale)
			}
			if sent, _ := app.repair(); len(sent) > 0 {
				t.Errorf("a third repair sends %v", sent)
			}
		})
	}
}

// stateApp keeps the hour of the latest event that it has accepted about each object. A body is the object's name.
type stateApp struct {
	*ledger
	events         map[string]stateEvent // by message_id
	newest, states map[string]int        // by object
}

type stateEvent struct {
	object string
	hour   int
}

func newStateApp(l *ledger) *stateApp {
	return &stateApp{ledger: l, events: map[string]stateEvent{}, newest: map[string]int{}, states: map[string]int{}}
}

func (a *stateApp) happen(m inbox.Message, hour int) {
	a.events[m.MessageID] = stateEvent{string(m.Body), hour}
	a.newest[string(m.Body)] = hour
}

func (a *stateApp) acceptAll() {
	messageIDs := map[string]string{} // by number
	for _, row := range a.Texts(a.t, `SELECT id || ' ' || message_id FROM inbox_message`) {
		number, id, _ := strings.Cut(row, " ")
		messageIDs[number] = id
	}

	for claims := a.MustClaim(a.t, 1000); len(claims) > 0; claims = a.MustClaim(a.t, 1000) {
		for _, c := range claims {
			e := a.events[messageIDs[fmt.Sprint(c.Message)]]
			a.states[e.object] = e.hour
		}
		a.MustRecord(a.t, storetest.DoneAll(claims)...)
	}
}

func (a *stateApp) stale() (objects []string) {
	for object, hour := range a.newest {
		if a.states[object] != hour {
			objects = append(objects, object)
		}
	}
	return objects
}

func (a *stateApp) repair() (messages []int64, more bool) {
	objectOf := func(m *inbox.Message) string { return string(m.Body) }
	ownKeys := func(int64) func(*inbox.Message) string { return objectOf }
	messages, more = a.toResend(&orderbreak.Sheets{OwnKey: ownKeys})
	if len(messages) > 0 {
		filter := orderbreak.RepairFilter(inbox.Filter{HandlerID: a.HandlerID}, messages)
		a.RunJob(a.t, a.MustCreateJob(a.t, inbox.Job{Action: inbox.JobReplay, Filter: filter}).ID, 500)
		a.acceptAll()
	}
	return messages, more
}
