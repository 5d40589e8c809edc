package pg

// NoteRetried is a CTE for an operator's retry of the deliveries in the CTE parked. Those that were passed will reach
// their handler after later ones, so internal/orderbreak must examine them.
const NoteRetried = `noted AS (
    INSERT INTO order_break (id, handler_id, source_id, received_at)
    SELECT id, handler_id, source_id, received_at FROM parked AS p
    WHERE p.type_hash IS NOT NULL
      AND EXISTS (SELECT FROM audit
                  WHERE message = p.id AND handler_id = p.handler_id AND action = 'delivery.pass' OFFSET 0)
    ON CONFLICT DO NOTHING
)`
