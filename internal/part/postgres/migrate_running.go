package postgres

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/lib/periodic"
)

const (
	// Only the previous release may run during a migration.
	previousRelease = "0.4.7"
	previousSchema  = 92

	// Every release reports, and renews the leader's lease, every 5 s. An instance that misses four turns has stopped.
	stoppedAfter  = 20 * time.Second
	heartbeatPoll = 250 * time.Millisecond
)

const (
	readTables = `SELECT to_regclass('goose_db_version') IS NOT NULL, to_regclass('instance') IS NOT NULL`

	readSchemaVersion = `SELECT coalesce(max(version_id), 0) FROM goose_db_version WHERE is_applied`

	// readReports omits the instances of this release, which may have started without waiting for the migration.
	readReports = `
SELECT name, reported_at FROM instance
WHERE reported_at > now() - $1::interval AND NOT state @> '{"sheet_keys": true}' ORDER BY name`

	// readLease is for schemas without the table instance, in which this release doesn't lead. It checks that again,
	// because another process may be migrating.
	readLease = `
SELECT owner, expires_at FROM leader WHERE expires_at > now() - $1::interval AND to_regclass('instance') IS NULL`
)

// runningError refuses a migration that would break the instances that are running.
type runningError struct {
	schema    int64
	instances []string
}

func (e *runningError) Error() string {
	return fmt.Sprintf("migrate the database: its schema %d is older than that of %s, and instances are running "+
		"(%s). They can't run on the new schema, so nothing was changed. Stop them first, or upgrade them to %[2]s",
		e.schema, previousRelease, strings.Join(e.instances, ", "))
}

// heartbeat is a time that a running instance keeps changing.
type heartbeat struct {
	Instance string
	At       time.Time
}

// checkStopped returns a *runningError if instances are running on a schema that is older than the previous release's.
//
// A recent heartbeat proves nothing: its instance may have been killed, or the database may be a copy. So only a
// heartbeat that changes counts, and checkStopped watches recent ones for up to patience.
func checkStopped(ctx context.Context, conn *pgx.Conn, patience time.Duration) error {
	_, heartbeats, err := awaitHeartbeats(ctx, conn)
	if err != nil {
		return err
	}
	first := make(map[string]time.Time, len(heartbeats))
	for _, h := range heartbeats {
		first[h.Instance] = h.At
	}

	deadline := time.Now().Add(patience) // a heartbeat from a clock that was ahead stays recent
	for len(heartbeats) > 0 && time.Now().Before(deadline) {
		if !periodic.Sleep(ctx, heartbeatPoll) {
			return context.Cause(ctx)
		}
		var schema int64
		schema, heartbeats, err = awaitHeartbeats(ctx, conn)
		if err != nil {
			return err
		}

		var running []string
		for _, h := range heartbeats {
			if !h.At.Equal(first[h.Instance]) {
				running = append(running, h.Instance)
			}
		}
		if len(running) > 0 {
			return &runningError{schema: schema, instances: running}
		}
	}
	return nil
}

// awaitHeartbeats repeats readHeartbeats while another session, such as another migration, has locked its tables.
func awaitHeartbeats(ctx context.Context, conn *pgx.Conn) (int64, []heartbeat, error) {
	for {
		schema, heartbeats, err := readHeartbeats(ctx, conn)
		if !pg.LockRefused(err) || !periodic.Sleep(ctx, heartbeatPoll) {
			return schema, heartbeats, err
		}
	}
}

// readHeartbeats returns the schema's version. If that is older than the previous release's, it also returns the
// recent heartbeats.
func readHeartbeats(ctx context.Context, conn *pgx.Conn) (schema int64, heartbeats []heartbeat, err error) {
	var hasVersions, hasReports bool
	err = conn.QueryRow(ctx, readTables).Scan(&hasVersions, &hasReports)
	if err != nil || !hasVersions {
		return 0, nil, err
	}

	err = conn.QueryRow(ctx, readSchemaVersion).Scan(&schema)
	if err != nil || schema == 0 || schema >= previousSchema {
		return schema, nil, err
	}

	statement := readLease
	if hasReports {
		statement = readReports
	}
	rows, _ := conn.Query(ctx, statement, stoppedAfter)
	heartbeats, err = pgx.CollectRows(rows, pgx.RowToStructByPos[heartbeat])
	return schema, heartbeats, err
}
