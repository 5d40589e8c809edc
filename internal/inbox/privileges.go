package inbox

// Exposure reports that other PostgreSQL roles have privileges on inboxd's tables or on an outbox.
type Exposure struct {
	Source string // the outbox's source; "" for tables in inboxd's own database
	Outbox bool   // the tables are a service's: its outbox, or its receiver's inbox_seen
	Roles  string // the role names, separated by commas
	Revoke string // the SQL statements that revoke the privileges
}
