package pg

// SpacedUntil is the end of the latest spacing in the lane of a delivery d, or NULL. If it equals the time of the next
// attempt, the spacing has set that time.
const SpacedUntil = `(SELECT spaced_until FROM lane
        WHERE (handler_id, source_id, ordering_key) = (d.handler_id, d.source_id, d.ordering_key) LIMIT 1)`
