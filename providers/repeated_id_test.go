package providers_test

import (
	"bytes"
	"testing"

	"github.com/inboxd/inboxd/providers"
)

// The cases in which vendors send different bodies with the same id.
func TestRepeatedIDs(t *testing.T) {
	for _, tt := range []struct {
		name, provider, first, second string
		own, same                     bool
	}{
		{
			"Stripe's test button", "stripe",
			`{"id": "evt_00000000000000", "type": "a"}`, `{"id": "evt_00000000000000", "type": "b"}`, true, false,
		},
		{"an event of Stripe's", "stripe", `{"id": "evt_1", "type": "a"}`, `{"id": "evt_1", "type": "b"}`, false, false},
		{
			"EasyPost's next attempt", "easypost",
			`{"id": "evt_1", "status": "pending", "pending_urls": ["a"], "completed_urls": [], "updated_at": "1", "result": 1}`,
			`{"id": "evt_1", "status": "completed", "pending_urls": [], "completed_urls": ["a"], "updated_at": "2",` +
				` "result": 1}`,
			false, true,
		},
		{
			"another event of EasyPost's",
			"easypost",
			`{"id": "evt_1", "result": 1}`,
			`{"id": "evt_1", "result": 2}`,
			false,
			false,
		},
		{"Adyen's correction", "adyen", adyenItem("10:00:00", "Refused"), adyenItem("10:00:01", "Approved"), true, false},
		{"Adyen's copy", "adyen", adyenItem("10:00:00", "Approved"), adyenItem("10:00:01", "Approved"), true, true},
	} {
		source, err := embedded(t).Mock(tt.provider, "")
		if err != nil {
			t.Fatal(err)
		}
		v := configure(t, source)
		compared := func(body string) []byte {
			r, err := v.Sign(providers.Draft{Now: now, Body: []byte(body)})
			if err != nil {
				t.Fatal(err)
			}
			items, err := v.Verify(r)
			if err != nil {
				t.Fatal(err)
			}
			if items[0].OwnMessage != tt.own {
				t.Errorf("%s: OwnMessage = %v, want %v", tt.name, items[0].OwnMessage, tt.own)
			}
			if items[0].Compared == nil {
				return items[0].Body
			}
			return items[0].Compared(items[0].Body)
		}
		if same := bytes.Equal(compared(tt.first), compared(tt.second)); same != tt.same {
			t.Errorf("%s: the bodies are the same: %v, want %v", tt.name, same, tt.same)
		}
	}
}

// The samples of PayPal's simulator share their ids across types.
func TestRepeatedIDOfPayPalsSimulator(t *testing.T) {
	t.Parallel()
	for webhook, own := range map[string]bool{"WEBHOOK_ID": true, "1JE4291016473214C": false} {
		source, err := embedded(t).Mock("paypal", "")
		if err != nil {
			t.Fatal(err)
		}
		source.Settings = []byte(`{"config": {"webhook_id": "` + webhook + `"}}`)
		item := itemOf(t, configure(t, source), `{"id": "WH-1", "event_type": "CHECKOUT.ORDER.COMPLETED"}`)
		if item.OwnMessage != own || item.MessageID != "WH-1" {
			t.Errorf("%s: OwnMessage = %t with the id %s, want %t with WH-1", webhook, item.OwnMessage, item.MessageID, own)
		}
	}
}

// adyenItem returns a notification that isn't signed yet.
func adyenItem(at, reason string) string {
	return `{"live": "false", "notificationItems": [{"NotificationRequestItem": {
		"additionalData": {"hmacSignature": "$signature"}, "eventCode": "AUTHORISATION", "pspReference": "1",
		"merchantAccountCode": "Shop", "success": "true",
		"eventDate": "2026-11-30T` + at + `Z", "reason": "` + reason + `"}}]}`
}
