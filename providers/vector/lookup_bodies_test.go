package vector_test

import (
	"encoding/base64"
	"fmt"
	"net/url"
)

func unsignedJWS(payload string) string {
	return "e30." + base64.RawURLEncoding.EncodeToString([]byte(payload)) + ".e30"
}

// furtherBodies have fields that neither the vectors nor the samples have.
var furtherBodies = map[string]string{
	// The types Data and JWSTransactionDecodedPayload of Apple's app-store-server-library.
	"apple-app-store": fmt.Sprintf(`{"signedPayload": %q}`, unsignedJWS(fmt.Sprintf(
		`{"data": {"signedTransactionInfo": %q}}`,
		unsignedJWS(`{"originalTransactionId": "1001", "appAccountToken": "0f8fad5b-d9cb-469f-a165-70867728950e"}`)))),
	// Merchants name the keys of metadata themselves.
	"stripe": `{"data": {"object": {"metadata": {"order_id": "1001"}, "subscription": "sub_1", ` +
		`"parent": {"subscription_details": {"subscription": "sub_1"}}}}}`,

	// These have the paths of the vendors' SDKs and samples, with made-up values.
	"paypal": `{"resource": {"invoice_id": "1001", "purchase_units": [{"custom_id": "1001", "invoice_id": "1001"}], ` +
		`"supplementary_data": {"related_ids": {"order_id": "1001"}}}}`,
	"revenuecat": `{"event": {"transferred_from": ["a", "guest-1"], "transferred_to": ["b", "member-1"]}}`,
	"shopify":    `{"order_edit": {"order_id": 1001}}`,
	"square": `{"data": {"object": {"payment": {"reference_id": "1001"}, "refund": {"payment_id": "1001"}, ` +
		`"invoice": {"order_id": "1001", "invoice_number": "1001", "subscription_id": "1001"}, ` +
		`"dispute": {"disputed_payment": {"payment_id": "1001"}}}}}`,
	"aftership": `{"msg": {"order_id": "1001", "order_number": "1001"}}`,
	"braintree": "bt_payload=" + url.QueryEscape(base64.StdEncoding.EncodeToString([]byte(
		`<notification><subject><transaction><order-id>1001</order-id></transaction>`+
			`<dispute><transaction><id>1001</id><order-id>1001</order-id></transaction>`+
			`</dispute><local-payment><transaction><order-id>1001</order-id></transaction>`+
			`</local-payment><local-payment-funded><transaction><order-id>1001</order-id>`+
			`</transaction></local-payment-funded></subject></notification>`))),
	"chargebee": `{"content": {"invoice": {"customer_id": "1001"}, ` +
		`"credit_note": {"customer_id": "1001", "reference_invoice_id": "1001"}, ` +
		`"transaction": {"customer_id": "1001"}, "order": {"subscription_id": "1001"}}}`,
	"checkout-com": `{"data": {"payment_id": "1001", "payment_reference": "1001"}}`,
	"easypost":     `{"result": {"shipment_id": "1001", "reference": "1001"}}`,
	"easyship": `{"data": {"tracking_number": "1001", "platform_order_number": "1001"}, ` +
		`"label": {"platform_order_number": "1001"}, ` +
		`"tracking_status": {"tracking_number": "1001", ` +
		`"platform_order_number": "1001"}, "shipment": {"platform_order_number": "1001"}}`,
	"gocardless": `{"links": {"payment_request_payment": "1001", ` +
		`"mandate_request_mandate": "1001"}}`,
	"lemonsqueezy": `{"data": {"attributes": {"customer_id": "1001"}, "id": "1001"}}`,
	"paddle":       `{"data": {"invoice_number": "1001"}}`,
	"polar": `{"data": {"customer": {"external_id": "1001"}, "subscription_id": "1001", ` +
		`"order_id": "1001", "invoice_number": "1001"}}`,
	"razorpay": `{"payload": {"order": {"entity": {"receipt": "1001"}}, ` +
		`"payment_link": {"entity": {"reference_id": "1001"}}, ` +
		`"subscription": {"entity": {"customer_id": "1001"}}, ` +
		`"invoice": {"entity": {"customer_id": "1001", "invoice_number": "1001"}}, ` +
		`"payment": {"entity": {"invoice_id": "1001"}}}}`,
	"recurly": `{"uuid": "1001", "invoice_number": "1001", "subscription_uuid": "1001"}`,
	"sendcloud": `{"data": {"tracking_numbers": [{"tracking_number": "1001"}], ` +
		`"order": {"order_number": "1001"}, "order_number": "1001"}, ` +
		`"parcel": {"external_order_id": "1001"}}`,
	"uber-direct": `{"external_id": "1001", "meta": {"external_order_id": "1001"}}`,
	"xendit": `{"external_id": "1001", "data": {"payment_request_id": "1001", ` +
		`"payment_id": "1001", "invoice_id": "1001", "customer_id": "1001"}}`,
}
