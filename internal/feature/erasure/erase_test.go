package erasure_test

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/inboxd/inboxd/internal/feature/retention"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// customer is the personal data that the tests erase.
const customer = "ada@example.com"

var privacyOfficer = inbox.Actor{Name: "dpo", Reason: "ticket 4711"}

// personal returns a message that contains the customer's data in its body and its headers.
func (f *fixture) personal(id string) inbox.Message {
	m := withBody(f.NewMessage(id), fmt.Sprintf(`{"id": %q, "email": %q}`, id, customer))
	m.Headers = []byte("X-Customer: " + customer + "\r\n")
	m.ContentType = "application/json; for=" + customer
	return m
}

func withBody(m inbox.Message, body string) inbox.Message {
	sum := sha256.Sum256([]byte(body))
	m.Body, m.BodyHash = []byte(body), [16]byte(sum[:16])
	return m
}

// quoting returns a failure whose answer repeats the customer's data.
func quoting(r inbox.Result) inbox.Result {
	r.Error, r.ResponseBody = "answered 500: no account for <"+customer+">.", []byte("unknown: "+customer)
	return r
}

// tablesWith returns the tables that contain the text, in a text column or in bytes.
func (f *fixture) tablesWith(t *testing.T, text string) (tables []string) {
	t.Helper()
	for _, table := range f.Texts(t, `
SELECT relname::text FROM pg_class
WHERE relnamespace = 'public'::regnamespace AND relkind IN ('r', 'p') AND NOT relispartition ORDER BY 1`) {
		count := `SELECT count(*) FROM ` + table + ` AS r WHERE strpos(r::text, $1) + strpos(r::text, $2) > 0`
		if f.Value(t, count, text, hex.EncodeToString([]byte(text))) > 0 {
			tables = append(tables, table)
		}
	}
	return tables
}

func (f *fixture) wantCustomerIn(t *testing.T, want ...string) {
	t.Helper()
	if got := f.tablesWith(t, customer); !slices.Equal(got, want) {
		t.Errorf("the customer's data is in the tables %q, want %q", got, want)
	}
}

func (f *fixture) erase(t *testing.T, id int64, discard bool) inbox.ErasureReport {
	t.Helper()
	report, err := f.EraseMessage(t.Context(), privacyOfficer, id, discard, nil)
	if err != nil {
		t.Fatalf("EraseMessage = %v", err)
	}
	return report
}

func (f *fixture) deliverAll(t *testing.T) {
	t.Helper()
	f.MustRecord(t, storetest.DoneAll(f.MustClaim(t, 1000))...)
}

// erasedIDs returns the provider's ids of the erased messages.
func (f *fixture) erasedIDs(t *testing.T) string {
	t.Helper()
	return strings.Join(f.Texts(t, `SELECT message_id FROM inbox_message JOIN erased_message USING (id) ORDER BY id`),
		" ")
}

