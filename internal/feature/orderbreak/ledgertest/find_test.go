// These are the tests of orderbreak that need a database. They have a folder of their own, because postgres imports
// that package, and its other tests are internal.
package ledgertest_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/feature/orderbreak"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// ledger has a handler that keeps order and skips parked deliveries. Its messages have the numbers from 1.
type ledger struct {
	*storetest.Fixture
	t      *testing.T
	stored int
}

var noOwnKeys = orderbreak.SheetsOf(nil, nil)

func newLedger(t *testing.T) *ledger {
	t.Helper()
	t.Parallel()
	l := &ledger{Fixture: storetest.New(t), t: t}
	l.KeepOrder(t, inbox.WhenParkedSkip)
	if err := l.Snapshots().Refresh(t.Context()); err != nil {
		t.Fatal(err)
	}
	return l
}

func (l *ledger) must(_ any, err error) {
	l.t.Helper()
	if err != nil {
		l.t.Fatal(err)
	}
}

// store stores a message for each of the ordering keys.
func (l *ledger) store(keys string) {
	var batch []inbox.Message
	for key := range strings.FieldsSeq(keys) {
		l.stored++
		batch = append(batch, l.Ordered(fmt.Sprint(l.stored), key))
	}
	l.MustInsert(l.t, batch...)
}

// acceptNext accepts the deliveries that are due, but not those that follow them in their lanes.
func (l *ledger) acceptNext() (accepted int) {
	var results []inbox.Result
	for _, c := range l.MustClaim(l.t, 1000) {
		results = append(results, storetest.Done(c))
	}
	if len(results) > 0 {
		l.MustRecord(l.t, results...)
	}
	return len(results)
}

func (l *ledger) acceptAll() {
	for l.acceptNext() > 0 {
		continue
	}
}

func (l *ledger) deliver(keys string) {
	l.store(keys)
	l.acceptAll()
}

func (l *ledger) replay(messages ...int64) {
	for _, m := range messages {
		l.must(l.Replay(l.t.Context(), storetest.Operator, m, []int64{l.HandlerID}))
	}
}

func (l *ledger) retry(c inbox.Claim) {
	l.must(l.Retry(l.t.Context(), storetest.Operator, c.DeliveryID, c.ClaimSeq))
}

// startReplay creates a job that replays the given messages, or all.
func (l *ledger) startReplay(messages ...int64) int64 {
	filter := inbox.Filter{HandlerID: l.HandlerID, Status: inbox.Done, Messages: messages}
	return l.MustCreateJob(l.t, inbox.Job{Action: inbox.JobReplay, Filter: filter}).ID
}

// step lets a job replay its next message, and accepts that.
func (l *ledger) step(job int64) {
	j := l.ReadJob(l.t, job)
	next, err := l.SelectForJob(l.t.Context(), &j, 1)
	l.must(nil, err)
	l.must(l.MoveForJob(l.t.Context(), &j, inbox.JobPage{Messages: next.Messages, Cursor: next.Next}))
	l.acceptAll()
}

func (l *ledger) find() map[int64]tally.OrderBreaks {
	l.t.Helper()
	l.must(nil, orderbreak.Find(l.t.Context(), l.DB.Pool(), noOwnKeys))
	found, err := orderbreak.Measure(l.t.Context(), l.DB.Pool(), nil)
	l.must(nil, err)
	return found
}

// want runs the leader's task, and compares what the operator is told, such as "note [2 3]" with the repair's messages.
func (l *ledger) want(want string) {
	l.t.Helper()
	got := "nothing"
	if b := l.find()[l.HandlerID]; !b.At.IsZero() {
		got = fmt.Sprint("incident ", b.Resend)
	} else if b.Count > 0 {
		got = fmt.Sprint("note ", b.Resend)
		if b.Last.IsZero() {
			l.t.Error("the note has no time")
		}
	}
	if got != want {
		l.t.Fatalf("the leader reports %s, want %s", got, want)
	}
}

