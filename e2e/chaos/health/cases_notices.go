//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"github.com/inboxd/inboxd/e2e/chaos/internal/judge"
)

// The cases in this file also check what the judge doesn't: texts, states, and a heartbeat without alerts.

// expectAlert demands an alert about the subject that matches the pattern, and returns the pattern's last group.
func (s *scenario) expectAlert(ctx context.Context, subject judge.Subject, pattern string) (group string) {
	err := s.in.await(ctx, 90, func() error {
		alerts, _, _ := s.in.oncall.received([]judge.Subject{subject})
		for _, a := range alerts {
			if match := regexp.MustCompile(pattern).FindStringSubmatch(a.Text); match != nil {
				group = match[len(match)-1]
				return nil
			}
		}
		return fmt.Errorf("no alert about %s says %q", subject, pattern)
	})
	if err != nil {
		s.violations = append(s.violations, err.Error())
	}
	return group
}

// secondProblems gives the source and a handler a warning each, and then another one.
func secondProblems(ctx context.Context, s *scenario) func() {
	repairs := []func(){oneRefusedEvent.inject(ctx, s), unroutedType.inject(ctx, s), fieldRenamed.inject(ctx, s)}
	s.sender.change(func(b *behavior) { b.alter = nil }) // the field is renamed only in one event, below
	s.in.wait(ctx, 60)
	s.expectAlert(ctx, s.handlers[0].subject(), "parked")
	s.expectAlert(ctx, s.source(), "reached no handler")
	s.send(ctx, 1, func(e *event) { e.Amount, e.Total = 0, e.Amount })
	s.send(ctx, 1, func(e *event) { e.ID = "event-1" })
	return func() {
		s.expectAlert(ctx, s.handlers[0].subject(), `\(expression_failed\).*expression`)
		s.expectAlert(ctx, s.source(), `\(different_bodies\).*another body`)
		for _, repair := range repairs {
			repair()
		}
	}
}

// hangOnOne checks that the handler stays failing during its retries.
func hangOnOne(ctx context.Context, s *scenario) func() {
	repair := handlerHangs.inject(ctx, s)
	s.send(ctx, 1, nil)
	var states []string
	for range 80 {
		var shown struct{ Health struct{ State string } }
		s.in.wait(ctx, 1)
		if s.in.call(ctx, http.MethodGet, "/handlers/"+s.handlers[0].name, nil, &shown) == nil {
			states = slices.Compact(append(states, shown.Health.State))
		}
	}
	if slices.Index(states, "failing") != len(states)-1 {
		s.violations = append(s.violations, fmt.Sprintf("the states are %v, want failing once and last", states))
	}
	return repair
}

// breakUpkeep breaks retention, the creation of partitions and the heartbeat's check. No message suffers yet.
func breakUpkeep(ctx context.Context, s *scenario) func() {
	const rights = " ON partition_expiry %[1]s " + role +
		"; %[2]s EXECUTE ON FUNCTION make_partition %[1]s PUBLIC, " + role
	end := s.stateWarning(judge.Subject{}, "background work fails")
	s.exec(ctx, fmt.Sprintf("REVOKE ALL"+rights, "FROM", "REVOKE"))
	s.in.oncall.unknownCheck.Store(true)
	s.restart(ctx) // the tasks are hourly
	return func() {
		for _, text := range []string{"not found", "task retention ", "task partitions "} {
			s.expectAlert(ctx, judge.Subject{}, text)
		}
		end()
		s.exec(ctx, fmt.Sprintf("GRANT ALL"+rights, "TO", "GRANT"))
		s.in.oncall.unknownCheck.Store(false)
		s.restart(ctx)
	}
}

// breakArchive adds an expired message, and puts a file in the place of the archive's folder.
func breakArchive(ctx context.Context, s *scenario) func() {
	s.send(ctx, 1, nil)
	s.exec(ctx, "SET ROLE "+role+`; SELECT make_partition('inbox_message', '2020-01-01');
		INSERT INTO inbox_message OVERRIDING SYSTEM VALUE
		SELECT (jsonb_populate_record(m, '{"id": 999999, "received_at": "2020-01-01T12:00Z"}')).* FROM inbox_message AS m`)
	folder := filepath.Join(s.in.dir, s.name)
	s.must(os.WriteFile(folder, nil, 0o600))
	end := s.stateWarning(judge.Subject{}, "the archive can't be written")
	s.restart(ctx, "--archive=file://"+folder)
	return func() {
		s.expectAlert(ctx, judge.Subject{}, "task retention .* archive inbox_message_20200101")
		end()
		s.restart(ctx)
	}
}

// breakAlerts checks that the heartbeat stops while a notice can't be delivered. A discard is announced at once.
func breakAlerts(ctx context.Context, s *scenario) func() {
	s.in.oncall.down.Store(true)
	prune(ctx, s)
	s.stated = nil // that alert can't be in time
	s.must(s.in.await(ctx, 120, func() error {
		if s.noFailedAttempts(ctx) == nil {
			return errors.New("no notice has failed")
		}
		return nil
	}))
	silent := s.in.now() + 95*time.Second
	return func() {
		pause(ctx, silent+65*time.Second-s.in.now())
		if _, beats, _ := s.in.oncall.received(nil); len(beats) == 0 || slices.Max(beats) > silent {
			s.violations = append(s.violations, fmt.Sprintf("the heartbeats are %v, want them to end by %s", beats, silent))
		}
		s.in.oncall.down.Store(false)
	}
}

// spooledOutage checks that the incident has the whole outage, although the instance was replaced in it.
func spooledOutage(ctx context.Context, s *scenario) func() {
	flag := "--spool=file://" + filepath.Join(s.in.dir, s.name)
	s.restart(ctx, flag)
	s.in.wait(ctx, 15) // for the copy of the sources
	end := s.state(judge.Trouble{What: "the database is down", Severity: judge.Critical})
	open := closeDatabase(ctx, s)
	began := time.Now()
	s.send(ctx, 10, nil)
	s.in.wait(ctx, 45)
	s.restart(ctx, flag)
	s.send(ctx, 10, nil)
	s.in.wait(ctx, 30)
	open()
	end()
	from := s.expectAlert(ctx, judge.Subject{}, `database was unavailable from (\S+) to .* 20 messages were spooled`)
	if at, err := time.Parse(time.RFC3339, from); err == nil && at.Sub(began).Abs() > 30*time.Second {
		s.violations = append(s.violations, fmt.Sprintf("the outage began at %s, but the alert says %s", began, from))
	}
	return func() {}
}
