package ingest

import (
	"context"
	"errors"

	"github.com/inboxd/inboxd/internal/inbox"
)

// A Recheck reads and stores requests in groups, because a transaction for each would cost several times as much as
// its delivery. A larger request is a group by itself.
const (
	groupRequests = 256
	groupBytes    = 1 << 20 // of the bodies
)

// partDeliveries limits a transaction of several requests. It locks their lanes, and a live message of such a lane
// waits for it, together with all others in its batch. With 30,000 deliveries, providers would get 503.
const partDeliveries = 128

// groupSize returns how many of the first requests form a group, at least one.
func groupSize(list []inbox.Quarantined) int {
	size := list[0].BodySize
	for n := 1; n < len(list); n++ {
		size += list[n].BodySize
		if n == groupRequests || size > groupBytes {
			return n
		}
	}
	return len(list)
}

// verifyGroup returns the results of listed requests, in their order. After an error, it returns those before the
// failed one.
func (c *Recheck) verifyGroup(
	ctx context.Context, by inbox.Actor, group []inbox.Quarantined, left leftOut, dryRun bool,
) (verified []inbox.Verification, err error) {
	if len(group) == 1 {
		return c.verifyEach(ctx, by, group, left, dryRun)
	}

	var ids []int64
	for _, q := range group {
		if left[q.ID] == "" {
			ids = append(ids, q.ID)
		}
	}
	requests, err := c.Store.QuarantinedByID(ctx, ids)
	if err != nil {
		return nil, err
	}

	for len(group) > 0 {
		part := c.readPart(group, requests, left, dryRun)
		n := len(part.verified)
		results, err := c.acceptPart(ctx, by, part)
		if results == nil && err == nil {
			results, err = c.verifyEach(ctx, by, group[:n], left, dryRun)
		}
		verified = append(verified, results...)
		if err != nil {
			return verified, err
		}
		group = group[n:]
	}
	return verified, nil
}

// verifyEach is like verifyGroup, with a transaction for each request.
func (c *Recheck) verifyEach(
	ctx context.Context, by inbox.Actor, group []inbox.Quarantined, left leftOut, dryRun bool,
) (verified []inbox.Verification, _ error) {
	for _, q := range group {
		if left[q.ID] != "" {
			verified = append(verified, inbox.Verification{Quarantined: q, Refused: left[q.ID]})
			continue
		}

		v, err := c.verify(ctx, by, q.ID, dryRun)
		if errors.Is(err, inbox.ErrNotFound) {
			v = inbox.Verification{Quarantined: q, Refused: goneMeanwhile}
		} else if err != nil {
			return verified, err
		}
		verified = append(verified, v)
	}
	return verified, nil
}

// groupPart has the requests of one transaction.
type groupPart struct {
	snapshot *inbox.Snapshot
	verified []inbox.Verification  // of all requests, in their order
	passed   map[int64]*submission // those that must be stored, by id
}

// readPart verifies and routes as many of the first requests as fit into one transaction, and at least one.
func (c *Recheck) readPart(
	group []inbox.Quarantined, requests map[int64]*inbox.Quarantined, left leftOut, dryRun bool,
) groupPart {
	part := groupPart{snapshot: c.Snapshots.Current(), passed: make(map[int64]*submission)}
	rows := 0
	for _, listed := range group {
		v := inbox.Verification{Quarantined: listed}
		var s *submission
		switch q := requests[listed.ID]; {
		case left[listed.ID] != "":
			v.Refused = left[listed.ID]
		case q == nil:
			v.Refused = goneMeanwhile
		default:
			v.Quarantined = *q
			s, v.Refused, v.RefusedDetail = c.read(part.snapshot, q, dryRun)
		}

		if v.Refused == "" && !dryRun {
			s.route(part.snapshot)
			for _, m := range s.messages {
				rows += max(len(m.Routes), 1)
			}
			if rows > partDeliveries && len(part.passed) > 0 {
				break
			}
			part.passed[v.ID] = s
		}
		part.verified = append(part.verified, v)
	}
	return part
}

// acceptPart stores all requests that have passed, or none. It returns nil if they must be verified one by one.
func (c *Recheck) acceptPart(ctx context.Context, by inbox.Actor, part groupPart) ([]inbox.Verification, error) {
	if len(part.passed) == 0 {
		return part.verified, nil
	}

	messages := make(map[int64][]inbox.Message, len(part.passed))
	for id, s := range part.passed {
		messages[id] = s.messages
	}
	stored, err := c.Store.AcceptTogether(ctx, by, part.snapshot.Version, messages)
	if errors.Is(err, inbox.ErrUnavailable) { // they may be committed
		return nil, err
	}
	if err != nil || stored == nil { // one by one, only the request that has caused an error meets it again
		return nil, nil
	}

	for i := range part.verified {
		if v := &part.verified[i]; part.passed[v.ID] != nil {
			v.Stored = stored[v.ID]
			c.count(part.snapshot, part.passed[v.ID], v.Stored)
		}
	}
	return part.verified, nil
}
