package providers

import (
	"encoding/binary"
	"strings"
	"testing"
	"testing/fstest"
	"time"
	"unicode/utf16"

	"github.com/inboxd/inboxd/internal/inbox"
)

// An invalid sheet is refused with all of its errors, each with file, line and key.
func TestLoadMistakes(t *testing.T) {
	const fine = "name: fine\nabout: x\nsignature: {scheme: none}\n"
	for _, tt := range []struct {
		name, sheet string
		want        []string
	}{
		{"unknown keys", "name: acme\nabout: x\nsignature:\n  scheme: hmac\n  algoritm: sha256\nmesage_id: x\n", []string{
			"acme.yaml:5: signature.algoritm: unknown key; the keys are algorithm, ", "acme.yaml:6: mesage_id: unknown key",
		}},
		{
			"an unknown key of a variant", "name: acme\nabout: x\nvariants:\n  v1:\n    signed: \"{body}\"\n    sighature: {}\n",
			[]string{
				"acme.yaml:6: variants.v1.sighature: unknown key",
			},
		},
		{"an unknown word", "name: acme\nabout: x\nsignature:\n  scheme: hmac\n  algorithm: md4\n", []string{
			"acme.yaml:5: signature.algorithm: must be one of md5, sha1, sha256, sha512",
		}},
		{
			"a place that isn't one", "name: acme\nabout: x\nsignature: {in: \"cookie:x\"}\nsigned: \"{fresh}{body}\"\n",
			[]string{
				"acme.yaml:3: signature.in: expected a place of one of these kinds: header, headers, query, form, json",
				"acme.yaml:4: signed: {fresh}: expected a place of one of these kinds",
			},
		},
		{"a template that isn't one", "name: acme\nabout: x\nsigned: \"{body\"\nmessage_id: \"json:id}\"\n", []string{
			"acme.yaml:3: signed: has a { without its }", "acme.yaml:4: message_id: has a } without its {",
		}},
		{"an id that all messages share", "name: acme\nabout: x\nmessage_id: [\"{json:id}\", \"webhook\"]\n", []string{
			"acme.yaml:3: message_id[1]: must contain a place",
		}},
		{"an id of parts without a separator", "name: acme\nabout: x\nmessage_id: \"{json:a}{json:b}\"\n", []string{
			"acme.yaml:3: message_id: needs a separator between two places",
		}},
		{"a condition without a text", "name: acme\nabout: x\nmessage_id:\n  - when: [{value: \"{json:a}\", present: " +
			"\"true\"}]\nmessage_type: {fields: [\"json:a\"]}\n", []string{
			"acme.yaml:4: message_id[0]: needs text or, in an id or a key, fields",
			"acme.yaml:5: message_type.fields: unknown key; the keys are text, when",
		}},
		{"an id of the method", "name: acme\nabout: x\nmessage_id: \"{method}\"\n", []string{
			"acme.yaml:3: message_id: {method}: expected a place of",
		}},
		{"a key twice", "name: acme\nabout: x\nabout: y\n", []string{"acme.yaml:3: about: is set twice"}},
		{"a key without a value", "name: acme\nabout:\n", []string{"acme.yaml:2: about: has no value"}},
		{"an unclear secret", "name: acme\nabout: x\nsecrets: {key: {begins: \"\", not: {id: \"(\"}}}\n", []string{
			"acme.yaml:3: secrets.key: needs about", "acme.yaml:3: secrets.key.begins: must not be empty",
			"acme.yaml:3: secrets.key.not.id: error parsing",
		}},
		{"a word processor's quotation marks", "name: acme\nabout: “x”\nsigned: “{body}”\n", []string{
			"acme.yaml:3: signed: begins with “",
		}},
		{"another file's name", "name: other\nabout: x\n", []string{"acme.yaml:1: name must match the file name"}},
		{
			"an alias", "name: acme\nabout: &a x\nsigned: *a\n",
			[]string{"acme.yaml:2: about: Anchor is not allowed in sheets"},
		},
		{
			"an unknown default", "name: acme\nabout: x\nvariants: {v1: {}}\ndefault: v2\n",
			[]string{"acme.yaml:1: default is not the name of a variant"},
		},
		{
			"no check under another name", "name: acme\nabout: x\nsignature: {scheme: none}\n",
			[]string{`variant "" verifies nothing`},
		},
		{"an answer that isn't a success", "name: acme\nabout: x\nanswer: {status: 302}\n", []string{
			"acme.yaml:3: answer.status: must be a status from 200 to 299",
		}},
		{"nothing", "", []string{"acme.yaml: expected exactly one YAML document"}},
		{"a list", "- a\n", []string{"acme.yaml:1: is a list; expected an object"}},
		{"not YAML", "a: [\n", []string{"acme.yaml:2: invalid YAML: "}},
		{"a comment without a space", "name: acme\nabout: \"x\"#y\n", []string{"acme.yaml:2: invalid YAML: found a comment"}},
		{"a control character", "name: acme\nabout: x\f\n\n", []string{"acme.yaml:2: invalid YAML: control characters"}},
		{"a colon without a space", "name: acme\nsignature: {scheme:hmac}\n", []string{
			"acme.yaml:2: signature: scheme:hmac has no value: put a space after the colon",
		}},
		{"a line separator", "name: acme\nmessage_id: 'a\u0085b'\n", []string{"acme.yaml:2: has the character U+0085"}},
		{"a tab in a template", "name: acme\nmessage_id: a\t{json:id}\n", []string{"acme.yaml:2: message_id: has a tab"}},
		{"two documents", "name: acme\n---\nabout: x\n", []string{"acme.yaml: expected exactly one YAML document"}},
		{"a tag", "name: acme\nabout: !!str x\n", []string{"acme.yaml:2: about: Tag is not allowed in sheets"}},
		{"an empty tag", "name: acme\nabout: ! x\n", []string{"acme.yaml:2: about: Tag is not allowed in sheets"}},
		{"an anchor at a key", "name: acme\n&a about: x\n", []string{"acme.yaml:2: Anchor is not allowed in sheets"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			_, err := load(fstest.MapFS{
				"sheets/acme.yaml": {Data: []byte(tt.sheet)},
				"sheets/none.yaml": {Data: []byte(strings.ReplaceAll(fine, "fine", "none"))},
			}, "sheets")
			if err == nil {
				t.Fatal("load accepted it")
			}
			for _, want := range tt.want {
				if !strings.Contains(err.Error(), want) {
					t.Errorf("load = %v\nwant %s", err, want)
				}
			}
		})
	}
}

