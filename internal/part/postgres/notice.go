package postgres

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

const (
	// makeOwnSource creates the row of inboxd's own source. Migration 16 explains it.
	makeOwnSource = `
INSERT INTO source (name, provider, enabled, deleted_at) VALUES (@name, @name, false, 'infinity')
ON CONFLICT (name) WHERE deleted_at = 'infinity' DO NOTHING`

	readOwnSource = `
SELECT now(), version, coalesce((SELECT id FROM source WHERE name = @name AND deleted_at = 'infinity'), 0)
FROM snapshot_version`

	// readParked omits the deliveries of notices, because notices about parked notices could loop forever.
	readParked = `
SELECT d.id, d.handler_id, h.name, d.claim_seq, coalesce(d.last_error, '')
FROM unnest(@ids::bigint[], @handlers::bigint[]) AS p (id, handler_id)
CROSS JOIN LATERAL (SELECT * FROM delivery WHERE (id, handler_id) = (p.id, p.handler_id) LIMIT 1) AS d
JOIN handler AS h ON h.id = d.handler_id
WHERE d.source_id <> coalesce((SELECT id FROM source WHERE name = @name AND deleted_at = 'infinity'), 0)
ORDER BY d.handler_id, d.id`
)

// subscribeToOwn creates inboxd's own source if sources names it.
func subscribeToOwn(ctx context.Context, tx pgx.Tx, sources []string) error {
	if !slices.Contains(sources, inbox.OwnSource) {
		return nil
	}
	_, err := tx.Exec(ctx, makeOwnSource, pgx.StrictNamedArgs{"name": inbox.OwnSource})
	return err
}

// hasSubscriber reports whether any handler subscribes to notices of type t. It is false if this DB has no snapshot.
func (db *DB) hasSubscriber(t inbox.NoticeType) bool {
	snapshots := db.snapshots.Load()
	return snapshots != nil && slices.ContainsFunc(snapshots.Current().Handlers, func(h *inbox.Handler) bool {
		return h.Subscribes(inbox.OwnSource, string(t))
	})
}

// LostNotices returns how many notices could not be stored.
func (db *DB) LostNotices() int64 { return db.lostNotices.Load() }

// Tell stores a notice as a message of inboxd's own source, if any handler subscribes to it. It uses its own
// transaction. Code that already has a transaction calls notify instead.
func (db *DB) Tell(ctx context.Context, notice inbox.Notice) error {
	if !db.hasSubscriber(notice.Type) {
		return nil
	}
	err := pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error { return db.store(ctx, tx, []inbox.Notice{notice}) })
	if err != nil {
		db.lostNotices.Add(1)
		return fmt.Errorf("store the notice %s: %w", notice.Type, pg.MapError(err))
	}
	return nil
}

// notify stores notices in the transaction that caused them. If that fails, the transaction continues without them.
func (db *DB) notify(ctx context.Context, tx pgx.Tx, notices ...inbox.Notice) {
	notices = slices.DeleteFunc(notices, func(n inbox.Notice) bool { return !db.hasSubscriber(n.Type) })
	if len(notices) == 0 {
		return
	}
	store := func(savepoint pgx.Tx) error { return db.store(ctx, savepoint, notices) }
	if err := pgx.BeginFunc(ctx, tx, store); err != nil {
		db.lostNotices.Add(int64(len(notices)))
	}
}