// TestEraseAnswers: a handler's answer is copied to many tables, and can arrive after the erasure.
func TestEraseAnswers(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.Subscribe(t, "*", "delivery.parked")
	id := f.MustInsert(t, f.personal("a"))[0].ID
	first := f.MustClaim(t, 1)[0]
	answer := quoting(storetest.Permanent(first))
	f.MustRecord(t, answer)
	if _, err := f.Retry(t.Context(), storetest.Operator, first.DeliveryID, first.ClaimSeq); err != nil {
		t.Fatal(err)
	}
	slow := f.MustClaim(t, 1)[0]
	f.Expire(t, slow)
	f.MustReclaim(t)
	f.Exec(t, `UPDATE delivery SET next_retry_time = now() WHERE id = $1`, id)
	last := f.MustClaim(t, 1)[0]
	f.MustRecord(t, quoting(storetest.Permanent(last)))
	if _, err := f.Finish(t.Context(), inbox.Actor{}, last.DeliveryID, last.ClaimSeq, inbox.Discarded); err != nil {
		t.Fatal(err)
	}
	reportBreaker := func(reason string) {
		t.Helper()
		open := []inbox.OpenBreaker{{HandlerID: f.HandlerID, Reason: reason}}
		if _, err := f.ReportBreakers(t.Context(), storetest.Owner, open); err != nil {
			t.Fatal(err)
		}
	}
	reportBreaker(answer.Error)
	opened := inbox.Notice{
		ID: "incident.opened/1/1", Type: inbox.NoticeIncidentOpened, Handler: "books", Text: answer.Error,
	}
	if err := f.Tell(t.Context(), opened); err != nil {
		t.Fatal(err)
	}
	other := f.MustInsert(t, f.NewMessage("other"))[0].ID
	unrelated := storetest.Permanent(f.MustClaim(t, 1)[0])
	unrelated.Error = "answered 500: out of stock"
	f.MustRecord(t, unrelated)
	f.Exec(t, `
INSERT INTO sent_body (id, handler_id, hash, source_id, received_at, claim_seqs, body)
SELECT id, 1, '', source_id, received_at, '{1}', body FROM inbox_message`) // of messages and of notices
	f.Exec(t, `
INSERT INTO incident (source_id, handler_id, name, severity, kind, summary, affected, began_at, opened_at)
VALUES (0, $1, 'books', 'critical', '', 'It is failing: ' || $2 || '.', 1, now(), now())`, f.HandlerID, answer.Error)
	f.wantCustomerIn(t, "attempt", "audit", "breaker", "inbox_message", "incident", "outcome", "sent_body")

	f.Exec(t, `UPDATE handler SET transform = '[body.text]' WHERE id <> $1`, f.HandlerID)
	alerts := inbox.Want{
		HandlerID: f.Value(t, `SELECT id FROM handler WHERE transform <> ''`), Free: 9, Lease: storetest.Lease,
	}
	inFlight, _, err := f.Claim(t.Context(), storetest.Owner, storetest.NewToken(), []inbox.Want{alerts})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := f.EraseMessage(t.Context(), storetest.Operator, id, false, nil); !errors.Is(err, inbox.ErrConflict) {
		t.Errorf("while a notice is transformed, EraseMessage = %v, want %v", err, inbox.ErrConflict)
	}
	for _, c := range inFlight {
		f.MustRecord(t, storetest.Release(c))
	}

	f.erase(t, id, false)
	f.wantCustomerIn(t)
	reportBreaker(answer.Error) // the instance still has the reason in memory
	if messages, err := f.Messages(t.Context(), []inbox.Claim{slow}); err != nil || len(messages) != 0 {
		t.Errorf("under a lost claim, Messages = %v, %v; want no message", messages, err)
	}
	f.MustRecord(t, quoting(storetest.Failed(slow)))
	f.wantCustomerIn(t)

	got := f.Texts(t, `SELECT error FROM attempt ORDER BY id, stale, claim_seq`)
	want := []string{
		"answered 500 (erased)", "the processor did not report a result before its lease expired",
		"answered 500 (erased)",
		"(erased)", unrelated.Error,
	}
	if !slices.Equal(got, want) {
		t.Errorf("the attempts have the errors %q, want %q", got, want)
	}
	notices := f.Notices(t)
	if len(notices) != 4 || !strings.Contains(notices[0].Text, "is parked: answered 500 (erased)") ||
		notices[0].Deliveries[0] != first.DeliveryID.String() || !strings.HasSuffix(notices[3].Text, "out of stock") {
		t.Errorf("the notices are %+v, want four with only the answers to the erased message removed", notices)
	}
	if f.Value(t, `SELECT count(*) FROM attempt WHERE id = $1 AND response_body <> ''`, other) != 1 {
		t.Error("the answer to another message was removed")
	}
	reportBreaker("answered 503")
	if got := f.Texts(t, `SELECT reason FROM breaker`); got[0] != "answered 503" {
		t.Errorf("the breaker's reason is %q, want the new one", got)
	}
	if _, err := f.Pool.Exec(t.Context(), `UPDATE audit SET reason = ''`); err == nil {
		t.Error("the audit log can be changed outside an erasure")
	}
	f.CheckClean(t)
}

