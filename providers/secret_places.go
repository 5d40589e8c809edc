package providers

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// Everyone who may read messages can see their ids, types and keys, so these must not come from a place that contains
// a secret. A condition on such a place is unsafe too: it can reveal the secret one character at a time.

// containsSecret reports whether the place's text is derived from the source's token or from a credential header.
func (s *spec) containsSecret(p place) bool {
	sig := &s.signature
	switch {
	case p.kind == ofFields:
		return slices.ContainsFunc(p.fields, func(f keyField) bool { return s.containsSecret(f.place) })
	case p.of != nil && p.of.kind == inBody:
		keepsText := p.kind == ofTrim || p.kind == ofLower || p.kind == ofBasename
		return keepsText && sig.scheme == "token" && sig.in != nil && sig.in.isOfBody()
	case p.of != nil:
		return s.containsSecret(*p.of)
	case p.kind == inHeader && slices.ContainsFunc(p.names(), inbox.IsCredentialHeader):
		return true
	case !sig.isBearer() || sig.in == nil:
		return false
	}
	return sig.in.overlaps(p) || slices.ContainsFunc(sig.also, func(token *place) bool { return token.overlaps(p) })
}

// names returns all names of a header.
func (p place) names() []string { return append([]string{p.name}, p.others...) }

// overlaps reports whether other may contain the same text as p, which is the place of a token.
func (p place) overlaps(other place) bool {
	switch p.kind {
	case inHeader:
		return other.kind == inHeader &&
			slices.ContainsFunc(other.names(), func(name string) bool { return slices.Contains(p.names(), name) })
	case inHeaders:
		return other.kind == inHeader &&
			slices.ContainsFunc(other.names(), func(name string) bool { return strings.HasPrefix(name, p.name) })
	case inJSON:
		// Compare only the last name: the token may be in every element of an array, under a different path.
		return len(p.path) > 0 && len(other.path) > 0 && other.path[len(other.path)-1] == p.path[len(p.path)-1]
	}
	return other.kind == p.kind && other.name == p.name
}

// secretRead is a setting that depends on a place with a secret.
type secretRead struct{ setting, place string }

func (s *spec) secretReads(identities ...identitySpec) (reads []secretRead) {
	known := map[secretRead]bool{}
	add := func(setting string, places []place) {
		for _, p := range places {
			if read := (secretRead{setting, p.String()}); s.containsSecret(p) && !known[read] {
				reads = append(reads, read)
				known[read] = true
			}
		}
	}
	for _, identity := range identities {
		for _, setting := range identity.templates() {
			for _, t := range *setting.templates {
				add(setting.name, t.places())
			}
		}
		if identity.duplicate != nil {
			add("duplicate", placesOf(identity.duplicate.ownWhen))
		}
	}
	return reads
}

type identitySetting struct {
	name      string
	templates *[]template
}

func (s *identitySpec) templates() []identitySetting {
	return []identitySetting{
		{"message_id", &s.messageID},
		{"message_type", &s.messageType},
		{"ordering_key", &s.orderingKey},
		{"parent_key", &s.parentKey},
		{"biz_key", &s.bizKey.from},
		{"event_time", &s.eventTime.from},
	}
}

// compileIdentity compiles the readers for a message's id, type, keys and time. A stored source or a user's sheet may
// still name a place that contains a secret. The secret's hash is used instead, which distinguishes the same messages,
// and each message gets a remark. The unhashed id is only used for lookups, because earlier releases stored it.
func (s *spec) compileIdentity(b *compiler, of identitySpec) *identity {
	reads := s.secretReads(of)
	if len(reads) == 0 {
		return of.compile(b)
	}
	unhashed := identitySpec{messageID: of.messageID}
	for _, setting := range of.templates() {
		hashed := make([]template, len(*setting.templates))
		for i, t := range *setting.templates {
			hashed[i] = s.hashSecrets(t)
		}
		*setting.templates = hashed
	}
	compiled := of.compile(b)
	if len(s.secretReads(unhashed)) > 0 {
		compiled.unhashed = unhashed.compile(b)
	}
	kind := compiled.kind
	compiled.kind = func(c *requestState) (string, bool) {
		for _, read := range reads {
			c.remark("%s: {%s} contains a secret, so at most its hash is stored; choose another place",
				read.setting, read.place)
		}
		return kind(c)
	}
	return compiled
}

