package providers_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/mocksource"
	"github.com/inboxd/inboxd/providers"
)

func TestSecretPlacesAreRefused(t *testing.T) {
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	const guess = `[{"value": "{header:X-Callback-Token}", "matches": "a.*"}]`
	for _, tt := range []struct{ provider, settings, want string }{
		{"xendit", `{"ordering_key": "{header:X-Other|x-callback-token}"}`, "ordering_key"},
		{"xendit", `{"ordering_key": "{basename:header:X-Callback-Token}"}`, "ordering_key"},
		{"xendit", `{"ordering_key": "a-{lower:trim:header:X-Callback-Token}"}`, "ordering_key"},
		{"xendit", `{"ordering_key": "{sha256:header:X-Callback-Token}"}`, "ordering_key"},
		{"xendit", `{"biz_key": {"types": ["*"], "from": {"fields": ["header:X-Callback-Token"]}}}`, "biz_key"},
		{"xendit", `{"ordering_key": {"text": "{json:id}", "when": ` + guess + `}}`, "ordering_key"},
		{"xendit", `{"duplicate": {"own_message": ` + guess + `}}`, "duplicate"},
		{"veeqo", `{"ordering_key": "{query:token}"}`, "ordering_key"},
		{"microsoft-graph", `{"message_type": "{json:value[0].clientState}"}`, "message_type"},
		{"microsoft-graph", `{"items": {"split": true, "message_type": "{json:clientState}"}}`, "message_type"},
		{"microsoft-graph", `{"ordering_key": "{trim:body}"}`, "ordering_key"},
		{"dhl", `{"signature": {"in": "header:X-Mine"}, "ordering_key": "{header:X-Mine}"}`, "ordering_key"},
		{"none", `{"message_id": {"text": "{json:id}", "apart": "{header:Cookie}"}}`, "message_id"},
		{"none", `{"event_time": {"from": "{header:X-Api-Key}", "unit": "s"}}`, "event_time"},

		{"microsoft-graph", `{"ordering_key": "{sha256:body}"}`, ""},
		{"none", `{"message_id": "{header:X-Idempotency-Token}"}`, ""},
		{"veeqo", `{"ordering_key": "{query:shop}"}`, ""},
	} {
		err := catalog.CheckSecretPlaces(&inbox.Source{Provider: tt.provider, Settings: json.RawMessage(tt.settings)})
		if (err == nil) != (tt.want == "") || (err != nil && !strings.Contains(err.Error(), "settings."+tt.want)) {
			t.Errorf("%s with %s: %v, want an error about %q", tt.provider, tt.settings, err, tt.want)
		}
	}
}

func TestStoredSecretPlacesAreHashed(t *testing.T) {
	v := configure(t, &inbox.Source{
		Provider: "zuora", Variant: "header", Secrets: []inbox.Secret{"t0ken-one", "t0ken-two"},
		Settings: json.RawMessage(`{
			"message_id": {"text": "{json:id}", "apart": "{header:X-Callout-Token}"},
			"message_type": "a[[-{trim:header:X-Callout-Token}]]", "ordering_key": "{header:X-Callout-Token}"}`),
	})
	keys := map[string]bool{}
	for _, token := range []string{"t0ken-one", "t0ken-two", "t0ken-one"} {
		items, err := v.Verify(&providers.Request{
			Header: http.Header{"X-Callout-Token": {token}}, Body: []byte(`{"id": "1"}`), Now: now,
		})
		if err != nil {
			t.Fatal(err)
		}
		items[0].FormerID = "" // only looked up
		keys[items[0].OrderingKey] = true
		if strings.Contains(fmt.Sprint(items), "t0ken") || !remarksOnASecret(items[0]) {
			t.Errorf("the message is %+v, want a remark and no token", items[0])
		}
	}
	if len(keys) != 2 {
		t.Errorf("two tokens give the ordering keys %v", keys)
	}
}

// Earlier releases stored such an id without the hash, and a retry has to find it.
func TestHashedIDHasFormerID(t *testing.T) {
	for _, tt := range []struct{ header, settings, body string }{
		{"X-Tenant-Api-Key", "", `{"id": "1"}`},
		{"X-Id-Token", "", `{"id": "1"}`},
		{"X-Tenant-Api-Key", `, "items": "json:list"`, `{"list": [{"id": "1"}]}`},
	} {
		v := configure(t, &inbox.Source{
			Provider: "none", Settings: []byte(`{"message_id": "{header:` + tt.header + `}:{json:id}"` + tt.settings + `}`),
		})
		item := verified(t, v, &providers.Request{
			Header: http.Header{tt.header: {"t0ken"}}, Body: []byte(tt.body), Now: now,
		})
		if item.FormerID != "t0ken:1" || strings.Contains(fmt.Sprint(item.MessageID, item.Remarks), "t0ken") {
			t.Errorf("%s%s: the id is %q, the former id %q", tt.header, tt.settings, item.MessageID, item.FormerID)
		}
	}
}

// remarksOnASecret reports whether a message says that its id, its type or a key was read from a secret.
func remarksOnASecret(item providers.Item) bool {
	return strings.Contains(fmt.Sprint(item.Remarks), "contains a secret")
}

// No sheet reads a secret, and no stand-in's sample holds one.
func TestSheetsKeepSecrets(t *testing.T) {
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range catalog.Names() {
		provider, _ := catalog.Provider(name)
		for _, variant := range provider.Variants {
			if variant.Scheme != "token" {
				continue
			}
			source, err := mocksource.Shared(catalog, name, variant.Name)
			if err != nil {
				t.Fatal(err)
			}
			own := configure(t, source)
			standIn, err := own.StandIn()
			if err != nil {
				t.Fatalf("%s %s: %v", name, variant.Name, err)
			}
			sample, err := standIn.Sign(providers.Draft{Path: "/in/a", Now: now})
			if err != nil {
				t.Fatalf("%s %s: %v", name, variant.Name, err)
			}
			if _, err := own.Verify(sample); err == nil {
				t.Errorf("%s %s: the stand-in's sample has the source's token", name, variant.Name)
			}
			if items, _ := standIn.Verify(sample); remarksOnASecret(items[0]) {
				t.Errorf("%s %s: %v", name, variant.Name, items[0].Remarks)
			}
		}
	}
}

func TestSampleHasNoPathToken(t *testing.T) {
	v := configure(t, &inbox.Source{
		Provider: "none", Settings: json.RawMessage(`{"sample": {"body": "$path", "query": {"a": "$path"}}}`),
	})
	sample, err := v.Sign(providers.Draft{Path: "/in/shop/t0ken", Now: now})
	if err != nil || string(sample.Body) != "/in/shop" || strings.Contains(sample.RawQuery, "t0ken") {
		t.Errorf("Sign = %+v, %v", sample, err)
	}
}
