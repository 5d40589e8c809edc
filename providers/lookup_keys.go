package providers

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// Lookup keys are read from a message as it is stored, not from its request. So an arriving message and one that is
// indexed later get the same values, whichever way they came in.

// lookupPlaces are the places that a stored message still has.
var lookupPlaces = []placeKind{inHeader, inQuery, inForm, inJSON, inEvent, inPayload, inOpened, ofTrim, ofLower}

// SheetLookupKeys returns the lookup keys that a source has from its sheet, without those that it lists itself.
func (c *Catalog) SheetLookupKeys(src *inbox.Source) []string {
	_, variant, _ := c.variant(src.Provider, src.Variant) // an outbox has no sheet
	return slices.DeleteFunc(slices.Clone(variant.lookupKeys), func(key string) bool {
		return slices.Contains(src.LookupKeys, key)
	})
}

// AllLookupKeys returns the lookup keys that apply to a source: its own, and then its sheet's.
func (c *Catalog) AllLookupKeys(src *inbox.Source) []string {
	return slices.Concat(src.LookupKeys, c.SheetLookupKeys(src))
}

// StoredLookupKeys is like AllLookupKeys, with the keys of the variants that the source's variant has replaced. Only
// those may fit the messages that it stored before it changed its variant.
func (c *Catalog) StoredLookupKeys(src *inbox.Source) []string {
	keys := c.AllLookupKeys(src)
	s, _, err := c.variant(src.Provider, src.Variant)
	if err != nil {
		return keys
	}

	for _, name := range slices.Sorted(maps.Keys(s.variants)) {
		successor := s.variants[name].replacedBy
		for successor != "" && successor != src.Variant {
			successor = s.variants[successor].replacedBy
		}
		for _, key := range s.variants[name].lookupKeys {
			if successor != "" && !slices.Contains(keys, key) {
				keys = append(keys, key)
			}
		}
	}
	return keys
}

// LookupKeys is KeyReader for the keys that the source lists itself.
func (c *Catalog) LookupKeys(src *inbox.Source) (func(*inbox.Message) []inbox.LookupValue, error) {
	return c.KeyReader(src, src.LookupKeys)
}

// KeyReader returns a function that reads the values of these lookup keys from a message of the source. The function is
// safe for concurrent use, and skips a key without a usable value. Each mistake in the keys is an *inbox.InvalidError;
// the function then reads the other keys.
func (c *Catalog) KeyReader(src *inbox.Source, wanted []string) (func(*inbox.Message) []inbox.LookupValue, error) {
	return c.valueReader(src, wanted, func(values []inbox.LookupValue, key, text string) []inbox.LookupValue {
		value := inbox.StoredKey(strings.TrimSpace(text))
		if value == "" || slices.ContainsFunc(values, func(v inbox.LookupValue) bool { return v.Value == value }) {
			return values
		}
		return append(values, inbox.LookupValue{Key: key, Value: value})
	})
}

// FieldReader is like KeyReader, for values that are shown and not indexed. So it keeps long and equal values. It skips
// the templates that the source doesn't allow.
func (c *Catalog) FieldReader(src *inbox.Source, wanted []string) func(*inbox.Message) []inbox.LookupValue {
	read, _ := c.valueReader(src, wanted, func(values []inbox.LookupValue, key, text string) []inbox.LookupValue {
		return append(values, inbox.LookupValue{Key: key, Value: strings.ToValidUTF8(text, "\uFFFD")})
	})
	return read
}

func (c *Catalog) valueReader(
	src *inbox.Source, wanted []string, add func(values []inbox.LookupValue, key, text string) []inbox.LookupValue,
) (func(*inbox.Message) []inbox.LookupValue, error) {
	// An outbox has no sheet, and the sheet of a stored source may be gone. Most places need none.
	s, _, _ := c.configured(src)
	var (
		b       = &compiler{payload: &s.payload, wanted: scanPlan{valuesOnly: true}}
		keys    []string
		readers []textReader
		used    []template
		errs    []error
	)
	for i, key := range wanted {
		t, err := s.parseLookupKey(key)
		if err != nil {
			errs = append(errs, &inbox.InvalidError{Field: fmt.Sprintf("lookup_keys[%d]", i), Detail: err.Error()})
			continue
		}
		keys = append(keys, key)
		readers = append(readers, t.compile(b))
		used = append(used, t)
	}
	if len(readers) == 0 {
		return func(*inbox.Message) []inbox.LookupValue { return nil }, errors.Join(errs...)
	}
	stored := s.newStoredReader(used, src.Secrets)
	return func(m *inbox.Message) (values []inbox.LookupValue) {
		state := stored.begin(m)
		defer stored.end(state)
		state.adoptScan(&b.wanted, m.Scan)
		for i, read := range readers {
			text, _ := read(state)
			values = add(values, keys[i], text)
		}
		return values
	}, errors.Join(errs...)
}

// CheckField returns an error unless the template is a valid lookup key for some source.
func CheckField(key string) error {
	// This sheet has every optional place.
	s := spec{payload: payloadSpec{in: &place{}}, signature: signatureSpec{scheme: "app-store"}}
	_, err := s.parseLookupKey(key)
	return err
}

func (s *spec) parseLookupKey(key string) (template, error) {
	t, err := parseTemplate(key, lookupPlaces)
	if err != nil {
		return nil, err
	}
	if len(t.places()) == 0 {
		return nil, errors.New("must contain a place in braces, such as {json:data.object.metadata.order_id}")
	}
	for _, p := range t.places() {
		if err := s.checkLookupPlace(p); err != nil {
			return nil, fmt.Errorf("{%s} %w", p, err)
		}
	}
	return t, nil
}

func (s *spec) checkLookupPlace(p place) error {
	isSignature := s.signature.in != nil && s.signature.in.kind == inHeader && s.signature.in.overlaps(p)
	switch {
	case s.containsSecret(p), isSignature, p.kind == inHeader && slices.ContainsFunc(p.names(), inbox.IsSecretHeader):
		return errors.New("may contain a secret, and everyone who reads messages sees their keys: choose another place")
	case p.of != nil:
		return s.checkLookupPlace(*p.of)
	case p.kind == inHeader && slices.ContainsFunc(p.names(), inbox.IsDroppedHeader):
		return errors.New("is a header that inboxd doesn't store")
	case p.kind == inPayload && s.payload.in == nil:
		return errors.New("never has a value, because the source's sheet has no payload: use {json:…}")
	case p.kind == inOpened && !s.signature.opensEvent():
		return errors.New("never has a value, because the provider doesn't encrypt or wrap its events: use {json:…}")
	}
	return nil
}