func (l *ledger) wantNoSuspect() {
	l.t.Helper()
	l.want("nothing")
	if n := l.Value(l.t, `SELECT count(*) FROM order_break`); n > 0 {
		l.t.Errorf("%d suspects are left", n)
	}
}

// parkAndOvertake parks the next message of a key, and delivers the one after it.
func (l *ledger) parkAndOvertake(key string) inbox.Claim {
	l.store(key + " " + key)
	parked := l.Park(l.t)
	l.acceptAll()
	return parked
}

func TestARetryOfAParkedMessage(t *testing.T) {
	l := newLedger(t)
	parked := l.parkAndOvertake("a")
	l.want("nothing")
	l.retry(parked)
	l.acceptAll()
	l.want("incident [2]")
	l.replay(2)
	l.want("incident [2]") // until the handler has accepted the repair
	l.acceptAll()
	l.wantNoSuspect()
}

func TestAReplayOfAFinishedDelivery(t *testing.T) {
	l := newLedger(t)
	l.deliver("a a b a")
	l.replay(2, 3)
	l.acceptAll()
	l.want("note [4]")
}

func TestAMessageThatTheHandlerNeverHad(t *testing.T) {
	l := newLedger(t)
	missed := l.Ordered("missed", "a")
	missed.Routes = nil
	l.MustInsert(t, missed)
	l.deliver("a")
	l.replay(1)
	l.acceptAll()
	l.want("incident [2]")
}

func TestAHandlerWithoutOrder(t *testing.T) {
	l := newLedger(t)
	l.deliver("a a")
	l.Exec(t, `UPDATE handler SET ordering = DEFAULT`)
	l.replay(1)
	l.acceptAll()
	l.wantNoSuspect()
}

func TestAReplayOfAWholeHistory(t *testing.T) {
	start := func(t *testing.T) (*ledger, int64) {
		l := newLedger(t)
		l.deliver("a b a a")
		job := l.startReplay()
		l.step(job)
		l.want("nothing")
		return l, job
	}
	t.Run("is slow", func(t *testing.T) {
		l, job := start(t)
		l.Exec(t, `UPDATE order_break SET noted_at = noted_at - interval '30 days'`)
		for range 3 {
			l.want("nothing")
			l.step(job)
		}
		l.wantNoSuspect()
	})
	t.Run("waits in the lane when its job has ended", func(t *testing.T) {
		l, job := start(t)
		l.RunJob(t, job, 10)
		for l.want("nothing"); l.acceptNext() > 0; {
			l.want("nothing")
		}
		l.wantNoSuspect()
	})
	t.Run("is cancelled", func(t *testing.T) {
		l, job := start(t)
		l.must(l.CancelJob(t.Context(), storetest.Operator, job))
		l.want("note [3 4]")
	})
	t.Run("is overtaken by a new message", func(t *testing.T) {
		l, job := start(t)
		l.deliver("a")
		l.RunJob(t, job, 10)
		l.acceptAll()
		l.want("note [5]")
	})
	t.Run("has its last message parked", func(t *testing.T) {
		l, job := start(t)
		l.RunJob(t, job, 10)
		l.acceptNext()
		l.Park(t)
		l.want("note [4]")
	})
	t.Run("delays no other report", func(t *testing.T) {
		l, _ := start(t)
		l.retry(l.parkAndOvertake("c"))
		l.acceptAll()
		l.want("incident [6]")
	})
}

