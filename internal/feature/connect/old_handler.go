package connect

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/core/defaults"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/units"
	"github.com/inboxd/inboxd/providers"
)

const findUnfinished = `
SELECT EXISTS (SELECT FROM (SELECT $1::bigint) AS h (id) CROSS JOIN LATERAL ` + pg.UnfinishedOfH + ` AS d)`

// OldHandler returns the finding about a handler from before 0.5.0, if it lacks some of today's defaults. For a later
// handler, it reports only the lack of an order that 0.5.0 has withheld because of another source.
func (s *Safeguards) OldHandler(
	ctx context.Context, catalog *providers.Catalog, h *inbox.Handler, all []*inbox.Source, accepted Acceptances,
) ([]Missing, error) {
	if h.SafeDefaults && h.HasOrder() {
		return nil, nil
	}
	sources := slices.DeleteFunc(slices.Clone(all), func(s *inbox.Source) bool { return !h.SubscribesTo(s.Name) })
	differences := slices.Concat(orderDifferences(catalog, h, sources), otherDifferences(catalog, h, sources))
	if h.SafeDefaults {
		hasOtherSource := defaults.HasKey(catalog, h, sources, inbox.WideKey)
		differences = slices.DeleteFunc(differences, func(d difference) bool {
			return d.setting != "ordering" || !hasOtherSource
		})
	}
	if len(differences) == 0 {
		return nil, nil
	}

	if i := slices.IndexFunc(differences, func(d difference) bool { return d.setting == "ordering" }); i >= 0 {
		var hasUnfinished bool
		if err := s.Pool.QueryRow(ctx, findUnfinished, pg.Planned, h.ID).Scan(&hasUnfinished); err != nil {
			return nil, fmt.Errorf("look for unfinished deliveries of %s: %w", h.Name, pg.MapError(err))
		}
		if hasUnfinished {
			differences[i].onlyWhen = append(differences[i].onlyWhen,
				"the handler has no unfinished deliveries, because new events could overtake those")
		}
	}

	old := oldObject{inbox.KindHandler, h.Name, Subject{Handler: h.ID}}
	m := old.finding(differences, accepted)
	if h.SafeDefaults {
		m.Problem = "The handler " + h.Name + " keeps no order, although the key of one of its sources names an object."
		if m.Accepted {
			m.markAccepted()
		}
	}
	return []Missing{m}, nil
}

// asNew returns a copy of a handler with the defaults that it would get today, except the named ones.
func asNew(catalog *providers.Catalog, h *inbox.Handler, sources []*inbox.Source, named defaults.Named) *inbox.Handler {
	fresh := *h
	defaults.Handler(catalog, &fresh, sources, named)
	return &fresh
}

// orderDifferences never loosens the order of a handler that has one, because an operator has chosen that.
func orderDifferences(catalog *providers.Catalog, h *inbox.Handler, sources []*inbox.Source) (found []difference) {
	want := asNew(catalog, h, sources, nil)
	passAfter := "--pass-after " + want.PassAfter.String()
	if h.HasOrder() {
		hasParents := slices.ContainsFunc(sources, func(s *inbox.Source) bool { return catalog.OwnKey(s) != nil })
		if hasParents && h.PassRejected && want.PassRejected && h.PassAfter > want.PassAfter {
			found = append(found, difference{
				setting: "pass_after", flags: []string{passAfter},
				cost:     fmt.Sprintf("An event that the app rejects holds up related ones for %s.", units.Duration(h.PassAfter)),
				onlyWhen: []string{"the app rarely fails at random, because more events can then pass a failed one"},
			})
		}
		return found
	}

	fits := func(s *inbox.Source) bool { return catalog.KeyFit(s) == inbox.FittingKey }
	getsOrder := want.HasOrder() && slices.ContainsFunc(sources, fits)
	var passing []string
	if want.PassRejected {
		passing = []string{"--pass-rejected"}
	}
	if getsOrder && want.PassRejected && want.PassAfter < h.PassAfter {
		passing = append(passing, passAfter)
	}
	if getsOrder {
		d := difference{
			setting: "ordering",
			flags:   append([]string{"--ordering auto", "--when-parked " + string(want.WhenParked)}, passing...),
			cost: "After an outage, retries arrive in any order, so an old event can overwrite a newer state. With " +
				"ordering, the app gets related events one at a time. If you apply a file, delete these lines " +
				"from the handler's entry: " + strings.Join(linesAgainst(h, want), ", ") + ".",
			serious: slices.ContainsFunc(sources, func(s *inbox.Source) bool {
				return s.Enabled && (s.TakesRequests() || h.SafeDefaults) && fits(s)
			}),
		}
		if !want.PassRejected {
			d.onlyWhen = []string{"an event that keeps failing may block the later ones of its key"}
		}
		found = append(found, d)
	}
	if want.PassRejected && !h.PassRejected {
		found = append(found, difference{
			setting: "pass_rejected", flags: passing, cost: "A quiet app's events wait for their backoff after an outage.",
		})
	}
	return found
}

