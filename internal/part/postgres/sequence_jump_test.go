package postgres_test

import (
	"errors"
	"fmt"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/devpg"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// exactInJavaScript is the first integer that a float64 can't distinguish from the next one.
const exactInJavaScript = 1 << 53

// deliverNew stores and claims a message, and returns its number and its fence.
func (f *fixture) deliverNew(t *testing.T, id string) (number, fence int64) {
	t.Helper()
	number = f.MustInsert(t, f.NewMessage(id))[0].ID
	for _, c := range f.MustClaim(t, 100) {
		if c.Message == number {
			return number, c.ClaimSeq
		}
	}
	t.Fatalf("message %s was not claimed", id)
	return 0, 0
}

// on returns a fixture for the same source and handler on another server.
func (f *fixture) on(t *testing.T, server *devpg.Cluster) *fixture {
	t.Helper()
	pool, err := pgxpool.New(t.Context(), server.URL(""))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pool.Close)
	other := &fixture{&storetest.Fixture{Pool: pool, SourceID: f.SourceID, HandlerID: f.HandlerID, Version: f.Version}}
	other.reopen(t, server.URL(""))
	return other
}

// TestTwoPromotions: each promoted standby lacks all that the primary before it did, including its sequence jump.
func TestTwoPromotions(t *testing.T) {
	t.Parallel()
	primary := pgtest.Cluster(t, nil)
	f := fixtureAt(t, primary.URL(""))
	var standbys []*devpg.Cluster
	for range 2 {
		standby := pgtest.Standby(t, primary)
		if err := standby.Stop(t.Context()); err != nil {
			t.Fatal(err)
		}
		standbys = append(standbys, standby)
	}
	f.reopen(t, primary.URL(""))
	number, fence := f.deliverNew(t, "first")
	for i, standby := range standbys {
		if err := errors.Join(primary.Kill(), standby.Restart(t.Context())); err != nil {
			t.Fatal(err)
		}
		f = f.on(t, standby)
		primary = standby
		// Sessions of a standby survive its promotion, so a check at the time of connecting would miss it.
		if _, err := f.Sources(t.Context()); err != nil {
			t.Fatal(err)
		}
		f.Exec(t, `SELECT pg_promote(true, 600)`)
		nextNumber, nextFence := f.deliverNew(t, fmt.Sprint("after promotion ", i))
		if nextNumber <= number || nextFence <= fence || max(nextNumber, nextFence) >= exactInJavaScript {
			t.Errorf("promotion %d: number %d and fence %d follow %d and %d", i+1, nextNumber, nextFence, number, fence)
		}
		number, fence = nextNumber, nextFence
	}
}

// TestFenceAfterCrash: a claim doesn't wait for the disk, but its fence is not issued again.
func TestFenceAfterCrash(t *testing.T) {
	t.Parallel()
	cluster := lazyWriter(t, nil)
	f := fixtureAt(t, cluster.URL(""))
	f.MustInsert(t, f.NewMessage("m1"))
	// On a busy machine the WAL writer may hold a lock when it is stopped, unless it sleeps.
	const asleep = `SELECT coalesce(max(pid), 0) FROM pg_stat_activity WHERE wait_event = 'WalWriterMain'`
	walWriter := f.Value(t, asleep)
	for ; walWriter == 0; walWriter = f.Value(t, asleep) {
		time.Sleep(time.Millisecond)
	}
	if err := syscall.Kill(int(walWriter), syscall.SIGSTOP); err != nil { // so the claim stays in memory
		t.Fatal(err)
	}
	before := f.MustClaim(t, 1)[0].ClaimSeq
	crash(t, cluster)
	f.reopen(t, cluster.URL(""))
	if claims := f.MustClaim(t, 1); len(claims) != 1 || claims[0].ClaimSeq <= before {
		t.Errorf("Claim = %+v, want the lost claim again, with a fence above %d", claims, before)
	}
}

// TestClaimWaitsForStandbys: a message that no synchronous standby has is not delivered, and loses no retry.
func TestClaimWaitsForStandbys(t *testing.T) {
	t.Parallel()
	f := withoutStandby(t, "pg_cancel_backend")
	express := f.NewMessage("m1")
	express.Routes[0].Hold = &inbox.Hold{Token: storetest.NewToken(), Owner: storetest.Owner, Lease: time.Hour}
	if _, err := f.Insert(t.Context(), f.Version, []inbox.Message{express}); err == nil {
		t.Fatal("Insert succeeded without a standby")
	}
	for f.Value(t, `SELECT count(*) FROM delivery`) == 0 { // it becomes visible a moment after the error
		time.Sleep(time.Millisecond)
	}
	wants := []inbox.Want{{HandlerID: f.HandlerID, Free: 1, Lease: time.Hour}}
	if claims, _, err := f.Claim(t.Context(), storetest.Owner, storetest.NewToken(),
		wants); !errors.Is(err, inbox.ErrUnavailable) {
		t.Fatalf("Claim = %d claims, %v, want ErrUnavailable", len(claims), err)
	}
	for f.Value(t, `SELECT claim_seq FROM delivery`) == 1 {
		time.Sleep(time.Millisecond)
	}
	f.Exec(t, `ALTER SYSTEM SET synchronous_standby_names = ''`)
	f.Exec(t, `SELECT pg_reload_conf()`)
	for {
		claims, _, err := f.Claim(t.Context(), storetest.Owner, storetest.NewToken(), wants)
		if err != nil { // the setting has not arrived yet
			for f.Value(t, `SELECT count(*) FROM pg_stat_activity WHERE backend_xid IS NOT NULL`) > 0 {
				time.Sleep(time.Millisecond)
			}
			continue
		}
		if len(claims) != 1 || claims[0].RetryCount != 0 {
			t.Errorf("Claim = %+v, want the delivery of the failed claim with all its retries", claims)
		}
		return
	}
}

