//go:build system

package bursts_test

import (
	"path/filepath"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/feature/spool"
	"github.com/inboxd/inboxd/internal/lib/blob"
	"github.com/inboxd/inboxd/internal/lib/devpg"
	"github.com/inboxd/inboxd/internal/lib/seal"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// outageSite is a site with a PostgreSQL server that the test can kill.
type outageSite struct {
	site
	server *devpg.Cluster
	spool  string // the folder; "" for none
}

func startOutageSite(t *testing.T, withSpool bool, args ...string) outageSite {
	t.Helper()
	s := outageSite{server: pgtest.Cluster(t, nil)}
	if withSpool {
		s.spool = t.TempDir()
		args = append(args, "--spool", "file://"+s.spool)
	}
	s.site = startSite(t, rig.WorldAt(t, s.server.URL("")), args...)
	return s
}

// duringOutage kills PostgreSQL, calls do, and restarts PostgreSQL.
func (s outageSite) duringOutage(t *testing.T, do func()) {
	t.Helper()
	keys, err := seal.Parse(rig.SecretKeys)
	if err != nil {
		t.Fatal(err)
	}
	if s.spool != "" {
		sources := s.Count(t, `SELECT count(*) FROM source WHERE name <> 'inboxd'`)
		rig.Eventually(t, "the spool has a copy of the sources", func() bool {
			copied, err := spool.Files{Store: blob.Folder(s.spool), Keys: keys}.ReadSources(t.Context())
			return err == nil && len(copied.Sources) == sources
		})
	}
	if err := s.server.Kill(); err != nil {
		t.Fatal(err)
	}
	do()
	if err := s.server.Restart(t.Context()); err != nil {
		t.Fatal(err)
	}
	s.Pool.Reset()
}

func (s outageSite) spooledFiles(t *testing.T) int {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(s.spool, "requests", "*.spool"))
	if err != nil {
		t.Fatal(err)
	}
	return len(files)
}

func (s outageSite) awaitEmptySpool(t *testing.T) {
	t.Helper()
	rig.Eventually(t, "the spool is empty", func() bool { return s.spooledFiles(t) == 0 })
}
