package pg

// MayBeOutOfTurn is true of an outcome o that its handler may have accepted after a newer message.
//
// A lane sends its messages by their numbers. So a message can be late only in three ways:
//   - It has failed.
//   - It has joined its lane under an old number. Only an operator's action or a replay does that. The audit log has
//     each action, and each pass too, so a new way of sending a message needs no condition here.
//   - It is an old event under a new number, because a gap check has fetched it.
const MayBeOutOfTurn = `o.result = 'DONE' AND o.claim_token IS NOT NULL
      AND (o.attempts > 1 OR o.replay_no > 0 OR EXISTS (SELECT FROM audit WHERE message = o.id OFFSET 0)
           OR ` + wasFetched + `)`

// wasFetched reads the message's own mark, because a check may die between storing an event and counting it. The row of
// a check exists before it stores anything, so sources without one need no lookup.
const wasFetched = `(o.source_id = ANY (ARRAY(SELECT DISTINCT source_id FROM gap_check WHERE store))
               AND EXISTS (SELECT FROM inbox_message
                           WHERE id = o.id AND received_at = o.received_at AND ` + IsFetched + ` OFFSET 0))`