// TestEraseTooOldAnswer: stored errors begin with these words, and the breaker has the error without them.
func TestEraseTooOldAnswer(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	id := f.MustInsert(t, f.personal("a"))[0].ID
	answer := quoting(storetest.Permanent(f.MustClaim(t, 1)[0]))
	open := []inbox.OpenBreaker{{HandlerID: f.HandlerID, Reason: answer.Error}}
	answer.Error = "too old for another attempt; " + answer.Error
	f.MustRecord(t, answer)
	if _, err := f.ReportBreakers(t.Context(), storetest.Owner, open); err != nil {
		t.Fatal(err)
	}

	f.erase(t, id, true)
	f.wantCustomerIn(t)
}

// TestEraseOtherBodies: the erasure covers all bodies under the id, whichever of the messages the operator names.
func TestEraseOtherBodies(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		id    string
		named int
	}{
		"the first":    {"evt_1", 0},
		"a later body": {"evt_1", 1},
		"a long id":    {strings.Repeat("ä", 250), 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			first := f.personal(c.id)
			ids := []int64{f.MustInsert(t, first)[0].ID}
			for _, body := range []string{"second " + customer, "third " + customer} {
				other := withBody(first, body)
				ids = append(ids, f.MustInsert(t, other.Apart(ids[0]))[0].ID)
			}
			lookalike := withBody(first, "of someone else")
			f.MustInsert(t, f.NewMessage(lookalike.OwnID()))
			f.deliverAll(t)
			different := inbox.Quarantined{
				SourceID: f.SourceID, RefusedFor: inbox.DifferentBody, Body: []byte("fourth " + customer),
				Differences: []inbox.Difference{{From: ids[0], MessageID: c.id, OwnID: "fourth"}},
			}
			if err := f.QuarantineDifferent(t.Context(), different); err != nil {
				t.Fatal(err)
			}
			f.MustQuarantine(t, inbox.Quarantined{RefusedFor: "signature_mismatch", Body: first.Body, Held: true})
			f.MustQuarantine(t, inbox.Quarantined{RefusedFor: "signature_mismatch", Body: []byte("unrelated")})

			plan, err := f.PlanEraseMessage(t.Context(), ids[c.named], false)
			if err != nil || len(plan.Messages) != 3 || len(plan.Quarantined) != 2 {
				t.Errorf("PlanEraseMessage = %+v, %v; want 3 messages and 2 requests", plan, err)
			}
			plan.Selection = "" // only a dry run has one
			f.wantCustomerIn(t, "inbox_message", "quarantine")
			if report := f.erase(t, ids[c.named], false); fmt.Sprint(report) != fmt.Sprint(plan) {
				t.Errorf("EraseMessage = %+v, but the dry run reported %+v", report, plan)
			}
			f.wantCustomerIn(t)
			if f.Value(t, `SELECT count(*) FROM erased_message`) != 3 ||
				f.Value(t, `SELECT count(*) FROM quarantine`) != 1 {
				t.Error("an unrelated message or request was erased")
			}
			if again := f.erase(t, ids[0], false); len(again.Messages) != 0 ||
				len(f.AuditEntries(t, inbox.AuditFilter{Action: inbox.MessageErase})) != 3 {
				t.Errorf("the second erasure reports %+v, want nothing, and no further audit entry", again)
			}
			f.CheckClean(t)
		})
	}
}

