package api

import (
	"context"
	"reflect"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/feature/orderbreak"
)

// This file has the job that restores a handler's order.

func (s *server) checkRepair(in *NewJob, f *inbox.Filter) error {
	only := JobFilter{Handler: in.Filter.Handler, OutOfOrder: in.Filter.OutOfOrder}
	hasOnlyHandler := f.HandlerID != 0 && in.ToHandler == nil && reflect.DeepEqual(in.Filter, only)
	if in.Action != NewJobActionReplay || !hasOnlyHandler {
		return invalid("filter.out_of_order", "requires the action replay and handler, and takes no other filter")
	}
	if s.pool() == nil {
		return conflict("This instance can't restore an order.")
	}
	return nil
}

// repair is what the response says of such a job.
type repair struct {
	messages []string
	hint     *string
}

// chooseRepair gives a job the messages that restore its handler's order now. A list from an earlier time would lack
// the messages that the handler has accepted since, and so overwrite their states.
func (s *server) chooseRepair(ctx context.Context, job *inbox.Job) (chosen repair, err error) {
	sources, err := s.cfg.Store.Sources(ctx)
	if err != nil {
		return chosen, err
	}
	keys := orderbreak.OwnKeysOf(s.cfg.Catalog, sources)
	messages, more, err := orderbreak.ToResend(ctx, s.pool(), keys, job.Filter.Within, job.Filter.HandlerID)
	if err != nil {
		return chosen, err
	}

	job.Filter = orderbreak.RepairFilter(job.Filter, messages)
	for _, message := range messages {
		chosen.messages = append(chosen.messages, inbox.FormatMessage(message))
	}
	if more {
		chosen.hint = new("One repair may not be enough. Run it again when the handler has accepted these events.")
	}
	return chosen, nil
}
