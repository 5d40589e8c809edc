package migrationwait

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"
)

// TestWatcher shows the watcher two minutes of sessions. The tests in e2e/upgrade try the statement.
func TestWatcher(t *testing.T) {
	t.Parallel()
	migration := func(id any) session { return session{PID: 1, Transaction: fmt.Sprint(id), Application: "inboxd"} }
	blocker := func(pid int32, id any) session {
		return session{PID: pid, Blocks: true, Table: "source", Transaction: fmt.Sprint(id)}
	}
	for name, c := range map[string]struct {
		at   func(time.Duration) []session
		want []string
	}{
		"a backup among short transactions": {
			func(d time.Duration) []session { return []session{migration(d), blocker(2, d), blocker(3, 0)} },
			[]string{`uses the table source, in the session 3 (application "", user ""); it goes on`},
		},
		"one backup after another": {
			func(d time.Duration) []session { return []session{migration(d), blocker(2+int32(d/time.Minute), 0)} },
			[]string{"session 2", "session 3"},
		},
		"a large index": {
			func(time.Duration) []session { return []session{migration(0)} },
			[]string{`it runs in the session 1 (application "inboxd"`},
		},
		"only short transactions": {
			func(d time.Duration) []session { return []session{migration(d), blocker(2, d)} },
			[]string{"no session was found"},
		},
	} {
		var said []string
		w := newWatcher(AnyCause, func(text string) { said = append(said, text) })
		for d := time.Duration(0); d < 2*time.Minute; {
			d += w.observe(c.at(d), time.Unix(0, 0).Add(d))
		}
		if len(said) != len(c.want) {
			t.Errorf("%s: it said %q, want %q", name, said, c.want)
			continue
		}
		for i, want := range c.want {
			if !strings.Contains(said[i], want) {
				t.Errorf("%s: it said %q, want %q", name, said[i], want)
			}
		}
	}
}

func TestAWatcherWithoutAConnectionClaimsNothing(t *testing.T) {
	t.Parallel()
	var said []string
	w := newWatcher(AnyCause, func(text string) { said = append(said, text) })
	for range 100 {
		w.fail(errors.New("too many connections"))
	}
	if len(said) != 1 || !strings.Contains(said[0], "can't find out why") {
		t.Errorf("it said %q", said)
	}
}

func TestAFirstMigrationReportsOnlyBlockers(t *testing.T) {
	t.Parallel()
	var said []string
	w := newWatcher(OnlyBlockers, func(text string) { said = append(said, text) })
	for d := time.Duration(0); d < 2*time.Minute; {
		sessions := []session{{PID: 1}}
		if d > time.Minute {
			sessions = append(sessions, session{PID: 2, Blocks: true})
		}
		w.fail(errors.New("too many connections"))
		d += w.observe(sessions, time.Unix(0, 0).Add(d))
	}
	if len(said) != 1 || !strings.Contains(said[0], "waits for a transaction, in the session 2") {
		t.Errorf("it said %q, want only the blocker", said)
	}
}
