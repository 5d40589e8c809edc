package api

import (
	"context"
	"fmt"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/core/filters"
	"github.com/inboxd/inboxd/internal/inbox"
)

// maxSelected is how many messages a filter may name.
const maxSelected = 500

// selection is what a list shows, and what an export, a job or an erasure with the same filters acts on.
type selection struct {
	inbox.ErasureFilter                          // the filter with its text and expression
	excerpts            map[int64]browse.Excerpt // if it isn't nil, a search stores where it has found the text
}

// searches reports whether payloads have to be read.
func (sel *selection) searches() bool { return sel.Text != "" || sel.Expression != "" }

// selection reads all filters in the generated struct of an operation's parameters or of its filter. The caller adds
// the statuses, which differ between messages and deliveries.
func (s *server) selection(ctx context.Context, in any) (sel selection, err error) {
	set := filters.Read(in)
	sel.ErasureFilter = set.Stored()
	sel.Within = within(ctx)
	if err := checkTimeRange(sel.From, sel.To); err != nil {
		return sel, err
	}
	sel.SourceID, err = idNamed(ctx, "source", set.Source, s.cfg.Store.SourceNamed, sel.Within.Source)
	if err != nil {
		return sel, err
	}
	sel.HandlerID, err = idNamed(ctx, "handler", set.Handler, s.cfg.Store.HandlerNamed, sel.Within.Handler)
	if err != nil {
		return sel, err
	}
	if checkTimeRange(sel.DeliveredFrom, sel.DeliveredTo) != nil {
		return sel, invalid("delivered_to", "must be after the start of that period")
	}
	if sel.Messages, err = s.messageNumbers("messages", set.Messages); err != nil {
		return sel, err
	}
	if sel.Except, err = s.messageNumbers("except", set.Except); err != nil {
		return sel, err
	}
	return sel, s.checkExpression(sel.Expression)
}

// messageSelection is selection for the list of messages and its export.
func (s *server) messageSelection(ctx context.Context, in any, status *Statuses, job *string) (selection, error) {
	sel, err := s.selection(ctx, in)
	if err != nil {
		return sel, err
	}
	setStatuses(&sel.Filter, status)
	sel.AnyAttempt = sel.ResponseStatus != 0
	sel.Job, err = s.jobFilter(ctx, job)
	return sel, err
}

// messageNumbers reads a filter that names messages.
func (s *server) messageNumbers(field string, numbers []string) (ids []int64, err error) {
	if len(numbers) > maxSelected {
		return nil, invalid(field, fmt.Sprintf("must have at most %d items", maxSelected))
	}
	for i, number := range numbers {
		id, err := s.messageReference(number)
		if err != nil {
			return nil, invalid(fmt.Sprintf("%s[%d]", field, i), "must be a message number")
		}
		ids = append(ids, id)
	}
	return ids, nil
}

// setStatusList is like setStatuses, for a list.
func setStatusList[S ~string](f *inbox.Filter, statuses []S) {
	for i, status := range statuses {
		if i == 0 {
			f.Status = inbox.Status(status)
		} else {
			f.Also = append(f.Also, inbox.Status(status))
		}
	}
}

func showStatusList(f inbox.Filter) (statuses []Status) {
	if f.Status != "" {
		statuses = []Status{Status(f.Status)}
	}
	for _, status := range f.Also {
		statuses = append(statuses, Status(status))
	}
	return statuses
}
