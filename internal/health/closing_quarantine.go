package health

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
	"github.com/inboxd/inboxd/internal/pg"
)

// This file tells a source's closing notice which requests its incident has left in the quarantine. They have no
// finding, because the quarantine of a public URL is rarely empty.

// Quarantined counts the requests that a source has refused in a time, and that are still in the quarantine.
type Quarantined struct {
	Signed        int64 // they look like the provider's
	Unsigned      int64
	WhileDisabled int64 // the other two don't include these

	// These are about all refusals in that time, even if the requests have left the quarantine.
	HadSigned bool
	HadToken  bool // an unsigned request had the source's path token
}

// ofProvider returns how many of the refused requests may be the provider's. Unsigned ones are usually a scanner's.
// They count only if the incident is about refusals, and either they had the path token or nothing else explains it.
func (q *Quarantined) ofProvider(i *Incident) int64 {
	aboutRefusals := slices.Contains(strings.Fields(i.kinds), "source_refusing")
	if aboutRefusals && (q.HadToken || !q.HadSigned) {
		return q.Signed + q.Unsigned
	}
	return q.Signed
}

// quarantined describes the requests that a source has refused during its incident.
func (w *Watcher) quarantined(ctx context.Context, i *Incident, since time.Time) []tally.Leftover {
	source := w.cfg.Snapshot().SourceByID(i.SourceID)
	if source == nil {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	list := "inboxd quarantine list --source " + i.Name
	verify := "inboxd quarantine verify --source " + i.Name
	q, err := w.cfg.Store.Quarantined(ctx, source.ID, since, i.ClosedAt)
	if err != nil { // the notice doesn't wait for the count
		const unknown = "The quarantine couldn't be read, so it may still have requests from the incident."
		return []tally.Leftover{{Text: unknown, Commands: []string{list}}}
	}

	var left []tally.Leftover
	if q.WhileDisabled > 0 && !source.Enabled { // an enabled source has a finding about them
		enable := "inboxd sources change " + i.Name + " --enabled"
		left = append(left, tally.Leftover{
			Text: "The quarantine has " + count(q.WhileDisabled, "request", "requests") + " that came while the source " +
				"was disabled.",
			Commands: []string{enable, verify + " --refused-for " + inbox.SourceDisabled},
		})
	}
	if refused := q.ofProvider(i); refused > 0 {
		left = append(left, tally.Leftover{
			Text: "The quarantine has " + count(refused, "request", "requests") + " that the source refused during the " +
				"incident. If the provider sent these and no retry was accepted, their events are missing. Let the " +
				"provider send them again, or fix the cause and verify them again.",
			Commands: []string{list, verify},
		})
	}
	return left
}

// countQuarantined omits different bodies and a queue's messages, whose findings keep an incident open.
const countQuarantined = `
WITH refusals AS (SELECT kind FROM tally WHERE source_id = @source AND handler_id = 0 AND last_at >= @from)
SELECT count(*) FILTER (WHERE refused_for <> @disabled AND refused_for <> ALL (@unsigned_reasons)),
       count(*) FILTER (WHERE refused_for = ANY (@unsigned_reasons)), count(*) FILTER (WHERE refused_for = @disabled),
       EXISTS (SELECT FROM refusals WHERE kind = ANY (@signed_kinds)),
       EXISTS (SELECT FROM refusals WHERE kind = @with_token)
FROM quarantine
WHERE source_id = @source AND received_at BETWEEN @from AND @to AND refused_for <> @different AND NOT held`

// Quarantined implements IncidentStore.
func (db *DB) Quarantined(ctx context.Context, source int64, from, to time.Time) (q Quarantined, err error) {
	err = db.pool.QueryRow(ctx, countQuarantined, pg.Planned, pgx.StrictNamedArgs{
		"source": source, "from": from, "to": to, "disabled": inbox.SourceDisabled, "different": inbox.DifferentBody,
		"unsigned_reasons": tally.ForeignReasons(), "with_token": string(tally.Unsigned),
		"signed_kinds": []string{string(tally.Unproven), string(tally.Missed)},
	}).Scan(&q.Signed, &q.Unsigned, &q.WhileDisabled, &q.HadSigned, &q.HadToken)
	return q, pg.MapError(err)
}
