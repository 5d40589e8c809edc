package server

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/rs/zerolog"
	"golang.org/x/sync/errgroup"

	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/lib/startgate"
	"github.com/inboxd/inboxd/internal/part/postgres"
)

const (
	// stepPatience is how long webhooks wait for the migration, and then for --apply, before they go to the spool.
	stepPatience    = 3 * time.Second
	writableTimeout = 3 * time.Second
)

// start does the work of --migrate and --apply, and runs the instance. If that work can't end soon, an instance with a
// spool already runs meanwhile, behind its closed gate.
type start struct {
	cmd     *ServeCommand
	gateway *gateway.Gateway
	gate    *startgate.Gate
	apply   func(context.Context) error // nil without --apply
	log     zerolog.Logger

	serve    func() // lets the instance run; further calls do nothing
	migrated bool
	isEmpty  bool // the database had no tables
}

// run returns when the instance has stopped, or the migration or the file has failed.
func (s *start) run(ctx context.Context) error {
	if !s.cmd.MigrateFirst && s.apply == nil {
		s.gate.Open()
		return s.gateway.Run(ctx)
	}
	serving := make(chan struct{})
	s.serve = sync.OnceFunc(func() { close(serving) })
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return s.prepare(startgate.WithPass(ctx)) })
	group.Go(func() error {
		select {
		case <-serving:
			return s.gateway.Run(ctx)
		case <-ctx.Done():
			return nil
		}
	})
	return group.Wait()
}

// prepare repeats the steps while the key file is missing, or while the database is down and the spool makes up for it.
func (s *start) prepare(ctx context.Context) error {
	mayWait := s.cmd.Spool != ""
	mustWait := func() bool { return mayWait && !isWritable(ctx, s.cmd.DatabaseURL) }
	if mustWait() {
		if !s.awaitDatabase(ctx) {
			return nil
		}
	}

	for {
		err := s.runSteps(ctx)
		if ctx.Err() != nil {
			return err
		}
		if err == nil {
			s.openGate()
			return nil
		}

		var tryAgain bool
		switch {
		case errors.Is(err, inbox.ErrNoSealingKey):
			mayWait = true // the instance runs from now on, so an outage must not end it
			tryAgain = s.awaitKeyFile(ctx)
		case mustWait():
			tryAgain = s.awaitDatabase(ctx)
		default:
			return err
		}
		if !tryAgain {
			return nil
		}
	}
}

func (s *start) openGate() {
	s.gate.Open()
	s.serve()
}

// runSteps migrates the database, unless that is done, and applies the file.
func (s *start) runSteps(ctx context.Context) error {
	if s.cmd.MigrateFirst && !s.migrated {
		if err := s.migrate(ctx); err != nil {
			return err
		}
		s.migrated = true
	}
	if s.apply == nil {
		return nil
	}
	if !s.isEmpty {
		stop := s.serveIfSlow()
		defer stop()
	}
	return s.apply(ctx)
}

// serveIfSlow lets the instance run after stepPatience, unless stop is called first, which then returns true. An
// instance that can't spool keeps its requests waiting instead, because some providers never resend after a 503.
func (s *start) serveIfSlow() (stop func() bool) {
	canSpool := s.cmd.Spool != "" && slices.Contains(s.cmd.Roles, "ingest")
	if !canSpool {
		return func() bool { return true }
	}
	return time.AfterFunc(stepPatience, s.serve).Stop
}

func (s *start) migrate(ctx context.Context) error {
	stop := s.serveIfSlow()
	defer stop()
	return upgrade{
		url: s.cmd.DatabaseURL, say: func(wait string) { s.log.Warn().Msg(wait) },
		// An empty database has no source whose webhooks could be accepted. Its migrations often take some seconds, and a
		// script that sets it up expects its first request to wait for them.
		isEmpty: func() { s.isEmpty = stop() },
	}.run(ctx)
}

// awaitDatabase runs the instance during an outage. It returns false if ctx is done before the outage ends.
func (s *start) awaitDatabase(ctx context.Context) bool {
	if s.gate.Closed() {
		s.log.Warn().Msg("the database can't be used, so --migrate and --apply wait while requests go to the spool")
	}
	s.serve()
	return awaitWritable(ctx, s.cmd.DatabaseURL)
}

// awaitKeyFile runs the instance, and waits until the steps are worth another try. It returns false if ctx is done.
//
// Only an operator can supply the file. The API tells them how, and sources without the key keep working.
func (s *start) awaitKeyFile(ctx context.Context) bool {
	if s.gate.Closed() {
		s.log.Warn().Msg("--apply waits for the key file")
	}
	s.openGate()
	return awaitWritable(ctx, s.cmd.DatabaseURL)
}

// awaitWritable checks the database after each second. It returns false if ctx is done.
func awaitWritable(ctx context.Context, url string) bool {
	for periodic.Sleep(ctx, time.Second) {
		if isWritable(ctx, url) {
			return true
		}
	}
	return false
}

// isWritable reports whether the database is reachable and not read-only. It need not be migrated.
func isWritable(ctx context.Context, url string) bool {
	ctx, cancel := context.WithTimeout(ctx, writableTimeout)
	defer cancel()
	db, err := postgres.Open(ctx, url, 1)
	if err != nil {
		return false
	}
	defer db.Close()
	return db.Writable(ctx) == nil
}