// TestASlowReplayOfAPart is reported while it runs, so that the operator can cancel it.
func TestASlowReplayOfAPart(t *testing.T) {
	for name, test := range map[string]struct {
		filter inbox.Filter
		steps  int
	}{
		"by numbers":    {inbox.Filter{Messages: []int64{1, 2, 4}}, 1},
		"by type":       {inbox.Filter{MessageType: "creat*"}, 1},
		"by another id": {inbox.Filter{BizKey: "old"}, 3}, // when it has passed the newer message
	} {
		t.Run(name, func(t *testing.T) {
			l := newLedger(t)
			l.deliver("a b a c d")
			l.Exec(t, `UPDATE inbox_message SET message_type = 'created', biz_key = 'old' WHERE id <> 3`)
			test.filter.HandlerID, test.filter.Status = l.HandlerID, inbox.Done
			job := l.MustCreateJob(t, inbox.Job{Action: inbox.JobReplay, Filter: test.filter}).ID
			for range test.steps {
				l.step(job)
			}
			l.want("note [3]")
			if l.ReadJob(t, job).Status != inbox.JobRunning {
				t.Error("the job has ended too early for this test")
			}
		})
	}
}

func TestAnErasedMessageIsNotOverwritten(t *testing.T) {
	l := newLedger(t)
	l.retry(l.parkAndOvertake("a"))
	l.deliver("a")
	l.want("incident [2 3]")
	l.must(l.EraseMessage(t.Context(), storetest.Operator, 3, false, nil))
	l.wantNoSuspect()
}

// TestAnOutcomeThatCommitsLate: a function's outcome has the time at which its transaction began.
func TestAnOutcomeThatCommitsLate(t *testing.T) {
	l := newLedger(t)
	l.retry(l.parkAndOvertake("a"))
	l.Exec(t, `UPDATE outcome SET finished_at = finished_at - interval '2 min'`)
	claim := l.MustClaim(t, 1)[0]
	l.Exec(t, `UPDATE delivery SET claimed_at = claimed_at - interval '1 min'`)
	l.must(nil, l.FinishWith(t.Context(), storetest.Done(claim), func(pgx.Tx) error { l.want("nothing"); return nil }))
	l.Exec(t, `UPDATE outcome SET finished_at = finished_at - interval '1 min' WHERE id = 1`)
	l.want("incident [2]")
}

func TestBreaksFromBeforeTheLatestSweep(t *testing.T) {
	for name, sweptTo := range map[string]string{
		"no leader has swept for a day": `now() - interval '1 day'`,
		"the clock has stepped back":    `now() + interval '1 day'`,
	} {
		t.Run(name, func(t *testing.T) {
			l := newLedger(t)
			l.retry(l.parkAndOvertake("a"))
			l.acceptAll()
			l.Exec(t, `UPDATE order_sweep SET swept_to = `+sweptTo)
			l.want("incident [2]")
		})
	}
}

func TestASweepReadsSeveralPages(t *testing.T) {
	l := newLedger(t)
	parked := l.parkAndOvertake("a")
	l.Exec(t, `
INSERT INTO outcome (id, handler_id, source_id, received_at, finished_at, claim_seq, replay_no, attempts, result)
SELECT 100 + n, $1, $2, now(), now() - n % 2 * interval '1 s', 1, 0, 1, 'DONE' FROM generate_series(1, 25000) AS n`,
		l.HandlerID, l.SourceID)
	l.retry(parked)
	l.acceptAll()
	l.want("incident [2]")
}

func TestAReportEndsAfterSevenDays(t *testing.T) {
	l := newLedger(t)
	l.deliver("a a")
	l.replay(1)
	l.acceptAll()
	l.want("note [2]")
	l.Exec(t, `UPDATE order_break SET noted_at = now() - interval '8 days', broken_at = now() - interval '8 days'`)
	l.Exec(t, `UPDATE order_sweep SET swept_to = now()`)
	l.wantNoSuspect()
}

