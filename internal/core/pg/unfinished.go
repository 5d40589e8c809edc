package pg

// UnfinishedOfH is the unfinished deliveries of the handler whose id is h.id, as a table. Each group of statuses is
// read separately, so that it uses its partial index.
const UnfinishedOfH = `(
    SELECT source_id, replay_no, replayed_at, ordering_key FROM delivery
    WHERE handler_id = h.id AND status = 'MANUAL_REQUIRED'
    UNION ALL
    SELECT source_id, replay_no, replayed_at, ordering_key FROM delivery
    WHERE handler_id = h.id AND status IN ('PENDING', 'FAILED')
    UNION ALL
    SELECT source_id, replay_no, replayed_at, ordering_key FROM delivery
    WHERE handler_id = h.id AND status = 'WAITING'
    UNION ALL
    SELECT source_id, replay_no, replayed_at, ordering_key FROM delivery
    WHERE handler_id = h.id AND status = 'PROCESSING'
)`
