package gateway

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"reflect"
	"slices"
	"sync/atomic"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/feature/spool"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/blob"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/lib/startgate"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

const defaultSpoolSize = 10 << 30

// checkSpool validates the settings of the spool.
func (f *Settings) checkSpool() error {
	if f.Spool == "" {
		return nil
	}
	_, errSize := f.spoolMaxBytes()
	_, err := blob.Open(f.Spool)
	switch {
	case err != nil:
		err = fmt.Errorf("--spool: %w", err)
	case !f.hasKeys():
		err = errors.New("--spool needs --secret-keys, because its files are encrypted; `inboxd secrets key` generates one")
	}
	return errors.Join(err, errSize)
}

func (f *Settings) spoolMaxBytes() (int64, error) {
	if f.SpoolMaxSize == "" {
		return defaultSpoolSize, nil
	}
	size, err := humanize.ParseBytes(f.SpoolMaxSize)
	if err != nil || size == 0 || size > 1<<60 {
		return 0, fmt.Errorf("--spool-max-size: %q is not a size such as 500MB or 10GiB", f.SpoolMaxSize)
	}
	return int64(size), nil
}

// openSpool creates the spool, which ingest runs. Its probe has a connection of its own.
func (g *Gateway) openSpool(ctx context.Context) error {
	settings := &g.cfg.Settings
	if settings.Spool == "" || !g.hasRole("ingest") {
		return nil
	}
	store, errStore := blob.Open(settings.Spool)
	keys, errKeys := settings.keys()
	size, errSize := settings.spoolMaxBytes()
	probed, errConnect := g.connect(ctx, 1)
	if err := errors.Join(errStore, errKeys, errSize, errConnect); err != nil {
		return err
	}
	files := spool.Files{Store: store, Keys: keys}
	g.spool = spool.New(spool.Config{
		Files: files, MaxBytes: size,
		Database: gatedSpoolDB{&spool.DB{Watched: probed, Shared: g.db, URL: g.cfg.DatabaseURL}, g.gate},
		// Without its key, the instance would set all files aside as unreadable, and they would lose their order.
		Unable: func() error { return errors.Join(settings.keyFileError(), g.reporter.Unable()) },
		Owner:  g.owner, Registerer: g.registry, Logger: g.cfg.Log,
		IsHeldCopy: func(ctx context.Context) (bool, error) {
			mark, err := g.checkHold(ctx)
			return mark.HeldBy != "", err
		},
		Checked: func(began time.Time, err, unfit error) {
			g.spoolPassed.Store(err == nil)
			g.reporter.Note(health.TaskSpoolWrite, began, err)
			g.reporter.Note(health.TaskSpoolOrder, began, unfit)
		},
	})
	g.sourcesCopy = &sourcesCopy{gatedSnapshots: g.gatedSnapshots(), gateway: g, files: files}
	g.tasks = append(g.tasks,
		periodic.Task{Name: "spool_sources", Every: copyCheckEvery, Timeout: copyTimeout, Do: g.sourcesCopy.update})
	if folder, ok := store.(blob.Folder); ok {
		measure := func(context.Context) error {
			free, used, err := folder.Space()
			if err == nil {
				g.reporter.Note(health.SpoolSpaceLow, time.Now(), health.SpoolSpace(folder.String(), free, used, size))
			}
			return err
		}
		g.tasks = append(g.tasks, periodic.Task{Name: "spool_space", Every: spaceEvery, Do: measure})
	}
	return nil
}

// canSpool reports whether the instance can accept requests without the database.
func (g *Gateway) canSpool() bool {
	return g.spool != nil && g.spool.Unusable() == nil && g.sourcesCopy.Current().Version != 0 &&
		g.cfg.Settings.keyFileError() == nil
}

const (
	copyCheckEvery = 500 * time.Millisecond
	copyRenewal    = 10 * time.Minute // an unchanged copy is written again, in case it was deleted
	spoolsEvery    = 5 * time.Second
	spaceEvery     = 15 * time.Second
	copyTimeout    = 30 * time.Second
	followEvery    = time.Second
	followTimeout  = 3 * time.Second
)

// sourcesCopy keeps the spool's copy of the sources current. It offers that copy to ingest until the instance has read
// the sources from the database.
type sourcesCopy struct {
	gatedSnapshots
	gateway *Gateway
	files   spool.Files

	read atomic.Pointer[inbox.Snapshot] // nil unless the instance has started without using the database

	written   int64 // the version of the last copy that this instance has written
	writtenAt time.Time

	followed   []*inbox.Source // see follow
	followedAt time.Time
}

func (c *sourcesCopy) Current() *inbox.Snapshot {
	current := c.gatedSnapshots.Current()
	if current.Version != 0 {
		return current
	}
	if copied := c.read.Load(); copied != nil {
		return copied
	}
	return current
}

