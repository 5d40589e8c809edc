package health

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// Incident is trouble that has lasted. A source or handler has at most one that is open, and so has the installation.
type Incident struct {
	ID            int64
	inbox.Subject        // zero for the installation
	Name          string // of the source or handler
	Deleted       string // the result of DeletedIn; set only for a list of the API

	Severity tally.Severity
	Kind     string // of the first finding
	Summary  string // the findings' text; it may quote a handler's answer
	Affected int64  // the highest number of requests or deliveries

	BeganAt  time.Time // of the trouble
	OpenedAt time.Time
	ClosedAt time.Time // zero while it is open

	Left *Left // nil while it has no verdict, as before it has closed; see Review

	notices      int // the number of notices that were stored
	toldSeverity tally.Severity
	toldAt       time.Time
	kinds        string // of the findings that it has had, separated by spaces; only appended to
	toldKinds    string
	toldAll      bool // false if 0.5.0 has stored its notices, which only some handlers got
	settled      bool // it is closed, and no notice is due
}

// NeedsAction reports whether the incident has closed, and has left something that waits for a person.
func (i *Incident) NeedsAction() bool { return i.Left != nil && len(*i.Left) > 0 }

// DeletedIn returns the reference of the incident's source or handler if the snapshot no longer has that, and else "".
func (i *Incident) DeletedIn(snapshot *inbox.Snapshot) string {
	if i.Subject == installation || !wasDeleted(snapshot, i.Subject) {
		return ""
	}
	return inbox.Reference(i.Name, cmp.Or(i.SourceID, i.HandlerID))
}

// hadFinding reports whether the incident has had a finding of this kind.
func (i *Incident) hadFinding(kind string) bool {
	return slices.Contains(strings.Fields(i.kinds), kind)
}

// IncidentFilter selects incidents. Fields with zero values don't filter, except Limit.
type IncidentFilter struct {
	Open                *bool
	SourceID, HandlerID int64
	Before              int64 // only incidents with a lower id
	Limit               int
	Within              *inbox.Reach // a scoped token doesn't see the installation's incidents
	// Troubled lists the handlers at which the deliveries within reach have trouble. If a handler also has sources
	// outside the reach, only its open incident is selected, and only if the handler is in this list.
	Troubled []int64
}

const (
	incidentColumns = `
SELECT id, source_id, handler_id, name, severity, kind, summary, affected, began_at, opened_at, closed_at,
       notices, told_severity, told_at, settled, coalesce(kinds, kind), coalesce(told_kinds, kinds, kind),
       left_behind, told_all
FROM incident`

	listIncidents = incidentColumns + `
WHERE (@open::boolean IS NULL OR (closed_at IS NULL) = @open) AND (@before::bigint = 0 OR id < @before)
  AND @source::bigint IN (0, source_id) AND @handler::bigint IN (0, handler_id)
  AND CASE WHEN source_id <> 0 THEN @sources::bigint[] IS NULL OR source_id = ANY (@sources)
           WHEN handler_id <> 0 THEN @handlers::bigint[] IS NULL OR handler_id = ANY (@handlers)
           ELSE @all::boolean END
  AND (@sources::bigint[] IS NULL OR (closed_at IS NULL AND handler_id = ANY (@troubled::bigint[])) OR NOT EXISTS (
      SELECT FROM handler AS h JOIN source AS s ON s.id <> ALL (@sources)
      WHERE h.id = incident.handler_id
        AND (s.name = ANY (h.sources) OR ('*' = ANY (h.sources) AND s.deleted_at IS NULL))))
ORDER BY id DESC LIMIT @limit`

	// openIncident does nothing if a former leader has just opened one.
	openIncident = `
INSERT INTO incident (source_id, handler_id, name, severity, kind, summary, affected, began_at, opened_at, kinds)
VALUES (@source, @handler, @name, @severity, @kind, coalesce(@summary, ''), @affected, @began, @opened, @kinds)
ON CONFLICT DO NOTHING`

	// changeIncident doesn't let a former leader reopen an incident, or undo a notice.
	changeIncident = `
UPDATE incident
SET severity = @severity, kind = @kind, summary = coalesce(@summary, summary), affected = @affected,
    closed_at = coalesce(closed_at, @closed), notices = @notices, told_severity = @told_severity, told_at = @told,
    settled = @settled, kinds = @kinds, told_kinds = @told_kinds, left_behind = @left, told_all = @told_all
WHERE id = @id AND NOT settled AND notices <= @notices`
)

func scanIncident(row pgx.CollectableRow) (i Incident, err error) {
	err = row.Scan(&i.ID, &i.SourceID, &i.HandlerID, &i.Name, &i.Severity, &i.Kind, &i.Summary, &i.Affected, &i.BeganAt,
		&i.OpenedAt, pg.Nullable(&i.ClosedAt), &i.notices, &i.toldSeverity, pg.Nullable(&i.toldAt), &i.settled,
		&i.kinds, &i.toldKinds, &i.Left, &i.toldAll)
	return i, err
}

