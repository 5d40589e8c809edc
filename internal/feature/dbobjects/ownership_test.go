package dbobjects_test

import (
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/part/doctor"
	"github.com/inboxd/inboxd/internal/part/postgres"
)

func TestRepairOfOwnership(t *testing.T) {
	t.Parallel()
	const serving = "serving role"
	ofDoctor := func(t *testing.T, p *project) string {
		for _, f := range doctor.Examine(t.Context(), p.open(t, serving), nil, nil) {
			if f.Kind == "rights_missing" {
				return f.Commands[0]
			}
		}
		return ""
	}
	ofMigration := func(role string) func(*testing.T, *project) string {
		return func(t *testing.T, p *project) string {
			err := postgres.Migrate(t.Context(), p.urlOf(t, role))
			if err == nil {
				t.Fatal("Migrate = nil, want an error")
			}
			return err.Error()
		}
	}
	for _, c := range []struct {
		name        string
		schema      int64
		tablesMoved bool // by the repair that 0.4.0 printed
		repair      func(*testing.T, *project) string
	}{
		{"doctor", 1 << 30, false, ofDoctor},
		{"doctor after the tables have moved", 71, true, ofDoctor},
		{"migration", 71, false, ofMigration(serving)},
		{"migration by the owner of the tables", 71, true, ofMigration(serving)},
		{"migration by the owner of the functions", 71, true, ofMigration("project")},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			p := newProject(t)
			p.addToApp(t, `GRANT CREATE ON SCHEMA public TO "serving role"`)
			p.installRelease(t, c.schema)
			p.exec(t, detachDay)
			if c.tablesMoved {
				for _, o := range p.ownObjects(t) {
					if o.Kind == "table" {
						execute(t, p.admin, `ALTER TABLE `+o.Name+` OWNER TO "serving role"`)
					}
				}
				p.addToApp(t, `CREATE VIEW accepted_finding AS SELECT 1`) // inboxd takes this name only in migration 73
			}
			execute(t, p.admin, printedStatement(t, c.repair(t, p)))
			for _, o := range p.ownObjects(t) {
				if o.Owner != serving {
					t.Errorf("the %s %s still belongs to %s; see Migrations in CONTRIBUTING.md", o.Kind, o.Name, o.Owner)
				}
			}
			if c.tablesMoved {
				p.exec(t, `DROP VIEW accepted_finding`)
			}
			must(t, postgres.Migrate(t.Context(), p.urlOf(t, serving)))
			p.makePartitions(t, serving, 5)
			if again := ofDoctor(t, p); again != "" {
				t.Errorf("doctor still prints %s", again)
			}
		})
	}
}

// TestNoRepairBeforeInstallation: the app's table doesn't become inboxd's by its name.
func TestNoRepairBeforeInstallation(t *testing.T) {
	t.Parallel()
	p := newProject(t)
	p.exec(t, `CREATE TABLE delivery (id int)`)
	err := postgres.Migrate(t.Context(), p.urlOf(t, "serving role"))
	if err == nil || strings.Contains(err.Error(), "OWNER TO") {
		t.Errorf("Migrate = %v, want an error without a repair", err)
	}
	if c, err := p.open(t, "serving role").Condition(t.Context()); err != nil || len(c.Foreign) > 0 {
		t.Errorf("Condition = %+v, %v, want no foreign objects", c, err)
	}
}
