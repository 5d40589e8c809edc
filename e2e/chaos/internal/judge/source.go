package judge

import (
	"net/http"
	"slices"
	"time"
)

// sourceTrouble finds the trouble that the source's senders saw. The requests are in the order in which they were sent.
func (h *History) sourceTrouble(requests []Request, collided map[int]bool) []Trouble {
	subject := Subject{Source: h.Source}
	var signed, verified []Request
	var refusals, withheld []Span
	for _, r := range requests {
		if !r.taken() {
			refusals = append(refusals, Span{r.Sent, r.Answered})
		}
		if r.Signature != Unsigned {
			signed = append(signed, r)
		}
		// inboxd doesn't read a body that is too large, so it can't know who sent it.
		if r.Signature == Authentic && r.Status != http.StatusRequestEntityTooLarge {
			verified = append(verified, r)
		}
		if collided[r.Message] {
			withheld = append(withheld, Span{r.Answered, h.firstCall(r.Message)})
		}
	}
	warning := Trouble{Subject: subject, Severity: Warning, Limit: time.Minute}
	critical := Trouble{Subject: subject, Severity: Critical, Limit: time.Minute}
	notTaken := func(r Request) bool { return !r.taken() }
	collides := func(r Request) bool { return collided[r.Message] }
	allowedRuns, clearRuns := refusedRuns(signed)
	return slices.Concat(
		warning.allowed("requests aren't taken", refusals),
		warning.clear("messages with a known id reach no handler", withheld),
		critical.allowed("no request is taken", allowedRuns),
		critical.clear("no request is taken", clearRuns),
		critical.allowed("many requests aren't taken", h.frequent(verified, notTaken, 0.1, false)),
		critical.clear("many requests aren't taken", h.frequent(verified, notTaken, 0.3, true)),
		critical.allowed("most messages have a known id", h.frequent(verified, collides, 0.4, false)),
		critical.clear("most messages have a known id", h.frequent(verified, collides, 0.65, true)),
	)
}

func (t Trouble) allowed(what string, spans []Span) []Trouble {
	t.What = what
	return t.during(spans)
}

func (t Trouble) clear(what string, spans []Span) []Trouble {
	t.What = what
	t.Clear = true
	return t.during(spans)
}

// collisions returns the messages that were taken under the id of an earlier message.
func collisions(requests []Request) map[int]bool {
	known := map[string]bool{}
	collided := map[int]bool{}
	for _, r := range requests {
		if r.taken() {
			collided[r.Message], known[r.ID] = known[r.ID], true
		}
	}
	return collided
}

// firstCall returns when the message first reached a handler.
func (h *History) firstCall(message int) Time {
	first := Never
	for _, handler := range h.Handlers {
		for _, c := range handler.Calls {
			if c.Message == message {
				first = min(first, c.At)
			}
		}
	}
	return first
}

// refusedRuns finds two or more requests in a row that weren't taken. A run ends with the next request that is taken.
// It is returned twice: from its first request, and from the answer to its second.
func refusedRuns(requests []Request) (fromFirst, fromSecond []Span) {
	for len(requests) > 0 {
		length := slices.IndexFunc(requests, Request.taken)
		end := Span{Never, Never}
		if length < 0 {
			length = len(requests)
		} else {
			end = Span{requests[length].Sent, requests[length].Answered}
		}
		if length >= 2 {
			fromFirst = append(fromFirst, Span{requests[0].Sent, end.To})
			fromSecond = append(fromSecond, Span{requests[1].Answered, end.From})
		}
		requests = requests[min(length+1, len(requests)):]
	}
	return fromFirst, fromSecond
}

// frequent finds the times in which at least the given share of the requests was bad. If dense is set, there must also
// be so many that every way to count them finds ten.
func (h *History) frequent(requests []Request, bad func(Request) bool, share float64, dense bool) []Span {
	gap, perMinute := 70*time.Second, 0.0
	if dense {
		gap, perMinute = 20*time.Second, 15
	}
	var spans, found []Span
	for _, r := range requests {
		if bad(r) {
			spans = append(spans, Span{r.Sent, r.Answered})
		}
	}
	for _, s := range merge(spans, gap) {
		var all, count float64
		for _, r := range requests {
			if r.Sent >= s.From && r.Sent <= s.To {
				all++
				if bad(r) {
					count++
				}
			}
		}
		if count < 8 || count < share*all || count < perMinute*(s.To-s.From).Minutes() {
			continue
		}
		if dense && h.Now-s.To < gap {
			s.To = Never
		}
		found = append(found, s)
	}
	return found
}
