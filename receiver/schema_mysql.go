package receiver

import _ "embed"

// SchemaMySQL is like Schema, for a service on MySQL or MariaDB. Once supports only PostgreSQL, so such a service
// inserts the id itself, as docs/receiving.md shows.
//
//go:embed schema.mysql.sql
var SchemaMySQL string
