package expression_test

import (
	"encoding/json"
	"fmt"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
	"github.com/inboxd/inboxd/providers/vector"
)

func builtinCatalog(t *testing.T) *providers.Catalog {
	t.Helper()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	return catalog
}

// sample returns a mock source, and the signed sample of its sheet with the id ID1.
func sample(t *testing.T, provider, variant string) (*inbox.Source, *inbox.Message) {
	t.Helper()
	catalog := builtinCatalog(t)
	source, err := catalog.Mock(provider, variant)
	if err != nil {
		t.Fatal(err)
	}
	verifier, err := catalog.Configure(source)
	if err != nil {
		t.Fatal(err)
	}
	r, err := verifier.Sign(providers.Draft{
		Path: "/in/mock", URL: "https://mock.example/in/mock", MessageID: "ID1", Now: time.Now(),
	})
	if err != nil {
		t.Fatalf("%s %s: %v", provider, variant, err)
	}
	return source, &inbox.Message{ContentType: r.Header.Get("Content-Type"), Body: r.Body}
}

// TestEverySample checks that the event in each sample has fields, and that none of them is still a wrapped document.
func TestEverySample(t *testing.T) {
	t.Parallel()
	wrapped := regexp.MustCompile(`:"(eyJ|PG|PD|\{\\"|<\?xml|<\w+[ >])|"ciphertext"`)
	catalog := builtinCatalog(t)
	for _, name := range catalog.Names() {
		if name == "hmac" || name == inbox.ProviderQueue {
			continue // the source's owner defines their messages
		}
		provider, _ := catalog.Provider(name)
		for _, variant := range provider.VariantNames() {
			source, m := sample(t, name, variant)
			if got := answer(t, source, m, `event.exists(field, true)`); !got.Yes {
				t.Errorf("%s %s: the event has no fields: %+v", name, variant, got)
			}
			event, err := transform(t, source, m, `event`)
			if err != nil || wrapped.MatchString(event) {
				t.Errorf("%s %s: the event is %s, %v", name, variant, event, err)
			}
		}
	}
}

// TestEveryVector reads the events of all requests that the sheets accept.
func TestEveryVector(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("../../../providers/vector/testdata/*.json")
	if len(files) == 0 {
		t.Fatal("found no vectors", err)
	}
	for _, file := range files {
		vectors, err := vector.Read(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, v := range vectors {
			if v.Expect != "accept" || v.Kind == "handshake" {
				continue
			}
			provider, _ := builtinCatalog(t).Provider(v.Provider)
			m := &inbox.Message{Body: v.Body}
			m.ContentType, _ = v.Headers["Content-Type"].(string)
			key, _ := v.Config["apiv3_key"].(string)
			// Few vectors name their variant, so one of the sheet's variants must read the event.
			isRead := slices.ContainsFunc(provider.VariantNames(), func(variant string) bool {
				source := &inbox.Source{Provider: v.Provider, Variant: variant}
				source.Secrets = []inbox.Secret{inbox.Secret("apiv3_key=" + key)}
				_, err = transform(t, source, m, `[event]`)
				return err == nil && answer(t, source, m, `size(event) >= 0`).Yes
			})
			if !isRead && (v.Provider != "wechatpay" || key != "") {
				t.Errorf("%s %s: the event can't be read: %v", v.Provider, v.Name, err)
			}
		}
	}
}

func TestFieldsOfSamples(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ provider, variant, text, want string }{
		{"alipay", "", `toMinor(event.total_amount, "CNY")`, `4200`},
		{"apple-app-store", "", `event.notificationUUID`, `"ID1"`},
		{"aws-sns", "", `event.order`, `"1001"`},
		{"braintree", "", `event.notification.subject.subscription.price`, `"42.00"`},
		{"google-play-rtdn", "", `event.subscriptionNotification.purchaseToken`, `"ID1"`},
		{"kuaidi100", "salt", `event.lastResult.data[0].context`, `"已签收"`},
		{"recurly", "xml", `xml.new_subscription_notification.subscription.state`, `"active"`},
		{"sf-express", "msg-digest", `parseJSON(form.msgData).WaybillRoute[0].opCode`, `"80"`},
		{"slack", "", `event.event.channel`, `"C0001"`},
		{"wechatpay", "", `event.amount.total`, `4200`},
	} {
		source, m := sample(t, test.provider, test.variant)
		wantValue(t, source, m, test.text, test.want)
	}
}

func TestUnwrapping(t *testing.T) {
	t.Parallel()
	sns := func(message string) string {
		body, _ := json.Marshal(map[string]string{"Message": message})
		return string(body)
	}
	for _, test := range []struct{ provider, body, text, want string }{
		{"slack", "payload=" + url.QueryEscape(`{"type": "block_actions"}`), `event.type`, `"block_actions"`},
		{"slack", "command=%2Forder", `event.command`, `"/order"`},
		{"github", `{"title": "&payload={}&", "payload": "{}", "id": 7}`, `event.id`, `7`},
		{"aws-sns", sns("[ALARM] 42"), `event`, `"[ALARM] 42"`},
		{"aws-sns", sns("42"), `event`, `"42"`},
		{"aws-sns", sns("[42]"), `event[0]`, `42`},
		{"aws-sns", sns("<a>b</a>"), `event.a`, `"b"`},
	} {
		wantValue(t, &inbox.Source{Provider: test.provider}, withBody(test.body), test.text, test.want)
	}
	_, encrypted := sample(t, "wechatpay", "")
	for _, test := range []struct{ provider, body, want string }{
		{"kuaidi100", `{"status": "forged", "x": "&sign=1&param=PRIVATE&"}`, "signs a form"},
		{"kuaidi100", `param={}&param=PRIVATE`, "ambiguous"},
		{"aws-sns", `{"Message": "{}", "Message": "PRIVATE"}`, "ambiguous"},
		{"google-play-rtdn", `{"message": {"data": "PRIVATE!"}}`, "isn't base64"},
		{"google-play-rtdn", fmt.Sprintf(`{"message": {"data": %q}}`, encoded("PRIVATE\xff")), "nor UTF-8 text"},
		{"apple-app-store", `{"signedPayload": "PRIVATE"}`, "isn't a JWS"},
		{"wechatpay", string(encrypted.Body), "add the secret apiv3_key"},
		{"PRIVATE", `{}`, "sheet or variant is unknown"},
	} {
		wantFailure(t, &inbox.Source{Provider: test.provider}, withBody(test.body), `event`, test.want)
	}
}

func TestEncryptedEventAfterNewKey(t *testing.T) {
	t.Parallel()
	source, m := sample(t, "wechatpay", "")
	old, other := source.Secrets, []inbox.Secret{inbox.Secret("apiv3_key=" + strings.Repeat("k", 32))}
	source.Secrets = other
	wantFailure(t, source, m, `event`, "no apiv3_key of the source decrypts")
	source.Secrets = slices.Concat(other, old)
	wantValue(t, source, m, `event.out_trade_no`, `"1001"`)
}
