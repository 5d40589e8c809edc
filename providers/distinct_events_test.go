package providers_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/testing/mocksource"
	"github.com/inboxd/inboxd/providers"
)

// signedItem returns the message that a source with business keys for all types reads from a body.
func signedItem(t *testing.T, provider, variant, body string, headers map[string]string) providers.Item {
	t.Helper()
	source, err := mocksource.Shared(embedded(t), provider, variant)
	if err != nil {
		t.Fatal(err)
	}
	source.Settings = []byte(`{"biz_key":{"types":["*"]}}`)
	v := configure(t, source)
	r, err := v.Sign(providers.Draft{Now: now, URL: source.PublicURL, Body: []byte(body)})
	if err != nil {
		t.Fatalf("%s: %v", provider, err)
	}
	for name, value := range headers {
		r.Header.Set(name, value)
	}
	items, err := v.Verify(r)
	if err != nil {
		t.Fatalf("%s: %v", provider, err)
	}
	return items[0]
}

// Two events of one parent don't share a business key, even in the same second.
func TestBusinessKeyIsNotTheParent(t *testing.T) {
	const payment = `{"event_type":"account-details-payment#state-change","data":{"resource":{"id":9},
		"transfer":{"id":%d},"current_state":"COMPLETED","occurred_at":"2026-01-01T00:00:00Z"}}`
	for _, tt := range [][3]string{
		{"wise", "original", payment},
		{"wise", "", payment},
		{"aftership", "returns", `{"event":"e","data":{"warranty":{"id":9},"warranty_shipment":{"id":%d}}}`},
		{"bigcommerce", "", `{"producer":"p","created_at":9,"data":{"id":9,"refund":{"refund_id":%d}}}`},
		{"coinbase-business", "", `{"eventType":"checkout.refund.success","id":9,"updatedAt":"2026-01-0%dT00:00:00Z"}`},
		{"gocardless", "", `{"events":[{"resource_type":"subscriptions","links":{"mandate":9,"subscription":%d}}]}`},
		{"hubspot", "v3-events", `[{"portalId":9,"objectId":9,"occurredAt":9,"propertyName":"p%d"}]`},
		{"intercom", "", `{"data":{"item":{"id":9,"updated_at":9,"conversation_parts":{"conversation_parts":[{"id":%d}]}}}}`},
		{"midtrans", "", `{"order_id":"o","status_code":"200","gross_amount":"9.00","signature_key":"$signature",
			"transaction_status":"partial_refund","refund_amount":"%d.00"}`},
	} {
		first := signedItem(t, tt[0], tt[1], fmt.Sprintf(tt[2], 1), nil).BizKey
		if second := signedItem(t, tt[0], tt[1], fmt.Sprintf(tt[2], 2), nil).BizKey; first == second && first != "" {
			t.Errorf("%s %s: both events have the business key %s", tt[0], tt[1], first)
		}
	}
}

func TestWiseEventTimes(t *testing.T) {
	want := now.Add(-time.Hour).Truncate(time.Second)
	for messageType, data := range map[string]string{
		"allocations#state-changed":                `{"resource":{"occurred_at":%q}}`,
		"settlement#funds-received":                `{"resource":{"occurred_at":%q}}`,
		"kyc-reviews#state-change":                 `{"resource":{"updatedAt":%q}}`,
		"partner-support#case-changed":             `{"resource":{"updatedAt":%q}}`,
		"account-details-order#order-state-change": `{"modification_time":%q}`,
	} {
		body := fmt.Sprintf(`{"event_type":%q,"sent_at":%q,"data":`+data+`}`,
			messageType, now.Format(time.RFC3339), want.Format(time.RFC3339))
		if got := signedItem(t, "wise", "original", body, nil).EventTime; !got.Equal(want) {
			t.Errorf("%s: the event time is %v, want %v", messageType, got, want)
		}
	}
}

func TestFlutterwaveRefundHasType(t *testing.T) {
	item := signedItem(t, "flutterwave", "v3", `{"id":1,"AmountRefunded":5,"status":"completed"}`, nil)
	if item.MessageType != "refund.completed" {
		t.Errorf("the type is %q, want refund.completed", item.MessageType)
	}
}

func TestShopifyDefaultVariant(t *testing.T) {
	headers := map[string]string{"X-Shopify-Event-Id": "action", "X-Shopify-Webhook-Id": "delivery"}
	const body = `{"inventory_item_id":1,"location_id":2}`
	old := signedItem(t, "shopify", "webhooks-by-resource", body, headers)
	got := signedItem(t, "shopify", "", body, headers)
	if old.MessageID != "action~orders/paid" || got.MessageID != "delivery" ||
		got.OrderingKey != old.OrderingKey || !got.EventTime.Equal(old.EventTime) {
		t.Errorf("the former default reads %+v, and the default %+v", old, got)
	}
}
