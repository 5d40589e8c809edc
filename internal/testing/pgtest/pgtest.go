// Package pgtest gives a test its own PostgreSQL database, with inboxd's schema.
//
// All packages of one `go test ./...` share a private server. The first test that needs it starts it, and it is
// removed soon after the go command exits. No TestMain is needed. If TEST_DATABASE_URL is set, the databases are
// created on that server instead, and its role needs the CREATEDB privilege.
//
// This package imports package postgres, so the tests of that package are in postgres_test.
package pgtest

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/lib/devpg"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/migrations"
)

// DB is a test's own database.
type DB struct {
	URL  string
	Name string
}

// cleanupTimeout limits the cleanup after a test, whose own context is already cancelled.
const cleanupTimeout = 5 * time.Minute

// New returns a fresh database with inboxd's schema. It is dropped when the test ends, even if connections
// to it are open. Its messages are numbered from 1, and it has partitions for at least the past 24 hours. Tests that
// call it can run in parallel.
func New(t testing.TB) *DB {
	t.Helper()
	s, err := server()
	if err != nil {
		t.Fatalf("pgtest: %v", err)
	}
	db, err := s.create(t.Context())
	if err != nil {
		t.Fatalf("pgtest: %v", err)
	}
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), cleanupTimeout)
		defer cancel()
		if err := s.drop(ctx, db); err != nil {
			t.Errorf("pgtest: %v", err)
		}
	})
	return db
}

// Cluster starts a dedicated PostgreSQL server that the test may stop, kill or pause. URL("") is a database with
// inboxd's schema. settings override the test defaults, such as fsync=off. The server and its files are removed when
// the test ends.
func Cluster(t testing.TB, settings map[string]string) *devpg.Cluster {
	t.Helper()
	c, err := ownCluster(t.Context(), settings)
	if errors.Is(err, devpg.ErrNotFound) && os.Getenv(urlVariable) != "" {
		t.Skipf("pgtest: this test needs the programs of PostgreSQL, not just %s: %v", urlVariable, err)
	}
	if err != nil {
		t.Fatalf("pgtest: %v", err)
	}
	removeAfter(t, c)
	return c
}

// Standby starts a streaming replica of primary, which must come from Cluster. pg_promote() makes it writable. Standby
// restarts the primary.
func Standby(t testing.TB, primary *devpg.Cluster) *devpg.Cluster {
	t.Helper()
	c, err := standbyOf(t.Context(), primary)
	if err != nil {
		t.Fatalf("pgtest: %v", err)
	}
	removeAfter(t, c)
	return c
}

// removeAfter removes the server and its files when the test ends.
func removeAfter(t testing.TB, c *devpg.Cluster) {
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), cleanupTimeout)
		defer cancel()
		if err := errors.Join(c.Kill(), c.Stop(ctx), devpg.Remove(ctx, c.Dir())); err != nil {
			t.Errorf("pgtest: remove the test's server: %v", err)
		}
	})
}

// urlVariable names a server to use instead of a private one.
const urlVariable = devpg.TestURLVariable

// server returns the server on which this process creates its databases, after ensuring that the template exists.
var server = sync.OnceValues(func() (*admin, error) {
	// Don't use a test's context, or the end of the first test would fail the others.
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	defer cancel()
	a := &admin{url: os.Getenv(urlVariable)}
	private := a.url == ""
	if private {
		var err error
		if a.url, err = sharedServer(ctx); err != nil {
			return nil, err
		}
	}
	return a, a.run(ctx, func(conn *pgx.Conn) error {
		version, err := strconv.Atoi(conn.PgConn().ParameterStatus("server_version")[:2])
		if err != nil {
			return fmt.Errorf("read the test server's version: %w", err)
		}
		if private && version >= 15 {
			// Copying the files takes half as long as logging them page by page, if the checkpoints that it needs don't wait
			// for the disk.
			a.copyOptions = " STRATEGY file_copy"
		}
		return makeTemplate(ctx, conn, a.url)
	})
})

