package devpg

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/lib/shell"
)

// fakePrograms creates a bin folder whose postgres reports the given version.
func fakePrograms(t *testing.T, bin, version string) {
	t.Helper()
	if err := os.MkdirAll(bin, 0o755); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"initdb", "postgres"} {
		script := fmt.Sprintf("#!/bin/sh\necho '%s (PostgreSQL) %s'\n", name, version)
		if err := os.WriteFile(filepath.Join(bin, name), []byte(script), 0o755); err != nil {
			t.Fatal(err)
		}
	}
}

// lookIn simulates a PATH with one folder.
func lookIn(dir string) func(string) (string, error) {
	return func(program string) (string, error) {
		path := filepath.Join(dir, program)
		_, err := os.Stat(path)
		return path, err
	}
}

// Not parallel: a program can't be executed while a process that another test forked still has it open for writing.
func TestFindOrder(t *testing.T) {
	root := t.TempDir()
	for dir, version := range map[string]string{
		"lib/9": "9.6.24", "lib/15": "15.18 (Debian 15.18-0+deb12u1)", "lib/17": "17.5", "lib/16": "16.9",
		"lib/20": "20devel", "brew/postgresql@14": "14.2", "path": "15.1", "config": "18.0",
	} {
		fakePrograms(t, filepath.Join(root, dir, "bin"), version)
	}
	if err := os.MkdirAll(filepath.Join(root, "lib/99/bin"), 0o755); err != nil { // the client's programs alone
		t.Fatal(err)
	}
	pgConfig := "#!/bin/sh\necho " + shell.Quote(filepath.Join(root, "config/bin")) + "\n"
	if err := os.WriteFile(filepath.Join(root, "path/bin/pg_config"), []byte(pgConfig), 0o755); err != nil {
		t.Fatal(err)
	}
	p := places{
		lookPath: lookIn(filepath.Join(root, "path/bin")),
		globs:    []string{filepath.Join(root, "lib/*/bin"), filepath.Join(root, "brew/*/bin")},
	}
	all, err := p.find(t.Context())
	if err != nil {
		t.Fatalf("find = %v", err)
	}
	var got []string
	for _, b := range all {
		rel, _ := filepath.Rel(root, b.Dir)
		got = append(got, fmt.Sprintf("%s=%d", filepath.Dir(rel), b.Major))
	}
	want := "path=15 config=18 lib/20=20 lib/17=17 lib/16=16 lib/15=15 brew/postgresql@14=14"
	if strings.Join(got, " ") != want {
		t.Errorf("find = %s, want %s", strings.Join(got, " "), want)
	}
}

func TestFind(t *testing.T) {
	t.Parallel()
	b, err := Find(t.Context())
	if err != nil {
		t.Fatalf("Find = %v", err)
	}
	if b.Major < oldest {
		t.Errorf("Find = %+v, want a version of at least %d", b, oldest)
	}
}

// nowhere returns places without PostgreSQL.
func nowhere(t *testing.T) places {
	return places{lookPath: lookIn(t.TempDir())}
}

func TestEnsureURL(t *testing.T) {
	t.Parallel()
	url, stop, err := Ensure(t.Context(), Options{URL: "postgres://mine/db"})
	if err != nil || url != "postgres://mine/db" {
		t.Fatalf("Ensure = %q, %v, want the URL that was given", url, err)
	}
	if err := stop(t.Context()); err != nil {
		t.Errorf("stop = %v", err)
	}
}

func TestEnsureLocal(t *testing.T) {
	t.Parallel()
	dir := testDir(t)
	url, stop, err := Ensure(t.Context(), Options{Dir: dir, Settings: throwaway})
	if err != nil {
		t.Fatalf("Ensure = %v", err)
	}
	if got := mustQuery(t, url, "SELECT current_database()"); got != "inboxd" {
		t.Errorf("current_database = %s, want inboxd", got)
	}
	pid := serverPid(dir)
	if err := stop(t.Context()); err != nil {
		t.Errorf("stop = %v", err)
	}
	if alive(pid) {
		t.Error("the server is alive")
	}
}

func TestClosedParent(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root starts the server as another user")
	}
	home := testDir(t)
	if err := os.Mkdir(home, 0o700); err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(home, "project", ".inboxd", "postgres")
	_, err := Start(t.Context(), Options{Dir: dir})
	closed, ok := errors.AsType[*UnreachableError](err)
	if !ok || closed.Parent != home {
		t.Fatalf("Start = %v, want that %s is closed", err, home)
	}
	if _, err := os.Stat(dir); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the folder was made all the same: %v", err)
	}

	old := rootData
	rootData = testDir(t)
	defer func() { rootData = old }()
	var said []string
	url, stop, err := Ensure(t.Context(), Options{
		Dir: dir, Settings: throwaway, Log: func(line string) { said = append(said, line) },
	})
	if err != nil {
		t.Fatalf("Ensure = %v", err)
	}
	defer func() { _ = stop(context.Background()) }()
	mustQuery(t, url, "SELECT 1")
	if text := strings.Join(said, "\n"); !strings.Contains(text, home) || !strings.Contains(text, rootData) {
		t.Errorf("Log was told %q, want it to name %s and %s", text, home, rootData)
	}
}
