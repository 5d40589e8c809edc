package asprovider

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
)

// A handler gets signatures only for the sources that it subscribes to. But if it loses a source, its app would refuse
// the backlog for good. So a row of signed_backlog lets it finish those deliveries, at the destination that it had.

const (
	noteLost = `
INSERT INTO signed_backlog (handler_id, source_id, lost_at, destination, gets_secret, began_at, url_mac)
VALUES (@handler, @source, clock_timestamp(), @destination, @gets_secret, now(), @url_mac)
ON CONFLICT (handler_id, source_id) DO UPDATE
SET lost_at = excluded.lost_at, destination = excluded.destination, gets_secret = excluded.gets_secret,
    began_at = excluded.began_at, url_mac = excluded.url_mac`

	// inBacklog is true of a delivery d that was unfinished when b was noted. An original delivery exists only if the
	// handler subscribed on arrival, so that includes one which was committed concurrently with the change.
	inBacklog = `d.source_id = b.source_id AND (d.replay_no = 0 OR d.replayed_at < b.lost_at)`

	readSources = `
SELECT id, name, provider FROM source WHERE deleted_at IS NULL AND (name = ANY (@names) OR '*' = ANY (@names))
ORDER BY id`

	isBacklog = `SELECT EXISTS (SELECT FROM signed_backlog WHERE source_id = @source)`
)

// NoteChangedHandler notes the sources that a change takes from a handler. before has its references resolved.
func NoteChangedHandler(ctx context.Context, tx pgx.Tx, before, after *inbox.Handler) error {
	if !before.AsProvider || slices.Equal(before.Sources, after.Sources) {
		return nil
	}
	var s inbox.Source
	batch := &pgx.Batch{}
	rows, _ := tx.Query(ctx, readSources, pgx.StrictNamedArgs{"names": before.Sources})
	_, err := pgx.ForEachRow(rows, []any{&s.ID, &s.Name, &s.Provider}, func() error {
		if !after.SubscribesTo(s.Name) {
			queueLost(batch, before, &s)
		}
		return nil
	})
	if err != nil || batch.Len() == 0 {
		return err
	}
	return tx.SendBatch(ctx, batch).Close()
}

// NoteDeletedSource notes that handlers lose a source, and reports whether its secrets must stay for a backlog. The
// handlers have their references resolved.
func NoteDeletedSource(ctx context.Context, tx pgx.Tx, s *inbox.Source, handlers []*inbox.Handler) (bool, error) {
	if !s.TakesRequests() {
		return false, nil
	}
	batch := &pgx.Batch{}
	for _, h := range handlers {
		if h.AsProvider && h.SubscribesTo(s.Name) {
			queueLost(batch, h, s)
		}
	}
	var needed bool
	batch.Queue(isBacklog, pgx.StrictNamedArgs{"source": s.ID}).QueryRow(func(row pgx.Row) error {
		return row.Scan(&needed)
	})
	err := tx.SendBatch(ctx, batch).Close()
	return needed, err
}

func queueLost(batch *pgx.Batch, h *inbox.Handler, s *inbox.Source) {
	var mac []byte
	if hasSecretURL(h) && len(h.Secrets) > 0 {
		mac = urlMAC(h, h.Secrets[0])
	}
	batch.Queue(noteLost, pgx.StrictNamedArgs{
		"handler": h.ID, "source": s.ID, "destination": h.Destination(), "url_mac": mac,
		"gets_secret": slices.Contains(h.Sources, s.Name) && slices.Contains(h.SecretGrants, grantOf(s)),
	})
}

// Backlogs reads what handlers may still sign for the sources that they have lost.
type Backlogs struct {
	Conn pg.Conn
	// Source returns a source with its references resolved, even if it is deleted.
	Source func(ctx context.Context, id int64) (*inbox.Source, error)
}

// readBacklog allows a minute for a change that 0.4.2 has noted.
const readBacklog = `
SELECT b.gets_secret, coalesce(b.began_at, b.lost_at - interval '1 minute'), b.url_mac FROM signed_backlog AS b
WHERE b.handler_id = @handler AND b.source_id = @source AND b.destination = @destination
  AND (SELECT ` + inBacklog + ` FROM delivery AS d WHERE d.id = @id AND d.handler_id = @handler)`

// loss is a row of signed_backlog, with its source as it is now.
type loss struct {
	source     *inbox.Source
	getsSecret bool
	began      time.Time
	urlMAC     []byte
}

// lossOf returns nil unless the claimed delivery may still be signed.
func (b *Backlogs) lossOf(ctx context.Context, h *inbox.Handler, c inbox.Claim) (*loss, error) {
	var l loss
	err := b.Conn.QueryRow(ctx, readBacklog, pg.Planned, pgx.StrictNamedArgs{
		"handler": h.ID, "source": c.SourceID, "destination": h.Destination(), "id": c.Message,
	}).Scan(&l.getsSecret, &l.began, &l.urlMAC)
	if errors.Is(err, pgx.ErrNoRows) {
		return nil, nil
	} else if err != nil {
		return nil, fmt.Errorf("find out whether a former source's message is signed: %w", pg.MapError(err))
	}
	l.source, err = b.Source(ctx, c.SourceID)
	return &l, err
}

// subscribed returns the handler as it was subscribed to the source.
func (l *loss) subscribed(h inbox.Handler) *inbox.Handler {
	h.Sources = []string{l.source.Name}
	h.SecretGrants = nil
	if l.getsSecret {
		h.SecretGrants = []string{grantOf(l.source)}
	}
	return &h
}

const (
	// endBacklogs waits a little for the deliveries that were being committed during the change.
	endBacklogs = `
DELETE FROM signed_backlog AS b
WHERE lost_at < now() - interval '10 seconds'
  AND NOT EXISTS (SELECT FROM (SELECT b.handler_id AS id) AS h, LATERAL ` + pg.UnfinishedOfH + ` AS d
                  WHERE ` + inBacklog + ` OFFSET 0)`

	isUnneeded = `
deleted_at IS NOT NULL AND secrets <> '{}' AND NOT EXISTS (SELECT FROM signed_backlog WHERE source_id = source.id)`

	// Even an UPDATE of no row would make every instance reload its sources.
	hasUnneeded   = `SELECT EXISTS (SELECT FROM source WHERE ` + isUnneeded + `)`
	eraseUnneeded = `UPDATE source SET secrets = '{}', secret_info = '[]' WHERE ` + isUnneeded
)

// Task returns the leader's task, which forgets finished backlogs and erases the secrets of their deleted sources.
func Task(conn pg.Conn) periodic.Task {
	do := func(ctx context.Context) error {
		var found bool
		_, err := conn.Exec(ctx, endBacklogs, pg.Planned)
		if err == nil {
			err = conn.QueryRow(ctx, hasUnneeded).Scan(&found)
		}
		if found {
			_, err = conn.Exec(ctx, eraseUnneeded)
		}
		if err != nil {
			return fmt.Errorf("erase the secrets of deleted sources: %w", pg.MapError(err))
		}
		return nil
	}
	return periodic.Task{Name: "signed_backlogs", Every: 30 * time.Second, Timeout: time.Minute, Do: do}
}