// TestALargeReplay: its breaks hide no other, and each repair goes on where the previous one has ended.
func TestALargeReplay(t *testing.T) {
	const objects = 1100
	l := newLedger(t)
	l.retry(l.parkAndOvertake("first"))
	l.acceptAll()
	l.want("incident [2]")
	var keys strings.Builder
	for n := range objects {
		fmt.Fprint(&keys, n, " ")
	}
	l.deliver(keys.String())
	l.deliver(keys.String())
	var older []int64
	for n := range int64(objects) {
		older = append(older, 3+n)
	}
	l.RunJob(t, l.startReplay(older...), 500)
	l.acceptAll()
	var b tally.OrderBreaks
	for !b.AtLeast { // on a busy machine, a turn of the leader may end before the last page
		b = l.find()[l.HandlerID]
	}
	if b.At.IsZero() || !b.More {
		t.Errorf("the report has the time %v, and asks for more repairs: %t", b.At, b.More)
	}

	var resent []int64
	for run := range 3 {
		messages, more := l.toResend(noOwnKeys)
		if more != (run < 2) {
			t.Errorf("repair %d asks for another: %t", run+1, more)
		}
		l.RunJob(t, l.startReplay(messages...), 500)
		l.acceptAll()
		resent = append(resent, messages...)
	}
	slices.Sort(resent)
	if len(resent) != objects+1 || len(slices.Compact(resent)) != objects+1 {
		t.Errorf("three repairs have sent %d messages, want one for each of %d objects", len(resent), objects+1)
	}
}

// toResend chooses a repair with all types.
func (l *ledger) toResend(keys *orderbreak.Sheets) (messages []int64, more bool) {
	r := orderbreak.Request{Handler: l.HandlerID, Repeats: orderbreak.RepeatsOf(nil, nil), Types: []string{"*"}}
	advice, err := orderbreak.ToResend(l.t.Context(), l.DB.Pool(), keys, r)
	l.must(nil, err)
	return advice.Messages, advice.More
}

// repair runs the finding's command, and returns the messages that it has sent.
func (l *ledger) repair() []int64 {
	messages, _ := l.toResend(noOwnKeys)
	if len(messages) > 0 {
		l.RunJob(l.t, l.startReplay(messages...), 500)
		l.acceptAll()
	}
	return messages
}

// breakLongKey lets the handler accept message 1 after the given number of later ones.
func (l *ledger) breakLongKey(later int) {
	parked := l.parkAndOvertake("a")
	l.deliver(strings.Repeat("a ", later-1))
	l.retry(parked)
	l.acceptAll()
}

func TestTheRepairOfALongKeySendsAllLaterMessages(t *testing.T) {
	l := newLedger(t)
	l.breakLongKey(200)
	if sent := l.repair(); len(sent) != 200 || sent[0] != 2 {
		t.Errorf("the repair has sent %v, want the messages 2 to 201", sent)
	}
	l.want("nothing")
}

func TestAKeyThatIsTooLongForTheRepairStaysReported(t *testing.T) {
	l := newLedger(t)
	l.breakLongKey(210)
	if sent := l.repair(); len(sent) != 100 || sent[0] != 112 {
		t.Errorf("the repair has sent %v, want the messages 112 to 211", sent)
	}
	if b := l.find()[l.HandlerID]; b.TooLong != 1 || len(b.Resend) > 0 || b.More {
		t.Errorf("after the repair, the report is %+v, want only message 1 as too long", b)
	}
	if sent := l.repair(); len(sent) > 0 {
		t.Errorf("a second repair has sent %v", sent)
	}

	l.RunJob(t, l.startReplay(), 500)
	l.acceptAll()
	l.repair() // examines all suspects, however busy the machine is
	l.wantNoSuspect()
}

func TestNewMessagesDoNotEndAReport(t *testing.T) {
	l := newLedger(t)
	l.breakLongKey(1)
	l.want("incident [2]")
	l.deliver(strings.Repeat("a ", 100))
	if b := l.find()[l.HandlerID]; len(b.Resend) != 101 {
		t.Errorf("the repair would send %v, want the messages 2 to 102", b.Resend)
	}
}

func TestTheRepairDoesntWaitForTheLeader(t *testing.T) {
	l := newLedger(t)
	l.retry(l.parkAndOvertake("a"))
	l.acceptAll()
	if messages, _ := l.toResend(noOwnKeys); !slices.Equal(messages, []int64{2}) {
		t.Errorf("ToResend = %v, want message 2", messages)
	}
}
