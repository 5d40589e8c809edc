package doctor

import (
	"fmt"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/shell"
)

func dropSlot(slot string) string {
	return psql("SELECT pg_drop_replication_slot(" + quoteLiteral(slot) + ")")
}

// psql returns a shell command that runs a statement as inboxd's role.
func psql(statement string) string { return `psql "$INBOXD_DATABASE_URL" -c ` + ShellWord(statement) }

// asAdmin returns a shell command that runs a statement as the superuser postgres.
func asAdmin(c *inbox.Condition, statement string) string {
	return shell.AsSuperuser(c.Database, statement)
}

// setForRole returns a statement that sets a parameter for inboxd's role in its database. This overrides the settings
// of the server, the database and the role. The role itself is allowed to run the statement.
func setForRole(c *inbox.Condition, setting, value string) string {
	return fmt.Sprintf("ALTER ROLE %s IN DATABASE %s SET %s = %s", quoteIdentifier(c.Role), quoteIdentifier(c.Database),
		setting, value)
}

func setForServer(setting, value string) []string {
	return []string{psql("ALTER SYSTEM SET " + setting + " = " + value), psql("SELECT pg_reload_conf()")}
}

// quoteIdentifier quotes an SQL identifier.
func quoteIdentifier(identifier string) string {
	return `"` + strings.ReplaceAll(identifier, `"`, `""`) + `"`
}

// quoteLiteral quotes an SQL string literal.
func quoteLiteral(s string) string { return "'" + strings.ReplaceAll(s, "'", "''") + "'" }

// ShellWord quotes word for sh, bash, zsh and fish, unless it needs no quotes.
func ShellWord(word string) string { return shell.QuoteIfNeeded(word) }
