package providers

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// objectRule says where messages of some types have the id of the object whose state they carry.
type objectRule struct {
	types []string   // globs
	isKey bool       // the id is the ordering key
	from  []template // otherwise the id; empty if these types have no object
}

func (rule objectRule) matches(messageType string) bool {
	return slices.ContainsFunc(rule.types, func(glob string) bool { return inbox.Match(glob, messageType) })
}

func (r *reader) objectRules(to *[]objectRule) func(node) {
	return func(n node) {
		if n.kind != kindList {
			n.list = []node{n}
		}
		*to = make([]objectRule, len(n.list))
		for i, element := range n.list {
			rule := &(*to)[i]
			before := len(r.errs)
			r.object(element, map[string]func(node){
				"types": r.texts(&rule.types),
				"from": func(n node) {
					rule.isKey = n.text == "ordering_key"
					if !rule.isKey {
						r.keys(&rule.from)(n)
					}
				},
			})
			if len(r.errs) == before && (len(rule.types) == 0 || (!rule.isKey && rule.from == nil)) {
				r.fail(element, "needs types and from")
			}
		}
	}
}

// messageIdentity returns the templates that apply to a message, which may be an item.
func (s *spec) messageIdentity() identitySpec {
	if s.items.split {
		return s.items.identity.over(s.identity)
	}
	return s.identity
}

// Objects returns two functions that are safe for concurrent use. read returns the id of the object whose state a
// stored message carries, or "" if that is unknown. The id is only for comparison with others of the same source and
// type. A message without an ordering key has no object. names reports whether messages of a type can have an object.
//
// An ordering key that the user chose counts as the object. That of a built-in sheet may be a parent, so only the
// sheet's rules count. A message with several items has no object, because a newer state of one doesn't replace all.
func (c *Catalog) Objects(src *inbox.Source) (read func(*inbox.Message) string, names func(messageType string) bool) {
	readObject, names := c.objects(src)
	s, _, _ := c.configured(src)
	items := s.newStoredItems(src.Secrets)
	if items == nil {
		return readObject, names
	}

	isBatch := items.hasSeveral
	if src.Provider == inbox.ProviderQueue { // any producer may send an array as one state
		isBatch = func(m *inbox.Message) bool { return items.Types(m) != nil }
	}
	return func(m *inbox.Message) string {
		if object := readObject(m); object != "" && !isBatch(m) {
			return object
		}
		return ""
	}, names
}

func (c *Catalog) objects(src *inbox.Source) (read func(*inbox.Message) string, names func(messageType string) bool) {
	storedKey := func(m *inbox.Message) string { return m.OrderingKey }
	if src.Provider == inbox.ProviderOutbox {
		return storedKey, func(string) bool { return true }
	}
	s, r, err := c.configured(src)
	identity := s.messageIdentity()
	if err != nil || len(r.errs) > 0 || len(identity.storedKey()) == 0 {
		return func(*inbox.Message) string { return "" }, func(string) bool { return false }
	}
	sheet, plain, _ := c.variant(src.Provider, src.Variant)
	keyIsObject := !sheet.builtIn && s.objects == nil
	switch {
	case src.Provider == inbox.ProviderQueue, keyIsObject && len(identity.parentKey) == 0,
		s.keyChosen && plain.identity.storedKey() == nil && plain.items.identity.storedKey() == nil:
		return storedKey, func(string) bool { return true }
	case s.keyChosen, keyIsObject:
		// The key is read again. A message may be stored with its parent's key, or with the sheet's from before the
		// user's choice.
		s.objects = []objectRule{{types: []string{"*"}, isKey: true}}
		s.tenantKey = ""
	case s.isBatch():
		s.objects = nil
	}
	return s.compileObjects(identity.orderingKey, src.Secrets)
}

