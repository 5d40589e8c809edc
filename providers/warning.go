package providers

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// Warnings explains how a source's messages can be forged or missed, and how to prevent it. It returns the sheet's
// warnings, the unsigned places on which ids, types and keys depend with the source's settings, and what the source's
// set-up lacks. It needs no secret. It returns nil if the settings are invalid.
func (c *Catalog) Warnings(src *inbox.Source) []string {
	configured, r, err := c.configured(src)
	if err != nil || len(r.errs) > 0 {
		return nil
	}
	configured.dropUnusedIdentity()
	return slices.Concat(configured.allWarnings(src.PathToken() != ""), c.setupWarnings(src))
}

// dropUnusedIdentity removes the templates that a source with these settings never reads.
func (s *spec) dropUnusedIdentity() {
	if len(s.identity.bizKey.types) == 0 { // the sheet only suggests a key
		s.identity.bizKey.from = nil
		s.items.identity.bizKey.from = nil
	}
	if !s.items.split {
		s.items.identity = identitySpec{}
	}
}

// leavesBodyUnsigned reports whether a request's signature is also valid for another body.
func (s *spec) leavesBodyUnsigned() bool {
	isJWT := strings.HasPrefix(s.signature.scheme, "jwt-")
	return s.unsigned || (isJWT && !s.isSigned(place{kind: inBody}))
}

// needsPathToken reports whether the signature alone doesn't stop every forgery.
func (s *spec) needsPathToken() bool {
	return s.asksForPathToken() || s.leavesBodyUnsigned() || len(s.unsignedUses()) > 0
}

func (s *spec) asksForPathToken() bool {
	if s.pathToken != nil {
		return *s.pathToken
	}
	// Users' sheets that were written for 0.4.0 could ask only with these words.
	return strings.Contains(strings.Join(s.warnings, " "), "path token")
}

// keyLabels has the words for what a sheet's keys produce. A warning's reader may never have seen the sheet.
var keyLabels = map[string]string{
	"message_id":   "the message id",
	"message_type": "the type",
	"ordering_key": "the ordering key",
	"biz_key":      "the business key",
}

// Warning is a warning about a sheet's variant.
type Warning struct {
	Text     string
	Unsigned []string // the places that the signature doesn't cover, if the warning is about those
	Body     bool     // the warning is about a signature that is also valid for another body
}

// VariantWarnings returns the Warnings of a Variant, each with its facts.
func (c *Catalog) VariantWarnings(provider, variant string) []Warning {
	s, ok := c.sheet(provider)
	if !ok {
		return nil
	}
	spec, ok := s.variants[variant]
	if !ok {
		return nil
	}
	return spec.describeWarnings(false)
}

func (s *spec) allWarnings(hasPathToken bool) (texts []string) {
	for _, w := range s.describeWarnings(hasPathToken) {
		texts = append(texts, w.Text)
	}
	return texts
}

// replayAdvice and seeUnsigned end the warnings about something that a signature doesn't cover. A source with a path
// token has followed the advice, so it gets a short warning.
const (
	replayAdvice = "If the source has no path token, add one, so that its URL is secret too. In handlers, rely " +
		"on signed fields or on the vendor's API."
	seeUnsigned = "See docs/providers.md#unsigned-parts"
)

// describeWarnings returns the sheet's warnings, followed by the warnings that its signature implies.
func (s *spec) describeWarnings(hasPathToken bool) (warnings []Warning) {
	for _, text := range s.warnings {
		warnings = append(warnings, Warning{Text: text})
	}
	if s.leavesBodyUnsigned() {
		warnings = append(warnings, unsignedBodyWarning(hasPathToken))
	}
	if s.signature.unsigned != nil {
		text := "The vendor sends some types without a signature, so anyone who knows the URL can forge them. These " +
			"messages show no verifying secret. Check with the vendor's API before you act on such a message."
		warnings = append(warnings, Warning{Text: text})
	}
	for _, read := range s.secretReads(s.identity, s.items.identity) {
		text := fmt.Sprintf("The sheet setting %q depends on {%s}, which contains a secret. "+
			"Messages get at most its hash, so their ids and keys differ from those that earlier releases stored, and "+
			"change when the secret changes. Choose another place.", read.setting, read.place)
		warnings = append(warnings, Warning{Text: text})
	}
	if uses := s.unsignedUses(); len(uses) > 0 {
		warnings = append(warnings, unsignedPlacesWarning(uses, hasPathToken))
	}
	return warnings
}

func unsignedBodyWarning(hasPathToken bool) Warning {
	text := "The signature doesn't protect the body. Anyone who has seen a request can resend it with another body, " +
		"and so choose the id, the type and the keys. " + replayAdvice
	if hasPathToken {
		text = "The signature doesn't cover the body, so keep the URL secret, and check events with the vendor's API. " +
			seeUnsigned
	}
	return Warning{Text: text, Body: true}
}

func unsignedPlacesWarning(uses []unsignedUse, hasPathToken bool) Warning {
	var names, described []string
	for _, use := range uses {
		name := use.place.String()
		if use.place.kind == inBody {
			name = "the body as a whole"
		}
		var labels []string
		for _, key := range use.keys {
			labels = append(labels, keyLabels[key])
		}
		names = append(names, name)
		described = append(described, fmt.Sprintf("%s (used for %s)", name, strings.Join(labels, ", ")))
	}

	const start = "The signature doesn't cover "
	text := start + strings.Join(described, ", ") +
		". Anyone who has seen a request can resend it with other values there. " + replayAdvice
	if hasPathToken {
		text = start + strings.Join(names, ", ") + ", so keep the URL secret. " + seeUnsigned
	}
	return Warning{Text: text, Unsigned: names}
}

// CheckWarnings returns the problems in a sheet file that don't prevent its use. These are undeclared unsigned places
// on which ids, types or keys depend, and declarations that no variant needs. It returns an error if the sheet can't
// be parsed. Check finds further errors.
func CheckWarnings(file string) ([]string, error) {
	s, err := readSheetFile(file)
	if err != nil {
		return nil, err
	}
	var warnings []string
	needed := map[string]bool{} // by declared place
	for _, name := range slices.Sorted(maps.Keys(s.variants)) {
		variant, at := s.variants[name], file
		if name != "" {
			at += ": variant " + name
		}
		for _, declared := range variant.unsignedPlaces {
			if _, known := needed[declared]; !known {
				needed[declared] = false
			}
		}
		for _, use := range variant.unsignedUses() {
			if slices.Contains(variant.unsignedPlaces, use.place.String()) {
				needed[use.place.String()] = true
				continue
			}
			warnings = append(warnings, fmt.Sprintf("%s: %s: the signature doesn't cover %s, so a replayed request "+
				"can change it; use a signed place, or list this one under unsigned_places",
				at, strings.Join(use.keys, ", "), use.place))
		}
	}
	for _, declared := range slices.Sorted(maps.Keys(needed)) {
		if !needed[declared] {
			warnings = append(warnings, fmt.Sprintf("%s: unsigned_places: %s is signed, or no id, type or key depends "+
				"on it; remove it from the list", file, declared))
		}
	}
	return warnings, nil
}

// placeNames reads a list of places and stores each in its canonical form.
func (r *reader) placeNames(to *[]string, allowed []placeKind) func(node) {
	return func(n node) {
		if !r.is(n, kindList) {
			return
		}
		*to = nil
		for _, element := range n.list {
			var p *place
			r.place(&p, allowed)(element)
			if p != nil {
				*to = append(*to, p.String())
			}
		}
	}
}
