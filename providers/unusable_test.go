package providers_test

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// Two requests that differ in the id's place are two messages, even if the value is unusable.
func TestUnclear(t *testing.T) {
	form := http.Header{"Content-Type": {"application/x-www-form-urlencoded"}}
	in := func(before, document string) string {
		return before + base64.StdEncoding.EncodeToString([]byte(document))
	}
	settings := func(payload string) string {
		return `"payload": {"in": "json:p", "encoding": "base64", "format": "` + payload + `"}, `
	}
	long := strings.Repeat("x", 512)
	fields := `"message_id": {"fields": ["json:t", "json:a?"]}`
	choice := `"message_id": ["{json:a}", "{json:t}"]`
	type request = providers.Request
	body := func(text string) request { return request{Body: []byte(text)} }
	for _, tt := range []struct {
		name, settings string
		first, second  request
	}{
		{"a list", fields, body(`{"t":"1","a":["x"]}`), body(`{"t":"1","a":["y"]}`)},
		{"an object", fields, body(`{"t":"1","a":{"x":1}}`), body(`{"t":"1","a":{"x":2}}`)},
		{"an object, or nothing", fields, body(`{"t":"1","a":{"x":1}}`), body(`{"t":"1"}`)},
		{"an object, or its text", fields, body(`{"t":"1","a":{"x":1}}`), body(`{"t":"1","a":"{\"x\":1}"}`)},
		{"a name twice", fields, body(`{"t":"1","a":"x","a":"y"}`), body(`{"t":"1","a":"x","a":"z"}`)},
		{"half a surrogate pair", fields, body(`{"t":"1","a":"\ud83d"}`), body(`{"t":"1","a":"\ud83e"}`)},
		{"bytes that aren't UTF-8", fields, body("{\"t\":\"1\",\"a\":\"\xfc\"}"), body("{\"t\":\"1\",\"a\":\"\xf6\"}")},
		{"lines", fields, body(`{"t":"1","a":"x\ny"}`), body(`{"t":"1","a":"x\nz"}`)},
		{
			"a list where an object is expected", `"message_id": {"fields": ["json:t", "json:a.id?"]}`,
			body(`{"t":"1","a":[{"id":1}]}`), body(`{"t":"1","a":[{"id":2}]}`),
		},
		{
			"an id where its object is expected", `"message_id": {"fields": ["json:t", "json:a.id?"]}`,
			body(`{"t":"1","a":"x"}`), body(`{"t":"1","a":"y"}`),
		},
		{
			"an object where its list is expected", `"message_id": {"fields": ["json:t", "json:a[0].id?"]}`,
			body(`{"t":"1","a":{"id":1}}`), body(`{"t":"1","a":{"id":2}}`),
		},
		{
			"a list where the body's object is expected", `"message_id": {"fields": ["header:X-Id", "json:a?"]}`,
			body(`[{"a":1}]`), body(`[{"a":2}]`),
		},
		{"JSON that ends early", `"message_id": {"fields": ["header:X-Id", "json:a?"]}`, body(`{"a":"x"`), body(`{"a":"y"`)},
		{"a list, before another choice", choice, body(`{"t":"1","a":["x"]}`), body(`{"t":"1","a":["y"]}`)},
		{"a boolean, before another choice", choice, body(`{"t":"1","a":true}`), body(`{"t":"1","a":false}`)},
		{"a name twice, before another choice", choice, body(`{"t":"1","a":1,"a":2}`), body(`{"t":"1","a":1,"a":3}`)},
		{"a text that is too long", choice, body(`{"t":"1","a":"` + long + `x"}`), body(`{"t":"1","a":"` + long + `y"}`)},
		{"a text with NUL", choice, body(`{"t":"1","a":"x\u0000"}`), body(`{"t":"1","a":"y\u0000"}`)},
		{
			"the separator inside", `"message_id": ["{json:a}:{json:b}", "{json:t}"]`,
			body(`{"t":"1","a":"x:y","b":1}`), body(`{"t":"1","a":"x:z","b":1}`),
		},
		{
			"two choices", `"message_id": ["{json:a}", "{json:b}", "{json:t}"]`,
			body(`{"t":"1","a":["x"],"b":["x"]}`), body(`{"t":"1","a":["x"],"b":["y"]}`),
		},
		{
			"a condition", `"message_id": [{"text": "{json:a}", "when": [{"value": "{json:k}", "equals": "x"}]}, "{json:t}"]`,
			body(`{"t":"1","a":1,"k":"x","k":"x"}`), body(`{"t":"1","a":2,"k":"x","k":"x"}`),
		},
		{
			"what tells apart", `"message_id": [{"text": "{json:t}", "apart": "{json:a}"}, "{json:t}"]`,
			body(`{"t":"1","a":["x"]}`), body(`{"t":"1","a":["y"]}`),
		},
		{
			"a header twice", `"message_id": {"fields": ["json:t", "header:X-A?"]}`,
			request{Body: []byte(`{"t":"1"}`), Header: http.Header{"X-A": {"x", "y"}}},
			request{Body: []byte(`{"t":"1"}`), Header: http.Header{"X-A": {"x", "z"}}},
		},
		{
			"a header twice, before the body's hash", `"message_id": ["{header:X-A}", "{sha256:body}"]`,
			request{Body: []byte(`{}`), Header: http.Header{"X-A": {"x", "y"}}},
			request{Body: []byte(`{}`), Header: http.Header{"X-A": {"x", "z"}}},
		},
		{
			"a header in Latin-1", `"message_id": ["{header:X-A}", "{json:t}"]`,
			request{Body: []byte(`{"t":"1"}`), Header: http.Header{"X-A": {"\xfc"}}},
			request{Body: []byte(`{"t":"1"}`), Header: http.Header{"X-A": {"\xf6"}}},
		},
		{
			"a parameter twice", `"message_id": {"fields": ["json:t", "query:a?"]}`,
			request{Body: []byte(`{"t":"1"}`), RawQuery: "a=1&a=2"},
			request{Body: []byte(`{"t":"1"}`), RawQuery: "a=1&a=3"},
		},
		{
			"a parameter that is badly escaped", `"message_id": {"fields": ["json:t", "query:a?"]}`,
			request{Body: []byte(`{"t":"1"}`), RawQuery: "a=1%zz"},
			request{Body: []byte(`{"t":"1"}`), RawQuery: "a=2%zz"},
		},
		{
			"a field twice", `"message_id": {"fields": ["form:t", "form:a?"]}`,
			request{Body: []byte(`t=1&a=x&a=y`), Header: form},
			request{Body: []byte(`t=1&a=x&a=z`), Header: form},
		},
		{
			"a form that is badly escaped", `"message_id": {"fields": ["header:X-Id", "form:a?"]}`,
			request{Body: []byte(`a=x%zz`), Header: form},
			request{Body: []byte(`a=y%zz`), Header: form},
		},
		{
			"an element twice", settings("xml") + `"message_id": {"fields": ["json:t", "payload:r.a?"]}`,
			body(`{"t":"1","p":"` + in("", `<r><a>x</a><a>y</a></r>`) + `"}`),
			body(`{"t":"1","p":"` + in("", `<r><a>x</a><a>z</a></r>`) + `"}`),
		},
		{
			"an element with elements", settings("xml") + `"message_id": {"fields": ["json:t", "payload:r.a?"]}`,
			body(`{"t":"1","p":"` + in("", `<r><a><b>x</b></a></r>`) + `"}`),
			body(`{"t":"1","p":"` + in("", `<r><a><b>y</b></a></r>`) + `"}`),
		},
		{
			"XML that ends early", settings("xml") + `"message_id": {"fields": ["json:t", "payload:r.a?"]}`,
			body(`{"t":"1","p":"` + in("", `<r><a>x</a>`) + `"}`),
			body(`{"t":"1","p":"` + in("", `<r><a>y</a>`) + `"}`),
		},
		{
			"a list in the payload", settings("json") + `"message_id": {"fields": ["json:t", "payload:a?"]}`,
			body(`{"t":"1","p":"` + in("", `{"a":["x"]}`) + `"}`),
			body(`{"t":"1","p":"` + in("", `{"a":["y"]}`) + `"}`),
		},
		{
			"a payload that isn't base64", settings("json") + `"message_id": {"fields": ["json:t", "payload:a?"]}`,
			body(`{"t":"1","p":"` + in("!", `{"a":"x"}`) + `"}`),
			body(`{"t":"1","p":"` + in("!", `{"a":"y"}`) + `"}`),
		},
		{
			"a payload twice", settings("json") + `"message_id": {"fields": ["json:t", "payload:a?"]}`,
			body(`{"t":"1","p":"` + in("", `{"a":"x"}`) + `","p":1}`), body(`{"t":"1","p":"` + in("", `{"a":"y"}`) + `","p":1}`),
		},
	} {
		t.Run(tt.name, func(t *testing.T) {
			v := unverified(t, tt.settings)
			var ids []string
			for _, r := range []request{tt.first, tt.second, tt.first} {
				r.Header = r.Header.Clone()
				if r.Header == nil {
					r.Header = http.Header{}
				}
				r.Header.Set("X-Id", "1")
				r.Now = now
				items, err := v.Verify(&r)
				if err != nil {
					t.Fatalf("Verify = %v", err)
				}
				ids = append(ids, items[0].MessageID)
			}
			if ids[0] == ids[1] || ids[0] != ids[2] {
				t.Errorf("the ids are %q, want the first again as the third alone", ids)
			}
		})
	}
}

