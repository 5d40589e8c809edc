package providers_test

import (
	"bytes"
	"encoding/base64"
	"reflect"
	"slices"
	"testing"

	"github.com/inboxd/inboxd/providers"
)

const mark = "\ufeff"

// A byte order mark doesn't change a document's values (RFC 8259, section 8.1), and is stored with the document.
func TestByteOrderMark(t *testing.T) {
	t.Parallel()
	for _, mk := range mocks(t) {
		if !slices.Contains([]byte("{[<"), mk.genuine.Body[0]) {
			continue
		}
		draft := providers.Draft{
			Path: "/in/x", URL: "https://hooks.example.com/in/x", Now: now, MessageID: "one", Body: mk.genuine.Body,
		}
		want, err := mk.v.Sign(draft)
		if err != nil {
			t.Fatalf("%s: %v", mk, err)
		}
		draft.Body = []byte(mark + string(mk.genuine.Body))
		marked, err := mk.v.Sign(draft)
		if err != nil {
			t.Errorf("%s: Sign = %v", mk, err)
			continue
		}
		plain, _ := mk.v.Verify(want)
		items, err := mk.v.Verify(marked)
		if err != nil || !reflect.DeepEqual(mk.facts(items), mk.facts(plain)) {
			t.Errorf("%s: Verify = %+v, %v, want %+v", mk, mk.facts(items), err, mk.facts(plain))
			continue
		}
		if len(items) == 1 && bytes.Equal(plain[0].Body, want.Body) && !bytes.Equal(items[0].Body, marked.Body) {
			t.Errorf("%s: the message's body is %.20q, want the mark, too", mk, items[0].Body)
		}
		if got, want := mk.v.Count(*marked), mk.v.Count(*want); got != want {
			t.Errorf("%s: Count = %d, want %d", mk, got, want)
		}
	}
}

// The same applies to an embedded document and to a form.
func TestByteOrderMarkInside(t *testing.T) {
	encoded := base64.StdEncoding.EncodeToString
	inXML := encoded([]byte(mark + `<?xml version="1.0"?><id>1</id>`))
	for _, tt := range []struct{ name, keys, body string }{
		{"json", `payload: {in: "json:p", encoding: base64}`, `{"p":"` + encoded([]byte(mark+`{"id":"1"}`)) + `"}`},
		{"xml", `payload: {in: "json:p", encoding: base64, format: xml}`, `{"p":"` + inXML + `"}`},
		{"a form", `payload: {in: "form:p"}`, mark + `p={"id":"1"}`},
	} {
		v, _ := own(t, "message_id: \"{payload:id}\"\n"+tt.keys)
		items, err := v.Verify(&providers.Request{Body: []byte(tt.body), Now: now})
		if err != nil || items[0].MessageID != "1" {
			t.Errorf("%s: Verify = %+v, %v, want the id 1", tt.name, items, err)
		}
	}
}

// If only a form's fields are signed, a leading byte order mark is refused: other parsers treat it as part of a name.
func TestByteOrderMarkBeforeSignedFields(t *testing.T) {
	for _, mk := range mocks(t) {
		if !slices.Contains([]string{"alipay", "braintree", "twilio form"}, mk.String()) {
			continue
		}
		r := *mk.genuine
		r.Body = []byte(mark + string(r.Body))
		if items, err := mk.v.Verify(&r); err == nil {
			t.Errorf("%s: Verify = %+v, want a refusal", mk, mk.facts(items))
		}
	}
}