// admin runs statements on the server itself.
type admin struct {
	url         string
	copyOptions string // for CREATE DATABASE

	mu   sync.Mutex
	idle []*pgx.Conn // reused, because connecting is a large part of a test's setup time
}

// run calls f with a connection for its exclusive use.
func (a *admin) run(ctx context.Context, f func(*pgx.Conn) error) error {
	a.mu.Lock()
	var conn *pgx.Conn
	if n := len(a.idle); n > 0 {
		conn = a.idle[n-1]
		a.idle = a.idle[:n-1]
	}
	a.mu.Unlock()
	if conn == nil {
		var err error
		if conn, err = pgx.Connect(ctx, a.url); err != nil {
			return fmt.Errorf("connect to the test server: %w", err)
		}
	}
	if err := f(conn); err != nil {
		// It may be broken, or hold a lock.
		return errors.Join(err, conn.Close(context.WithoutCancel(ctx)))
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.idle = append(a.idle, conn)
	return nil
}

// exec runs one statement.
func (a *admin) exec(ctx context.Context, statement string) error {
	return a.run(ctx, func(conn *pgx.Conn) error {
		_, err := conn.Exec(ctx, statement)
		return err
	})
}

// create copies the template to a database with a unique name.
func (a *admin) create(ctx context.Context) (*DB, error) {
	db := &DB{Name: testPrefix + strings.ToLower(rand.Text()[:16])}
	var err error
	if db.URL, err = withDatabase(a.url, db.Name); err != nil {
		return nil, err
	}
	if err := a.exec(ctx, `CREATE DATABASE `+quote(db.Name)+` TEMPLATE `+quote(template())+a.copyOptions); err != nil {
		return nil, fmt.Errorf("create the test's database: %w", err)
	}
	return db, nil
}

// drop removes the database, even if it has connections.
func (a *admin) drop(ctx context.Context, db *DB) error {
	if err := a.exec(ctx, `DROP DATABASE IF EXISTS `+quote(db.Name)+` WITH (FORCE)`); err != nil {
		return fmt.Errorf("drop the test's database: %w", err)
	}
	return nil
}

// template returns the name of the migrated database that tests copy. The name depends on the migrations, and on the
// date, because the migrations create the partitions for the coming days.
var template = sync.OnceValue(func() string {
	h := sha256.New()
	err := fs.WalkDir(migrations.FS, ".", func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := fs.ReadFile(migrations.FS, path)
		fmt.Fprintf(h, "%s %d\n%s", path, len(text), text)
		return err
	})
	if err != nil {
		panic(err) // embedded files can't fail to be read
	}
	return templatePrefix + day(0) + hex.EncodeToString(h.Sum(nil)[:6])
})

const (
	templatePrefix = "inboxd_template_"
	testPrefix     = "inboxd_test_"

	// templateLock is the advisory lock for creating the template. Its value is arbitrary.
	templateLock = 7_305_794_912
)

// makeTemplate creates the template unless it exists. It migrates the database under a temporary name and then renames
// it, so that an incomplete template is never used.
func makeTemplate(ctx context.Context, conn *pgx.Conn, url string) error {
	if _, err := conn.Exec(ctx, `SELECT pg_advisory_lock($1)`, templateLock); err != nil {
		return fmt.Errorf("wait for the template database: %w", err)
	}
	// After an error the connection is closed, which also releases the lock.
	if err := makeTemplateLocked(ctx, conn, url); err != nil {
		return err
	}
	if _, err := conn.Exec(ctx, `SELECT pg_advisory_unlock($1)`, templateLock); err != nil {
		return fmt.Errorf("release the template's lock: %w", err)
	}
	return nil
}

