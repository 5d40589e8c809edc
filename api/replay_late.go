package api

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/core/filters"
	"github.com/inboxd/inboxd/internal/inbox"
)

// An event that was parked as late could overwrite a newer state at a healthy handler. So a broad replay that would
// send one is refused, and the answer to any other says so.

// refuseLate refuses a replay of failed deliveries that would also send some that were parked as late, unless it names
// their handler or their error class. It advises classes, because a handler's name would select its late events too.
func (s *server) refuseLate(ctx context.Context, j *inbox.Job) error {
	namesHandlers := (j.Targets == nil && j.Handler != "") || (j.Targets != nil && j.Targets.IDs != nil)
	if namesHandlers || j.Filter.LastClass != "" || j.Filter.ErrorClass == inbox.ClassLate {
		return nil
	}
	var sel selection
	sel.Filter = j.Filter
	sel.Text = j.Search.Text
	sel.Expression = j.Search.Expression
	sel.Filter.Status = inbox.ManualRequired
	sel.Filter.Also = nil
	sel.Filter.LastClass = inbox.ClassLate
	handler, err := s.firstHandler(ctx, sel)
	if handler == "" {
		return err
	}
	if j.Targets != nil || slices.Contains(j.Filter.Also, inbox.Failed) {
		sel.Filter.Also = []inbox.Status{inbox.Failed}
	}
	classes, err := filters.FailedBesidesLate(func(class inbox.Class) (bool, error) {
		sel.Filter.LastClass = class
		name, err := s.firstHandler(ctx, sel)
		return name != "", err
	})
	if err != nil {
		return err
	}
	advice := "Nothing else has failed."
	if len(classes) > 0 {
		without := ""
		if j.Targets != nil {
			without = " without handlers and filter.message_status, and"
		}
		advice = fmt.Sprintf("To send only the others, repeat it%s with filter.last_error_class, "+
			"once for each of these classes: %s.", without, strings.Join(classes, ", "))
	}
	return conflict("This replay would also send events that %s has parked as late, after newer ones. %s", handler, advice)
}

// firstHandler returns the handler of the newest selected delivery, or "" if there is none.
func (s *server) firstHandler(ctx context.Context, sel selection) (string, error) {
	var after inbox.DeliveryID
	for {
		page, _, err := s.selectedDeliveries(ctx, sel, after, 1)
		if len(page.Items) > 0 {
			return page.Items[0].Handler, nil
		}
		after = page.Next
		if err != nil || after.Message == 0 {
			return "", err
		}
	}
}

// lateInJob counts, by handler, the deliveries that a job would send although they were parked as late. It ignores
// errors, because the job must not depend on this note.
func (s *server) lateInJob(ctx context.Context, j *inbox.Job) map[string]int {
	if j.Action != inbox.JobRetry || (j.Filter.LastClass != "" && j.Filter.LastClass != inbox.ClassLate) {
		return nil
	}
	// A plan can read the whole backlog. Usually nothing is late, and the parked deliveries alone show that.
	var sel selection
	sel.Filter = inbox.Filter{Within: j.Filter.Within, Status: inbox.ManualRequired, LastClass: inbox.ClassLate}
	if j.Targets == nil {
		sel.Filter.HandlerID = j.Filter.HandlerID
	}
	if handler, _ := s.firstHandler(ctx, sel); handler == "" {
		return nil
	}
	onlyLate := *j
	onlyLate.Filter.LastClass = inbox.ClassLate
	if j.Targets == nil {
		onlyLate.Filter.Also = nil
	}
	plan, _ := s.planJob(ctx, &onlyLate)
	late := map[string]int{}
	for _, g := range plan.Groups {
		late[g.Handler] += g.Deliveries
	}
	return late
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
