package messages

import (
	"context"
	"fmt"
	"slices"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/cli"
)

// HintOrder warns if one of the handlers that get a replay keeps order. The name "*" means any handler.
func HintOrder(ctx context.Context, c *cli.IO, api *client.Client, names []string) {
	if len(orderedAmong(ctx, api, names)) > 0 {
		fmt.Fprintln(c.Err, "Old events can overwrite newer ones at an ordered handler,",
			"which inboxd doctor usually reports within a minute (order_broken).")
	}
}

// orderedAmong returns those of the named handlers that keep order. The name "*" means any handler.
func orderedAmong(ctx context.Context, api *client.Client, names []string) (ordered []string) {
	if len(names) == 0 {
		return nil
	}
	handlers, _ := client.Read[client.HandlerList](api.ListHandlers(ctx)) // the replay doesn't depend on the hint
	for _, h := range handlers.Items {
		if string(h.Ordering) == string(inbox.OrderingKey) && (names[0] == "*" || slices.Contains(names, h.Name)) {
			ordered = append(ordered, h.Name)
		}
	}
	return ordered
}

// MayOverwrite reports whether a job can send an old event after a newer one. Call it before the job starts, because
// it looks at the deliveries that have failed.
func MayOverwrite(ctx context.Context, api *client.Client, job client.NewJob) bool {
	if !mayBreakOrder(job) {
		return false
	}
	if job.Action != client.NewJobActionRetry || job.Handlers != nil {
		return true
	}
	ordered := orderedAmong(ctx, api, possibleHandlers(job))
	if len(ordered) == 0 {
		return false
	}
	failed, complete := retriedBy(ctx, api, job.Filter)
	return !complete || wasOvertaken(ctx, api, failed, ordered)
}

// mayBreakOrder reports whether a job sends events. The repair of a broken order doesn't count, and neither does a job
// for only late events, which have their own note.
func mayBreakOrder(job client.NewJob) bool {
	f := job.Filter
	sends := job.Action == client.NewJobActionReplay || job.Action == client.NewJobActionRetry
	onlyLate := f.LastErrorClass != nil && *f.LastErrorClass == client.JobFilterLastErrorClassLate
	return sends && f.OutOfOrder == nil && !onlyLate
}

// possibleHandlers returns the handlers to which a job may send.
func possibleHandlers(job client.NewJob) []string {
	switch {
	case job.Handlers != nil:
		return job.Handlers
	case job.ToHandler != nil:
		return []string{*job.ToHandler}
	case job.Filter.Handler != nil:
		return []string{*job.Filter.Handler}
	}
	return []string{"*"}
}

func plannedHandlers(plan client.JobPlan) (names []string) {
	for _, g := range plan.Groups {
		names = append(names, g.Handler)
	}
	return names
}

// handlersOf returns the handlers of the deliveries, except of late ones.
func handlersOf(deliveries []client.Delivery) (names []string) {
	for _, d := range deliveries {
		if !isLate(d) {
			names = append(names, d.Handler)
		}
	}
	return names
}
