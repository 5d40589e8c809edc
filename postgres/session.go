package postgres

import (
	"context"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// sessionSettings gives a session its own settings, whatever the server, the database, the role and the URL say now
// or later. A commit is on disk before it is reported: without that, a crash of PostgreSQL loses what was
// acknowledged. "local" and "remote_write" wait for the disk, and for standbys as somebody has chosen. The session
// hears warnings: see unconfirmed. And its statements wait for each other's rows, where a stricter isolation fails.
// No statement is compiled: one whose cost PostgreSQL overrates, as it does with many partitions or under keepPlans,
// would take far longer to compile than to run.
const sessionSettings = `
SELECT set_config('synchronous_commit', CASE commits WHEN 'off' THEN 'on' ELSE commits END, false),
       set_config('client_min_messages', 'warning', false),
       set_config('default_transaction_isolation', 'read committed', false),
       set_config('jit', 'off', false)
FROM current_setting('synchronous_commit') AS commits`

// settleSession is called once for each connection.
func settleSession(ctx context.Context, conn *pgx.Conn) error {
	_, err := conn.Exec(ctx, sessionSettings)
	return err
}

// unconfirmed makes an error of a commit that no standby has confirmed. If the wait for synchronous standbys is
// cancelled, PostgreSQL reports success and a warning: the commit is there, and a failover may lose it. The warning
// comes before the statement's end, so that whoever waits for that finds a closed connection: nobody knows whether
// he has committed. The text may be translated; the place is not.
func unconfirmed(conn *pgconn.PgConn, notice *pgconn.Notice) {
	if notice.File == "syncrep.c" {
		_ = conn.Close(context.Background())
	}
}
