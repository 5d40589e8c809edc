package pg

// FlushThis makes this transaction's commit wait for the disk. Without a pooler, the session's settings ensure that.
const FlushThis = `
       CASE WHEN current_setting('synchronous_commit') = 'off' THEN set_config('synchronous_commit', 'on', true) END`

// AwaitStandbys waits until the synchronous standbys have the originals of a batch of duplicates. If a timeout or a
// restart interrupted an original's wait for the standbys, that commit is visible but a failover can lose it. A
// transaction that writes nothing doesn't wait, so this statement writes. Its confirmation covers all earlier commits.
// It writes only if synchronous standbys are configured.
const AwaitStandbys = `
SELECT pg_logical_emit_message(true, 'inboxd', ''), ` + FlushThis + `
WHERE current_setting('synchronous_standby_names') <> ''`

// IsReadOnly is true on a standby, and on a primary that an operator has fenced off.
const IsReadOnly = `(pg_is_in_recovery() OR current_setting('transaction_read_only') = 'on')`

// TryCommit is false if the database is read-only. Otherwise it fails whenever storing a message would: if the schema
// isn't migrated, or synchronous standbys don't respond.
const TryCommit = `CASE WHEN ` + IsReadOnly + ` THEN false
     ELSE (SELECT guard_sequences() AND count(*) >= 0 FROM (` + AwaitStandbys + `) AS w) END`
