package pgtest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/lib/devpg"
)

// settings apply to every test server. The data is disposable, so nothing waits for the disk. synchronous_commit stays
// on, because commits must survive a killed server, though not a crashed machine.
var settings = map[string]string{
	"autovacuum":       "off", // it would visit hundreds of databases that exist for only seconds
	"fsync":            "off",
	"full_page_writes": "off",
	"jit":              "off", // for the tests' own queries too
	"max_connections":  "300",
	"shared_buffers":   "64MB",

	"shared_preload_libraries": "plpgsql", // or each of thousands of connections would load it
	"wal_init_zero":            "off",
}

// sharedServer returns the URL of the server that all test processes of this run share. It starts the server if
// needed.
func sharedServer(ctx context.Context) (string, error) {
	f, err := runFolder()
	if err != nil {
		return "", err
	}
	unlock, err := f.lock("shared")
	if err != nil {
		return "", err
	}
	defer unlock()
	urlFile := filepath.Join(f.dir, "url")
	if text, err := os.ReadFile(urlFile); err == nil && answers(ctx, string(text)) {
		return string(text), nil
	}
	dir := filepath.Join(f.dir, "shared")
	if err := devpg.Remove(ctx, dir); err != nil {
		return "", err
	}
	shared := maps.Clone(settings)
	shared["max_connections"] = "600"
	shared["max_locks_per_transaction"] = "128" // lets a source keep its messages forever
	// Don't stop it here. It outlives this process, and the supervisor stops it when the run ends.
	c, err := devpg.Start(ctx, devpg.Options{Dir: dir, Settings: shared, Database: "postgres"})
	if err != nil {
		return "", err
	}
	if err := os.WriteFile(urlFile, []byte(c.URL("")), 0o600); err != nil {
		return "", fmt.Errorf("record the test server: %w", errors.Join(err, c.Stop(ctx)))
	}
	return c.URL(""), nil
}

// answers reports whether a server accepts connections at url.
func answers(ctx context.Context, url string) bool {
	conn, err := pgx.Connect(ctx, url)
	return err == nil && conn.Close(ctx) == nil
}

// ownCluster starts a dedicated server on a copy of the run's migrated cluster.
func ownCluster(ctx context.Context, own map[string]string) (*devpg.Cluster, error) {
	f, err := runFolder()
	if err != nil {
		return nil, err
	}
	pristine, err := pristineCluster(ctx, f)
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp(f.dir, "own-")
	if err != nil {
		return nil, fmt.Errorf("create the server's folder: %w", err)
	}
	set := maps.Clone(settings)
	maps.Copy(set, own)
	return devpg.Start(ctx, devpg.Options{Dir: dir, Settings: set, From: pristine})
}

// standbyOf starts a dedicated server on a copy of the primary, which is stopped during the copy.
func standbyOf(ctx context.Context, primary *devpg.Cluster) (*devpg.Cluster, error) {
	if err := primary.Stop(ctx); err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp(filepath.Dir(primary.Dir()), "own-")
	if err != nil {
		return nil, fmt.Errorf("create the standby's folder: %w", err)
	}
	c, err := devpg.Start(ctx, devpg.Options{Dir: dir, Settings: settings, From: primary.Dir(), Primary: primary.URL("")})
	if err != nil {
		return nil, err
	}
	if err := primary.Restart(ctx); err != nil {
		return nil, errors.Join(err, c.Stop(ctx))
	}
	return c, nil
}

// pristineCluster returns the folder of a stopped cluster whose default database is migrated. It is created once per
// run, because copying it is much faster.
func pristineCluster(ctx context.Context, f folder) (string, error) {
	unlock, err := f.lock("pristine")
	if err != nil {
		return "", err
	}
	defer unlock()
	dir := filepath.Join(f.dir, "pristine")
	finished := filepath.Join(f.dir, "pristine.finished")
	if _, err := os.Stat(finished); err == nil {
		return dir, nil
	}
	if err := devpg.Remove(ctx, dir); err != nil {
		return "", err
	}
	c, err := devpg.Start(ctx, devpg.Options{Dir: dir, Settings: settings})
	if err != nil {
		return "", err
	}
	err = migrate(ctx, c.URL(""))
	if err := errors.Join(err, c.Stop(ctx)); err != nil {
		return "", err
	}
	if err := os.WriteFile(finished, nil, 0o600); err != nil {
		return "", fmt.Errorf("record the migrated cluster: %w", err)
	}
	return dir, nil
}
