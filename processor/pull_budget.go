package processor

import (
	"context"
	"slices"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

func spanOf(claims []inbox.Claim) (span pg.IDSpan) {
	for _, c := range claims {
		span.Add(c.Message, c.ReceivedAt)
	}
	return span
}

// releaseSurplus releases the batch's claims of pull handlers that the waiting polls can't take, before their messages
// are loaded. A claim doesn't know the size of its message.
func (p *Processor) releaseSurplus(ctx context.Context, b *batch) error {
	var pulled []inbox.Claim
	for _, c := range b.claims {
		if b.snapshot.Handler(c.Handler).Pull {
			pulled = append(pulled, c)
		}
	}
	if len(pulled) == 0 {
		return nil
	}

	heads, err := p.cfg.Pulls.MessageHeads(ctx, spanOf(pulled))
	if err != nil {
		return err
	}

	wanted := make(map[int64][]browse.Head) // by handler
	for _, c := range pulled {
		wanted[c.Handler] = append(wanted[c.Handler], heads[c.Message])
	}
	left := make(map[int64]int, len(wanted))
	for handler, heads := range wanted {
		left[handler] = p.polls.reserve(handler, heads)
	}

	b.claims = slices.DeleteFunc(b.claims, func(c inbox.Claim) bool {
		n, isPulled := left[c.Handler]
		if n > 0 {
			left[c.Handler]--
		} else if isPulled {
			p.finish(b, inbox.Result{Claim: c, Verdict: inbox.VerdictRelease})
		}
		return isPulled && n == 0
	})
	return nil
}

// eventsOf returns the claims' messages with only their ordering keys and event times.
func (p *Processor) eventsOf(ctx context.Context, claims []inbox.Claim) (map[int64]*inbox.Message, error) {
	heads, err := p.cfg.Pulls.MessageHeads(ctx, spanOf(claims))
	messages := make(map[int64]*inbox.Message, len(heads))
	for id, head := range heads {
		messages[id] = &inbox.Message{OrderingKey: head.OrderingKey, EventTime: head.EventTime}
	}
	return messages, err
}
