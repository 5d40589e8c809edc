package postgres_test

import (
	"bytes"
	"maps"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

func TestMessagesUpTo(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	small := f.NewMessage("small")
	large := f.NewMessage("large")
	large.Body = bytes.Repeat([]byte("x"), 1<<20) // PostgreSQL stores it compressed
	stored := f.MustInsert(t, small, large)
	claims, _, err := f.Claim(t.Context(), storetest.Owner, storetest.NewToken(), []inbox.Want{
		{HandlerID: f.HandlerID, Free: 2, Lease: storetest.Lease},
	})
	if err != nil {
		t.Fatal(err)
	}

	messages, omitted, err := f.MessagesUpTo(t.Context(), claims, len(small.Body))
	if err != nil || len(messages) != 2 {
		t.Fatalf("MessagesUpTo = %d messages, %v, want 2", len(messages), err)
	}
	if want := map[int64]int{stored[1].ID: 1 << 20}; !maps.Equal(omitted, want) {
		t.Errorf("the omitted sizes are %v, want %v", omitted, want)
	}
	if got := messages[stored[0].ID].Body; !bytes.Equal(got, small.Body) {
		t.Errorf("the small body is %q, want %q", got, small.Body)
	}
	if got := messages[stored[1].ID]; got.MessageID != "large" || len(got.Body) > 0 {
		t.Errorf("the large message is %q with %d bytes, want no body", got.MessageID, len(got.Body))
	}
}
