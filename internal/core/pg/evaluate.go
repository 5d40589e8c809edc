package pg

// Evaluate returns a statement that evaluates a list of expressions, such as calls of set_config, and returns no rows
// and no columns. As the columns of a SELECT, each would cost about 40 bytes of the database's outgoing traffic.
//
// PostgreSQL needs every argument of num_nulls to check the condition, which is never true. So the statement doesn't
// rely on the planner to keep the unused columns of a subquery.
func Evaluate(expressions string) string { return `SELECT WHERE num_nulls(` + expressions + `) < 0` }
