package providers_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/providers"
)

// The notes name the traps that no sheet can prevent, and a source accepts the settings that they give.
func TestNotesOnPayments(t *testing.T) {
	t.Parallel()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	subjects := map[string][]string{"adyen": {"attempts to pay"}, "stripe": {"draft invoice", "success page"}}
	for _, name := range catalog.Names() {
		p, _ := catalog.Provider(name)
		for _, subject := range subjects[name] {
			if !strings.Contains(strings.Join(p.Facts.Notes(), " "), subject) {
				t.Errorf("%s has no note with %q", name, subject)
			}
		}
		for _, note := range p.Facts.Notes() {
			if at := strings.Index(note, `{"ordering_key"`); at >= 0 && strings.Contains(note, "attempts to pay") {
				wantAccepted(t, catalog, p, note[at:])
			}
		}
	}
}

// wantAccepted gives the settings at the start of a text to each variant that has no successor.
func wantAccepted(t *testing.T, catalog *providers.Catalog, p *providers.Provider, text string) {
	t.Helper()
	for _, v := range p.Variants {
		if v.ReplacedBy != "" {
			continue
		}
		source, err := catalog.Mock(p.Name, v.Name)
		if err != nil {
			t.Fatal(err)
		}
		var settings map[string]any
		_ = json.Unmarshal(source.Settings, &settings) // most mocks have none
		if err = json.NewDecoder(strings.NewReader(text)).Decode(&settings); err == nil {
			source.Settings, _ = json.Marshal(settings)
			_, err = catalog.Configure(source)
		}
		if err != nil {
			t.Errorf("%s, variant %s: %v", p.Name, v.Name, err)
		}
	}
}

func TestAdvisedOrderingKeys(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ provider, body, want string }{
		{"stripe", `{"id": "e", "data": {"object": {"id": "ch", "customer": "cus", "payment_intent": "pi"}}}`, "cus"},
		{"stripe", `{"id": "e", "data": {"object": {"id": "ch", "customer": null, "payment_intent": "pi"}}}`, "pi"},
		{"stripe", `{"id": "e", "data": {"object": {"id": "pi", "customer": null}}}`, "pi"},
		{"revenuecat", `{"event": {"id": "e", "original_transaction_id": "GPA.3", "app_user_id": "now", ` +
			`"original_app_user_id": "first"}}`, "first"},
		{"revenuecat", `{"event": {"id": "e", "app_user_id": "now"}}`, "now"},
		{"xendit", `{"data": {"id": "py", "reference_id": "order-1"}}`, "order-1"},
		{"xendit", `{"id": "inv0", "external_id": "order-1", "status": "EXPIRED"}`, "order-1"},
	} {
		source, err := embedded(t).Mock(test.provider, "")
		if err != nil {
			t.Fatal(err)
		}
		p, _ := embedded(t).Provider(test.provider)
		_, advised, _ := strings.Cut(strings.Join(p.Facts.Notes(), " "), "use the settings ")
		if err := json.NewDecoder(strings.NewReader(advised)).Decode(&source.Settings); err != nil {
			t.Fatal(err)
		}
		if got := itemOf(t, configure(t, source), test.body).OrderingKey; got != test.want {
			t.Errorf("%s: the key of %s is %q, want %q", test.provider, test.body, got, test.want)
		}
	}
}
