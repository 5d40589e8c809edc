package providers_test

import (
	"slices"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// Each variant must read the same from a state, and find its customer by a lookup key.
func TestStates(t *testing.T) {
	t.Parallel()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	samples := map[string]struct{ messageType, body, belongsTo, customer string }{
		"stripe": {
			"customer.subscription.deleted", `{"data": {"object": {"object": "subscription", "id": "s", "customer": "c"}}}`,
			"s", "c",
		},
		"paddle": {
			"subscription.canceled", `{"event_type": "subscription.canceled", "data": {"id": "s", "customer_id": "c"}}`,
			"s", "c",
		},
		"lemonsqueezy": {
			"subscription_expired", `{"data": {"type": "subscriptions", "id": "1", "attributes": {"customer_id": 2}}}`,
			"1", "2",
		},
		"easypost": {"tracker.updated", `{"result": {"object": "Tracker", "id": "t"}}`, "", ""},
	}
	for _, name := range catalog.Names() {
		p, _ := catalog.Provider(name)
		sample, listed := samples[p.Name]
		for _, v := range p.Variants {
			source := &inbox.Source{Provider: p.Name, Variant: v.Name, LookupKeys: v.LookupKeys}
			states := catalog.States(source)
			if want := listed && v.Name != "thin"; states.Carries(sample.messageType) != want || (states != nil) != want {
				t.Errorf("%s %s has the states %+v", p.Name, v.Name, states)
			}
			if states == nil {
				continue
			}

			m := &inbox.Message{MessageType: sample.messageType, OrderingKey: "k", Body: []byte(sample.body)}
			got := states.Read(m)
			if got.Object == "" || got.BelongsTo != sample.belongsTo || got.Customer != sample.customer {
				t.Errorf("%s %s reads %+v", p.Name, v.Name, got)
			}

			values, _ := catalog.LookupKeys(source)
			isCustomer := func(v inbox.LookupValue) bool { return v.Value == sample.customer }
			if states.HasCustomer && !slices.ContainsFunc(values(m), isCustomer) {
				t.Errorf("%s %s has no lookup key for its customer", p.Name, v.Name)
			}
		}
	}
}
