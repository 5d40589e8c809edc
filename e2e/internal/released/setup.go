package released

import (
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// The files of each release's setup were written with these values.
const (
	setupHome     = "/home/ada"
	setupDatabase = "postgres://inboxd@127.0.0.1:29432/postgres"
	setupPublic   = "127.0.0.1:29080"
	setupAdmin    = "127.0.0.1:29081"
	setupApp      = "http://127.0.0.1:29000"
)

// moveBacklogs lets the stored hash of a handler's destination follow the app to its address in the test.
const moveBacklogs = `
UPDATE signed_backlog SET destination = sha256(format('"%s" "" ""', replace(h.url, $1, $2))::bytea)
FROM (SELECT id, substring(url FROM 'http.*') AS url FROM handler) AS h
WHERE h.id = handler_id AND destination = sha256(format('"%s" "" ""', h.url)::bytea)`

// ServeSetup starts a server from the files of a release's setup and its migrated database, and waits until the spool
// is taken in.
func ServeSetup(t *testing.T, files, url, app string) (*rig.World, *rig.Instance, rig.Developer) {
	t.Helper()
	w := rig.WorldAt(t, url)
	w.Exec(t, moveBacklogs, setupApp, app)
	w.Exec(t, `UPDATE handler SET url = replace(url, $1, $2)`, setupApp, app)
	database := w.Pool.Config().ConnConfig
	w.Exec(t, `UPDATE hold_alarm SET address = $1 WHERE address = '127.0.0.1:29432/postgres'`,
		fmt.Sprintf("%s:%d/%s", database.Host, database.Port, database.Database))
	w.CheckClean(t)

	addresses := rig.FreeAddresses(t, 2)
	i := &rig.Instance{Public: "http://" + addresses[0], Admin: "http://" + addresses[1], Token: w.Token}
	folder := t.TempDir()
	copySetup(t, files, folder, strings.NewReplacer(
		setupHome+"/.local/state/inboxd", folder+"/state", setupDatabase, url,
		setupPublic, addresses[0], setupAdmin, addresses[1], setupApp, app))
	ada := rig.Developer{Dir: folder, Env: rig.InboxdInPath(t, "INBOXD_CONFIG_DIR="+folder+"/config")}

	// The dump is restored at another address, so the spool's record of its owner must stop it.
	ada.Expect(t, 1, "inboxd setup --env-file state/env", "127.0.0.1:29432", "inboxd spool adopt")
	ada.Expect(t, 0, "inboxd spool adopt --env-file state/env")
	ada.Expect(t, 0, "inboxd setup --env-file state/env", "kept in", "!created in", "!written to", "!can't decrypt")
	startInBackground(t, ada, "inboxd serve --env-file state/env")
	rig.Eventually(t, "the instance is ready, and the spool is empty", func() bool {
		files, err := os.ReadDir(filepath.Join(folder, "state/spool/requests"))
		return err == nil && len(files) == 0 && i.Probe("/readyz") == http.StatusOK
	})
	for _, path := range []string{
		"/messages", "/deliveries", "/attempts", "/outcomes", "/quarantine", "/audit", "/sources", "/handlers", "/stats",
		"/system", "/findings", "/incidents", "/export",
	} {
		i.Call(t, http.MethodGet, path, nil, nil)
	}
	ada.Expect(t, 0, "inboxd handlers ping alerts")
	return w, i, ada
}

// copySetup copies the folder setupN, which belongs to schemaN.sql. In the settings and the profile, it replaces paths
// and addresses.
func copySetup(t *testing.T, from, to string, moved *strings.Replacer) {
	t.Helper()
	const spool = "state/spool/"
	files := readFiles(t, from)
	for name, content := range files {
		if !strings.HasPrefix(name, spool) {
			writePrivate(t, filepath.Join(to, name), []byte(moved.Replace(string(content))))
		}
	}
	dump := filepath.Join(filepath.Dir(from), "schema"+strings.TrimPrefix(filepath.Base(from), "setup")+".sql")
	CopySpool(t, filepath.Join(from, spool), filepath.Join(to, spool), dump, string(files["state/secret-keys"]))
}

// readFiles returns the files below a folder, by their paths in it.
func readFiles(t *testing.T, folder string) map[string][]byte {
	t.Helper()
	files := map[string][]byte{}
	err := fs.WalkDir(os.DirFS(folder), ".", func(path string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			files[path] = rig.ReadFile(t, filepath.Join(folder, path))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// writePrivate writes a file with the modes that inboxd gives it, which git doesn't keep.
func writePrivate(t *testing.T, path string, content []byte) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, content, 0o600); err != nil {
		t.Fatal(err)
	}
}

// startInBackground runs a command until the test ends.
func startInBackground(t *testing.T, d rig.Developer, line string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "sh", "-c", "exec "+line)
	cmd.Dir = d.Dir
	cmd.Env = d.Env
	cmd.Stderr = t.Output()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // the test's context has killed it
}
