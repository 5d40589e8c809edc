package processor

import (
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

func claimsDue(times ...time.Time) []inbox.Claim {
	claims := make([]inbox.Claim, len(times))
	for i, due := range times {
		claims[i].NextRetryTime = due
	}
	return claims
}

func TestCursor(t *testing.T) {
	at := time.Date(2026, 12, 1, 12, 0, 0, 0, time.UTC) // Go's clock
	db := at.Add(time.Hour)                             // the database's, which is another
	var c cursor

	if bound := c.next(at); !bound.IsZero() {
		t.Fatalf("the first look is from %v, want −∞", bound)
	}
	// A backlog from 20 minutes ago: full pages move the cursor.
	old := db.Add(-20 * time.Minute)
	if more := c.claimed(claimsDue(old, old.Add(time.Second)), 2, db, at); !more {
		t.Errorf("a full page, and there is no more?")
	}
	at, db = at.Add(time.Millisecond), db.Add(time.Millisecond)
	if bound := c.next(at); !bound.Equal(old.Add(time.Second)) {
		t.Errorf("next look from %v, want from the last one claimed", bound)
	}
	c.claimed(claimsDue(old.Add(2*time.Second), old.Add(3*time.Second)), 2, db, at)

	// After half a second, the query starts at the earliest due time: an older delivery may have been released.
	at, db = at.Add(earliestEvery), db.Add(earliestEvery)
	if bound := c.next(at); !bound.Equal(old.Add(-commitGrace)) {
		t.Errorf("next look from %v, want %v before %v, because an earlier one may have been locked", bound, commitGrace, old)
	}
	// A short page ends the backlog, and the earliest due time advances to now minus the grace period.
	if more := c.claimed(claimsDue(old.Add(4*time.Second)), 2, db, at); more {
		t.Errorf("a short page, and there is more?")
	}
	at, db = at.Add(time.Millisecond), db.Add(time.Millisecond)
	if bound := c.next(at); !bound.Equal(old.Add(4*time.Second - commitGrace)) {
		t.Errorf("next look from %v, want %v before the first one that was ready", bound, commitGrace)
	}
	c.claimed(nil, 2, db, at)
	at = at.Add(time.Millisecond)
	if bound := c.next(at); !bound.Equal(db.Add(-commitGrace)) {
		t.Errorf("next look from %v, want %v before the database's time", bound, commitGrace)
	}
	c.claimed(nil, 2, db.Add(time.Millisecond), at)

	// Every half minute from the start.
	at = at.Add(fullPassEach)
	if bound := c.next(at); !bound.IsZero() {
		t.Errorf("next look from %v, want −∞ again", bound)
	}
}

// An outbox's store scans from before the bound when a slow transaction has ended. If that happens during a backlog,
// no later scan may pass the rest of that transaction's rows.
func TestCursorFollowsRowsBeforeItsBound(t *testing.T) {
	at := time.Date(2026, 12, 1, 12, 0, 0, 0, time.UTC)
	var c cursor
	c.next(at)
	c.claimed(claimsDue(at, at), 2, at, at)

	slow := at.Add(-time.Minute)
	c.next(at)
	c.claimed(claimsDue(slow, slow), 2, at, at)

	if bound := c.next(at.Add(earliestEvery)); bound.After(slow) {
		t.Errorf("the next scan starts at %v, want it to include the rows at %v", bound, slow)
	}
}
