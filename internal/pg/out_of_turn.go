package pg

// MayBeOutOfTurn is true of an outcome o that its handler may have accepted after a newer message.
//
// A lane sends its messages by their numbers. So a message can be late only if it has failed, or if it has joined its
// lane under an old number. Only an operator's action or a replay does the latter. The audit log has each action, and
// each pass too, so a new way of sending a message needs no condition here.
const MayBeOutOfTurn = `o.result = 'DONE' AND o.claim_token IS NOT NULL
      AND (o.attempts > 1 OR o.replay_no > 0 OR EXISTS (SELECT FROM audit WHERE message = o.id OFFSET 0))`
