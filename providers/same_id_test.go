package providers_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// A retry whose body differs only in attempt data is the same message. Two different events with the same id are two
// messages.
func TestSameID(t *testing.T) {
	for _, tt := range []struct {
		provider, name, body string // $ is where the two differ
		first, second        string
		two                  bool
	}{
		{
			"zoom", "two calls in one millisecond",
			`{"event": "phone.callee_ringing", "event_ts": 1796040000123,
			  "payload": {"account_id": "a", "object": {"call_id": "$"}}}`,
			"1", "2", true,
		},
		{
			"onfleet", "two route plans of one job",
			`{"triggerId": 22, "triggerName": "routePlanCreated", "time": 1796040000123, "adminId": "a",
			  "taskId": null, "workerId": null, "routePlanId": "$"}`,
			"1", "2", true,
		},
		{
			"woocommerce", "two changes of an order in one second",
			`{"id": 1001, "status": "$", "date_modified_gmt": "2026-11-30T12:00:00"}`,
			"processing", "completed", true,
		},
		{
			"bigcommerce custom-header", "two messages about an order in one second",
			`{"scope": "store/order/message/created", "hash": "h", "created_at": 1796040000,
			  "data": {"type": "order", "id": 250, "message": {"order_message_id": $}}}`,
			"3", "4", true,
		},
		{
			"docusign", "two recipients of an envelope",
			`{"event": "recipient-sent", "retryCount": 0, "generatedDateTime": "2026-11-30T12:00:00.0000000Z",
			  "data": {"envelopeId": "e", "recipientId": "$"}}`,
			"1", "2", true,
		},
		{
			"docusign", "a retry",
			`{"event": "recipient-sent", "retryCount": $, "generatedDateTime": "2026-11-30T12:00:00.0000000Z",
			  "data": {"envelopeId": "e", "recipientId": "1"}}`,
			"0", "1", false,
		},
		{
			"chargebee", "a retry", `{"id": "ev_1", $, "content": {}}`,
			`"webhook_status": "scheduled", "webhooks": [{"id": "w", "webhook_status": "scheduled"}]`,
			`"webhook_status": "re_scheduled", "webhook_failure_reason": "503", "webhooks": []`, false,
		},
		{
			"intercom", "a retry", `{"id": "notif_1", "topic": "ticket.created", $, "data": {}}`,
			`"delivery_status": "pending", "delivery_attempts": 1, "delivered_at": 0, "first_sent_at": 0`,
			`"delivery_status": "retry", "delivery_attempts": 2, "delivered_at": 1, "first_sent_at": 1`, false,
		},
		{
			"google-pubsub", "a retry",
			`{"deliveryAttempt": $, "message": {"messageId": "1", "data": ""}, "subscription": "s"}`, "1", "2", false,
		},
		{
			"google-play-rtdn", "a retry",
			`{"deliveryAttempt": $, "message": {"messageId": "1", "data": "e30="}, "subscription": "s"}`, "1", "2", false,
		},
		{
			"coinbase-commerce", "a retry",
			`{"attempt_number": $, "event": {"id": "e"}, "id": "a$", "scheduled_for": "2026-11-30T12:0$:00Z"}`,
			"1", "2", false,
		},
		{
			"mercadopago", "a retry",
			`{"_id": "d", "topic": "delivery", "attempts": $, "sent": "2026-11-30T12:0$:00Z"}`, "1", "2", false,
		},
		{
			"usps", "a second subscription's copy",
			`{"subscriptionId": "s$", "timestamp": "2026-11-30T12:0$:00Z", "payload": "{}", "links": [{"href": "/s$"}]}`,
			"1", "2", false,
		},
		{
			"fedex", "a retry",
			`{"outputMetaData": [$], "transactionId": "$", "output": {"completeTrackResults": [{"trackingNumber": "1",
			  "trackResults": [{"latestStatusDetail": {"code": "DL"}, "scanEvents": [{"date": "2026-11-30T12:00:00Z"}]}]}]}}`,
			"1", "2", false,
		},
		{
			"fedex", "a proof of delivery after the delivery",
			`{"outputMetaData": [1], "output": {"completeTrackResults": [{"trackingNumber": "1", "trackResults": [{
			  "latestStatusDetail": {"code": "DL"}, "scanEvents": [{"date": "2026-11-30T12:00:00Z"}],
			  "availableImages": [$]}]}]}}`,
			"", `{"type": "SIGNATURE_PROOF_OF_DELIVERY"}`, true,
		},
		{
			"ups-track-alert credential-updates", "a photo after the delivery",
			`{"trackingNumber": "1Z1", "activityStatus": {"type": "D", "code": "FS"}, "gmtActivityDate": "20261130",
			  "gmtActivityTime": "120000", "deliveryPhoto": "$"}`,
			"", "cGhvdG8=", true,
		},
		{
			"ups-track-alert bearer-updates", "another delivery window",
			`{"trackingNumber": "1Z1", "activityStatus": {"type": "I", "code": "OT"}, "gmtActivityDate": "20261130",
			  "gmtActivityTime": "120000", "deliveryEndTime": "$"}`,
			"150000", "170000", true,
		},
		{
			"easyship every-change", "a status that a shipment has had before",
			`{"event_type": "shipment.tracking.status.changed", "resource_id": "ESUS1", "data": {"status": "$"}}`,
			"Out for Delivery", "Out for Delivery", true,
		},
		{
			"easyship every-change", "a retry",
			`{"event_type": "shipment.label.created", "resource_id": "ESUS1", "data": {"status": "$"}}`,
			"success", "success", false,
		},
		{
			"paddle", "a replay", `{"notification_id": "$", "event_id": "evt_1", "data": {}}`, "ntf_1", "ntf_2", false,
		},
		{
			"paddle", "another API version",
			`{"notification_id": "ntf_$", "event_id": "evt_1", "data": {"field_$": 1}}`,
			"1", "2", true,
		},
		{"chargebee", "another API version", `{"id": "ev_1", "api_version": "$", "content": {}}`, "v1", "v2", true},
		{"none", "a door that opens again", `{"door": "$"}`, "open", "open", true},
		{"none original", "a retry", `{"door": "$"}`, "open", "open", false},
		{"token", "a door that opens again", `{"door": "$"}`, "open", "open", true},
		{"token original", "a retry", `{"door": "$"}`, "open", "open", false},
		{
			"paystack", "two equal refunds",
			`{"event": "refund.processed", "data": {"transaction_reference": "r", "amount": $}}`,
			"5", "5", true,
		},
		{
			"paystack", "two pending refunds",
			`{"event": "refund.pending", "data": {"refund_reference": null, "amount": $}}`,
			"5", "5", true,
		},
		{
			"paystack", "a retry of a refund with a reference",
			`{"event": "refund.processed", "data": {"refund_reference": "$"}}`,
			"f1", "f1", false,
		},
		{
			"paystack", "two refunds with references",
			`{"event": "refund.processed", "data": {"refund_reference": "$"}}`,
			"f1", "f2", true,
		},
		{
			"paystack", "a retry of a refund with an id",
			`{"event": "refund.processed", "data": {"id": $}}`,
			"5", "5", false,
		},
		{
			"flutterwave v3-every-event", "a second cancellation",
			`{"event": "subscription.cancelled", "data": {"status": "$"}}`,
			"deactivated", "deactivated", true,
		},
		{"17track", "a second stop", `{"event": "TRACKING_STOPPED", "data": {"number": "$"}}`, "RR1", "RR1", true},
		{"17track", "a retry", `{"event": "TRACKING_UPDATED", "data": {"number": "$"}}`, "RR1", "RR1", false},
		{"kuaidi100 url-token-every-abort", "a second abort", `param={"status":"$"}`, "abort", "abort", true},
		{"kuaidi100 url-token-every-abort", "a retry", `param={"status":"$"}`, "polling", "polling", false},
		{
			"worldpay wpg-every-amount", "two equal refunds",
			`<paymentService><notify><orderStatusEvent><payment><lastEvent>$</lastEvent></payment>
			</orderStatusEvent></notify></paymentService>`,
			"REFUNDED", "REFUNDED", true,
		},
		{"worldpay", "a retry of an Account Payout", `{"PaymentOutNotification": {"ubr": "$"}}`, "1", "1", false},
		{"shopify webhooks-by-event", "two products of one action", `{"id": $}`, "1", "2", true},
		{"shopify webhooks-by-resource", "two products of one action", `{"id": $}`, "1", "2", true},
		{"shopify webhooks-by-resource", "a retry", `{"id": $}`, "1", "1", false},
	} {
		t.Run(tt.provider+"/"+tt.name, func(t *testing.T) {
			provider, variant, _ := strings.Cut(tt.provider, " ")
			source, err := embedded(t).Mock(provider, variant)
			if err != nil {
				t.Fatal(err)
			}
			v := configure(t, source)
			first := itemOf(t, v, strings.ReplaceAll(tt.body, "$", tt.first))
			second := itemOf(t, v, strings.ReplaceAll(tt.body, "$", tt.second))
			if first.MessageID != second.MessageID {
				if !tt.two {
					t.Errorf("the ids are %q and %q, want one", first.MessageID, second.MessageID)
				}
				return
			}
			m := inbox.Message{Body: second.Body, Compared: second.Compared}
			if two := second.OwnMessage && !m.SameAs(first.Body); two != tt.two {
				t.Errorf("they are two messages: %t, want %t", two, tt.two)
			}
			if !tt.two && !m.SameAs(first.Body) {
				t.Error("the second counts as another body")
			}
		})
	}
}

