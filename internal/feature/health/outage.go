package health

import (
	"context"
	"fmt"
	"time"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/lib/instant"
	"github.com/inboxd/inboxd/internal/lib/tally"

	"github.com/dustin/go-humanize/english"
)

// outage is a time in which no instance could use the database. The instances forget it after a minute, so the leader
// keeps it for the rest of the installation's incident.
type outage struct {
	since, until time.Time // zero if there was none
	spooled      Spooled
	restarted    bool // an instance that takes webhooks has started during it
}

// Spooled is what the spools have taken since a time.
type Spooled struct {
	Stored  int64 // messages
	Waiting int64 // requests
	InUse   bool  // an instance has reported on a spool, even if that was empty
}

// follow updates the outage from the instances' problems, and counts what was spooled.
func (o *outage) follow(ctx context.Context, store IncidentStore, problems []Problem) {
	for _, p := range problems {
		if p.Database && p.Severity == tally.Critical {
			if p.Since.After(o.until) {
				*o = outage{}
			}
			o.since = instant.EarliestSet(o.since, p.Since)
			o.until = instant.Latest(o.until, p.Until)
			o.restarted = o.restarted || p.uncounted
		}
	}

	if !o.since.IsZero() {
		ctx, cancel := context.WithTimeout(ctx, storeTimeout)
		defer cancel()
		if spooled, err := store.Spooled(ctx, o.since); err == nil { // the incident doesn't wait for them
			o.spooled = spooled
		}
	}
}

// explains reports whether there was an outage, and critical trouble hasn't outlasted it by more than a minute. It
// doesn't ask whether the outage is over, because an incident can be stored before the instances have reported that.
func (o *outage) explains(t tally.Trouble) bool {
	return !o.since.IsZero() && t.Severity == tally.Critical && t.Until.Sub(o.until) < patience
}

// text returns sentences about the outage, with a space after them, or "".
func (o *outage) text() string {
	if o.since.IsZero() {
		return ""
	}

	text := fmt.Sprintf("The database was unavailable from %s to %s. ", formatTime(o.since), formatTime(o.until))
	switch {
	case o.spooled.Waiting > 0: // that measurement is older, so the two overlap
		spooled := max(o.spooled.Stored, o.spooled.Waiting)
		text += "At least " + english.Plural(int(spooled), "message was", "messages were") + " spooled. "
	case o.spooled.Stored > 0:
		text += english.Plural(int(o.spooled.Stored), "message was", "messages were") + " spooled, and stored afterwards. "
	}
	return text
}

// uncounted returns a leftover if requests may have got 503 without being counted. An instance has its counts only in
// memory until the database is back, and one that starts without the database knows no source.
func (o *outage) uncounted() []tally.Leftover {
	hasSpool := o.spooled != Spooled{}
	if !o.restarted || hasSpool {
		return nil
	}
	return []tally.Leftover{{
		Kind: "source_unstored", Text: uncountedText(o.since, o.until), NeedsResend: true, Unchecked: true,
	}}
}

func uncountedText(since, until time.Time) string {
	return fmt.Sprintf("The database was unavailable from %s to %s. An instance started meanwhile, so inboxd couldn't "+
		"count the requests that got 503.", formatTime(since), formatTime(until))
}

const countSpooled = `
SELECT (SELECT coalesce(sum(messages), 0)::bigint FROM spooled_ids WHERE stored_at >= $1),
       (SELECT coalesce(sum(requests), 0)::bigint FROM spool),
       EXISTS (SELECT FROM spool WHERE location <> '' AND measured_at >= $1)`

// Spooled implements IncidentStore.
func (db *DB) Spooled(ctx context.Context, since time.Time) (s Spooled, err error) {
	err = db.pool.QueryRow(ctx, countSpooled, since).Scan(&s.Stored, &s.Waiting, &s.InUse)
	return s, pg.MapError(err)
}
