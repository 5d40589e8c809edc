package providers

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// Provider describes a sheet for operators.
type Provider struct {
	Name     string    `json:"name"`
	About    string    `json:"about"`             // how an operator sets the provider up
	Default  string    `json:"default,omitempty"` // the default variant of new sources; "" if there is none
	Unnamed  string    `json:"unnamed,omitempty"` // the variant of stored sources that name none, if not Default
	Variants []Variant `json:"variants"`
	Facts    Facts     `json:"facts"`
	// Events is nil if inboxd can't read a list of the provider's past events.
	Events *EventFacts `json:"events,omitempty"`
}

// Variant is one of a vendor's signature schemes.
type Variant struct {
	Name        string   `json:"name"` // "" if the sheet has no variants
	Scheme      string   `json:"scheme"`
	Secrets     []Field  `json:"secrets,omitempty"` // the first is entered as is, others as name=secret
	Config      []Field  `json:"config,omitempty"`  // what a source sets under config
	MessageID   string   `json:"message_id"`        // the sheet's templates, like the next three fields
	MessageType string   `json:"message_type,omitempty"`
	OrderingKey string   `json:"ordering_key,omitempty"`
	BizKey      string   `json:"biz_key,omitempty"`       // what the sheet suggests
	TenantKey   string   `json:"tenant_key,omitempty"`    // what the sheet suggests
	BizKeyTypes []string `json:"biz_key_types,omitempty"` // the types that the sheet suggests delivering once
	Duplicate   string   `json:"duplicate,omitempty"`     // the rule for a known id with a different body
	BodyLimit   int64    `json:"body_limit,omitempty"`    // the largest body in bytes; 0 if bodies are small
	Unsigned    bool     `json:"body_unsigned"`           // a captured request can be resent with any body
	Tolerance   string   `json:"tolerance,omitempty"`     // such as 5m0s or off; "" without a signed timestamp
	Answer      string   `json:"answer"`                  // the status and body for a stored request
	// ParentKey has the templates of a parent's key, such as a refund's payment. It replaces the ordering key.
	ParentKey string `json:"parent_key,omitempty"`
	// Objects says, for lists of message types, where the id of a message's object is. The first match applies.
	Objects []string `json:"objects,omitempty"`
	// LookupKeys are the templates of the lookup keys that every source of this variant has.
	LookupKeys []string `json:"lookup_keys,omitempty"`
	// Warnings explain how messages can be forged or missed, and how to prevent it.
	Warnings []string `json:"warnings,omitempty"`
	// AsProvider says what a handler with as_provider gets, and whether the provider's own signature expires.
	AsProvider string `json:"as_provider"`
	// ReplacedBy is the variant that new sources should use instead. This variant still works.
	ReplacedBy string `json:"replaced_by,omitempty"`
	// Alters lists the sheet's keys that differ in the last of the variant's successors, such as message_id.
	Alters []string `json:"alters,omitempty"`

	// Decisions describes the requests whose answer the vendor acts on. It gets inboxd's answer, not the app's.
	Decisions string `json:"decisions,omitempty"`
	// DecisionTypes are the types of those requests, as globs. It is empty if any account may get them.
	DecisionTypes []string `json:"decision_types,omitempty"`
	// Advice is what inboxd connect prints. $source and $handler stand for the names.
	Advice []string `json:"advice,omitempty"`
	// Caveats are the part of Advice that concerns every app, and not only one that was written for the provider.
	Caveats []string `json:"caveats,omitempty"`
	// URLWithout lists the words that the vendor refuses in a URL.
	URLWithout []string `json:"url_without,omitempty"`
}

// Field is a secret or config value that an operator enters.
type Field struct {
	Name     string `json:"name"`
	About    string `json:"about"`
	Required bool   `json:"required"`
}

// Facts is background information about a vendor.
type Facts struct {
	Vendor   string   `json:"vendor"`            // the full name
	Category string   `json:"category"`          // payment, subscription, logistics, platform, generic
	Sure     string   `json:"sure"`              // checked against the vendor: verified, partly or unverified
	Timeout  string   `json:"timeout,omitempty"` // how long the vendor waits for an answer
	Retries  string   `json:"retries,omitempty"` // when the vendor retries, and when it gives up
	Missed   string   `json:"missed,omitempty"`  // what becomes of an event after that, or how to get it
	Pitfalls []string `json:"pitfalls,omitempty"`
	Details  []string `json:"details,omitempty"` // lesser pitfalls, which docs/providers.md omits
	Sources  []string `json:"sources,omitempty"` // where the facts come from

	// NoRetries means that the vendor usually doesn't send a request again after a 503.
	NoRetries bool `json:"no_retries,omitempty"`
	// ExampleVariant is the variant that examples use if the sheet has no default.
	ExampleVariant string `json:"example_variant,omitempty"`

	// Checked is the day, as YYYY-MM-DD, on which the sheet was read against all notifications that the vendor
	// documents, and CheckedAgainst is what was read. Both are empty if the sheet has never been checked in this way.
	Checked        string   `json:"checked,omitempty"`
	CheckedAgainst []string `json:"checked_against,omitempty"`
}

