package storetest

import (
	"slices"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// ListenerReader follows a listener's messages from page to page.
type ListenerReader struct {
	*Fixture
	listener inbox.Listener
	Within   *inbox.Reach
	position string
}

// Listen returns a reader of the messages of all sources that were received from the given time on.
func (f *Fixture) Listen(t *testing.T, since time.Time, types ...string) *ListenerReader {
	t.Helper()
	position, err := f.TailFrom(t.Context(), since)
	if err != nil {
		t.Fatal(err)
	}
	return &ListenerReader{Fixture: f, position: position, listener: inbox.Listener{
		Sources: []string{"*"}, MessageTypes: types,
	}}
}

// Want reads all new messages, in pages of two.
func (r *ListenerReader) Want(t *testing.T, want ...string) {
	t.Helper()
	var got []string
	for more := true; more; {
		page, err := r.ListenerMessages(t.Context(), &r.listener, r.Within, r.position, 2)
		if err != nil || len(page.Messages) > 2 {
			t.Fatalf("ListenerMessages = %d messages, %v", len(page.Messages), err)
		}
		for _, m := range page.Messages {
			got = append(got, m.MessageID)
		}
		r.position = page.Next
		more = page.More
	}
	if !slices.Equal(got, want) {
		t.Errorf("the listener received %q, want %q", got, want)
	}
}
