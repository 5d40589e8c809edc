//go:build system

package delivery_test

import (
	"cmp"
	"slices"
	"strings"
	"testing"
)

// sequence has the facts about a vendor and its apps. Take them from the vendor's documents and from real apps, never
// from the sheet. The zero value is a vendor that reads only the status, and resends the same body.
type sequence struct {
	flags      string // they replace those of the page's command
	allSecrets bool   // the user also enters the optional secrets

	story     string   // words in the name of the story that has the updates; "" takes the first one
	updates   []update // in place of a story
	envelope  string   // the body around a story's payload, in place of the sample's
	changes   edit     // gives each body the fields that change in a resend, as $attempt(FIRST|RESEND)
	signsOnce bool     // a resend has the first signature

	success, failure appAnswer // by default 200 and 500, without a body
	vendorTakes      string    // a pattern for the bodies that the vendor counts as a success

	// These are words that connect must print.
	names     string // the answer that the app must give
	unordered string // the updates may arrive in any order
	repeated  string // the app gets the resend too
}

type appAnswer struct {
	status int
	body   string
}

// edit replaces the first occurrence of a text.
type edit struct{ from, to string }

func jsonFields(fields string) edit { return edit{"{", "{" + fields + ", "} }

func (s sequence) allUpdates(t *testing.T, sheet string) []update {
	t.Helper()
	updates := slices.Clone(s.updates)
	if updates == nil {
		updates = updatesOfStory(t, sheet, s.story)
	}
	for n, u := range updates {
		body := cmp.Or(s.envelope, u.Body)
		if !strings.Contains(body, s.changes.from) {
			t.Fatalf("update %d has no %s", n+1, s.changes.from)
		}
		updates[n].Body = strings.Replace(body, s.changes.from, s.changes.to, 1)
	}
	return updates
}

const anyOrder = "Events may arrive in any order."

var adyenEventDate = edit{"$time", "2020-01-01T10:$attempt(00|02):00+01:00"}

