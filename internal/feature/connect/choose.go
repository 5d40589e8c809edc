// Package connect chooses the settings that keep an app right through an outage, if the app was written for its
// provider. It also finds the safeguards that an installation lacks, and stores which of them operators do without.
package connect

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// PathToken is the Setting of the choice for which the caller must generate a secret.
const PathToken = "path_token"

// Choice is the decision on one setting of a source or its handler.
type Choice struct {
	Setting string // the field's name in the API
	Value   any    // nil if the setting stays off
	Reason  string

	shown   string // stands for a Value that is too long to show
	warning string // what the user must know of the choice without reading its reason

	explainedBy string // the command that shows more about the warning
}

// Shown formats the value for people.
func (c Choice) Shown() string {
	switch c.Value.(type) {
	case nil:
		return "off"
	case bool, []string:
		return "on"
	}
	return cmp.Or(c.shown, fmt.Sprint(c.Value))
}

// Plan has the choices that connect adds to the defaults of a source and its handler. None discards a message.
type Plan struct {
	Variant         providers.Variant // the one that the source has
	Source, Handler []Choice

	scheme providers.ResignScheme
	setup  providers.Setup
	fit    inbox.KeyFit
}

// List returns all choices in the order in which they are shown.
func (p *Plan) List(h *inbox.Handler) []Choice {
	return slices.Concat(p.Source, p.Handler, concurrency(h), p.urlChoice())
}

// NeedsSecret reports whether the source can't verify a request without a secret.
func (p *Plan) NeedsSecret() bool { return len(p.Variant.Secrets) > 0 && p.Variant.Secrets[0].Required }

// OrderNeeds returns the name of a further secret that ordering needs, unless the source is known to have it.
func (p *Plan) OrderNeeds() string { return p.setup.OrderNeeds }

// Choose computes the plan for a source. It keeps the values that the source has. A source that has no ID yet and
// names no variant gets the recommended one. An error is an *inbox.InvalidError.
func Choose(catalog *providers.Catalog, source inbox.Source) (Plan, error) {
	p, ok := catalog.Provider(source.Provider)
	if !source.TakesRequests() || source.Provider == inbox.ProviderQueue {
		return Plan{}, &inbox.InvalidError{Field: "provider", Detail: "must send webhooks; use inboxd sources create"}
	} else if !ok {
		return Plan{}, &inbox.InvalidError{Field: "provider", Detail: "is unknown; see inboxd providers list"}
	}
	if source.ID == 0 && source.Variant == "" {
		source.Variant = newest(p, p.Default)
	}
	v, ok := p.Variant(cmp.Or(source.Variant, p.Unnamed))
	if !ok {
		detail := fmt.Sprintf("must be one of %q. %s", p.Current().VariantNames(), p.About)
		return Plan{}, &inbox.InvalidError{Field: "variant", Detail: detail}
	}
	scheme, err := catalog.ResignScheme(&source)
	if err != nil {
		return Plan{}, err
	}
	setup := catalog.Setup(&source)
	return Plan{
		Variant: v,
		scheme:  scheme,
		setup:   setup,
		fit:     catalog.KeyFit(&source),
		Source:  slices.Concat(variant(p, v), pathToken(scheme, catalog.Exposure(&source)), gapCheck(p, &source)),
		Handler: asProvider(scheme),
	}, nil
}

// newest follows the variants that replace the named one.
func newest(p *providers.Provider, name string) string {
	if v, _ := p.Variant(name); v.ReplacedBy != "" {
		return newest(p, v.ReplacedBy)
	}
	return name
}

func variant(p *providers.Provider, v providers.Variant) []Choice {
	c := Choice{Setting: "variant", Value: v.Name, Reason: "You chose it."}
	switch best := newest(p, v.Name); {
	case len(p.Variants) == 1:
		return nil
	case best != v.Name:
		c.Reason = "You chose it, but the sheet recommends " + best + "."
		c.warning = "You chose the variant " + v.Name + ", but " + best + " is recommended."
		c.explainedBy = "inboxd providers show " + p.Name + " --variant " + v.Name
	case best == newest(p, p.Default):
		c.Reason = "The sheet recommends it."
	}
	return []Choice{c}
}

func pathToken(scheme providers.ResignScheme, exposure providers.Exposure) []Choice {
	c := Choice{Setting: PathToken, Value: true}
	switch {
	case scheme.Kind == providers.SchemeNothing:
		c.Reason = "The provider sends no signature, password or token, so the URL must be secret."
	case scheme.NeedsPathToken, exposure != providers.NotExposed:
		c.Reason = "The sheet asks for a secret URL, because the signature alone doesn't stop every forgery."
	default:
		return nil
	}
	return []Choice{c}
}

func gapCheck(p *providers.Provider, source *inbox.Source) []Choice {
	switch {
	case p.Events == nil:
		return nil
	case source.APIKey == "":
		return []Choice{{Setting: "on_gap", Reason: "The gap check needs the provider's API key."}}
	}
	return []Choice{{Setting: "on_gap", Value: source.OnGap, Reason: "The gap check finds events that never arrived."}}
}

func asProvider(scheme providers.ResignScheme) []Choice {
	return []Choice{{Setting: "as_provider", Value: true, Reason: scheme.String()}}
}

// concurrency explains the handler's slots. They are the first limit that apps meet.
func concurrency(h *inbox.Handler) []Choice {
	const rate = "An app that takes 200 ms gets up to %d events a second"
	if h.MaxConcurrency <= h.Concurrency {
		return []Choice{{
			Setting: "concurrency", Value: h.Concurrency,
			Reason: fmt.Sprintf(rate+". A maximum concurrency lets that rise.", 5*h.Concurrency),
		}}
	}
	return []Choice{
		{Setting: "concurrency", Value: h.Concurrency, Reason: fmt.Sprintf(rate+" at first.", 5*h.Concurrency)},
		{
			Setting: "max_concurrency", Value: h.MaxConcurrency,
			Reason: fmt.Sprintf("In a backlog that rises up to %d, unless the answers slow down or fail.", 5*h.MaxConcurrency),
		},
	}
}