func (db *DB) store(ctx context.Context, tx pgx.Tx, notices []inbox.Notice) error {
	for range 3 {
		var version, source int64
		args := pgx.StrictNamedArgs{"name": inbox.OwnSource}
		err := tx.QueryRow(ctx, readOwnSource, args).Scan(&notices[0].At, &version, &source)
		if err != nil {
			return err
		}
		messages := make([]inbox.Message, len(notices))
		snapshot := db.snapshots.Load().Current()
		for i, n := range notices {
			n.At = notices[0].At.UTC()
			n.Host = hostOf(snapshot, n.Handler)
			body, err := json.Marshal(n)
			if err != nil {
				return err
			}
			sum := sha256.Sum256(body)
			messages[i] = inbox.Message{
				SourceID: source, MessageID: n.ID, MessageType: string(n.Type), ContentType: "application/json", Headers: []byte{},
				Body: body, BodyHash: [16]byte(sum[:]),
			}
			snapshot.Route(&inbox.Source{ID: source, Name: inbox.OwnSource}, &messages[i])
			if err := trimAlertRoutes(ctx, tx, snapshot, &n, &messages[i]); err != nil {
				return err
			}
		}
		// Drop a notice that has no route left. Keep one on which an expression failed, which has a note.
		messages = slices.DeleteFunc(messages, func(m inbox.Message) bool {
			return len(m.Routes) == 0 && len(m.Headers) == 0
		})
		if len(messages) == 0 {
			return nil
		}
		params := db.insertParams(version, messages, nil)
		_, err = db.insertIn(ctx, tx, params, messages)
		params.free()
		if !errors.Is(err, inbox.ErrStaleSnapshot) { // a stale snapshot is retried
			return err
		}
	}
	return inbox.ErrStaleSnapshot
}

// hostOf returns the host of a handler's HTTP URL, or "". A handler often has its provider's name, but is an app.
func hostOf(snapshot *inbox.Snapshot, handler string) string {
	at := slices.IndexFunc(snapshot.Handlers, func(h *inbox.Handler) bool { return h.Name == handler })
	if at < 0 {
		return ""
	}
	if u, err := url.Parse(snapshot.Handlers[at].URL); err == nil && (u.Scheme == "http" || u.Scheme == "https") {
		return u.Host
	}
	return ""
}

// shownDeliveries is the maximum number of deliveries that a notice lists.
const shownDeliveries = 100

// parked is a row of readParked.
type parked struct {
	inbox.DeliveryID
	handler  string
	claimSeq int64
	reason   string
}

// notifyParked stores one notice per handler about the deliveries that this transaction has parked.
func (db *DB) notifyParked(ctx context.Context, tx pgx.Tx, statuses map[inbox.DeliveryID]inbox.Status) error {
	var ids, handlers []int64
	for id, status := range statuses {
		if status == inbox.ManualRequired {
			ids = append(ids, id.Message)
			handlers = append(handlers, id.Handler)
		}
	}
	if len(ids) == 0 || !db.hasSubscriber(inbox.NoticeParked) {
		return nil
	}
	args := pgx.StrictNamedArgs{"ids": ids, "handlers": handlers, "name": inbox.OwnSource}
	rows, _ := tx.Query(ctx, readParked, pg.Planned, args)
	list, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (p parked, err error) {
		err = row.Scan(&p.Message, &p.Handler, &p.handler, &p.claimSeq, &p.reason)
		return p, err
	})
	if err != nil {
		return err
	}
	var notices []inbox.Notice
	for len(list) > 0 {
		first, n := list[0], 1
		for n < len(list) && list[n].Handler == first.Handler {
			n++
		}
		notice := inbox.Notice{
			ID:   fmt.Sprintf("%s/%s/%d", inbox.NoticeParked, first.DeliveryID, first.claimSeq),
			Type: inbox.NoticeParked, Handler: first.handler,
			Text: fmt.Sprintf("%d deliveries to %s are parked. The first: %s", n, first.handler, first.reason),
		}
		if n == 1 {
			notice.Text = fmt.Sprintf("A delivery to %s is parked: %s", first.handler, first.reason)
		}
		for _, p := range list[:min(n, shownDeliveries)] {
			notice.Deliveries = append(notice.Deliveries, p.String())
		}
		notices = append(notices, notice)
		list = list[n:]
	}
	db.notify(ctx, tx, notices...)
	return nil
}
