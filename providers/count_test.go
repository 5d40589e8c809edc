package providers

import (
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
)

func TestCount(t *testing.T) {
	catalog, err := Embedded()
	if err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		settings, body string
		want           int
	}{
		{`{}`, `[1, 2]`, 1},
		{`{"items": "json:events"}`, `{"events": [{}, {"id": [1, 2]}, {}]}`, 3},
		{`{"items": "json:events"}`, `{"events": []}`, 1},
		{`{"items": "json:events"}`, `{"events": {}}`, 1},
		{`{"items": "json:events"}`, `events`, 1},
		{`{"items": "json:e"}`, "{\x00\"\x00e\x00\"\x00:\x00[\x001\x00,\x002\x00]\x00}\x00", 2}, // UTF-16
	} {
		verifier, err := catalog.Configure(&inbox.Source{Provider: "none", Settings: []byte(test.settings)})
		if err != nil {
			t.Fatal(err)
		}
		if got := verifier.Count(Request{Body: []byte(test.body)}); got != test.want {
			t.Errorf("with %s Count(%s) = %d, want %d", test.settings, test.body, got, test.want)
		}
	}
}
