package postgres

import (
	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/pg"
)

// With pass_rejected, a lane's later deliveries can pass a head that the handler rejects. No status tells a rejected
// message from a handler that is down, so the lane finds out. Right after an early attempt of the head has failed, the
// head steps back and the next delivery is sent as a probe. If the handler accepts the probe, the deliveries that it
// has passed leave the lane. Otherwise another probe follows, or stepLanes restores the head.

const (
	// maxProbes limits a series of probes, because order breaks if the handler recovers during one.
	maxProbes = `3`

	// probeReach is the number of a lane's waiting deliveries among which probes are chosen.
	probeReach = `1000`

	// provenChances is the number of chances after which a failure is put down to the message. One isn't enough, because
	// a handler that has just recovered may fail once on each of its old database connections.
	provenChances = `2`

	// claimedInLane has the deliveries d whose claims the results r end, and their lanes l.
	claimedInLane = `
    FROM unnest((SELECT @ids::bigint[]), (SELECT @handlers::bigint[]), (SELECT @tokens::uuid[]),
                (SELECT @durations::interval[]), (SELECT @rejected::boolean[]))
         AS r (id, handler_id, token, duration, rejected)
    JOIN LATERAL (SELECT * FROM delivery WHERE id = r.id AND handler_id = r.handler_id LIMIT 1) AS d
         ON d.claim_token = r.token
    CROSS JOIN LATERAL (
        SELECT * FROM lane
        WHERE (handler_id, source_id, ordering_key) = (d.handler_id, d.source_id, d.ordering_key) LIMIT 1
    ) AS l`

	// startProbes is transition 25 of docs/design/states.md. It sets probe_until of the failed delivery too, so that
	// recordFailed makes it WAITING. The probes follow the lane's order, but the last of a series is the delivery that
	// has gone longest without an attempt, so a long run of rejected messages is passed too.
	//
	// The time limit counts from the end of the failed attempt, because its result may have waited for the database. A
	// handler that works can't be about to recover, so its probes may wait behind a backlog.
	startProbes = `
WITH chosen AS MATERIALIZED (
    SELECT d.id AS failed, d.handler_id, d.source_id, d.ordering_key, d.probes_left, probe.id, a.done_at,
           d.claimed_at + r.duration + interval '1 s'
               * (1 + coalesce(1 / least(nullif(h.rate_limit, 0), nullif(h.tenant_rate, 0)), 0)) AS until
    ` + claimedInLane + `
    JOIN handler AS h ON h.id = d.handler_id AND h.pass_rejected
    LEFT JOIN handler_activity AS a ON a.handler_id = h.id AND a.done_at BETWEEN now() - interval '30 s' AND now()
    CROSS JOIN LATERAL (
        SELECT * FROM (SELECT * FROM delivery WHERE ` + waitingInLane + ` LIMIT ` + probeReach + `) AS w
        WHERE w.id > d.id OR d.probe_until IS NULL
        ORDER BY CASE WHEN d.probes_left = 1 THEN w.last_failed_at END NULLS FIRST, w.id LIMIT 1
    ) AS probe
    WHERE d.probes_left > 0 AND (r.rejected OR a.done_at IS NOT NULL AND d.chances >= ` + provenChances + `)
), started AS (
    UPDATE delivery AS d
    SET status = 'PENDING', next_retry_time = now(), probes_left = c.probes_left - 1,
        probe_until = greatest(c.until, c.done_at + interval '1 min'),
        chances = coalesce(d.chances, 0) + (c.done_at IS NOT NULL)::integer
    FROM chosen AS c
    WHERE d.id = ANY (ARRAY [c.id]) AND d.handler_id = c.handler_id
      AND (d.not_before > now() OR ` + mustPark + `) IS NOT TRUE
    RETURNING c.*
), stepped_back AS (
    UPDATE delivery AS d SET probe_until = now()
    FROM started AS s WHERE d.id = ANY (ARRAY [s.failed]) AND d.handler_id = s.handler_id
)
UPDATE lane AS l SET head = s.id, next = least(l.next, s.failed)
FROM started AS s
WHERE l.handler_id = ANY (ARRAY [s.handler_id]) AND (l.source_id, l.ordering_key) = (s.source_id, s.ordering_key)`

	// passRejected is transition 27. The passed deliveries are due at once, because they may have needed the probe's
	// message first. The audit entry is what the timeline shows.
	passRejected = `
WITH ahead AS MATERIALIZED (
    SELECT w.id, d.handler_id, d.id AS probe` + claimedInLane + `
    CROSS JOIN LATERAL (SELECT * FROM delivery WHERE ` + waitingInLane + ` LIMIT ` + probeReach + `) AS w
    WHERE d.probe_until IS NOT NULL AND w.id < d.id AND w.last_failed_at IS NOT NULL
), passed AS (
    UPDATE delivery AS d
    SET status = 'FAILED', ordering_key = NULL, next_retry_time = now(),
        chances = greatest(d.chances, ` + provenChances + ` + 1)
    FROM ahead AS a WHERE d.id = ANY (ARRAY [a.id]) AND d.handler_id = a.handler_id
    RETURNING d.id, d.handler_id, d.source_id, a.probe
)
INSERT INTO audit (actor, action, object, source_id, handler_id, message, reason, note)
SELECT @actor, 'delivery.pass', id || '.' || handler_id, source_id, handler_id, id,
       'passed by message ' || probe || ', which the handler accepted; it is still retried, but no longer in order', ''
FROM passed`
)

// queueProbes adds the statements for the results of early attempts. They run after the lanes are locked, and while
// the deliveries still have their claims.
func queueProbes(batch *pgx.Batch, results []inbox.Result) {
	var accepted, failed []inbox.Result
	for _, r := range results {
		switch {
		case !r.Early || r.OrderingKey == "":
		case r.Verdict == inbox.VerdictDone:
			accepted = append(accepted, r)
		case r.Verdict == inbox.VerdictRetry:
			failed = append(failed, r)
		}
	}
	if len(accepted) > 0 {
		args := probeArgs(accepted)
		args["actor"] = pg.SystemActor.Name
		batch.Queue(passRejected, args)
	}
	if len(failed) > 0 {
		batch.Queue(startProbes, probeArgs(failed))
	}
}

func probeArgs(results []inbox.Result) pgx.StrictNamedArgs {
	args := claimArgs(results)
	args["durations"] = pg.Column(results, attemptDuration)
	args["rejected"] = pg.Column(results, (*inbox.Result).Rejected)
	return args
}
