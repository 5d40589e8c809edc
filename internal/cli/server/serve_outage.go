package server

import (
	"context"
	"errors"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/inboxd/inboxd/gateway"
	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/postgres"
)

const writableTimeout = 3 * time.Second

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

// runBeforePrepared runs an instance that starts during an outage or without its key file. It calls prepare until the
// database and the key are there, and stops if that fails although they are.
func runBeforePrepared(ctx context.Context, g *gateway.Gateway, url string, prepare func(context.Context) error) error {
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return g.Run(ctx) })
	group.Go(func() error {
		for periodic.Sleep(ctx, time.Second) {
			if !isWritable(ctx, url) {
				continue
			}
			if err := prepare(ctx); err == nil || !errors.Is(err, inbox.ErrNoSealingKey) && isWritable(ctx, url) {
				return err
			}
		}
		return nil
	})
	return group.Wait()
}
