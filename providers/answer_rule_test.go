package providers_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

const (
	sfRoutes     = `{"Body":{"WaybillRoute":[{"id":"1","mailno":"SF1"}]}}`
	sfOrderState = `{"orderState":[{"orderNo":"1001"}]}`
	sfFailure    = "the return_code 1000, the Head ERR or success set to false"
	gbk          = "\xb3\xc9\xb9\xa6\xd5\x5c" // its last byte is a backslash in ASCII
)

// advisedRule returns the settings for the answer that a sheet's notes give.
func advisedRule(t *testing.T, provider string) string {
	p, _ := embedded(t).Provider(provider)
	notes := strings.Join(p.Facts.Notes(), " ")
	var settings json.RawMessage
	err := json.NewDecoder(strings.NewReader(notes[max(strings.Index(notes, `{"answer"`), 0):])).Decode(&settings)
	if err != nil {
		t.Fatalf("read the settings in the notes of %s: %v", provider, err)
	}
	return string(settings)
}

func TestAnswerRules(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		provider, variant, settings, request string

		successes []string
		failures  map[string]string // with what the error says of each
	}{
		"alipay": {
			provider: "alipay", successes: []string{"success", "\r\n\r\nsuccess\r\n", "SUCCESS", `"success"`},
			failures: map[string]string{
				"fail": "the text fail", "": "an empty body", `"fail"`: `the text "fail"`,
				"unsuccessful": "the text unsuccessful", "fail: Ann Lee": "13 bytes that begin with fail",
				"ann@example.com": "15 bytes of other text", "13800138000": "11 bytes of other text",
				`{"msg":"fail"}`:           "14 bytes of other JSON, with a word for failure",
				"\u9a8c\u7b7e\u5931\u8d25": "12 bytes of other text, with a word for failure",
				`{"msg":"FAILED"}`:         "16 bytes of other JSON, with a word for failure",
				`{"msg":"\u5931\u8D25"}`:   "22 bytes of other JSON, with a word for failure",
			},
		},
		"kuaidi100": {
			provider: "kuaidi100", request: "param=%7B%7D",
			successes: []string{
				`{"message": "stored", "returnCode": "200", "result": true}`, `{"result":"true"}`,
				"{\"result\":true,\"message\":\"\xb3\xc9\xb9\xa6\"}", "<pushResponse><result>true</result></pushResponse>",
				`{"Result":true,"ReturnCode":"200"}`, `{"result":true}null`, `{"message":"` + gbk + `","result":true}`,
				`{"old":{"result":false},"Result":true}`, "<r><result>true</result><old><result>false</result></old></r>",
			},
			failures: map[string]string{
				`{"result":"false","returnCode":"200"}`: "the result false", `{"result":false}`: "the result false",
				"": "an empty body", `{"a":1}`: "7 bytes of other JSON", "<html><p>": "9 bytes that begin with <html>",
				`{"Result":false,"old":{"result":true}}`: "the result false", `{"old":{"result":true}}`: "23 bytes of other JSON",
				`{"result":true}{"result":false}`: "the result false", `{"a":"` + gbk + `","result":false}`: "the result false",
				"<r><old><result>true</result></old><result>false</result></r>": "the result false",
			},
		},
		"kuaidi100 in XML": {
			provider: "kuaidi100", request: "param=%3CpushRequest%2F%3E", successes: []string{"", "ok", "<done/>"},
			failures: map[string]string{"<r><result> false </result></r>": "the result false"},
		},
		"SF's routes": {
			provider: "sf-express", variant: "by-waybill", request: sfRoutes,
			successes: []string{
				`{"return_code":"0000"}`, `{"Return_Code": "0000"}null`, `{"return_msg":"` + gbk + `","return_code":"0000"}`,
				`{"return_code":"0000","success":false}`, `{"success":false,"msg":"` + gbk + `","return_code":"0000"}`,
			},
			failures: map[string]string{
				`{"return_code":"2000"}`: "JSON whose return_code is 2000", "OK": "the text OK",
				`{"success":"true"}`: "18 bytes of other JSON",
			},
		},
		"SF's order state": {
			provider: "sf-express", variant: "by-waybill", request: sfOrderState,
			successes: []string{
				"", `{"code":"0"}`, `{"success":"true","code":"0","msg":""}`, `{"success":true,"old":{"success":false}}`,
				`{"old":{"success":false}}`,
			},
			failures: map[string]string{
				`{"success":"false","msg":"busy"}`: sfFailure, `{"success":false,"return_code":"500"}`: sfFailure,
				`{"msg":"` + gbk + `","Success":false}`: sfFailure, `{"success":true,"return_code":"1000"}`: sfFailure,
				`{"return_code":"1000"}`: sfFailure, `{"return_code":1000}null`: sfFailure, "<Head>ERR</Head>": sfFailure,
			},
		},
		"SF in XML": {
			provider: "sf-express", variant: "url-token-xml", request: "content=%3CWaybillRoute",
			successes: []string{"<Response>\n<Head> OK </Head></Response>"},
			failures:  map[string]string{"<Head>ERR</Head>": "XML whose Head is ERR", "": "an empty body"},
		},
		"SF with a digest": {
			provider: "sf-express", variant: "msg-digest", successes: []string{"", "fail", `{"return_code":"200"}`},
			failures: map[string]string{
				`{"return_code":1000}`: sfFailure, "<R><Head>ERR</Head></R>": sfFailure, `{"success":"false"}`: sfFailure,
			},
		},
		"worldpay": {
			provider: "worldpay", variant: "wpg", successes: []string{"[OK]", `"[OK]"`, "<p>\n[OK]\n</p>"},
			failures: map[string]string{"OK": "the text OK"},
		},
		"cainiao": {
			provider: "cainiao",
			successes: []string{
				"", "[OK]", "{'success': True}", `{"success":true,"old":{"success":false}}`,
				`{"Success":true,"old":{"success":false}}`, "<r><success>true</success><i><success>false</success></i></r>",
				`<?xml version="1.0"?> <r><a/><b>1</b> <success>true</success><i><success>false</success></i></r>`,
				"<r><i><success>false</success></i><success>true</success><b>1</b></r>",
			},
			failures: map[string]string{
				"<r><i><success>true</success></i><success>false</success></r>":        "success set to false",
				"<r><success>false</success><i><success>true</success></i></r>":        "success set to false",
				"<r><i><success>true</success></i><i><success>false</success></i></r>": "success set to false",
				"<r><success>true</success></r><r><success>false</success></r>":        "success set to false",
				`{"Success":false}null`: "success set to false",

				`{"success":false}`: "success set to false", "<r><success>false</success></r>": "success set to false",
			},
		},
		"adyen's note": {
			provider: "adyen", settings: advisedRule(t, "adyen"),
			successes: []string{"[accepted]", `{"notificationResponse":"[accepted]"}`},
			failures:  map[string]string{"[rejected]": "the text [rejected]", "not accepted": "12 bytes that begin with not"},
		},
		"zuora's note": {
			provider: "zuora", settings: advisedRule(t, "zuora"), successes: []string{"", `{"success":true}`},
			failures: map[string]string{`{"success":false}`: "success set to false"},
		},
		"a source replaces the whole rule": {
			provider: "alipay", settings: `{"answer":{"failed":[{"value":"{trim:body}","equals":"no"}]}}`,
			successes: []string{"fail"}, failures: map[string]string{"no": "a body in which {trim:body} is no"},
		},
	} {
		source := &inbox.Source{Provider: c.provider, Variant: c.variant, Settings: []byte(c.settings)}
		scheme, err := embedded(t).ResignScheme(source)
		if err != nil || scheme.Answer == nil {
			t.Fatalf("%s has no rule: %v", name, err)
		}
		request := &providers.ResignRequest{
			Header: http.Header{"Content-Type": {"application/x-www-form-urlencoded"}}, Body: []byte(c.request),
		}
		for _, answer := range c.successes {
			if wrong := scheme.Answer.Judge(request, []byte(answer)); wrong != nil {
				t.Errorf("%s: Judge(%q) = %+v, want a success", name, answer, wrong)
			}
		}
		for answer, want := range c.failures {
			if wrong := scheme.Answer.Judge(request, []byte(answer)); wrong == nil || wrong.Got != want {
				t.Errorf("%s: Judge(%q) = %+v, want %s", name, answer, wrong, want)
			}
		}
	}
}