// unverified returns a Verifier of a sheet that verifies nothing, with these keys as JSON members.
func unverified(t *testing.T, keys string) *providers.Verifier {
	t.Helper()
	var members map[string]json.RawMessage
	if err := json.Unmarshal([]byte("{"+keys+"}"), &members); err != nil {
		t.Fatal(err)
	}
	sheet := ""
	for name, value := range members {
		sheet += fmt.Sprintf("%s: %s\n", name, value)
	}
	v, _ := own(t, sheet)
	return v
}

// An unusable key doesn't fall back to another place, whose value unrelated messages may share.
func TestUnclearKeys(t *testing.T) {
	v := configure(t, &inbox.Source{Provider: "none", Settings: []byte(`{
		"message_type": "x", "ordering_key": ["{json:a}", "{json:t}"],
		"biz_key": {"types": ["*"], "from": ["{json:t}/{json:a}", "{json:t}"]}
	}`)})
	for body, want := range map[string][2]string{
		`{"t":"1","a":"x"}`:     {"x", "1/x"},
		`{"t":"1"}`:             {"1", "1"},
		`{"t":"1","a":null}`:    {"1", "1"},
		`{"t":"1","a":" "}`:     {"1", "1"},
		`{"t":"1","a":{}}`:      {"1", "1"},
		`{"t":"1","a":["x"]}`:   {"", ""},
		`{"t":"1","a":1,"a":2}`: {"", ""},
		`{"t":"1/2"}`:           {"1/2", "1/2"},
	} {
		items, err := v.Verify(&providers.Request{Body: []byte(body), Now: now})
		if err != nil || [2]string{items[0].OrderingKey, items[0].BizKey} != want {
			t.Errorf("%.60s: Verify = %+v, %v, want the keys %q", body, items, err, want)
		}
	}
}

