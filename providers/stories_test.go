package providers_test

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/mocksource"
	"github.com/inboxd/inboxd/providers"
)

// story is an entry of a file in testdata/stories, whose README explains the format.
type story struct {
	Name      string
	Variant   string
	Settings  map[string]any
	Events    []storyEvent
	Unordered []storyEvent
}

type storyEvent struct {
	Type             string
	providers.Sample `yaml:",inline"`
}

// The shops are platforms, but their events are about orders and payments too.
var (
	categoriesWithStories = []string{"payment", "subscription", "logistics"}
	shops                 = []string{"bigcommerce", "shopify", "woocommerce"}
)

// The events that change one thing in an app reach it in their order, or the sheet says that they don't.
func TestStories(t *testing.T) {
	t.Parallel()
	catalog := embedded(t)
	for _, name := range catalog.Names() {
		p, _ := catalog.Provider(name)
		if !slices.Contains(categoriesWithStories, p.Facts.Category) && !slices.Contains(shops, name) {
			continue
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tried := map[string][]*inbox.Message{}
			newKeys := map[[2]string]string{}
			for _, s := range readStories(t, name) {
				for s.Variant = cmp.Or(s.Variant, p.Default); replacement(p, s.Variant) != ""; {
					s.Variant = replacement(p, s.Variant)
				}
				t.Run(s.Name, func(t *testing.T) {
					messages := play(t, s.source(t, p, s.Variant), slices.Concat(s.Events, s.Unordered), 1)
					checkOrder(t, p, s)

					s.Variant = firstWithParentKey(p, s.Variant)
					tried[s.Variant] = append(tried[s.Variant], messages...)
					checkOnlyOrderChanges(t, p, s, newKeys)
				})
			}
			for _, v := range p.Variants {
				if v.ParentKey != "" && firstWithParentKey(p, v.Name) == v.Name {
					checkCovered(t, p, v, tried[v.Name])
				}
			}
		})
	}
}

// checkCovered checks that a variant with a parent key has a story, with a value for each lookup key that it adds.
func checkCovered(t *testing.T, p *providers.Provider, v providers.Variant, messages []*inbox.Message) {
	if len(messages) == 0 {
		t.Errorf("the variant %s has a parent key, but no story", v.Name)
	}
	former, _ := replaced(p, v.Name)
	for _, key := range v.LookupKeys {
		source := story{}.source(t, p, v.Name)
		source.LookupKeys = []string{key}
		read, err := embedded(t).LookupKeys(source)
		hasValue := func(m *inbox.Message) bool { return len(read(m)) > 0 }
		if err != nil || (!slices.Contains(former.LookupKeys, key) && !slices.ContainsFunc(messages, hasValue)) {
			t.Errorf("%s: the lookup key %s has no value in any story: %v", v.Name, key, err)
		}
	}
	for _, key := range former.LookupKeys {
		if !slices.Contains(v.LookupKeys, key) {
			t.Errorf("%s lacks the lookup key %s of %s", v.Name, key, former.Name)
		}
	}
}

// firstWithParentKey returns the variant from which the named one has inherited its parent key, or else that name.
func firstWithParentKey(p *providers.Provider, name string) string {
	v, _ := p.Variant(name)
	former, ok := replaced(p, name)
	if ok && v.ParentKey != "" && former.ParentKey == v.ParentKey {
		return firstWithParentKey(p, former.Name)
	}
	return name
}

func replaced(p *providers.Provider, by string) (providers.Variant, bool) {
	at := slices.IndexFunc(p.Variants, func(v providers.Variant) bool { return v.ReplacedBy == by })
	if at < 0 {
		return providers.Variant{}, false
	}
	return p.Variants[at], true
}

func replacement(p *providers.Provider, variant string) string {
	v, _ := p.Variant(variant)
	return v.ReplacedBy
}

func readStories(t *testing.T, provider string) (stories []story) {
	text, err := os.ReadFile("testdata/stories/" + provider + ".yaml")
	if err == nil {
		err = yaml.Load(text, &stories, yaml.WithKnownFields())
	}
	if err != nil || len(stories) == 0 {
		t.Fatalf("read %d stories: %v", len(stories), err)
	}
	return stories
}

func checkOrder(t *testing.T, p *providers.Provider, s story) {
	if len(s.Events)+len(s.Unordered) < 2 {
		t.Fatal("a story needs two events")
	}
	source := s.source(t, p, s.Variant)
	key := ""
	events := play(t, source, s.Events, 1)
	for i, e := range events {
		key = events[0].OrderingKey
		if e.OrderingKey == "" || e.OrderingKey != key {
			t.Errorf("event %d, %s, has the key %q, and the first has %q", i+1, e.MessageType, e.OrderingKey, key)
		}
	}
	for _, e := range play(t, source, s.Events, 2) {
		if e.OrderingKey == key {
			t.Errorf("%s of another customer has the same ordering key %q", e.MessageType, key)
		}
	}
	for _, e := range play(t, source, s.Unordered, 1) {
		if e.OrderingKey != "" && e.OrderingKey == key {
			t.Errorf("%s is listed as unordered, but has the story's key %q", e.MessageType, key)
		}
	}
	saysSo := func(pitfall string) bool {
		return strings.Contains(pitfall, "n't ordered") && !strings.HasPrefix(pitfall, "Detail: ")
	}
	if len(s.Unordered) > 0 && !slices.ContainsFunc(p.Facts.Notes(), saysSo) {
		t.Error(`no pitfall of the sheet says which events "aren't ordered"`)
	}
}

