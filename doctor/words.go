package doctor

import (
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/inboxd/inboxd/inbox"
)

// counted starts a sentence with a count, such as "1 delivery waits" or "At least 200 deliveries wait".
func counted(c inbox.Count, one, many string) string {
	switch {
	case c.AtLeast:
		return fmt.Sprintf("At least %d %s", c.N, many)
	case c.N == 1:
		return "1 " + one
	}
	return fmt.Sprintf("%d %s", c.N, many)
}

// sentence makes text end with exactly one period, unless it ends with a question mark. The text may end with an
// external error message, with or without its own period.
func sentence(text string) string {
	if text = strings.TrimRight(text, ". "); !strings.HasSuffix(text, "?") {
		text += "."
	}
	return text
}

func rounded(d time.Duration) time.Duration { return d.Round(time.Second) }

func moment(t time.Time) string { return t.UTC().Format(time.RFC3339) }

func size(bytes int64) string {
	n, units := float64(bytes), []string{"B", "kB", "MB", "GB", "TB"}
	for n >= 1000 && len(units) > 1 {
		n, units = n/1000, units[1:]
	}
	return fmt.Sprintf("%.3g %s", n, units[0])
}

func dropSlot(slot string) string { return psql("SELECT pg_drop_replication_slot(" + text(slot) + ")") }

// psql returns a shell command that runs a statement as inboxd's role.
func psql(statement string) string { return `psql "$INBOXD_DATABASE_URL" -c ` + ShellWord(statement) }

// asAdmin returns a shell command that runs a statement as the superuser postgres.
func asAdmin(c *inbox.Condition, statement string) string {
	return "psql --username postgres --dbname " + ShellWord(c.Database) + " -c " + ShellWord(statement)
}

// setForRole returns a statement that sets a parameter for inboxd's role in its database. This overrides the settings
// of the server, the database and the role. The role itself is allowed to run the statement.
func setForRole(c *inbox.Condition, setting, value string) string {
	return fmt.Sprintf("ALTER ROLE %s IN DATABASE %s SET %s = %s", name(c.Role), name(c.Database), setting, value)
}

func setForServer(setting, value string) []string {
	return []string{psql("ALTER SYSTEM SET " + setting + " = " + value), psql("SELECT pg_reload_conf()")}
}

var plainWord = regexp.MustCompile(`^[\w./-][\w.:/@%+=-]*$`)

// name quotes an SQL identifier.
func name(identifier string) string { return `"` + strings.ReplaceAll(identifier, `"`, `""`) + `"` }

// text quotes an SQL string literal.
func text(s string) string { return "'" + strings.ReplaceAll(s, "'", "''") + "'" }

// ShellWord quotes word for a shell, if necessary. Backslashes are placed outside the single quotes, because fish
// treats them as escapes inside single quotes.
func ShellWord(word string) string {
	if plainWord.MatchString(word) {
		return word
	}
	return "'" + strings.NewReplacer("'", `'\''`, `\`, `'\\'`).Replace(word) + "'"
}
