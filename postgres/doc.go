// Package postgres contains the SQL for inboxd's own database, except that of the features under internal. Each part of
// inboxd declares the methods that it needs in a small interface, which *DB implements. Errors wrap those of package
// inbox. The helpers that all statements share are in internal/pg.
//
// The files on the path of a message, whose deliveries only internal/delivery changes:
//   - insert, insert_params, insert_encoding, insert_pipeline: store a batch in one statement, and few round trips
//   - insert_keyed: the steps of the insert for business keys and lanes
//   - insert_spooled: those for messages from the spool
//   - insert_single: a cheaper statement for one ordered message
//   - write_retry: retry a write if that can help
//   - duplicate, duplicate_type, duplicate_version, former_id: detect messages with a known id
//   - source_keys, per_tenant: a message's tenant and lookup keys, and keys that are counted for each tenant
//   - deliveries, record_function: the released methods that claim deliveries and record their results
//   - wakeup, rate_limit: which instance delivers a message, and when
//   - claim_messages: read the claimed messages
//   - breaker, breaker_request, handler_gone: open breakers, their trials, and handlers that have answered 410
//   - sent_body: the bodies that inboxd builds for handlers, stored before they are sent
//   - pull: store when workers last polled
//
// The registry:
//   - sources, handlers, settings, audit: what operators register, and the audit log of their changes
//   - secrets, credentials, access_keys, api_key, url_secret, url_alert: encrypted and hashed values
//   - snapshot, snapshot_rows, subscribers: each instance's in-memory copy of the sources and handlers
//   - installation: the name in the installation's webhook-ids
//   - apply, apply_draft: change many sources and handlers in one transaction, or try that in memory
//   - handler_scope: check a token's access to a handler's unfinished deliveries
//
// What operators see and do:
//   - delivery_actions, timeline: retry, replay or discard one delivery, and a message's history
//   - db_condition: the new connection on which internal/diagnosis inspects the database
//   - notice, notice_alert: notices to operators, and the special rules for alert handlers
//
// Maintenance:
//   - leader_lease, orphans, partitions: the leader's work, apart from internal/retention
//   - migrate, instance_urls: the schema, and the public URLs of running instances
//   - sequence_jump: the jumps of the sequences, which keep a number from being used twice
//   - clamp_codecs: times that can't be represented
//
// Connections:
//   - features: the features whose methods DB embeds, and what DB hands them
//   - db, connect, failover, session, configured_conn, pooler: the pool, its sessions and their errors
//   - abandoned: the settings that end the transactions of a frozen or lost instance
package postgres