// TestEraseStaysWithinItsMessage: it includes an accepted attempt's answer, and excludes other sources' requests. It
// changes nothing while another body under the id is unfinished.
func TestEraseStaysWithinItsMessage(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	other := f.AddSource(t, "other")
	f.ReadVersion(t)
	first := f.personal("evt_1")
	id := f.MustInsert(t, first)[0].ID
	done := storetest.Done(f.MustClaim(t, 1)[0])
	done.ResponseBody = []byte("welcome, " + customer)
	f.MustRecord(t, done)
	f.MustQuarantine(t, inbox.Quarantined{SourceID: other, RefusedFor: "signature_mismatch", Body: first.Body})
	second := withBody(first, "second "+customer)
	f.MustInsert(t, second.Apart(id))

	_, err := f.EraseMessage(t.Context(), storetest.Operator, id, false, nil)
	if !errors.Is(err, inbox.ErrConflict) || f.erasedIDs(t) != "" {
		t.Errorf("EraseMessage = %v and has erased %q, want a conflict and nothing", err, f.erasedIDs(t))
	}
	f.wantCustomerIn(t, "inbox_message", "outcome", "quarantine")

	f.deliverAll(t)
	f.erase(t, id, false)
	f.wantCustomerIn(t, "quarantine")
}

// TestResendOfErased: a resend is a duplicate, and doesn't bring the data back as a different body.
func TestResendOfErased(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	m := f.personal("a")
	id := f.MustInsert(t, m)[0].ID
	f.erase(t, id, true)
	changed := withBody(m, "second attempt for "+customer)
	newEvent := changed
	newEvent.OwnMessage = true
	got := slices.Concat(f.MustInsert(t, m), f.MustInsert(t, changed), f.MustInsert(t, newEvent))
	duplicate := inbox.Stored{ID: id, Duplicate: true}
	want := []inbox.Stored{duplicate, duplicate, {ID: id, Duplicate: true, DifferentBody: true}}
	if !slices.Equal(got, want) {
		t.Errorf("Insert = %+v, want %+v", got, want)
	}
}

// TestEraseUnfinished checks the transition "discard erased": deliveries keep a message from being erased, unless they
// are discarded.
func TestEraseUnfinished(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.KeepOrder(t, "block")
	head := withBody(f.Ordered("head", "order 1"), customer)
	head.BizKey = "paid 1"
	stored := f.MustInsert(t, head, f.Ordered("waiting", "order 1"), f.Ordered("last", "order 1"))
	refused := func(discard bool, want string) {
		t.Helper()
		_, err := f.EraseMessage(t.Context(), privacyOfficer, stored[0].ID, discard, nil)
		if !errors.Is(err, inbox.ErrConflict) || !strings.Contains(err.Error(), want) {
			t.Errorf("EraseMessage = %v, want a conflict with %q", err, want)
		}
	}
	refused(false, "delivery to books is pending")
	c := f.MustClaim(t, 1)[0]
	refused(true, "in flight")
	f.MustRecord(t, quoting(storetest.Permanent(c)))
	refused(false, "is parked")
	f.wantCustomerIn(t, "attempt", "delivery", "inbox_message")

	f.erase(t, stored[1].ID, true)
	if report := f.erase(t, stored[0].ID, true); report.Messages[0].Unfinished != 1 {
		t.Errorf("EraseMessage = %+v, want one discarded delivery", report)
	}
	f.wantCustomerIn(t)
	if got := f.LaneStatuses(t, "order 1"); got != "DISCARDED DISCARDED PENDING" {
		t.Errorf("the lane is %q, want the last delivery to be ready", got)
	}
	timeline, err := f.Timeline(t.Context(), stored[0].ID)
	if err != nil || timeline.Message.ErasedAt.IsZero() ||
		!slices.ContainsFunc(timeline.Events, func(e inbox.Event) bool {
			return e.Detail == string(inbox.MessageErase) && e.Actor == privacyOfficer
		}) {
		t.Errorf("Timeline = %+v, %v; want who erased the message and why", timeline, err)
	}
	if _, err := f.EraseMessage(t.Context(), privacyOfficer, 999, true, nil); !errors.Is(err, inbox.ErrNotFound) {
		t.Errorf("EraseMessage of an unknown message = %v", err)
	}
	f.CheckClean(t)
}

