package providers_test

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/inboxd/inboxd/providers"
)

// BenchmarkWholeRequest verifies requests that are stored whole, with one item and with many.
func BenchmarkWholeRequest(b *testing.B) {
	for _, bench := range []struct{ provider, variant, front, item, end string }{
		{"hubspot", "v3", `[`, `{"eventId":1,"objectId":123,"subscriptionType":"type.%d"}`, `]`},
		{"okta", "", `{"eventId":"e","data":{"events":[`, `{"uuid":"u","eventType":"type.%d"}`, `]}}`},
		{"meta", "object", `{"object":"page","entry":[`, `{"id":"1","changes":[{"field":"type.%d"}]}`, `]}`},
	} {
		mk := mockOf(b, bench.provider, bench.variant)
		for _, count := range []int{1, 100} {
			items := make([][]byte, count)
			for n := range items {
				items[n] = fmt.Appendf(nil, bench.item, n%5)
			}
			body := fmt.Appendf(nil, "%s%s%s", bench.front, bytes.Join(items, []byte(",")), bench.end)
			r, err := mk.v.Sign(providers.Draft{Path: "/in/x", URL: mk.genuine.URL, Now: now, Body: body})
			if err != nil {
				b.Fatal(err)
			}

			b.Run(fmt.Sprintf("%s/%d", bench.provider, count), func(b *testing.B) {
				b.ReportAllocs()
				for b.Loop() {
					if _, err := mk.v.Verify(r); err != nil {
						b.Fatal(err)
					}
				}
			})
		}
	}
}
