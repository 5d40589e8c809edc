//go:build system

package main

import (
	"context"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/testing/long"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/internal/testing/storetest"
	"github.com/inboxd/inboxd/program"
)

// TestMain lets the demo start the test binary as its processes.
func TestMain(m *testing.M) {
	if len(os.Args) > 1 && !strings.HasPrefix(os.Args[1], "-test.") {
		main()
		return
	}
	os.Exit(m.Run())
}

// trouble makes transactions of orders commit late, so that they overtake each other, or fail at their end.
const trouble = `
CREATE FUNCTION trouble() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    PERFORM pg_sleep(random() * 0.02);
    IF random() < 0.1 THEN RAISE EXCEPTION 'the test rolls this back'; END IF;
    RETURN NULL;
END $$;
CREATE CONSTRAINT TRIGGER trouble AFTER INSERT ON outbox_task DEFERRABLE INITIALLY DEFERRED
FOR EACH ROW EXECUTE FUNCTION trouble()`

// Each process is killed while orders are paid, and transactions end late or not at all. The books balance.
func TestKilledInTurn(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 3*patience) // with the race detector, on a busy machine
	defer cancel()
	urls := map[string]string{"inboxd": pgtest.New(t).URL}
	for name := range services {
		urls[name] = pgtest.New(t).URL
	}
	rounds := long.Or(1, 2) // each kills every process
	orders := long.Or(400, 1500)
	s, err := newStage(ctx, urls, orders, t.Output())
	if err != nil {
		t.Fatal(err)
	}
	defer s.close()
	if _, err := s.databases["orders"].Exec(ctx, trouble); err != nil {
		t.Fatal(err)
	}

	collected := make(chan error, 1)
	go func() { collected <- s.collect(ctx, orders) }()
	victims := []string{"inboxd", "orders", "stock", "notifications", "queue", "invoices"}
	victims = slices.Repeat(victims, rounds)
	for i, name := range victims {
		for paid := 0; paid < orders*(i+1)/(len(victims)+1); {
			if err := pause(ctx); err != nil {
				t.Fatalf("%d orders are paid: %v", paid, err)
			}
			if paid, err = s.count(ctx, "orders", `SELECT count(*) FROM customer_order WHERE status = 'PAID'`); err != nil {
				t.Fatal(err)
			}
		}
		s.crash(t, name)
	}
	if err := <-collected; err != nil {
		t.Fatal(err)
	}
	if err := s.balance(ctx, t.Output()); err != nil {
		t.Error(err)
	}
	if status := program.Run(ctx, []string{"check", "--database-url", urls["inboxd"]}, t.Output(), t.Output(),
		nil); status != 0 {
		t.Errorf("inboxd check ended with %d", status)
	}
}

// crash kills a process and starts it again.
func (s *stage) crash(t *testing.T, name string) {
	t.Helper()
	was := s.processes[name]
	s.kill(name)
	if name == "inboxd" {
		s.expireClaims(t)
	}
	if err := s.start(name, was.Args[1:], was.Env...); err != nil {
		t.Fatal(err)
	}
}

// expireClaims expires the leases of a killed inboxd, so that the test needn't wait.
func (s *stage) expireClaims(t *testing.T) {
	t.Helper()
	for _, lease := range []struct{ database, sql string }{
		{"inboxd", `UPDATE delivery SET lease_until = now() - interval '1 s' WHERE status = 'PROCESSING'`},
		{"inboxd", `UPDATE leader SET expires_at = now() - interval '1 s'`},
		{"orders", `UPDATE outbox_task SET lease_until = now() - interval '1 s' WHERE status = 'PROCESSING'`},
		{"orders", `UPDATE outbox_relay SET expires_at = now() - interval '1 s'`},
	} {
		storetest.Exec(t, s.databases[lease.database], lease.sql)
	}
}
