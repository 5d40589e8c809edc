package postgres

// An instance that freezes or loses its host in the middle of a transaction doesn't close its connection. Its session
// would keep its locks until TCP gives up: two hours by default, and never if the process is only frozen. One locked
// lane blocks every batch that touches it, so all other instances would soon answer 503. The settings in this file
// make PostgreSQL end such a session.

// limitIdle ends a transaction whose client has sent nothing for 10 s. inboxd never waits for anything slow inside a
// transaction. A shorter timeout is kept. A longer one is not, because some hosting providers set a day by default.
const limitIdle = `
       CASE WHEN current_setting('idle_in_transaction_session_timeout')::interval NOT BETWEEN '1 ms' AND '10 s'
            THEN set_config('idle_in_transaction_session_timeout', '10s', $local) END`

// detectLostClient ends a session 20 s after its client's host has stopped responding. limitIdle doesn't apply while
// PostgreSQL is waiting for the rest of a pipeline, or is sending a result. Behind a pooler these settings would only
// watch the pooler.
const detectLostClient = `,
       set_config('tcp_keepalives_idle', '10', false), set_config('tcp_keepalives_interval', '2', false),
       set_config('tcp_keepalives_count', '5', false)`

// limitUnread ends a session whose client has accepted no data for 20 s. On Linux this includes a client that is alive
// but doesn't read, so it is not for embedded functions, which may process their rows slowly.
const limitUnread = `, set_config('tcp_user_timeout', '20s', false)`

// limitIdleNow applies limitIdle to the rest of a transaction.
var limitIdleNow = newSettings(limitIdle, "").transaction
