package connect

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// maxNamed is the number of sources that one sentence names. It counts the others.
const maxNamed = 3

// Subscription has the sources of a handler by their names.
type Subscription map[string]subscribed

type subscribed struct {
	plan *Plan // nil if the source gets no webhooks, or has no usable sheet
	fit  inbox.KeyFit
}

// SubscriptionOf selects the handler's sources, and computes their plans.
func SubscriptionOf(catalog *providers.Catalog, sources []*inbox.Source, h *inbox.Handler) Subscription {
	s := Subscription{}
	for _, source := range sources {
		if !h.SubscribesTo(source.Name) {
			continue
		}
		if plan, err := Choose(catalog, *source); err == nil {
			s[source.Name] = subscribed{&plan, plan.fit}
		} else {
			s[source.Name] = subscribed{fit: catalog.KeyFit(source)}
		}
	}
	return s
}

// At returns the subscription to one source that has this plan.
func (p *Plan) At(source string) Subscription { return Subscription{source: {p, p.fit}} }

// Summary says in a few sentences what the app of a handler gets. It is for new users, so it names no setting. It
// describes the handler's own settings, which may differ from the plans' choices.
func (s Subscription) Summary(h *inbox.Handler) string {
	sentences := slices.Concat(s.form(h), s.order(h), []string{retrySentence(h)}, exceptions(h), s.answerRules(h))
	return strings.Join(sentences, " ")
}

// arrivals says how an event reaches a handler that lacks as_provider.
var arrivals = [inbox.HandlerKinds]string{
	inbox.HandlerHTTP:     "Your app gets each event with inboxd's signature.",
	inbox.HandlerQueue:    "inboxd writes each event to your queue.",
	inbox.HandlerFunction: "inboxd calls your function with each event.",
	inbox.HandlerPull:     "Your workers fetch each event from inboxd.",
	inbox.HandlerAlert:    "inboxd sends each event as an alert.",
}

func (s Subscription) form(h *inbox.Handler) []string {
	if !h.AsProvider {
		return []string{arrivals[h.Kind()]}
	}
	return s.bySource(func(source string, p *Plan) string {
		if p == nil {
			return ""
		}
		return "Your app gets each event " + p.proof(slices.Contains(h.Sources, source)) + "."
	})
}

func (s Subscription) order(h *inbox.Handler) []string {
	const anyOrder = "Events may arrive in any order."
	if !h.HasOrder() {
		return []string{anyOrder}
	}

	kept := "Related events keep their order of arrival."
	if h.PassRejected || h.WhenParked == inbox.WhenParkedSkip {
		kept = "Related events keep their order of arrival, unless one keeps failing."
	}
	if len(s) == 0 {
		return []string{kept}
	}

	return s.bySource(func(source string, p *Plan) string {
		switch fit := s[source].fit; {
		case fit == inbox.NoKey, !h.Orders(fit):
			return anyOrder
		case p != nil && p.OrderNeeds() != "":
			return unorderedWithout(p.OrderNeeds())
		}
		return kept
	})
}

func retrySentence(h *inbox.Handler) string {
	if h.MaxRetryCount == 0 {
		return "A failed event isn't retried, and waits for you to send it again."
	}

	var retried time.Duration
	for n := range h.MaxRetryCount {
		retried += h.Backoff.Delay(n)
	}
	if h.MaxAge > 0 {
		retried = min(retried, h.MaxAge)
	}

	const day = 24 * time.Hour
	span := "less than 2 minutes"
	switch {
	case retried >= 2*day:
		span = fmt.Sprintf("about %.0f days", retried.Hours()/day.Hours())
	case retried >= 2*time.Hour:
		span = fmt.Sprintf("about %.0f hours", retried.Hours())
	case retried >= 2*time.Minute:
		span = fmt.Sprintf("about %.0f minutes", retried.Minutes())
	}
	return "A failed event is retried for " + span + ", and then waits for you."
}

// exceptions limits the sentences on each event and its retries.
func exceptions(h *inbox.Handler) (sentences []string) {
	if len(h.PermanentStatuses) > 0 && h.Kind() == inbox.HandlerHTTP {
		var statuses []string
		for _, status := range h.PermanentStatuses {
			statuses = append(statuses, strconv.Itoa(status))
		}
		sentences = append(sentences, "It isn't retried after the status "+strings.Join(statuses, " or ")+".")
	}
	if h.LatestOnly {
		sentences = append(sentences, "An event is skipped if a newer state of its object has arrived.")
	}
	return sentences
}

func (s Subscription) answerRules(h *inbox.Handler) []string {
	return s.bySource(func(_ string, p *Plan) string {
		if !h.CheckAnswer || p == nil || p.scheme.Answer == nil {
			return ""
		}
		return p.scheme.Answer.String()
	})
}

// bySource returns each text that describe gives for a source, except "". A text that isn't true of all the sources
// begins with the names of its own.
func (s Subscription) bySource(describe func(source string, p *Plan) string) []string {
	var texts []string
	sourcesOf := map[string][]string{}
	for _, source := range slices.Sorted(maps.Keys(s)) {
		text := describe(source, s[source].plan)
		if text != "" && sourcesOf[text] == nil {
			texts = append(texts, text)
		}
		sourcesOf[text] = append(sourcesOf[text], source)
	}

	for i, text := range texts {
		if sources := sourcesOf[text]; len(sources) < len(s) {
			texts[i] = "For " + nameSources(sources) + ": " + text
		}
	}
	return texts
}

func nameSources(names []string) string {
	switch {
	case len(names) == 1:
		return "the source " + names[0]
	case len(names) > maxNamed:
		return fmt.Sprintf("the sources %s and %d more", strings.Join(names[:maxNamed], ", "), len(names)-maxNamed)
	}
	return "the sources " + strings.Join(names, ", ")
}

// unorderedWithout is also true of a source whose secrets aren't known yet, or are references.
func unorderedWithout(secret string) string {
	return "Related events keep their order only if the source has the secret " + secret + "=KEY."
}

// proof says what an event has for the app's check. Warnings explains the cases in which that check fails. isNamed is
// false if the handler has the source only through a pattern.
func (p *Plan) proof(isNamed bool) string {
	switch {
	case p.scheme.CheckFails():
		return "after inboxd has verified it, but can't rely on the provider's signature"
	case p.scheme.Kind == providers.SchemeSharedSecret:
		return "with a valid signature"
	case p.scheme.Kind == providers.SchemePrivateKey && (p.scheme.Lifetime > 0 || p.scheme.HasTime):
		return "with the provider's original signature, which may expire before a late retry"
	case p.scheme.Kind == providers.SchemePrivateKey:
		return "with the provider's original signature"
	case p.scheme.Kind == providers.SchemePlainSecret && isNamed:
		return "with the provider's password or token"
	case p.scheme.Kind == providers.SchemePlainSecret:
		return "without the provider's password or token"
	}
	return "as the provider sent it, which is without a signature"
}
