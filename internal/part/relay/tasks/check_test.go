package tasks_test

import (
	"context"
	"net/url"
	"strings"
	"testing"
)

// wantFault checks that Check finds a fault with this text, or none if it is empty.
func (r *relay) wantFault(t *testing.T, want string) {
	t.Helper()
	err := r.Store.(interface{ Check(context.Context) error }).Check(t.Context())
	if (err == nil) != (want == "") || (err != nil && !strings.Contains(err.Error(), want)) {
		t.Errorf("Check = %v, want %q", err, want)
	}
}

func TestRowLevelSecurity(t *testing.T) {
	t.Parallel()
	s := newService(t)
	role := s.Config().ConnConfig.Database + "_relay"
	owner := s.Config().ConnConfig.User
	s.run(t, `CREATE ROLE `+role+`; CREATE ROLE `+role+`_group ROLE `+role+`; GRANT `+role+` TO "`+owner+`";
GRANT USAGE ON SCHEMA shop TO `+role+`; GRANT SELECT, UPDATE, DELETE ON ALL TABLES IN SCHEMA shop TO `+role)
	t.Cleanup(func() {
		_, _ = s.Exec(context.Background(), `DROP OWNED BY `+role+`, `+role+`_group; DROP ROLE `+role+`, `+role+`_group`)
	})
	s.url += "&role=" + url.QueryEscape(role)
	r := s.relay(t, "one")
	r.wantFault(t, "")
	s.run(t, `ALTER TABLE shop.outbox_task ENABLE ROW LEVEL SECURITY`)
	const all, tenant = `USING (true)`, `USING (headers ->> 'tenant' = current_setting('app.tenant', true))`
	for _, test := range []struct {
		name     string
		policies []string
		want     string
	}{
		{"no policy", nil, "row-level security may hide rows of outbox_task from the relay (DELETE, SELECT, UPDATE)"},
		{"by tenant", []string{tenant}, "row-level security"},
		{"for another role", []string{`TO "` + owner + `" ` + all}, "row-level security"},
		{"for reading only", []string{`FOR SELECT ` + all}, "(DELETE, UPDATE)"},
		{"no DELETE", []string{`FOR SELECT ` + all, `FOR UPDATE ` + all}, "(DELETE)"},
		{"only a check", []string{`WITH CHECK (true)`}, "row-level security"},
		{"restricted", []string{all, `AS RESTRICTIVE FOR UPDATE ` + tenant}, "(UPDATE)"},
		{"all rows for all", []string{all}, ""},
		{"all rows for the relay", []string{tenant, `TO ` + role + ` ` + all}, ""},
		{"all rows for its group", []string{`TO ` + role + `_group ` + all}, ""},
		{"by command", []string{`FOR SELECT ` + all, `FOR UPDATE ` + all, `FOR DELETE ` + all}, ""},
		{"others are restricted", []string{all, `AS RESTRICTIVE TO "` + owner + `" ` + tenant}, ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			for i, policy := range test.policies {
				name := `p` + string(rune('a'+i)) + ` ON shop.outbox_task `
				s.run(t, `CREATE POLICY `+name+policy)
				defer s.run(t, `DROP POLICY `+name)
			}
			r.wantFault(t, test.want)
			if test.want == "" {
				s.useEveryStatement(t, r)
			}
		})
	}
	s.run(t, `ALTER TABLE shop.outbox_task DISABLE ROW LEVEL SECURITY;
ALTER TABLE shop.outbox_relay ENABLE ROW LEVEL SECURITY`)
	r.wantFault(t, "rows of outbox_relay from the relay (SELECT, UPDATE)")
}

// TestSilentFaults: each fault is named, and the statement that its text gives fixes it.
func TestSilentFaults(t *testing.T) { everywhere(t, testSilentFaults) }

func testSilentFaults(t *testing.T, s *service) {
	r := s.relay(t, "one")
	tests := []struct{ before, want, fix string }{
		{`DELETE FROM shop.outbox_relay`, "outbox_relay has no row", `INSERT INTO shop.outbox_relay (owner) VALUES ('')`},
		{
			`ALTER TABLE shop.outbox_task RENAME COLUMN headers TO other`, "read events",
			`ALTER TABLE shop.outbox_task RENAME COLUMN other TO headers`,
		},
		{`ALTER TABLE shop.outbox_task SET UNLOGGED`, "is unlogged", `ALTER TABLE shop.outbox_task SET LOGGED`},
	}
	if s.inMySQL {
		tests[2].before = `ALTER TABLE shop.outbox_task DROP KEY outbox_task_biz_key, ENGINE = MyISAM`
		tests[2].want, tests[2].fix = "the engine MyISAM", `ALTER TABLE shop.outbox_task ENGINE = InnoDB`
	}
	for _, test := range tests {
		s.run(t, test.before)
		r.wantFault(t, test.want)
		s.run(t, test.fix)
		r.wantFault(t, "")
	}
}