func (s *spec) hashSecrets(t template) template {
	t = slices.Clone(t)
	for i, part := range t {
		switch p := part.place; {
		case part.optional != nil:
			t[i].optional = s.hashSecrets(part.optional)
		case part.head != nil:
			t[i].head = &head{when: part.head.when, apart: s.hashSecrets(part.head.apart)}
		case part.isPlace() && !p.isDerived() && s.containsSecret(p):
			t[i].place = place{kind: ofSHA256, name: p.String(), of: &p}
		}
	}
	return t
}

// CheckSecretPlaces refuses settings that derive an id, type, key or time from a place that contains a secret. Each
// error is an *inbox.InvalidError. Configure reports all other mistakes.
func (c *Catalog) CheckSecretPlaces(src *inbox.Source) error {
	_, sheet, err := c.variant(src.Provider, src.Variant)
	if err != nil {
		return nil
	}
	configured, r, err := c.configured(src)
	if err != nil || len(r.errs) > 0 {
		return nil
	}
	ofSheet := sheet.secretReads(sheet.identity, sheet.items.identity)
	var errs []error
	for _, read := range configured.secretReads(configured.identity, configured.items.identity) {
		if !slices.Contains(ofSheet, read) {
			errs = append(errs, &inbox.InvalidError{
				Field:  "settings." + read.setting,
				Detail: fmt.Sprintf("must not depend on {%s}, which contains a secret: choose another place", read.place),
			})
		}
	}
	return errors.Join(errs...)
}

// ExposesSecrets reports whether a change of provider, variant or settings exposes a secret. That is the case if
// requests now carry the plain secret and didn't before, or now carry it in a place that is stored.
func (c *Catalog) ExposesSecrets(before, after *inbox.Source) bool {
	now, _, err := c.configured(after)
	if err != nil || !now.signature.carriesSecret() {
		return false
	}
	was, _, err := c.configured(before)
	if err != nil || before.Provider != after.Provider || was.signature.scheme != now.signature.scheme {
		return true
	}
	return slices.ContainsFunc(now.signature.places(), func(p *place) bool {
		return p.isStored() && !slices.ContainsFunc(was.signature.places(), func(old *place) bool {
			return old.String() == p.String()
		})
	})
}

// SignsOtherText reports whether new settings change what a test event signs with the source's secret, or how.
func (c *Catalog) SignsOtherText(before, after *inbox.Source) bool {
	now, _, err := c.configured(after)
	if err != nil || now.signature.scheme == "token" { // its test events use a substitute token
		return false
	}
	was, _, err := c.configured(before)
	signing := func(s *spec) []any {
		return []any{s.signature, s.signed, s.timestamp.in, s.timestamp.unit, s.payload, s.sample, s.config}
	}
	return err != nil || !reflect.DeepEqual(signing(&was), signing(&now))
}

// carriesSecret reports whether requests contain the secret itself, or its first word as a key id.
func (s *signatureSpec) carriesSecret() bool {
	return s.scheme == "token" || (s.keyID != nil && s.symmetric())
}

func (s *signatureSpec) places() []*place {
	if s.in == nil {
		return nil
	}
	return append([]*place{s.in}, s.also...)
}

// isStored reports whether a token in this place becomes part of the stored message.
func (p place) isStored() bool {
	return p.isOfBody() || p.kind == inHeaders || (p.kind == inHeader && p.name == "Content-Type")
}

// StandIn returns a Verifier for test events that treats requests like v. If requests carry the secret itself, the
// result has a random secret instead, so that a test event never contains the real one.
func (v *Verifier) StandIn() (*Verifier, error) {
	if v.spec.signature.scheme != "token" {
		return v, nil
	}
	r := &reader{}
	spec := v.spec
	spec.secrets = nil // skip the sheet's rules for the format of secrets
	standIn := spec.compile(r, []inbox.Secret{inbox.Secret(mockText(spec.signature.key)[0])}, v.keys.remote)
	if len(r.errs) > 0 {
		return nil, errors.Join(r.errs...)
	}
	standIn.query = v.query
	for i := range standIn.keys.at {
		standIn.keys.at[i] = v.keys.at[0]
	}
	return standIn, nil
}
