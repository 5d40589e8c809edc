package shell

// AsSuperuser returns a command that runs an SQL statement in a database, as PostgreSQL's superuser postgres.
func AsSuperuser(database, statement string) string {
	return "psql --username postgres --dbname " + QuoteIfNeeded(database) + " -c " + QuoteIfNeeded(statement)
}
