package tasks_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/outbox"
)

// useEveryStatement takes events through all operations of a store. The outbox is empty before and after.
func (s *service) useEveryStatement(t *testing.T, r *relay) {
	t.Helper()
	const text = "Zoë \\ ' 😀"
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	r.lead(t)
	for track, key := range map[int64]string{inbox.PlainTasks: "", inbox.OrderedTasks: text} {
		r.claim(t, track, 10, time.Time{}) // a snapshot that is taken here must not last
		for n := range 3 {
			s.events(t, outbox.Event{Type: text, BizKey: fmt.Sprint(n), OrderingKey: key, Body: []byte(text)})
		}
		claims, now := r.claim(t, track, 10, time.Time{})
		if got, want := r.kinds(t, claims), text+" "+text+" "+text; got != want {
			t.Fatalf("claimed %q, want %q", got, want)
		}
		for _, at := range []time.Time{now, claims[0].ReceivedAt} {
			if time.Since(at).Abs() > time.Hour {
				t.Errorf("the time %v is off by a time zone", at)
			}
		}
		must(r.OrderedClaimed(t.Context()))
		r.record(t, claims, inbox.VerdictPermanent)
		if state, err := r.State(t.Context(), 10); err != nil || state.Parked.N != 3 {
			t.Fatalf("State = %+v, %v, want 3 parked", state, err)
		}
		if parked, err := r.Parked(t.Context(), 0, 10); err != nil || len(parked) != 3 {
			t.Fatalf("Parked = %+v, %v, want 3", parked, err)
		}
		must(nil, r.Discard(t.Context(), claims[0].Message))
		must(nil, r.Retry(t.Context(), claims[1].Message))
		must(nil, r.Retry(t.Context(), claims[2].Message))
		r.claim(t, track, 10, time.Time{})
		s.run(t, `UPDATE shop.outbox_task SET lease_until = now() - interval '1 s'`)
		must(r.Reclaim(t.Context(), r.name, 10, func(int64, int) time.Duration { return 0 }))
		claims, _ = r.claim(t, track, 10, time.Time{})
		r.record(t, claims, inbox.VerdictDone)
		if n, err := r.Sweep(t.Context(), 0, 10); err != nil || n != 2 {
			t.Fatalf("Sweep = %d, %v, want 2", n, err)
		}
	}
	must(nil, r.Yield(t.Context(), r.name))
	if left := s.tasks(t, "status"); left != "" {
		t.Errorf("tasks are left: %s", left)
	}
}

// TestPostgreSQLSessionDefaults: no transaction of the relay runs with the service's isolation or time limits, and
// the formats of the session don't matter.
func TestPostgreSQLSessionDefaults(t *testing.T) {
	t.Parallel()
	s := newService(t)
	s.url += "&default_transaction_isolation=serializable&statement_timeout=77s&lock_timeout=77s" +
		"&idle_in_transaction_session_timeout=77s&row_security=off&DateStyle=German&IntervalStyle=sql_standard" +
		"&TimeZone=Asia/Tokyo&bytea_output=escape&standard_conforming_strings=off&client_encoding=LATIN1"
	s.run(t, `
CREATE FUNCTION shop.settings() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE inherited text := (
    SELECT string_agg(name, ', ')
    FROM unnest('{transaction_isolation, statement_timeout, lock_timeout, idle_in_transaction_session_timeout,
                  row_security}'::text[]) AS name
    WHERE current_setting(name) IN ('serializable', '77s', 'off'));
BEGIN
    IF inherited IS NOT NULL THEN RAISE 'the relay has inherited %', inherited; END IF;
    RETURN NULL;
END $$;
CREATE TRIGGER settings AFTER UPDATE OR DELETE ON shop.outbox_task EXECUTE FUNCTION shop.settings();
CREATE TRIGGER settings AFTER UPDATE ON shop.outbox_relay EXECUTE FUNCTION shop.settings()`)
	s.useEveryStatement(t, s.relay(t, "one"))
}
