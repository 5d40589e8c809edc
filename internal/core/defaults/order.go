package defaults

import (
	"slices"
	"time"

	"github.com/inboxd/inboxd/internal/core/retries"
	"github.com/inboxd/inboxd/internal/core/sqsurl"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// PassAfter is the pass_after of an order by default. It equals the default of the first backoff, so a message is
// passed only if its first retry fails too.
const PassAfter = 5 * time.Second

// order has the settings that decide whether later messages wait for a failed one.
type order struct {
	ordering     inbox.Ordering
	whenParked   inbox.WhenParked
	passRejected bool
	passAfter    time.Duration
}

var (
	noOrder      = order{inbox.OrderingNone, inbox.WhenParkedBlock, true, retries.Grace}
	passingOrder = order{inbox.OrderingAuto, inbox.WhenParkedSkip, true, PassAfter}
	strictOrder  = order{inbox.OrderingAuto, inbox.WhenParkedBlock, false, retries.Grace}
)

// fill sets the settings that go with the ordering.
func (o order) fill(h *inbox.Handler, named Named) {
	fill(named, settingWhenParked, &h.WhenParked, o.whenParked)
	fill(named, settingPassRejected, &h.PassRejected, o.passRejected)
	fill(named, settingPassAfter, &h.PassAfter, o.passAfter)
}

func orderFor(h *inbox.Handler, sources []*inbox.Source, named Named) order {
	hasOrder := canKeepOrder(h)
	if named[settingOrdering] {
		hasOrder = h.HasOrder()
	}

	namesKey := named[settingOrdering] && h.Ordering == inbox.OrderingKey
	asksToBlock := named[settingWhenParked] && h.WhenParked == inbox.WhenParkedBlock
	refusesPassing := named[settingPassRejected] && !h.PassRejected
	namesOutbox := slices.ContainsFunc(sources, func(s *inbox.Source) bool {
		return s.Kind() == inbox.SourceOutbox && slices.Contains(h.Sources, s.Name)
	})
	switch {
	case !hasOrder:
		return noOrder
	case namesKey, asksToBlock, refusesPassing, namesOutbox:
		return strictOrder
	}
	return passingOrder
}

// ChangedOrder is like ChangedHandler for the order. Otherwise a default that nobody has named would let messages pass
// each other in an order that the user has asked for. The sources matter only if the change names the ordering.
func ChangedOrder(h, before *inbox.Handler, sources []*inbox.Source, named Named) {
	isAuto := h.Ordering == inbox.OrderingAuto
	getsOrder := h.HasOrder() && h.Ordering != before.Ordering
	stopsPassing := isAuto && before.PassRejected && !h.PassRejected
	hadDefaults := before.SafeDefaults || before.Ordering == inbox.OrderingAuto // otherwise all its settings were named
	switch {
	case getsOrder && (isAuto || hadDefaults):
		orderFor(h, sources, named).fill(h, named)
	case stopsPassing:
		strictOrder.fill(h, named)
	default:
		return
	}

	if h.PassRejected != before.PassRejected && before.Breaker.Failures == breakerFor(before) {
		fill(named, settingBreakerFailures, &h.Breaker.Failures, breakerFor(h))
	}
}

// canKeepOrder reports whether an order would be of use behind the handler. A worker that comes once a day would get
// only the first message of each key, and a standard queue of SQS hands its messages out in any order.
func canKeepOrder(h *inbox.Handler) bool {
	if address, isSQS := sqsurl.Of(h.URL); isSQS {
		return address.FIFO()
	}
	return h.PullEvery == 0
}

// HasKey reports whether one of the handler's sources has such a key. * includes future sources, so it has any.
func HasKey(catalog *providers.Catalog, h *inbox.Handler, sources []*inbox.Source, fit inbox.KeyFit) bool {
	return slices.Contains(h.Sources, "*") || slices.ContainsFunc(sources, func(s *inbox.Source) bool {
		return h.SubscribesTo(s.Name) && catalog.KeyFit(s) == fit
	})
}

func mayOrder(catalog *providers.Catalog, h *inbox.Handler, sources []*inbox.Source) bool {
	return h.Ordering == inbox.OrderingKey || (h.HasOrder() && HasKey(catalog, h, sources, inbox.FittingKey))
}

// Order is the kind of order that a handler keeps.
type Order int

// The kinds of order.
const (
	Unordered Order = iota
	Passing         // later messages can pass one that is rejected or parked
	Strict
	Wide // it includes a source whose key doesn't fit
)

// OrderOf returns the order that a handler keeps with its present sources.
func OrderOf(catalog *providers.Catalog, h *inbox.Handler, sources []*inbox.Source) Order {
	switch {
	case !mayOrder(catalog, h, sources):
		return Unordered
	case h.Orders(inbox.WideKey) && HasKey(catalog, h, sources, inbox.WideKey):
		return Wide
	case h.PassRejected || h.WhenParked == inbox.WhenParkedSkip:
		return Passing
	}
	return Strict
}

// DefaultOrder returns the order that a new handler with the sources and the target of h would get.
func DefaultOrder(catalog *providers.Catalog, h *inbox.Handler, sources []*inbox.Source) Order {
	if isForAlerts(h) {
		return Unordered
	}
	fresh := *h
	Handler(catalog, &fresh, sources, nil)
	return OrderOf(catalog, &fresh, sources)
}
