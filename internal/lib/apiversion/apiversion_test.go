package apiversion_test

import (
	"testing"

	"github.com/inboxd/inboxd/internal/lib/apiversion"
)

func TestSelected(t *testing.T) {
	t.Parallel()
	const reordered = `{"ordering_key":"{json:id}","duplicate":{"without":["json:pending_webhooks"],"own_message":true}}`
	for name, test := range map[string]struct {
		provider, settings string
		want               bool
	}{
		"another order and other settings": {"stripe", reordered, true},
		"another provider":                 {"hmac", reordered, false},
		"no settings":                      {"stripe", "", false},
		"only own_message":                 {"stripe", `{"duplicate": {"own_message": true}}`, false},
	} {
		if got := apiversion.Selected(test.provider, []byte(test.settings)); got != test.want {
			t.Errorf("%s: Selected = %v, want %v", name, got, test.want)
		}
	}
}
