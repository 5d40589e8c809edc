package api

import (
	"context"
	"reflect"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/core/counted"
	"github.com/inboxd/inboxd/internal/feature/orderbreak"
	"github.com/inboxd/inboxd/internal/inbox"
)

// This file has the job that restores a handler's order, and the alternative to it.

// maxWithheldNumbers limits the numbers that a response gives for one type and reason.
const maxWithheldNumbers = 500

func (s *server) checkRepair(in *NewJob, f *inbox.Filter) error {
	only := JobFilter{Handler: in.Filter.Handler, OutOfOrder: in.Filter.OutOfOrder, MessageType: in.Filter.MessageType}
	hasOnlyHandler := f.HandlerID != 0 && in.ToHandler == nil && reflect.DeepEqual(in.Filter, only)
	if in.Action != NewJobActionReplay || !hasOnlyHandler {
		return invalid("filter.out_of_order",
			"requires the action replay and handler, and takes no other filter than message_type")
	}
	return nil
}

// repair is what the response says of such a job.
type repair struct {
	messages []string
	withheld []WithheldEvents
	hint     *string
}

// chooseRepair gives a job the messages that restore its handler's order now. A list from an earlier time would lack
// the messages that the handler has accepted since, and so overwrite their states.
func (s *server) chooseRepair(ctx context.Context, job *inbox.Job) (chosen repair, err error) {
	sources, err := s.cfg.Store.Sources(ctx)
	if err != nil {
		return chosen, err
	}
	request := orderbreak.Request{
		Handler: job.Filter.HandlerID, Within: job.Filter.Within, Repeats: orderbreak.RepeatsOf(s.cfg.Catalog, sources),
	}
	for glob := range strings.SplitSeq(job.Filter.MessageType, ",") {
		if glob := strings.TrimSpace(glob); glob != "" {
			request.Types = append(request.Types, glob)
		}
	}
	advice, err := orderbreak.ToResend(ctx, s.cfg.Store.Pool(), orderbreak.SheetsOf(s.cfg.Catalog, sources), request)
	if err != nil {
		return chosen, err
	}

	job.Filter.MessageType = "" // here it has added messages, and must not narrow them
	job.Filter = orderbreak.RepairFilter(job.Filter, advice.Messages)
	chosen.messages = formatMessages(advice.Messages)
	for _, w := range advice.Withheld {
		chosen.withheld = append(chosen.withheld, WithheldEvents{
			MessageType: w.Type, Count: len(w.Messages), Reason: string(w.Reason), Detail: w.Reason.Explain(),
			Messages: formatMessages(w.Messages[:min(len(w.Messages), maxWithheldNumbers)]),
		})
	}
	if advice.More {
		chosen.hint = new("One repair may not be enough. Run it again when the handler has accepted these events.")
	}
	return chosen, nil
}

// checkSameRepair refuses a repair that differs from the confirmed one, if there is one. Sending only the confirmed
// part could overwrite a state that the handler has accepted since.
func (s *server) checkSameRepair(ctx context.Context, job *inbox.Job, confirmed *counted.Set) error {
	if confirmed == nil {
		return nil
	}
	plan, err := s.cfg.Store.PlanJob(ctx, job)
	if err != nil {
		return err
	}
	current, err := counted.Parse(confirmed.Action, plan.Selection)
	if err != nil {
		return err
	}
	if !slices.Equal(current.Items, confirmed.Items) {
		return conflict("Nothing was sent, because the events of this repair have changed. Check them, and confirm again.")
	}
	return nil
}

func formatMessages(messages []int64) (numbers []string) {
	for _, message := range messages {
		numbers = append(numbers, inbox.FormatMessage(message))
	}
	return numbers
}

// DismissOrder handles POST /handlers/{name}/order/dismiss.
func (s *server) DismissOrder(
	ctx context.Context, request DismissOrderRequestObject,
) (DismissOrderResponseObject, error) {
	h, err := s.cfg.Store.Handler(ctx, request.Name)
	if err != nil {
		return nil, orNotFound(err, "handler", request.Name)
	}
	in := or(request.Body, OrderDismissal{})
	by := withReason(actor(ctx), &Reason{Reason: in.Reason})
	n, err := orderbreak.Dismiss(ctx, s.cfg.Store.Pool(), by, within(ctx), h, or(in.FoundUntil, Time{}).Time)
	return DismissOrder200JSONResponse{Dismissed: n}, err
}