func TestStatedFailures(t *testing.T) {
	t.Parallel()
	const onlyFailures = `{"answer":{"failed":[{"value":"{trim:body}","equals":"no"}]}}`
	for _, c := range []struct {
		provider, settings, answer string
		stated                     bool
	}{
		{"alipay", "", "ok", false},
		{"alipay", "", "", false},
		{"alipay", "", "ann@example.com", false},
		{"alipay", "", "fail", true},
		{"alipay", "", `"FAILURE"`, true},
		{"alipay", "", "verify_fail", true},
		{"alipay", "", "error: no such order", true},
		{"alipay", "", "\u9a8c\u7b7e\u5931\u8d25", true},
		{"alipay", onlyFailures, "no", true},
		{"kuaidi100", "", `{"result":false}`, true},
	} {
		scheme, err := embedded(t).ResignScheme(&inbox.Source{Provider: c.provider, Settings: []byte(c.settings)})
		if err != nil {
			t.Fatal(err)
		}
		request := &providers.ResignRequest{
			Header: http.Header{"Content-Type": {"application/x-www-form-urlencoded"}}, Body: []byte("param=%7B%7D"),
		}
		if wrong := scheme.Answer.Judge(request, []byte(c.answer)); wrong == nil || wrong.Stated != c.stated {
			t.Errorf("%s: Judge(%q) = %+v, want stated: %t", c.provider, c.answer, wrong, c.stated)
		}
	}
}

