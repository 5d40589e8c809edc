package doctor

import (
	"fmt"
	"time"

	"github.com/inboxd/inboxd/internal/core/sqsurl"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/units"
)

// kindRules is what differs between the kinds of handler in their assessment and advice.
type kindRules struct {
	workers      bool   // workers fetch the deliveries, so their polls show progress, and there is no URL to ping
	whileFailing string // precedes the effect of a failing handler's first finding

	stalled, stalledInShort string // what to check if no attempt ends

	// behind adds advice for a handler that is behind. unanswered is how long its attempts in flight have gone without
	// a result, or 0 if there are none.
	behind func(f finding, h *inbox.Handler, unanswered time.Duration)
	// failing adds advice for a handler whose attempts fail. It may be nil.
	failing func(f finding, h *inbox.Handler)
}

var handlerKinds = [inbox.HandlerKinds]kindRules{
	inbox.HandlerHTTP: {stalled: checkReachable, stalledInShort: checkProcessor, behind: pushBehind},
	inbox.HandlerQueue: {
		stalled: checkReachable, stalledInShort: checkProcessor, behind: pushBehind, failing: queueFailing,
	},
	inbox.HandlerFunction: {stalled: checkReachable, stalledInShort: checkProcessor, behind: pushBehind},
	inbox.HandlerPull:     {stalled: checkWorkers, stalledInShort: checkWorkers, behind: pullBehind, workers: true},
	inbox.HandlerAlert: {
		stalled: checkReachable, stalledInShort: checkProcessor, behind: alertBehind,
		whileFailing: "Nobody gets its alerts. ",
	},
}

func rulesFor(h *inbox.Handler) *kindRules { return &handlerKinds[h.Kind()] }

const (
	checkReachable = "Check that the handler is reachable, and that an instance with the role processor is running " +
		"and supports the handler's URL. That instance's log may show the cause."
	checkProcessor = "Check that it is reachable, and that an instance with the role processor is running."
	checkWorkers   = "Check that the handler's workers report a result for each delivery before its lease expires."
)

func pushBehind(f finding, h *inbox.Handler, unanswered time.Duration) {
	if unanswered <= time.Minute {
		raiseLimit(f, h)
		return
	}
	f.addAdvice(fmt.Sprintf("The handler hasn't responded to any request for %s; its timeout is %s.",
		rounded(unanswered), units.Duration(h.Timeout)))
	f.addActions(ping(h.Name))
}

func pullBehind(f finding, h *inbox.Handler, _ time.Duration) {
	if h.RateLimit != 0 {
		raiseLimit(f, h)
		return
	}
	f.addAdvice("Start more workers, or let each worker pull more deliveries.")
}

func alertBehind(f finding, h *inbox.Handler, unanswered time.Duration) {
	if unanswered > time.Minute || h.Rate() == h.RateLimit {
		pushBehind(f, h, unanswered)
		return
	}
	f.addAdvice("Its service accepts no more. To send fewer notices, subscribe it to fewer types.")
}

// raiseLimit suggests a higher rate limit, or more slots if the handler has no such limit.
func raiseLimit(f finding, h *inbox.Handler) {
	change := "inboxd handlers change " + h.Name
	doubled := min(2*h.Concurrency, maxSlots)
	f.addAdvice("If the handler can take more load, raise its limit.")
	switch {
	case h.RateLimit > 0:
		f.addCommand(fmt.Sprintf("%s --rate-limit %g", change, 2*h.RateLimit))
	case !h.PassRejected: // that also changes the order, so it isn't part of the command
		f.Effect += " If it passed rejected messages, a maximum concurrency would raise it only while it keeps up."
		f.addCommand(fmt.Sprintf("%s --concurrency %d", change, doubled))
	default:
		f.Effect += fmt.Sprintf(" With a maximum concurrency, inboxd sends more at a time only while the answers don't "+
			"slow down or fail. If requests take over %s, raise the concurrency instead. To choose the number, %s",
			rounded(h.Timeout/3), slotsManual)
		f.addCommand(fmt.Sprintf("%s --max-concurrency %d", change, doubled))
	}
}

func queueFailing(f finding, h *inbox.Handler) {
	if address, _ := sqsurl.Of(h.URL); h.Credentials.Empty() && !address.Role {
		f.addAdvice("inboxd has no credentials for the handler's queue.")
		f.addCommand("inboxd handlers change " + h.Name + " --credentials-file -")
	}
}

// addPing adds the step that pings a handler, if it has a URL.
func (f finding) addPing(h *inbox.Handler) finding {
	if rulesFor(h).workers {
		return f
	}
	return f.addActions(ping(h.Name))
}