// linesAgainst returns the lines of a handler's export that would undo the order of want.
func linesAgainst(h, want *inbox.Handler) []string {
	lines := []string{"ordering: none"}
	if h.WhenParked != want.WhenParked {
		lines = append(lines, "when_parked: "+string(h.WhenParked))
	}
	if h.PassAfter != want.PassAfter {
		lines = append(lines, "pass_after: "+h.PassAfter.String())
	}
	if h.PassRejected != want.PassRejected {
		lines = append(lines, fmt.Sprint("pass_rejected: ", h.PassRejected),
			fmt.Sprint("breaker_failures: ", h.Breaker.Failures))
	}
	if h.MaxConcurrency > 0 && !want.PassRejected {
		lines = append(lines, fmt.Sprint("max_concurrency: ", h.MaxConcurrency))
	}
	return lines
}

func otherDifferences(catalog *providers.Catalog, h *inbox.Handler, sources []*inbox.Source) (found []difference) {
	isOrdered := h.HasOrder()
	want := asNew(catalog, h, sources, defaults.Named{"pass_rejected": isOrdered}) // strict order gets no breaker
	if want.Breaker.Failures > 0 && h.Breaker.Failures == 0 {
		found = append(found, difference{
			setting: "breaker_failures", flags: []string{fmt.Sprint("--breaker-failures ", want.Breaker.Failures)},
			cost: "An outage uses up retries.",
		})
	}
	if want.KeepAnswers && !h.KeepAnswers {
		found = append(found, difference{
			setting: "keep_answers", flags: []string{"--keep-answers"},
			cost: "If the app answers 200 with an error, nothing shows which events to replay.",
		})
	}

	var answerRule string
	var splits bool
	for _, s := range sources {
		scheme, _ := catalog.ResignScheme(s) // a source without a usable sheet has neither
		splits = splits || scheme.Splits
		if scheme.Answer != nil {
			answerRule = scheme.Answer.String()
		}
	}
	if want.CheckAnswer && !h.CheckAnswer && answerRule != "" {
		found = append(found, difference{
			setting: "check_answer", flags: []string{"--check-answer"},
			cost:     "Every 200 counts as a success, although the provider reads the body. " + answerRule,
			onlyWhen: []string{"the app follows that rule, because it would otherwise get each event many times"},
		})
	}
	getsItems := splits && !h.AsProvider && h.Transform == "" && h.BodyForm != inbox.BodyFormProvider
	if getsItems && want.BodyForm == inbox.BodyFormProvider {
		found = append(found, difference{
			setting: "body_form", flags: []string{"--body-form " + string(want.BodyForm)},
			cost:     "It gets bare items of the provider's batches, which code for the provider's form ignores.",
			onlyWhen: []string{"the app expects the provider's form, because it could otherwise miss every event"},
		})
	}
	return found
}
