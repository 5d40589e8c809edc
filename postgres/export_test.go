package postgres

import "time"

// MigrateFrom is Migrate with other files, such as a later release might have.
var MigrateFrom = migrate

// ClaimReady exports the statement of Claim, so that a test can EXPLAIN it.
const ClaimReady = claimReady

// ClaimOfTenants exports the statement of Claim for a handler with a tenant rate, so that a test can EXPLAIN it.
const ClaimOfTenants = claimOfTenants

// ResetFuturePending exports the statement that the leader runs twice a minute, so that a test can EXPLAIN it.
const ResetFuturePending = resetFuturePending

// ConnectTimeout bounds an attempt to connect.
func (db *DB) ConnectTimeout() time.Duration {
	return db.pool.raw.Pool().Config().ConnConfig.ConnectTimeout
}
