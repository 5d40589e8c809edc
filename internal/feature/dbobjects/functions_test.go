package dbobjects_test

import (
	"maps"
	"testing"
)

func TestServerFact(t *testing.T) {
	t.Parallel()
	p := newProject(t)
	p.installRelease(t, 73)
	serving := connect(t, p.urlOf(t, "serving role"))
	const systemID = `SELECT system_identifier FROM pg_control_system()`
	facts := func() map[string]string {
		found := map[string]string{}
		for _, query := range []string{
			systemID, `SELECT current_setting('neon.timeline_id', true)`,
			`SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8)`, `SELECT stats_reset FROM pg_stat_archiver`,
		} {
			found[query] = value[string](t, serving, `SELECT server_fact($1)`, query)
		}
		return found
	}
	want := facts()
	p.migrate(t)
	if got := facts(); !maps.Equal(got, want) {
		t.Errorf("facts = %v, want those from before the upgrade: %v", got, want)
	}

	api := connect(t, p.urlOf(t, "authenticator"))
	execute(t, api, `SET ROLE anon`)
	for _, query := range []string{
		`SELECT 1`, systemID + `; SELECT 1`, `SET LOCAL ROLE service_role; SELECT secret FROM tokens`,
	} {
		if got := value[*string](t, api, `SELECT server_fact($1)`, query); got != nil {
			t.Errorf("server_fact(%q) = %q, want NULL", query, *got)
		}
	}

	execute(t, p.admin, `REVOKE EXECUTE ON FUNCTION pg_control_system FROM PUBLIC`)
	if got := value[*string](t, serving, `SELECT server_fact($1)`, systemID); got != nil {
		t.Errorf("a fact that the server forbids = %q, want NULL", *got)
	}
}

// TestRoleWithOnlyGrants: such a role can still call the functions, and gets new partitions by default privileges.
func TestRoleWithOnlyGrants(t *testing.T) {
	t.Parallel()
	p := newProject(t)
	p.exec(t, `ALTER DEFAULT PRIVILEGES GRANT SELECT, INSERT, UPDATE, DELETE ON TABLES TO "serving role";
ALTER DEFAULT PRIVILEGES GRANT ALL ON SEQUENCES TO "serving role"`)
	p.migrate(t)
	p.exec(t, `SELECT make_partition('outcome', '2021-01-01')`)
	execute(t, connect(t, p.urlOf(t, "serving role")),
		`SELECT guard_sequences(), make_partition('outcome', '2021-01-01'), count(*) FROM outcome_20210101`)
}