// Notes returns the pitfalls, and then the details.
func (f *Facts) Notes() []string { return slices.Concat(f.Pitfalls, f.Details) }

func (f *Facts) members(r *reader) map[string]func(node) {
	return map[string]func(node){
		"vendor":          r.text(&f.Vendor),
		"category":        r.word(&f.Category, "payment", "subscription", "logistics", "platform", "generic"),
		"sure":            r.word(&f.Sure, "verified", "partly", "unverified"),
		"timeout":         r.text(&f.Timeout),
		"retries":         r.text(&f.Retries),
		"no_retries":      r.flag(&f.NoRetries),
		"missed":          r.text(&f.Missed),
		"pitfalls":        r.texts(&f.Pitfalls),
		"details":         r.texts(&f.Details),
		"sources":         r.texts(&f.Sources),
		"example_variant": r.text(&f.ExampleVariant),
		"checked": func(n node) {
			r.object(n, map[string]func(node){"date": r.text(&f.Checked), "against": r.texts(&f.CheckedAgainst)})
			if _, err := time.Parse(time.DateOnly, f.Checked); err != nil || len(f.CheckedAgainst) == 0 {
				r.fail(n, "needs a date as YYYY-MM-DD, and under against a list of what was read")
			}
		},
	}
}

// Provider returns the description of a sheet, or false if no sheet has that name. Callers share the lists in a
// variant, and must not change them.
func (c *Catalog) Provider(name string) (*Provider, bool) {
	s, ok := c.sheet(name)
	if !ok {
		return nil, false
	}
	described, ok := c.descriptions.Load(s)
	if !ok {
		described, _ = c.descriptions.LoadOrStore(s, s.description())
	}

	p := *described.(*Provider)
	p.Variants = slices.Clone(p.Variants)
	return &p, true
}

func (s *sheet) description() *Provider {
	p := &Provider{Name: s.name, About: s.about, Default: s.fallback, Unnamed: s.unnamed, Facts: s.facts}
	p.Events = s.events.describe()
	for _, name := range slices.Sorted(maps.Keys(s.variants)) {
		spec := s.variants[name]
		identity := spec.messageIdentity()
		v := Variant{
			Name: name, Scheme: spec.signature.scheme, Unsigned: spec.unsigned || spec.signature.scheme == "none" ||
				spec.signature.isBearer(),
			MessageID: alternatives(identity.messageID), MessageType: alternatives(identity.messageType),
			OrderingKey: alternatives(identity.orderingKey), BizKey: alternatives(identity.bizKey.from),
			BizKeyTypes: identity.bizKey.types, BodyLimit: int64(spec.bodyLimit), Tolerance: spec.timestamp.String(),
			Answer:   strings.TrimSpace(fmt.Sprintf("%d %s", spec.answer.Status, spec.answer.Body)),
			Warnings: spec.allWarnings(false), ReplacedBy: spec.replacedBy, AsProvider: spec.resignScheme().String(),
			TenantKey: spec.tenantKey, Objects: spec.describeObjects(), ParentKey: alternatives(identity.parentKey),
			Decisions: spec.decisions, DecisionTypes: spec.decisionTypes,
			Advice:     slices.Concat(spec.advice, spec.caveats),
			Caveats:    slices.Concat(spec.caveats), // nil if a variant has emptied it, as after a round trip through JSON
			URLWithout: spec.urlWithout,
		}
		v.Alters = s.alteredKeys(&spec)
		if len(spec.lookupKeys) > 0 { // a variant may replace the sheet's list by an empty one
			v.LookupKeys = spec.lookupKeys
		}
		if identity.duplicate != nil {
			v.Duplicate = identity.duplicate.String()
		}
		for i, secret := range spec.secrets {
			v.Secrets = append(v.Secrets, Field{secret.name, secret.about, i == 0 && !spec.signature.publishes()})
		}
		for _, config := range spec.configs {
			v.Config = append(v.Config, Field{config.name, config.about, config.required && len(config.fallback) == 0})
		}
		p.Variants = append(p.Variants, v)
	}
	return p
}

// alternatives formats a list of templates as "A or B".
func alternatives(templates []template) string {
	texts := make([]string, len(templates))
	for i, t := range templates {
		texts[i] = t.String()
	}
	return strings.Join(texts, " or ")
}

// VariantNames returns the variants' names, sorted.
func (p *Provider) VariantNames() []string {
	names := make([]string, len(p.Variants))
	for i, v := range p.Variants {
		names[i] = v.Name
	}
	return names
}

// Variant returns the variant of that name; "" is the default.
func (p *Provider) Variant(name string) (Variant, bool) {
	if name == "" {
		name = p.Default
	}
	at := slices.IndexFunc(p.Variants, func(v Variant) bool { return v.Name == name })
	if at < 0 {
		return Variant{}, false
	}
	return p.Variants[at], true
}