// Windows editors write byte order marks and UTF-16, and web pages contain no-break spaces.
func TestSheetsAsTheyAreSaved(t *testing.T) {
	const sheet = "\ufeffname: none\r\nabout: x\r\nsignature:\u00a0{scheme: none}\r\nmessage_id: \"{json:id}\"\r\n"
	var wide []byte
	for _, unit := range utf16.Encode([]rune(sheet)) {
		wide = binary.LittleEndian.AppendUint16(wide, unit)
	}
	for _, text := range [][]byte{[]byte(sheet), wide} {
		if _, err := load(fstest.MapFS{"sheets/none.yaml": {Data: text}}, "sheets"); err != nil {
			t.Errorf("%.20q: load = %v", text, err)
		}
	}
}

// Every sheet has the facts that the list of providers shows.
func TestFacts(t *testing.T) {
	catalog, err := Embedded()
	if err != nil {
		t.Fatal(err)
	}
	for name, get := range catalog.sheets {
		s := get()
		if f := s.facts; f.Vendor == "" || f.Category == "" || f.Sure == "" {
			t.Errorf("%s: facts lacks vendor, category or sure", name)
		}
	}
}

// A provider retries after its timeout, regardless of the commit's result.
func TestDeadlines(t *testing.T) {
	catalog, err := Embedded()
	if err != nil {
		t.Fatal(err)
	}
	for name, get := range catalog.sheets {
		s := get()
		text, _, _ := strings.Cut(s.facts.Timeout, " ")
		waits, err := time.ParseDuration(text)
		if err != nil || waits > 15*time.Second {
			continue // no longer than a commit may take anyway
		}
		for variant, spec := range s.variants {
			if d := spec.answer.Deadline; d <= 0 || d >= waits {
				t.Errorf("%s %s: the vendor waits %s, and the answer's deadline is %s", name, variant, s.facts.Timeout, d)
			}
		}
	}
}

