package providers_test

import (
	"crypto/sha256"
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/providers"
)

// signed returns the verifier of a mock, and a genuine request with the body; "" takes the sample.
func signed(t *testing.T, provider, variant, body string) (*providers.Verifier, *providers.Request) {
	t.Helper()
	source, err := embedded(t).Mock(provider, variant)
	if err != nil {
		t.Fatal(err)
	}
	source.Variant = variant // "" is that of a stored source
	v := configure(t, source)
	draft := providers.Draft{Now: now}
	if body != "" {
		draft.Body = []byte(body)
	}
	r, err := v.Sign(draft)
	if err != nil {
		t.Fatalf("%s: the genuine request %s: %v", provider, body, err)
	}
	return v, r
}

// edited returns the request with its form changed.
func edited(t *testing.T, r *providers.Request, edit func(url.Values)) *providers.Request {
	t.Helper()
	form, err := url.ParseQuery(string(r.Body))
	if err != nil {
		t.Fatal(err)
	}
	edit(form)
	changed := *r
	changed.Body = []byte(form.Encode())
	return &changed
}

func verified(t *testing.T, v *providers.Verifier, r *providers.Request) providers.Item {
	t.Helper()
	items, err := v.Verify(r)
	if err != nil {
		t.Fatalf("Verify(%s) = %v", r.Body, err)
	}
	return items[0]
}

// Midtrans signs the code and not the status, so the status has to fit the code.
func TestMidtransStatusFitsCode(t *testing.T) {
	const notification = `{"order_id": "a", "gross_amount": "5.00", "signature_key": "$signature",
		"status_code": "%s", %s}`
	status := func(status, fraud string) string {
		return fmt.Sprintf(`"transaction_status": %q, "fraud_status": %q`, status, fraud)
	}
	for _, tt := range []struct {
		code, fields string
		accepted     bool
	}{
		{"200", status("settlement", "accept"), true},
		{"200", status("partial_refund", "accept"), true},
		{"200", status("cancel", "challenge"), true},
		{"201", status("pending", "accept"), true},
		{"201", status("capture", "challenge"), true},
		{"202", status("deny", "deny"), true},
		{"202", status("expire", "accept"), true},
		{"407", `"transaction_status": "expire"`, true},
		{"201", `"transaction_status": "pending"`, true},
		{"201", status("settlement", "accept"), false},
		{"201", status("settlement", "challenge"), false},
		{"201", status("Settlement", "accept"), false},
		{"201", status("capture", "accept"), false},
		{"201", `"transaction_status": "capture"`, false},
		{"201", status("authorize", "accept"), false},
		{"202", status("capture", "challenge"), false},
		{"202", status("refund", "accept"), false},
		{"407", status("settlement", "accept"), false},
		{"201", status("pending", "accept") + `, "transaction_status": "settlement"`, false},
		{"201", status("capture", "challenge") + `, "fraud_status": "accept"`, false},
	} {
		genuine := status("cancel", "accept")
		v, r := signed(t, "midtrans", "", fmt.Sprintf(notification, tt.code, genuine))
		r.Body = []byte(strings.Replace(string(r.Body), genuine, tt.fields, 1))
		if _, err := v.Verify(r); (err == nil) != tt.accepted {
			t.Errorf("code %s with %s: Verify = %v", tt.code, tt.fields, err)
		}
	}
}

// A form that is signed as a=1&b=2 has the same signature if b is moved into the value of a.
func TestFoldedFields(t *testing.T) {
	for provider, fields := range map[string][]string{
		"sslcommerz": strings.Fields(`amount bank_tran_id card_no card_type currency currency_amount currency_type
			risk_level risk_title status store_amount store_id`),
		"alipay": strings.Fields(`app_id charset gmt_create gmt_payment notify_id notify_time notify_type out_trade_no
			receipt_amount subject total_amount trade_no trade_status version`),
	} {
		v, r := signed(t, provider, "", "")
		for first := range fields {
			for last := first + 1; last < len(fields); last++ {
				folded := edited(t, r, func(form url.Values) {
					for _, name := range fields[first+1 : last+1] {
						form.Set(fields[first], form.Get(fields[first])+"&"+name+"="+form.Get(name))
						form.Del(name)
						if form.Has("verify_key") {
							form.Set("verify_key", strings.Replace(form.Get("verify_key"), ","+name+",", ",", 1))
						}
					}
				})
				if _, err := v.Verify(folded); err == nil {
					t.Errorf("%s: Verify accepts %q folded into %s", provider, fields[first+1:last+1], fields[first])
				}
			}
		}
	}
}

