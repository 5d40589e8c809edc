package dbobjects_test

import (
	"context"
	"database/sql"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/pressly/goose/v3"

	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/migrations"
)

// createProject has the roles and default privileges in migrations/db/init-scripts of github.com/supabase/postgres.
// The role project stands for Supabase's postgres, which is no superuser. The app's objects have names like inboxd's.
const createProject = `
CREATE ROLE anon NOINHERIT; CREATE ROLE authenticated NOINHERIT; CREATE ROLE service_role NOINHERIT BYPASSRLS;
CREATE ROLE authenticator LOGIN NOINHERIT PASSWORD 'test' IN ROLE anon, authenticated, service_role;
CREATE ROLE project LOGIN BYPASSRLS PASSWORD 'test' IN ROLE anon, authenticated, service_role;
CREATE ROLE "serving role" LOGIN PASSWORD 'test';
DROP SCHEMA public CASCADE; CREATE SCHEMA public AUTHORIZATION project; CREATE SCHEMA app AUTHORIZATION project;
SET LOCAL ROLE project;
GRANT USAGE ON SCHEMA public, app TO PUBLIC, anon, authenticated, service_role;
ALTER DEFAULT PRIVILEGES IN SCHEMA public, app GRANT ALL ON TABLES TO anon, authenticated, service_role;
ALTER DEFAULT PRIVILEGES IN SCHEMA public, app GRANT ALL ON SEQUENCES TO anon, authenticated, service_role;
ALTER DEFAULT PRIVILEGES IN SCHEMA public, app GRANT ALL ON FUNCTIONS TO anon, authenticated, service_role;

CREATE TABLE tokens (id serial, secret text);
INSERT INTO tokens (secret) VALUES ('of the app');
ALTER TABLE tokens ENABLE ROW LEVEL SECURITY;
CREATE TABLE app.token (id serial);
CREATE TABLE attempt_20200101 (id bigint);
CREATE TABLE outcomes (day date) PARTITION BY RANGE (day);
CREATE TABLE outcome_20200101 PARTITION OF outcomes DEFAULT;
CREATE SEQUENCE source_id_seq;
CREATE VIEW delivery_report AS SELECT 1 AS n;
CREATE FUNCTION make_partition(parent text) RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION app.server_fact(query text) RETURNS int LANGUAGE sql AS 'SELECT 1'`

// listCatalog describes each object that the role project or "serving role" owns, of whatever kind, and so also the
// schemas and the default privileges. It knows nothing of the migrations.
const listCatalog = `
SELECT o.type, o.identity, d.objid, pg_get_userbyid(d.refobjid),
       coalesce(c.relacl, p.proacl, n.nspacl, a.defaclacl, '{}')::text
FROM pg_shdepend AS d CROSS JOIN pg_identify_object(d.classid, d.objid, 0) AS o
LEFT JOIN pg_class AS c ON (c.tableoid, c.oid) = (d.classid, d.objid)
LEFT JOIN pg_proc AS p ON (p.tableoid, p.oid) = (d.classid, d.objid)
LEFT JOIN pg_namespace AS n ON (n.tableoid, n.oid) = (d.classid, d.objid)
LEFT JOIN pg_default_acl AS a ON (a.tableoid, a.oid) = (d.classid, d.objid)
WHERE d.deptype = 'o' AND d.dbid = (SELECT oid FROM pg_database WHERE datname = current_database())
  AND o.identity NOT LIKE '%[]'
ORDER BY 1, 2`

type object struct {
	Kind, Name string
	OID        uint32
	Owner, ACL string
}

// project is a database like Supabase's, with an app in it. It has its own server, because roles belong to a server.
type project struct {
	url   string
	admin *pgx.Conn
	app   []object // what isn't inboxd's
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func connect(t *testing.T, address string) *pgx.Conn {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), address)
	must(t, err)
	t.Cleanup(func() { _ = conn.Close(context.Background()) })
	return conn
}

func execute(t *testing.T, conn *pgx.Conn, statements string) {
	t.Helper()
	_, err := conn.Exec(t.Context(), statements)
	must(t, err)
}

func value[T any](t *testing.T, conn *pgx.Conn, query string, args ...any) (v T) {
	t.Helper()
	must(t, conn.QueryRow(t.Context(), query, args...).Scan(&v))
	return v
}

func newProject(t *testing.T) *project {
	t.Helper()
	p := &project{url: pgtest.Cluster(t, map[string]string{"neon.timeline_id": "a1"}).URL("")}
	p.admin = connect(t, p.url)
	execute(t, p.admin, createProject)
	p.app = p.catalog(t)
	return p
}

func (p *project) urlOf(t *testing.T, role string) string {
	t.Helper()
	u, err := url.Parse(p.url)
	must(t, err)
	u.User = url.UserPassword(role, "test")
	return u.String()
}

func (p *project) open(t *testing.T, role string) *postgres.DB {
	t.Helper()
	db, err := postgres.Open(t.Context(), p.urlOf(t, role), 1)
	must(t, err)
	t.Cleanup(db.Close)
	return db
}

// exec runs statements as the role project.
func (p *project) exec(t *testing.T, statements string) {
	t.Helper()
	execute(t, p.admin, "SET LOCAL ROLE project; "+statements)
}

// addToApp runs statements that create objects of the app.
func (p *project) addToApp(t *testing.T, statements string) {
	t.Helper()
	own := p.ownObjects(t)
	p.exec(t, statements)
	p.app = slices.DeleteFunc(p.catalog(t), func(o object) bool { return slices.Contains(own, o) })
}

// installRelease migrates as the releases up to 0.4.0 did.
func (p *project) installRelease(t *testing.T, schema int64) {
	t.Helper()
	db, err := sql.Open("pgx", p.urlOf(t, "project"))
	must(t, err)
	defer db.Close()
	provider, err := goose.NewProvider(goose.DialectPostgres, db, migrations.FS)
	must(t, err)
	_, err = provider.UpTo(t.Context(), schema)
	must(t, err)
}

func (p *project) migrate(t *testing.T) {
	t.Helper()
	must(t, postgres.Migrate(t.Context(), p.urlOf(t, "project")))
}

func (p *project) makePartitions(t *testing.T, role string, ahead int) {
	t.Helper()
	if made, err := p.open(t, role).MakePartitions(t.Context(), ahead); err != nil || made == 0 {
		t.Fatalf("MakePartitions = %d, %v, want new partitions", made, err)
	}
}

func (p *project) catalog(t *testing.T) []object {
	t.Helper()
	rows, _ := p.admin.Query(t.Context(), listCatalog)
	all, err := pgx.CollectRows(rows, pgx.RowToStructByPos[object])
	must(t, err)
	return all
}

// ownObjects returns inboxd's objects. It fails the test if the owner or the privileges of any other have changed.
func (p *project) ownObjects(t *testing.T) []object {
	t.Helper()
	all := p.catalog(t)
	for _, was := range p.app {
		if !slices.Contains(all, was) {
			t.Errorf("the app's %s %s has changed", was.Kind, was.Name)
		}
		all = slices.DeleteFunc(all, func(o object) bool { return o.OID == was.OID })
	}
	return all
}

// printedStatement returns the SQL of the psql command at the end of text.
func printedStatement(t *testing.T, text string) string {
	t.Helper()
	_, statement, found := strings.Cut(text, " -c ")
	if !found {
		t.Fatalf("there is no psql command in: %s", text)
	}
	return strings.Trim(statement, "'")
}
