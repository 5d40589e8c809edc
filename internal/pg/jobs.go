package pg

// MaxRunningJobs limits the number of jobs, and of erasures, that the leader runs in turn.
const MaxRunningJobs = 100

// LockReplays takes the lock that serializes the replays of a message, for many messages. It locks them in order of id
// to avoid deadlocks.
const LockReplays = `
SELECT count(pg_advisory_xact_lock(hashtextextended('inboxd.replay', id)))
FROM (SELECT id FROM unnest(@ids::bigint[]) AS id ORDER BY id) AS ordered`
