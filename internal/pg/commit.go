package pg

// FlushThis makes this transaction's commit wait for the disk. Without a pooler, the session's settings ensure that.
const FlushThis = `
       CASE WHEN current_setting('synchronous_commit') = 'off' THEN set_config('synchronous_commit', 'on', true) END`

// AwaitStandbys waits until the synchronous standbys have the originals of a batch of duplicates. If a timeout or a
// restart interrupted an original's wait for the standbys, that commit is visible but a failover can lose it. A
// transaction that writes nothing doesn't wait, so this statement writes. Its confirmation covers all earlier commits.
const AwaitStandbys = `
SELECT pg_logical_emit_message(true, 'inboxd', ''), ` + FlushThis + `
WHERE current_setting('synchronous_standby_names') <> ''`
