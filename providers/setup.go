package providers

import (
	"fmt"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// Setup is what a sheet says about one source under the key setup. These facts matter when a source is entered, and
// never when a request is verified.
type Setup struct {
	URLAs       string   // how the app gives the provider its URL, such as "each order's notifyUrl"; "" if it doesn't
	OrDashboard bool     // the URL can also be entered at the provider
	KeepQuery   []string // the parameters that apps add to that URL, and whose names look like credentials
	// OrderNeeds is the name of the additional secret without which messages have no ordering key. It is "" if none is
	// needed, or if the source is known to have it.
	OrderNeeds string
	Config     []ConfigChoice
	// SignedConfig has the names of the configs that are part of the signed text. It follows from the key signed.
	SignedConfig []string
	// AlsoUnsigned is the sheet's key also_unsigned. It decides when unsigned requests make the source fail.
	AlsoUnsigned bool
}

// ConfigChoice is a config for which the provider has a fixed set of values.
type ConfigChoice struct {
	Name    string
	Among   []string
	All     string   // the word that stands for all of Among; "" if there is none
	InTests []string // further values, which only the provider's tools for testing send
	Given   []string // the source's own values
}

// MeansAll reports whether the source's only value is the word for all.
func (c ConfigChoice) MeansAll() bool {
	return c.All != "" && len(c.Given) == 1 && strings.EqualFold(c.Given[0], c.All)
}

// Unknown returns the number of the source's values that the provider never sends.
func (c ConfigChoice) Unknown() (n int) {
	for _, value := range c.Given {
		if !slices.Contains(c.Among, value) && !slices.Contains(c.InTests, value) {
			n++
		}
	}
	return n
}

// Allowed describes the values for people.
func (c ConfigChoice) Allowed() string {
	return strings.Join(c.Among, " or ") + `, or a list such as ["` + strings.Join(c.Among, `", "`) + `"]`
}

// setup reads the key of that name.
func (r *reader) setup(to *Setup) func(node) {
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

func (r *reader) configChoices(to *[]ConfigChoice) func(node) {
	return func(n node) {
		if !r.is(n, kindObject) {
			return
		}
		*to = nil
		for _, f := range n.fields {
			c := ConfigChoice{Name: f.name}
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
func (c *Catalog) Setup(src *inbox.Source) Setup {
	configured, _, err := c.configured(src)
	if err != nil {
		return Setup{}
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
