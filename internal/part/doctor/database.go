package doctor

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/grants"
	"github.com/inboxd/inboxd/internal/lib/units"
)

const (
	maxClockSkew            = 10 * time.Second // a larger difference can't be explained by a slow response
	minTimeout              = 5 * time.Second  // must match docs/install.md
	minFreeConnections      = 10
	minPartitionsAhead      = 24 * time.Hour   // the leader creates them two weeks ahead
	maxSnapshotAge          = 10 * time.Minute // backups of small databases finish sooner
	maxSnapshotTransactions = 1_000_000        // for a snapshot whose age is unknown
	connectionsPerInstance  = 28               // must match docs/install.md
	shortTimeoutEffect      = "inboxd raises the timeout to 5 s for its own statements. " +
		"Embedded functions, and VACUUM behind a pooler, can still time out."
	// Without the database, the checks can't tell which instances have a spool.
	unlessSpooled  = "An instance with a working spool keeps the requests there. Otherwise providers must retry them."
	noWritesEffect = "Nothing is committed or delivered. " + unlessSpooled
)

func (e *examination) clock(at, before, after time.Time) {
	off := before.Sub(at)
	way := "behind"
	if ahead := at.Sub(after); ahead > off {
		off, way = ahead, "ahead of"
	}
	if off < maxClockSkew {
		return
	}
	e.report(severityWarning, "clock_off",
		fmt.Sprintf("PostgreSQL's clock is %s %s the clock of this inboxd instance.", rounded(off), way),
		"One of the two clocks is wrong. inboxd uses PostgreSQL's clock. "+
			"If that clock is wrong, valid requests are refused as too old or too new.", "timedatectl set-ntp true")
}

// database checks PostgreSQL's own state and settings, independently of inboxd's tables.
func (e *examination) database(c *inbox.Condition) {
	switch {
	case e.instance != nil && e.instance.ReadOnly:
	case c.Standby:
		e.report(severityError, "database_read_only", "The database is read-only: it is a standby.", noWritesEffect)
	case c.ReadOnly:
		const setting = "default_transaction_read_only"
		e.report(severityError, "database_read_only", "The database is read-only: "+setting+" is on.", noWritesEffect,
			psql("BEGIN READ WRITE; "+setForRole(c, setting, "off")+"; COMMIT"))
	}
	e.privileges(c)
	for _, t := range c.Timeouts {
		problem := fmt.Sprintf("%s is %s for inboxd's sessions; it should be 0, or 5 s or more.", t.Name,
			units.Duration(t.Limit))
		switch {
		case t.Limit >= minTimeout:
		case t.InURL:
			e.report(severityWarning, "timeout_short", problem+" Remove the setting from the database URL.", shortTimeoutEffect)
		default:
			e.report(severityWarning, "timeout_short", problem, shortTimeoutEffect, psql(setForRole(c, t.Name, "0")))
		}
	}
	if !c.Autovacuum {
		e.report(severityWarning, "autovacuum_off", "autovacuum is off.", "Tables and indexes grow and statements get slow.",
			setForServer("autovacuum", "on")...)
	}
	if c.Allowed-c.Connections < minFreeConnections {
		e.report(severityWarning, "connections_short",
			fmt.Sprintf("%d of PostgreSQL's %d connections are in use.", c.Connections, c.Allowed),
			fmt.Sprintf("Each instance needs up to %d connections, and can't commit requests without them. "+
				"Raise max_connections and restart PostgreSQL.",
				connectionsPerInstance),
			psql(fmt.Sprintf("ALTER SYSTEM SET max_connections = %d", 2*c.Allowed)))
	}
	if c.Pooled {
		e.report(severityNote, "pooler", "The database URL points to a connection pooler in transaction mode.",
			"This is supported, but statements are planned on every execution, other instances notice new messages later, "+
				"and migrations need a direct connection to PostgreSQL.")
	}
	for _, s := range c.Slots {
		e.report(severityError, "wal_held",
			fmt.Sprintf("PostgreSQL keeps %s of WAL for the inactive replication slot %s.",
				humanize.IBytes(uint64(s.Bytes)), s.Name),
			"The disk will fill up, and then no messages can be stored. If a standby still needs the slot, start the "+
				"standby instead of dropping the slot; otherwise the standby must be recreated.", dropSlot(s.Name))
	}
}

