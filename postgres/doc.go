// Package postgres contains the SQL for inboxd's own database, except that of the features under internal. Each part of
// inboxd declares the methods that it needs in a small interface, which *DB implements. Errors wrap those of package
// inbox. The helpers that all statements share are in internal/pg.
//
// The files on the path of a message:
//   - insert, insert_params, insert_encoding, insert_pipeline: store a batch in one statement, and few round trips
//   - write_retry: retry a write if that can help
//   - duplicate, duplicate_type, former_id, bizkey: detect messages with a known id or business key
//   - stopped: park the deliveries whose expression was stopped
//   - lane, late_arrival, late_keys: ordered delivery, and late arrivals
//   - pass: the calls of internal/retries, for pass_rejected and for retries after a recovery
//   - wakeup, claim, claim_next, claim_failed, rate_limit: which instance delivers a message, and when
//   - claim_messages: read the claimed messages
//   - breaker, breaker_request, claim_pending: open breakers, their trials, and what may go past them
//   - claim_tenants: the rates of tenants
//   - supersede_rules, supersede, supersede_record, supersede_stored: latest_only
//   - source_keys, per_tenant: a message's object, tenant and lookup keys, and keys that are counted for each tenant
//   - insert_spooled: the steps of the insert for messages from the spool
//   - sent_body: the bodies that inboxd builds for handlers, stored before they are sent
//   - record, record_function, handler_gone: store the result of an attempt
//   - pull: look up and extend the claims of workers, and store when workers last polled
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
//   - leader_lease, reclaim, orphans, partitions: the leader's work, apart from internal/retention
//   - migrate, instance_urls: the schema, and the public URLs of running instances
//   - sequence_jump: the jumps of the sequences, which keep a number from being used twice
//   - future_times, clamp_codecs: times that are in the future or can't be represented
//
// Connections:
//   - features: the features whose methods DB embeds, and what DB hands them
//   - db, connect, failover, session, configured_conn, pooler: the pool, its sessions and their errors
//   - abandoned: the settings that end the transactions of a frozen or lost instance
package postgres
