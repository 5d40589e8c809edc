package messagetype_test

import (
	"testing"

	"github.com/inboxd/inboxd/internal/lib/messagetype"
)

func TestRespell(t *testing.T) {
	t.Parallel()
	for want, pairs := range map[bool][][2]string{
		true: {
			{"payment_intent.cancelled", "payment_intent.canceled"},
			{"charge.succeded", "charge.succeeded"},
			{"charge.faild", "charge.failed"},
			{"invoice.piad", "invoice.paid"},
			{"AUTHORIZED", "AUTHORISED"},
			{"orders/created", "orders/create"},
			{"issue", "issues"},
			{"subsciption.ended", "subscription.ended"},
			{"ORDERS_CREATE", "orders/create"},
			{"OrderCancelled", "order.canceled"},
		},
		false: {
			{"invoice.paid", "invoice.paid"},
			{"invoice.paid", "invoice.sent"},
			{"x.created", "x.updated"},
			{"x.created", "y.created"},
			{"paused", "unpaused"},
			{"order.paid.v1", "order.paid.v2"},
			{"order.v1", "order.v11"},
			{"order.paid", "order.paid2"},
			{"order.20240112", "order.20240121"},
			{"order.packed", "order.picked"},
			{"SubscriptionCharged", "SubscriptionChanged"},
			{"contact.created", "contract.created"},
			{"user.locked", "user.blocked"},
			{"post.liked", "post.linked"},
			{"subscription?.ended", "subscription.ended"},
			{"", "a"},
			{"*", "a"},
		},
	} {
		for _, pair := range pairs {
			for i := range pair {
				if meant, got := messagetype.Respell(pair[i], pair[1-i]); got != want || (got && meant != pair[1-i]) {
					t.Errorf("Respell(%q, %q) = %q, %v, want %v", pair[i], pair[1-i], meant, got, want)
				}
			}
		}
	}
}

func TestRespellGlob(t *testing.T) {
	t.Parallel()
	for received, want := range map[string]bool{
		"invoice.paid": true, "invoice.line.added": true, "invoice": false, "invoices_item.paid": false,
	} {
		if meant, got := messagetype.Respell("invoices.*", received); got != want || (got && meant != "invoice.*") {
			t.Errorf("Respell(invoices.*, %q) = %q, %v, want %v", received, meant, got, want)
		}
	}
}
