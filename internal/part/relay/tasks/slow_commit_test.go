package tasks_test

import (
	"database/sql"
	"sync"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/internal/testing/traffictest"
	"github.com/inboxd/inboxd/outbox"
)

// quietService has a server of its own, on which only the test ends transactions. A test that counts the rows read
// needs it, because the end of any transaction can make a relay scan again.
func quietService(t *testing.T) *service {
	t.Helper()
	return openService(t, pgtest.Cluster(t, map[string]string{"autovacuum": "off"}).URL(""))
}

// runIn is like run, within a transaction.
func (s *service) runIn(t *testing.T, tx *sql.Tx, statement string) {
	t.Helper()
	if _, err := tx.ExecContext(t.Context(), s.statement(statement)); err != nil {
		t.Errorf("%s: %v", s.statement(statement), err)
	}
}

// oldEvent writes an event as if the transaction had written it a minute ago. Its business key keeps the finished row.
func (s *service) oldEvent(t *testing.T, tx *sql.Tx, kind, key string) {
	t.Helper()
	s.runIn(t, tx, `
INSERT INTO shop.outbox_task (message_type, ordering_key, biz_key, body, next_retry_time, created_at)
VALUES ('`+kind+`', '`+key+`', '1', '', now() - interval '1 min', now() - interval '1 min')`)
}

func commit(t *testing.T, tx *sql.Tx) {
	t.Helper()
	if err := tx.Commit(); err != nil {
		t.Error(err)
	}
}

// relays claims and finishes the ordered tasks from a bound, and compares their types. It returns the database's time.
func (r *relay) relays(t *testing.T, bound time.Time, want string) time.Time {
	t.Helper()
	claims, now := r.claim(t, inbox.OrderedTasks, 10, bound)
	got := ""
	if len(claims) > 0 {
		got = r.kinds(t, claims)
		r.record(t, claims, inbox.VerdictDone)
	}
	if got != want {
		t.Fatalf("claimed %q, want %q", got, want)
	}
	return now
}

// TestOrderBehindSlowTransaction: a transaction that has waited for a slow one's lock doesn't overtake it. In a quiet
// database, PostgreSQL's snapshots list the slow one only after a later transaction has ended.
func TestOrderBehindSlowTransaction(t *testing.T) {
	everywhere(t, func(t *testing.T, s *service) {
		if !s.inMySQL {
			s = quietService(t)
		}
		s.run(t, `CREATE TABLE shop.orders (id integer PRIMARY KEY, status varchar(20))`)
		s.run(t, `INSERT INTO shop.orders VALUES (1, 'new')`)
		r := s.relay(t, "one").lead(t)

		slow := s.begin(t)
		s.runIn(t, slow, `UPDATE shop.orders SET status = 'paid' WHERE id = 1`)
		s.oldEvent(t, slow, "paid", "order-1")
		now := r.relays(t, time.Time{}, "")
		now = r.relays(t, now, "")

		s.write(t, "order-101", "other")
		now = r.relays(t, now, "other")

		second := s.begin(t)
		var waiting sync.WaitGroup
		waiting.Go(func() { s.runIn(t, second, `UPDATE shop.orders SET status = 'cancelled' WHERE id = 1`) })
		now = r.relays(t, now, "")
		commit(t, slow)
		waiting.Wait()
		s.event(t, second, outbox.Event{Type: "cancelled", OrderingKey: "order-1"})
		commit(t, second)

		r.relays(t, now, "paid cancelled")
	})
}

// TestSlowTransactionThatIsNeverListed: no other transaction ends before the slow one, which isn't the oldest. The
// service forbids the repair that would otherwise give the row a new position.
func TestSlowTransactionThatIsNeverListed(t *testing.T) {
	t.Parallel()
	s := quietService(t)
	s.run(t, `ALTER TABLE shop.outbox_task ADD CHECK (next_retry_time <= created_at)`)
	r := s.relay(t, "one").lead(t)

	older := s.begin(t)
	defer commit(t, older)
	s.runIn(t, older, `SELECT pg_current_xact_id()`)
	slow := s.begin(t)
	s.oldEvent(t, slow, "paid", "order-1")
	now := r.relays(t, time.Time{}, "")
	now = r.relays(t, now, "")

	commit(t, slow)
	s.write(t, "order-1", "cancelled")
	r.relays(t, now, "paid cancelled")
}

// TestSlowTransactionsThatOverlap: the repair doesn't move a slow transaction's event back to the time of an even older
// one, where no claim would look for it.
func TestSlowTransactionsThatOverlap(t *testing.T) {
	everywhere(t, func(t *testing.T, s *service) {
		r := s.relay(t, "one").lead(t)
		first := s.begin(t)
		s.oldEvent(t, first, "other", "order-2")
		now := r.relays(t, time.Time{}, "")

		slow := s.begin(t)
		s.oldEvent(t, slow, "paid", "order-1")
		commit(t, first)
		now = r.relays(t, now, "other")

		commit(t, slow)
		s.write(t, "order-1", "cancelled")
		r.relays(t, now, "paid cancelled")
	})
}

// TestSlowTransactionEndsBeforeRenewal: the commit is first seen by a poll that may claim nothing, because the leader's
// lease is about to end.
func TestSlowTransactionEndsBeforeRenewal(t *testing.T) {
	everywhere(t, func(t *testing.T, s *service) {
		r := s.relay(t, "one").lead(t)
		slow := s.begin(t)
		s.oldEvent(t, slow, "paid", "order-1")
		s.write(t, "order-101", "other")
		now := r.relays(t, time.Time{}, "other")

		s.run(t, `UPDATE shop.outbox_relay SET expires_at = now() + interval '15 min'`)
		commit(t, slow)
		now = r.relays(t, now, "")

		r.lead(t)
		s.write(t, "order-1", "cancelled")
		r.relays(t, now, "paid cancelled")
	})
}

// TestClaimBesideSavepoints: each savepoint of an import takes a transaction id. A claim doesn't read them one by one.
func TestClaimBesideSavepoints(t *testing.T) {
	t.Parallel()
	s := quietService(t)
	s.run(t, `CREATE TABLE shop.orders (id integer)`)
	meter := traffictest.New(t, s.url)
	s.url = meter.URL
	r := s.relay(t, "one").lead(t)

	slow := s.begin(t)
	defer commit(t, slow)
	s.runIn(t, slow, `DO $$ BEGIN FOR n IN 1..1000 LOOP
		BEGIN INSERT INTO shop.orders VALUES (n); EXCEPTION WHEN unique_violation THEN NULL; END;
	END LOOP; END $$`)
	read := meter.Read(t, func() error {
		r.claim(t, inbox.OrderedTasks, 10, time.Time{})
		return nil
	})
	if want := int64(300); read > want {
		t.Errorf("an empty claim beside 1000 savepoints read %d bytes, want at most %d", read, want)
	}
}
