package browse_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/inbox"
)

// TestSearch: the pages of a search contain each match once, in order, and correctly report how far they searched.
func TestSearch(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	const total, each = 2_500, 400
	for from := 0; from < total; from += 500 {
		var batch []inbox.Message
		for i := range 500 {
			m := f.NewMessage(fmt.Sprintf("m%d", from+i))
			m.Headers = inbox.Headers("X-Number: " + fmt.Sprint(from+i) + "\r\n")
			m.Body = []byte(strings.Repeat("x", 9_000)) // a step has more than a piece
			if (from+i)%each == 0 {
				m.Body = append(m.Body, "needle"...)
			}
			batch = append(batch, m)
		}
		f.MustInsert(t, batch...)
	}
	f.Exec(
		t,
		`UPDATE delivery SET status = 'FAILED' WHERE id IN (SELECT id FROM inbox_message `+
			`WHERE message_id IN ('m0', 'm800'))`,
	)
	find := func(_ context.Context, m *inbox.Message, _ browse.Answers) (bool, error) {
		if number, ok := strings.CutPrefix(
			strings.TrimSpace(string(m.Headers)),
			"X-Number: ",
		); !ok ||
			m.MessageID != "m"+number {
			t.Errorf("message %s has the headers %q", m.MessageID, m.Headers)
		}
		return strings.HasSuffix(string(m.Body), "needle"), nil
	}
	for _, test := range []struct {
		name   string
		filter inbox.Filter
		want   string
		looked int
	}{
		{"the newest first", inbox.Filter{}, "m2400 m2000 m1600 m1200 m800 m400 m0", total},
		{"the oldest first", inbox.Filter{OldestFirst: true}, "m0 m400 m800 m1200 m1600 m2000 m2400", total},
		{"of a status", inbox.Filter{Status: inbox.Failed}, "m800 m0", 2},
		{"none", inbox.Filter{Status: inbox.Done}, "", total},
	} {
		for _, limit := range []int{1, 3, 500} {
			var (
				found  []string
				looked int
				after  inbox.DeliveryID
			)
			for pages := 0; pages == 0 || after.Message != 0; pages++ {
				page, searched, err := f.SearchMessages(t.Context(), test.filter, find, after, limit)
				if err != nil || len(page.Items) > limit {
					t.Fatalf("%s by %d: %d items, %v", test.name, limit, len(page.Items), err)
				}
				for _, m := range page.Items {
					if len(m.Deliveries) != 1 || m.Headers != nil || m.Body != nil {
						t.Errorf("%s by %d: a list has %+v", test.name, limit, m)
					}
					found = append(found, m.MessageID)
				}
				looked += searched.Messages
				after = page.Next
				if searched.Until.IsZero() != (after.Message == 0) {
					t.Errorf("%s by %d: searched until %s, and goes on after %d", test.name, limit, searched.Until,
						after.Message)
				}
				if n := len(page.Items); n == limit && !searched.Until.Equal(page.Items[n-1].ReceivedAt) {
					t.Errorf(
						"%s by %d: a full page ends at %s, and says %s",
						test.name,
						limit,
						page.Items[n-1].ReceivedAt,
						searched.Until,
					)
				}
			}
			if got := strings.Join(found, " "); got != test.want || looked != test.looked {
				t.Errorf("%s by %d: %q among %d, want %q among %d", test.name, limit, got, looked, test.want,
					test.looked)
			}
		}
	}
	// Retention removes the oldest messages, even during a search. The remaining messages must still be returned.
	page, searched, err := f.SearchMessages(t.Context(), inbox.Filter{OldestFirst: true},
		func(_ context.Context, m *inbox.Message, _ browse.Answers) (bool, error) {
			f.Exec(t, `DELETE FROM inbox_message WHERE message_id = 'm0'`)
			return m.MessageID == "m0", nil
		}, inbox.DeliveryID{}, 1)
	if err != nil || len(page.Items) != 1 || page.Next.Message == 0 || searched.Until.IsZero() {
		t.Errorf("after a message that is gone by now, the search goes on after %d: %+v, %v",
			page.Next.Message, searched, err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	looked := 0
	_, _, err = f.SearchMessages(ctx, inbox.Filter{}, func(context.Context, *inbox.Message, browse.Answers) (bool, error) {
		looked++
		cancel()
		return false, nil
	}, inbox.DeliveryID{}, 1)
	if !errors.Is(err, context.Canceled) || looked != 1 {
		t.Errorf("after its caller has gone, a search looked into %d messages: %v", looked, err)
	}
}