// checkOnlyOrderChanges compares a variant that has a parent key with the one that it replaces. newKeys has the new key
// for each variant and former key.
func checkOnlyOrderChanges(t *testing.T, p *providers.Provider, s story, newKeys map[[2]string]string) {
	before, replaces := replaced(p, s.Variant)
	catalog := embedded(t)
	all := slices.Concat(s.Events, s.Unordered)
	ownKey := catalog.OwnKey(s.source(t, p, s.Variant))
	if ownKey == nil || !replaces {
		return
	}
	source, former := s.source(t, p, s.Variant), s.source(t, p, before.Name)
	object, _ := catalog.Objects(source)
	formerObject, _ := catalog.Objects(former)
	lookupValues, err := catalog.LookupKeys(source)
	if err != nil {
		t.Fatal(err)
	}
	formerEvents := play(t, former, all, 1)
	for i, e := range play(t, source, all, 1) {
		was := formerEvents[i]
		if !e.EventTime.Equal(was.EventTime) || e.MessageID != was.MessageID {
			t.Errorf("%s: the id and time are %s, %s, and were %s, %s",
				e.MessageType, e.MessageID, e.EventTime, was.MessageID, was.EventTime)
		}
		if got, want := object(e), formerObject(was); got != want {
			t.Errorf("%s: the object for latest_only is %q, and was %q", e.MessageType, got, want)
		}
		if got := ownKey(e); got != was.OrderingKey {
			t.Errorf("%s: the key for lateness is %q, and was %q", e.MessageType, got, was.OrderingKey)
		}
		if was.OrderingKey == "" {
			continue
		}
		at := [2]string{s.Variant, was.OrderingKey}
		newKeys[at] = cmp.Or(newKeys[at], e.OrderingKey)
		if newKeys[at] != e.OrderingKey {
			t.Errorf("%s: events that shared the key %q now have %q and %q",
				e.MessageType, was.OrderingKey, newKeys[at], e.OrderingKey)
		}
		// People search for the id in a key such as invoice/1001.
		isSeparator := func(r rune) bool { return r == '/' || r == ':' }
		ids := append(strings.FieldsFunc(was.OrderingKey, isSeparator), was.OrderingKey)
		findsIt := func(v inbox.LookupValue) bool { return slices.Contains(ids, v.Value) }
		if !slices.Contains(ids, e.OrderingKey) && !slices.ContainsFunc(lookupValues(e), findsIt) {
			t.Errorf("%s: a lookup of %q no longer finds it; suggest a lookup key", e.MessageType, was.OrderingKey)
		}
	}
}

// source returns a mock with the story's settings and the suggested lookup keys.
func (s story) source(t *testing.T, p *providers.Provider, variant string) *inbox.Source {
	source, err := mocksource.Shared(embedded(t), p.Name, variant)
	if err != nil {
		t.Fatal(err)
	}
	settings := map[string]any{}
	if source.Settings != nil {
		if err := json.Unmarshal(source.Settings, &settings); err != nil {
			t.Fatal(err)
		}
	}
	maps.Copy(settings, s.Settings)
	if source.Settings, err = json.Marshal(settings); err != nil {
		t.Fatal(err)
	}
	v, _ := p.Variant(variant)
	source.LookupKeys = v.LookupKeys
	return source
}

// play returns the messages that a source stores for the events of one customer.
func play(t *testing.T, source *inbox.Source, events []storyEvent, customer int) (messages []*inbox.Message) {
	v := configure(t, source)
	fill := strings.NewReplacer("$n", strconv.Itoa(customer)).Replace
	for i, e := range events {
		sample := e.Sample
		sample.Body, sample.Payload = fill(sample.Body), fill(sample.Payload)
		sample.Opened = withTokens(fill(sample.Opened))
		sample.Headers, sample.Query = mapValues(sample.Headers, fill), mapValues(sample.Query, fill)
		r, err := v.SignSample(sample, providers.Draft{
			Path: "/in/mock", URL: "https://mock.example/in/mock", Now: now.Add(time.Duration(i) * time.Second),
			MessageID: fmt.Sprint(customer*1000 + i), MessageType: e.Type,
		})
		if err != nil {
			t.Fatalf("%s: %v", e.Type, err)
		}
		items, err := v.Verify(r)
		if err != nil || len(items) != 1 || items[0].MessageType != e.Type {
			t.Fatalf("Verify = %+v, %v, want one message of the type %q", items, err, e.Type)
		}
		messages = append(messages, storedMessage(r, &items[0]))
	}
	return messages
}

// withTokens replaces each $jws(CLAIMS) by an unsigned token.
func withTokens(text string) string {
	return regexp.MustCompile(`\$jws\(.*?\)`).ReplaceAllStringFunc(text, func(call string) string {
		claims := call[len("$jws(") : len(call)-1]
		return "e30." + base64.RawURLEncoding.EncodeToString([]byte(claims)) + ".e30"
	})
}

func mapValues(texts map[string]string, change func(string) string) map[string]string {
	changed := map[string]string{}
	for name, text := range texts {
		changed[name] = change(text)
	}
	return changed
}

func storedMessage(r *providers.Request, item *providers.Item) *inbox.Message {
	m := &inbox.Message{
		MessageID: item.MessageID, MessageType: item.MessageType, OrderingKey: item.OrderingKey,
		EventTime: item.EventTime, Body: item.Body, ContentType: r.Header.Get("Content-Type"),
		Headers: inbox.NewHeaders(inbox.Notes{Query: r.RawQuery}, r.Header, func(string) bool { return true }),
	}
	if item.Derived {
		m.MessageID = "" // it may be random, or a hash of a body with a random signature
	}
	return m
}
