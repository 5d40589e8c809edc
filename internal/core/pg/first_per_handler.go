package pg

import "fmt"

// FirstPerHandler returns a recursive CTE with the given name. It has each handler's first delivery among those that
// match condition, and reads only one entry per handler from the condition's partial index. columns must be a prefix
// of that index, starting with handler_id.
func FirstPerHandler(name, columns, condition string) string {
	return fmt.Sprintf(`%[1]s AS (
    (SELECT %[2]s FROM delivery WHERE %[3]s ORDER BY %[2]s LIMIT 1)
    UNION ALL
    SELECT next.* FROM %[1]s CROSS JOIN LATERAL (
        SELECT %[2]s FROM delivery WHERE %[3]s AND handler_id > %[1]s.handler_id ORDER BY %[2]s LIMIT 1
    ) AS next
)`, name, columns, condition)
}
