// Package migrationwait says what a long migration waits for.
//
// A migration asks for a lock for 250 ms, and tries again after a second. Meanwhile it is also blocked by the short
// transactions of running instances. So the package polls often, and names only a transaction that keeps blocking it.
package migrationwait

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/pressly/goose/v3/lock"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/lib/dberr"
	"github.com/inboxd/inboxd/internal/lib/periodic"
)

const (
	firstPoll     = 2 * time.Second // with blocksFor, a migration that ends within 3 s says nothing
	pollInterval  = 150 * time.Millisecond
	pollTimeout   = 5 * time.Second
	blocksFor     = time.Second      // from then on a transaction is named
	namedPause    = 10 * time.Second // after a poll that has found only blockers that are named
	slowStep      = 5 * time.Second  // from then on a transaction of the migration itself is called slow
	slowMigration = 30 * time.Second // from then on many short ones are
	forgetAfter   = time.Minute
	maxFailures   = 3
)

// readSessions returns the session that has the migration lock, and the transactions that block it or a reader of the
// schema's version. It reads only what PostgreSQL shows of other roles' sessions, and no statement, which may quote
// data.
const readSessions = `
WITH locks AS MATERIALIZED (SELECT * FROM pg_locks),
migrating AS (
    SELECT pid, locktype = 'advisory' AS has_lock FROM locks
    WHERE database = (SELECT oid FROM pg_database WHERE datname = current_database())
      AND (locktype = 'advisory' AND granted AND (classid::bigint << 32 | objid::bigint) = $1
           OR relation = to_regclass('goose_db_version') AND NOT granted)
),
found AS (
    SELECT pid, false AS blocks, NULL::oid AS relation FROM migrating WHERE has_lock
    UNION
    SELECT unnest(pg_blocking_pids(pid)), true, relation FROM migrating JOIN locks USING (pid) WHERE NOT granted
)
SELECT pid, blocks, coalesce(relation::regclass::text, ''),
       coalesce((SELECT min(virtualtransaction) FROM locks WHERE pid = found.pid), ''),
       coalesce(application_name, ''), coalesce(usename, '')
FROM found LEFT JOIN pg_stat_activity USING (pid)
ORDER BY pid`

// session is a row of readSessions.
type session struct {
	PID         int32 // 0 for a prepared transaction
	Blocks      bool  // otherwise it has the migration lock
	Table       string
	Transaction string
	Application string
	User        string
}

func (s session) String() string {
	if s.PID == 0 {
		return "a prepared transaction (see pg_prepared_xacts)"
	}
	return fmt.Sprintf("the session %d (application %q, user %q)", s.PID, s.Application, s.User)
}

// Causes selects the causes of a wait that are reported.
type Causes int

// The selections.
const (
	AnyCause     Causes = iota // also that the migration is slow by itself, or for an unknown reason
	OnlyBlockers               // the sessions that keep blocking it
)

// advice replaces pg.Advice, because the watcher needs no privilege on inboxd's tables.
var advice = dberr.Advice{
	Schema: "the server lacks one of PostgreSQL's lists of sessions and locks",
	Rights: "the role may not read PostgreSQL's lists of sessions and locks",
}

// Task returns the task that watches a migration on another connection. It says each cause of a wait once.
func Task(conn pg.Conn, causes Causes, say func(string)) periodic.Task {
	w := newWatcher(causes, say)
	step := func(ctx context.Context) (time.Duration, error) {
		rows, _ := conn.Query(ctx, readSessions, lock.DefaultLockID)
		sessions, err := pgx.CollectRows(rows, pgx.RowToStructByPos[session])
		if errors.Is(ctx.Err(), context.Canceled) { // the migration has ended
			return 0, nil
		}
		if err != nil {
			return w.fail(advice.Wrap(err)), nil
		}
		return w.observe(sessions, time.Now()), nil
	}
	return periodic.Task{Name: "migration_wait", Delay: firstPoll, Timeout: pollTimeout, Step: step}
}

type transaction struct {
	pid int32
	id  string
}

// watcher decides what to say about the sessions that it is shown.
type watcher struct {
	say        func(string)
	began      time.Time
	firstSeen  map[transaction]time.Time
	named      map[int32]bool // the blockers, by process id
	failures   int
	maySaySlow bool // that is said at most once, and not after a blocker was named
}

func newWatcher(causes Causes, say func(string)) *watcher {
	return &watcher{
		say: say, firstSeen: make(map[transaction]time.Time), named: make(map[int32]bool), maySaySlow: causes == AnyCause,
	}
}

// observe returns the pause before the next poll.
func (w *watcher) observe(sessions []session, now time.Time) time.Duration {
	if w.began.IsZero() {
		w.began = now
	}
	maps.DeleteFunc(w.firstSeen, func(_ transaction, at time.Time) bool { return now.Sub(at) > forgetAfter })
	var blockers []session
	slow := ""
	for _, s := range sessions {
		t := transaction{s.PID, s.Transaction}
		if w.firstSeen[t].IsZero() {
			w.firstSeen[t] = now
		}
		switch age := now.Sub(w.firstSeen[t]); {
		case s.Blocks && age >= blocksFor:
			blockers = append(blockers, s)
		case !s.Blocks && age >= slowStep:
			slow = fmt.Sprintf("the migration is taking a long time: it runs in %s, which no other session blocks", s)
		}
	}
	if len(blockers) > 0 {
		w.name(blockers)
		return namedPause
	}
	if slow == "" && now.Sub(w.began) >= slowMigration {
		slow = "the migration is taking a long time, and no session was found that keeps blocking it"
	}
	if slow != "" {
		w.saySlow(slow)
	}
	return pollInterval
}

func (w *watcher) saySlow(text string) {
	if w.maySaySlow {
		w.maySaySlow = false
		w.say(text)
	}
}

// fail says that the sessions can't be read, if that keeps happening. A pooler may have no connection left.
func (w *watcher) fail(err error) time.Duration {
	w.failures++
	if w.failures >= maxFailures {
		w.saySlow("the migration is taking a long time, and a second connection can't find out why; " +
			"look for a backup or a long transaction in pg_stat_activity: " + err.Error())
	}
	return time.Second
}

// name says which of the blockers are new.
func (w *watcher) name(blockers []session) {
	blockers = slices.DeleteFunc(blockers, func(s session) bool { return w.named[s.PID] })
	if len(blockers) == 0 {
		return
	}
	var names []string
	for _, s := range blockers {
		w.named[s.PID] = true
		names = append(names, s.String())
	}
	what := "a transaction" // CREATE INDEX CONCURRENTLY waits for all that are older
	if table := blockers[0].Table; table != "" {
		what = "a transaction that uses the table " + table
	}
	w.maySaySlow = false
	w.say(fmt.Sprintf("the migration waits for %s, in %s; it goes on by itself when that has ended",
		what, strings.Join(names, " and ")))
}
