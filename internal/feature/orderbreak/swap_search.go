package orderbreak

import (
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
)

// This file is the part of the sweep that notes the keys whose events the provider may have swapped. It only has to be
// cheap and to miss nothing, because swap_examine.go decides. So it reads no bodies, and each key once for a page.

const (
	// ofKeyK continues a range of the messages that have the key k. It leaves only the index of ordering keys to provide
	// the order.
	ofKeyK = ` AND n.ordering_key >= k.key AND n.source_id + 0 = k.source_id`

	// age is the time by which a message n is compared. At equal times, the creating type is the oldest and the ending
	// type the newest. An event of another object, such as an invoice, may come before or after the others of its action,
	// unless the handler has accepted it too late for a brief swap.
	age = `n.event_time + CASE WHEN n.message_type = ANY (@first_types::text[]) THEN interval '-1 us'
                             WHEN n.message_type = ANY (@last_types::text[]) THEN interval '1 us'
                             WHEN n.message_type ^@ ANY (@prefixes::text[]) THEN interval '0'
                             WHEN n.event_time < k.finished_at - @brief::interval THEN interval '0'
                             ELSE @together::interval END`

	isState = `n.message_type = ANY (@types::text[])`

	// recentOfK compares the key's messages in the page, and the ten before them. Its range of times usually
	// leaves two partitions to search.
	recentOfK = `
        SELECT bool_or(is_state AND oldest_since < age) AS is_swapped, min(oldest_since) AS oldest,
               max(received_at) FILTER (WHERE id = k.last_id) AS received_at
        FROM (SELECT id, received_at, is_state, age,
                     min(age) FILTER (WHERE id >= k.first_id)
                         OVER (ORDER BY ordering_key DESC, id DESC ROWS UNBOUNDED PRECEDING) AS oldest_since
              FROM (SELECT ordering_key, id, received_at, ` + isState + ` AS is_state, ` + age + ` AS age
                    FROM inbox_message AS n
                    WHERE (n.ordering_key, n.id) <= (k.key, k.last_id)` + ofKeyK + `
                      AND n.received_at BETWEEN k.first_received_at - interval '24 h' AND now()
                    ORDER BY n.ordering_key DESC, n.id DESC LIMIT k.accepted + 10) AS n) AS n`

	// hasEarlierState searches further back, for an event that has taken long to arrive.
	hasEarlierState = `recent.oldest < k.last_received_at - @together AND EXISTS (
        SELECT FROM (SELECT message_type, event_time FROM inbox_message AS n
                     WHERE (n.ordering_key, n.id) < (k.key, k.first_id)` + ofKeyK + `
                       AND n.received_at BETWEEN recent.oldest - @slack::interval AND now()
                     ORDER BY n.ordering_key DESC, n.id DESC LIMIT 50) AS n
        WHERE ` + isState + ` AND ` + age + ` > recent.oldest)`

	// forbidSorts leaves noteKeys only the index of ordering keys. Its ranges of times match the primary key too, and with
	// the statistics of a new partition, PostgreSQL would read all of that for each key.
	forbidSorts = `SELECT set_config('enable_sort', 'off', true), set_config('enable_incremental_sort', 'off', true)`

	// noteKeys also notes a key that is known already, because its note may have ended.
	noteKeys = `
WITH accepted AS MATERIALIZED (
    SELECT id, handler_id, source_id, ordering_key, received_at, finished_at FROM (` + ledgerPage + `) AS o
    WHERE ` + isAcceptance + ` AND ordering_key IS NOT NULL AND source_id = ANY (@sources::bigint[])
      AND handler_id = ANY (` + orderedHandlers + `)
)
INSERT INTO stale_key AS known (handler_id, source_id, ordering_key, id, received_at, noted_at)
SELECT k.handler_id, k.source_id, k.ordering_key, k.last_id, recent.received_at, k.finished_at
FROM (SELECT handler_id, source_id, ordering_key, split_part(ordering_key, ` + pg.TenantMarkSQL + `, 1) AS key,
             min(id) AS first_id, max(id) AS last_id, count(*) AS accepted, min(received_at) AS first_received_at,
             max(received_at) AS last_received_at, max(finished_at) AS finished_at
      FROM accepted GROUP BY handler_id, source_id, ordering_key) AS k
CROSS JOIN LATERAL (` + recentOfK + `
) AS recent
WHERE recent.received_at IS NOT NULL AND (recent.is_swapped OR ` + hasEarlierState + ` OR EXISTS (
    SELECT FROM stale_key
    WHERE (handler_id, source_id, ordering_key) = (k.handler_id, k.source_id, k.ordering_key) OFFSET 0))
ON CONFLICT (handler_id, source_id, ordering_key)
DO UPDATE SET noted_at = excluded.noted_at, due_at = now(), given_up = false WHERE known.noted_at < excluded.noted_at`
)

// stateSources are the sources whose sheets list states, and the types of all those sheets.
type stateSources struct {
	ids                          []int64
	types, first, last, prefixes []string
}

func (s *Sheets) stateSources() (all stateSources) {
	for _, source := range s.known() {
		states := s.statesOf(source)
		if states == nil {
			continue
		}

		all.ids = append(all.ids, source.ID)
		all.types = union(all.types, states.Types...)
		all.first = union(all.first, states.First...)
		all.last = union(all.last, states.Last...)
		all.prefixes = union(all.prefixes, objectPrefix(slices.Concat(states.Types, states.First, states.Last)))
	}
	return all
}

func union(list []string, more ...string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(list, more))))
}

// objectPrefix returns how the names of an object's types begin, such as "customer.subscription.". Only a body tells
// a message's object for certain.
func objectPrefix(types []string) string {
	prefix := types[0]
	for _, t := range types {
		for !strings.HasPrefix(t, prefix) {
			prefix = prefix[:len(prefix)-1]
		}
	}
	return prefix[:strings.LastIndexAny(prefix, "._")+1]
}

// args adds the arguments of noteKeys to those of ledgerPage.
func (s *stateSources) args(args pgx.StrictNamedArgs) pgx.StrictNamedArgs {
	args["sources"] = s.ids
	args["types"] = s.types
	args["first_types"] = s.first
	args["last_types"] = s.last
	args["prefixes"] = s.prefixes
	args["together"] = together
	args["brief"] = briefSwap
	args["slack"] = pg.LedgerSlack
	return args
}