func makeTemplateLocked(ctx context.Context, conn *pgx.Conn, url string) error {
	var exists bool
	err := conn.QueryRow(ctx, `SELECT EXISTS (SELECT FROM pg_database WHERE datname = $1)`, template()).Scan(&exists)
	if err != nil {
		return fmt.Errorf("look for the template database: %w", err)
	}
	if exists {
		return nil
	}
	if err := dropStale(ctx, conn); err != nil {
		return err
	}
	fresh := template() + "_new"
	if _, err := conn.Exec(ctx, `DROP DATABASE IF EXISTS `+quote(fresh)+` WITH (FORCE)`); err != nil {
		return fmt.Errorf("drop an unfinished template database: %w", err)
	}
	if _, err := conn.Exec(ctx, `CREATE DATABASE `+quote(fresh)); err != nil {
		return fmt.Errorf("create the template database: %w", err)
	}
	target, err := withDatabase(url, fresh)
	if err != nil {
		return err
	}
	if err := migrate(ctx, target); err != nil {
		return err
	}
	// Forbid connections, because CREATE DATABASE rejects a template that is in use.
	if _, err := conn.Exec(ctx, `ALTER DATABASE `+quote(fresh)+` WITH ALLOW_CONNECTIONS false`); err != nil {
		return fmt.Errorf("close the template database: %w", err)
	}
	if _, err := conn.Exec(ctx, `ALTER DATABASE `+quote(fresh)+` RENAME TO `+quote(template())); err != nil {
		return fmt.Errorf("finish the template database: %w", err)
	}
	return nil
}

// migrate creates inboxd's schema. Each copy of the database numbers its messages from 1.
func migrate(ctx context.Context, url string) error {
	if err := postgres.Migrate(ctx, url); err != nil {
		return err
	}
	conn, err := pgx.Connect(ctx, url)
	if err != nil {
		return fmt.Errorf("connect to the migrated database: %w", err)
	}
	_, err = conn.Exec(ctx, makeYesterday)
	if err == nil {
		_, err = conn.Exec(ctx, compactCatalog)
	}
	if err := errors.Join(err, conn.Close(ctx)); err != nil {
		return fmt.Errorf("prepare the migrated database: %w", err)
	}
	return postgres.KeepNumbers(ctx, url)
}

// makeYesterday adds the day before the first one that the migrations create. Without it, a test that moves a row back
// by an hour would fail in the first hour of each day.
const makeYesterday = `
SELECT make_partition(t, (now() AT TIME ZONE 'UTC')::date - 1)
FROM unnest(ARRAY ['inbox_message', 'outcome', 'attempt']) AS t`

// compactCatalog removes the dead rows that the migrations leave, which each new connection of each copy would read.
const compactCatalog = `
VACUUM (FULL, ANALYZE) pg_class, pg_attribute, pg_index, pg_constraint, pg_type, pg_depend, pg_inherits, pg_proc`

// dropStale drops the templates from before yesterday. A run that started before midnight may still use yesterday's.
func dropStale(ctx context.Context, conn *pgx.Conn) error {
	rows, err := conn.Query(ctx, `SELECT datname FROM pg_database WHERE starts_with(datname, $1) AND datname < $2`,
		templatePrefix, templatePrefix+day(-1))
	if err != nil {
		return fmt.Errorf("look for old template databases: %w", err)
	}
	names, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		return fmt.Errorf("look for old template databases: %w", err)
	}
	for _, name := range names {
		if _, err := conn.Exec(ctx, `DROP DATABASE IF EXISTS `+quote(name)+` WITH (FORCE)`); err != nil {
			return fmt.Errorf("drop an old template database: %w", err)
		}
	}
	return nil
}

// day formats the date n days after today for use in a name.
func day(n int) string { return time.Now().UTC().AddDate(0, 0, n).Format("20060102_") }

func quote(name string) string { return pgx.Identifier{name}.Sanitize() }

// withDatabase returns the URL with another database.
func withDatabase(admin, name string) (string, error) {
	u, err := url.Parse(admin)
	if err != nil || u.Scheme == "" {
		return "", errors.New(urlVariable + " isn't a postgres:// URL")
	}
	u.Path = "/" + name
	// Use a long timeout, so that a test that connects only once succeeds on a busy machine.
	u.RawQuery = strings.TrimPrefix(u.RawQuery+"&connect_timeout=120", "&")
	return u.String(), nil
}
