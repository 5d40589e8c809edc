package api

import (
	"context"
	"slices"

	"github.com/inboxd/inboxd/internal/core/defaults"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/audience"
)

// namedIn returns the settings that a NewHandler or a HandlerChange names, of those that matter to the defaults.
func namedIn(body any) defaults.Named {
	given := fieldsOf(body)
	named := defaults.Named{}
	for _, setting := range slices.Concat(defaults.HandlerSettings, defaults.RetrySettings, defaults.SlotSettings) {
		named[setting] = !given[setting].IsZero()
	}
	return named
}

// requestedHandler returns a handler with the request's settings and the fixed defaults.
func requestedHandler(in *NewHandler) *inbox.Handler {
	h := defaults.NewHandler(in.Name)
	applySettings(inbox.HandlerSettings(h), in)
	return h
}

// newHandler returns a handler with the request's settings and all defaults.
func (s *server) newHandler(ctx context.Context, in *NewHandler) (*inbox.Handler, error) {
	sources, err := s.sourcesInReach(ctx)
	if err != nil {
		return nil, err
	}
	h := requestedHandler(in)
	defaults.Handler(s.cfg.Catalog, h, sources, namedIn(in))
	return h, nil
}

// strictOrderWarnings reports an order that has become strict without a request for one: a change has turned
// pass_rejected off without naming it, or a setting has made the default order strict. before is empty for a new
// handler.
func (s *server) strictOrderWarnings(
	ctx context.Context, before, h *inbox.Handler, sources []*inbox.Source, namesPassing bool,
) []string {
	isStrict := func(h *inbox.Handler) bool { return defaults.OrderOf(s.cfg.Catalog, h, sources) == defaults.Strict }
	turnedOff := before.PassRejected && !h.PassRejected && !namesPassing
	if !turnedOff {
		madeStrict := h.Ordering == inbox.OrderingAuto && isStrict(h) && !isStrict(before)
		if !madeStrict || defaults.DefaultOrder(s.cfg.Catalog, h, sources) == defaults.Strict {
			return nil
		}
	}

	return s.passOn([]string{"The order is strict, so later messages don't pass one that the handler " + h.Name +
		" rejects. To let them, " +
		audience.Choose(ctx, `turn on "Pass rejected messages", and set "Breaker threshold" to 10.`,
			"run: inboxd handlers change "+h.Name+" --pass-rejected --breaker-failures 10")})
}

// namedBreakerWarnings reports that a new handler's default order keeps rejections from opening the breaker that the
// request names.
func namedBreakerWarnings(ctx context.Context, h *inbox.Handler, in *NewHandler) []string {
	passesByDefault := h.HasOrder() && h.PassRejected && in.PassRejected == nil
	if !passesByDefault || !namedIn(in).Breaker(h) {
		return nil
	}
	return []string{"The handler " + h.Name + " keeps order and lets later messages pass a rejected one, so an answer " +
		"such as 500 doesn't count for its breaker. To count it, and give up the order, " +
		audience.Choose(ctx, `turn off "Ordering" and "Pass rejected messages".`,
			"run: inboxd handlers change "+h.Name+" --ordering none --pass-rejected=false")}
}

// defaultOrderWarnings reports that a change, such as of the sources, would give a new handler another order.
func (s *server) defaultOrderWarnings(ctx context.Context, before, h *inbox.Handler, in *HandlerChange) []string {
	mayMatter := !slices.Equal(before.Sources, h.Sources) || before.PullEvery != h.PullEvery || before.URL != h.URL
	if !mayMatter || in.Ordering != nil {
		return nil
	}
	sources, err := s.sourcesInReach(ctx)
	if err != nil {
		return nil // the handler is stored already, so its response must not fail
	}

	has := defaults.OrderOf(s.cfg.Catalog, h, sources)
	wanted := defaults.DefaultOrder(s.cfg.Catalog, h, sources)
	asBefore := has == defaults.OrderOf(s.cfg.Catalog, before, sources) &&
		wanted == defaults.DefaultOrder(s.cfg.Catalog, before, sources)
	if wanted == has || asBefore {
		return nil
	}

	advice := "To change it, " + audience.Choose(ctx, orderTexts[wanted].settings,
		"run: inboxd handlers change "+h.Name+" "+orderTexts[wanted].flags)
	return []string{"The handler " + h.Name + " still " + orderTexts[has].state + ". A new handler like it " +
		orderTexts[wanted].state + ", " + orderTexts[wanted].reason + ". " + advice}
}

// orderTexts say what a handler with an order does, why a new one gets that order, and how to set it.
var orderTexts = map[defaults.Order]struct{ state, reason, flags, settings string }{
	defaults.Unordered: {
		"keeps no order", "because an order could hold up its messages for no gain", "--ordering none",
		`turn off "Ordering".`,
	},
	defaults.Passing: {
		"keeps an order in which a rejected message is passed", "so that an old event can't overwrite a newer state",
		"--ordering auto --when-parked skip --pass-rejected --pass-after " + defaults.PassAfter.String(),
		`set "Ordering" to automatic, turn on "Pass rejected messages", let later messages skip a parked delivery, ` +
			`and set "Pass after" to ` + defaults.PassAfter.String() + ".",
	},
	defaults.Strict: {
		"keeps a strict order", "because the service that writes to an outbox expects that",
		"--ordering auto --when-parked block --pass-rejected=false --breaker-failures 0",
		`set "Ordering" to automatic, let a parked delivery block later messages, and turn off "Pass rejected ` +
			`messages" and "Breaker threshold".`,
	},
	defaults.Wide: {state: "orders all its sources, even by a whole account or queue"},
}