// Without the vendor's id, two events may have the same body. Recurly's XML for a new card contains only the account.
func TestRequestsWithoutTheirID(t *testing.T) {
	for _, tt := range []struct{ provider, variant, header, body string }{
		{
			"recurly", "xml-keys", "Recurly-Notification-Id",
			`<billing_info_updated_notification><account/></billing_info_updated_notification>`,
		},
		{"zuora", "", "Zuora-Notification-Id", `{"EventType": "PaymentDeclined"}`},
		{"zuora", "header-by-account", "Zuora-Notification-Id", `{"EventType": "PaymentDeclined"}`},
	} {
		source, err := embedded(t).Mock(tt.provider, tt.variant)
		if err != nil {
			t.Fatal(err)
		}
		v := configure(t, source)
		r, err := v.Sign(providers.Draft{Now: now, Body: []byte(tt.body)})
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Del(tt.header)

		var ids [2]string
		for i := range ids {
			items, err := v.Verify(r)
			if err != nil {
				t.Fatal(err)
			}
			ids[i] = items[0].MessageID
		}
		if ids[0] == ids[1] {
			t.Errorf("%s: both requests have the id %q, want two ids", tt.provider, ids[0])
		}
	}
}

// itemOf returns the message of a genuine request with the body.
func itemOf(t *testing.T, v *providers.Verifier, body string) providers.Item {
	t.Helper()
	r, err := v.Sign(providers.Draft{Now: now, Body: []byte(body), MessageID: "the-same"})
	if err != nil {
		t.Fatal(err)
	}
	items, err := v.Verify(r)
	if err != nil || !bytes.Equal(items[0].Body, []byte(body)) {
		t.Fatalf("Verify = %+v, %v", items, err)
	}
	return items[0]
}
