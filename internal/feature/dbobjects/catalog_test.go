package dbobjects_test

import (
	"errors"
	"regexp"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/inboxd/inboxd/internal/part/doctor"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/receiver"
)

// answersAnyone lists the functions that need not refuse a role without privileges, and why.
var answersAnyone = map[string]bool{
	"current_database_oid": true, // a number that is no secret
	"server_fact":          true, // four facts that are no secrets; see TestServerFact
}

// buildsSQL lists the functions that may use EXECUTE, and why.
var buildsSQL = map[string]bool{
	"make_partition": true, // only from three fixed names and a date
}

// constantNull is a call that may return NULL instead of being refused. PostgreSQL 18 plans an SQL function with its
// arguments, and reduces this call to a constant, so it reads no table. See TestJumpTargetRevealsNothing.
const constantNull = `SELECT jump_target(NULL::bigint, NULL::timestamp with time zone)`

// listCalls returns calls of a function: with NULLs, a table of inboxd, a table of the app, and a statement.
const listCalls = `
SELECT array_agg(DISTINCT format('SELECT %I(%s)', proname, (
    SELECT string_agg(format('%L::%s', CASE WHEN word IS NULL THEN NULL WHEN typcategory = 'S' THEN word
                                            WHEN typcategory = 'D' THEN 'now' WHEN typcategory IN ('N', 'B') THEN '1'
                                       END, t.oid::regtype), ', ' ORDER BY n)
    FROM unnest(proargtypes::oid[]) WITH ORDINALITY AS a (oid, n) JOIN pg_type AS t USING (oid))))
FROM pg_proc, unnest(ARRAY [NULL, 'inbox_message', 'outcomes', 'SELECT 1']) AS word
WHERE oid = $1`

// checkClosed fails the test for each object of inboxd that one of the roles can read, change or abuse.
func (p *project) checkClosed(t *testing.T, roles ...string) {
	t.Helper()
	own := p.ownObjects(t)
	if len(own) < 20 {
		t.Fatalf("the catalog shows only these objects of inboxd: %v", own)
	}
	api := connect(t, p.urlOf(t, "authenticator"))
	for _, role := range roles {
		execute(t, api, "SET ROLE "+role)
		for _, o := range own {
			open := strings.Contains(o.ACL, role+"=")
			switch o.Kind {
			case "table", "view", "materialized view":
				open = open || value[bool](t, api, `SELECT has_table_privilege($1::oid, 'DELETE, TRUNCATE, TRIGGER')
					OR has_any_column_privilege($1::oid, 'SELECT, INSERT, UPDATE, REFERENCES')`, o.OID)
			case "sequence":
				open = open || value[bool](t, api, `SELECT has_sequence_privilege($1::oid, 'USAGE, SELECT, UPDATE')`, o.OID)
			case "function":
				checkHarmless(t, api, o)
			default:
				t.Errorf("the %s %s is a new kind of object: add it to dbobjects, grants and this test", o.Kind, o.Name)
			}
			if open {
				t.Errorf("%s has privileges on the %s %s; see Migrations in CONTRIBUTING.md", role, o.Kind, o.Name)
			}
		}
	}
}

func checkHarmless(t *testing.T, api *pgx.Conn, function object) {
	t.Helper()
	var name, body string
	var definer, trigger bool
	must(t, api.QueryRow(t.Context(),
		`SELECT proname, prosrc, prosecdef, prorettype = 'trigger'::regtype FROM pg_proc WHERE oid = $1`,
		function.OID).Scan(&name, &body, &definer, &trigger))
	if definer {
		t.Errorf("%s lends its owner's privileges to any role: remove SECURITY DEFINER", name)
	}
	if trigger {
		return // PostgreSQL refuses to call it directly
	}
	if regexp.MustCompile(`(?i)\b(EXECUTE|query_to_xml\w*|set_config)\b`).MatchString(body) && !buildsSQL[name] {
		t.Errorf("%s may run its caller's SQL; if it can't, say why in buildsSQL", name)
	}
	if answersAnyone[name] {
		return
	}
	for _, call := range value[[]string](t, api, listCalls, function.OID) {
		var result any
		err := api.QueryRow(t.Context(), call).Scan(&result)
		if call == constantNull && err == nil && result == nil {
			continue
		}
		if refusal, ok := errors.AsType[*pgconn.PgError](err); !ok || refusal.Code != "42501" {
			t.Errorf("%s = %v, want permission denied; if the function is harmless, say why in answersAnyone", call, err)
		}
	}
}

