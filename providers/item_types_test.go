package providers_test

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

const (
	split   = `{"items": {"split": true}}`
	unsplit = `{"items": {"split": false}}`

	metaEntries = `{"object":"page","entry":[{"id":"1","changes":[{"field":"a"},{"field":"b"}]},
		{"id":"2","messaging":[{"message":{"mid":"m"}},{"read":{"mid":"m"}}]}]}`
	cloudEvents = `[{"specversion":"1.0","source":"s","id":"1","type":"a"},
		{"specversion":"1.0","source":"s","id":"2","type":"b"}]`
	graphChanges = `{"value":[{"clientState":"$signature","changeType":"created","resource":"a"},
		{"clientState":"$signature","lifecycleEvent":"missed","resource":"b"}]}`
	xeroEvents = `{"events":[{"eventCategory":"INVOICE","eventType":"CREATE"},
		{"eventCategory":"CONTACT","eventType":"UPDATE"}]}`
)

// TestItemTypes reads the types of the first message on arrival, and again as it is stored.
func TestItemTypes(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct{ provider, variant, settings, body, own, items string }{
		"auth0": {
			"auth0", "", "", `[{"log_id":"1","data":{"type":"s"}},{"data":{"type":"f"}},{"data":{"type":"s"}}]`, "s", "s f",
		},
		"cloudevents":  {"cloudevents-http", "", "", cloudEvents, "", "a b"},
		"dropbox":      {"dropbox", "", "", `{"list_folder":{"accounts":["a","b"]}}`, "dropbox-change", ""},
		"event grid":   {"azure-event-grid", "header", unsplit, cloudEvents, "", "a b"},
		"graph":        {"microsoft-graph", "", "", graphChanges, "created", "created missed"},
		"hubspot":      {"hubspot", "v3", "", `[{"subscriptionType":"a"},{"subscriptionType":"b"}]`, "a", "a b"},
		"meta":         {"meta", "object", "", metaEntries, "page", "a b messaging"},
		"meta's field": {"meta", "field", "", metaEntries, "a", "a b messages message_reads"},
		"meta, split":  {"meta", "field", split, metaEntries, "a", "a b"},
		"okta":         {"okta", "", "", `{"data":{"events":[{"eventType":"a"},{"eventType":"b"}]}}`, "a", "a b"},
		"queue":        {"queue", "", `{"message_id": "{sha256:body}"}`, cloudEvents, "", "a b"},
		"quickbooks":   {"quickbooks", "", "", cloudEvents, "a", "a b"},
		"sendgrid":     {"sendgrid", "", "", `[{"event":"open"},{"event":"bounce"}]`, "event-batch", "open bounce"},
		"xero":         {"xero", "category", "", xeroEvents, "INVOICE", "INVOICE CONTACT"},
		"xero's type":  {"xero", "category-type", "", xeroEvents, "INVOICE.CREATE", "INVOICE.CREATE CONTACT.UPDATE"},
		"gocardless": {
			"gocardless", "", unsplit, `{"events":[{"resource_type":"payments","action":"paid"}]}`, "", "payments.paid",
		},
		"quickbooks' older format": {
			"quickbooks", "", "", `{"eventNotifications":[{"dataChangeEvent":{"entities":[{"name":"a"},{"name":"b"}]}},
				{"dataChangeEvent":{"entities":[{"name":"c"}]}}]}`, "a", "a b c",
		},
		"ship24": {
			"ship24", "topic-by-tracker", "", `{"trackings":[{"metadata":{"topic":"a"}},{}]}`, "a", "a tracking-update",
		},
		"a type that the source chose": {
			"microsoft-graph", "", `{"message_type": "{json:value[0].resource}"}`, graphChanges, "a", "a b",
		},

		"one item":              {"hubspot", "v3", "", `[{"subscriptionType":"a"}]`, "a", ""},
		"one item in a batch":   {"sendgrid", "", "", `[{"event":"bounce"}]`, "event-batch", "bounce"},
		"one type":              {"hubspot", "v3", "", `[{"subscriptionType":"a"},{"subscriptionType":"a"}]`, "a", ""},
		"no items":              {"xero", "category", "", `{"events":[]}`, "intent-to-receive", ""},
		"a split request":       {"okta", "", split, `{"data":{"events":[{"uuid":"1","eventType":"a"}]}}`, "a", ""},
		"a first without type":  {"hubspot", "v3", "", `[{},7,{"subscriptionType":"b"}]`, "", "b"},
		"a type that is twice":  {"quickbooks", "", "", `[{"type":"a"},{"type":"b","type":"c"},{"type":"d"}]`, "a", "a d"},
		"an event and no batch": {"cloudevents-http", "", "", `{"type":"a","data":[{"type":"b"}]}`, "a", ""},
		"a user's other array": {
			"queue", "", `{"message_id": "x{sha256:body}", "message_type": "{json:tags[0].n}"}`,
			`{"tags":[{"n":"a"},{"n":"b"}]}`, "a", "",
		},
		"a list of values": {
			"queue", "", `{"message_id": "x{sha256:body}", "message_type": "{json:[0]}"}`, `["a","b",{}]`, "a", "",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			source, item := firstItem(t, tt.provider, tt.variant, tt.settings, tt.body)
			want := strings.Fields(tt.items)
			if item.MessageType != tt.own || !slices.Equal(item.ItemTypes, want) {
				t.Errorf("Verify = %q with the items %q, want %q with %q", item.MessageType, item.ItemTypes, tt.own, want)
			}

			reader := embedded(t).Items(source)
			if reader == nil {
				if len(want) > 0 {
					t.Errorf("the source has no reader for the items %q", want)
				}
				return
			}
			headers := inbox.NewHeaders(inbox.Notes{Envelope: item.Envelope}, nil, nil)
			for _, body := range [][]byte{item.Body, zipped(t, item.Body)} {
				m := &inbox.Message{MessageType: item.MessageType, Headers: headers, Body: body}
				if got := reader.Types(m); !slices.Equal(got, want) {
					t.Errorf("the stored message has the items %q, want %q", got, want)
				}
				for _, itemType := range want {
					wantOnly(t, reader, m, itemType)
				}
			}
		})
	}
}

