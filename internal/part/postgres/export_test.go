package postgres

import "time"

// MigrateFrom is Migrate with other files, such as a later release might have.
var MigrateFrom = migrate

// CheckStopped is Migrate's check for running instances.
var CheckStopped = checkStopped

// ConnectTimeout bounds an attempt to connect.
func (db *DB) ConnectTimeout() time.Duration {
	return db.pool.raw.Pool().Config().ConnConfig.ConnectTimeout
}
