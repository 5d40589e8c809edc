package api

import (
	"context"
	"slices"

	"github.com/inboxd/inboxd/internal/core/risks"
	"github.com/inboxd/inboxd/internal/inbox"
)

// risksOf returns the risks of sending deliveries of one message again. With failed, they are retried, and m
// may be nil.
func (s *server) risksOf(
	ctx context.Context, m *inbox.MessageState, deliveries []inbox.DeliveryState, failed bool,
) (inbox.Risks, error) {
	if len(deliveries) == 0 {
		return inbox.Risks{}, nil
	}
	handlers, err := s.cfg.Store.Handlers(ctx)
	if err != nil {
		return inbox.Risks{}, err
	}
	handlers = slices.DeleteFunc(slices.Clone(handlers), func(h *inbox.Handler) bool {
		return len(deliveriesTo(deliveries, []int64{h.ID})) == 0
	})
	known := &inbox.Snapshot{KeyFit: s.cfg.Catalog.KeyFit}
	if known.Sources, err = s.cfg.Store.Sources(ctx); err != nil {
		return inbox.Risks{}, err
	}
	if !failed {
		found := risks.OfReplay(known, handlers)
		for _, h := range handlers {
			if risks.IsUnsigned(h, m) {
				found.Unsigned = append(found.Unsigned, h.Name)
			}
		}
		return found, nil
	}

	var ids []inbox.DeliveryID
	for _, d := range deliveries {
		ids = append(ids, d.DeliveryID)
	}
	return risks.OfRetry(ctx, s.cfg.Store.Pool(), known, handlers, ids)
}

func showMayRepeat(r inbox.Risks) map[string][]RepeatCause {
	shown := make(map[string][]RepeatCause)
	for handler, causes := range r.MayRepeat {
		for _, cause := range causes {
			shown[handler] = append(shown[handler], RepeatCause(cause))
		}
	}
	return shown
}
