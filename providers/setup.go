package providers

import (
	"fmt"
	"slices"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/sheetsetup"
)

// setup reads the key of that name.
func (r *reader) setup(to *sheetsetup.Facts) func(node) {
	return func(n node) {
		r.object(n, map[string]func(node){
			"url_as":       r.text(&to.URLAs),
			"or_dashboard": r.flag(&to.OrDashboard),
			"keep_query":   r.oneOrMore(&to.KeepQuery),
			"order_needs":  r.text(&to.OrderNeeds),
			"config":       r.configChoices(&to.Config),
		})
	}
}

func (r *reader) configChoices(to *[]sheetsetup.Choice) func(node) {
	return func(n node) {
		if !r.is(n, kindObject) {
			return
		}
		*to = nil
		for _, f := range n.fields {
			c := sheetsetup.Choice{Name: f.name}
			r.object(f.value, map[string]func(node){
				"among": r.texts(&c.Among), "all": r.text(&c.All), "in_tests": r.texts(&c.InTests),
			})
			if len(c.Among) == 0 {
				r.fail(f.value, "needs among: the values that the vendor sends")
			}
			*to = append(*to, c)
		}
	}
}

// checkSetup returns an error for each name under setup that the variant doesn't declare. at names the variant.
func (s *spec) checkSetup(at string) (errs []error) {
	facts := &s.setup
	isNeeded := func(secret secretSpec) bool { return secret.name == facts.OrderNeeds }
	if facts.OrderNeeds != "" && !slices.ContainsFunc(s.additionalSecrets(), isNeeded) {
		errs = append(errs, fmt.Errorf("%s: setup.order_needs: must name a secret other than the first", at))
	}
	for _, c := range facts.Config {
		if _, declared := s.configValues()[c.Name]; !declared {
			errs = append(errs, fmt.Errorf("%s: setup.config.%s: is not declared under config", at, c.Name))
		}
	}
	return errs
}

// Setup returns the facts with which inboxd connect and the API complete and check a source. They are empty if its
// provider or variant is unknown.
func (c *Catalog) Setup(src *inbox.Source) sheetsetup.Facts {
	configured, _, err := c.configured(src)
	if err != nil {
		return sheetsetup.Facts{}
	}
	facts := configured.setup
	facts.AlsoUnsigned = c.alsoUnsigned(src.Provider)
	facts.Config = slices.Clone(facts.Config)
	for i, choice := range facts.Config {
		facts.Config[i].Given = configured.config[choice.Name]
	}
	for _, p := range configured.signedPlaces() {
		if p.kind == inConfig && !slices.Contains(facts.SignedConfig, p.name) {
			facts.SignedConfig = append(facts.SignedConfig, p.name)
		}
	}
	hasSecret := slices.ContainsFunc(src.Secrets, func(secret inbox.Secret) bool {
		about, _, _ := configured.purposeOf(secret)
		return about.name == facts.OrderNeeds
	})
	// A key from the source's settings needs the secret only if it reads the decrypted message.
	opens := configured.newStoredReader(configured.messageIdentity().storedKey(), nil).opens
	if hasSecret || (configured.keyChosen && !opens) {
		facts.OrderNeeds = ""
	}
	return facts
}

// alsoUnsigned reports whether a provider also sends unsigned requests. If a user's sheet doesn't say, the built-in
// sheet that it replaces decides, because it may be a copy from a release without that key.
func (c *Catalog) alsoUnsigned(provider string) bool {
	builtIn, err := embedded()
	if err != nil {
		return false
	}
	for _, catalog := range []*Catalog{c, builtIn} {
		if s, ok := catalog.sheet(provider); ok && s.alsoUnsigned != nil {
			return *s.alsoUnsigned
		}
	}
	return false
}

// setupWarnings reports what a valid source lacks to work as its sheet describes.
func (c *Catalog) setupWarnings(src *inbox.Source) (warnings []string) {
	facts := c.Setup(src)
	secretsKnown := len(src.Secrets) > 0 && !slices.ContainsFunc(src.Secrets, inbox.Secret.Reference)
	if facts.OrderNeeds != "" && secretsKnown {
		warnings = append(warnings, fmt.Sprintf("Events aren't ordered until you enter %s=KEY as a further "+
			"secret of the source.", facts.OrderNeeds))
	}
	for _, choice := range facts.Config {
		if choice.Unknown() > 0 {
			warnings = append(warnings, fmt.Sprintf("The config %s has a value that the provider never sends, so "+
				"requests may be refused. Change it to %s.", choice.Name, choice.Allowed()))
		}
	}
	return warnings
}