// privileges checks the privileges of inboxd's role. inboxd creates and drops partitions and vacuums busy tables, which
// only a table's owner can do.
func (e *examination) privileges(c *inbox.Condition) {
	if !c.MayCreate && c.Schema != "" {
		e.report(severityError, "rights_missing",
			fmt.Sprintf("The role %s may not create tables in the schema %s.", c.Role, c.Schema),
			"Migrations fail, and inboxd can't create partitions for future days. "+
				"Without partitions, no messages can be stored.",
			asAdmin(c, fmt.Sprintf("GRANT USAGE, CREATE ON SCHEMA %s TO %s", quoteIdentifier(c.Schema),
				quoteIdentifier(c.Role))))
	}
	if len(c.Foreign) == 0 {
		return
	}
	severity, effect := severityWarning, "Migrations and retention can fail with this role."
	if slices.ContainsFunc(c.Foreign, isMaintained) {
		severity = severityError
		effect = "inboxd can't create partitions for future days. Without partitions, no messages can be stored."
	}
	e.report(severity, "rights_missing",
		fmt.Sprintf("The role %s doesn't own all of inboxd's objects: %s is owned by %s.", c.Role, c.Foreign[0], c.Owner),
		effect, grants.TransferCommand(c.Database, c.Schema, c.Foreign, c.Role))
}

// isMaintained reports whether inboxd partitions or vacuums the table.
func isMaintained(table string) bool {
	return slices.Contains([]string{"inbox_message", "outcome", "attempt", "delivery", "lane"}, table)
}

// durability checks the settings that decide what a crash can lose.
func (e *examination) durability(d inbox.Durability) {
	if d.Neon {
		if d.SynchronousCommit == "local" {
			e.report(severityError, "commit_local", "synchronous_commit is local, so commits don't wait for Neon's storage.",
				"A crash of PostgreSQL's machine can lose acknowledged messages.",
				psql("ALTER ROLE CURRENT_USER SET synchronous_commit = on"))
		}
		return
	}
	if !d.Fsync {
		e.report(severityError, "fsync_off", "fsync is off.",
			"A crash of PostgreSQL's machine can lose acknowledged messages or corrupt the whole database.",
			setForServer("fsync", "on")...)
	}
	if !d.FullPageWrites {
		e.report(severityWarning, "full_page_writes_off", "full_page_writes is off.",
			"A crash of PostgreSQL's machine can leave partially written pages, unless its file system prevents partial "+
				"page writes.",
			setForServer("full_page_writes", "on")...)
	}
}

// poolFull reports a pooler that has no session for a new connection, and returns whether err shows that.
func (e *examination) poolFull(err error) bool {
	cause, ok := errors.AsType[interface {
		error
		PoolFull() bool
	}](err)
	if !ok || !cause.PoolFull() {
		return false
	}
	e.report(severityError, "pool_full", fmt.Sprintf("The connection pooler's pool seems to be full: %s.", cause),
		fmt.Sprintf("Requests that need a new connection aren't committed. In session mode, each instance needs "+
			"up to %d sessions. Raise the pool size (PgBouncer's default_pool_size is 20 by default), lower "+
			"--connections, or connect to PostgreSQL directly. SHOW POOLS in PgBouncer's console lists waiting clients.",
			connectionsPerInstance))
	return true
}

