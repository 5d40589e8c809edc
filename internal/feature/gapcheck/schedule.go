package gapcheck

import (
	"context"
	"errors"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

const (
	checkEvery   = time.Hour
	firstRetry   = 5 * time.Minute  // after a failed check; it doubles with each failure, up to checkEvery
	holeLength   = 15 * time.Minute // a source that accepts a request after this long without one had a hole
	holeSpacing  = 5 * time.Minute  // between checks that holes cause, which any sender can provoke
	recheckAfter = 24 * time.Hour
)

// schedule creates the checks that are due.
func (r *Runner) schedule(ctx context.Context, snapshot *inbox.Snapshot) error {
	states, err := r.cfg.Store.GapStates(ctx, nil)
	if err != nil {
		return err
	}
	r.metrics.show(snapshot, states)
	r.active = len(states) > 0
	if !r.active {
		return nil
	}
	reach := &inbox.Reach{}
	for id := range states {
		reach.Sources = append(reach.Sources, id)
	}
	traffic, err := r.cfg.Store.SourceStats(ctx, reach) // of the enabled sources
	errs := []error{err}
	for i, t := range traffic {
		// A check that was planned with an outdated source would hide the change.
		if source := snapshot.SourceByID(t.SourceID); source != nil && source.UpdatedAt.Equal(t.Changed) {
			errs = append(errs, r.scheduleSource(ctx, source, states[t.SourceID], &traffic[i]))
		}
	}
	return errors.Join(errs...)
}

func (r *Runner) scheduleSource(ctx context.Context, s *inbox.Source, g *inbox.GapState, t *inbox.SourceStats) error {
	before := g.GapRecord
	Observe(&g.GapRecord, t, g.At)
	if g.GapRecord != before {
		err := r.cfg.Store.ChangeGapRecord(ctx, s.ID, func(stored *inbox.GapRecord, _ time.Time) {
			Observe(stored, t, g.At)
		})
		if err != nil {
			return err
		}
	}
	cause := DueCause(&g.GapRecord, s, g.At)
	if cause == "" && g.Failures == 0 && g.At.Sub(g.ScheduledAt) >= holeSpacing && !g.IgnoredFrom(s).IsZero() {
		cause = inbox.GapByChange
	}
	if cause == "" || g.Running {
		return nil
	}
	if err := r.skipIgnored(ctx, s, g); err != nil {
		return err
	}
	c := &inbox.GapCheck{Cause: cause, Store: s.OnGap == inbox.OnGapStore}
	if !g.Plan(c, s, r.back(s)) {
		// There is nothing to compare, as for a new source. A dry run still shows whether checks can run.
		c.Since = c.Until.Add(-time.Minute)
		c.DryRun = true
		c.Store = false
	}
	return r.cfg.Store.ScheduleGapCheck(ctx, c, func(stored *inbox.GapRecord, _ time.Time) { stored.ScheduledAt = g.At })
}

// skipIgnored records the span in which a type that has started to count can't be compared any more.
func (r *Runner) skipIgnored(ctx context.Context, s *inbox.Source, g *inbox.GapState) error {
	from := g.IgnoredFrom(s)
	back := r.back(s)
	earliest, why := s.EarliestGap(back, g.At)
	if from.IsZero() || back == 0 || !from.Before(earliest) { // without a list, the check will fail and say why
		return nil
	}
	var types []string
	for _, t := range g.Ignored {
		if t.Counts(s) {
			types = append(types, t.Name)
		}
	}
	return r.cfg.Store.SkipIgnored(ctx, s.ID, types, from, earliest,
		"earlier checks ignored a type that counts now, and "+why)
}

// back returns how far the source's list goes back, or 0 if its sheet has none.
func (r *Runner) back(s *inbox.Source) time.Duration {
	if p, ok := r.cfg.Catalog.Provider(s.Provider); ok && p.Events != nil {
		return p.Events.Back
	}
	return 0
}

// Observe follows a source's traffic, and records a hole when:
//   - the source accepts a request after a long pause, whether inboxd, the network or the provider was down;
//   - it accepts a request after it has refused many;
//   - it becomes silent.
func Observe(r *inbox.GapRecord, t *inbox.SourceStats, now time.Time) {
	pause := t.LastAccepted.Sub(r.AcceptedAt)
	resumed := (pause > 0 && r.Refusing) || (pause >= holeLength && !r.AcceptedAt.IsZero())
	if resumed || (t.Silent() && r.HoleAt.Before(now.Add(t.SilentAfter-t.Quiet))) {
		r.HoleAt = now
		if r.RecheckAt.IsZero() && !r.AcceptedAt.IsZero() {
			r.RecheckFrom = r.AcceptedAt
			r.RecheckAt = now.Add(recheckAfter)
		}
	}
	refusing := t.RefusedInARow >= inbox.RefusedRun
	if resumed || pause >= time.Minute || (refusing && !r.Refusing) { // not for every request, which would mean a write
		r.AcceptedAt = t.LastAccepted
		r.Refusing = refusing
	}
}

// DueCause returns why a check is due, or "" if none is.
func DueCause(r *inbox.GapRecord, s *inbox.Source, now time.Time) inbox.GapCause {
	age := now.Sub(r.ScheduledAt)
	// A check ends GapSettle ago, so the end of a hole needs a second one.
	holeSettled := r.HoleAt.Add(inbox.GapSettle)
	switch {
	case r.ScheduledAt.Before(s.UpdatedAt) && !now.Before(s.UpdatedAt):
		return inbox.GapByChange
	case r.Failures > 0:
		if age >= min(firstRetry<<min(r.Failures-1, 4), checkEvery) {
			return inbox.GapByRetry
		}
	case age < holeSpacing && age >= 0:
	case r.ScheduledAt.Before(r.HoleAt), r.ScheduledAt.Before(holeSettled) && !now.Before(holeSettled):
		return inbox.GapByHole
	case !r.RecheckAt.IsZero() && !now.Before(r.RecheckAt):
		return inbox.GapByRecheck
	case age >= checkEvery || age < 0: // negative after the clock was set back
		return inbox.GapByHour
	}
	return ""
}

// rechecked schedules the next recheck, if there have been holes since the one that was just checked again.
func rechecked(r *inbox.GapRecord, now time.Time) {
	r.RecheckFrom = time.Time{}
	r.RecheckAt = time.Time{}
	if now.Sub(r.HoleAt) < recheckAfter {
		r.RecheckFrom = now.Add(-recheckAfter)
		r.RecheckAt = r.HoleAt.Add(recheckAfter)
	}
}
