package outbox_test

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/outbox"
	"github.com/inboxd/inboxd/receiver"
)

var (
	codeBlock   = regexp.MustCompile("(?s)\n```(java|python|js|php|sql)\n(.*?)\n```")
	recipe      = regexp.MustCompile("(?s)INSERT INTO (outbox_task|inbox_seen).*?(?:\"\"\"|`|SQL|$)")
	placeholder = regexp.MustCompile(`\?|%s|\$\d`)
)

// numberPlaceholders replaces the placeholders of other languages' drivers with PostgreSQL's.
func numberPlaceholders(sql string) string {
	n := 0
	return placeholder.ReplaceAllStringFunc(sql, func(string) string { n++; return fmt.Sprintf("$%d", n) })
}

// The SQL that the manual shows for services in other languages behaves like the packages.
func TestRecipes(t *testing.T) {
	t.Parallel()
	ctx, conn := t.Context(), connect(t)
	if _, err := conn.Exec(ctx, outbox.Schema+receiver.Schema); err != nil {
		t.Fatal(err)
	}
	var pages []byte
	for _, name := range []string{"outbox", "receiving"} {
		page, err := os.ReadFile("../docs/" + name + ".md")
		if err != nil {
			t.Fatal(err)
		}
		pages = append(pages, page...)
	}
	ran := make(map[string]int)
	for _, block := range codeBlock.FindAllStringSubmatch(string(pages), -1) {
		for _, found := range recipe.FindAllStringSubmatch(block[2], -1) {
			language, table, sql := block[1], found[1], strings.TrimRight(found[0], "\"`SQL")
			sql = numberPlaceholders(sql)
			ran[language+" "+table]++
			switch {
			case language == "sql":
				for _, want := range []int64{1, 0} {
					if tag, err := conn.Exec(ctx, sql); err != nil || tag.RowsAffected() != want {
						t.Errorf("%s\nwrites %d events, %v; want %d", sql, tag.RowsAffected(), err, want)
					}
				}
			case table == "outbox_task":
				if _, err := conn.Exec(ctx, sql, "order.paid", "order-17", `{"name": "Zoë \\"}`); err != nil {
					t.Errorf("%s\n%s: %v", sql, language, err)
				}
			default:
				for _, want := range []int{1, 2} {
					var times int
					if err := conn.QueryRow(ctx, sql, "msg_7#0 "+language, 41).Scan(&times); err != nil || times != want {
						t.Errorf("%s\n%s: times = %d, %v; want %d", sql, language, times, err, want)
					}
				}
			}
		}
	}
	for _, want := range []string{
		"java outbox_task", "python outbox_task", "js outbox_task", "php outbox_task", "sql outbox_task",
		"java inbox_seen", "python inbox_seen", "js inbox_seen", "php inbox_seen",
	} {
		if ran[want] != 1 {
			t.Errorf("the manual has %d recipes of %s, want 1", ran[want], want)
		}
	}

	// Write the same event with the package.
	err := pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error {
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