// system checks the durability settings, the schema version, the leader, the partitions and old snapshots.
func (e *examination) system(s *inbox.System) {
	e.durability(s.Durability)
	if s.Schema.Newer() != "" {
		e.report(severityWarning, "schema_new",
			fmt.Sprintf("A newer release of inboxd has migrated the database to schema %d; this release knows schema %d.",
				s.Schema.Applied, s.Schema.Known),
			"This release can run alongside the next release only. Upgrade this instance too.")
	}
	if s.Schema.Applied < s.Schema.Known {
		e.report(severityError, "schema_old",
			fmt.Sprintf("The database has schema %d; this release of inboxd needs %d.", s.Schema.Applied, s.Schema.Known),
			"Statements fail, so requests may not be committed.", "inboxd migrate up")
	}
	if !s.Leader.ExpiresAt.After(s.At) {
		e.report(severityError, "no_leader", "No inboxd instance with the role processor is running.",
			"Nothing is delivered, and no partitions are created for future days. If one does run, it can't write "+
				"to the database, which may be full.", inbox.ServeProcessor.Command())
	}
	for _, t := range s.Tables {
		if len(t.Partitions) > 0 && t.Until.Before(s.At.Add(minPartitionsAhead)) {
			e.report(severityWarning, "partitions_missing",
				fmt.Sprintf("The partitions of the table %s end at %s.", t.Name, formatTime(t.Until)),
				"The first request of each later day must wait while its partition is created. "+
					"Check the leader's log to see why it doesn't create partitions in advance.")
		}
		for _, p := range t.Partitions {
			if p.Default {
				e.report(severityWarning, "default_partition",
					fmt.Sprintf("The table %s has a default partition, %s, which inboxd didn't create.", t.Name, p.Name),
					"Rows in the default partition are never removed, and they prevent creating the partitions for their days.",
					psql(fmt.Sprintf("ALTER TABLE %s DETACH PARTITION %s", quoteIdentifier(t.Name), quoteIdentifier(p.Name))))
			}
		}
	}
	if h := s.Oldest; h != nil && (h.Open >= maxSnapshotAge || h.Age >= maxSnapshotTransactions) {
		since := ""
		if h.Open > 0 {
			since = " for " + rounded(h.Open)
		}
		e.report(severityWarning, "snapshot_held",
			fmt.Sprintf("The %s %s has held an old snapshot%s.", h.Kind, h.Name, since),
			"PostgreSQL can't remove dead rows while the snapshot exists, so tables grow and statements get slow.",
			releaseSnapshot(h)...)
	}
}

// releaseSnapshot returns the commands that release an old snapshot.
func releaseSnapshot(h *inbox.Holder) []string {
	switch h.Kind {
	case "prepared transaction":
		return []string{psql("ROLLBACK PREPARED " + quoteLiteral(h.Name))}
	case "replication slot":
		return []string{dropSlot(h.Name)}
	}
	return []string{psql(fmt.Sprintf("SELECT pg_terminate_backend(%d)", h.PID))}
}

// growth reports a source whose messages are never removed. PostgreSQL can't report free disk space, so the finding
// shows the size and daily growth of the tables.
func (e *examination) growth(s *inbox.System, sources []*inbox.Source) {
	i := slices.IndexFunc(sources, func(s *inbox.Source) bool { return s.Enabled && s.Retention.MessageDays == 0 })
	if i < 0 {
		return
	}
	var all, day int64
	yesterday := s.At.UTC().Truncate(24 * time.Hour).Add(-24 * time.Hour)
	for _, t := range s.Tables {
		all += t.Bytes
		for _, p := range t.Partitions {
			if p.From.Equal(yesterday) {
				day += p.Bytes
			}
		}
	}
	of := sources[i].Name
	e.report(severityNote, "kept_forever", "The messages of the source "+of+" are kept forever.",
		fmt.Sprintf("The disk will eventually fill up. inboxd's tables use %s, of which %s was added yesterday.",
			humanize.IBytes(uint64(all)), humanize.IBytes(uint64(day))),
		fmt.Sprintf("inboxd sources change %s --message-days %d", of, inbox.DefaultRetention.MessageDays)).Source = of
}
