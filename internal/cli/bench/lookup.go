package bench

import (
	"fmt"
	"strings"
)

// e2eLookupKeys have a value in every generated event. The customer is random, which is the worst case for the index.
var e2eLookupKeys = []string{"{json:data.object.customer}", "{json:data.object.id}"}

// fillLookupValues gives each generated message two values. An order has three messages. A customer has a thousandth
// of all messages, spread over the whole time.
const fillLookupValues = `
INSERT INTO lookup_value (id, received_at, source_id, value, lookup_key)
SELECT id, received_at, source_id, v.value, v.lookup_key
FROM inbox_message,
     LATERAL (VALUES ('o-' || id / 3, '{json:data.object.metadata.order_id}'),
                     ('cus_' || id % 997, '{json:data.object.customer}')) AS v (value, lookup_key)
WHERE id BETWEEN @first AND @last`

// lookupPaths are lookups of an order, of a customer with many pages of messages, and of a value that no message has.
func lookupPaths(rows int) []string {
	return []string{fmt.Sprintf("/lookup?key=o-%d", rows/6), "/lookup?key=cus_500", "/lookup?key=nothing"}
}

// lookupFigure returns the median of the slowest lookup.
func lookupFigure(runs []listsRun) figure {
	var slowest float64
	for _, run := range runs {
		if strings.HasPrefix(run.name, "/lookup?") {
			slowest = max(slowest, run.median)
		}
	}
	return measured("lists: slowest lookup by key, median", slowest, "ms").atMost(50)
}
