package pgtest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
)

func connect(t *testing.T, url string) *pgx.Conn {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), url)
	if err != nil {
		t.Fatalf("Connect = %v", err)
	}
	t.Cleanup(func() { _ = conn.Close(context.Background()) })
	return conn
}

// value returns the query's single value.
func value[T any](t *testing.T, url, query string, args ...any) T {
	t.Helper()
	var got T
	if err := connect(t, url).QueryRow(t.Context(), query, args...).Scan(&got); err != nil {
		t.Fatalf("%s: %v", query, err)
	}
	return got
}

const countSources = `SELECT count(*) FROM source`

const insertSource = `INSERT INTO source (name, provider) VALUES ('shop', 'stripe')`

func TestNewIsolatesTests(t *testing.T) {
	t.Parallel()
	var wg sync.WaitGroup
	dbs := make([]*DB, 8)
	for i := range dbs {
		wg.Go(func() {
			dbs[i] = New(t)
			if _, err := connect(t, dbs[i].URL).Exec(t.Context(), insertSource); err != nil {
				t.Errorf("insert into database %d: %v", i, err)
			}
		})
	}
	wg.Wait()
	for i, db := range append(dbs, New(t)) {
		want := int64(1)
		if i == len(dbs) {
			want = 0 // writes by tests never reach the template
		}
		if got := value[int64](t, db.URL, countSources); got != want {
			t.Errorf("database %d has %d sources, want %d", i, got, want)
		}
		if got := value[string](t, db.URL, `SELECT current_database()`); got != db.Name {
			t.Errorf("current_database = %s, want %s", got, db.Name)
		}
	}
}

func TestNewHasPartitionsForThePastDay(t *testing.T) {
	t.Parallel()
	url := New(t).URL
	for _, table := range []string{"inbox_message", "outcome", "attempt"} {
		if value[bool](t, url, `SELECT make_partition($1, (now() AT TIME ZONE 'UTC')::date - 1)`, table) {
			t.Errorf("%s had no partition for yesterday", table)
		}
	}
}

func TestNewDropsItsDatabase(t *testing.T) {
	t.Parallel()
	var db *DB
	var open *pgx.Conn
	t.Run("user", func(t *testing.T) {
		db = New(t)
		var err error
		if open, err = pgx.Connect(t.Context(), db.URL); err != nil {
			t.Fatal(err)
		}
	})
	if t.Failed() {
		return
	}
	if err := open.Ping(t.Context()); err == nil {
		t.Error("a connection outlives its database")
	}
	s, err := server()
	if err != nil {
		t.Fatal(err)
	}
	if value[bool](t, s.url, `SELECT EXISTS (SELECT FROM pg_database WHERE datname = $1)`, db.Name) {
		t.Errorf("database %s is there after its test", db.Name)
	}
}

// TestTemplateInterrupted: an unfinished template is recreated, and old templates are dropped.
func TestTemplateInterrupted(t *testing.T) {
	t.Parallel()
	c := Cluster(t, nil)
	stale := templatePrefix + "20200101_0123456789ab"
	for _, statement := range []string{
		`CREATE DATABASE ` + quote(template()+"_new"),
		`CREATE DATABASE ` + quote(stale),
		`CREATE DATABASE ` + quote(templatePrefix+day(-1)+"0123456789ab"),
	} {
		if _, err := connect(t, c.URL("")).Exec(t.Context(), statement); err != nil {
			t.Fatal(err)
		}
	}
	a := &admin{url: c.URL("")}
	var wg sync.WaitGroup
	for range 3 { // the test processes of a run
		wg.Go(func() {
			err := a.run(t.Context(), func(conn *pgx.Conn) error { return makeTemplate(t.Context(), conn, a.url) })
			if err != nil {
				t.Errorf("makeTemplate = %v", err)
			}
		})
	}
	wg.Wait()
	db, err := a.create(t.Context())
	if err != nil {
		t.Fatalf("create = %v", err)
	}
	if got := value[int64](t, db.URL, countSources); got != 0 {
		t.Errorf("%d sources, want 0", got)
	}
	names := value[string](t, c.URL(""), `SELECT string_agg(datname, ' ') FROM pg_database WHERE starts_with(datname, $1)`,
		templatePrefix)
	if strings.Contains(names, stale) || !strings.Contains(names, day(-1)) || strings.Contains(names, "_new") {
		t.Errorf("the templates are %s, want today's and yesterday's", names)
	}
}

