package sheets

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/feature/connect"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// providerSection is the text of one provider in docs/providers.md.
type providerSection struct {
	Purpose, Command string
	Outage           string
	Notes            []string
}

func newProviderSection(catalog *providers.Catalog, p *providers.Provider) (providerSection, error) {
	if p.Name == inbox.ProviderQueue {
		return providerSection{
			Purpose: "Create a source that reads a [queue](queues.md)",
			Command: "inboxd sources create orders --provider queue --queue 'amqp://localhost/?queue=orders'",
			Outage:  outageText(p), Notes: providerNotes(p, providers.Variant{}, nil),
		}, nil
	}
	source := inbox.Source{Provider: p.Name}
	if _, hasDefault := p.Variant(""); !hasDefault {
		source.Variant = cmp.Or(p.Facts.ExampleVariant, p.Variants[0].Name)
	}
	plan, err := connect.Choose(catalog, source)
	if err != nil {
		return providerSection{}, fmt.Errorf("connect %s: %w", p.Name, err)
	}
	return providerSection{
		Purpose: "[Connect](#connect-a-provider) " + cli.MarkdownText(p.Facts.Vendor),
		Command: connectLine(p, plan, source.Variant != ""),
		Outage:  outageText(p),
		Notes: append(providerNotes(p, plan.Variant, catalog.VariantWarnings(p.Name, plan.Variant.Name)),
			urlNotes(catalog, p)...),
	}, nil
}

// urlNotes says how apps give the provider their URL. A note names its variants, unless it applies to all.
func urlNotes(catalog *providers.Catalog, p *providers.Provider) (notes []string) {
	const shared = "See [which URL to give it](#a-url-from-the-app)."
	variants := map[string][]string{} // by advice
	for _, name := range p.VariantNames() {
		plan, err := connect.Choose(catalog, inbox.Source{Provider: p.Name, Variant: name})
		if advice := plan.URLAdviceWith(shared); err == nil && advice != "" {
			variants[advice] = append(variants[advice], name)
		}
	}
	for advice, names := range variants {
		if len(names) < len(p.Variants) {
			advice = "Variant " + strings.Join(names, " or ") + ": " + advice
		}
		notes = append(notes, advice)
	}
	slices.Sort(notes)
	return notes
}

// connectLine returns the command for a plan. It names the variant if it must.
func connectLine(p *providers.Provider, plan connect.Plan, needsVariant bool) string {
	line, v := "inboxd connect "+p.Name+" --to https://app.example/webhooks", plan.Variant
	if needsVariant {
		line += " --variant " + v.Name
	}
	if slices.Contains(v.URLWithout, p.Name) {
		line += " --name " + p.Facts.Category + "s"
	}
	if plan.NeedsSecret() {
		line += " --secret-file secret.txt"
	}
	if name := plan.OrderNeeds(); name != "" {
		line += " --secret-file " + name + ".txt"
	}
	var config []string
	for _, field := range v.Config {
		if field.Required {
			config = append(config, fmt.Sprintf("%q:%q", field.Name, strings.ToUpper(field.Name)))
		}
	}
	if config != nil {
		line += ` --settings '{"config":{` + strings.Join(config, ",") + `}}'`
	} else if v.MessageID == "" { // the source must describe its sender
		line += ` --settings '{"signature":{"in":"header:X-Signature"},"message_id":"{json:id}"}'`
	}
	return line
}

// outageText says how the vendor retries, and what becomes of the events that inboxd misses.
func outageText(p *providers.Provider) string {
	retries := cmp.Or(p.Facts.Retries, "The retry policy is unknown.")
	switch {
	case p.Facts.Missed != "":
		return retries + " " + p.Facts.Missed
	case p.Events != nil: // the page adds the gap check
		return retries
	}
	return retries + " Assume that missed events are lost."
}

// providerNotes returns the warnings of a variant, and then the provider's pitfalls. The section "Unsigned parts" has
// the advice that several warnings share.
func providerNotes(p *providers.Provider, v providers.Variant, warnings []providers.Warning) (notes []string) {
	const signature = "The [signature](#unsigned-parts) "
	warnsOfBody := false
	for _, w := range warnings {
		text := w.Text
		if w.Body {
			text = signature + "doesn't protect the body."
			warnsOfBody = true
		} else if len(w.Unsigned) > 0 {
			text = signature + "doesn't cover " + strings.Join(w.Unsigned, ", ") + "."
		}
		notes = append(notes, "**Warning:** "+text)
	}
	if v.Decisions != "" {
		notes = append(notes, "**Warning:** "+v.Decisions)
	}
	if v.Unsigned && !warnsOfBody {
		notes = append(notes, "The body [isn't signed](#unsigned-parts).")
	}
	return append(notes, p.Facts.Pitfalls...)
}
