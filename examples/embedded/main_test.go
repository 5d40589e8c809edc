package main

import (
	"testing"

	"github.com/inboxd/inboxd/receiver"
)

// TestFailedPayment: the function writes nothing for another type, even if its handler subscribes to that type.
func TestFailedPayment(t *testing.T) {
	t.Parallel()
	failed := &receiver.Delivery{MessageType: "payment.failed", Body: []byte(`{"data": {"order": "1", "total": "42"}}`)}
	if err := enter(t.Context(), nil, failed); err != nil {
		t.Errorf("without a transaction, enter = %v, want nil", err)
	}
}
