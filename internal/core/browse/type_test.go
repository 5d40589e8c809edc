package browse_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
)

// TestListByGlob checks that a glob means the same in lists as everywhere else.
func TestListByGlob(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.ReadVersion(t)
	types := []string{
		"", "*", "payment_intent.succeeded", "paymentXintent.succeeded", "charge.refunded", "orders/paid", "100%",
		"account[merchant].closed", "accountm.closed", `a\b`, "a*b", "ab",
	}
	var batch []inbox.Message
	for i, messageType := range types {
		m := f.NewMessage(fmt.Sprint("m", i))
		m.MessageType = messageType
		batch = append(batch, m)
	}
	f.MustInsert(t, batch...)
	more := []string{
		"payment_intent.*", "*.refunded", "orders/*", "charge?refunded", "account[merchant].*", `a\*b`, "100?",
		"[a-c]*",
	}
	for _, glob := range append(more, types[1:]...) {
		page, err := f.ListMessages(t.Context(), inbox.Filter{MessageType: glob}, inbox.DeliveryID{}, 100)
		if err != nil {
			t.Fatal(err)
		}
		var got, want []string
		for _, m := range slices.Backward(page.Items) {
			got = append(got, m.MessageType)
		}
		for _, messageType := range types {
			if inbox.Match(glob, messageType) {
				want = append(want, messageType)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%q lists %q, want %q", glob, got, want)
		}
	}
}
