// Package postgres contains the SQL for inboxd's own database, except that of the features under internal. Each part of
// inboxd declares the methods that it needs in a small interface, which *DB implements. Errors wrap those of package
// inbox. The helpers that all statements share are in internal/core/pg.
//
// Begin with one of these files:
//   - insert.go stores a batch of messages in one statement. Only internal/core/delivery changes their deliveries.
//   - sources.go and handlers.go are the registry, and snapshot.go keeps each instance's in-memory copy of it.
//   - db.go has the pool, and write_retry.go repeats a write if that can help.
//   - features.go lists the features whose methods DB embeds, and what DB hands them.
package postgres
