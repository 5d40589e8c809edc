package providers_test

import (
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// Square brackets in a type, as Stripe uses them, match literally.
func TestBizKeyTypeWithBrackets(t *testing.T) {
	const account = "v2.core.account[configuration.merchant].updated"
	for types, want := range map[string]string{
		account: "1", "v2.core.account[configuration.merchant].*": "1", "*": "1", "v2.core.*": "1",
		"v2.core.account[": "", "v2.core.account.updated": "",
	} {
		v := configure(t, &inbox.Source{Provider: "none", Settings: []byte(`{
			"message_type": "{json:type}", "biz_key": {"types": ["` + types + `"], "from": "{json:id}"}
		}`)})
		items, err := v.Verify(&providers.Request{Body: []byte(`{"id":"1","type":"` + account + `"}`), Now: now})
		if err != nil || items[0].BizKey != want {
			t.Errorf("%s: Verify = %+v, %v, want the key %q", types, items, err, want)
		}
	}
}
