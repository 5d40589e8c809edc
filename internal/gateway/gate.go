package gateway

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/feature/spool"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/lib/startgate"
	"github.com/inboxd/inboxd/internal/part/postgres"
)

// This file lets an instance answer requests while its gate is closed, because --migrate or --apply hasn't ended.

const (
	// gateCheckTimeout limits the checks before the first answer. Requests have already waited for the migration.
	gateCheckTimeout = time.Second
	firstCopyTimeout = 3 * time.Second // without the copy, the waiting requests would get 503

	othersEvery   = time.Second
	othersTimeout = 3 * time.Second

	leadingTimeout = 3 * time.Second // an instance tries the lease each second
)

// beginBehindGate prepares the answers that need no database, and leaves the rest of the start until the gate opens.
func (g *Gateway) beginBehindGate(ctx context.Context) {
	g.starting.Store(true)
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
	checks.Go(func() { g.sourcesCopy.follow(checking) })
	loading, cancel := context.WithTimeout(ctx, firstCopyTimeout)
	defer cancel()
	_ = g.sourcesCopy.load(loading) // its task tries again, and logs the failure
	checks.Wait()
}

// finishStart reads the database when the gate opens.
func (g *Gateway) finishStart(ctx context.Context) error {
	defer g.starting.Store(false)
	stop := periodic.Start(startgate.WithPass(ctx), zerolog.Nop(), periodic.Task{
		Name: "other_instances", Every: othersEvery, Timeout: othersTimeout, Do: g.watchOthers,
	})
	opened := g.gate.Await(ctx)
	stop()
	if !opened {
		return nil
	}
	wasAlone := !g.otherReceives.Swap(false)
	if g.reporter != nil { // otherwise the alarm could go out as soon as it knows its handlers, for a failure that is over
		g.reporter.Note(health.TaskDatabase, time.Now(), nil)
		g.reporter.Note(health.TaskReport, time.Now(), nil)
	}
	g.cfg.Log.Info().Msg("this instance now uses the database")
	if err := g.readDatabase(ctx); err != nil {
		return err
	}
	if wasAlone && g.leading != nil {
		g.awaitLeading(ctx)
	}
	return nil
}

// awaitLeading gives the instance time to take the leader's lease. A doctor that has waited for the start would
// otherwise report that nothing is delivered.
func (g *Gateway) awaitLeading(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, leadingTimeout)
	defer cancel()
	for !g.leading() {
		if !periodic.Sleep(ctx, startPoll) {
			return
		}
	}
}

// watchOthers notes whether another instance is storing webhooks. This one then isn't ready despite its spool.
// Otherwise a rolling update would replace all instances that deliver with instances that wait.
func (g *Gateway) watchOthers(ctx context.Context) error {
	if g.incidents == nil {
		return periodic.ErrSkipped
	}
	receives, _ := g.incidents.AnyReceives(ctx) // none does if the database can't be asked
	g.otherReceives.Store(receives)
	return nil
}

var errWaited = errors.New("it was waiting for --migrate or --apply")

// gateCheck is the readiness check of the database while the gate is closed.
type gateCheck struct {
	gate          *startgate.Gate
	otherReceives *atomic.Bool
	since         time.Time // from when only the gate has kept the instance from the database
}

// run returns why the instance can't use the database, and the result to report. The wait is reported as an outage,
// unless another instance does the work. It must not hide the cause of a real outage that has just ended.
func (c *gateCheck) run(ctx context.Context, db *postgres.DB) (why, reported error) {
	if err := db.Writable(startgate.WithPass(ctx)); err != nil {
		c.since = time.Time{}
		return err, err
	}
	if c.since.IsZero() {
		c.since = time.Now()
	}
	switch {
	case c.otherReceives.Load():
		return startgate.ErrClosed, nil
	case time.Since(c.since) < readyInterval:
		return startgate.ErrClosed, periodic.ErrSkipped
	}
	return startgate.ErrClosed, errWaited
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
