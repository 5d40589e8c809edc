package outbox_test

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/outbox"
)

var (
	codeBlock   = regexp.MustCompile("(?s)\n```(java|python|js|php|sql)\n(.*?)\n```")
	recipe      = regexp.MustCompile("(?s)INSERT INTO outbox_task.*?(?:\"\"\"|`|SQL|$)")
	placeholder = regexp.MustCompile(`\?|%s|\$\d`)
)

// numberPlaceholders replaces the placeholders of other languages' drivers with PostgreSQL's.
func numberPlaceholders(sql string) string {
	n := 0
	return placeholder.ReplaceAllStringFunc(sql, func(string) string { n++; return fmt.Sprintf("$%d", n) })
}

// The SQL that the manual shows for services in other languages behaves like the package. The tests in
// e2e/services run the code around it.
func TestRecipes(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	conn := connect(t)
	if _, err := conn.Exec(ctx, outbox.Schema); err != nil {
		t.Fatal(err)
	}
	page, err := os.ReadFile("../docs/outbox.md")
	if err != nil {
		t.Fatal(err)
	}
	ran := make(map[string]int)
	for _, block := range codeBlock.FindAllStringSubmatch(string(page), -1) {
		for _, found := range recipe.FindAllStringSubmatch(block[2], -1) {
			language := block[1]
			sql := strings.TrimRight(found[0], "\"`SQL")
			sql = numberPlaceholders(sql)
			ran[language]++
			switch language {
			case "sql":
				for _, want := range []int64{1, 0} {
					if tag, err := conn.Exec(ctx, sql); err != nil || tag.RowsAffected() != want {
						t.Errorf("%s\nwrites %d events, %v; want %d", sql, tag.RowsAffected(), err, want)
					}
				}
			default:
				if _, err := conn.Exec(ctx, sql, "order.paid", "order-17", `{"name": "Zoë \\"}`); err != nil {
					t.Errorf("%s\n%s: %v", sql, language, err)
				}
			}
		}
	}
	for _, want := range []string{"java", "python", "js", "php", "sql"} {
		if ran[want] != 1 {
			t.Errorf("the manual has %d recipes of %s, want 1", ran[want], want)
		}
	}

	// Write the same event with the package.
	err = pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error {
		return outbox.Write(ctx, tx, outbox.Event{
			Type: "order.paid", OrderingKey: "order-17", Body: []byte(`{"name": "Zoë \\"}`),
		})
	})
	if err != nil {
		t.Fatal(err)
	}
	var events, kinds int
	err = conn.QueryRow(ctx, `
SELECT count(*), count(DISTINCT (message_type, headers, content_type, body, status)) FROM outbox_task
WHERE ordering_key = 'order-17'`).Scan(&events, &kinds)
	if err != nil || events != 5 || kinds != 1 {
		t.Errorf("%d events of %d kinds, %v; want 5 that are alike", events, kinds, err)
	}
}
