package delivery

// A delivery is created by the statement that stores its message, so that both commit together. That statement is in
// package postgres. It defines the CTEs incoming, with the batch's messages, and key, with those that are new.

// A delivery with a lease is inserted as already claimed.
const claimFields = `claim_seq, claim_token, claimed_at, lease_until, owner`

const claimValues = `CASE WHEN r.lease IS NULL THEN 0 ELSE nextval('claim_fence') END,
           CASE WHEN r.lease IS NOT NULL THEN @token END,
           CASE WHEN r.lease IS NOT NULL THEN now() END, now() + r.lease,
           CASE WHEN r.lease IS NOT NULL THEN @owner END`

// Create inserts a PENDING delivery for each route. It is PROCESSING at once if the instance has a free slot for it.
const Create = `
    INSERT INTO delivery (id, handler_id, source_id, received_at, next_retry_time, max_retry_count, status,
                          ` + claimFields + `)
    SELECT i.id, r.handler_id, i.source_id, i.received_at, now(), r.max_retry_count,
           CASE WHEN r.lease IS NULL THEN 'PENDING' ELSE 'PROCESSING' END,
           ` + claimValues + `
    FROM unnest((SELECT @route_no), (SELECT @handler_id), (SELECT @max_retry_count), (SELECT @lease))
         AS r (no, handler_id, max_retry_count, lease)
    JOIN incoming AS i USING (no) JOIN key USING (id)
    RETURNING id, handler_id, claim_seq`

// CreateInLanes is like Create, for deliveries that join lanes or are paced. It omits the messages of the CTE loser,
// whose business key is taken, and returns the deliveries in the CTE routed.
//
// A lane without a head was created by this transaction, so nothing is ahead of its first delivery. That delivery
// becomes the head, and is claimed if it has a lease. It doesn't if it may yet be superseded, or if it comes from the
// quarantine, whose next statement may bring a smaller number. All other deliveries in lanes wait for AdvanceSQL. The
// lanes exist and are locked; the upsert only makes PostgreSQL find them by their primary key, whatever the statistics.
const CreateInLanes = `, route AS MATERIALIZED (
    SELECT i.id, i.source_id, i.received_at, r.handler_id, r.max_retry_count, r.lease,
           CASE WHEN in_order THEN coalesce((@lane_key)[no], (@ordering_key)[no]) END AS ordering_key,
           i.received_at + r.delay AS not_before,
           CASE WHEN by_tenant THEN coalesce((@tenant)[no], '') END AS tenant,
           r.state_key, CASE WHEN r.state_key IS NOT NULL THEN (@event_time)[no] END AS event_at
    FROM unnest((SELECT @route_no), (SELECT @handler_id), (SELECT @max_retry_count), (SELECT @lease),
                (SELECT @in_order), (SELECT @delay), (SELECT @by_tenant), (SELECT @state_key))
         AS r (no, handler_id, max_retry_count, lease, in_order, delay, by_tenant, state_key)
    JOIN incoming AS i USING (no) JOIN key USING (id)
    WHERE id NOT IN (SELECT id FROM loser)
), started AS (
    INSERT INTO lane AS l (handler_id, source_id, ordering_key, head, next)
    SELECT handler_id, source_id, ordering_key, id, id + 1
    FROM (SELECT DISTINCT ON (handler_id, source_id, ordering_key) * FROM route WHERE ordering_key IS NOT NULL
          ORDER BY handler_id, source_id, ordering_key, id) AS first
    WHERE @starts_lanes AND state_key IS NULL
    ` + ifLaneIsNew + `
    RETURNING head, handler_id
), routed AS (
    INSERT INTO delivery (id, handler_id, source_id, received_at, next_retry_time, max_retry_count, status,
                          ordering_key, not_before, tenant, state_key, event_at, ` + claimFields + `)
    SELECT id, handler_id, source_id, received_at, CASE WHEN waits THEN 'infinity' ELSE greatest(now(), not_before) END,
           max_retry_count, CASE WHEN waits THEN 'WAITING' WHEN lease IS NULL THEN 'PENDING' ELSE 'PROCESSING' END,
           ordering_key, not_before, tenant, state_key, event_at, ` + claimValues + `
    FROM (SELECT id, handler_id, source_id, received_at, max_retry_count, ordering_key, waits, not_before, tenant,
                 state_key, event_at, CASE WHEN NOT waits THEN lease END AS lease
          FROM (SELECT *, ordering_key IS NOT NULL AND (id, handler_id) NOT IN (SELECT * FROM started) AS waits
                FROM route OFFSET 0) AS r) AS r
    RETURNING id, handler_id, claim_seq, status
)`

// CreateOneInLane is CreateInLanes for one message with one route, which joins a lane and isn't paced. The CTE key must
// have the message's id, source_id and received_at.
const CreateOneInLane = `, started AS (
    INSERT INTO lane AS l (handler_id, source_id, ordering_key, head, next)
    SELECT (@handler_id)[1], source_id, ` + onlyLaneKey + `, id, id + 1 FROM key
    ` + ifLaneIsNew + `
    RETURNING head, (@lease)[1] AS lease
), routed AS (
    INSERT INTO delivery (id, handler_id, source_id, received_at, max_retry_count, ordering_key, next_retry_time,
                          status, ` + claimFields + `)
    SELECT id, (@handler_id)[1], source_id, received_at, (@max_retry_count)[1], ` + onlyLaneKey + `,
           CASE WHEN head IS NULL THEN 'infinity' ELSE now() END,
           CASE WHEN head IS NULL THEN 'WAITING' WHEN lease IS NULL THEN 'PENDING' ELSE 'PROCESSING' END,
           ` + claimValues + `
    FROM key LEFT JOIN started AS r ON true
    RETURNING handler_id, claim_seq, status
)`

const (
	onlyLaneKey = `coalesce((@lane_key)[1], (@ordering_key)[1])`

	ifLaneIsNew = `ON CONFLICT (handler_id, source_id, ordering_key)
    DO UPDATE SET head = excluded.head, next = excluded.next WHERE l.head IS NULL`
)
