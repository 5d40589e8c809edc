package lanerepair

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/delivery"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// rebuild is the work on one page of lanes.
type rebuild struct {
	*Keeper
	snapshot *inbox.Snapshot
	lanes    []inbox.Lane // to be locked, without repeats
	loose    []inbox.DeliveryID
}

// errMoreLanes restarts the transaction, because lanes must be locked all at once.
var errMoreLanes = errors.New("a delivery belongs in a lane that isn't locked")

// rebuild makes the lanes right in one transaction, and returns what it has changed.
func (k *Keeper) rebuild(ctx context.Context, snapshot *inbox.Snapshot, suspects []suspect) (p *plan, err error) {
	r := &rebuild{Keeper: k, snapshot: snapshot}
	r.include(pg.Column(suspects, func(s *suspect) inbox.Lane { return s.Lane }))
	for _, s := range suspects {
		for _, id := range s.Loose {
			r.loose = append(r.loose, inbox.DeliveryID{Message: id, Handler: s.HandlerID})
		}
	}
	err = k.Pool.Persist(ctx, func(conn pg.Session) error {
		for {
			err := pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) (err error) {
				p, err = r.run(ctx, tx)
				return err
			})
			if !errors.Is(err, errMoreLanes) {
				return err
			}
		}
	})
	return p, err
}

// include adds lanes, and reports whether any was new.
func (r *rebuild) include(lanes []inbox.Lane) (added bool) {
	all := make(map[inbox.Lane]bool)
	for _, lane := range slices.Concat(r.lanes, lanes) {
		all[lane] = true
	}
	added = len(all) > len(r.lanes)
	r.lanes = slices.Collect(maps.Keys(all))
	return added
}

func (r *rebuild) run(ctx context.Context, tx pgx.Tx) (*plan, error) {
	if err := delivery.LockLanes(ctx, tx, r.lanes); err != nil {
		return nil, err
	}
	members, err := r.members(ctx, tx)
	if err != nil {
		return nil, err
	}
	if r.include(column(members, func(m *member) inbox.Lane { return m.to })) {
		return nil, errMoreLanes
	}
	if err := markPassed(ctx, tx, members); err != nil {
		return nil, err
	}
	p := newPlan(r.lanes, members)
	return p, r.Deliveries.Rebuild(ctx, tx, p.changes())
}

func column[T any](members []*member, of func(*member) T) []T {
	return pg.Column(members, func(m **member) T { return of(*m) })
}