// The merchant's own texts may look like query strings, but can't absorb the vendor's fields.
func TestMerchantTexts(t *testing.T) {
	v, r := signed(t, "sslcommerz", "", "amount=5&status=VALID&tran_id=1&value_a=a%3D1%26year%3D2&value_c=x&"+
		"value_d=a%3D1%26year%3D2&verify_key=amount,status,tran_id,value_a,value_c,value_d&verify_sign=$signature")
	for name, edit := range map[string]func(url.Values){
		"the last field folded": func(form url.Values) {
			form.Set("value_c", "x&value_d="+form.Get("value_d"))
			form.Del("value_d")
			form.Set("verify_key", "amount,status,tran_id,value_a,value_c")
		},
		"an unlisted val_id":       func(form url.Values) { form.Set("val_id", "1") },
		"an unlisted bank_tran_id": func(form url.Values) { form.Set("bank_tran_id", "1") },
		"an unlisted risk_level":   func(form url.Values) { form.Set("risk_level", "0") },
	} {
		if _, err := v.Verify(edited(t, r, edit)); err == nil {
			t.Errorf("sslcommerz: Verify accepts %s", name)
		}
	}

	v, r = signed(t, "alipay", "", "app_id=2021000000000001&notify_id=1&passback_params=a%3D1%26plan%3D2&"+
		"refund_fee=5.00&sign_type=RSA2&sign=$signature")
	if _, err := v.Verify(edited(t, r, func(form url.Values) {
		form.Set("passback_params", "a=1&plan=2&refund_fee=5.00")
		form.Del("refund_fee")
	})); err == nil {
		t.Error("alipay: Verify accepts refund_fee folded into passback_params")
	}
}

// New sources of PayU take no id from mihpayid, which isn't signed. Stored ones keep their ids.
func TestPayUIDs(t *testing.T) {
	const body = "mihpayid=7&status=success&txnid=t1&amount=5.00&hash=$signature"
	for _, variant := range []string{"", "india"} {
		v, r := signed(t, "payu", variant, body)
		want := fmt.Sprintf("fields:%x", sha256.Sum256([]byte("t1\nsuccess\n7")))
		if got := verified(t, v, r).MessageID; got != want {
			t.Errorf("variant %q: the id is %s, want %s", variant, got, want)
		}
	}
	v, r := signed(t, "payu", embedded(t).DefaultVariant("payu"), body)
	replayed := edited(t, r, func(form url.Values) { form.Set("mihpayid", "8") })
	if first, second := verified(t, v, r), verified(t, v, replayed); first.MessageID != second.MessageID {
		t.Errorf("one payment has the ids %s and %s", first.MessageID, second.MessageID)
	}

	v, r = signed(t, "payu", "", body+"&firstname=a%7Cb&productinfo=9.00")
	if _, err := v.Verify(edited(t, r, func(form url.Values) {
		form.Set("firstname", "a")
		form.Set("productinfo", "b")
		form.Set("amount", "9.00")
		form.Set("txnid", "5.00|t1")
	})); err == nil {
		t.Error("Verify accepts fields that were moved along a bar in the customer's name")
	}
}

