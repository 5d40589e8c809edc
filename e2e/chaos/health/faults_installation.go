//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/e2e/chaos/internal/judge"
)

// The faults in this file hit the database or an instance, so each has an installation of its own.

// connect opens a session as the superuser and runs the statements in it. The caller closes the session.
func (in *installation) connect(ctx context.Context, sql string) (conn *pgx.Conn, err error) {
	// A statement can lose a deadlock against inboxd's.
	err = in.await(ctx, 20, func() error {
		if conn, err = pgx.Connect(ctx, in.postgres.URL(in.name)); err != nil {
			return err
		}
		if _, err = conn.Exec(ctx, sql); err != nil {
			_ = conn.Close(ctx)
		}
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("%s: %w", sql, err)
	}
	return conn, nil
}

// exec runs statements as the superuser.
func (s *scenario) exec(ctx context.Context, sql string) { s.forget(ctx, sql)() }

// forget runs statements in a session that stays open until end is called.
func (s *scenario) forget(ctx context.Context, sql string) (end func()) {
	conn, err := s.in.connect(ctx, sql)
	s.must(err)
	if err != nil {
		return func() {}
	}
	return func() { _ = conn.Close(ctx) } // the session ends in any case
}

// openTransaction is a transaction that somebody has forgotten.
func openTransaction(blame judge.Blame, sql string) fault {
	return fault{name: sql, blame: blame, inject: func(ctx context.Context, s *scenario) func() {
		return s.forget(ctx, "BEGIN; "+sql)
	}}
}

func revoke(right, table string) fault {
	name := "REVOKE " + right + " ON " + table
	return fault{name: name, blame: judge.BlameEither, inject: func(ctx context.Context, s *scenario) func() {
		s.exec(ctx, name+" FROM "+role)
		return func() { s.exec(ctx, "GRANT "+right+" ON "+table+" TO "+role) }
	}}
}

// raise adds a trigger that fails with the given error condition.
func raise(blame judge.Blame, condition, operation, table string) fault {
	const function = "CREATE OR REPLACE FUNCTION fault() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN %s; END$$"
	name := fmt.Sprintf("%s at %s on %s", condition, operation, table)
	return fault{name: name, blame: blame, inject: func(ctx context.Context, s *scenario) func() {
		s.exec(ctx, fmt.Sprintf(function+"; CREATE TRIGGER fault AFTER %s ON %s FOR EACH ROW EXECUTE FUNCTION fault()",
			"RAISE "+condition, operation, table))
		return func() { s.exec(ctx, fmt.Sprintf(function, "RETURN NULL")) }
	}}
}

var databaseDown = fault{name: "the database is down", blame: judge.BlameInstallation, inject: closeDatabase}

// closeDatabase ends the installation's sessions and refuses new ones.
func closeDatabase(ctx context.Context, s *scenario) (open func()) {
	alter := "ALTER DATABASE " + s.in.identifier() + " ALLOW_CONNECTIONS "
	_, err := s.in.admin.Exec(ctx, alter+"false")
	s.must(err)
	_, err = s.in.admin.Exec(ctx, "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = $1", s.in.name)
	s.must(err)
	return func() {
		_, err := s.in.admin.Exec(ctx, alter+"true")
		s.must(err)
	}
}

// The first instance starts first, so it is the leader.
var (
	frozenInstance = fault{name: "the leader is frozen", blame: judge.BlameEither, inject: freeze}
	killedInstance = fault{name: "the leader is killed", blame: judge.BlameEither, inject: kill}
)

func freeze(_ context.Context, s *scenario) func() {
	process := s.in.instances[0].process.Process
	s.must(process.Signal(syscall.SIGSTOP))
	return func() { s.must(process.Signal(syscall.SIGCONT)) }
}

func kill(ctx context.Context, s *scenario) func() {
	i := s.in.instances[0]
	i.stop(syscall.SIGKILL)
	return func() { s.must(s.in.serve(ctx, i, s.in.key, "/readyz")) }
}

// wrongKey restarts the second instance with a key that can't open the stored secrets.
var wrongKey = fault{
	name: "one instance has the wrong key", blame: judge.BlameInstallation,
	inject: func(ctx context.Context, s *scenario) func() {
		able, unable := s.in.instances[0], s.in.instances[1]
		key, err := s.in.inboxd(ctx, "", "secrets", "key")
		s.must(err)
		unable.stop(syscall.SIGTERM)
		s.must(s.in.serve(ctx, unable, key, "/healthz"))
		end := s.stateWarning(judge.Subject{}, "an instance can't open the secrets")
		if !s.handlers[0].pull {
			// The instance that stores a message delivers it at once. Only a backlog leaves work for the other.
			catchUp := slowDown(ctx, s, 10)
			s.in.wait(ctx, 10)
			catchUp()
		}
		return func() {
			s.expect(ctx, "the instance with the right key", func() error { return able.probe(ctx, "/readyz") })
			s.expect(ctx, "the instance with the wrong key", func() error {
				if unable.probe(ctx, "/readyz") == nil {
					return errors.New("/readyz answers 200")
				}
				return nil
			})
			s.expect(ctx, "the handlers' retries", func() error { return s.noFailedAttempts(ctx) })
			end()
			unable.stop(syscall.SIGTERM)
			s.must(s.in.serve(ctx, unable, s.in.key, "/readyz"))
		}
	},
}

// noFailedAttempts returns an error if an attempt has failed for a reason that a busy machine doesn't explain.
func (s *scenario) noFailedAttempts(ctx context.Context) error {
	var attempts struct {
		Items []struct{ Attempt struct{ Class, Error string } }
	}
	if err := s.in.call(ctx, http.MethodGet, "/attempts", nil, &attempts); err != nil {
		return err
	}
	for _, item := range attempts.Items {
		if !slices.Contains([]string{"timeout", "connection", "lease_expired"}, item.Attempt.Class) {
			return fmt.Errorf("an attempt of a working handler has failed: %s", item.Attempt.Error)
		}
	}
	return nil
}

// restart replaces the instances one by one, with ones that have these flags.
func (s *scenario) restart(ctx context.Context, flags ...string) {
	for _, i := range s.in.instances {
		i.stop(syscall.SIGTERM)
		i.flags = flags
		s.must(s.in.serve(ctx, i, s.in.key, "/readyz"))
	}
}

var (
	ingestStopped    = onlyRoles("processor,admin")
	processorStopped = onlyRoles("ingest")
)

func onlyRoles(roles string) fault {
	return fault{"only the roles " + roles, judge.BlameInstallation, func(ctx context.Context, s *scenario) func() {
		// A missing role is trouble before the next message shows it.
		end := s.state(judge.Trouble{What: "a role is missing", Severity: judge.Critical, Limit: time.Minute})
		s.restart(ctx, "--roles="+roles)
		return func() { s.restart(ctx); end() }
	}}
}

var rollingRestart = fault{"a rolling restart", judge.BlameEither, func(ctx context.Context, s *scenario) func() {
	s.restart(ctx)
	return func() {}
}}
