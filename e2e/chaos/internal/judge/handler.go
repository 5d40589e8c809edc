package judge

import (
	"cmp"
	"slices"
	"strconv"
	"time"
)

const (
	// prompt is how long a delivery may take before it counts as owed at all.
	prompt = 10 * time.Second

	// leaseMargin is the time between a handler's timeout and the end of a lease.
	leaseMargin = 5 * time.Second
)

// debt is a message that a handler was owed: from the sender's 2xx until the handler accepted it.
type debt struct {
	Span
	message int
	lane    string // debts of one lane wait for each other
	calls   []Call // those before the end
}

// first returns the time of the first call with one of the results.
func (d debt) first(results ...Result) Time {
	for _, c := range d.calls {
		if slices.Contains(results, c.Result) {
			return c.At
		}
	}
	return Never
}

// handlerTrouble finds the trouble that a handler saw. owed has the requests whose messages it should get.
func (h *History) handlerTrouble(handler Handler, owed []Request) []Trouble {
	ordered := slices.SortedFunc(slices.Values(handler.Calls), byTime)
	calls := map[int][]Call{}
	for _, c := range ordered {
		calls[c.Message] = append(calls[c.Message], c)
	}
	debts := h.debts(handler, owed, calls)
	var waiting, late, parked, rejected, abandoned, blocked []Span
	for i, d := range debts {
		waiting = append(waiting, d.Span)
		if len(d.calls) == 0 {
			late = append(late, Span{d.From + time.Minute + handler.PullEvery, d.To})
		} else if last := d.calls[len(d.calls)-1]; last.Result == Abandoned {
			abandoned = append(abandoned, Span{last.At + handler.Timeout + leaseMargin + time.Minute, d.To})
		}
		if at := d.first(Refused); at != Never {
			parked = append(parked, Span{at, d.To})
		}
		if at := d.first(Rejected, Refused); at != Never {
			rejected = append(rejected, Span{at + 5*time.Minute, d.To})
			if next := slices.IndexFunc(debts[i+1:], func(o debt) bool { return o.lane == d.lane }); next >= 0 {
				blocked = append(blocked, Span{max(at, debts[i+1+next].From) + time.Minute, d.To})
			}
		}
	}
	subject := Subject{Handler: handler.Name}
	atOnce := Trouble{Subject: subject, Severity: Warning}
	warning := Trouble{Subject: subject, Severity: Warning, Limit: time.Minute}
	critical := Trouble{
		Subject: subject, Severity: Critical,
		Limit: max(time.Minute, handler.Timeout+15*time.Second) + handler.PullEvery,
	}
	allowedStalls, clearStalls := stalls(handler, debts)
	allowedRepeats, clearRepeats := repeats(calls)
	troubles := slices.Concat(
		warning.allowed("messages wait", waiting),
		warning.clear("messages are more than a minute late", late),
		warning.clear("a message was refused for good", parked),
		atOnce.clear("a message has been rejected for five minutes", rejected),
		atOnce.clear("a lease expired a minute ago", abandoned),
		atOnce.clear("a key has been blocked for a minute", blocked),
		critical.allowed("accepted messages arrive again", allowedRepeats),
		warning.clear("accepted messages arrive again and again", clearRepeats),
	)
	// Stalls are not merged: one success lies between two of them.
	for _, s := range allowedStalls {
		critical.Evidence = h.evidence(handler, debts, s, time.Minute-slack)
		troubles = append(troubles, critical.allowed("work is owed without a success", []Span{s})...)
		// Workers that have come and failed aren't excused by their interval.
		if i := slices.IndexFunc(ordered, func(c Call) bool { return c.At > s.From }); i >= 0 && handler.PullEvery > 0 {
			failing := critical
			failing.Limit -= handler.PullEvery
			troubles = append(troubles, failing.allowed("the workers fail", []Span{{ordered[i].At, s.To}})...)
		}
	}
	allowedShares, clearShares := h.shares(owed, calls, debts)
	for _, s := range allowedShares {
		critical.Evidence = h.evidence(handler, debts, s, time.Minute-slack)
		troubles = append(troubles, critical.allowed("many messages don't get through", []Span{s})...)
	}
	for _, s := range slices.Concat(clearStalls, clearShares) {
		proven := critical
		if first := h.evidence(handler, debts, s, time.Second); first != Never {
			s.From = first // before that, the messages only waited for a retry
		}
		proven.Evidence = h.evidence(handler, debts, s, time.Minute+slack)
		if proven.Evidence != Never {
			proven.Limit = max(proven.Limit, proven.Evidence-s.From-slack)
			troubles = append(troubles, proven.clear("most messages don't get through", []Span{s})...)
		}
	}
	return troubles
}

// evidence returns the first time in s, after its first part, at which an attempt failed or a message had gone without
// one for that long. Until then, a handler that works again may only be waiting for retries.
func (h *History) evidence(handler Handler, debts []debt, s Span, part time.Duration) Time {
	if h.Blame != BlameSubject { // the retries themselves may be stuck
		return s.From
	}
	first := Never
	free := map[string]Time{} // by lane: when its previous message was accepted
	see := func(at Time) {
		if at >= s.From+part && at <= min(s.To, h.Now) {
			first = min(first, at)
		}
	}
	for _, c := range handler.Calls {
		switch c.Result {
		case Accepted, Extended:
		case Hung, Abandoned:
			see(c.At)
			see(c.At + handler.Timeout)
		default:
			see(c.At)
		}
	}
	for _, d := range debts {
		called := d.To
		if len(d.calls) > 0 {
			called = d.calls[0].At
		}
		if due := max(d.From, s.From, free[d.lane]); called-part > due {
			see(due + part)
		}
		free[d.lane] = d.To
	}
	return first
}

