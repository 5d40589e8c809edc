package gapcheck

import (
	"context"
	"errors"
	"slices"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

const (
	batchBytes   = 1 << 20
	batchFetches = 10 // events that need a request of their own; at the providers' pace, more would delay the progress
)

// unknown returns the events of a batch that the inbox lacks, except for dismissed ones. Of an event with several
// attempts, it returns the first. newestFirst is the order of the batch's entries that have the same time.
func (c *check) unknown(ctx context.Context, batch []providers.Event, newestFirst bool) ([]inbox.UnknownEvent, error) {
	if len(batch) == 0 {
		return nil, nil
	}
	ids := make([]string, len(batch))
	formerIDs := make([]string, len(batch))
	for i, e := range batch {
		ids[i] = e.ID
		if e.Item != nil {
			formerIDs[i] = e.Item.FormerID
		}
	}
	all, err := c.cfg.Store.UnknownEvents(ctx, c.SourceID, ids, formerIDs)
	if err != nil || len(all) == 0 {
		return nil, err
	}

	first := make(map[string]int, len(all)) // the index in batch, by id
	for _, u := range all {
		if u.Dismissed && !c.TakeDismissed {
			continue
		}
		e := &batch[u.Index]
		other, seen := first[e.ID]
		if !seen || e.Time.Before(batch[other].Time) || (newestFirst && e.Time.Equal(batch[other].Time)) {
			first[e.ID] = u.Index
		}
	}
	unknown := slices.DeleteFunc(all, func(u inbox.UnknownEvent) bool {
		index, wanted := first[ids[u.Index]]
		return !wanted || index != u.Index
	})

	if err := c.refused.update(ctx, c); err != nil {
		return nil, err
	}
	for id := range first {
		c.listsRefused = c.listsRefused || c.refused.requests[id] != 0
	}
	return unknown, nil
}

// wants reports whether the source should have had an event. A list can have types that the webhook doesn't subscribe
// to. A refused event was sent to the source, whatever its type is.
func (c *check) wants(id, messageType string) bool {
	return c.facts.EndpointOnly || c.hadTypes[messageType] || c.source.NamesGapType(messageType) ||
		c.refused.requests[id] != 0
}

// outcome collects what is to be done with the unknown events of a batch.
type outcome struct {
	missing        []inbox.GapEvent
	toStore        []providers.Event
	bytes, fetches int
}

// settle stores or records the events of a batch that the inbox lacks, in order.
func (c *check) settle(ctx context.Context, s *slice, batch []providers.Event) error {
	unknown, err := c.unknown(ctx, batch, false)
	if err != nil {
		return err
	}
	var o outcome
	for _, u := range unknown {
		if err := c.decide(ctx, s, &o, batch[u.Index], u.MessageType); err != nil {
			// Keep what has been fetched, or a check that the provider keeps interrupting would never advance.
			if errCommit := c.commit(ctx, &o); errCommit != nil {
				return errCommit
			}
			return err
		}
		if o.bytes > batchBytes || o.fetches == batchFetches {
			if err := c.commit(ctx, &o); err != nil {
				return err
			}
		}
	}
	return c.commit(ctx, &o)
}

// decide adds an unknown event to o. knownType is its type if an earlier check has recorded it.
func (c *check) decide(ctx context.Context, s *slice, o *outcome, event providers.Event, knownType string) error {
	found := inbox.GapEvent{
		MessageID: event.ID, MessageType: knownType, Time: event.Time, Request: c.refused.requests[event.ID],
	}
	// A refused request has the provider's signature, so it is better verified again than fetched.
	store := c.Store && (found.Request == 0 || c.TakeRefused)
	if event.Item == nil && (store || knownType == "") {
		o.fetches++
		whole, err := c.list.Fetch(ctx, event.Ref)
		if why, ok := unreadable(err); ok {
			found.Problem = why
			o.missing = append(o.missing, found)
			return nil
		}
		if err != nil {
			return err
		}
		event.Item = whole.Item
		event.Header = whole.Header
	}
	if event.Item != nil {
		found.MessageType = event.Item.MessageType
	}
	if !c.wants(event.ID, found.MessageType) {
		c.ignore(s, &event, found.MessageType)
		return nil
	}
	if store {
		found.Problem = c.prepare(&event)
		if found.Problem == "" {
			o.toStore = append(o.toStore, event)
			o.bytes += len(event.Item.Body)
			return nil
		}
	}
	o.missing = append(o.missing, found)
	return nil
}

// prepare gives an event the form of the source's webhooks, or explains why it must not be stored.
func (c *check) prepare(event *providers.Event) (problem string) {
	if !c.mayStore(event.Item.MessageType) {
		return unmatchedProblem
	}
	if c.model == nil {
		return ""
	}
	*event, problem = c.list.Conform(*event, c.model)
	if problem == "" || c.TakeOtherVersion {
		return ""
	}
	return problem + "; if the handlers can take both, include other API versions in a check"
}

// commit stores and records what o has collected, and empties it.
func (c *check) commit(ctx context.Context, o *outcome) error {
	defer func() { *o = outcome{} }()
	stored, err := c.store(ctx, o, o.toStore)
	if err != nil || len(stored)+len(o.missing) == 0 {
		return err
	}
	c.metrics.messages.WithLabelValues(c.Source, resultStored).Add(float64(len(stored)))
	before := c.New
	if err := c.cfg.Store.RecordGapEvents(ctx, c.GapCheck, o.missing, stored); err != nil {
		return err
	}
	if !c.DryRun {
		c.metrics.messages.WithLabelValues(c.Source, resultReported).Add(float64(c.New - before))
	}
	return nil
}

// store commits events, and returns the ids of those that were still missing. An event that the database refuses is
// added to o.missing.
func (c *check) store(ctx context.Context, o *outcome, events []providers.Event) (ids []string, err error) {
	if len(events) == 0 {
		return nil, nil
	}
	stored, err := c.cfg.Inbox.Accept(ctx, c.source, c.list.Host(), c.ID, events)
	switch {
	case errors.Is(err, inbox.ErrRefused) && len(events) == 1:
		o.missing = append(o.missing, inbox.GapEvent{
			MessageID: events[0].ID, MessageType: events[0].Item.MessageType, Time: events[0].Time,
			Problem: "the database refuses it",
		})
		return nil, nil
	case errors.Is(err, inbox.ErrRefused):
		if ids, err = c.store(ctx, o, events[:len(events)/2]); err != nil {
			return nil, err
		}
		rest, err := c.store(ctx, o, events[len(events)/2:])
		return append(ids, rest...), err
	}
	for i := range stored {
		if !stored[i].Duplicate {
			ids = append(ids, events[i].ID)
		}
	}
	return ids, err
}
