// Package postgres contains the SQL for inboxd's own database, except that of the features under internal. Each part of
// inboxd declares the methods that it needs in a small interface, which *DB implements. Errors wrap those of package
// inbox. The helpers that all statements share are in internal/pg.
//
// The files on the path of a message:
//   - insert, insert_params, write_retry: store a batch in one statement, and retry where that can help
//   - duplicate, former_id, bizkey: detect messages with a known id or business key
//   - lane, late_arrival: ordered delivery, and late arrivals
//   - wakeup, claim, claim_failed, rate_limit, breaker, breaker_request: which instance delivers a message, and when
//   - sent_body: the bodies that inboxd builds for handlers, stored before they are sent
//   - record, record_function, handler_gone: store the result of an attempt
//   - pull: look up and extend the claims of workers, and store when workers last polled
//
// The registry:
//   - sources, handlers, settings, audit: what operators register, and the audit log of their changes
//   - secrets, credentials, access_keys, api_key, tokens, signin, url_secret, url_alert: encrypted and hashed values
//   - snapshot, snapshot_rows, subscribers: each instance's in-memory copy of the sources and handlers
//   - installation: the name in the installation's webhook-ids
//   - apply: change many sources and handlers in one transaction
//   - handler_scope: check a token's access to a handler's unfinished deliveries
//
// What operators see and do:
//   - browse, browse_walk: lists of messages and deliveries, and the scan in steps behind them
//   - browse_status, browse_type, browse_failed, browse_job: the scan's statements for each kind of filter
//   - browse_message, browse_lookup: read a message with its deliveries, by id or by key
//   - browse_search, parked_causes: search by content, and parked deliveries grouped by cause
//   - browse_timeline, browse_ledger, tail, tail_read: history and live events
//   - listen, listen_read: the listeners of inboxd listen, and the messages that they read
//   - delivery_actions, jobs, jobs_run: retry, replay or discard one delivery or many
//   - jobs_missed, jobs_outcome: the messages that a handler has missed, and the results of a job's deliveries
//   - quarantine, quarantine_accept, unregistered: refused requests, and requests to unknown paths
//   - erase, erase_answers: erase messages, and the handlers' answers to them
//   - erasure_job, erasure_search: erase all messages that match a filter
//   - stats, backlog, traffic: statistics
//   - outbox, queue, queue_gap, queue_lease: the state of outboxes and queues
//   - db_condition, system, invariants, privileges: diagnose the database
//   - health, unrouted: the measurements for health
//   - notice, notice_alert: notices to operators, and the special rules for alert handlers
//
// Maintenance:
//   - leader_lease, reclaim, orphans, partitions, retention, archive, vacuum: the leader's work
//   - migrate, instance_urls: the schema, and the public URLs of running instances
//   - sequence_jump: the jumps of the sequences, which keep a number from being used twice
//   - future_times, clamp_codecs: times that are in the future or can't be represented
//
// Connections:
//   - features: the features whose methods DB embeds
//   - db, connect, failover, session, configured_conn, pooler: the pool, its sessions and their errors
//   - abandoned: the settings that end the transactions of a frozen or lost instance
package postgres
