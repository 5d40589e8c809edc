package providers_test

import (
	"bytes"
	"fmt"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// TestKeysUseTheScanOfVerification breaks the body after verification, so that a second scan finds nothing.
func TestKeysUseTheScanOfVerification(t *testing.T) {
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	source := &inbox.Source{
		Provider: "stripe", Secrets: []inbox.Secret{"whsec_test"}, TenantKey: "{json:account}",
		LookupKeys: []string{"{lower:json:data.to}", "{json:data.lines[1]}", "{json:data.twice}", "{json:absent}"},
	}
	verifier, err := catalog.Configure(source)
	if err != nil {
		t.Fatal(err)
	}
	request, err := verifier.Sign(providers.Draft{Now: time.Now(), Body: []byte(`{"id": "evt_1", "type": "paid",
		"account": "acct_1", "data": {"to": "A@B", "lines": [6, 7], "twice": 1, "twice": 2, "other": 3}}`)})
	if err != nil {
		t.Fatal(err)
	}
	items, err := verifier.Verify(request)
	if err != nil {
		t.Fatal(err)
	}
	body := items[0].Body
	body[len(body)-1] = '!'
	for _, test := range []struct {
		name string
		keys []string
		body []byte
		want string
	}{
		{"lookup keys", source.LookupKeys, body, "[a@b 7]"},
		{"the tenant", []string{source.TenantKey}, body, "[acct_1]"},
		{"the keys have changed", []string{"{json:data.to}", "{json:data.other}"}, body, "[]"},
		{"another body", source.LookupKeys, bytes.Clone(body), "[]"},
	} {
		read, err := catalog.LookupKeys(&inbox.Source{Provider: "stripe", LookupKeys: test.keys})
		var values []string
		for _, v := range read(&inbox.Message{Body: test.body, Scan: items[0].Scan}) {
			values = append(values, v.Value)
		}
		if got := fmt.Sprint(values); err != nil || got != test.want {
			t.Errorf("%s: the values are %s, %v; want %s", test.name, got, err, test.want)
		}
	}
}