// Two bodies that differ in a member of the id get different ids, unless the member's value is equal or empty in both.
func FuzzStrangers(f *testing.F) {
	values := []string{
		`"x"`, `"y"`, `1`, `1.0`, `"1"`, `true`, `false`, `null`, `""`, `" "`,
		`{}`, `{"x":1}`, `{"x":2}`, `["x"]`, `["x" ]`, `[]`,
		`"\ud83d"`, `"\ud83e"`, `"x\ny"`, `"x\nz"`, `"\u0000"`, `"\u0000\u0000"`, "\"\xff\"", "\"\xfe\"",
		`1,"a":2`, `1,"a":3`, `"x:y"`, `"x:z"`,
	}
	for _, x := range values {
		for _, y := range values {
			f.Add(x, y)
		}
	}
	var verifiers []*providers.Verifier
	for _, id := range []string{
		`{"fields": ["json:t", "json:a?"]}`, `{"fields": ["json:t", "json:a?", "json:b?"]}`, `["{json:a}", "{json:t}"]`,
		`["{json:a}:{json:t}", "{json:t}"]`,
		`[{"fields": ["json:a", "json:t"]}, "{json:t}"]`, `["{json:a}", "{sha256:body}"]`,
	} {
		source := &inbox.Source{Provider: "none", Settings: []byte(`{"message_id": ` + id + `}`)}
		verifiers = append(verifiers, configure(f, source))
	}
	// hides reports whether a value brings a second t, without which there is no id.
	hides := func(body string) bool {
		document, _ := providers.ReadJSON([]byte(body))
		object, _ := document.(map[string]any)
		return object["t"] != any("another choice")
	}
	// says returns the member's value, and whether it is a text.
	says := func(body string) (any, bool) {
		document, _ := providers.ReadJSON([]byte(body))
		object, _ := document.(map[string]any)
		switch value := object["a"].(type) {
		case string:
			return value, strings.TrimSpace(value) != ""
		case providers.Number:
			return string(value), true
		case bool:
			return fmt.Sprint(value), true
		case map[string]any:
			return nil, len(value) > 0
		case []any:
			return nil, len(value) > 0
		case nil:
			return nil, false
		}
		return nil, true
	}
	f.Fuzz(func(t *testing.T, x, y string) {
		bodies := []string{`{"t":"another choice","a":` + x + `}`, `{"t":"another choice","a":` + y + `}`}
		first, some := says(bodies[0])
		second, too := says(bodies[1])
		valid := json.Valid([]byte(bodies[0])) && json.Valid([]byte(bodies[1]))
		if !valid || hides(bodies[0]) || hides(bodies[1]) || x == y || (!some && !too) || (first == second && first != nil) {
			return
		}
		for i, v := range verifiers {
			var ids []string
			for _, body := range bodies {
				items, err := v.Verify(&providers.Request{Body: []byte(body), Now: now})
				if err != nil {
					t.Fatalf("%d: %s: Verify = %v", i, body, err)
				}
				ids = append(ids, items[0].MessageID)
			}
			if ids[0] == ids[1] {
				t.Errorf("%d: %s and %s have the id %s", i, bodies[0], bodies[1], ids[0])
			}
		}
	})
}

