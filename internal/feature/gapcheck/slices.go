package gapcheck

import (
	"context"
	"errors"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// Many lists begin with the newest event. To store the oldest first with limited memory, a check reads its span in
// slices of time, and sorts the missing events of one slice at a time.
const (
	firstSlice = 3 * time.Hour // an hourly check needs only one
	maxSlice   = 24 * time.Hour
	minSlice   = 4 * time.Second // lists overlap by a second at both ends, so a shorter slice isn't much smaller
	fewEvents  = 2000            // after a slice with fewer events, the next one is twice as long

	batchSize = 200 // ids per lookup, and messages per commit
	saveEvery = 2 * time.Second
)

// errTooMany means that a slice has more missing events than the check can buffer.
var errTooMany = errors.New("the slice must be halved")

// slice is a part of a check's span, and the counts that are saved when it is complete.
type slice struct {
	from, to      time.Time
	listed, other int64
	otherTypes    map[string]int64
	ignored       map[string]time.Time // the oldest event of each other type
	unreadable    int64
	whyUnreadable string
	crowded       bool // the missing events filled much of the memory
}

// contains reports whether the slice counts an event. Lists also return events of the neighboring slices.
func (s *slice) contains(at time.Time) bool { return !at.Before(s.from) && at.Before(s.to) }

// maxIgnoredTypes limits the memory of a slice.
const maxIgnoredTypes = 10_000

// ignore counts an event whose type doesn't count, and remembers its time in case the type starts to count. The leader
// never goes back before the source was created.
func (c *check) ignore(s *slice, e *providers.Event, messageType string) {
	if !s.contains(e.Time) {
		return
	}
	oldest, known := s.ignored[messageType]
	if !e.Time.Before(c.source.CreatedAt) && (e.Time.Before(oldest) || (!known && len(s.ignored) < maxIgnoredTypes)) {
		s.ignored[messageType] = e.Time
	}
	s.other++
	if len(s.otherTypes) < inbox.MaxGapTypes || s.otherTypes[messageType] > 0 {
		s.otherTypes[messageType]++
	}
}

// compareAll compares the rest of the check's span.
func (c *check) compareAll(ctx context.Context) error {
	length := firstSlice
	for c.Position.Before(c.Until) {
		s := &slice{from: c.Position, to: c.Until, otherTypes: map[string]int64{}, ignored: map[string]time.Time{}}
		if end := s.from.Add(length); c.facts.ByTime && end.Before(s.to) {
			s.to = end
		}
		err := c.compare(ctx, s)
		if errors.Is(err, errTooMany) {
			length = (s.to.Sub(s.from) / 2).Truncate(time.Second)
			continue
		}
		if err == nil {
			err = c.advance(ctx, s)
		}
		if err != nil {
			return err
		}
		if s.listed < fewEvents && !s.crowded {
			length = min(2*length, maxSlice)
		}
	}
	return nil
}

// compare reads one slice. If its missing events don't fit in memory and it can't be halved, compare stores the oldest
// and reads the rest again.
func (c *check) compare(ctx context.Context, s *slice) error {
	buffer := newEventBuffer(c.cfg.BufferBytes, c.facts.Order)
	for {
		if err := c.read(ctx, s, buffer); err != nil {
			return err
		}
		s.crowded = s.crowded || buffer.bytes > buffer.limit/4
		if err := c.settleBuffer(ctx, s, buffer); err != nil || !buffer.next() {
			return err
		}
	}
}

// read pages through the list once. If the check stores events, read collects them. Otherwise it records them at once.
func (c *check) read(ctx context.Context, s *slice, buffer *eventBuffer) error {
	from := s.from
	again := !buffer.earliest.IsZero()
	if buffer.earliest.After(from) {
		from = buffer.earliest
	}
	batch := make([]providers.Event, 0, batchSize)
	bytes := 0
	flush := func() (err error) {
		if c.Store {
			err = c.collect(ctx, s, buffer, batch, again)
		} else {
			err = c.settle(ctx, s, batch)
		}
		clear(batch)
		batch, bytes = batch[:0], 0
		if err != nil {
			return err
		}
		return c.showProgress(ctx, s)
	}
	for event, err := range c.list.List(ctx, from, s.to) {
		if why, ok := unreadable(err); ok {
			if !again {
				s.unreadable++
				s.whyUnreadable = why
			}
			continue
		}
		if err != nil {
			return err
		}
		if !again && s.contains(event.Time) {
			s.listed++
		}
		batch = append(batch, event)
		bytes += sizeOf(&event)
		if len(batch) == batchSize || bytes > batchBytes {
			if err := flush(); err != nil {
				return err
			}
		}
	}
	return flush()
}

// unreadable reports whether err concerns only one event, and why.
func unreadable(err error) (why string, ok bool) {
	if failure, ok := errors.AsType[*providers.EventListError](err); ok && failure.Kind == providers.ListUnreadable {
		return failure.Detail, true
	}
	return "", false
}

// collect keeps the events of a batch that may have to be stored. again is true if the slice has been read before.
func (c *check) collect(ctx context.Context, s *slice, buffer *eventBuffer, batch []providers.Event, again bool) error {
	unknown, err := c.unknown(ctx, batch, buffer.isNewestFirst())
	if err != nil {
		return err
	}
	isUnknown := make([]bool, len(batch))
	for _, u := range unknown {
		isUnknown[u.Index] = true
	}

	for i := range batch {
		event := &batch[i]
		buffer.pass(event)
		if !isUnknown[i] {
			continue
		}
		if event.Item != nil && !c.wants(event.ID, event.Item.MessageType) {
			if !again {
				c.ignore(s, event, event.Item.MessageType)
			}
			continue
		}
		buffer.add(event)
		switch {
		case buffer.bytes <= buffer.limit:
		case c.facts.ByTime && s.to.Sub(s.from) > minSlice:
			return errTooMany
		case !buffer.dropNewer():
			// All have the same time, so nothing can be dropped. Older ones that the list still has will follow them.
			if err := c.settleBuffer(ctx, s, buffer); err != nil {
				return err
			}
		}
	}
	return nil
}

func (c *check) settleBuffer(ctx context.Context, s *slice, buffer *eventBuffer) error {
	for batch := range buffer.drain(batchSize) {
		if err := c.settle(ctx, s, batch); err != nil {
			return err
		}
	}
	return nil
}

// showProgress saves how much of a long slice has been read.
func (c *check) showProgress(ctx context.Context, s *slice) error {
	if time.Since(c.savedAt) < saveEvery {
		return nil
	}
	c.Reading = s.listed
	c.savedAt = time.Now()
	return c.cfg.Store.SaveGapCheck(ctx, c.GapCheck, nil)
}

// advance saves a complete slice.
func (c *check) advance(ctx context.Context, s *slice) error {
	c.Position = s.to
	c.Reading = 0
	c.savedAt = time.Now()
	c.Listed += s.listed
	c.Other += s.other
	c.Unreadable += s.unreadable
	for name, n := range s.otherTypes {
		if len(c.OtherTypes) < inbox.MaxGapTypes || c.OtherTypes[name] > 0 {
			c.OtherTypes[name] += n
		}
	}
	c.Ignored = s.ignored
	defer func() { c.Ignored = nil }()
	return c.cfg.Store.SaveGapCheck(ctx, c.GapCheck, func(r *inbox.GapRecord, now time.Time) {
		if c.DryRun {
			return
		}
		if s.unreadable > 0 {
			r.Skip(s.from, s.to, "the provider lists an event that can't be read: "+s.whyUnreadable)
		}
		c.extend(r, now)
	})
}

// extend adds what the check has compared so far to the source's checked span, if the two touch.
func (c *check) extend(r *inbox.GapRecord, now time.Time) {
	switch {
	case r.CheckedUntil.IsZero():
		r.CheckedFrom = c.Since
	case c.Since.After(r.CheckedUntil) && c.Cause == inbox.GapByOperator:
		return // the leader will check the time in between
	case c.Since.After(r.CheckedUntil):
		_, why := c.source.EarliestGap(c.list.Back(), now)
		r.Skip(r.CheckedUntil, c.Since, "no check ran in time, and "+why)
	case c.Since.Before(r.CheckedFrom) && !c.Position.Before(r.CheckedFrom):
		r.CheckedFrom = c.Since
	}
	if c.Position.After(r.CheckedUntil) {
		r.CheckedUntil = c.Position
		r.ProgressedAt = now
	}
}
