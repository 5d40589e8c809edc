package health

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/instant"
	"github.com/inboxd/inboxd/internal/lib/tally"

	"github.com/dustin/go-humanize/english"
)

// This file tells a source's closing notice what has become of the requests that it refused during its incident. They
// have no finding, because the quarantine of a public URL is rarely empty.

// Quarantined counts the requests that a source has refused in a time.
type Quarantined struct {
	// These are still in the quarantine.
	Signed        int64 // they look like the provider's
	Unsigned      int64
	WhileDisabled int64 // the other two don't include these

	// These are about all refusals in that time, even if the requests have left the quarantine.
	HadSigned bool
	HadToken  bool // an unsigned request had the source's path token

	// A series of refusals can have begun before that time, so the following go back to its start.
	Counted      int64     // by the tallies of signed requests, which end after a day or with their source
	CountedSince time.Time // zero without such a tally
	Unkept       int64     // they have a finding of their own, because their reason leaves no copy
	Kept         int64     // the signed ones that are in the quarantine
	Handled      int64     // the signed ones that an operator has accepted or deleted

	HandledUnsigned int64
}

// ofProvider returns how many of the quarantined requests may be the provider's. Unsigned ones are usually a scanner's.
// They count only if the incident is about refusals, and either they had the path token or nothing else explains it.
func (q *Quarantined) ofProvider(i *Incident) int64 {
	if i.hadFinding("source_refusing") && (q.HadToken || !q.HadSigned) {
		return q.Signed + q.Unsigned
	}
	return q.Signed
}

// refusalFindings are the kinds that an incident about nothing but refused requests can have.
var refusalFindings = []string{"source_refusing", "source_unconfirmed", "requests_acceptable", "gap_refused"}

// vanished returns how many refused requests have left no trace. The quarantine has had no room for them, or they have
// expired. Those of a deleted source count too, because nothing can verify them.
func (q *Quarantined) vanished(i *Incident, isDeleted bool) int64 {
	if !i.hadFinding("source_refusing") && !i.hadFinding("requests_acceptable") {
		return 0
	}

	refused := q.Counted
	talliesAreWhole := !q.CountedSince.IsZero() && q.CountedSince.Before(i.OpenedAt)
	isOther := func(kind string) bool { return !slices.Contains(refusalFindings, kind) }
	countsOnlyRefusals := !slices.ContainsFunc(strings.Fields(i.kinds), isOther)
	if !talliesAreWhole && countsOnlyRefusals {
		refused = max(refused, i.Affected-q.Unsigned-q.HandledUnsigned)
	}

	traced := q.Unkept + q.Handled
	if !isDeleted {
		traced += q.Kept
	}
	return max(refused-traced, 0)
}

// refusedDuring describes the requests that a source has refused during its incident.
func (a *Aftermath) refusedDuring(ctx context.Context, i *Incident, since time.Time) (left []tally.Leftover) {
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	q, err := a.Store.Quarantined(ctx, i.SourceID, since, i.ClosedAt)
	if err != nil { // the notice doesn't wait for the count
		const unknown = "The quarantine couldn't be read, so it may still have requests from the incident."
		list := "inboxd quarantine list --source " + i.Name
		return []tally.Leftover{{Kind: "requests_quarantined", Text: unknown, Commands: []string{list}}}
	}

	source := a.Snapshot.SourceByID(i.SourceID)
	if source != nil {
		left = q.leftInQuarantine(i, source.Enabled)
	}
	if n := q.vanished(i, source == nil); n > 0 {
		left = append(left, tally.Leftover{
			Text: "inboxd has no copy of " + english.Plural(int(n), "request", "requests") + " that the source " + i.Name +
				" has refused since " + formatTime(instant.EarliestSet(q.CountedSince, i.BeganAt)) + ".",
			Kind: "requests_not_kept", NeedsResend: true, Unchecked: true,
		})
	}
	return left
}

