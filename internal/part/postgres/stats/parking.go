package stats

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/feature/relaystate"
	"github.com/inboxd/inboxd/internal/inbox"
)

// countQuarantine counts each source's oldest quarantined requests. A deleted source's requests can't be accepted, so
// they wait for nobody. Queue messages are counted separately, because they never expire. Those of a deleted source
// have its reference, so that they don't count for a source that takes its name.
//
// BETWEEN makes PostgreSQL use the source's index. With "=" and one large source, it reads the whole table in the order
// of its ids for each of the other sources.
const countQuarantine = `
WITH share AS MATERIALIZED (SELECT greatest(@least::bigint, @cap / greatest(count(*), 1)) AS n FROM source)
SELECT q.place, s.id, s.name, coalesce(isfinite(s.deleted_at), false), q.n, q.looked >= share.n, q.oldest
FROM share
CROSS JOIN source AS s
CROSS JOIN LATERAL (
    SELECT @refused AS place, count(*) AS looked, count(*) FILTER (WHERE NOT held) AS n,
           min(received_at) FILTER (WHERE NOT held) AS oldest
    FROM (SELECT received_at, held FROM quarantine
          WHERE source_id BETWEEN s.id AND s.id ORDER BY source_id, id LIMIT share.n) AS r
    UNION ALL
    SELECT @held, count(*), count(*), min(received_at)
    FROM (SELECT received_at FROM quarantine WHERE source_id = s.id AND held ORDER BY id LIMIT share.n) AS h
) AS q
WHERE q.n > 0 AND (s.deleted_at IS NULL OR q.place = @held) AND (@sources::bigint[] IS NULL OR s.id = ANY (@sources))
ORDER BY s.name, s.id`

func (db *DB) countQuarantine(ctx context.Context, within *inbox.Reach) ([]inbox.ParkingPlace, error) {
	args := pg.WithReach(within, pgx.StrictNamedArgs{
		"cap": statsRefused, "least": statsLeast, "refused": inbox.PlaceQuarantine, "held": inbox.PlaceQueueHeld,
	})
	delete(args, "handlers")
	rows, _ := db.pool.Query(ctx, countQuarantine, pg.Planned, args)
	return pgx.CollectRows(rows, func(row pgx.CollectableRow) (p inbox.ParkingPlace, err error) {
		var (
			id        int64
			isDeleted bool
		)
		err = row.Scan(&p.Place, &id, &p.Source, &isDeleted, &p.Count.N, &p.Count.AtLeast, &p.Oldest)
		if isDeleted {
			p.Source = inbox.Reference(p.Source, id)
		}
		return p, err
	})
}

// Parking lists the non-empty places where messages, deliveries or requests wait for an operator.
func (db *DB) Parking(ctx context.Context) ([]inbox.ParkingPlace, error) {
	list, err := db.readWaiting(ctx, nil)
	var (
		handlers []*inbox.Handler
		places   []inbox.ParkingPlace
	)
	if err == nil {
		handlers, err = db.busyHandlers(ctx, list)
	}
	if err == nil {
		places, err = db.parking(ctx, nil, handlers, list)
	}
	if err != nil {
		return nil, fmt.Errorf("count the items that wait for an operator: %w", pg.MapError(err))
	}
	return places, nil
}

func (db *DB) parking(
	ctx context.Context, within *inbox.Reach, handlers []*inbox.Handler, list []waiting,
) (places []inbox.ParkingPlace, err error) {
	sources, err := db.core.Sources(ctx)
	if err != nil {
		return nil, err
	}
	add := func(place, handler string, count inbox.Count, oldest time.Time) {
		if count.N > 0 {
			places = append(places, inbox.ParkingPlace{Place: place, Handler: handler, Count: count, Oldest: oldest})
		}
	}
	cantSign := make(map[int64]bool, len(handlers))
	for _, h := range handlers {
		cantSign[h.ID] = h.SecretFault != ""
	}
	for _, w := range list {
		ready := inbox.Count{
			N: w.Backlog[inbox.Pending].N + w.Backlog[inbox.Failed].N, AtLeast: w.Backlog[inbox.Pending].AtLeast,
		}
		unsent := ready.Add(w.Backlog[inbox.Waiting])
		add(inbox.PlaceParked, w.Handler, w.Backlog[inbox.ManualRequired], w.OldestParked)
		add(inbox.PlaceLeaseExpired, w.Handler, w.ExpiredLease, w.oldestExpired)
		if w.Deleted {
			add(inbox.PlaceHandlerDeleted, w.Handler, unsent, w.oldest)
			continue
		}
		blocked := inbox.Count{N: w.blocked, AtLeast: w.Backlog[inbox.ManualRequired].AtLeast}
		add(inbox.PlaceBlocked, w.Handler, blocked, w.oldestBlocked)
		if w.Paused {
			add(inbox.PlacePaused, w.Handler, unsent, w.oldest)
		}
		if cantSign[w.HandlerID] {
			add(inbox.PlaceHandlerSecret, w.Handler, unsent, w.oldest)
		}
	}
	unrouted, err := db.countUnrouted(ctx, within)
	if err != nil {
		return nil, err
	}
	var (
		lost   inbox.Count
		oldest time.Time
	)
	for _, u := range unrouted {
		lost = lost.Add(u.Count)
		if oldest.IsZero() || u.Oldest.Before(oldest) {
			oldest = u.Oldest
		}
	}
	add(inbox.PlaceUnrouted, "", lost, oldest)
	refused, err := db.countQuarantine(ctx, within)
	if err != nil {
		return nil, err
	}
	places = append(places, refused...)
	outboxes, err := relaystate.OutboxStates(ctx, db.pool, within)
	if err != nil {
		return nil, err
	}
	for _, o := range outboxes {
		if o.Problem != "" {
			places = append(places, inbox.ParkingPlace{Place: inbox.PlaceOutboxAway, Source: o.Source})
		}
		if o.Parked.N > 0 {
			places = append(places, inbox.ParkingPlace{
				Place: inbox.PlaceOutboxParked, Source: o.Source, Count: o.Parked, Oldest: o.OldestParked,
			})
		}
	}
	queues, err := relaystate.NewDB(db.pool).QueueStates(ctx, within)
	if err != nil {
		return nil, err
	}
	for _, q := range queues {
		if q.Problem != "" {
			places = append(places, inbox.ParkingPlace{Place: inbox.PlaceQueueAway, Source: q.Source})
		}
	}
	for _, s := range sources {
		if !within.Source(s.ID) {
			continue
		}
		if !s.Enabled {
			places = append(places, inbox.ParkingPlace{Place: inbox.PlaceSourceDisabled, Source: s.Name})
		}
		if s.SecretFault != "" {
			places = append(places, inbox.ParkingPlace{Place: inbox.PlaceSourceSecret, Source: s.Name})
		}
	}
	slices.SortStableFunc(places, func(a, b inbox.ParkingPlace) int { return cmp.Compare(a.Place, b.Place) })
	return places, nil
}