func TestNoAnswerRule(t *testing.T) {
	t.Parallel()
	for provider, settings := range map[string]string{
		"adyen": "", "zuora": "", "worldpay": "", "paypal": "", "kuaidi100": `{"answer":{"accepted":[]}}`,
	} {
		scheme, err := embedded(t).ResignScheme(&inbox.Source{Provider: provider, Settings: []byte(settings)})
		if err != nil || scheme.Answer != nil {
			t.Errorf("%s has the rule %v, %v, want none", provider, scheme.Answer, err)
		}
	}
}

func TestMistakesInAnswerRules(t *testing.T) {
	t.Parallel()
	for rule, want := range map[string]string{
		`"accepted":[{"value":"{trim:header:X}","equals":"a"}]`: "may read only",
		`"failed":[{"value":"{payload:a}","equals":"a"}]`:       "may read only",
		`"failed":[{"value":"{json:a}","among":"config:a"}]`:    "may read only",
		`"accepted":[{"value":"{json:a}"}]`:                     "needs value",
		`"accepted_text":"a"`:                                   "needs accepted",
		`"failed_text":"a"`:                                     "needs failed",
		`"body":"a"`:                                            "is fixed by the provider",
	} {
		source, _ := embedded(t).Mock("cainiao", "")
		source.Settings = []byte(`{"answer":{` + rule + `}}`)
		if _, err := embedded(t).Configure(source); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("Configure with %s = %v, want %q", rule, err, want)
		}
	}
}

// A push without routes is one message, and reaches the app unchanged.
func TestOptionalItems(t *testing.T) {
	t.Parallel()
	source := &inbox.Source{Provider: "sf-express", Variant: "by-waybill", Secrets: []inbox.Secret{"sf-4c1d"}}
	v, err := embedded(t).Configure(source)
	if err != nil {
		t.Fatal(err)
	}
	signer, _ := embedded(t).Resigner(source)
	for body, key := range map[string]string{
		sfRoutes: "SF1", sfOrderState: "", `{"Body":{"WaybillRoute":null}}`: "", "content=fee": "",
	} {
		items, err := v.Verify(&providers.Request{RawQuery: "token=sf-4c1d", Body: []byte(body), Now: now})
		if err != nil || len(items) != 1 || items[0].OrderingKey != key {
			t.Fatalf("Verify(%s) = %+v, %v, want one message with the key %q", body, items, err, key)
		}
		if sent := signer.Batch(items[0].Body, items[0].Envelope); string(sent) != body {
			t.Errorf("the app gets %s, want %s", sent, body)
		}
	}
}

func TestScansWithOneID(t *testing.T) {
	t.Parallel()
	source := &inbox.Source{Provider: "sf-express", Variant: "by-waybill", Secrets: []inbox.Secret{"sf-4c1d"}}
	v, err := embedded(t).Configure(source)
	if err != nil {
		t.Fatal(err)
	}
	const body = `{"Body":{"WaybillRoute":[
		{"id":"1","mailno":"SF1","opCode":"50","acceptTime":"2026-01-01 08:00:00"},
		{"id":"1","mailno":"SF1","opCode":"80","acceptTime":"2026-01-01 08:00:00"},
		{"id":"1","mailno":"SF1","opCode":"80","acceptTime":"2026-01-01 09:00:00"}]}}`
	items, err := v.Verify(&providers.Request{RawQuery: "token=sf-4c1d", Body: []byte(body), Now: now})
	ids := map[string]bool{}
	for _, item := range items {
		ids[item.MessageID] = true
	}
	if err != nil || len(ids) != 3 {
		t.Errorf("Verify gives the ids %v, %v, want three", ids, err)
	}
}