func (c *sourcesCopy) update(ctx context.Context) error {
	if c.gateway.gate.Closed() && time.Since(c.followedAt) >= followEvery {
		c.follow(ctx)
	}
	g := c.gateway
	version := c.Current().Version
	switch {
	case version == 0:
		return c.load(ctx)
	case !g.spool.Owned():
		c.written = 0 // the copy is another database's
		return periodic.ErrSkipped
	case version == spool.CopyVersion || g.spool.DatabaseDown():
		return periodic.ErrSkipped
	case version != c.written || time.Since(c.writtenAt) > copyRenewal:
		began := time.Now()
		err := c.write(ctx)
		g.reporter.Note(health.TaskSpoolCopy, began, err)
		if err != nil {
			return err
		}
		c.written = version
		c.writtenAt = began
	}
	return nil
}

func (c *sourcesCopy) write(ctx context.Context) error {
	// Other instances couldn't read what an instance with the wrong keys writes.
	if err := c.gateway.reporter.Unable(); err != nil {
		return err
	}
	sources, err := c.gateway.db.Sources(ctx)
	if err != nil {
		return err
	}
	return c.files.WriteSources(ctx, spool.Sources{At: c.Now(), Sources: sources})
}

func (c *sourcesCopy) load(ctx context.Context) error {
	copied, err := c.files.ReadSources(ctx)
	if errors.Is(err, fs.ErrNotExist) {
		err = errors.New("the spool has no copy of the sources yet")
	}
	if err != nil {
		return fmt.Errorf("requests can't be spooled, because the sources are unknown: %w", err)
	}
	if c.read.CompareAndSwap(nil, c.snapshotOf(copied.Sources)) {
		c.gateway.cfg.Log.Info().Time("copied_at", copied.At).Int("sources", len(copied.Sources)).
			Msg("requests are verified with the spool's copy of the sources")
	}
	return nil
}

// follow reads the sources from the database while the gate is closed. Unlike in an outage, operators can change them
// through other instances, and a new spool has no copy. If the database can't be read, the last sources stay.
func (c *sourcesCopy) follow(ctx context.Context) {
	ctx, cancel := context.WithTimeout(startgate.WithPass(ctx), followTimeout)
	defer cancel()
	sources, err := c.gateway.db.Sources(ctx)
	c.followedAt = time.Now()
	if err == nil && len(sources) > 0 && !reflect.DeepEqual(sources, c.followed) {
		c.followed = sources
		c.read.Store(c.snapshotOf(sources))
	}
}

func (c *sourcesCopy) snapshotOf(sources []*inbox.Source) *inbox.Snapshot {
	snapshot := &inbox.Snapshot{Version: spool.CopyVersion}
	for _, s := range sources {
		snapshot.Sources = append(snapshot.Sources, c.gateway.db.ResolveSource(s))
	}
	return snapshot
}

// checkSpools reports, while this instance is the leader, the spools that aren't being emptied. It also runs without
// --spool, so that a spool isn't forgotten when the instances that used it are gone.
func (g *Gateway) checkSpools(ctx context.Context) (time.Duration, error) {
	spools, err := health.SpoolReports(ctx, g.leaderDB.Pool())
	if err != nil {
		return spoolsEvery, err
	}
	var stuck, held []error
	for i := range spools {
		stuck = append(stuck, health.SpoolStuck(&spools[i], g.snapshots.Now()))
		held = append(held, health.SpoolHeld(&spools[i]), health.SpoolUnwatched(&spools[i], g.snapshots.Now()))
	}
	g.reporter.Note(health.TaskSpoolEmpty, time.Now(), errors.Join(stuck...))
	g.reporter.Note(health.TaskSpoolHeld, time.Now(), errors.Join(held...))
	if len(spools) == 0 && g.spool == nil {
		return time.Minute, nil
	}
	return spoolsEvery, nil
}

// hasOldSpooled implements gapcheck.Config.Spooled. A check ends 15 minutes ago. An outage ends a leader's term, so a
// new leader first waits until the instances have reported their spools.
func (g *Gateway) hasOldSpooled(ctx context.Context, led time.Duration) (bool, error) {
	const reportedAfter, old = 30 * time.Second, 10 * time.Minute
	if g.cfg.Settings.Spool != "" && led < reportedAfter {
		return true, nil
	}
	spools, err := health.SpoolReports(ctx, g.adminDB.Pool())
	now := g.snapshots.Now()
	return slices.ContainsFunc(spools, func(s tally.Spool) bool {
		return s.Age(now) > old && health.SpoolInUse(&s, now)
	}), err
}
