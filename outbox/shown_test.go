package outbox_test

import (
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/outbox"
)

// awkwardBodies are refused or changed when they stand in a plain string literal.
var awkwardBodies = []string{
	`{"item":"27\" monitor"}`, `{"url":"https:\/\/a.example"}`, `{"city":"K\u00f6ln"}`,
	`{"class":"App\\Events\\Paid"}`, `{"user":"SHOP\\night"}`, `{"name":"Zoë O'Neil 🙂","price":"$$"}`,
}

var (
	shownInsert = regexp.MustCompile(`INSERT INTO outbox_task \([^)]*\)\s+VALUES \([^\n;]*?\)(?m:[;"]|$)`)
	mysqlBlock  = regexp.MustCompile("(?s)```\\w+ mysql\n.*?```")
	sampleBody  = regexp.MustCompile(`\{.*}`)
	hexBody     = regexp.MustCompile(`x'[0-9a-f]+'`)
)

// shownInserts returns the statements with which the manual, the console and the commands write an event.
func shownInserts(t *testing.T) (postgres, mysql []string) {
	t.Helper()
	texts := []string{(&inbox.Source{Provider: inbox.ProviderOutbox}).OtherWay()}
	root := os.DirFS("..")
	for _, pattern := range []string{"README.md", "docs/*.md", "docs/guides/*.md", "console/ui/*.tsx"} {
		files, _ := fs.Glob(root, pattern) // the patterns are valid
		for _, file := range files {
			text, err := fs.ReadFile(root, file)
			if err != nil {
				t.Fatal(err)
			}
			texts = append(texts, string(text))
		}
	}
	all := strings.Join(texts, "\n")
	mysqlBlocks := strings.Join(mysqlBlock.FindAllString(all, -1), "\n")
	for _, statement := range shownInsert.FindAllString(all, -1) {
		statement = strings.TrimRight(statement, `;"`)
		if strings.Contains(mysqlBlocks, statement) || hexBody.MatchString(statement) {
			mysql = append(mysql, statement)
		} else {
			postgres = append(postgres, statement)
		}
	}
	if want := strings.Count(all, "INSERT INTO outbox_task ("); len(postgres)+len(mysql) != want || mysql == nil {
		t.Fatalf("found %d statements for PostgreSQL and %d for MySQL, want %d in all", len(postgres), len(mysql), want)
	}
	return postgres, mysql
}

// withBody puts a body where a reader would: in the last parameter, or in place of the sample.
func withBody(statement, body string) (_ string, args []any) {
	if n := len(placeholder.FindAllString(statement, -1)); n > 0 {
		return statement, []any{"order.paid", "order-17", body}[3-n:]
	}
	if hexBody.MatchString(statement) {
		return hexBody.ReplaceAllLiteralString(statement, fmt.Sprintf("x'%x'", body)), nil
	}
	return sampleBody.ReplaceAllLiteralString(statement, body), nil
}

func TestShownStatementsKeepTheBody(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	conn := connect(t)
	if _, err := conn.Exec(ctx, outbox.Schema); err != nil {
		t.Fatal(err)
	}
	statements, _ := shownInserts(t)
	for _, statement := range statements {
		for _, body := range awkwardBodies {
			var stored []byte
			sql, args := withBody(numberPlaceholders(statement), body)
			_, err := conn.Exec(ctx, sql, args...)
			if err == nil {
				err = conn.QueryRow(ctx, `DELETE FROM outbox_task RETURNING body`).Scan(&stored)
			}
			if err != nil || string(stored) != body {
				t.Errorf("%s\nstores %s, %v; want %s", sql, stored, err, body)
			}
		}
	}
}
