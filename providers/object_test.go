package providers_test

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

func TestObjects(t *testing.T) {
	const (
		comment = `{"repository":{"id":1},"issue":{"id":2},"comment":{"id":3}}`
		byIssue = `{"ordering_key":"{json:issue.id}"}`
		invoice = `{"tenantId":"t","resourceId":"r"}`
	)
	for _, tt := range []struct {
		name, provider, settings, messageType, key, body, want string
		named                                                  bool
	}{
		{"by type", "github", "", "issue_comment", "1", comment, "3", true},
		{"no fallback to the parent", "github", "", "pull_request", "1", comment, "", true},
		{"unknown type", "github", "", "issues_moved", "1", comment, "", false},
		{"no ordering key", "github", "", "issues", "", comment, "", true},
		{"chosen key", "github", byIssue, "push", "2", comment, "2", true},
		{"stored before the choice", "github", byIssue, "push", "1", `{"repository":{"id":1}}`, "", true},
		{"key turned off", "github", `{"ordering_key":[]}`, "issues", "1", comment, "", false},
		{"generic sheet", "none", byIssue, "any", "k", "", "k", true},
		{"generic sheet without a key", "none", "", "any", "", "", "", false},
		{"queue", inbox.ProviderQueue, "", "any", "k", "", "k", true},
		{"outbox", inbox.ProviderOutbox, "", "any", "k", "", "k", true},
		{"sheet is gone", "gone", "", "any", "k", "", "", false},
		{"excluded type", "stripe", "", "charge.refunded", "c", `{"data":{"object":{"id":"c"}}}`, "", false},
		{"tenant", "stripe", "", "plan.updated", "p", `{"account":"a","data":{"object":{"id":"p"}}}`, `"a"/p`, true},
		{"tenant in a header", "woocommerce", "", "order.updated", "order/57", `{"id":57}`, `"north"/order/57`, true},
		{"item", "xero", `{"items":{"split":true}}`, "INVOICE", "t/r", invoice, "t/r", true},
		{"whole batch", "xero", "", "INVOICE", "t", `{"events":[` + invoice + `]}`, "", false},
	} {
		header := http.Header{"X-Wc-Webhook-Source": {"north"}, "X-Wc-Webhook-Resource": {"order"}}
		read, names := embedded(t).Objects(&inbox.Source{Provider: tt.provider, Settings: []byte(tt.settings)})
		got := read(&inbox.Message{
			MessageType: tt.messageType, OrderingKey: tt.key, Body: []byte(tt.body),
			Headers: inbox.NewHeaders(inbox.Notes{}, header, func(string) bool { return true }),
		})
		if got != tt.want || names(tt.messageType) != tt.named {
			t.Errorf("%s: Objects = %q, %t, want %q, %t", tt.name, got, names(tt.messageType), tt.want, tt.named)
		}
	}
}

func TestObjectsOfOwnSheet(t *testing.T) {
	const sheet = `
name: github
about: A sheet that replaces a built-in one.
secrets: {token: the token}
signature: {scheme: token, in: "header:Token"}
message_id: "{json:id}"
ordering_key: "{json:receipt}"
`
	const invalid = "needs types and from"
	for rules, want := range map[string]string{
		``: "r", `object: []`: "", `object: {types: ["*"], from: "{json:line}"}`: "7",
		`object: {types: ["*"]}`: invalid, `object: {from: ordering_key}`: invalid,
	} {
		folder := t.TempDir()
		if err := os.WriteFile(filepath.Join(folder, "github.yaml"), []byte(sheet+rules), 0o600); err != nil {
			t.Fatal(err)
		}
		catalog, err := providers.Load(folder)
		if err != nil {
			if want != invalid || !strings.Contains(err.Error(), invalid) {
				t.Errorf("%s: Load = %v, want %q", rules, err, want)
			}
			continue
		}
		read, _ := catalog.Objects(&inbox.Source{Provider: "github"})
		if got := read(&inbox.Message{OrderingKey: "r", Body: []byte(`{"receipt":"r","line":7}`)}); got != want {
			t.Errorf("%s: the object is %q, want %q", rules, got, want)
		}
	}
}

