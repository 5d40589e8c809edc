package delivery_test

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/delivery"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

func TestOnlyABacklogPreventsADeletion(t *testing.T) {
	t.Parallel()
	const (
		pause  = `UPDATE handler SET paused = true`
		wait   = `UPDATE delivery SET received_at = now() - interval '1 min'`
		delay  = `UPDATE delivery SET not_before = now() + interval '1 hour'`
		retry  = `UPDATE delivery SET retry_count = 1`
		expire = `UPDATE delivery SET lease_until = now() - interval '1 s'`
	)
	for name, test := range map[string]struct {
		accepted, inFlight, queued int
		then                       string
		refused                    bool
	}{
		"idle":                     {},
		"first attempts in flight": {inFlight: 3},
		"slow first attempts":      {inFlight: 3, then: wait},
		"paused, with attempts":    {inFlight: 3, then: pause},
		"busy":                     {accepted: 5, inFlight: 3, queued: 1, refused: true},
		"hanging":                  {inFlight: 3, queued: 1, refused: true},
		"just paused":              {accepted: 5, queued: 1, then: pause, refused: true},
		"waiting for a minute":     {accepted: 5, queued: 1, then: wait, refused: true},
		"delayed":                  {accepted: 5, queued: 1, then: delay, refused: true},
		"a retry in flight":        {accepted: 5, inFlight: 1, then: retry, refused: true},
		"an expired lease":         {accepted: 5, inFlight: 1, then: expire, refused: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := storetest.New(t)
			for n := range test.accepted + test.inFlight + test.queued {
				f.MustInsert(t, f.NewMessage(fmt.Sprint(n)))
			}
			if test.accepted > 0 {
				f.MustRecord(t, storetest.DoneAll(f.MustClaim(t, test.accepted))...)
			}
			if test.inFlight > 0 {
				f.MustClaim(t, test.inFlight)
			}

			// These times stay recent, however slow the test is.
			f.Exec(t, `UPDATE delivery SET received_at = now() + interval '1 hour'`)
			f.Exec(t, `UPDATE delivery SET lease_until = now() + interval '1 hour' WHERE status = 'PROCESSING'`)
			if test.then != "" {
				f.Exec(t, test.then)
			}

			err := f.DeleteHandler(t.Context(), storetest.Operator, "books", false)
			if test.refused && !errors.Is(err, inbox.ErrConflict) {
				t.Errorf("DeleteHandler = %v, want ErrConflict", err)
			} else if !test.refused && err != nil {
				t.Errorf("DeleteHandler = %v, want nil", err)
			}
		})
	}
}

// takingUp is a connection that lets the handler claim its queue after the first check.
type takingUp struct {
	pg.Conn
	checks int
	claim  func()
}

func (c *takingUp) QueryRow(ctx context.Context, sql string, args ...any) pgx.Row {
	c.checks++
	if c.checks == 2 {
		c.claim()
	}
	return c.Conn.QueryRow(ctx, sql, args...)
}

func TestAPassingQueueIsNoBacklog(t *testing.T) {
	t.Parallel()
	f := storetest.New(t)
	f.MustInsert(t, f.NewMessage("m1"))
	f.Exec(t, `UPDATE delivery SET received_at = now() + interval '1 hour'`)

	tx, err := f.Pool.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = tx.Rollback(t.Context()) }()
	conn := &takingUp{Conn: tx, claim: func() {
		f.MustClaim(t, 1)
		f.Exec(t, `UPDATE delivery SET lease_until = now() + interval '1 hour'`)
	}}
	if u, err := delivery.Drain(t.Context(), conn, f.HandlerID); u.Queued+u.Stuck > 0 || err != nil {
		t.Errorf("Drain = %+v, %v, want only an attempt in flight", u, err)
	}
}

// TestNoDeliveryArrivesDuringADeletion: it would be discarded, although the deletion has found no backlog.
func TestNoDeliveryArrivesDuringADeletion(t *testing.T) {
	t.Parallel()
	f := storetest.New(t)
	inserted := make(chan error, 1)
	err := f.Apply(t.Context(), func(tx postgres.ApplyTx) error {
		if err := tx.DeleteHandler(t.Context(), storetest.Operator, "books", false); err != nil {
			return err
		}

		go func() {
			_, err := f.Insert(t.Context(), f.Version, []inbox.Message{f.NewMessage("m1")})
			inserted <- err
		}()
		const waiting = `SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND wait_event = 'relation'`
		for len(inserted) == 0 && f.Value(t, waiting) == 0 {
			runtime.Gosched()
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := <-inserted; !errors.Is(err, inbox.ErrStaleSnapshot) {
		t.Errorf("Insert = %v, want ErrStaleSnapshot", err)
	}
}
