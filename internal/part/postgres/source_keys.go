package postgres

import "github.com/inboxd/inboxd/internal/inbox"

// WithLookupKeys sets the function with which snapshots read the lookup keys of the messages that they route.
func WithLookupKeys(read func(*inbox.Source, *inbox.Message) []inbox.LookupValue) Option {
	return func(db *DB) { db.lookupValues = read }
}

// WithTenants sets the function with which snapshots read the tenants of the messages that they route.
func WithTenants(read func(*inbox.Source, *inbox.Message) string) Option {
	return func(db *DB) { db.tenantOf = read }
}
