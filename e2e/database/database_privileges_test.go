//go:build system

package database_test

import (
	"crypto/rand"
	"net/http"
	"net/url"
	"os"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/program"
	"github.com/inboxd/inboxd/receiver"
)

// TestOwnSchema follows docs/install.md: default privileges in public don't reach a schema of the role's own.
func TestOwnSchema(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	role := "own_" + strings.ToLower(rand.Text())
	w.Exec(t, `DROP SCHEMA public CASCADE; CREATE SCHEMA public; GRANT USAGE ON SCHEMA public TO PUBLIC;
ALTER DEFAULT PRIVILEGES IN SCHEMA public GRANT ALL ON TABLES TO PUBLIC;
CREATE ROLE `+role+` LOGIN PASSWORD 'own'; GRANT `+role+` TO current_user;
CREATE SCHEMA `+role+` AUTHORIZATION `+role)
	own, err := url.Parse(w.URL)
	if err != nil {
		t.Fatal(err)
	}
	own.User = url.UserPassword(role, "own")
	var out strings.Builder
	status := program.Run(t.Context(), []string{"migrate", "up", "--database-url", own.String()}, &out, &out, nil)
	if status != 0 || strings.Contains(out.String(), "warning") {
		t.Errorf("migrate up ended with %d: %s", status, out.String())
	}
	if w.Count(t, `SELECT count(*) FROM pg_tables WHERE schemaname = $1 AND tablename = 'token'`, role) != 1 {
		t.Error("the tables are not in the role's schema")
	}
}

// TestExposedTables imitates Supabase: default privileges give each new table to a role that can't log in.
func TestExposedTables(t *testing.T) {
	t.Parallel()
	schema, err := os.ReadFile("../../outbox/schema.sql")
	if err != nil {
		t.Fatal(err)
	}
	w := rig.NewWorld(t)
	service := rig.NewWorld(t)
	role := "anon_" + strings.ToLower(rand.Text())
	w.Exec(t, `CREATE ROLE `+role+` NOLOGIN`)
	grant := `DROP SCHEMA public CASCADE; CREATE SCHEMA public; GRANT USAGE ON SCHEMA public TO ` + role + `;
ALTER DEFAULT PRIVILEGES IN SCHEMA public GRANT ALL ON TABLES TO ` + role + `;
ALTER DEFAULT PRIVILEGES IN SCHEMA public GRANT ALL ON SEQUENCES TO ` + role + `; CREATE TABLE products (id int)`
	w.Exec(t, grant)
	service.Exec(t, grant)
	service.Exec(t, string(schema)+receiver.Schema)
	migrate := func() string {
		var out strings.Builder
		if status := program.Run(t.Context(), []string{"migrate", "up", "--database-url", w.URL}, &out, &out,
			nil); status != 0 {
			t.Fatalf("migrate up ended with %d: %s", status, out.String())
		}
		return out.String()
	}
	if out := migrate(); !strings.Contains(out, "REVOKE ALL ON") || !strings.Contains(out, role) {
		t.Errorf("migrate up says: %s", out)
	}

	w = rig.WorldAt(t, w.URL)
	i := w.Start(t)
	i.Call(t, http.MethodPost, "/sources",
		map[string]any{"name": "orders", "provider": "outbox", "secrets": []string{service.URL}}, nil)
	// fix runs the statements of a finding, and reports whether there was one.
	fix := func(kind string, in *rig.World) bool {
		var found client.FindingList
		i.Call(t, http.MethodGet, "/findings", nil, &found)
		for _, f := range found.Items {
			if f.Kind == kind {
				_, statements, _ := strings.Cut(f.Commands[0], " -c ")
				in.Exec(t, strings.Trim(statements, "'"))
				return true
			}
		}
		return false
	}
	for kind, in := range map[string]*rig.World{"tables_exposed": w, "outbox_exposed": service} {
		rig.Eventually(t, "there is a finding "+kind, func() bool { return fix(kind, in) })
		rig.Eventually(t, "its command ends the finding "+kind, func() bool { return !fix(kind, in) })
		if n := in.Count(t, `
SELECT count(*) FROM pg_class
WHERE relnamespace = 'public'::regnamespace AND relkind IN ('r', 'p', 'v', 'S')
  AND has_table_privilege($1, oid, 'SELECT, INSERT') <> (relname = 'products')`, role); n != 0 {
			t.Errorf("after the command of %s, %d tables have the wrong privileges", kind, n)
		}
	}
	if out := migrate(); strings.Contains(out, "REVOKE") {
		t.Errorf("migrate up still says: %s", out)
	}
}