// sequences has a row under the name of each sheet. Further words name another kind of webhook or account.
var sequences = map[string]sequence{
	// Payments.
	"adyen": {changes: adyenEventDate},
	"adyen older mode": {
		flags:   `--settings {"answer":{"accepted":[{"value":"{trim:body}","matches":"(?s).*\\[accepted\\].*"}]}}`,
		changes: adyenEventDate, vendorTakes: `\[accepted\]`,
		success: appAnswer{200, "[accepted]"}, failure: appAnswer{200, "[rejected]"},
	},
	"airwallex": {},
	"alipay": { // Alipay's JSP sample has the line breaks
		changes: edit{"notify_id=", "notify_time=2020-01-01+10%3A$attempt(00|04)%3A00&notify_id="},
		success: appAnswer{200, "\r\nsuccess\r\n"}, failure: appAnswer{200, "fail"},
		vendorTakes: "^success$", names: "success",
	},
	"authorize-net":     {},
	"braintree":         {},
	"cashfree":          {},
	"checkout-com":      {},
	"coinbase-business": {},
	"coinbase-commerce": {changes: edit{
		`"attempt-$id"`,
		`"$attempt(a|b)$id", "attempt_number": $attempt(1|2), "scheduled_for": "2020-01-01T10:$attempt(00|05):00Z"`,
	}},
	"flutterwave": { // its WooCommerce plugin answers this for a known order
		success: appAnswer{201, `{"status":"error"}`}, failure: appAnswer{400, ""},
	},
	"gocardless":  {changes: jsonFields(`"meta": {"webhook_id": "WB$attempt(1|2)$id"}`)},
	"klarna":      {success: appAnswer{204, ""}},
	"mercadopago": {failure: appAnswer{422, ""}},
	"midtrans":    {},
	"mollie":      {},
	"mollie classic": {
		flags: "--variant classic", updates: slices.Repeat([]update{{Body: "id=tr_1", Query: map[string]string{}}}, 3),
		repeated: "each retry",
	},
	"mpesa": { // a payment has only a validation and a confirmation, and no answer is known to cause a resend
		updates: update{
			Body: `{"TransactionType": "Pay Bill", "TransID": "TAA1", "OrgAccountBalance": "$state"}`,
		}.inStates("", "42.00"),
		success: appAnswer{200, `{"ResultCode": 1}`},
	},
	"pagbank":  {},
	"paypal":   {success: appAnswer{200, `{"success":false}`}}, // WooCommerce's answer to a type that it ignores
	"paystack": {},
	"paytm":    {}, // each signature in the body has a new salt
	"payu": {updates: update{
		Body: "mihpayid=401&status=$state&key=$config.merchant_key&txnid=order-1&amount=42.00&hash=$signature",
	}.inStates("pending", "failure", "success")},
	"payu europe": {flags: "--variant europe --settings {}", story: "in Europe"},
	"razorpay":    {},
	"square":      {},
	"sslcommerz":  {},
	"stripe":      {changes: jsonFields(`"pending_webhooks": $attempt(2|1)`)},
	"wechatpay":   {allSecrets: true, success: appAnswer{204, ""}, failure: appAnswer{500, `{"code":"FAIL"}`}},
	"wise":        {changes: jsonFields(`"sent_at": "2020-01-01T10:$attempt(00|01):00Z"`)}, // unconfirmed
	"worldpay":    {},
	"worldpay wpg": { // Worldpay's plugin has the quotes
		flags: "--variant wpg-every-amount", story: "Payments Gateway", vendorTakes: `\[OK\]`, names: "[OK]",
		success: appAnswer{200, `"[OK]"`}, failure: appAnswer{200, ""},
	},
	"xendit":   {},
	"yookassa": {},

	// Subscriptions.
	"apple-app-store": {signsOnce: true},
	"chargebee": {changes: jsonFields(`"webhook_status": "$attempt(|re_)scheduled",
		$attempt(|"webhook_failure_reason": "timeout",) "webhooks": [{"webhook_status": "$attempt(|re_)scheduled"}]`)},
	"google-play-rtdn": {
		envelope: `{"deliveryAttempt": $attempt(1|2), "subscription": "projects/shop/subscriptions/play",
			"message": {"data": "$payload", "messageId": "$id", "publishTime": "$time"}}`,
		success: appAnswer{204, ""},
	},
	"lemonsqueezy": {failure: appAnswer{404, ""}},
	"maxio":        {},
	"paddle":       {changes: jsonFields(`"notification_id": "ntf_$attempt(a|b)$id"`)},
	"polar":        {},
	"recurly":      {story: "in JSON"},
	"recurly xml without ids": {
		flags: "--variant xml-by-account", repeated: "each retry",
		updates: update{
			Type: "$state_account_notification", Headers: map[string]string{},
			Body: "<$type><account><account_code>a1</account_code></account></$type>",
		}.inStates("new", "updated", "canceled"),
	},
	"revenuecat": {},
	"zuora": {
		updates: update{
			Headers: map[string]string{"Zuora-Notification-Id": "$id", "Zuora-Request-Id": "$attempt(a|b)$id"},
			Body:    `{"EventType": "Payment$state", "EventDate": "$time", "AccountId": "acc1", "PaymentId": "pay1"}`,
		}.inStates("Declined", "Processed", "RefundProcessed"),
	},

	// Logistics.
	"17track":   {},
	"aftership": {},
	"cainiao": {
		updates: update{Payload: `{"mailNo": "LP1", "status": "$state"}`}.inStates("ACCEPT", "TRANSPORT", "SIGN"),
		success: appAnswer{200, "<response><success>true</success></response>"},
		failure: appAnswer{200, `{"success": false}`}, vendorTakes: `"success": ?"?true`, names: "success",
	},
	"dhl":            {},
	"doordash-drive": {},
	"easypost": {changes: jsonFields(`"status": "$attempt(pending|failed)",
		"updated_at": "2020-01-01T10:$attempt(00|05):00Z", "completed_urls": [$attempt(|"https://b.example")],
		"pending_urls": ["https://a.example"$attempt(, "https://b.example"|)]`)},
	"easyship": {},
	"easyship statuses": {
		updates: update{
			Type: "shipment.tracking.status.changed",
			Body: `{"event_type": "$type", "resource_id": "ESUS1", "data": {"status": "$state"}}`,
		}.inStates("Out for Delivery", "Failed Delivery Attempt", "Out for Delivery"),
		repeated: "each retry",
	},
	"fedex": {changes: edit{`"$id"`, `"$attempt(a|b)$id"`}, success: appAnswer{202, ""}}, // the transactionId
	"kuaidi100": {
		success:     appAnswer{200, `{"message": "stored", "returnCode": "200", "result": "true"}`},
		failure:     appAnswer{200, `{"result": "false", "returnCode": "200"}`},
		vendorTakes: `"result": ?true`, names: "result",
	},
	"onfleet":   {},
	"sendcloud": {},
	"sf-express": {
		updates: update{
			Body: `{"Body": {"WaybillRoute": [{"id": "$id", "mailno": "SF1", "opCode": "$state"}]}}`,
		}.inStates("50", "44", "80"),
		success: appAnswer{200, `{"return_code": "0000"}`}, failure: appAnswer{200, `{"return_code": "1000"}`},
		vendorTakes: `"return_code": ?"0000"`, names: "0000",
	},
	"sf-express xml": {
		flags: "--variant url-token-xml", vendorTakes: "<Head>OK</Head>", names: "Head", unordered: anyOrder,
		updates: update{
			Payload: `<Request><Body><WaybillRoute id="$id" mailno="SF1" opCode="$state"/></Body></Request>`,
		}.inStates("50", "44", "80"),
		success: appAnswer{200, `<Response service="RoutePushService"><Head>OK</Head></Response>`},
		failure: appAnswer{200, `<Response service="RoutePushService"><Head>ERR</Head></Response>`},
	},
	"ship24": {},
	"ship24 grouped": {
		changes:   edit{"[", `[{"metadata": {"messageId": "other$id"}, "tracker": {"trackerId": "other$id"}}, `},
		unordered: "several parcels aren't ordered",
	},
	"shipengine":      {},
	"shippit":         {},
	"shippo":          {},
	"shipstation":     {},
	"uber-direct":     {},
	"ups-track-alert": {},
	"usps":            {},
	"veeqo":           {},
}