func TestCluster(t *testing.T) {
	t.Parallel()
	var dir string
	t.Run("user", func(t *testing.T) {
		a := Cluster(t, map[string]string{"commit_delay": "100"})
		b := Cluster(t, nil)
		dir = a.Dir()
		if _, err := connect(t, a.URL("")).Exec(t.Context(), insertSource); err != nil {
			t.Fatal(err)
		}
		if got := value[int64](t, b.URL(""), countSources); got != 0 {
			t.Errorf("the other cluster has %d sources, want 0", got)
		}
		for setting, want := range map[string]string{"fsync": "off", "commit_delay": "100", "synchronous_commit": "on"} {
			if got := value[string](t, a.URL(""), "SHOW "+setting); got != want {
				t.Errorf("%s = %s, want %s", setting, got, want)
			}
		}
		if err := a.Kill(); err != nil {
			t.Fatalf("Kill = %v", err)
		}
		if err := a.Restart(t.Context()); err != nil {
			t.Fatalf("Restart = %v", err)
		}
		if got := value[int64](t, a.URL(""), countSources); got != 1 {
			t.Errorf("after a crash, %d sources, want 1", got)
		}
		if err := b.Pause(); err != nil { // cleaned up all the same
			t.Fatalf("Pause = %v", err)
		}
	})
	if _, err := os.Stat(dir); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the cluster's folder is there after its test: %v", err)
	}
}

const (
	runParent = "PGTEST_TEST_RUN_PARENT"
	runName   = "PGTEST_TEST_RUN_OWNER"
)

// commandLine returns a process's command line. For an exited or zombie process, the result matches no real command
// line.
func commandLine(pid int) string {
	if text, err := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pid)); err == nil {
		return string(text)
	}
	out, _ := exec.Command("ps", "-ww", "-o", "args=", "-p", strconv.Itoa(pid)).Output()
	return string(out)
}

func TestSweep(t *testing.T) {
	t.Parallel()
	parent := t.TempDir()
	make := func(name string, age time.Duration) string {
		dir := filepath.Join(parent, folderPrefix()+name)
		if err := os.MkdirAll(filepath.Join(dir, "shared"), 0o755); err != nil {
			t.Fatal(err)
		}
		then := time.Now().Add(-age)
		if err := os.Chtimes(dir, then, then); err != nil {
			t.Fatal(err)
		}
		return dir
	}
	left := make("1", 2*time.Hour)
	young := make("2", 0)
	busy := make("3", 0)
	lock, err := tryLock(busy)
	if err != nil || lock == nil {
		t.Fatalf("tryLock = %v, %v", lock, err)
	}
	defer lock.Close()
	old := time.Now().Add(-2 * time.Hour)
	if err := os.Chtimes(busy, old, old); err != nil {
		t.Fatal(err)
	}
	sweep(parent)
	for dir, want := range map[string]bool{left: false, young: true, busy: true} {
		if _, err := os.Stat(dir); (err == nil) != want {
			t.Errorf("%s: %v, want it to be there: %v", filepath.Base(dir), err, want)
		}
	}
}

func TestFolderOfSomeoneElse(t *testing.T) {
	t.Parallel()
	parent := t.TempDir()
	elsewhere := t.TempDir()
	if err := os.Symlink(elsewhere, filepath.Join(parent, folderPrefix()+"1")); err != nil {
		t.Fatal(err)
	}
	if _, err := openFolder(parent, 1); err == nil {
		t.Error("openFolder of a symbolic link = nil")
	}
}

// BenchmarkNew measures the cost of creating a test database.
func BenchmarkNew(b *testing.B) {
	s, err := server()
	if err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		db, err := s.create(b.Context())
		if err != nil {
			b.Fatal(err)
		}
		if err := s.drop(b.Context(), db); err != nil {
			b.Fatal(err)
		}
	}
}
