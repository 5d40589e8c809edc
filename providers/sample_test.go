package providers_test

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/testing/mocksource"
	"github.com/inboxd/inboxd/providers"
)

// TestSampleFitsItsType checks that a sample's object matches the requested type.
func TestSampleFitsItsType(t *testing.T) {
	t.Parallel()
	catalog, err := providers.Load("")
	if err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct{ provider, messageType, path, want string }{
		{"stripe", "", "data.object.object", "payment_intent"},
		{"stripe", "payment_intent.payment_failed", "data.object.status", "requires_payment_method"},
		{"stripe", "charge.refunded", "data.object.object", "charge"},
		{"stripe", "charge.refunded", "type", "charge.refunded"},
		{"stripe", "charge.refund.updated", "data.object.object", "refund"},
		{"stripe", "charge.dispute.created", "data.object.object", "dispute"},
		{"stripe", "checkout.session.completed", "data.object.object", "checkout.session"},
		{"stripe", "customer.subscription.deleted", "data.object.status", "canceled"},
		{"stripe", "customer.created", "data.object.object", "customer"},
		{"stripe", "invoice.paid", "data.object.status", "paid"},
		{"stripe", "radar.early_fraud_warning.created", "data.object.object", ""},
		{"github", "issues", "issue.state", "open"},
		{"github", "push", "ref", "refs/heads/main"},
		{"github", "pull_request", "pull_request.state", "open"},
		{"shopify", "orders/paid", "financial_status", "paid"},
		{"shopify", "refunds/create", "note", "sample"},
		{"shopify", "products/update", "title", "Notebook"},
		{"square", "refund.updated", "data.type", "refund"},
		{"square", "payment.created", "data.type", "payment"},
		{"razorpay", "refund.processed", "payload.refund.entity.entity", "refund"},
		{"paypal", "PAYMENT.CAPTURE.REFUNDED", "resource_type", "refund"},
		{"paypal", "PAYMENT.CAPTURE.COMPLETED", "resource_type", "capture"},
	} {
		source, err := mocksource.Shared(catalog, test.provider, "")
		if err != nil {
			t.Fatal(err)
		}
		verifier, err := catalog.Configure(source)
		if err != nil {
			t.Fatal(err)
		}
		request, err := verifier.Sign(providers.Draft{
			Path: "/in/x", URL: "https://hooks.example.com/in/x", MessageType: test.messageType, Now: time.Now(),
		})
		if err != nil {
			t.Errorf("%s %s: %v", test.provider, test.messageType, err)
			continue
		}
		var at any
		if err := json.Unmarshal(request.Body, &at); err != nil {
			t.Errorf("%s %s: %v in %s", test.provider, test.messageType, err, request.Body)
			continue
		}
		for name := range strings.SplitSeq(test.path, ".") {
			object, _ := at.(map[string]any)
			at = object[name]
		}
		if got, _ := at.(string); got != test.want {
			t.Errorf("%s %s: %s is %v, want %q", test.provider, test.messageType, test.path, at, test.want)
		}
	}
}
