package postgres

import "github.com/inboxd/inboxd/internal/core/delivery"

// These fragments have the effect and the result of takeKeys, storeLookupValues and insertKeyed, for the usual batch of
// an installation that isn't busy. PostgreSQL sets up each join and sort of a statement at each execution, which costs
// more than storing one message. With a stale snapshot, they return no row.
const (
	takeSingleKey = `
WITH incoming AS MATERIALIZED (
    SELECT nextval('inbox_message_id') AS id FROM snapshot_version WHERE version = @version AND guard_sequences()
), key AS (
    INSERT INTO inbox_key (source_id, message_id, id, received_at, body_hash, type_hash, query_hash)
    SELECT (@source_id)[1], (@message_id)[1], id, now(), substring((@hashes)[1] FOR 16),
           nullif(substring((@hashes)[1] FROM 17), ''), (@query_hash)[1]
    FROM incoming
    ON CONFLICT DO NOTHING
    RETURNING id, received_at, source_id, message_id, 1 AS no
)`

	storeSingleValues = `, looked_up AS (
    INSERT INTO lookup_value (id, received_at, source_id, value, lookup_key)
    SELECT id, received_at, source_id, unnest(@lookup_value), unnest(@lookup_key) FROM key
)`

	insertSingle = `, message AS (
    INSERT INTO inbox_message (` + messageFields + `, biz_scope, tenant)
    SELECT ` + messageValues + `, (@biz_scope)[no], (@tenant)[no] FROM key
)` + delivery.CreateOneInLane + `
SELECT true, 1::bigint, id, status IS NULL, now(), handler_id, claim_seq, false, status = 'WAITING'
FROM incoming LEFT JOIN routed ON true`
)

// isSingle reports whether insertSingle can store the batch. That is one message that has just arrived, without a
// business key, for one handler that keeps order.
func (p *params) isSingle() bool {
	if len(p.messages) != 1 || len(p.routes) != 1 || p.quarantined {
		return false
	}
	m, r := p.messages[0], *p.routes[0].Route
	return !isSpooled(m) && m.BizKey == "" && m.OrderingKey != "" && r.InOrder && !isPaced(r)
}
