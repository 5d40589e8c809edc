package health

import (
	"context"
	"fmt"
	"time"

	"github.com/inboxd/inboxd/internal/lib/instant"
	"github.com/inboxd/inboxd/internal/lib/tally"
	"github.com/inboxd/inboxd/internal/pg"
)

// outage is a time in which no instance could use the database. The instances forget it after a minute, so the leader
// keeps it for the rest of the installation's incident.
type outage struct {
	since, until    time.Time // zero if there was none
	stored, waiting int64     // see IncidentStore.Spooled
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
		}
	}

	if !o.since.IsZero() {
		ctx, cancel := context.WithTimeout(ctx, storeTimeout)
		defer cancel()
		if stored, waiting, err := store.Spooled(ctx, o.since); err == nil { // the incident doesn't wait for them
			o.stored = stored
			o.waiting = waiting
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
	case o.waiting > 0: // that measurement is older, so the two overlap
		text += "At least " + count(max(o.stored, o.waiting), "message was", "messages were") + " spooled. "
	case o.stored > 0:
		text += count(o.stored, "message was", "messages were") + " spooled, and stored afterwards. "
	}
	return text
}

const countSpooled = `
SELECT (SELECT coalesce(sum(messages), 0)::bigint FROM spooled_ids WHERE stored_at >= $1),
       (SELECT coalesce(sum(requests), 0)::bigint FROM spool)`

// Spooled implements IncidentStore.
func (db *DB) Spooled(ctx context.Context, since time.Time) (stored, waiting int64, err error) {
	err = db.pool.QueryRow(ctx, countSpooled, since).Scan(&stored, &waiting)
	return stored, waiting, pg.MapError(err)
}
