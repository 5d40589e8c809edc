package providers_test

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

const querySecret = "c2hvcA+secret/of/the/shop"

func queryVerifier(t *testing.T, source inbox.Source) *providers.Verifier {
	t.Helper()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	v, err := catalog.Configure(&source)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

// withQuery verifies a request that has one message. signed is the text whose HMAC it has in X-Signature.
func withQuery(t *testing.T, v *providers.Verifier, query, body, signed string) providers.Item {
	t.Helper()
	items, err := v.Verify(&providers.Request{
		Method: http.MethodPost, RawQuery: query, URL: "https://in.example/?" + query, Body: []byte(body),
		Header: http.Header{"X-Signature": {queryMAC(signed)}}, Now: time.Unix(1_700_000_000, 0),
	})
	if err != nil {
		t.Fatalf("?%s: %v", query, err)
	}
	return items[0]
}

func queryMAC(text string) string {
	mac := hmac.New(sha256.New, []byte(querySecret))
	mac.Write([]byte(text))
	return hex.EncodeToString(mac.Sum(nil))
}

func hmacSource(settings string) inbox.Source {
	return inbox.Source{
		Provider: "hmac", Secrets: []inbox.Secret{querySecret}, QueryInID: true, Settings: json.RawMessage(settings),
	}
}

func TestStoredQuery(t *testing.T) {
	t.Parallel()
	source := hmacSource(`{"signature": {"in": "header:X-Signature"}, "message_id": "{sha256:body}",
		"ordering_key": "{query:key}"}`)
	source.AccessKeys = []inbox.AccessKey{{Secret: "path-token-0123456789"}, {Username: "shop", Secret: "s3same"}}
	v := queryVerifier(t, source)
	const data = "order_key=wc_1&payment_token=t&token_ws=t&auth_code=7&code=00&signature_required=1&author=a&design=b"
	for _, tt := range []struct {
		name, query, want string
		dropped           []string
	}{
		{"order and escapes stay", "b=%2c+,&&a&b=%zz;c=", "b=%2c+,&&a&b=%zz;c=", nil},
		{"bytes that no URL may contain", "a=\xff\xc3\xa9 #", "a=%FF%C3%A9%20%23", nil},
		{"business values", data, data, nil},
		{"a parameter that the source reads", "key=17", "key=17", nil},
		{
			"credentials", "apiKey=a&id=1&access%5Ftoken=b&X-Amz-Signature=c&sig=d&sig=e", "id=1",
			[]string{"apiKey", "access_token", "X-Amz-Signature", "sig"},
		},
		{"usual names of credentials", "token=a&code=" + strings.Repeat("k", 56), "", []string{"token", "code"}},
		{
			"other tokens and keys", "private_token=a&clientToken=b&urltoken=c&APP_KEY=d&signing-key=e&key2=f", "",
			[]string{"private_token", "clientToken", "urltoken", "APP_KEY", "signing-key", "key2"},
		},
		{"business tokens and keys", "nextPageToken=a&idempotency_key=b", "nextPageToken=a&idempotency_key=b", nil},
		{"after a semicolon", "id=1;a=2;token=b&c=3;api_key=d;e", "id=1;a=2&c=3", []string{"token", "api_key"}},
		{"the secret", "a=" + querySecret + "&b=" + url.QueryEscape("/?c="+querySecret), "", []string{"a", "b"}},
		{"the secret where the source reads", "key=" + querySecret, "", []string{"key"}},
		{"the secret as a name", querySecret + "=1&s3same", "", []string{"a parameter"}},
		{"access keys", "t=path-token-0123456789&p=s3same&q=s3same2", "q=s3same2", []string{"t", "p"}},
	} {
		var remarks []string
		for _, name := range tt.dropped {
			remarks = append(remarks, "query: "+name+" looks like a credential, so it was not stored")
		}
		got := withQuery(t, v, tt.query, "{}", "{}")
		got.Remarks = slices.DeleteFunc(got.Remarks, func(r string) bool { return !strings.HasPrefix(r, "query:") })
		if got.Query != tt.want || !slices.Equal(got.Remarks, remarks) {
			t.Errorf("%s: the query is %q with the remarks %q, want %q and %q",
				tt.name, got.Query, got.Remarks, tt.want, remarks)
		}
	}
}

// The results of a second request with the first one's body.
const (
	isDuplicate   = "a duplicate"
	isQuarantined = "quarantined"
	isMessage     = "a new message"
)

func secondRequest(first, second providers.Item) string {
	switch {
	case first.MessageID != second.MessageID:
		return isMessage
	case first.QueryHash != second.QueryHash:
		return isQuarantined
	}
	return isDuplicate
}

func TestQueryTellsRequestsApart(t *testing.T) {
	t.Parallel()
	const body = `{"id": "1"}`
	open := func(settings string) inbox.Source {
		return inbox.Source{Provider: "none", QueryInID: true, Settings: json.RawMessage(settings)}
	}
	signing := func(signed string) inbox.Source {
		return hmacSource(`{"signature": {"in": "header:X-Signature"}, "message_id": "{sha256:body}",
			"signed": "` + signed + `"}`)
	}
	token := inbox.Source{Provider: "shippit", Secrets: []inbox.Secret{querySecret, "an older token"}, QueryInID: true}
	inQuery := hmacSource(`{"signature": {"in": "query:proof"}, "message_id": "{sha256:body}",
		"signed": "{query:at}.{body}", "timestamp": {"in": "query:at", "unit": "s", "tolerance": "5m"}}`)
	proof := func(at string) [2]string { return [2]string{"at=" + at + "&proof=" + queryMAC(at+"."+body)} }
	signedURL := func(query string) [2]string { return [2]string{query, "https://in.example/?" + query + body} }
	for _, tt := range []struct {
		name          string
		source        inbox.Source
		body          string
		first, second [2]string // the query, and the signed text
		want          string
	}{
		{"another value", open(`{}`), "", [2]string{"id=101"}, [2]string{"id=102"}, isMessage},
		{"no query", open(`{}`), "", [2]string{"id=101"}, [2]string{""}, isMessage},
		{"a moved boundary", open(`{}`), "", [2]string{"a=1%26b=2"}, [2]string{"a=1&b=2"}, isMessage},
		{"a malformed escape", open(`{}`), "", [2]string{"a=%x1"}, [2]string{"a=%x2"}, isMessage},
		{"order and escapes", open(`{}`), "", [2]string{"a=x+y&b=,"}, [2]string{"b=%2C&a=x%20y&"}, isDuplicate},
		{"another credential", open(`{}`), "", [2]string{"a=1&api_key=1"}, [2]string{"a=1&api_key=2"}, isDuplicate},
		{"a token beside a body", open(`{}`), body, [2]string{"token=1"}, [2]string{"token=2"}, isQuarantined},
		{"the same token", open(`{}`), body, [2]string{"token=1"}, [2]string{"token=1"}, isDuplicate},
		{"an unknown kind of key", open(`{}`), body, [2]string{"a_key=1"}, [2]string{"a_key=2"}, isQuarantined},
		{"behind a credential", open(`{}`), body, [2]string{"sig=1;a=1"}, [2]string{"sig=1;a=2"}, isQuarantined},
		{
			"a token beside a provider's id", open(`{"message_id": "{json:id}"}`), body,
			[2]string{"token=1"},
			[2]string{"token=2"},
			isDuplicate,
		},
		{"a token without a body", open(`{}`), "", [2]string{"token=1"}, [2]string{"token=2"}, isQuarantined},
		{"a stored source", inbox.Source{Provider: "none"}, "", [2]string{"id=1"}, [2]string{"id=2"}, isQuarantined},
		{
			"a provider's id", open(`{"message_id": "{json:id}"}`), body,
			[2]string{"a=1"},
			[2]string{"a=2"},
			isQuarantined,
		},
		{
			"an ignored parameter", open(`{"duplicate": {"without": ["query:try"]}}`), body,
			[2]string{"a=1&try=1"},
			[2]string{"a=1&try=2"},
			isDuplicate,
		},
		{
			"a rotated token", token, body,
			[2]string{"token=an+older+token"},
			[2]string{"token=" + url.QueryEscape(querySecret)},
			isDuplicate,
		},
		{
			"a query beside a token", token, body,
			[2]string{"token=an+older+token&a=1"},
			[2]string{"token=an+older+token&a=2"},
			isMessage,
		},
		{
			"data beside a secret", token, body,
			[2]string{"token=an+older+token&a=1,an+older+token"},
			[2]string{"token=an+older+token&a=2,an+older+token"},
			isQuarantined,
		},
		{
			"the same data beside a rotated secret", token, body,
			[2]string{"token=an+older+token&a=1,an+older+token"},
			[2]string{"token=an+older+token&a=1," + url.QueryEscape(querySecret)},
			isDuplicate,
		},
		{"a retry with a new signature", inQuery, body, proof("1700000000"), proof("1700000009"), isDuplicate},
		{
			"unsigned beside a signed body", signing("{body}"), body,
			[2]string{"a=1", body},
			[2]string{"a=2", body},
			isQuarantined,
		},
		{
			"a signed parameter", signing("{query:a}.{body}"), body,
			[2]string{"a=1", "1." + body},
			[2]string{"a=2", "2." + body},
			isMessage,
		},
		{
			"unsigned beside a signed parameter", signing("{query:a}.{body}"), body,
			[2]string{"a=1", "1." + body},
			[2]string{"a=1&b=2", "1." + body},
			isQuarantined,
		},
		{
			"a malformed repetition", signing("{query:a}.{body}"), body,
			[2]string{"a=1", "1." + body},
			[2]string{"a=1&a=2;", "1." + body},
			isQuarantined,
		},
		{"a signed URL", signing("{url}{body}"), body, signedURL("a=1"), signedURL("a=2"), isMessage},
	} {
		v := queryVerifier(t, tt.source)
		first := withQuery(t, v, tt.first[0], tt.body, tt.first[1])
		second := withQuery(t, v, tt.second[0], tt.body, tt.second[1])
		if got := secondRequest(first, second); got != tt.want {
			t.Errorf("%s: the second request is %s, want %s", tt.name, got, tt.want)
		}
		if strings.Contains(second.Query, "proof") || strings.Contains(second.Query, "token") {
			t.Errorf("%s: the stored query is %q", tt.name, second.Query)
		}
	}
}

// Stored ids contain the hash, so a change would make every retry a new message.
func TestQueryInIDIsStable(t *testing.T) {
	t.Parallel()
	v := queryVerifier(t, inbox.Source{Provider: "none", QueryInID: true})
	body := sha256.Sum256(nil)
	query := sha256.Sum256([]byte("2:id3:1015:topic7:payment"))
	want := "body:" + hex.EncodeToString(body[:]) + "~q" + hex.EncodeToString(query[:16])
	if got := withQuery(t, v, "topic=payment&id=101", "", "").MessageID; got != want {
		t.Errorf("the id is %s, want %s", got, want)
	}
}

// Twilio's bodySHA256 is stored, because the signed URL contains it. It changes if an event comes in another batch.
func TestQueryOfBatches(t *testing.T) {
	t.Parallel()
	v := queryVerifier(t, inbox.Source{
		Provider: "twilio", Variant: "body-sha256", Secrets: []inbox.Secret{querySecret}, QueryInID: true,
	})
	const event = `{"specversion": "1.0", "id": "EZ1"}`
	var last []providers.Item
	for _, batch := range []string{"[" + event + "]", `[{"specversion": "1.0", "id": "EZ0"}, ` + event + "]"} {
		r, err := v.Sign(providers.Draft{URL: "https://in.example/in/sms", Body: []byte(batch), Now: time.Now()})
		if err != nil {
			t.Fatal(err)
		}
		items, err := v.Verify(r)
		if err != nil {
			t.Fatal(err)
		}
		sum := sha256.Sum256([]byte(batch))
		for _, item := range items {
			if want := "bodySHA256=" + hex.EncodeToString(sum[:]); item.Query != want {
				t.Errorf("the query of %s is %q, want %q", item.MessageID, item.Query, want)
			}
		}
		last = append(last, items[len(items)-1])
	}
	if got := secondRequest(last[0], last[1]); got != isDuplicate {
		t.Errorf("the event in another batch is %s, want %s", got, isDuplicate)
	}
}

func TestKeepQuery(t *testing.T) {
	t.Parallel()
	source := inbox.Source{
		Provider: "mollie", Variant: "classic-token", Secrets: []inbox.Secret{querySecret},
		Settings: []byte(`{"keep_query": ["key", "copy"]}`),
	}
	const want = "order_id=89&key=wc_order_1&filter_flag"
	secret := url.QueryEscape(querySecret)
	got := withQuery(t, queryVerifier(t, source), want+"&api_key=1&token="+secret+"&copy="+secret, "id=tr_1", "")
	if got.Query != want {
		t.Errorf("the query is %q, want %q", got.Query, want)
	}
	for _, name := range []string{"token", "query:key", "?key=", "a,b", ""} {
		source.Settings = []byte(`{"keep_query": ["` + name + `"]}`)
		if _, err := embedded(t).Configure(&source); err == nil || !strings.Contains(err.Error(), "keep_query") {
			t.Errorf("Configure with %s = %v, want an error about keep_query", source.Settings, err)
		}
	}
}
