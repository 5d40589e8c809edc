package api

import (
	"context"
	"slices"

	"github.com/inboxd/inboxd/internal/core/defaults"
	"github.com/inboxd/inboxd/internal/core/sqsurl"
	"github.com/inboxd/inboxd/internal/core/validation"
	"github.com/inboxd/inboxd/internal/inbox"
)

// rivalSources returns the sources for validation.SharedQueue, if needed. An apply has checkSharedQueues instead.
func (s *server) rivalSources(ctx context.Context, needed bool) ([]*inbox.Source, error) {
	if !needed || s.file != nil {
		return nil, nil
	}
	return s.cfg.Store.Sources(ctx)
}

// checkSharedQueues runs last, because the apply may also change, disable or prune the other source.
func (a *applier) checkSharedQueues(ctx context.Context) error {
	changesSource := func(change AppliedChange) bool { return change.Kind == inbox.KindSource }
	if len(a.refusals) > 0 || !slices.ContainsFunc(a.result.Changes, changesSource) {
		return nil
	}
	sources, err := a.store.Sources(ctx)
	for _, source := range sources {
		path, declared := a.declared[inbox.Object{Kind: inbox.KindSource, Name: source.Name}]
		if declared && scope(ctx).Everything() {
			_ = a.refuse(path, orInvalid(validation.SharedQueue(source, sources))) // a 422 is only recorded
		}
	}
	return err
}

func isSQS(url string) bool {
	_, ok := sqsurl.Of(url)
	return ok
}

// sqsPairWarnings returns the warnings about a handler together with a source that reads an SQS queue.
func sqsPairWarnings(source *inbox.Source, h *inbox.Handler) (warnings []string) {
	from, ok := sqsurl.Of(source.Queue)
	if !ok || !h.SubscribesTo(source.Name) {
		return nil
	}
	if to, ok := sqsurl.Of(h.URL); ok && to.SameQueue(from) {
		warnings = append(warnings, "The handler "+h.Name+" writes to the queue of its own source "+source.Name+
			", so its messages come back as new ones, again and again. Remove that source from the handler's sources.")
	}
	if h.Ordering == inbox.OrderingKey && !from.FIFO() {
		warnings = append(warnings, "The handler "+h.Name+" keeps the order in which messages arrive, but the source "+
			source.Name+" reads a standard queue of SQS, which hands them out in any order. Use a FIFO queue if the "+
			"order matters.")
	}
	return warnings
}

// sqsSourceWarnings returns the warnings about a source that was created or changed.
func (s *server) sqsSourceWarnings(ctx context.Context, source *inbox.Source) (warnings []string) {
	if !isSQS(source.Queue) {
		return nil
	}
	handlers, _ := s.cfg.Store.Handlers(ctx) // the source is stored already, so its response must not fail
	for _, h := range handlers {
		warnings = append(warnings, sqsPairWarnings(source, h)...)
	}
	return s.passOn(warnings)
}

// sqsHandlerWarnings is like sqsSourceWarnings, for a handler. AWS's URL of a queue isn't refused, because earlier
// releases took it as that of an HTTP handler.
func (s *server) sqsHandlerWarnings(h *inbox.Handler, sources []*inbox.Source) (warnings []string) {
	keepsOrder := defaults.OrderOf(s.cfg.Catalog, h, sources) != defaults.Unordered
	switch address, ok := sqsurl.Of(h.URL); {
	case validation.PastedQueueAdvice(h.URL) != "":
		warnings = []string{"The URL of the handler " + h.Name + " " + validation.PastedQueueAdvice(h.URL) +
			". As it is, SQS gets plain webhooks, and rejects them."}
	case ok && keepsOrder && !address.FIFO():
		warnings = []string{"The handler " + h.Name + " writes in order, but a standard queue of SQS hands messages out " +
			"in any order. Use a FIFO queue if the order matters."}
	case ok && !keepsOrder && address.FIFO():
		warnings = []string{"The handler " + h.Name + " writes to a FIFO queue, but in any order. Set its ordering to " +
			"key if the order matters."}
	}
	for _, source := range sources {
		warnings = append(warnings, sqsPairWarnings(source, h)...)
	}
	return s.passOn(warnings)
}
