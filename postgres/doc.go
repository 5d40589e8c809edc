// Package postgres contains every SQL statement for inboxd's own database. Each part of inboxd declares the methods
// that it needs in a small interface, which *DB implements. Errors wrap those of package inbox.
//
// The files on the path of a message:
//   - insert, params, persist: store a batch in one statement, and retry where that can help
//   - duplicate, former, bizkey: detect messages with a known id or business key
//   - lane, late: ordered delivery, and late arrivals
//   - hint, claim, claim_failed, pace, breaker, breaker_request: which instance delivers a message, and when
//   - record, function, gone: store the result of an attempt
//
// The registry:
//   - sources, handlers, settings, audit: what operators register, and the audit log of their changes
//   - secrets, credentials, access, tokens, signin, url_secret: encrypted and hashed values
//   - snapshot, rows, subscribers: each instance's in-memory copy of the sources and handlers
//   - handler_reach: check a token's access to a handler's unfinished deliveries
//
// What operators see and do:
//   - browse, browse_type, browse_failed, browse_job, browse_lookup: lists of messages and deliveries
//   - browse_search, parked: search by content, and parked deliveries grouped by cause
//   - browse_timeline, browse_ledger, tail, tail_read: history and live events
//   - operate, jobs, jobs_run: retry, replay or discard one delivery or many
//   - jobs_missed, jobs_outcome: the messages that a handler has missed, and the results of a job's deliveries
//   - quarantine, accept, unregistered: refused requests, and requests to unknown paths
//   - stats, traffic, outbox, queue, queue_gap, queue_lease, condition, system, check: statistics and diagnostics
//   - health, unrouted, exposure: the measurements for health, and other roles' privileges on the tables
//   - notice: notices to operators
//
// Maintenance:
//   - lead, retention, archive, vacuum: the leader's work
//   - migrate, announce: the schema, and finding running instances
//   - recovery: report the jump of the sequences after a failover, a crash or a restore
//   - db, connect, server, session, settled, pooler: connections
//   - clock, readable: times that are in the future or can't be represented
package postgres