func (q *Quarantined) leftInQuarantine(i *Incident, isEnabled bool) (left []tally.Leftover) {
	verify := "inboxd quarantine verify --source " + i.Name
	if q.WhileDisabled > 0 && !isEnabled { // an enabled source has a finding about them
		enable := "inboxd sources change " + i.Name + " --enabled"
		left = append(left, tally.Leftover{
			Kind: "requests_while_disabled",
			Text: "The quarantine has " + english.Plural(int(q.WhileDisabled), "request", "requests") +
				" that came while the source was disabled.",
			Commands: []string{enable, verify + " --refused-for " + inbox.SourceDisabled},
		})
	}
	if refused := q.ofProvider(i); refused > 0 {
		left = append(left, tally.Leftover{
			Kind: "requests_quarantined",
			Text: "The quarantine has " + english.Plural(int(refused), "request", "requests") +
				" that the source refused during the incident. If they are the provider's and stay refused, let it resend them.",
			Commands: []string{"inboxd quarantine list --source " + i.Name, verify},
		})
	}
	return left
}

// countQuarantined omits different bodies and a queue's messages, whose findings keep an incident open. The audit log
// has no index on the time, so only its end is read.
const countQuarantined = `
WITH refusals AS MATERIALIZED (
    SELECT kind, total, first_at, kind = ANY (@signed_kinds) AS is_signed, ` + isUnkept + ` AS is_unkept
    FROM tally AS t WHERE source_id = @source AND handler_id = 0 AND last_at >= @from
), series AS MATERIALIZED (
    SELECT count(*) FILTER (WHERE is_signed) > 0 AS had_signed,
           count(*) FILTER (WHERE kind = @with_token) > 0 AS had_token,
           coalesce(sum(total) FILTER (WHERE is_signed), 0)::bigint AS counted,
           min(first_at) FILTER (WHERE is_signed) AS first_at,
           coalesce(sum(total) FILTER (WHERE is_unkept), 0)::bigint AS unkept,
           least(@from::timestamptz, min(first_at) FILTER (WHERE is_signed) - @lag::interval) AS since
    FROM refusals
), kept AS MATERIALIZED (
    SELECT refused_for = @disabled AS while_disabled, refused_for = ANY (@unsigned_reasons) AS is_unsigned,
           received_at BETWEEN @from AND @to AND refused_for <> @repeated AS needs_action
    FROM quarantine
    WHERE source_id = @source AND received_at >= (SELECT since FROM series) AND refused_for <> @different AND NOT held
), handled AS MATERIALIZED (
    SELECT DISTINCT object, before ->> 'refused_for' = ANY (@unsigned_reasons) AS is_unsigned
    FROM (SELECT * FROM audit ORDER BY id DESC LIMIT 100000) AS a
    WHERE source_id = @source AND action = ANY (@actions) AND before ->> 'refused_for' <> @different
      AND (before ->> 'received_at')::timestamptz >= (SELECT since FROM series)
)
SELECT (SELECT count(*) FROM kept WHERE needs_action AND NOT while_disabled AND NOT is_unsigned),
       (SELECT count(*) FROM kept WHERE needs_action AND is_unsigned),
       (SELECT count(*) FROM kept WHERE needs_action AND while_disabled),
       had_signed, had_token, counted, first_at, unkept,
       (SELECT count(*) FROM kept WHERE NOT is_unsigned),
       (SELECT count(*) FROM handled WHERE NOT is_unsigned),
       (SELECT count(*) FROM handled WHERE is_unsigned)
FROM series`

// Quarantined implements AftermathStore.
func (db *DB) Quarantined(ctx context.Context, source int64, from, to time.Time) (q Quarantined, err error) {
	err = db.pool.QueryRow(ctx, countQuarantined, pg.Planned, pgx.StrictNamedArgs{
		"source": source, "from": from, "to": to, "disabled": inbox.SourceDisabled, "different": inbox.DifferentBody,
		"unsigned_reasons": tally.ForeignReasons(), "with_token": string(tally.Unsigned), "lag": beginningLag,
		"repeated":     inbox.Repeated,
		"signed_kinds": []string{string(tally.Unproven), string(tally.Missed)},
		"actions":      []string{string(inbox.QuarantineAccept), string(inbox.QuarantineDelete)},
	}).Scan(&q.Signed, &q.Unsigned, &q.WhileDisabled, &q.HadSigned, &q.HadToken, &q.Counted,
		pg.Nullable(&q.CountedSince), &q.Unkept, &q.Kept, &q.Handled, &q.HandledUnsigned)
	return q, pg.MapError(err)
}