// TestErasedIsNeverSent tries each way in which a stored message can reach a handler or a listener.
func TestErasedIsNeverSent(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	listener := f.Listen(t, time.Time{}, "*")
	unrouted := f.personal("unrouted")
	unrouted.Routes = nil
	stored := f.MustInsert(t, f.personal("erased"), f.NewMessage("kept"), unrouted)
	id := stored[0].ID
	f.deliverAll(t)
	cursor, err := f.CollectUnrouted(t.Context(), inbox.UnroutedCursor{})
	if err != nil {
		t.Fatal(err)
	}
	early := f.MustCreateJob(t, inbox.Job{Action: inbox.JobReplay, Filter: inbox.Filter{Status: inbox.Done}})
	selected, err := f.SelectForJob(t.Context(), early, 10)
	if err != nil || len(selected.Messages) != 2 {
		t.Fatalf("SelectForJob = %+v, %v", selected, err)
	}
	f.erase(t, id, false)
	f.erase(t, stored[2].ID, false)

	listener.Want(t, "kept")
	if _, err := f.Replay(t.Context(), storetest.Operator, id, nil); !errors.Is(err, inbox.ErrConflict) ||
		!strings.Contains(err.Error(), "was erased") {
		t.Errorf("Replay = %v, want a conflict that names the erasure", err)
	}
	backfill := inbox.Job{
		Action: inbox.JobReplay, ToHandler: f.AddHandler(t, "tax"), Filter: inbox.Filter{Missed: true},
	}
	if plan := f.MustPlanJob(t, backfill); plan.Deliveries != 1 {
		t.Errorf("a backfill would create %d deliveries, want 1", plan.Deliveries)
	}
	if moved, err := f.MoveForJob(t.Context(), early, inbox.JobPage{Messages: selected.Messages}); moved != 1 {
		t.Errorf("a job that had selected the message moved %d deliveries, want 1: %v", moved, err)
	}
	_, err = f.CollectUnrouted(t.Context(), cursor)
	if err != nil || f.Value(t, `SELECT count(*) FROM unrouted`) != 0 {
		t.Errorf("health still asks to deliver the erased message that reached no handler: %v", err)
	}

	// This is how earlier releases replay.
	_, err = f.Pool.Exec(t.Context(), `
WITH replayed AS (
    INSERT INTO delivery (id, handler_id, source_id, received_at, next_retry_time, max_retry_count, replay_no, status)
    SELECT id, $2, source_id, received_at, now(), 2, 1, 'PENDING' FROM inbox_message WHERE id = $1 RETURNING id
)
INSERT INTO audit (actor, action, object, message, reason, note) SELECT '', 'delivery.replay', '', id, '', ''
FROM replayed`, id, f.HandlerID)
	if refusal, ok := errors.AsType[*pgconn.PgError](err); !ok || refusal.ConstraintName != "message_erased" {
		t.Errorf("the replay of an earlier release = %v, want the database to refuse it", err)
	}
	if n := f.Value(t, `SELECT count(*) FROM delivery JOIN erased_message USING (id)`); n != 0 {
		t.Errorf("erased messages have %d deliveries", n)
	}
}

// TestEraseWaitsForReplay: a replay that has read the message commits first, and its delivery keeps the message.
func TestEraseWaitsForReplay(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	id := f.MustInsert(t, f.personal("a"))[0].ID
	f.deliverAll(t)
	var wg sync.WaitGroup
	err := pgx.BeginFunc(t.Context(), f.Pool, func(tx pgx.Tx) error {
		// The replay blocks after it has read the message.
		if _, err := tx.Exec(t.Context(), `LOCK TABLE delivery IN SHARE MODE`); err != nil {
			return err
		}
		wg.Go(func() {
			if _, err := f.Replay(t.Context(), storetest.Operator, id, nil); err != nil {
				t.Errorf("Replay = %v", err)
			}
		})
		f.AwaitBlocked(t)
		wg.Go(func() {
			if _, err := f.EraseMessage(t.Context(), privacyOfficer, id, false, nil); !errors.Is(err, inbox.ErrConflict) {
				t.Errorf("EraseMessage = %v, want a conflict", err)
			}
		})
		const waiting = `
SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'`
		for f.Value(t, waiting) < 2 && !t.Failed() {
			runtime.Gosched()
		}
		return nil
	})
	wg.Wait()
	if err != nil {
		t.Fatal(err)
	}
	f.wantCustomerIn(t, "inbox_message")
}