// wantOnly checks that a message without the items of other types has just this type.
func wantOnly(t *testing.T, reader inbox.ItemReader, m *inbox.Message, itemType string) {
	t.Helper()
	only := *m
	only.Body = reader.Only(m, func(other string) bool { return other == itemType })
	only.MessageType = itemType
	if others := reader.Types(&only); !json.Valid(only.Body) || others != nil {
		t.Errorf("Only(%q) = %s, which has the items %q", itemType, only.Body, others)
	}
}

func TestOnlyItemsOfSomeTypes(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct{ provider, variant, body, wanted, want string }{
		"the other bytes stay": {
			"okta", "", `{"a": 1.0, "data": {"events": [{"eventType":"a"}, {"eventType": "b"}, {"eventType":"c"}]} }`,
			"b c", `{"a": 1.0, "data": {"events": [{"eventType": "b"},{"eventType":"c"}]} }`,
		},
		"arrays in arrays": {
			"meta", "field", metaEntries, "b message_reads",
			`{"object":"page","entry":[{"id":"1","changes":[{"field":"b"}]},{"id":"2","messaging":[{"read":{"mid":"m"}}]}]}`,
		},
		"a byte order mark": {
			"sendgrid", "", "\uFEFF" + ` [{"event":"open"},7,{"event":"bounce"}]`, "bounce", ` [{"event":"bounce"}]`,
		},
		"none is wanted": {"meta", "field", metaEntries, "c", ""},
	} {
		source, item := firstItem(t, tt.provider, tt.variant, "", tt.body)
		wanted := func(itemType string) bool { return slices.Contains(strings.Fields(tt.wanted), itemType) }
		if got := embedded(t).Items(source).Only(&inbox.Message{Body: item.Body}, wanted); string(got) != tt.want {
			t.Errorf("%s: Only = %s, want %s", name, got, tt.want)
		}
	}
}

func firstItem(t *testing.T, provider, variant, settings, body string) (*inbox.Source, providers.Item) {
	t.Helper()
	source := inbox.Source{Provider: provider}
	if provider != inbox.ProviderQueue {
		source = *mockOf(t, provider, variant).source
	}
	if settings != "" {
		source.Settings = []byte(settings)
	}
	v, err := embedded(t).Configure(&source)
	if err != nil {
		t.Fatal(err)
	}

	if provider == "microsoft-graph" { // each change has the token
		body = strings.ReplaceAll(body, "$signature", source.Secrets[0].Reveal())
	}
	r := &providers.Request{Method: "POST", Body: []byte(body)}
	if provider != inbox.ProviderQueue && provider != "microsoft-graph" {
		draft := providers.Draft{Path: "/in/x", URL: "https://hooks.example/in/x", Now: now, Body: r.Body}
		if r, err = v.Sign(draft); err != nil {
			t.Fatal(err)
		}
	}
	items, err := v.Verify(r)
	if err != nil {
		t.Fatal(err)
	}
	return &source, items[0]
}

func zipped(t *testing.T, body []byte) []byte {
	t.Helper()
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	if _, err := w.Write(body); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return packed.Bytes()
}
