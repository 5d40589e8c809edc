package providers_test

import (
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// own returns a Verifier of a sheet with these keys, which verifies nothing.
func own(t *testing.T, keys string) (*providers.Verifier, *providers.Provider) {
	t.Helper()
	folder := t.TempDir()
	sheet := `name: own
about: A test.
variants:
  open: {signature: {scheme: none}}
  usual: {signature: {scheme: token, in: "header:X-Token"}}
` + keys
	if err := os.WriteFile(filepath.Join(folder, "own.yaml"), []byte(sheet), 0o600); err != nil {
		t.Fatal(err)
	}
	catalog, err := providers.Load(folder)
	if err != nil {
		t.Fatal(err)
	}
	v, err := catalog.Configure(&inbox.Source{Provider: "own", Variant: "open"})
	if err != nil {
		t.Fatal(err)
	}
	p, _ := catalog.Provider("own")
	return v, p
}

func TestOwnMessage(t *testing.T) {
	for _, tt := range []struct {
		name, keys, body, shown string
		want                    bool
	}{
		{"not said", "", `{"id": "1"}`, "", false},
		{"always", "duplicate: {own_message: true}", `{"id": "1"}`, "is a separate message", true},
		{"never", "duplicate: {own_message: false}", `{"id": "1"}`, "", false},
		{
			"of a certain id", "duplicate: {own_message: [{value: \"{json:id}\", equals: evt_00}]}", `{"id": "evt_00"}`,
			"is a separate message if {json:id} is evt_00", true,
		},
		{
			"of another id", "duplicate: {own_message: [{value: \"{json:id}\", equals: evt_00}]}", `{"id": "evt_01"}`,
			"is a separate message if {json:id} is evt_00", false,
		},
		{
			"of elements",
			"duplicate: {own_message: true}\nitems: {in: \"json:all\", split: true, duplicate: {own_message: false}}",
			`{"all": [{"id": "1"}]}`, "", false,
		},
	} {
		t.Run(tt.name, func(t *testing.T) {
			v, p := own(t, "message_id: \"{json:id}\"\n"+tt.keys)
			items, err := v.Verify(&providers.Request{Body: []byte(tt.body), Now: now})
			if err != nil || items[0].OwnMessage != tt.want || items[0].Compared != nil {
				t.Errorf("Verify = %+v, %v, want OwnMessage %v", items, err, tt.want)
			}
			if got := p.Variants[0].Duplicate; got != tt.shown {
				t.Errorf("Duplicate = %q, want %q", got, tt.shown)
			}
		})
	}
}

// Bodies that differ only in the ignored places are equal.
func TestCompared(t *testing.T) {
	v, p := own(t, `message_id: "{json:id}"
duplicate: {without: ["json:pending", "json:result.at", 'json:a"\\b', "json:list[0].n"]}`)
	if want := `is compared without pending, result.at, a"\\b, list[0].n`; p.Variants[0].Duplicate != want {
		t.Errorf("Duplicate = %q, want %q", p.Variants[0].Duplicate, want)
	}
	items, err := v.Verify(&providers.Request{Body: []byte(`{"id":"1"}`), Now: now})
	if err != nil {
		t.Fatal(err)
	}
	compared := func(body string) string {
		before := body + " "
		bytes := []byte(before)[:len(body)]
		got := string(items[0].Compared(bytes))
		if string(bytes[:cap(bytes)][:len(before)]) != before {
			t.Errorf("Compared has changed %q", body)
		}
		return got
	}
	const plain = `{"id":"1","result":{"x":1},"list":[{}]}`
	for _, body := range []string{
		plain,
		`{"id":"1","pending":["https://a.example"],"result":{"x":1},"list":[{}]}`,
		`{ "pending" : [] , "id":"1","result":{"x":1},"list":[{}]}`,
		`{"id":"1","result":{"at":"2026","x":1},"list":[{}]}`,
		`{"id":"1","result":{"x":1, "at" : 17 },"list":[{}]}`,
		`{"id":"1","result":{"x":1},"list":[{"n":null}],"pending":"\"}"}`,
		`{"id":"1","a\"\\b":"","result":{"x":1},"list":[{}]}`,
		`{"id":"1","\u0061\"\u005cb":"","result":{"x":1},"list":[{}]}`,
	} {
		if got := compared(body); got != plain {
			t.Errorf("Compared(%s) = %s, want %s", body, got, plain)
		}
	}
	for _, body := range []string{
		`{"id":"2","result":{"x":1},"list":[{}]}`,
		`{"id":"1","result":{"x":1},"list":[{}],"pending":1,"pending":2}`, // ambiguous
		`{"id":"1","pending":1`, ``, `pending`,
	} {
		if got := compared(body); got != body {
			t.Errorf("Compared(%s) = %s, want all of it", body, got)
		}
	}
}

// The same for forms.
func TestComparedForm(t *testing.T) {
	v, _ := own(t, "message_id: \"{form:id}\"\nduplicate: {without: [\"form:the sum\"]}")
	header := http.Header{"Content-Type": {"application/x-www-form-urlencoded"}}
	items, err := v.Verify(&providers.Request{Header: header, Body: []byte("id=1"), Now: now})
	if err != nil {
		t.Fatal(err)
	}
	for body, want := range map[string]string{
		"id=1&a=2":                     "id=1&a=2",
		"id=1&the+sum=x%3D&a=2":        "id=1&a=2",
		"the%20sum&id=1&a=2":           "id=1&a=2",
		"id=1&the+sum=1&the+sum=2&a=2": "id=1&the+sum=1&the+sum=2&a=2", // ambiguous
		"id=1&the+%zz=1":               "id=1&the+%zz=1",
		"":                             "",
	} {
		bytes := []byte(body)
		if got := string(items[0].Compared(bytes)); got != want || string(bytes) != body {
			t.Errorf("Compared(%s) = %s, want %s", body, got, want)
		}
	}
}

func TestAlipayResend(t *testing.T) {
	const first = "notify_time=09%3A00&notify_id=1&sign=a&total_amount=42"
	for _, variant := range []string{"original", "by-resource"} {
		source, _ := embedded(t).Mock("alipay", variant)
		v, err := embedded(t).Configure(source)
		if err != nil {
			t.Fatal(err)
		}
		for body, want := range map[string]bool{
			"notify_time=09%3A04&notify_id=1&sign=b&total_amount=42": true,
			"notify_time=09%3A04&notify_id=1&sign=b&total_amount=43": false,
		} {
			if m := (inbox.Message{Body: []byte(body), Compared: v.Compared(false)}); m.SameAs([]byte(first)) != want {
				t.Errorf("%s: SameAs(%s) = %v, want %v", variant, body, !want, want)
			}
		}
	}
}
