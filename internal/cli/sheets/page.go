package sheets

import (
	"cmp"
	_ "embed"
	"fmt"
	"io"
	"slices"
	"text/template"

	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/providers"
)

//go:generate sh -c "go run ../../../cmd/inboxd providers list --markdown >../../../docs/providers.md"

//go:embed page.tmpl
var providersTemplate string

// providersPage generates docs/providers.md.
var providersPage = template.Must(template.New("").Funcs(template.FuncMap{
	"text":      cli.MarkdownText,
	"cell":      func(text string) string { return cli.MarkdownCell([]string{text}) },
	"certainty": byCertainty,
	"section":   newProviderSection,
	"reach":     listReach,
	"split":     func() string { return cli.SplitMarker },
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
