package gateway

import (
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/lib/startgate"
	"github.com/inboxd/inboxd/internal/spool"
	"github.com/inboxd/inboxd/postgres"
)

// This file lets an instance answer requests while its gate is closed, because --migrate or --apply hasn't ended.

const (
	// gateCheckTimeout limits the checks before the first answer. Requests have already waited for the migration.
	gateCheckTimeout = time.Second
	firstCopyTimeout = 3 * time.Second // without the copy, the waiting requests would get 503

	othersEvery   = time.Second
	othersTimeout = 3 * time.Second
)

// beginBehindGate prepares the answers that need no database, and leaves the rest of the start until the gate opens.
func (g *Gateway) beginBehindGate(ctx context.Context) {
	g.components = append(g.components, g.finishStart)
	if g.spool == nil {
		g.cfg.Log.Warn().Msg("requests get 503 until --migrate and --apply have ended")
		return
	}
	g.spool.DatabaseFailed() // before its first probe does
	checking, cancel := context.WithTimeout(startgate.WithPass(ctx), gateCheckTimeout)
	defer cancel()
	var checks sync.WaitGroup
	checks.Go(func() { _ = g.spool.CheckOwner(checking, 0) }) // as in firstRefresh
	checks.Go(func() { _ = g.watchOthers(checking) })
	loading, cancel := context.WithTimeout(ctx, firstCopyTimeout)
	defer cancel()
	_ = g.sourcesCopy.load(loading) // its task tries again, and logs the failure
	checks.Wait()
}

// finishStart reads the database when the gate opens.
func (g *Gateway) finishStart(ctx context.Context) error {
	stop := periodic.Start(startgate.WithPass(ctx), zerolog.Nop(), periodic.Task{
		Name: "other_instances", Every: othersEvery, Timeout: othersTimeout, Do: g.watchOthers,
	})
	opened := g.gate.Await(ctx)
	if stop(); !opened {
		return nil
	}
	g.otherReceives.Store(false)
	g.cfg.Log.Info().Msg("this instance now uses the database")
	return g.readDatabase(ctx)
}

// watchOthers notes whether another instance is storing webhooks. This one then isn't ready despite its spool.
// Otherwise a rolling update would replace all instances that deliver with instances that wait.
func (g *Gateway) watchOthers(ctx context.Context) error {
	if g.spool == nil {
		return periodic.ErrSkipped
	}
	receives, _ := g.incidents.AnyReceives(ctx) // none does if the database can't be asked
	g.otherReceives.Store(receives)
	return nil
}

// gatedSnapshots has no sources while the gate is closed. --apply reads the sources before it changes them, and a
// source that it is about to create must not get 404.
type gatedSnapshots struct {
	*postgres.Snapshots
	gate *startgate.Gate
}

func (g *Gateway) gatedSnapshots() gatedSnapshots { return gatedSnapshots{g.snapshots, g.gate} }

var noSources = &inbox.Snapshot{}

func (s gatedSnapshots) Current() *inbox.Snapshot {
	if s.gate.Closed() {
		return noSources
	}
	return s.Snapshots.Current()
}

// gatedSpoolDB keeps announcing that the spool is in use while the gate is closed. The instances that share it then
// look into it before they store an ordered request.
type gatedSpoolDB struct {
	spool.Database
	gate *startgate.Gate
}

func (db gatedSpoolDB) Probe(ctx context.Context, used bool) (inUse bool, err error) {
	if !db.gate.Closed() {
		return db.Database.Probe(ctx, used)
	}
	_, err = db.Database.Probe(startgate.WithPass(ctx), true)
	return true, cmp.Or(err, startgate.ErrClosed)
}