// A sheet only suggests a business key. A source has one only if its settings list the types.
func TestSuggestedBizKey(t *testing.T) {
	c, err := load(fstest.MapFS{"sheets/none.yaml": {Data: []byte(`name: none
about: x
signature: {scheme: none}
message_id: "{json:id}"
message_type: "{json:type}"
biz_key: {types: [paid], from: "{json:order}"}
`)}}, "sheets")
	if err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct{ name, settings, key, scope string }{
		{"not asked for", `{}`, "", ""},
		{"of other types", `{"biz_key": {"types": ["refunded"]}}`, "", ""},
		{"as the sheet suggests", `{"biz_key": {"types": ["p*"]}}`, "1001", ""},
		{
			"another one", `{"biz_key": {"types": ["paid"], "from": "{json:order}/{json:state}", "scope": "shops"}}`,
			"1001/full", "shops",
		},
	} {
		t.Run(tt.name, func(t *testing.T) {
			v, err := c.Configure(&inbox.Source{Provider: "none", Settings: []byte(tt.settings)})
			if err != nil {
				t.Fatal(err)
			}
			items, err := v.Verify(&Request{
				Method: "POST", Body: []byte(`{"id": "1", "type": "paid", "order": 1001, "state": "full"}`), Now: time.Now(),
			})
			if err != nil {
				t.Fatal(err)
			}
			if items[0].BizKey != tt.key || items[0].BizScope != tt.scope {
				t.Errorf("the key is %q in the scope %q, want %q in %q", items[0].BizKey, items[0].BizScope, tt.key, tt.scope)
			}
		})
	}
}

// A sheet can have different templates for items and for a whole request. The source's settings apply to both.
func TestItemKeys(t *testing.T) {
	c, err := load(fstest.MapFS{"sheets/none.yaml": {Data: []byte(`name: none
about: x
signature: {scheme: none}
message_id: "body:{sha256:body}"
message_type: batch
items: {in: "json:parcels", ordering_key: "{json:number}", biz_key: {from: "{json:number}/{json:state}"}}
`)}}, "sheets")
	if err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct{ name, settings, order, key string }{
		{"as the sheet says", `{"items": {"split": true}, "biz_key": {"types": ["*"]}}`, "1001", "1001/full"},
		{"as the source says", `{"items": {"split": true}, "ordering_key": "{json:state}", "biz_key": {"types": ["*"], ` +
			`"from": "{json:state}"}}`, "full", "full"},
		{"of the request as a whole", `{"ordering_key": "{json:shop}"}`, "7", ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			v, err := c.Configure(&inbox.Source{Provider: "none", Settings: []byte(tt.settings)})
			if err != nil {
				t.Fatal(err)
			}
			items, err := v.Verify(&Request{
				Method: "POST", Body: []byte(`{"shop": 7, "parcels": [{"number": 1001, "state": "full"}]}`), Now: time.Now(),
			})
			if err != nil {
				t.Fatal(err)
			}
			if items[0].OrderingKey != tt.order || items[0].BizKey != tt.key {
				t.Errorf("the keys are %q and %q, want %q and %q", items[0].OrderingKey, items[0].BizKey, tt.order, tt.key)
			}
		})
	}
}
