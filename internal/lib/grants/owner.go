package grants

import (
	"context"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/lib/shell"
)

// findForeign omits the sequence of a column, because it always has the owner of its table.
const findForeign = withObjects + `
SELECT name, pg_get_userbyid(owner) FROM object
WHERE NOT of_column AND NOT pg_has_role($3::name, owner, 'USAGE')
ORDER BY kind DESC, name`

// Foreign returns the objects that role can't alter because another role owns them, and the owner of the first. Their
// names have no schema.
func (o Objects) Foreign(ctx context.Context, conn *pgx.Conn, role string) (names []string, owner string, err error) {
	var name, itsOwner string
	rows, _ := conn.Query(ctx, findForeign, pgx.QueryExecModeExec, o.Names, o.InAnySchema, role)
	_, err = pgx.ForEachRow(rows, []any{&name, &itsOwner}, func() error {
		if len(names) == 0 {
			owner = itsOwner
		}
		names = append(names, name)
		return nil
	})
	return names, owner, err
}

// transfer is one line without single quotes, so that it stays readable as a word of a shell command. ALTER TABLE also
// accepts views and sequences. A partition may have been dropped by the time that the statement runs.
const transfer = `DO $do$ DECLARE name text; BEGIN FOREACH name IN ARRAY string_to_array($n$%s$n$, $n$; $n$) LOOP ` +
	`EXECUTE format($n$ALTER %%s %%I.%%s OWNER TO %%I$n$, ` +
	`CASE WHEN name LIKE $n$%%)$n$ THEN $n$FUNCTION$n$ ELSE $n$TABLE IF EXISTS$n$ END, $n$%s$n$, name, $n$%s$n$); ` +
	`END LOOP; END $do$`

// TransferCommand returns a shell command that makes role the owner of the objects that Foreign has returned.
func TransferCommand(database, schema string, names []string, role string) string {
	return shell.AsSuperuser(database, fmt.Sprintf(transfer, strings.Join(names, "; "), schema, role))
}
