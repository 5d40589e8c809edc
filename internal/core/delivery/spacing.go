package delivery

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/core/retries"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/instant"
)

// After an acceptance, a lane that has fallen behind sends nothing until lane.spaced_until; see retries.Spacing. The
// time belongs to the lane, so it also holds if the head is replaced. A statement that makes a head due respects it.
//
// A time on the next delivery would also let later messages pass that delivery. The rules for passing plan as if the
// spacing had ended. An empty lane remembers nothing, so a message that comes after the previous one has finished
// isn't spaced.

const (
	// readSuccessors has a row for each current claim that has a delivery waiting behind it. It needs no lock: a message
	// that arrives afterwards is treated as if it had found the lane empty.
	readSuccessors = `
SELECT now(), g.no, w.first_received_at, w.waiting - 1, now() - w.last_received_at
FROM unnest((SELECT @ids::bigint[]), (SELECT @handlers::bigint[]), (SELECT @tokens::uuid[]))
     WITH ORDINALITY AS g (id, handler_id, token, no)
CROSS JOIN LATERAL (SELECT * FROM delivery WHERE id = g.id AND handler_id = g.handler_id LIMIT 1) AS d
CROSS JOIN LATERAL (
    SELECT (array_agg(received_at))[1] AS first_received_at, max(received_at) AS last_received_at, count(*) AS waiting
    FROM (` + firstBehind + `) AS behind
) AS w
WHERE d.claim_token = g.token AND w.waiting > 0`

	// firstBehind has the first deliveries that wait behind a delivery d. It uses a range, as waitingInLane does.
	firstBehind = `
        SELECT received_at FROM delivery
        WHERE handler_id = d.handler_id AND source_id = d.source_id AND status = 'WAITING'
          AND (ordering_key, id) > (d.ordering_key, d.id) AND ordering_key <= d.ordering_key
        ORDER BY ordering_key, id LIMIT (SELECT @limit::integer)`

	// countedBehind is its limit: the successor, and one more than may wait behind that.
	countedBehind = retries.MaxSpacedBehind + 2

	// spaceLanes must precede AdvanceSQL, in locked lanes. It is an upsert only so that PostgreSQL finds the rows by
	// their primary key.
	spaceLanes = `
INSERT INTO lane (handler_id, source_id, ordering_key, spaced_until)
SELECT handler_id, source_id, ordering_key, max(spaced_until)
FROM unnest((SELECT @handlers::bigint[]), (SELECT @sources::bigint[]), (SELECT @keys::text[]),
            (SELECT @until::timestamptz[])) AS g (handler_id, source_id, ordering_key, spaced_until)
GROUP BY handler_id, source_id, ordering_key
ON CONFLICT (handler_id, source_id, ordering_key) DO UPDATE SET spaced_until = excluded.spaced_until`

	// maxSpacingSQL is retries.LongestWait.
	maxSpacingSQL = `interval '6 s'`
)

// laneSpacing is a lane's wait after an acceptance.
type laneSpacing struct {
	lane  inbox.Lane
	until time.Time
	left  time.Duration // at the time of the decision
}

// spacings has the waits that follow from a batch of results, by the accepted delivery.
type spacings map[inbox.DeliveryID]laneSpacing

func (s *Store) mayBeSpaced(r inbox.Result) bool {
	return retries.MayBeSpaced(s.Snapshot().Handler(r.Handler), &r)
}

// decideSpacings must run before the results are written. Without a backlog, it runs no statement. In a backlog it
// runs one, unless the claims have seen that their lanes are too long for a spacing.
func (s *Store) decideSpacings(ctx context.Context, conn pg.Conn, results []inbox.Result) (spacings, error) {
	accepted := filter(results, s.mayBeSpaced)
	if len(accepted) == 0 {
		return nil, nil
	}

	var (
		now  time.Time
		no   int
		next retries.Successor
	)
	decided := make(spacings)
	decide := func() error {
		r := &accepted[no-1]
		answeredAt := instant.Earliest(r.Ended, now) // the processor's estimate may be late
		until := answeredAt.Add(retries.Spacing(s.Snapshot().Handler(r.Handler), r, next))
		if until.After(now) {
			decided[r.DeliveryID] = laneSpacing{lane: r.Lane(), until: until, left: until.Sub(now)}
		}
		return nil
	}

	args := claimArgs(accepted)
	args["limit"] = countedBehind
	rows, _ := pg.QueryKept(ctx, conn, readSuccessors, args)
	_, err := pgx.ForEachRow(rows, []any{&now, &no, &next.ReceivedAt, &next.Behind, &next.QuietFor}, decide)
	return decided, err
}

// args returns the arguments of spaceLanes.
func (all spacings) args() pgx.StrictNamedArgs {
	var (
		lanes []inbox.Lane
		until []time.Time
	)
	for _, spacing := range all {
		lanes = append(lanes, spacing.lane)
		until = append(until, spacing.until)
	}

	args := pg.LaneArgs(lanes)
	args["until"] = until
	return args
}
