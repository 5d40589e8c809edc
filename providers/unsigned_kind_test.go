package providers_test

import (
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

func notice(query, body string) *providers.Request {
	header := http.Header{"Content-Type": {"application/json"}}
	if strings.Contains(body, "notificationCode=") {
		header.Set("Content-Type", "application/x-www-form-urlencoded; charset=ISO-8859-1")
	}
	return &providers.Request{
		Method: http.MethodPost, RawQuery: query, Header: header, Body: []byte(body), Now: now, AtSecretURL: true,
	}
}

const (
	ipnQuery    = "topic=payment&id=1"
	ipnBody     = `{"resource": "1", "topic": "payment"}`
	pagBankForm = "notificationCode=766B9C-AD4B04&notificationType=transaction"
)

func TestUnsignedKind(t *testing.T) {
	t.Parallel()
	const refused = ""
	for name, test := range map[string]struct{ provider, query, body, wantType string }{
		"an IPN":                {"mercadopago", ipnQuery, ipnBody, "unverified.payment"},
		"an IPN without a body": {"mercadopago", "wc-api=shop&" + ipnQuery, "", "unverified.payment"},
		"an IPN with {}":        {"mercadopago", "topic=chargebacks&id=2", "{}", "unverified.chargebacks"},
		"a merchant order": {
			"mercadopago", "id=3&topic=merchant_order",
			`{"topic":"merchant_order","resource":"https://api.mercadolibre.com/merchant_orders/3"}`,
			"unverified.merchant_order",
		},
		"a resource elsewhere": {
			"mercadopago", ipnQuery, `{"resource":"https://api.mercadopago.com.example/1","topic":"payment"}`, refused,
		},
		"two resources":           {"mercadopago", ipnQuery, `{"resource":"1","resource":"2"}`, refused},
		"a webhook's body":        {"mercadopago", ipnQuery, `{"action":"payment.updated","data":{"id":"1"}}`, refused},
		"an IPN with more fields": {"mercadopago", ipnQuery, `{"resource":"1","topic":"payment","id":"7"}`, refused},
		"a webhook's query":       {"mercadopago", ipnQuery + "&data.id=1", ipnBody, refused},
		"a webhook's type":        {"mercadopago", "topic=payment.updated&id=1", ipnBody, refused},
		"two topics":              {"mercadopago", ipnQuery + "&topic=order", ipnBody, refused},
		"a topic that's too long": {"mercadopago", "id=1&topic=" + strings.Repeat("a", 510), "", refused},
		"no query":                {"mercadopago", "", ipnBody, refused},

		"a notification code":      {"pagbank", "", pagBankForm, "unverified.transaction"},
		"a trailing newline":       {"pagbank", "", pagBankForm + "\r\n", "unverified.transaction"},
		"an order's status":        {"pagbank", "", "notificationType=PAID&notificationCode=1", "unverified.PAID"},
		"an order":                 {"pagbank", "", `{"id":"ORDE_1","charges":[{"status":"PAID"}]}`, refused},
		"an order around the form": {"pagbank", "", `{"status":"PAID","x":"&` + pagBankForm + `&"}`, refused},
		"a form with more fields":  {"pagbank", "", pagBankForm + "&status=PAID", refused},

		"Paytm's refund": {"paytm", "", `{"body":{"refundId":"1","status":"SUCCESS"},"head":{}}`, refused},
		"PayU's refund":  {"payu", "", `{"action":"refund","status":"success"}`, refused},
	} {
		p, _ := embedded(t).Provider(test.provider)
		for _, variant := range p.Variants {
			if variant.Scheme == "none" {
				continue
			}
			source, err := embedded(t).Mock(test.provider, variant.Name)
			if err != nil {
				t.Fatal(err)
			}
			checkNotice(t, name+", variant "+variant.Name, configure(t, source), notice(test.query, test.body), test.wantType)
		}
	}
}

// checkNotice verifies a request twice at a secret URL, and once at an open one. wantType is "" for a refusal.
func checkNotice(t *testing.T, name string, v *providers.Verifier, r *providers.Request, wantType string) {
	t.Helper()
	first, err := v.Verify(r)
	if (err == nil) != (wantType != "") {
		t.Errorf("%s: Verify = %+v, %v, want the type %q", name, first, err, wantType)
	}
	if err != nil {
		return
	}

	item := first[0]
	hasKeys := item.OrderingKey != "" || item.BizKey != "" || item.FormerID != "" || !item.EventTime.IsZero()
	if item.MessageType != wantType || item.Secret >= 0 || hasKeys || item.Query != r.RawQuery {
		t.Errorf("%s: the message is %+v, want the type %q, the query, and no secret or keys", name, item, wantType)
	}
	if again, _ := v.Verify(r); again[0].MessageID == item.MessageID {
		t.Errorf("%s: the request makes a later one a duplicate", name)
	}

	r.AtSecretURL = false
	if _, err := v.Verify(r); reasonOf(err) != providers.NoSignature {
		t.Errorf("%s: at an open URL, Verify = %v, want %s", name, err, providers.NoSignature)
	}
}

// Mercado Pago's IPN has a signature that no secret verifies. inboxd neither keeps it nor makes a valid one.
func TestUnsignedKindGetsNoSignature(t *testing.T) {
	t.Parallel()
	source := &inbox.Source{Provider: "mercadopago", Secrets: []inbox.Secret{"secret"}}
	r := notice(ipnQuery, ipnBody)
	r.Header.Set("X-Signature", "ts=1,v1="+hexMAC("another", "ts:1;"))
	items, err := configure(t, source).Verify(r)
	if err != nil || items[0].TokenHeader != "X-Signature" {
		t.Fatalf("Verify = %+v, %v, want a message without the signature", items, err)
	}

	signer, err := embedded(t).Resigner(source)
	if err != nil {
		t.Fatal(err)
	}
	out := &providers.ResignRequest{Query: r.RawQuery, Header: r.Header, Body: r.Body}
	if made, err := signer.Sign(out, providers.OriginalRequest{}, 0, now); !errors.Is(err, providers.ErrUnverified) {
		t.Errorf("Sign = %q, %v, want %v", made, err, providers.ErrUnverified)
	}
	if made := signer.Renew(out, now); made != nil {
		t.Errorf("Renew = %q, want nothing", made)
	}

	source.Settings = []byte(`{"timestamp": {"tolerance": "5m"}}`)
	r.Header.Set("X-Signature", "ts=1,v1="+hexMAC("secret", "ts:1;"))
	if _, err := configure(t, source).Verify(r); reasonOf(err) != providers.TimestampTooOld {
		t.Errorf("with a captured signature, Verify = %v, want %s", err, providers.TimestampTooOld)
	}
}

func TestMistakesInAlsoUnsigned(t *testing.T) {
	t.Parallel()
	const sheet = `name: own
about: A test.
secrets: {secret: a text}
signature: {scheme: token, in: "header:X-Token"}
message_id: "{json:id}"
`
	const kind = `also_unsigned: {when: [{value: "{query:a}", present: true}], message_type: "{query:a}"}` + "\n"
	for keys, want := range map[string]string{
		`also_unsigned: {message_type: "{query:a}"}`:                   "needs when",
		`also_unsigned: {when: [], message_type: "{query:a}"}`:         "needs when",
		`also_unsigned: {when: [{value: "{query:a}", present: true}]}`: "and message_type",
		kind + `items: {in: "json:all"}`:                               "in a sheet with items",
		kind + `settings: [items]`:                                     "in a sheet with items",
	} {
		folder := t.TempDir()
		if err := os.WriteFile(filepath.Join(folder, "own.yaml"), []byte(sheet+keys), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := providers.Load(folder); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: Load = %v, want %q", keys, err, want)
		}
	}
}
