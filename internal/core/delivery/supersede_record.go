package delivery

import (
	"cmp"
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// mayBeState reports whether the rules of latest_only must see a result.
func (s *Store) mayBeState(r inbox.Result) bool {
	h := s.Snapshot().Handler(r.Handler)
	return h != nil && h.LatestOnly && !dropsRepair(r)
}

// readClaimedStates reads the deliveries whose claims are current. Those columns don't change during a claim.
const readClaimedStates = `
SELECT d.handler_id, d.source_id, d.state_key, coalesce(d.ordering_key, ''), d.id, d.received_at, d.event_at,
       d.claim_seq, CASE WHEN d.state_key IS NULL THEN nextval('claim_fence') ELSE 0 END
FROM unnest((SELECT @ids::bigint[]), (SELECT @handlers::bigint[]), (SELECT @tokens::uuid[]))
     AS r (id, handler_id, token)
CROSS JOIN LATERAL (SELECT * FROM delivery WHERE id = r.id AND handler_id = r.handler_id LIMIT 1) AS d
WHERE d.claim_token = r.token`

// claimedState is a row of readClaimedStates. Its key is "" if the message is no state.
type claimedState struct {
	ObjectID
	stateAttempt
	lane string
}

// claimedStates returns the current claims among results. unkeyed has the states whose deliveries lack their key.
func (s *Store) claimedStates(
	ctx context.Context, tx pgx.Tx, results []inbox.Result,
) (claimed map[inbox.DeliveryID]*claimedState, unkeyed []storedState, err error) {
	claimed = make(map[inbox.DeliveryID]*claimedState, len(results))
	var (
		c       claimedState
		key     []byte
		unknown []Ref
	)
	add := func() error {
		c.key = string(key)
		if key == nil {
			unknown = append(unknown, Ref{Message: c.id, Handler: c.handler, ReceivedAt: c.receivedAt})
		}
		claimed[inbox.DeliveryID{Message: c.id, Handler: c.handler}] = new(c)
		return nil
	}

	err = pg.KeepPlans(ctx, tx, func(b *pgx.Batch) {
		b.Queue(readClaimedStates, claimArgs(results)).Query(func(rows pgx.Rows) error {
			_, err := pgx.ForEachRow(rows, []any{
				&c.handler, &c.source, &key, &c.lane, &c.id, &c.receivedAt, pg.Nullable(&c.eventAt), &c.claimSeq,
				&c.overlapSeq,
			}, add)
			return err
		})
	})
	if err == nil {
		unkeyed, err = s.statesOf(ctx, tx, unknown)
	}
	for _, stored := range unkeyed {
		c := claimed[inbox.DeliveryID{Message: stored.id, Handler: stored.handler}]
		c.ObjectID = stored.ObjectID
		c.state = stored.state
	}

	return claimed, unkeyed, err
}

// stateResults are the results of handlers with latest_only, with what their deliveries were before.
type stateResults struct {
	results []inbox.Result
	claimed map[inbox.DeliveryID]*claimedState
	unkeyed []storedState
	objects []ObjectID
	lanes   []inbox.Lane // theirs and those of the batch's other results, because lanes are locked all at once
}

func (s *Store) readStateResults(ctx context.Context, tx pgx.Tx, all []inbox.Result) (states stateResults, err error) {
	states.results = filter(all, s.mayBeState)
	if len(states.results) == 0 {
		return states, nil
	}

	states.lanes = s.lanesOfResults(all)
	states.claimed, states.unkeyed, err = s.claimedStates(ctx, tx, states.results)

	for _, c := range states.claimed {
		if c.key != "" {
			states.objects = append(states.objects, c.ObjectID)
		}
		if c.lane != "" {
			states.lanes = append(states.lanes, inbox.Lane{HandlerID: c.handler, SourceID: c.source, OrderingKey: c.lane})
		}
	}

	return states, err
}

// settleResults settles the objects of results that have just been written.
func (s *Store) settleResults(ctx context.Context, tx pgx.Tx, states stateResults, recorded Statuses) error {
	if len(states.unkeyed) > 0 {
		err := cmp.Or(lockObjects(ctx, tx, states.objects), s.recallAccepted(ctx, tx, states.unkeyed),
			storeStateKeys(ctx, tx, states.unkeyed))
		if err != nil {
			return err
		}
	}

	ended := make(map[ObjectID][]stateAttempt)
	for _, r := range states.results {
		sent := r.Verdict != inbox.VerdictRelease && r.Class != inbox.ClassLate && r.Class != inbox.ClassRequest
		if c := states.claimed[r.DeliveryID]; c != nil && sent {
			c.accepted = recorded[r.DeliveryID] == inbox.Done
			ended[c.ObjectID] = append(ended[c.ObjectID], c.stateAttempt)
		}
	}

	return s.settle(ctx, tx, states.objects, ended)
}

// repeatAccepted replays the accepted states of locked objects. An
// operator's replay locks the object too, so the two can't get the same replay_no.
func (s *Store) repeatAccepted(ctx context.Context, tx pgx.Tx, objects []*object) error {
	states, err := s.statesOf(ctx, tx, pg.Column(objects, func(o **object) Ref {
		return Ref{Message: (*o).accepted.id, Handler: (*o).handler, ReceivedAt: (*o).accepted.receivedAt}
	}))
	if err != nil {
		return err
	}

	by := pg.SystemActor
	by.Reason = "latest_only: the handler may have received an older state after this one"
	for _, accepted := range states {
		ref := Ref{Message: accepted.id, Handler: accepted.handler, ReceivedAt: accepted.receivedAt}
		target := Target{Ref: ref, SourceID: accepted.source, Lane: accepted.lane}
		replay := Replay{By: by, Targets: []Target{target}, automatic: true}

		err := InLanes(ctx, tx, replay.lanes(), func() error {
			_, err := replay.insert(ctx, tx)
			return err
		})
		if err != nil {
			return err
		}
	}

	if err := storeStateKeys(ctx, tx, states); err != nil {
		return err
	}
	return s.settle(ctx, tx, objectsOf(states), nil)
}
