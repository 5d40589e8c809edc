package postgres_test

import (
	"context"
	"errors"
	"maps"
	"net/url"
	"sync"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/devpg"
	"github.com/inboxd/inboxd/internal/lib/dsn"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// reopen gives the fixture new connections: the server was killed, or they should begin with other settings.
func (f *fixture) reopen(t *testing.T, url string) {
	t.Helper()
	f.Pool.Reset()
	db, err := postgres.Open(t.Context(), url, 8, postgres.WithSecrets(postgres.Secrets{Keys: storetest.NewKeys(t)}))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(db.Close)
	f.DB = db
}

// claimLocally claims a delivery with the settings of the fixture's own statements, which wait for no standby.
func (f *fixture) claimLocally(t *testing.T) inbox.Claim {
	t.Helper()
	local := fixture{new(*f.Fixture)} // a copy, so that f keeps its connections
	local.reopen(t, f.Pool.Config().ConnString())
	return local.MustClaim(t, 1)[0]
}

// lazyWriter is a server that flushes a commit to disk only after ten seconds, unless a session waits for the flush.
func lazyWriter(t *testing.T, settings map[string]string) *devpg.Cluster {
	t.Helper()
	set := map[string]string{"wal_writer_delay": "10s", "wal_writer_flush_after": "1GB"}
	maps.Copy(set, settings)
	return pgtest.Cluster(t, set)
}

// crash kills the server immediately and restarts it.
func crash(t *testing.T, c *devpg.Cluster) {
	t.Helper()
	if err := errors.Join(c.Kill(), c.Restart(t.Context())); err != nil {
		t.Fatal(err)
	}
}

// reliedUpon lists the commits that must be durable, each with the state that it leaves.
var reliedUpon = []struct {
	name string
	do   func(t *testing.T, f *fixture) error
	left string // counts 1 if the commit is there
}{
	{"a message", func(t *testing.T, f *fixture) error {
		_, err := f.Insert(t.Context(), f.Version, []inbox.Message{f.NewMessage("plain")})
		return err
	}, `SELECT count(*) FROM inbox_message WHERE message_id = 'plain'`},
	{"a result", func(t *testing.T, f *fixture) error {
		_, err := f.Record(t.Context(), storetest.Owner, []inbox.Result{storetest.Done(f.claimLocally(t))})
		return err
	}, `SELECT count(*) FROM outcome WHERE result = 'DONE'`},
	{"a message with a business key", func(t *testing.T, f *fixture) error {
		_, err := f.Insert(t.Context(), f.Version, []inbox.Message{f.Keyed("keyed", "order-1")})
		return err
	}, `SELECT count(*) FROM inbox_message WHERE message_id = 'keyed'`},
	{"the last failure", func(t *testing.T, f *fixture) error {
		_, err := f.Record(t.Context(), storetest.Owner, []inbox.Result{storetest.Permanent(f.claimLocally(t))})
		return err
	}, `SELECT count(*) FROM delivery WHERE status = 'MANUAL_REQUIRED'`},
	{"a discard", func(t *testing.T, f *fixture) error {
		var id inbox.DeliveryID
		var seq int64
		row := f.Pool.QueryRow(t.Context(), `SELECT id, handler_id, claim_seq FROM delivery`)
		if err := row.Scan(&id.Message, &id.Handler, &seq); err != nil {
			return err
		}
		_, err := f.Finish(t.Context(), storetest.Operator, id, seq, inbox.Discarded)
		return err
	}, `SELECT count(*) FROM outcome WHERE result = 'DISCARDED'`},
	{"a refused request", func(t *testing.T, f *fixture) error {
		refused := inbox.Quarantined{SourceID: f.SourceID, RefusedFor: "signature", Body: []byte("{}")}
		return f.Quarantine(t.Context(), []inbox.Quarantined{refused})
	}, `SELECT count(*) FROM quarantine`},
	{"an accepted request", func(t *testing.T, f *fixture) error {
		id := f.Value(t, `SELECT max(id) FROM quarantine`)
		_, err := f.Accept(t.Context(), storetest.Operator, f.Version, id, []inbox.Message{f.NewMessage("accepted")})
		return err
	}, `SELECT count(*) FROM inbox_message WHERE message_id = 'accepted'`},
	{"a job", func(t *testing.T, f *fixture) error {
		return f.CreateJob(t.Context(), storetest.Operator, &inbox.Job{Action: inbox.JobRetry})
	}, `SELECT count(*) FROM job`},
	{"a token", func(t *testing.T, f *fixture) error {
		ann := inbox.OperatorToken{Name: "ann", Role: inbox.RoleRead, Scope: inbox.Everything()}
		_, err := f.CreateToken(t.Context(), storetest.Operator, &ann)
		return err
	}, `SELECT count(*) FROM token WHERE name = 'ann'`},
	{"a deleted source", func(t *testing.T, f *fixture) error {
		return f.DeleteSource(t.Context(), storetest.Operator, "shop", true)
	}, `SELECT count(*) FROM source WHERE name = 'shop' AND deleted_at IS NOT NULL`},
}

// TestCommitsOutliveACrash: commits that must be durable are on disk, although the server commits asynchronously.
func TestCommitsOutliveACrash(t *testing.T) {
	t.Parallel()
	cluster := lazyWriter(t, map[string]string{"synchronous_commit": "off"})
	f := fixtureAt(t, cluster.URL(""))
	f.Exec(t, `CHECKPOINT`) // the test's own commits don't wait
	for _, commit := range reliedUpon {
		if err := commit.do(t, f); err != nil {
			t.Fatalf("%s: %v", commit.name, err)
		}
		crash(t, cluster)
		f.reopen(t, cluster.URL(""))
		if n := f.Value(t, commit.left); n != 1 {
			t.Fatalf("%s is gone after a crash", commit.name) // the next ones build upon it
		}
	}
	f.CheckClean(t)
}

// TestWhereverCommitsAreTurnedOff: the setting may come from the server, the database, the role and the URL, and
// change while connections are open.
func TestWhereverCommitsAreTurnedOff(t *testing.T) {
	t.Parallel()
	cluster := lazyWriter(t, map[string]string{"synchronous_commit": ""})
	plain := cluster.URL("")
	withSetting, err := url.Parse(plain)
	if err != nil {
		t.Fatal(err)
	}
	query := withSetting.Query()
	query.Set("synchronous_commit", "off")
	withSetting.RawQuery = dsn.Query(query)
	f := fixtureAt(t, plain)
	for _, place := range []struct {
		name, where, url string
		open             bool // the connection is there before
	}{
		{"the database", `DATABASE inboxd`, plain, false},
		{"the role", `ROLE postgres`, plain, false},
		{"the server", `SYSTEM`, plain, false},
		{"the server, later", `SYSTEM`, plain, true},
		{"the URL", ``, withSetting.String(), false},
	} {
		if place.open {
			f.reopen(t, place.url)
			f.MustInsert(t, f.NewMessage("before"))
		}
		if place.where != "" {
			f.Exec(t, `ALTER `+place.where+` SET synchronous_commit = off`)
			f.Exec(t, `SELECT pg_reload_conf()`)
		}
		if !place.open {
			f.reopen(t, place.url)
		}
		f.MustInsert(t, f.NewMessage(place.name))
		crash(t, cluster)
		f.reopen(t, plain)
		if n := f.Value(t, `SELECT count(*) FROM inbox_message WHERE message_id = $1`, place.name); n != 1 {
			t.Errorf("off in %s: the message is gone after a crash", place.name)
		}
		if place.where != "" {
			f.Exec(t, `ALTER `+place.where+` RESET synchronous_commit`)
			f.Exec(t, `SELECT pg_reload_conf()`)
		}
	}
}

// TestWhateverTheIsolation: a statement waits for a row that another transaction is changing, even if the database
// defaults to serializable transactions, which would fail.
func TestWhateverTheIsolation(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.Exec(t, `
DO $$ BEGIN
    EXECUTE format('ALTER DATABASE %I SET default_transaction_isolation = serializable', current_database());
END $$`)
	f.reopen(t, f.Pool.Config().ConnString())
	other, err := f.Pool.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := other.Exec(t.Context(), `UPDATE leader SET term = term`); err != nil {
		t.Fatal(err)
	}
	led := make(chan error, 1)
	go func() {
		_, err := f.Lead(t.Context(), storetest.Owner, time.Second)
		led <- err
	}()
	const waits = `SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'`
	for f.Value(t, waits) == 0 && len(led) == 0 {
		time.Sleep(time.Millisecond)
	}
	if err := errors.Join(other.Commit(t.Context()), <-led); err != nil {
		t.Error(err)
	}
}

// withoutStandby is a server whose commits wait for a standby that there isn't, until the function ends their wait.
// The fixture's own statements don't wait.
func withoutStandby(t *testing.T, end string) *fixture {
	t.Helper()
	cluster := pgtest.Cluster(t, nil)
	local, err := url.Parse(cluster.URL(""))
	if err != nil {
		t.Fatal(err)
	}
	query := local.Query()
	query.Set("synchronous_commit", "local")
	local.RawQuery = dsn.Query(query)
	f := fixtureAt(t, local.String())
	f.Exec(t, `ALTER SYSTEM SET synchronous_standby_names = 'nobody'`) // so that a test can change it
	if err := errors.Join(cluster.Stop(t.Context()), cluster.Restart(t.Context())); err != nil {
		t.Fatal(err)
	}
	f.Pool.Reset()
	f.Exec(t, `ALTER ROLE postgres SET client_min_messages = error`) // warnings are not sent
	f.reopen(t, cluster.URL(""))
	var ender sync.WaitGroup
	stop := make(chan struct{})
	ender.Go(func() {
		for {
			select {
			case <-stop:
				return
			case <-time.After(10 * time.Millisecond): // poll interval
				_, _ = f.Pool.Exec(context.Background(),
					`SELECT `+end+`(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'`)
			}
		}
	})
	t.Cleanup(func() { close(stop); ender.Wait() })
	return f
}

// TestCancelledWaitForAStandby: PostgreSQL reports success for a commit whose wait for a synchronous standby was
// cancelled. inboxd must not report the message as stored.
func TestCancelledWaitForAStandby(t *testing.T) {
	t.Parallel()
	for _, end := range []string{"pg_cancel_backend", "pg_terminate_backend"} {
		t.Run(end, func(t *testing.T) {
			t.Parallel()
			f := withoutStandby(t, end)
			for _, commit := range reliedUpon {
				if err := commit.do(t, f); !errors.Is(err, inbox.ErrUnavailable) {
					t.Errorf("%s = %v, want that nobody knows", commit.name, err)
				}
				for f.Value(t, commit.left) != 1 { // the primary shows it a moment after the warning
					time.Sleep(time.Millisecond)
				}
			}
		})
	}
}

// TestRepeatedAfterACancelledWait: a message that no standby has confirmed is found when it is sent again. The second
// request then waits for the standbys, and that wait can be cancelled too.
func TestRepeatedAfterACancelledWait(t *testing.T) {
	t.Parallel()
	f := withoutStandby(t, "pg_cancel_backend")
	for _, time := range []string{"first", "second"} {
		_, err := f.Insert(t.Context(), f.Version, []inbox.Message{f.NewMessage("m1")})
		if !errors.Is(err, inbox.ErrUnavailable) {
			t.Errorf("the message, for the %s time: %v, want that nobody knows", time, err)
		}
	}
	for _, verdict := range []func(inbox.Claim) inbox.Result{storetest.Failed, storetest.Done} {
		f.Exec(t, `UPDATE delivery SET next_retry_time = now()`)
		result := verdict(f.claimLocally(t))
		for _, time := range []string{"first", "second"} {
			if _, err := f.Record(t.Context(), storetest.Owner,
				[]inbox.Result{result}); !errors.Is(err, inbox.ErrUnavailable) {
				t.Errorf("the result %v, for the %s time: %v, want that nobody knows", result.Verdict, time, err)
			}
		}
	}
}

// TestNothingIsCompiled: inboxd's statements run without JIT in a database that has it on.
func TestNothingIsCompiled(t *testing.T) {
	t.Parallel()
	db := pgtest.New(t)
	f := fixtureAt(t, db.URL)
	f.Exec(t, `ALTER DATABASE `+db.Name+` SET jit = on`)
	f.Exec(t, `ALTER TABLE inbox_key ADD jit boolean DEFAULT current_setting('jit')::boolean`)
	f.reopen(t, db.URL)
	f.MustInsert(t, f.NewMessage("one"))
	if n := f.Value(t, `SELECT count(*) FROM inbox_key WHERE NOT jit`); n != 1 {
		t.Error("the message was stored by a session that compiles its statements")
	}
}