// TestEraseRace erases messages while they are replayed and delivered. No claim may find an empty body.
func TestEraseRace(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	var ids []int64
	for i := range 10 {
		ids = append(ids, f.MustInsert(t, f.personal(fmt.Sprint(i)))[0].ID)
	}
	erased := make(chan struct{})
	var wg sync.WaitGroup
	repeat := func(step func() error) {
		wg.Go(func() {
			for range 100 {
				select {
				case <-erased:
					return
				default:
				}
				if err := step(); err != nil && !errors.Is(err, inbox.ErrConflict) {
					t.Error(err)
				}
			}
		})
	}
	next := 0
	repeat(func() error {
		next++
		_, err := f.Replay(t.Context(), storetest.Operator, ids[next%len(ids)], nil)
		return err
	})
	repeat(func() error {
		claims, _, err := f.Claim(t.Context(), storetest.Owner, storetest.NewToken(), []inbox.Want{
			{HandlerID: f.HandlerID, Free: 2, Lease: storetest.Lease},
		})
		if err != nil || len(claims) == 0 {
			return err
		}
		messages, readErr := f.Messages(t.Context(), claims)
		for _, c := range claims {
			if m := messages[c.Message]; m == nil || len(m.Body) == 0 {
				t.Errorf("message %d was claimed without a body", c.Message)
			}
		}
		_, err = f.Record(t.Context(), storetest.Owner, storetest.DoneAll(claims))
		return errors.Join(readErr, err)
	})
	for _, id := range ids {
		err := inbox.ErrConflict
		for errors.Is(err, inbox.ErrConflict) && !t.Failed() {
			_, err = f.EraseMessage(t.Context(), privacyOfficer, id, true, nil)
		}
		if err != nil {
			t.Error(err)
		}
	}
	close(erased)
	wg.Wait()
	f.wantCustomerIn(t)
	f.CheckClean(t)
}

// TestErasedIsNotRestored: the archive has a copy from before the erasure, and the message and its key have expired.
func TestErasedIsNotRestored(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	id := f.MustInsert(t, f.personal("erased"), f.NewMessage("kept"))[0].ID
	f.deliverAll(t)
	f.Age(t, 50)
	_, archived := f.ExportOldestDay(t)
	f.erase(t, id, false)
	if _, again := f.ExportOldestDay(t); len(archived) != 2 || len(again) != 1 {
		t.Errorf("exported %d messages before the erasure and %d after it, want 2 and 1", len(archived), len(again))
	}
	f.Retain(t)
	if keys := f.MustSweep(t, retention.SweptKeys, 0); keys != 2 || f.MessageIDs(t) != "" {
		t.Fatalf("retention removed %d keys and left the messages %q", keys, f.MessageIDs(t))
	}
	if _, err := f.Restore(t.Context(), archived, time.Hour); err != nil || f.MessageIDs(t) != "kept" {
		t.Errorf("Restore = %v, and restored %q; want only kept", err, f.MessageIDs(t))
	}
	f.wantCustomerIn(t)
	f.CheckClean(t)
}

func (f *fixture) createErasure(t *testing.T, filter inbox.ErasureFilter, discard bool) int64 {
	t.Helper()
	e := &inbox.Erasure{Filter: filter, Discard: discard}
	if err := f.CreateErasure(t.Context(), privacyOfficer, e); err != nil {
		t.Fatal(err)
	}
	return e.ID
}

