package receiver_test

import (
	"encoding/json"
	"reflect"
	"testing"

	"github.com/inboxd/inboxd/internal/lib/pulled"
)

func TestPollIsDecodedAsByEncodingJSON(t *testing.T) {
	for name, items := range map[string]string{
		"no items":           ``,
		"as inboxd writes":   `{"id":"1","body_base64":"YQ=="},{"body_base64":"","id":"2"},{"body_base64":"Pz8/"}`,
		"field in a header":  `{"headers":[{"name":"\"body_base64","value":"\"body_base64\":\"\""}],"body_base64":"YQ=="}`,
		"escaped slash":      `{"body_base64":"YQ=="},{"body_base64":"Pz8\/"}`,
		"space in one item":  `{"body_base64": "YQ=="},{"body_base64":"Yg=="}`,
		"item without body":  `{"id":"1"},{"body_base64":"Yg=="}`,
		"body is not base64": `{"body_base64":"!"}`,
		"body has no end":    `{"body_base64":"YQ==`,
	} {
		text := []byte(`{"items":[` + items + `],"lease_seconds":30}`)
		var got, want pulled.Response
		err := got.Decode(text)
		wantErr := json.Unmarshal(text, &want)
		if !reflect.DeepEqual(err, wantErr) || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %+v and %v, want %+v and %v", name, got, err, want, wantErr)
		}
	}
}
