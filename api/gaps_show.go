package api

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"

	"github.com/dustin/go-humanize/english"
)

// showGaps returns the state of each source's gap check.
func (s *server) showGaps(ctx context.Context, sources []*inbox.Source) ([]Gaps, error) {
	ids := make([]int64, len(sources))
	for i, source := range sources {
		ids[i] = source.ID
	}
	// Read the checks first, so that the state is never older than a check that is shown as finished.
	checks, err := s.cfg.Gaps.Store.CurrentGapChecks(ctx, ids)
	if err != nil {
		return nil, err
	}
	states, err := s.cfg.Gaps.Store.GapStates(ctx, &inbox.Reach{Sources: ids})
	if err != nil {
		return nil, err
	}
	current := make(map[int64]*GapCheck, len(checks))
	for _, c := range checks {
		current[c.SourceID] = new(showGapCheck(c))
	}
	shown := make([]Gaps, len(sources))
	for i, source := range sources {
		shown[i] = showGapState(source, s.eventFacts(source), states[source.ID])
		shown[i].Check = current[source.ID]
	}
	return shown, nil
}

// showGapState converts a source's state. facts is nil if its provider has no list, and g if it has no API key.
func showGapState(source *inbox.Source, facts *providers.EventFacts, g *inbox.GapState) Gaps {
	shown := Gaps{Source: source.Name, OtherTypes: []string{}}
	shown.State, shown.Summary = completeness(source, facts, g)
	if facts != nil {
		_ = json.Unmarshal(toJSON(facts), &shown.List) // the two types have the same JSON fields
	}
	if g == nil {
		return shown
	}
	shown.CheckedFrom = someTime(g.CheckedFrom)
	shown.CheckedUntil = someTime(g.CheckedUntil)
	shown.Error = some(g.Error)
	shown.Missing = showCount(g.Missing)
	shown.Refused = showCount(g.Refused)
	shown.OtherTypes = append(shown.OtherTypes, g.UnnamedTypes(source)...)
	return shown
}

// completeness says up to when a source is known to be complete, or why that can't be known.
func completeness(source *inbox.Source, facts *providers.EventFacts, g *inbox.GapState) (GapsState, string) {
	const unknown = "It isn't known whether events are missing. "
	switch {
	case facts == nil:
		return GapsUnsupported, unknown + whyNoList(source)
	case g == nil:
		return GapsOff, unknown + "The source has no API key for the provider's event list."
	case g.Missing.N+g.Refused.N > 0:
		return GapsMissing, missingSummary(g)
	case !g.SkippedFrom.IsZero():
		return GapsUnknown, fmt.Sprintf("%sThe time from %s to %s could not be compared: %s.", unknown,
			stamp(g.SkippedFrom), stamp(g.SkippedUntil), strings.TrimSuffix(g.SkippedWhy, "."))
	case g.Unmatched && g.Error == "":
		return GapsUnknown, unknown + "No webhook of the source has been found in the provider's list, so the list may " +
			"belong to another account, mode or endpoint."
	case g.Unmatched || g.CheckedUntil.IsZero():
		return GapsUnknown, unknown + whyUnchecked(source, g)
	case !g.HasTypes && len(source.GapTypes) == 0:
		return GapsUnknown, unknown + "The source has had no message from its provider and names no types, so no " +
			"listed event counts as missing."
	case !g.IgnoredFrom(source).IsZero():
		return GapsUnknown, unknown + "Earlier checks ignored a type that counts now. The next check compares the time " +
			"from " + stamp(g.IgnoredFrom(source)) + " again."
	}
	span := "up to " + stamp(g.CheckedUntil)
	if g.CheckedFrom.After(source.CreatedAt) {
		span = "from " + stamp(g.CheckedFrom) + " " + span
	}
	state, summary := GapsComplete, "Complete "+span
	if facts.Sees != "events" {
		state, summary = GapsAttemptsComplete, "All that the provider tried to send "+span+" is here"
	}
	summary += exceptions(source, g) + "."
	if state == GapsAttemptsComplete {
		summary += " Its list can't show the events of a webhook that is switched off."
	}
	if g.Error != "" || !source.Enabled {
		summary += " " + whyUnchecked(source, g)
	}
	return state, summary
}

// exceptions names the listed events that a complete source lacks.
func exceptions(source *inbox.Source, g *inbox.GapState) string {
	var parts []string
	if g.HasDismissed {
		parts = append(parts, "dismissed events")
	}
	if n := len(g.UnnamedTypes(source)); n > 0 {
		types := english.Plural(n, "type", "types")
		if len(g.OtherTypes) == inbox.MaxGapTypes {
			types = "at least " + types
		}
		parts = append(parts, "events of "+types+" that the source has never had")
	}
	if len(parts) == 0 {
		return ""
	}
	return ", except for " + strings.Join(parts, " and ")
}

func missingSummary(g *inbox.GapState) string {
	all := g.Missing.Add(g.Refused)
	text := fmt.Sprintf("%d events are missing; the oldest is from %s.", all.N, stamp(g.Oldest))
	if all.AtLeast {
		text = "At least " + text
	} else if all.N == 1 {
		text = "1 event from " + stamp(g.Oldest) + " is missing."
	}
	if g.Refused.N > 0 {
		text += fmt.Sprintf(" The quarantine has %d of them.", g.Refused.N)
	}
	return text
}

func whyNoList(source *inbox.Source) string {
	if !source.TakesRequests() {
		return "The gap check applies only to sources that accept HTTP requests."
	}
	return "The sheet of the provider " + source.Provider + " describes no event list."
}

func whyUnchecked(source *inbox.Source, g *inbox.GapState) string {
	switch {
	case !source.Enabled:
		return "A disabled source isn't checked."
	case g.Error != "":
		return "The latest check failed: " + strings.TrimSuffix(g.Error, ".") + "."
	case g.At.Sub(source.CreatedAt) < inbox.GapSettle+inbox.GapOverlap:
		return "The source is new, and its first hourly check is still to come."
	}
	return "No check has finished yet."
}

func showGapCheck(c *inbox.GapCheck) GapCheck {
	return GapCheck{
		ID: strconv.FormatInt(c.ID, 10), Source: c.Source, Cause: string(c.Cause), By: some(c.By),
		Since: c.Since.UTC(), Until: c.Until.UTC(), Note: some(c.Note), DryRun: c.DryRun, Store: c.Store,
		Status: JobStatus(c.Status), Queued: c.Status == inbox.JobRunning && c.Claim == 0, Progress: c.Progress(),
		WaitUntil: someTime(c.WaitUntil), Error: some(c.Error),
		CreatedAt: c.CreatedAt.UTC(), FinishedAt: someTime(c.FinishedAt),
		Listed: c.Listed + c.Reading, Missing: c.Missing, Refused: c.Refused, Stored: c.Stored, Other: c.Other,
		Unreadable: c.Unreadable, OtherTypes: c.OtherTypes, Sample: showGapEvents(c.Sample),
	}
}

func showGapEvents(events []inbox.GapEvent) []GapEvent {
	shown := make([]GapEvent, len(events))
	for i, e := range events {
		shown[i] = GapEvent{
			MessageID: e.MessageID, MessageType: e.MessageType, Time: e.Time.UTC(), Request: someNumber(e.Request),
			Problem: some(e.Problem),
		}
	}
	return shown
}