func (f *fixture) runErasure(t *testing.T, id int64) inbox.Erasure {
	t.Helper()
	for range 1000 {
		e, err := f.AdvanceErasure(t.Context(), id)
		if err != nil {
			t.Fatalf("AdvanceErasure = %v", err)
		}
		if e.Status != inbox.JobRunning {
			return e
		}
	}
	t.Fatal("the erasure doesn't end")
	return inbox.Erasure{}
}

// TestErasureByText runs an erasure of several pages, and compares it with its dry run.
func TestErasureByText(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	var batch []inbox.Message
	for i := range 250 {
		batch = append(batch, f.personal(fmt.Sprint("a", i)), f.NewMessage(fmt.Sprint("b", i)))
	}
	f.MustInsert(t, batch...)
	f.deliverAll(t)
	unfinished := f.MustInsert(t, f.personal("unfinished"))[0].ID
	f.MustQuarantine(t, inbox.Quarantined{RefusedFor: "malformed_body", Body: []byte("{" + customer), Held: true})
	f.MustQuarantine(t, inbox.Quarantined{RefusedFor: "malformed_body", Body: []byte("{")})
	filter := inbox.ErasureFilter{Text: customer}

	var planned, requests int
	for cursor := new(inbox.ErasureCursor); cursor != nil; {
		page, err := f.PlanErasure(t.Context(), filter, false, *cursor)
		if err != nil {
			t.Fatal(err)
		}
		planned += len(page.Messages)
		requests += len(page.Quarantined)
		cursor = page.Next
	}
	if planned != 251 || requests != 1 || f.erasedIDs(t) != "" {
		t.Errorf("the dry run reports %d messages and %d requests, want 251 and 1, and no change", planned, requests)
	}

	id := f.createErasure(t, filter, false)
	f.wantCustomerIn(t, "inbox_message", "quarantine") // the search is encrypted
	later := f.MustInsert(t, f.personal("later"))[0].ID
	e := f.runErasure(t, id)
	if e.Status != inbox.JobEnded || e.Searched != 503 || e.Erased != 250 || e.Quarantined != 1 || e.Left != 1 ||
		!slices.Equal(e.LeftMessages, []int64{unfinished}) || !slices.Equal(e.SearchedBy, []string{"text"}) {
		t.Errorf("the erasure is %+v, want 503 searched, 250 erased, 1 quarantined, and message %d left", e, unfinished)
	}
	if got := f.Value(t, `SELECT count(*) FROM inbox_message WHERE body <> '' AND id <= $1`, later); got != 252 {
		t.Errorf("%d messages have a body, want 252", got)
	}
	e = f.runErasure(t, f.createErasure(t, filter, true))
	if e.Erased != 2 || e.Discarded != 2 || e.Left != 0 {
		t.Errorf("the second erasure is %+v, want 2 erased and 2 discarded", e)
	}
	f.wantCustomerIn(t)
	f.CheckClean(t)
}

// TestErasureFilters: an erasure selects what a list would, and only requests that certainly match.
func TestErasureFilters(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		filter   inbox.Filter
		erased   string
		requests int64
	}{
		"source":       {inbox.Filter{SourceID: 1}, "paid refunded unrouted", 1},
		"type":         {inbox.Filter{MessageType: "ref*"}, "refunded", 0},
		"status":       {inbox.Filter{Status: inbox.Unrouted}, "unrouted", 0},
		"id":           {inbox.Filter{MessageID: "paid"}, "paid", 0},
		"ordering key": {inbox.Filter{OrderingKey: "customer 7"}, "refunded", 0},
		"time":         {inbox.Filter{To: storetest.Hour(0)}, "", 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			refunded := f.NewMessage("refunded")
			unrouted := f.NewMessage("unrouted")
			refunded.MessageType = "refunded"
			refunded.OrderingKey = "customer 7"
			unrouted.Routes = nil
			f.MustInsert(t, f.NewMessage("paid"), refunded, unrouted)
			f.MustQuarantine(t, inbox.Quarantined{RefusedFor: "malformed_body", Body: []byte("{")})
			e := f.runErasure(t, f.createErasure(t, inbox.ErasureFilter{Filter: c.filter}, true))
			if got := f.erasedIDs(t); got != c.erased || e.Quarantined != c.requests {
				t.Errorf("erased %q and %d requests, want %q and %d", got, e.Quarantined, c.erased, c.requests)
			}
			if tables := f.tablesWith(t, "customer 7"); !slices.Equal(tables, []string{"inbox_message"}) {
				t.Errorf("the ordering key is in the tables %q, want it only in its message", tables)
			}
		})
	}
}

