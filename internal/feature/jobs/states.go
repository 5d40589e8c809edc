package jobs

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/inboxd/inboxd/internal/core/counted"
	"github.com/inboxd/inboxd/internal/core/delivery"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/core/risks"
	"github.com/inboxd/inboxd/internal/inbox"
)

// A job goes from the oldest message to the newest. So a handler with latest_only would be sent each state that it has
// missed, before the next one could supersede it. Such a job reads ahead, within these limits, and adds an outdated
// state only after the newest one. If the job is cancelled or the leader changes in between, that state stays missed.
const (
	readAheadMessages = 200_000
	readAheadTime     = 10 * time.Second
)

// missedState is the first delivery of a message to a handler with latest_only.
type missedState struct {
	delivery.Ref
	eventTime time.Time
}

// compare orders the states of an object. Those with equal event times are equal.
func (s missedState) compare(o missedState) int {
	if s.eventTime.IsZero() {
		return cmp.Or(s.ReceivedAt.Compare(o.ReceivedAt), cmp.Compare(s.Message, o.Message))
	}
	return s.eventTime.Compare(o.eventTime)
}

// selection is a part of a job's deliveries.
type selection struct {
	inbox.JobSelection
	unsigned []string // the handler of each item for which risks.IsUnsigned holds
	missed   []missedState
}

func (s *selection) add(m *inbox.MessageState, items []inbox.JobItem, registered []*inbox.Handler) {
	s.Messages = append(s.Messages, inbox.JobMessage{
		ID: m.ID, SourceID: m.SourceID, ReceivedAt: m.ReceivedAt, Type: m.MessageType, Items: items,
	})
	for _, item := range items {
		isUnsigned := func(h *inbox.Handler) bool { return h.ID == item.HandlerID && risks.IsUnsigned(h, m) }
		if at := slices.IndexFunc(registered, isUnsigned); at >= 0 {
			s.unsigned = append(s.unsigned, registered[at].Name)
		}

		isLatestOnly := func(h *inbox.Handler) bool { return h.ID == item.HandlerID && h.LatestOnly }
		isFirst := item.ReplayNo == inbox.NeverHad || m.Status == inbox.Unrouted
		if isFirst && item.Stopped == "" && slices.ContainsFunc(registered, isLatestOnly) {
			ref := delivery.Ref{Message: m.ID, Handler: item.HandlerID, ReceivedAt: m.ReceivedAt}
			s.missed = append(s.missed, missedState{ref, m.EventTime})
		}
	}
}

// readAhead extends a selection that has missed states, and moves the outdated ones behind the newest.
func (db *DB) readAhead(
	ctx context.Context, j inbox.Job, bound *counted.Set, part selection, registered []*inbox.Handler,
) (all inbox.JobSelection, err error) {
	type object struct {
		handler int64
		key     string
	}
	states := make(map[object][]missedState)
	for began := time.Now(); ; {
		refs := pg.Column(part.missed, func(s *missedState) delivery.Ref { return s.Ref })
		keys, err := db.deliveries.StateKeys(ctx, refs)
		if err != nil {
			return all, err
		}
		for _, s := range part.missed {
			if o := (object{s.Handler, keys[s.ID()]}); o.key != "" {
				states[o] = append(states[o], s)
			}
		}
		all.Messages = append(all.Messages, part.Messages...)
		all.NewMatches = append(all.NewMatches, part.NewMatches...)
		all.Next = part.Next
		j.Cursor = part.Next
		if all.Next == 0 || len(all.Messages) >= readAheadMessages || time.Since(began) > readAheadTime {
			break
		}
		if part, err = db.selectForJob(ctx, &j, bound, jobPage, registered, &inbox.JobPlan{}); err != nil {
			return all, err
		}
	}
	follows := make(map[inbox.DeliveryID]int64)
	for _, list := range states {
		newest := slices.MaxFunc(list, missedState.compare)
		for _, s := range list {
			if s.Message < newest.Message {
				follows[s.ID()] = newest.Message
			}
		}
	}
	all.Messages = postpone(all.Messages, follows)
	return all, nil
}

// postpone moves deliveries behind the later messages that they are to follow.
func postpone(messages []inbox.JobMessage, follows map[inbox.DeliveryID]int64) (sorted []inbox.JobMessage) {
	behind := make(map[int64][]inbox.JobMessage)
	for _, m := range messages {
		m.Items = slices.DeleteFunc(m.Items, func(item inbox.JobItem) bool {
			newest := follows[inbox.DeliveryID{Message: m.ID, Handler: item.HandlerID}]
			if newest != 0 {
				alone := m
				alone.Items = []inbox.JobItem{item}
				behind[newest] = append(behind[newest], alone)
			}
			return newest != 0
		})
		if len(m.Items) > 0 {
			sorted = append(append(sorted, m), behind[m.ID]...)
		}
	}
	return sorted
}
