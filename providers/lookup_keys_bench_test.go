package providers_test

import (
	"fmt"
	"os"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// BenchmarkSheetLookupKeys reads Stripe's keys from an invoice. It scans the body, which an arriving message is spared.
func BenchmarkSheetLookupKeys(b *testing.B) {
	catalog, err := providers.Embedded()
	if err != nil {
		b.Fatal(err)
	}
	invoice, err := os.ReadFile("../internal/cli/bench/events/invoice.json")
	if err != nil {
		b.Fatal(err)
	}
	source := &inbox.Source{Provider: "stripe", Variant: catalog.DefaultVariant("stripe")}
	read, _ := catalog.KeyReader(source, catalog.AllLookupKeys(source))
	m := &inbox.Message{Body: fmt.Appendf(nil, `{"id": "evt_1", "data": {"object": %s}}`, invoice)}
	if len(read(m)) == 0 {
		b.Fatal("the invoice has no value")
	}

	b.SetBytes(int64(len(m.Body)))
	for b.Loop() {
		read(m)
	}
}
