package outboxreader

import (
	"time"
)

const (
	// restartTime is how long a newcomer waits after another installation's lease has run out. If that installation has
	// only been restarted, it takes the lease in this time.
	restartTime = 10 * time.Second
	// longestLease limits that wait after the outbox's clock was set back.
	longestLease = time.Minute
	// headStart is the time in which an older source takes the lease, if it has the same outbox.
	headStart = 3 * time.Second
	// countLag is how long after its lease a source may still store a count.
	countLag = 10 * time.Second

	// An instance may take the lease before its first report, so one renewal doesn't show that the outbox is shared.
	renewalsToReport = 2
	// Two installations take the lease from each other, because only its owner is visible and gets ordered events.
	renewalsToTake = 4
	// reportFor outlasts an installation's own turn with the lease.
	reportFor = time.Minute
)

// lease is the row of outbox_relay. Its times are those of the outbox's database.
type lease struct {
	owner        identity
	expires, now time.Time
}

func (l *lease) live() bool { return l.expires.After(l.now) }

// verdict says what a source does until it next sees the lease.
type verdict int

const (
	read    verdict = iota
	take            // read, and take the lease from its owner
	wait            // it is too early to tell
	hold            // another installation was first
	standBy         // an older source of this installation has the outbox
)

// watch decides whether a source reads, from the leases that one instance sees.
type watch struct {
	instance string
	source   int64

	reading     bool
	last        lease
	renewals    int       // by instances that don't report to this database, in a row
	changedAt   time.Time // when the lease was last seen to change, by the inbox's clock
	quietAt     time.Time // when the other installation counts as stopped
	headStartTo time.Time
	sharedUntil time.Time
}

// shared reports whether another installation has recently been at work.
func (w *watch) shared() bool { return w.last.now.Before(w.sharedUntil) }

func (w *watch) see(l lease, s *standing) verdict {
	ours := s.OwnerReports || l.owner.Instance == w.instance
	w.record(l, s, ours)
	if w.olderHasIt(s) {
		w.reading = false
		w.headStartTo = time.Time{}
		return standBy
	}
	if !w.reading {
		if v := w.begin(s, ours); v != read {
			return v
		}
		w.reading = true
	}
	youngerHasIt := ours && l.owner.Source > w.source
	// Another installation may run 0.4.1 or earlier. That wouldn't take the lease back, and would go on reading unseen.
	itsTurnIsOver := w.renewals >= renewalsToTake && l.owner.Source != 0
	if l.live() && (youngerHasIt || itsTurnIsOver) {
		return take
	}
	return read
}

func (w *watch) record(l lease, s *standing, ours bool) {
	first := w.last.now.IsZero()
	if first || !l.expires.Equal(w.last.expires) {
		w.changedAt = s.Now
	}
	if ours || !l.live() {
		w.renewals = 0
	} else if !first && l.expires.After(w.last.expires) {
		w.renewals++
		if w.renewals >= renewalsToReport {
			w.sharedUntil = l.now.Add(reportFor)
		}
	}
	if end := l.expires.Add(restartTime); !ours && end.After(w.quietAt) && l.expires.Sub(l.now) < longestLease {
		w.quietAt = end
	}
	w.last = l
}

// olderHasIt reports whether the lease's last owner is an older source that is enabled. If that source stores counts
// without this lease, it has been given another outbox.
func (w *watch) olderHasIt(s *standing) bool {
	moved := !w.last.live() && s.OwnerCountedAt.After(w.changedAt.Add(countLag))
	return s.OwnerEnabled && w.last.owner.Source < w.source && !moved
}

// begin judges a source that this instance isn't reading yet.
func (w *watch) begin(s *standing, ours bool) verdict {
	l, atWork := &w.last, w.renewals > 0
	if established := s.Admitted || s.Counted; !established {
		switch {
		case s.Held, atWork && cameLater(s, l.owner):
			return hold
		case !atWork && !ours && l.now.Before(w.quietAt):
			return wait
		}
	}
	ownedItLast := s.OwnerSource != "" && l.owner.Source == w.source
	if !s.HasOlder || ownedItLast {
		return read
	}
	if abandoned := l.live() && !ours && !atWork; abandoned || w.headStartTo.IsZero() {
		w.headStartTo = l.now.Add(headStart)
	}
	if l.now.Before(w.headStartTo) {
		return wait
	}
	return read
}

// cameLater reports whether a source that hasn't read in its current run is new, or a copy of the one at work.
// Otherwise its database may just have been restarted, and the other one may have begun meanwhile.
func cameLater(s *standing, other identity) bool {
	isNew := s.ReadBefore.Unix() <= 0
	otherIsInSharedRun := s.OwnerSource != ""
	otherWentOn := other.ReadBefore.After(s.ReadBefore)
	otherIsEarlierRelease := other.Source == 0 // as when an upgrade is tried on a copy
	return isNew || otherIsInSharedRun || otherWentOn || otherIsEarlierRelease
}