func TestLanesPerTenant(t *testing.T) {
	for _, tt := range []struct {
		provider, tenantKey string
		want                bool
	}{
		{"woocommerce", "{header:X-WC-Webhook-Source}", true},
		{"woocommerce", "{header:x-wc-webhook-source}", true},
		{"woocommerce", "{json:customer_id}", false},
		{"woocommerce", "", false},
		{"stripe", "{json:account}", false},
		{"shopify", "{header:X-Shopify-Shop-Domain}", false},
	} {
		if got := embedded(t).LanesPerTenant(&inbox.Source{Provider: tt.provider, TenantKey: tt.tenantKey}); got != tt.want {
			t.Errorf("%+v: LanesPerTenant = %t", tt, got)
		}
	}
}

func TestLanesPerTenantWithoutSuggestedKey(t *testing.T) {
	const sheet = `{name: tills, about: A test., signature: {scheme: token, in: "header:X-Token"},
  message_id: "{json:id}", ordering_key: "{json:receipt}", per_tenant: ["json:receipt"]}`
	folder := t.TempDir()
	if err := os.WriteFile(filepath.Join(folder, "tills.yaml"), []byte(sheet), 0o600); err != nil {
		t.Fatal(err)
	}
	catalog, err := providers.Load(folder)
	if err != nil {
		t.Fatal(err)
	}
	for key, want := range map[string]bool{"{json:till}": true, "": false} {
		if got := catalog.LanesPerTenant(&inbox.Source{Provider: "tills", TenantKey: key}); got != want {
			t.Errorf("LanesPerTenant with %q = %t", key, got)
		}
	}
}

func TestPerTenant(t *testing.T) {
	for _, tt := range []struct {
		provider, tenantKey, settings string
		ordering, biz                 bool
	}{
		{"woocommerce", "{query:shop}", "", true, true},
		{"woocommerce", "", `{"ordering_key":"{json:billing.email}"}`, false, true},
		{"woocommerce", "", `{"ordering_key":"{header:X-WC-Webhook-Source} {json:id}"}`, false, true},
		{"woocommerce", "", `{"biz_key":{"from":"{json:transaction_id}"}}`, true, false},
		{"shopify", "", "", false, false},
		{"shopify", "", `{"ordering_key":"{lower:json:name}","biz_key":{"from":{"fields":["json:number"]}}}`, true, true},
		{"hubspot", "", `{"items":{"split":true}}`, true, false},
		{"stripe", "{json:account}", "", true, true},
		{"stripe", "{json:data.object.customer}", "", false, false},
		{inbox.ProviderOutbox, "", "", false, false},
	} {
		source := &inbox.Source{Provider: tt.provider, TenantKey: tt.tenantKey, Settings: []byte(tt.settings)}
		if ordering, biz := embedded(t).PerTenant(source); ordering != tt.ordering || biz != tt.biz {
			t.Errorf("%+v: PerTenant = %t, %t", tt, ordering, biz)
		}
	}
}

// A sheet of your own has its messages' own keys as objects, and a parent that can't be a key takes nothing away.
func TestParentKeyOfOwnSheet(t *testing.T) {
	const sheet = `{name: tills, about: A test., secrets: {token: the token},
  signature: {scheme: token, in: "header:Token"},
  message_id: "{json:id}", ordering_key: "{json:id}", parent_key: "{json:receipt}"}`
	folder := t.TempDir()
	if err := os.WriteFile(filepath.Join(folder, "tills.yaml"), []byte(sheet), 0o600); err != nil {
		t.Fatal(err)
	}
	catalog, err := providers.Load(folder)
	if err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct{ settings, body, key, object string }{
		{"", `{"id": "line", "receipt": "r"}`, "r", "line"},
		{"", `{"id": "line", "receipt": null}`, "line", "line"},
		{"", `{"id": "line", "receipt": {"id": "r"}}`, "line", "line"},
		{`{"ordering_key": "{json:till}"}`, `{"id": "line", "receipt": "r", "till": "t"}`, "t", "t"},
	} {
		source := &inbox.Source{Provider: "tills", Secrets: []inbox.Secret{"secret"}, Settings: []byte(tt.settings)}
		v, err := catalog.Configure(source)
		if err != nil {
			t.Fatal(err)
		}
		r := &providers.Request{Header: http.Header{"Token": {"secret"}}, Body: []byte(tt.body)}
		items, err := v.Verify(r)
		if err != nil {
			t.Fatal(err)
		}
		object, _ := catalog.Objects(source)
		if m := storedMessage(r, &items[0]); m.OrderingKey != tt.key || object(m) != tt.object {
			t.Errorf("%+v: the key is %q, and the object %q", tt, m.OrderingKey, object(m))
		}
	}
}