// With new sources of Zendesk a replayed request can't take the id of a later one. Stored sources keep their ids.
func TestZendeskIDs(t *testing.T) {
	id := func(variant, invocation, body string) string {
		v, r := signed(t, "zendesk", variant, body)
		r.Header.Set("X-Zendesk-Webhook-Invocation-Id", invocation)
		return verified(t, v, r).MessageID
	}
	const earlier, later = `{"ticket": 1}`, `{"ticket": 2}`
	if got := id("", "8350205582", earlier); got != "8350205582" {
		t.Errorf("a stored source has the id %s, want the invocation's", got)
	}
	variant := embedded(t).DefaultVariant("zendesk")
	genuine := id(variant, "2", later)
	others := map[string]string{"a replay": id(variant, "2", earlier), "a later run": id(variant, "3", later)}
	for name, other := range others {
		if other == genuine {
			t.Errorf("%s has the id of another message: %s", name, other)
		}
	}
	if retry := id(variant, "2", later); retry != genuine {
		t.Errorf("a retry has the id %s, want %s", retry, genuine)
	}
}

// Paytm doesn't sign the names of fields. Each documented form is accepted, and none passes for another kind.
func TestPaytmKinds(t *testing.T) {
	const (
		mid       = "MID=SAMPLE00000000000001&CHECKSUMHASH=$signature&"
		payment   = mid + "CUSTID=TXN_SUCCESS&ORDERID=1&STATUS=TXN_FAILURE&TXNID=2"
		preNotify = "CHECKSUMHASH=$signature&NOTIFICATIONDATE=14/09/2020+11:37&NOTIFICATIONSTATUS=FAILURE&" +
			"NOTIFICATIONSTATUSCODE=1&REFERENCEID=r&TXNDATE=15/09/2020+00:00&TXNMESSAGE=TXN_SUCCESS"
		expiry = mid + "CARDEXPIRYDATE=122025&CUSTNAME=Ada&MASKEDCARDNUMBER=5126********2205&SUBS_ID=3"
	)
	for body, want := range map[string]string{
		payment: "TXN_FAILURE", preNotify: "FAILURE", expiry: "CARD_EXPIRY",
		mid + "ORDERID=1&STATUS=ACTIVE&SUBS_ID=3&UPDATEDDATE=2020-09-11+13:07:49": "ACTIVE",
	} {
		v, r := signed(t, "paytm", "", body)
		if got := verified(t, v, r); got.MessageType != want || !strings.HasPrefix(got.MessageID, "fields:") {
			t.Errorf("%s: the message is %s %s, want %s with an id of fields", body, got.MessageType, got.MessageID, want)
		}
	}
	for _, tt := range []struct {
		body    string
		renamed []string // pairs of names, which keep their order
	}{
		{payment, strings.Fields("CUSTID NOTIFICATIONSTATUS MID O ORDERID REFERENCEID STATUS S TXNID T")},
		{preNotify, []string{"TXNDATE", "S", "TXNMESSAGE", "STATUS"}},
		{payment, []string{"CUSTID", "CARDEXPIRYDATE", "STATUS", "S", "TXNID", "SUBS_ID"}},
	} {
		v, r := signed(t, "paytm", "", tt.body)
		_, err := v.Verify(edited(t, r, func(form url.Values) {
			for i := 0; i < len(tt.renamed); i += 2 {
				form[tt.renamed[i+1]] = form[tt.renamed[i]]
				form.Del(tt.renamed[i])
			}
		}))
		if reasonOf(err) != providers.RequirementFailed {
			t.Errorf("with %q renamed Verify = %v, want %s", tt.renamed, err, providers.RequirementFailed)
		}
	}
}

func TestWorldpayTokenEvents(t *testing.T) {
	for _, body := range []string{
		`{"eventType": "tokenCreated", "eventId": "1", "eventDetails": {"tokenId": "2"}}`,
		`{"eventId": "1", "eventDetails": {"classification": "payment", "tokenCreatedAt": "2024-04-23T18:51:28Z"}}`,
	} {
		v, r := signed(t, "worldpay", "", body)
		if got := verified(t, v, r).MessageType; got != "tokenCreated" {
			t.Errorf("%s: the type is %q, want tokenCreated", body, got)
		}
	}
}
