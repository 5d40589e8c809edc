//go:build split

// Package split_test runs one source on several installations, with real HAProxy and the files of deploy/haproxy.
package split_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/lib/devpg"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

const (
	secret    = "shpss_4f1c9a7e52d84b06a3e1"
	pathToken = "the-path-token-of-the-tests"
)

func TestMain(m *testing.M) {
	_ = os.Setenv("SHOPIFY_SECRET", secret)
	_ = os.Setenv("SHOPIFY_PATH_TOKEN", pathToken)
	rig.Main(m)
}

// shipped returns a file of deploy/haproxy, with pairs of old and new texts replaced.
func shipped(t testing.TB, name string, pairs ...string) string {
	t.Helper()
	text := string(rig.ReadFile(t, "../../deploy/haproxy/"+name))
	for i := 0; i < len(pairs); i += 2 {
		if !strings.Contains(text, pairs[i]) {
			t.Fatalf("%s lacks %q", name, pairs[i])
		}
	}
	return strings.NewReplacer(pairs...).Replace(text)
}

func writeFile(t testing.TB, dir, name, text string) (path string) {
	t.Helper()
	path = filepath.Join(dir, name)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// installation is one instance with its own PostgreSQL server and spool.
type installation struct {
	*rig.World
	name          string
	public, admin string
	envFile       string
	database      *devpg.Cluster
	process       *rig.Process
}

// nameOf returns the name of the nth installation: a, b and so on.
func nameOf(n int) string { return string(rune('a' + n)) }

// startInstallations starts installations behind HAProxy. Their files are in the proxy's folder, where the guide has
// them in the home folder.
func startInstallations(t testing.TB, count int, buckets, appURL string) (*proxy, []*installation) {
	t.Helper()
	p := newProxy(t, buckets)
	applied := writeFile(t, p.dir, "inboxd.yaml", shipped(t, "inboxd.yaml", "http://127.0.0.1:9000", appURL))
	var all []*installation
	for n := range count {
		i := &installation{
			name: nameOf(n), public: p.servers[n], admin: rig.FreeAddresses(t, 1)[0], database: pgtest.Cluster(t, nil),
		}
		i.World = rig.WorldAt(t, i.database.URL(""))
		dir := filepath.Join(p.dir, "inboxd-"+i.name)
		i.envFile = writeFile(t, dir, "env", strings.Join([]string{
			"INBOXD_INSTALLATION_NAME=" + i.name, "INBOXD_SPOOL=file://" + dir + "/spool",
			"INBOXD_SECRET_KEYS=" + rig.SecretKeys, "INBOXD_APPLY=" + applied,
		}, "\n"))
		i.start(t)
		all = append(all, i)
	}
	p.start(t)
	return p, all
}

func (i *installation) start(t testing.TB) {
	t.Helper()
	i.process = i.StartProcess(t, i.public, i.admin, "--env-file", i.envFile)
}

// stored returns the number of Shopify's events in the database.
func (i *installation) stored(t testing.TB) int {
	t.Helper()
	return i.Count(t, `SELECT count(*) FROM inbox_message WHERE message_type = $1`, topic)
}

func (i *installation) killDatabase(t *testing.T) (restart func()) {
	t.Helper()
	if err := i.database.Kill(); err != nil {
		t.Fatal(err)
	}
	return func() {
		if err := i.database.Restart(t.Context()); err != nil {
			t.Fatal(err)
		}
		i.Pool.Reset()
	}
}
