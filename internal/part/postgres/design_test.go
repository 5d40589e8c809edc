package postgres_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

var (
	columnTable = regexp.MustCompile(`(?m)^\| column \|.*\n((?:\|.*\n)+)`)
	firstCell   = regexp.MustCompile(`(?m)^\| ([^|]+) \|`)
	nameInCode  = regexp.MustCompile("`([a-z_]+)`")
)

func readText(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// namesIn returns the database names in a text, which are the words formatted as code.
func namesIn(text string) (names []string) {
	for _, name := range nameInCode.FindAllStringSubmatch(text, -1) {
		names = append(names, name[1])
	}
	return names
}

// fullyDescribed are the tables of a message's path, of which docs/design/database.md has every column.
var fullyDescribed = []string{"inbox_message", "inbox_key", "inbox_biz_key", "delivery", "lane", "outcome", "attempt"}

// TestDatabasePage checks docs/design/database.md against the schema. Each table is in the list of tables, and each
// view has a section. Each column that a section describes exists, and so does each name that is formatted as code.
func TestDatabasePage(t *testing.T) {
	t.Parallel()
	conn, err := pgx.Connect(t.Context(), pgtest.New(t).URL)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	list := func(sql string) []string {
		t.Helper()
		rows, _ := conn.Query(t.Context(), sql)
		list, err := pgx.CollectRows(rows, pgx.RowTo[string])
		if err != nil {
			t.Fatal(err)
		}
		return list
	}
	const relations = `
SELECT relname::text FROM pg_class WHERE relnamespace = 'public'::regnamespace AND NOT relispartition AND `
	const columns = `
SELECT c.relname || '.' || a.attname FROM pg_class AS c JOIN pg_attribute AS a ON a.attrelid = c.oid
WHERE c.relnamespace = 'public'::regnamespace AND c.relkind IN ('r', 'p', 'v') AND NOT c.relispartition
  AND c.relname <> 'goose_db_version' AND a.attnum > 0 AND NOT a.attisdropped
ORDER BY 1`

	page := readText(t, "../../../docs/design/database.md")
	_, tableList, _ := strings.Cut(page, "\n## Tables\n")
	tableList, _, _ = strings.Cut(tableList, "\n## ")
	var listed []string
	for _, cell := range firstCell.FindAllStringSubmatch(tableList, -1) {
		listed = append(listed, namesIn(cell[1])...)
	}
	for _, table := range list(relations + `relkind IN ('r', 'p')`) {
		if !slices.Contains(listed, table) {
			t.Errorf("the list of tables doesn't have %s", table)
		}
	}
	for _, view := range list(relations + `relkind = 'v'`) {
		if !strings.Contains(page, "\n### "+view+"\n") {
			t.Errorf("the page has no section for the view %s", view)
		}
	}

	var described []string
	for _, section := range strings.Split(page, "\n### ")[1:] {
		table, text, _ := strings.Cut(section, "\n")
		if columns := columnTable.FindStringSubmatch(text); columns != nil {
			for _, cell := range firstCell.FindAllStringSubmatch(columns[1], -1) {
				for _, column := range namesIn(cell[1]) {
					described = append(described, table+"."+column)
				}
			}
		}
	}
	there := list(columns)
	for _, column := range there {
		table, _, _ := strings.Cut(column, ".")
		if slices.Contains(fullyDescribed, table) && !slices.Contains(described, column) {
			t.Errorf("the page doesn't describe %s", column)
		}
	}
	for _, column := range described {
		if !slices.Contains(there, column) {
			t.Errorf("the page describes %s, which isn't there", column)
		}
	}

	for _, schema := range []string{"../../../outbox/schema.sql", "../../../receiver/schema.sql"} {
		if _, err := conn.Exec(t.Context(), readText(t, schema)); err != nil {
			t.Fatal(err)
		}
	}
	known := list(`
SELECT relname::text FROM pg_class WHERE relnamespace = 'public'::regnamespace
UNION SELECT attname FROM pg_attribute JOIN pg_class AS c ON c.oid = attrelid
      WHERE relnamespace = 'public'::regnamespace
UNION SELECT proname FROM pg_proc WHERE pronamespace = 'public'::regnamespace`)
	for _, name := range namesIn(page + readText(t, "../../../docs/design/states.md")) {
		if !slices.Contains(known, name) && !strings.HasPrefix(name, "inboxd_") {
			t.Errorf("a page names %s, which the schema doesn't have", name)
		}
	}
}

// sqlFiles returns the Go files of this package, of internal/core/pg, and of each feature that imports
// internal/core/pg.
func sqlFiles(t *testing.T) []string {
	t.Helper()
	glob := func(pattern string) []string {
		files, err := filepath.Glob(pattern)
		if err != nil || len(files) == 0 {
			t.Fatalf("Glob(%s) = %v, %v, want files", pattern, files, err)
		}
		return files
	}
	importsPG := func(file string) bool { return strings.Contains(readText(t, file), "/inboxd/internal/core/pg\"") }
	all := slices.Concat(glob("*/*.go"), glob("../../core/pg/*.go"))
	for _, folder := range glob("../../*/*") {
		if files, _ := filepath.Glob(folder + "/*.go"); slices.ContainsFunc(files, importsPG) {
			all = append(all, files...)
		}
	}
	return all
}

// TestStatesPage: every transition that a comment or a test case names appears in docs/design/states.md.
func TestStatesPage(t *testing.T) {
	t.Parallel()
	page := readText(t, "../../../docs/design/states.md")
	check := func(reference *regexp.Regexp, files ...string) {
		referred := 0
		for _, file := range files {
			for _, found := range reference.FindAllString(readText(t, file), -1) {
				for _, name := range quotedName.FindAllStringSubmatch(found, -1) {
					referred++
					if !strings.Contains(page, fmt.Sprintf("\n| %s |", name[1])) {
						t.Errorf("%s refers to the transition %s, which the page doesn't have", file, name[1])
					}
				}
			}
		}
		if referred == 0 {
			t.Errorf("no file matches %s", reference)
		}
	}
	check(regexp.MustCompile(`transitions?(,? (and )?"[a-z ]+")+`), sqlFiles(t)...)
	const tests = "../../core/delivery/"
	check(regexp.MustCompile(`[\t{]"[a-z ]+:`), tests+"states_test.go", tests+"lane_test.go", tests+"operator_test.go")
}

var quotedName = regexp.MustCompile(`"([a-z ]+)[":]`)
