package program

import (
	"cmp"
	_ "embed"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"text/template"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/connect"
	"github.com/inboxd/inboxd/providers"
)

//go:generate sh -c "go run ../cmd/inboxd providers list --markdown >../docs/providers.md"

//go:embed providers_page.tmpl
var providersTemplate string

// providersPage generates docs/providers.md.
var providersPage = template.Must(template.New("").Funcs(template.FuncMap{
	"text":      markdownText,
	"cell":      func(text string) string { return cell([]string{text}) },
	"default":   describedVariant,
	"variants":  variantList,
	"scheme":    schemeOf,
	"certainty": byCertainty,
	"warning":   linkAdvice,
	"connect":   connectExample,
	"reach":     listReach,
	"split":     func() string { return splitMarker },
	"title": func(category string) string {
		return map[string]string{
			"payment": "Payments", "subscription": "Subscriptions", "logistics": "Logistics", "platform": "Platforms",
			"generic": "Any sender",
		}[category]
	},
}).Parse(providersTemplate))

// providerGroup is a list of providers under one name.
type providerGroup struct {
	Name      string
	Providers []*providers.Provider
}

// markdownText escapes text for one line of Markdown.
func markdownText(text string) string {
	return strings.NewReplacer("\n", " ", "<", "&lt;").Replace(text)
}

// describedVariant returns the default variant, or the first one if the sheet has no default.
func describedVariant(p *providers.Provider) providers.Variant {
	if v, ok := p.Variant(""); ok {
		return v
	}
	return p.Variants[0]
}

// schemeOf names a variant's scheme, and says if it leaves the body unsigned.
func schemeOf(v providers.Variant) string {
	if v.Unsigned {
		return v.Scheme + ", body not signed"
	}
	return v.Scheme
}

// variantList names a provider's variants, grouped by scheme. The described variant comes first.
func variantList(p *providers.Provider) string {
	first := describedVariant(p)
	schemes := []string{schemeOf(first)}
	names := map[string][]string{schemes[0]: {code(first.Name)}}
	for _, v := range p.Variants {
		if v.Name == first.Name {
			continue
		}
		scheme := schemeOf(v)
		if names[scheme] == nil {
			schemes = append(schemes, scheme)
		}
		names[scheme] = append(names[scheme], code(v.Name))
	}
	groups := make([]string, len(schemes))
	for i, scheme := range schemes {
		groups[i] = strings.Join(names[scheme], ", ") + " (" + scheme + ")"
	}
	return strings.Join(groups, "; ")
}

// connectExample returns a provider's connect command and what it turns on, in Markdown. It returns "" if the
// provider sends no webhooks.
func connectExample(catalog *providers.Catalog, p *providers.Provider) string {
	source := inbox.Source{Provider: p.Name}
	command := "inboxd connect " + p.Name + " --to https://app.example/webhooks"
	if _, hasDefault := p.Variant(""); !hasDefault {
		source.Variant = describedVariant(p).Name
		command += " --variant " + source.Variant
	}
	plan, err := connect.Choose(catalog, source)
	if err != nil {
		return ""
	}
	if plan.NeedsSecret() {
		command += " --secret-file -"
	}
	var config, on []string
	for _, field := range plan.Variant.Config {
		if field.Required {
			config = append(config, fmt.Sprintf("%q:%q", field.Name, strings.ToUpper(field.Name)))
		}
	}
	if config != nil {
		command += ` --settings '{"config":{` + strings.Join(config, ",") + `}}'`
	} else if plan.Variant.MessageID == "" { // the source must describe its sender
		command += " --settings JSON"
	}
	for _, c := range slices.Concat(plan.Source, plan.Handler) {
		if c.Value != nil {
			on = append(on, c.Setting)
		}
	}
	return "```console\n" + command + "\n```\n\n- `connect` sets: " + strings.Join(on, ", ") + "\n"
}

// byCertainty groups providers by how well their facts are verified. It omits empty groups.
func byCertainty(all []*providers.Provider) (groups []providerGroup) {
	for _, level := range []struct{ sure, title string }{
		{"verified", "Verified"}, {"partly", "Partly verified"}, {"unverified", "Unverified"},
	} {
		matching := slices.DeleteFunc(slices.Clone(all), func(p *providers.Provider) bool {
			return cmp.Or(p.Facts.Sure, "unverified") != level.sure
		})
		if len(matching) > 0 {
			groups = append(groups, providerGroup{Name: level.title, Providers: matching})
		}
	}
	return groups
}

// sharedAdvice matches the end of the warnings about unsigned parts, which the page states once.
var sharedAdvice = regexp.MustCompile(`\. Anyone who has seen a request can resend it with [^.]+\. ` +
	`Add a path token to the source, so that its URL is secret too\. In handlers, rely on [^.]+\.$`)

// linkAdvice replaces the shared end of a warning with a link.
func linkAdvice(warning string) string {
	return sharedAdvice.ReplaceAllString(markdownText(warning), ". See [Unsigned parts](#unsigned-parts).")
}

// cell escapes and joins lines for one cell of a Markdown table.
func cell(lines []string) string {
	escaped := make([]string, len(lines))
	for i, line := range lines {
		escaped[i] = strings.NewReplacer("|", `\|`, "\n", " ", "<", "&lt;").Replace(line)
	}
	return strings.Join(escaped, "<br>")
}

// writeProvidersPage writes the page of all providers, by category.
func writeProvidersPage(w io.Writer, catalog *providers.Catalog, all []*providers.Provider) error {
	page := struct {
		Count      int
		Categories []providerGroup
		Catalog    *providers.Catalog
	}{Count: len(all), Catalog: catalog}
	for _, name := range []string{"payment", "subscription", "logistics", "platform", "generic"} {
		c := providerGroup{Name: name}
		for _, p := range all {
			if p.Facts.Category == name {
				c.Providers = append(c.Providers, p)
			}
		}
		if len(c.Providers) > 0 {
			page.Categories = append(page.Categories, c)
		}
	}
	if err := providersPage.Execute(w, page); err != nil {
		return fmt.Errorf("write the page of providers: %w", err)
	}
	return nil
}