// Incidents lists incidents, newest first.
func (db *DB) Incidents(ctx context.Context, f IncidentFilter) ([]Incident, error) {
	rows, _ := db.pool.Query(ctx, listIncidents, pg.Planned, pg.WithReach(f.Within, pgx.StrictNamedArgs{
		"open": f.Open, "before": f.Before, "source": f.SourceID, "handler": f.HandlerID, "limit": f.Limit,
		"all": f.Within == nil, "troubled": f.Troubled,
	}))
	list, err := pgx.CollectRows(rows, scanIncident)
	if err != nil {
		return nil, fmt.Errorf("list incidents: %w", pg.MapError(err))
	}
	return list, nil
}

// Unsettled implements IncidentStore.
func (db *DB) Unsettled(ctx context.Context) ([]Incident, error) {
	rows, _ := db.pool.Query(ctx, incidentColumns+` WHERE NOT settled ORDER BY id`)
	list, err := pgx.CollectRows(rows, scanIncident)
	if err != nil {
		return nil, fmt.Errorf("read the open incidents: %w", pg.MapError(err))
	}
	return list, nil
}

// Save implements IncidentStore.
func (db *DB) Save(ctx context.Context, incidents []Incident) error {
	batch := &pgx.Batch{}
	for _, i := range incidents {
		args := pgx.StrictNamedArgs{"severity": string(i.Severity), "kind": i.Kind, "affected": i.Affected, "summary": nil}
		args["kinds"] = i.kinds
		if i.Summary != "" {
			args["summary"] = inbox.ValidText(i.Summary)
		}

		if i.ID == 0 {
			args["source"] = i.SourceID
			args["handler"] = i.HandlerID
			args["name"] = i.Name
			args["began"] = i.BeganAt
			args["opened"] = i.OpenedAt
			batch.Queue(openIncident, args)
			continue
		}

		args["id"] = i.ID
		args["closed"] = pg.OrNullTime(i.ClosedAt)
		args["settled"] = i.settled
		args["notices"] = i.notices
		args["told_severity"] = string(i.toldSeverity)
		args["told"] = pg.OrNullTime(i.toldAt)
		args["told_kinds"] = i.toldKinds
		args["told_all"] = i.toldAll
		args["left"] = i.Left
		batch.Queue(changeIncident, args)
	}

	if err := db.pool.SendBatch(ctx, batch).Close(); err != nil {
		return fmt.Errorf("store incidents: %w", pg.MapError(err))
	}
	return nil
}

// readUndelivered finds a notice that is 90 s old, has failed, and has reached no handler. A parked one doesn't count
// after its handler has had a success.
const readUndelivered = `
SELECT coalesce((
    SELECT h.name FROM handler AS h
    CROSS JOIN LATERAL (
        (SELECT * FROM delivery WHERE handler_id = h.id AND status IN ('PENDING', 'FAILED')
         ORDER BY next_retry_time DESC, id DESC LIMIT 1000)
        UNION ALL (SELECT * FROM delivery WHERE handler_id = h.id AND status = 'PROCESSING')
        UNION ALL (SELECT * FROM delivery WHERE handler_id = ANY (ARRAY [h.id]) AND status = 'MANUAL_REQUIRED'
                   ORDER BY handler_id DESC, id DESC LIMIT 1000)
    ) AS d
    WHERE $1 = ANY (h.sources) AND h.deleted_at IS NULL AND d.source_id IN (SELECT id FROM source WHERE name = $1)
      AND d.last_class IS NOT NULL AND d.received_at < now() - interval '90 s'
      AND NOT EXISTS (SELECT FROM outcome WHERE id = d.id AND finished_at >= d.received_at AND result = 'DONE' OFFSET 0)
      AND NOT EXISTS (SELECT FROM handler_activity
                      WHERE d.status = 'MANUAL_REQUIRED' AND handler_id = h.id AND done_at > d.received_at)
    LIMIT 1), '')`

// UndeliveredNotice returns the name of a handler whose failed notice stops the heartbeat, or "".
func UndeliveredNotice(ctx context.Context, conn pg.Conn) (handler string, err error) {
	err = conn.QueryRow(ctx, readUndelivered, pg.Planned, inbox.OwnSource).Scan(&handler)
	return handler, err
}

// CanNotify implements IncidentStore. It takes the locks that storing a message needs, and releases them at once.
func (db *DB) CanNotify(ctx context.Context) error {
	return pg.MapError(pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error {
		_, err := tx.Exec(ctx, `LOCK TABLE inbox_key, inbox_message, delivery IN ROW EXCLUSIVE MODE NOWAIT`)
		if err != nil {
			return err
		}

		handler, err := UndeliveredNotice(ctx, tx)
		if handler != "" {
			return errors.New("a notice has failed at all its handlers")
		}
		return err
	}))
}
