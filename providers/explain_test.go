package providers_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

func TestRefusalsSayWhy(t *testing.T) {
	const one, many = `{"message_id": "{json:id}"}`, `{"message_id": "{json:id}", "items": "json:events"}`
	packed := gzipped([]byte(`{"id":"a"}`))
	for _, tt := range []struct{ settings, body, want string }{
		{one, `{}`, "{json:id} is missing or empty"},
		{one, `{"id":"` + strings.Repeat("x", 513) + `"}`, "{json:id} has more than 512 bytes"},
		{one, `{"id":"\u0000"}`, "{json:id} contains a NUL byte"},
		{one, `{"id":"\ud800"}`, "{json:id} is not valid Unicode"},
		{one, `{"id":1,"id":2}`, "{json:id} occurs twice"},
		{one, `{"id":{"a":1}}`, "{json:id} is an object or an array"},
		{one, `{"id"`, "the body is not valid JSON"},
		{one, string(packed[:len(packed)-3]), "the body is damaged or incomplete gzip"},
		{many, `{"events":3}`, "the body has no array of items at json:events"},
		{many, `{"events":[{"id":1},{},{"id":3}]}`, "item 2 of 3 has no id: {json:id} is missing or empty"},
		{
			many, `{"events":[{"id":true},{"id":2}` + strings.Repeat(`,{}`, 12) + `]}`,
			"item 1 of 14 has no id: {json:id} is a boolean. " +
				"Other items without an id: 3, 4, 5, 6, 7, 8, 9, 10, 11, 12 and 2 more",
		},
	} {
		_, err := noneWith(t, tt.settings).Verify(&providers.Request{Body: []byte(tt.body)})
		if got := refusal(err).Detail; got != tt.want {
			t.Errorf("%.40q: the detail is %q, want %q", tt.body, got, tt.want)
		}
	}
}

func TestRemarks(t *testing.T) {
	v := noneWith(t, `{"message_id": ["{json:id}", "body:{sha256:body}"], "message_type": "{json:type}",
		"ordering_key": "{json:key}", "event_time": {"from": "{json:at}", "unit": "date"}}`)
	long := `"` + strings.Repeat("x", 513) + `"`
	for body, want := range map[string][]string{
		`{"id":1,"type":"a","key":"k"}`: nil,
		`{}`:                            nil,
		`{"id":` + long + `}`:           {"message_id: {json:id} has more than 512 bytes, so it was not used"},
		`{"type":` + long + `}`:         {"message_type: {json:type} has more than 512 bytes, so it was not used"},
		`{"type":"\ud800"}`:             {"message_type: {json:type} is not valid Unicode, so it was not used"},
		`{"key":` + long + `}`:          {"ordering_key: {json:key} has more than 512 bytes, so it is stored with a hash"},
		`{"key":[1]}`: {
			"ordering_key: {json:key} is an object or an array, so the message has no such key",
		},
		`{"at":"Monday"}`: {
			"event_time: {json:at} is not a time in the unit date, so the message has no event time",
		},
	} {
		items, err := v.Verify(&providers.Request{Body: []byte(body)})
		if err != nil || !slices.Equal(items[0].Remarks, want) {
			t.Errorf("%.40s: Verify = %+v, %v, want the remarks %q", body, items, err, want)
		}
	}
}

func TestKeysKeepTheirIdentity(t *testing.T) {
	long := strings.Repeat("x", 600)
	texts := []string{
		long + "1", long + "2", `a\u0000`, `b\u0000`, "a\xff", "a\xfe", `\ud800`, `\ud801`, `\\ud800`, `a\nb`, `a\nc`,
		"a/b", "a/c", `\u0001`,
	}
	for _, key := range []string{`"{json:k}"`, `"{json:k}/{json:n}"`, `{"fields": ["json:k", "json:n"]}`} {
		v := noneWith(t, `{"ordering_key": `+key+`, "biz_key": {"types": ["*"], "from": `+key+`}}`)
		seen := map[string]bool{"": true}
		for _, text := range texts {
			var keys []string
			for _, other := range []string{"1", "2"} {
				items, err := v.Verify(&providers.Request{Body: []byte(`{"k":"` + text + `","n":1,"other":` + other + `}`)})
				if err != nil {
					t.Fatal(err)
				}
				keys = append(keys, items[0].OrderingKey, items[0].BizKey)
			}
			if len(slices.Compact(keys)) != 1 || seen[keys[0]] || inbox.WhyUnstorable(keys[0]) != "" {
				t.Errorf("%s of %.20q: the key is %q, want one that no other text has", key, text, keys[0])
			}
			seen[keys[0]] = true
		}
	}

	queue := configure(t, &inbox.Source{Provider: inbox.ProviderQueue})
	for _, key := range []string{long, "\xff\x00", "a\tb"} {
		items, err := queue.Verify(&providers.Request{Header: http.Header{"Message-Id": {"1"}, "Ordering-Key": {key}}})
		if err != nil || items[0].OrderingKey != inbox.StoredKey(key) {
			t.Errorf("%.20q: Verify = %+v, %v", key, items, err)
		}
	}
}
