package providers_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// An element of a type that the vendor never signs doesn't cause the signed elements to be refused. No other element
// can pose as that type.
func TestNeverSigned(t *testing.T) {
	folder := t.TempDir()
	if err := os.WriteFile(filepath.Join(folder, "own.yaml"), []byte(`name: own
about: A test.
signature:
  {scheme: hmac, algorithm: sha256, key: utf8, in: "json:sign", encoding: hex, each: "json:all",
  unsigned: [{value: "{json:type}", matches: "REPORT_[A-Z]+"}]}
signed: "{json:type}:{json:id}"
secrets: {secret: a text}
items: {in: "json:all", split: true}
message_id: "{json:type}:{json:id}"
message_type: "{json:type}"
ordering_key: "{json:id}"
`), 0o600); err != nil {
		t.Fatal(err)
	}
	catalog, err := providers.Load(folder)
	if err != nil {
		t.Fatal(err)
	}
	paid := `{"type":"PAID","id":"1","sign":"` + hexMAC("secret", "PAID:1") + `"}`
	const report = `{"type":"REPORT_AVAILABLE","id":"1"}`
	for _, tt := range []struct {
		name, elements string
		secrets        []int // of the messages
		want           providers.Reason
	}{
		{"a report beside a payment", report + "," + paid, []int{-1, 0}, ""},
		{"a payment beside a report", paid + "," + report, []int{0, -1}, ""},
		{"a report alone", report, []int{-1}, ""},
		{"a payment that isn't signed", paid + `,{"type":"PAID","id":"2"}`, nil, providers.NoSignature},
		{"another's signature", report + "," + strings.Replace(paid, `"1"`, `"2"`, 1), nil, providers.SignatureMismatch},
		{"two types", `{"type":"REPORT_AVAILABLE","type":"PAID","id":"2"}`, nil, providers.NoSignature},
		{"a list of types", `{"type":["REPORT_AVAILABLE"],"id":"2"}`, nil, providers.NoSignature},
		{"a type that only contains it", `{"type":"PAID REPORT_AVAILABLE","id":"2"}`, nil, providers.NoSignature},
		{"no type", `{"id":"2"}`, nil, providers.NoSignature},
	} {
		for _, split := range []string{"true", "false"} {
			source := &inbox.Source{Provider: "own", Secrets: []inbox.Secret{"secret"}}
			if split == "false" {
				source.Settings = []byte(`{"items": {"split": false}, "ordering_key": "{json:all[0].id}"}`)
			}
			v, err := catalog.Configure(source)
			if err != nil {
				t.Fatal(err)
			}
			body := `{"type":"all","id":"all","all":[` + tt.elements + `]}`
			items, err := v.Verify(&providers.Request{Body: []byte(body), Now: now})
			if reasonOf(err) != tt.want {
				t.Errorf("%s: Verify = %v, want %q", tt.name, err, tt.want)
				continue
			}
			for i, item := range items {
				want := -1 // a message with a report in it isn't verified as a whole
				if split == "true" {
					want = tt.secrets[i]
				}
				if item.Secret != want || (item.OrderingKey == "") != (want < 0) {
					t.Errorf("%s: message %d is %+v, want it verified by %d", tt.name, i, item, want)
				}
			}
		}
	}
}
