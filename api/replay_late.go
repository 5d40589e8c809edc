package api

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"

	"github.com/inboxd/inboxd/internal/core/filters"
	"github.com/inboxd/inboxd/internal/inbox"
)

// An event that was parked as late could overwrite a newer state at a healthy handler. So a broad replay that would
// send one is refused, and the answer to any other says so.

// refuseLate returns the refusal of a job whose plan has late events. It advises the other error classes, because a
// handler's name would select its late events too.
func (s *server) refuseLate(ctx context.Context, j *inbox.Job, plan *JobPlan) error {
	handlers := english.WordSeries(slices.Sorted(maps.Keys(plan.Late)), "and")
	has := english.PluralWord(len(plan.Late), "has", "have")
	refusal := &apiError{
		kind: ProblemConflict, plan: plan, hint: "Nothing else has failed.",
		detail: "This replay would also send events that " + handlers + " " + has + " parked as late, after newer ones.",
	}

	var sel selection
	sel.Filter = j.Filter
	sel.Text = j.Search.Text
	sel.Expression = j.Search.Expression
	sel.Status = inbox.ManualRequired
	sel.Also = nil
	if j.Filter.HasStatus(inbox.Failed) {
		sel.Also = []inbox.Status{inbox.Failed}
	}
	for _, class := range append(slices.Clone(filters.Classes), inbox.ClassUnknown) {
		if class == inbox.ClassLate {
			continue
		}
		sel.LastClass = class
		found, err := s.selectsAny(ctx, sel)
		if err != nil {
			return err
		}
		if found {
			refusal.otherClasses = append(refusal.otherClasses, string(class))
		}
	}

	if len(refusal.otherClasses) > 0 {
		without := ""
		if j.Targets != nil {
			without = " without handlers and filter.message_status, and"
		}
		refusal.hint = fmt.Sprintf("To send only the others, repeat it%s with filter.last_error_class, "+
			"once for each of these classes: %s.", without, strings.Join(refusal.otherClasses, ", "))
	}
	return refusal
}

// selectsAny reports whether there is a selected delivery.
func (s *server) selectsAny(ctx context.Context, sel selection) (bool, error) {
	var after inbox.DeliveryID
	for {
		page, _, err := s.selectedDeliveries(ctx, sel, after, 1)
		after = page.Next
		if err != nil || len(page.Items) > 0 || after.Message == 0 {
			return len(page.Items) > 0, err
		}
	}
}

// lateInJob counts, by handler, the deliveries that a job would send although they were parked as late.
func (s *server) lateInJob(ctx context.Context, j inbox.Job) (map[string]int, error) {
	if j.Action != inbox.JobRetry || (j.Filter.LastClass != "" && j.Filter.LastClass != inbox.ClassLate) {
		return nil, nil
	}
	// A plan can read the whole backlog. Usually nothing is late, and the parked deliveries alone show that.
	var sel selection
	sel.Filter = inbox.Filter{Within: j.Filter.Within, Status: inbox.ManualRequired, LastClass: inbox.ClassLate}
	if j.Targets == nil {
		sel.HandlerID = j.Filter.HandlerID
		j.Filter.Also = nil
	}
	if found, err := s.selectsAny(ctx, sel); !found {
		return nil, err
	}

	j.Filter.LastClass = inbox.ClassLate
	plan, err := s.planJob(ctx, &j)
	return plan.Handlers, err
}

// lateAmong counts, by handler, the queued deliveries that were parked as late before.
func lateAmong(before, queued []inbox.DeliveryState) map[string]int {
	late := map[string]int{}
	for _, d := range before {
		isQueued := slices.ContainsFunc(queued, func(q inbox.DeliveryState) bool { return q.DeliveryID == d.DeliveryID })
		if isQueued && d.Status == inbox.ManualRequired && d.LastClass == inbox.ClassLate {
			late[d.Handler]++
		}
	}
	return late
}

// withLateNote puts a note before the hint if there are late deliveries.
func withLateNote(hint *string, late map[string]int) *string {
	if len(late) == 0 {
		return hint
	}
	var notes []string
	for _, handler := range slices.Sorted(maps.Keys(late)) {
		notes = append(notes, fmt.Sprintf("This includes events that %s has parked as late.", handler))
	}
	notes = append(notes, "They can overwrite newer states.", or(hint, ""))
	return new(strings.TrimSpace(strings.Join(notes, " ")))
}
