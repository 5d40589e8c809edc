package gapcheck

import (
	"context"
	"errors"

	"github.com/inboxd/inboxd/internal/inbox"
)

const (
	quarantinePage = 200
	// maxRefusedIDs limits the memory, because anyone can send requests with many ids. Events whose ids are left out
	// count as missing.
	maxRefusedIDs = 50_000
)

// refusedIDs has the message ids in a source's quarantined requests. They are read without verifying the requests, so
// an id means something only if the provider lists it, too.
type refusedIDs struct {
	requests map[string]int64 // the request's number, by message id
	after    int64            // the last request that was read
}

// update reads the requests that were quarantined since the last call.
func (r *refusedIDs) update(ctx context.Context, c *check) error {
	if r.requests == nil {
		r.requests = make(map[string]int64)
	}
	ofSource := inbox.QuarantineFilter{SourceID: c.SourceID, Refused: true}
	for len(r.requests) < maxRefusedIDs {
		page, err := c.cfg.Store.ListQuarantineFrom(ctx, ofSource, r.after, quarantinePage)
		if err != nil {
			return err
		}
		for _, listed := range page {
			r.after = listed.ID
			if listed.RefusedFor != inbox.SourceDisabled {
				if err := r.add(ctx, c, listed.ID); err != nil {
					return err
				}
			}
		}
		if len(page) < quarantinePage {
			break
		}
	}
	return nil
}

func (r *refusedIDs) add(ctx context.Context, c *check, request int64) error {
	q, err := c.cfg.Store.Quarantined(ctx, request)
	if errors.Is(err, inbox.ErrNotFound) {
		return nil // it has just left the quarantine
	}
	if err != nil {
		return err
	}
	for _, id := range c.list.IDs(c.cfg.Inbox.Request(q)) {
		if len(r.requests) < maxRefusedIDs {
			r.requests[id] = request
		}
	}
	return nil
}