func (s *spec) compileObjects(key []template, secrets []inbox.Secret) (func(*inbox.Message) string, func(string) bool) {
	b := &compiler{payload: &s.payload, config: s.configValues()}
	tenant, _ := parseTemplate(s.tenantKey, lookupPlaces)
	readTenant := tenant.compile(b)
	used := []template{tenant}
	readers := make([]textReader, len(s.objects))
	for i, rule := range s.objects {
		if rule.isKey {
			rule.from = key
		}
		if len(rule.from) > 0 {
			readers[i] = firstKey(b, "object", rule.from)
			used = append(used, rule.from...)
		}
	}
	readerOf := func(messageType string) textReader {
		if i := slices.IndexFunc(s.objects, func(rule objectRule) bool { return rule.matches(messageType) }); i >= 0 {
			return readers[i]
		}
		return nil
	}
	stored := s.newStoredReader(used, secrets)
	read := func(m *inbox.Message) string {
		readID := readerOf(m.MessageType)
		// A message that anyone could have sent has no ordering key, and must not replace another message.
		if readID == nil || m.OrderingKey == "" {
			return ""
		}
		state := stored.begin(m)
		defer stored.end(state)
		id, ok := readID(state)
		// Ids may be counted for each tenant, and the source may have no tenant key.
		if tenant, _ := readTenant(state); ok && tenant != "" {
			return inbox.StoredKey(strconv.Quote(tenant) + "/" + id)
		}
		return id
	}
	return read, func(messageType string) bool { return readerOf(messageType) != nil }
}

// PerTenant reports whether the source's ordering key and business key contain an id that the provider counts for each
// tenant. Two such keys mean the same only if their messages also have the same tenant. A key that contains the
// sheet's tenant needs no such comparison.
func (c *Catalog) PerTenant(src *inbox.Source) (orderingKey, bizKey bool) {
	s, _, _ := c.configured(src)
	places := s.perTenant
	// Another tenant key, such as a customer, may differ between the events of one object.
	if src.TenantKey == s.tenantKey {
		places = slices.Concat(places, s.partlyPerTenant)
	}
	return s.countedAt(places)
}

// LanesPerTenant reports whether each of the source's tenants has its own order. That requires a tenant that is the
// same in all events of an object. Stripe's account may be missing, and a tenant key for rates may name a customer.
func (c *Catalog) LanesPerTenant(src *inbox.Source) bool {
	s, _, _ := c.configured(src)
	counted, _ := s.countedAt(s.perTenant)
	return counted && src.TenantKey != "" && (s.tenantKey == "" || strings.EqualFold(src.TenantKey, s.tenantKey))
}

// countedAt reports whether the ordering key and the business key read one of the places, but not the sheet's tenant.
func (s *spec) countedAt(places []string) (orderingKey, bizKey bool) {
	isCounted := func(p place) bool { return slices.Contains(places, p.String()) }
	isTenant := func(p place) bool { return strings.EqualFold("{"+p.String()+"}", s.tenantKey) }
	counted := func(t template) bool {
		return t.has(func(p place) bool { return p.reads(isCounted) }) && !t.has(isTenant)
	}
	identity := s.messageIdentity()
	return slices.ContainsFunc(identity.storedKey(), counted), slices.ContainsFunc(identity.bizKey.from, counted)
}

// KeyFit returns the kind of the source's ordering key. If c is nil, no webhooks have a key.
func (c *Catalog) KeyFit(src *inbox.Source) inbox.KeyFit {
	switch {
	case src.Kind() == inbox.SourceOutbox:
		return inbox.FittingKey
	case src.Kind() == inbox.SourceQueue:
		return inbox.WideKey
	case c == nil:
		return inbox.NoKey
	}

	s, _, _ := c.configured(src)
	switch identity := s.messageIdentity(); {
	case len(identity.storedKey()) == 0:
		return inbox.NoKey
	case identity.keySpans != "":
		return inbox.WideKey
	}
	return inbox.FittingKey
}

// isBatch reports whether a message is a whole batch, although the sheet's objects are those of its items.
func (s *spec) isBatch() bool { return !s.items.split && s.items.identity.orderingKey != nil }

// describeObjects returns a line for each rule.
func (s *spec) describeObjects() (lines []string) {
	for _, rule := range s.objects {
		id := cmp.Or(alternatives(rule.from), "none")
		if rule.isKey {
			id = "the ordering key"
		}
		if s.isBatch() {
			id += ", with items.split"
		}
		lines = append(lines, strings.Join(rule.types, ", ")+": "+id)
	}
	return lines
}