// TestErasureThatStops: an erasure shows why it doesn't advance, and forgets its search however it ends.
func TestErasureThatStops(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.MustInsert(t, f.personal("a"))
	filter := inbox.ErasureFilter{Text: customer}

	cancelled := f.createErasure(t, filter, true)
	f.Exec(t, `ALTER TABLE erased_message ADD CONSTRAINT broken CHECK (false)`)
	_, err := f.AdvanceErasure(t.Context(), cancelled)
	if e, _ := f.Erasure(t.Context(), cancelled); err == nil || e.Status != inbox.JobRunning || e.Error == "" {
		t.Errorf("after a failed step, AdvanceErasure = %v and the erasure is %+v; want both to show it", err, e)
	}
	f.Exec(t, `ALTER TABLE erased_message DROP CONSTRAINT broken`)
	if _, err := f.CancelErasure(t.Context(), storetest.Operator, cancelled); err != nil {
		t.Fatal(err)
	}
	if _, err := f.CancelErasure(t.Context(), storetest.Operator, cancelled); !errors.Is(err, inbox.ErrConflict) {
		t.Errorf("the second CancelErasure = %v, want a conflict", err)
	}
	f.runErasure(t, cancelled)

	newer := f.createErasure(t, filter, true)
	f.Exec(t, `UPDATE erasure SET filter = filter || '{"Unknown": 1}' WHERE id = $1`, newer)
	if e := f.runErasure(t, newer); e.Status != inbox.JobFailed || !strings.Contains(e.Error, "newer release") {
		t.Errorf("an erasure with an unknown condition is %+v, want it to fail", e)
	}

	keyless, err := postgres.Open(t.Context(), f.Pool.Config().ConnString(), 1)
	if err != nil {
		t.Fatal(err)
	}
	defer keyless.Close()
	e, err := keyless.AdvanceErasure(t.Context(), f.createErasure(t, filter, true))
	if err != nil || e.Status != inbox.JobFailed || !strings.Contains(e.Error, "INBOXD_SECRET_KEYS") {
		t.Errorf("without the key, AdvanceErasure = %+v, %v; want the erasure to fail", e, err)
	}
	if f.erasedIDs(t) != "" || f.Value(t, `SELECT count(search) FROM erasure`) != 0 {
		t.Error("a stopped erasure has erased a message, or has kept its search")
	}
}

// TestErasureWaitsForTheSpool: it covers a request that was acknowledged before it, and is stored after it.
func TestErasureWaitsForTheSpool(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.Exec(t, `INSERT INTO spool (id, measured_at, files, requests, oldest_at) `+
		`VALUES ('a', now() + interval '1 hour', 1, 1, now() - interval '1 hour')`)
	id := f.createErasure(t, inbox.ErasureFilter{Text: customer}, true)
	for range 5 { // more steps than an empty database needs
		if e, err := f.AdvanceErasure(t.Context(), id); err != nil || e.Status != inbox.JobRunning {
			t.Fatalf("AdvanceErasure = %+v, %v, want it to wait", e, err)
		}
	}

	f.MustInsert(t, f.personal("spooled"))
	f.Exec(t, `UPDATE spool SET files = 0, requests = 0, oldest_at = NULL`)
	f.runErasure(t, id)
	if got := f.erasedIDs(t); got != "spooled" {
		t.Errorf("erased %q, want the spooled message", got)
	}
}