// followWarning runs the statement of the only warning, which must be of the kind and must then end.
func (p *project) followWarning(t *testing.T, kind string) {
	t.Helper()
	db := p.open(t, "project")
	found := doctor.Exposures(t.Context(), db)
	if len(found) != 1 || found[0].Kind != kind {
		t.Fatalf("Exposures = %+v, want one %s", found, kind)
	}
	p.exec(t, printedStatement(t, found[0].Commands[0]))
	if found := doctor.Exposures(t.Context(), db); len(found) != 0 {
		t.Errorf("after the statement, Exposures = %+v, want none", found)
	}
}

func TestNewInstallationIsClosed(t *testing.T) {
	t.Parallel()
	p := newProject(t)
	p.migrate(t)
	p.makePartitions(t, "project", 5)
	p.checkClosed(t, "anon", "authenticated")
}

// TestJumpTargetRevealsNothing: a role without privileges is refused, or gets a result that doesn't depend on the table
// that the function reads. The arguments reach each of its branches.
func TestJumpTargetRevealsNothing(t *testing.T) {
	t.Parallel()
	p := newProject(t)
	p.migrate(t)
	api := connect(t, p.urlOf(t, "authenticator"))
	execute(t, api, "SET ROLE anon")
	execute(t, api, "SET plan_cache_mode = force_custom_plan")
	results := func() map[string]string {
		all := map[string]string{}
		for _, latest := range []string{"NULL", "1", "5000000000000000"} {
			for _, at := range []string{"NULL", "'2000-01-01'", "'2026-01-01'", "'2200-01-01'"} {
				execute(t, api, "SELECT setseed(0)")
				call, result := "jump_target("+latest+", "+at+")", "refused"
				err := api.QueryRow(t.Context(), "SELECT quote_nullable("+call+")").Scan(&result)
				if refusal, ok := errors.AsType[*pgconn.PgError](err); !ok || refusal.Code != "42501" {
					must(t, err)
				}
				all[call] = result
			}
		}
		return all
	}
	before := results()
	p.exec(t, `INSERT INTO sequence_jump (jumped_from, jumped_to, at) VALUES (1, 6000000000000000, '2026-01-01')`)
	for call, result := range results() {
		if result != before[call] {
			t.Errorf("%s = %s after a jump, and %s before it", call, result, before[call])
		}
	}
}

// TestUnfinishedInstallationIsClosed: a migration fails, because the app has a type with one of inboxd's names.
func TestUnfinishedInstallationIsClosed(t *testing.T) {
	t.Parallel()
	p := newProject(t)
	p.exec(t, `CREATE TYPE session AS ENUM ()`)
	err := postgres.Migrate(t.Context(), p.urlOf(t, "project"))
	if err == nil || !strings.Contains(err.Error(), "apply migration") {
		t.Fatalf("Migrate = %v, want that a migration fails", err)
	}
	for _, o := range p.ownObjects(t) {
		if strings.Contains(o.ACL, "anon=") {
			t.Errorf("anon has privileges on the %s %s", o.Kind, o.Name)
		}
	}

	p.makePartitions(t, "project", 5) // as an instance does that is already running
	p.exec(t, `DROP TYPE session`)
	p.migrate(t)
	p.checkClosed(t, "anon", "authenticated")
}

// detachDay leaves a partition as an interrupted retention does.
const detachDay = `SELECT make_partition('attempt', '2021-01-01'::date);
ALTER TABLE attempt DETACH PARTITION attempt_20210101`

func TestWarningClosesOlderInstallation(t *testing.T) {
	t.Parallel()
	p := newProject(t)
	p.installRelease(t, 73)
	p.exec(t, detachDay)
	p.addToApp(t, `CREATE FUNCTION jump_target(latest bigint) RETURNS int LANGUAGE sql AS 'SELECT 1'`) // once inboxd's
	p.migrate(t)
	if !value[bool](t, p.admin, `SELECT has_table_privilege('authenticated', 'delivery_status', 'SELECT')`) {
		t.Error("the upgrade has revoked a privilege that a program may use")
	}
	p.followWarning(t, "tables_exposed")
	p.addToApp(t, `ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO PUBLIC`)
	p.makePartitions(t, "project", 5)
	p.checkClosed(t, "anon", "authenticated", "service_role")

	for _, grant := range []string{"USAGE ON claim_fence", "SELECT (name) ON token", "DELETE ON goose_db_version"} {
		p.exec(t, "GRANT "+grant+" TO anon")
		p.followWarning(t, "tables_exposed")
	}
	p.checkClosed(t, "anon")

	p.exec(t, "SET LOCAL search_path = app; "+receiver.Schema)
	p.followWarning(t, "outbox_exposed")
	p.checkClosed(t, "anon")
}