// shares finds the times in which many messages, and clearly most, failed or waited although others got through. One
// bad message doesn't count, however many wait for it.
func (h *History) shares(owed []Request, calls map[int][]Call, debts []debt) (allowed, clear []Span) {
	const step = 5 * time.Second
	waited := map[int]bool{}
	for _, d := range debts {
		waited[d.message] = true
	}
	for now := step; now <= h.Now; now += step {
		stuck := 0
		for _, d := range debts {
			if d.From < now-30*time.Second && d.To > now && d.first(failures...) < now {
				stuck++
			}
		}
		var all, missed, lastMinute, missedInIt float64
		for _, r := range slices.Backward(owed) {
			if stuck < 2 || r.Answered < now-4*time.Minute {
				break
			} else if r.Answered > now {
				continue
			}
			all++
			if waited[r.Message] || (debt{calls: calls[r.Message]}).first(failures...) != Never {
				missed++
				if missed >= 4 && missed > 0.45*all {
					allowed = append(allowed, Span{r.Answered, now + slack})
				}
			}
			if r.Answered > now-time.Minute {
				lastMinute, missedInIt = all, missed
			}
		}
		allowed = merge(allowed, 0)
		if stuck > 2 && lastMinute >= 12 && missedInIt > 0.6*lastMinute && missed > 0.6*all {
			clear = append(clear, Span{now, now + step})
		}
	}
	if last := len(clear) - 1; last >= 0 && clear[last].To > h.Now {
		clear[last].To = Never
	}
	return allowed, merge(clear, 0)
}

var failures = []Result{Rejected, Refused, Unavailable, Abandoned, Hung}

func byTime(a, b Call) int { return cmp.Compare(a.At, b.At) }

// debts returns the messages that the handler didn't accept promptly. Nothing is owed to a paused handler.
func (h *History) debts(handler Handler, owed []Request, calls map[int][]Call) []debt {
	var debts []debt
	for _, r := range owed {
		d := debt{Span: Span{r.Answered, Never}, message: r.Message, lane: strconv.Itoa(r.Message), calls: calls[r.Message]}
		if handler.Ordered {
			d.lane = r.Key
		}
		d.To = d.first(Accepted)
		for _, at := range handler.Discards {
			if at >= d.From {
				d.To = min(d.To, at)
			}
		}
		for _, pause := range handler.Pauses {
			if d.From >= pause.From && d.From < pause.To {
				d.From = pause.To
			}
		}
		before, _ := slices.BinarySearchFunc(d.calls, Call{At: d.To}, byTime)
		d.calls = d.calls[:before]
		if min(d.To, h.Now)-d.From > prompt+handler.PullEvery {
			debts = append(debts, d)
		}
	}
	return debts
}

// stalls finds the times in which work was owed and the handler made no progress. One bad message is no stall, and
// neither are the messages that wait for it. Two bad messages may be one, and three new ones are.
func stalls(handler Handler, debts []debt) (allowed, clear []Span) {
	ends := append([]Time{Never}, handler.Discards...)
	for _, c := range handler.Calls {
		if c.Result == Accepted || c.Result == Extended {
			ends = append(ends, c.At)
		}
	}
	slices.Sort(ends)
	var begin Time
	for _, end := range ends {
		var lanes, fresh []Time // when each lane began to wait; fresh omits those with an earlier bad message
		seen := map[string]bool{}
		innocent := Never
		for _, d := range debts {
			if d.From >= end || d.To <= begin || seen[d.lane] {
				continue
			}
			seen[d.lane] = true
			lanes = append(lanes, max(begin, d.From))
			if d.first(Rejected, Refused) > begin {
				fresh = append(fresh, max(begin, d.From))
			}
			if d.first(Rejected, Refused) == Never {
				innocent = min(innocent, max(begin, d.From))
			}
		}
		slices.Sort(lanes)
		if len(lanes) >= 2 || innocent != Never {
			allowed = append(allowed, Span{lanes[0], end})
		}
		from := innocent
		slices.Sort(fresh)
		if len(fresh) >= 3 {
			from = min(from, fresh[2])
		}
		if from != Never {
			clear = append(clear, Span{from, end})
		}
		begin = end
	}
	return allowed, clear
}

// repeats finds the times in which messages arrived again that the handler had accepted: twice, and more often.
func repeats(calls map[int][]Call) (twice, often []Span) {
	for _, all := range calls {
		accepted := slices.DeleteFunc(slices.Clone(all), func(c Call) bool { return c.Result != Accepted })
		if len(accepted) < 2 {
			continue
		}
		s := Span{accepted[0].At, accepted[len(accepted)-1].At}
		twice = append(twice, s)
		if len(accepted) > 2 {
			often = append(often, Span{accepted[1].At, s.To})
		}
	}
	return twice, often
}