// An unusable value in an optional signed part doesn't count as missing, because its content is unsigned.
func TestUnclearIsNotSigned(t *testing.T) {
	for _, tt := range []struct{ provider, variant, signed, forged string }{
		{
			"adyen", "standard", `"pspReference": "`,
			`"originalReference": ["other"], "pspReference": "`,
		},
		{
			"adyen", "standard", `"pspReference": "`,
			`"originalReference": "other", "originalReference": null, "pspReference": "`,
		},
		{"payu", "india", "&txnid=", "&udf1=other&udf1=another&txnid="},
	} {
		source, err := embedded(t).Mock(tt.provider, tt.variant)
		if err != nil {
			t.Fatal(err)
		}
		v := configure(t, source)
		r, err := v.Sign(providers.Draft{Now: now})
		if err != nil {
			t.Fatal(err)
		}
		body := string(r.Body)
		if tt.provider == "payu" {
			body = strings.Replace(body, "&udf1=", "", 1)
		}
		r.Body = []byte(body)
		if _, err := v.Verify(r); err != nil {
			t.Fatalf("%s: Verify = %v", tt.provider, err)
		}
		r.Body = []byte(strings.Replace(body, tt.signed, tt.forged, 1))
		if items, err := v.Verify(r); err == nil {
			t.Errorf("%s: Verify took %s as %q", tt.provider, tt.forged, items[0].MessageID)
		}
	}
}