// TestSequencesJumpOnce: every statement that draws a number makes the sequences jump first, and only one of many does.
func TestSequencesJumpOnce(t *testing.T) {
	t.Parallel()
	insert := func(t *testing.T, f *fixture, m inbox.Message) error {
		_, err := f.Insert(t.Context(), f.Version, []inbox.Message{m})
		return err
	}
	const newMessages = `SELECT min(id) FROM inbox_message WHERE message_id <> 'before'`
	for _, test := range []struct {
		name  string
		draw  func(t *testing.T, f *fixture, id string) error
		drawn string // the lowest number
	}{
		{"message", func(t *testing.T, f *fixture, id string) error {
			return insert(t, f, f.NewMessage(id))
		}, newMessages},
		{"business key", func(t *testing.T, f *fixture, id string) error {
			return insert(t, f, f.Keyed(id, id))
		}, newMessages},
		{"express claim", func(t *testing.T, f *fixture, id string) error {
			m := f.NewMessage(id)
			m.Routes[0].Hold = &inbox.Hold{Token: storetest.NewToken(), Owner: storetest.Owner, Lease: storetest.Lease}
			return insert(t, f, m)
		}, `SELECT min(claim_seq) FROM delivery WHERE status = 'PROCESSING'`},
		{"claim", func(t *testing.T, f *fixture, _ string) error {
			_, _, err := f.Claim(t.Context(), storetest.Owner, storetest.NewToken(), []inbox.Want{
				{HandlerID: f.HandlerID, Free: 1, Lease: storetest.Lease},
			})
			return err
		}, `SELECT claim_seq FROM delivery`},
		{"quarantine", func(t *testing.T, f *fixture, _ string) error {
			return f.Quarantine(t.Context(), []inbox.Quarantined{{SourceID: f.SourceID, RefusedFor: "signature"}})
		}, `SELECT min(id) FROM quarantine`},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			if number := f.MustInsert(t, f.NewMessage("before"))[0].ID; number != 1 {
				t.Errorf("the first message of a new database has the number %d", number)
			}
			f.Exec(t, `UPDATE sequence_guard SET writer = writer`) // as pg_restore does: another transaction writes it
			var instances sync.WaitGroup
			for n := range 8 {
				instances.Go(func() {
					if err := test.draw(t, f, fmt.Sprint("m", n)); err != nil {
						t.Error(err)
					}
				})
			}
			instances.Wait()
			if jumps := f.Value(t, `SELECT count(*) FROM sequence_jump`); jumps != 1 {
				t.Errorf("the sequences jumped %d times", jumps)
			}
			if number := f.Value(t, test.drawn); number <= f.Value(t, `SELECT max(jumped_to) FROM sequence_jump`) {
				t.Errorf("%d was drawn before the jump", number)
			}
		})
	}
}

// TestJumpWithClockBehind: sequences that are ahead of the clock still jump forward, and further each time.
func TestJumpWithClockBehind(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	const ahead = int64(1) << 52
	lost := ahead
	for i := range 2 {
		f.Exec(t, `SELECT setval('inbox_message_id', $1), setval('claim_fence', $1)`, ahead)
		f.Exec(t, `DELETE FROM sequence_guard`)
		f.Exec(t, `DELETE FROM sequence_jump`)
		number, fence := f.deliverNew(t, fmt.Sprint("m", i))
		if min(number, fence) <= lost || max(number, fence) >= exactInJavaScript {
			t.Errorf("number %d and fence %d follow %d", number, fence, lost)
		}
		lost = max(number, fence)
	}
}

// TestAcrossAJump: filters by time and the progress of jobs are not misled by the gap in the numbers.
func TestAcrossAJump(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	var numbers []int64
	for i := range 4 {
		if i == 2 {
			f.Exec(t, `DELETE FROM sequence_guard`)
		}
		numbers = append(numbers, f.MustInsert(t, f.NewMessage(fmt.Sprint("m", i)))[0].ID)
	}
	f.Exec(t, `UPDATE delivery SET status = 'MANUAL_REQUIRED', next_retry_time = 'infinity'`)
	filter := inbox.Filter{Status: inbox.ManualRequired, From: time.Now().Add(-time.Hour), To: time.Now().Add(time.Hour)}
	job := &inbox.Job{Action: inbox.JobRetry, Filter: filter}
	if plan, err := f.PlanJob(t.Context(), job); err != nil || plan.Deliveries != len(numbers) {
		t.Errorf("PlanJob = %+v, %v, want %d deliveries", plan, err, len(numbers))
	}
	if err := f.CreateJob(t.Context(), storetest.Operator, job); err != nil {
		t.Fatal(err)
	}
	for i, number := range numbers {
		f.Exec(t, `UPDATE job SET cursor = $1`, number)
		read, err := f.Job(t.Context(), job.ID)
		if want := float64(i) / float64(len(numbers)); err != nil || read.Progress() != want {
			t.Errorf("progress at message %d = %v, %v, want %v", i+1, read.Progress(), err, want)
		}
	}
}
