package tasks_test

import (
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// TestUnusableEvents: an event is read whole, or comes without its data and with the reason.
func TestUnusableEvents(t *testing.T) { everywhere(t, testUnusableEvents) }

func testUnusableEvents(t *testing.T, s *service) {
	r := s.relay(t, "one")
	for _, test := range []struct{ columns, headers, why string }{
		{`headers='{"ce_id": "a", "n": [1, 2]}'`, "ce_id: a\r\nn: [1,2]\r\n", ""},
		{`headers='[]'`, "", ""}, // PHP's empty array
		{`headers='null'`, "", ""},
		{`headers=jsonb_build_object('a', repeat('x', 3000000))`, "", "headers have more than 1 MiB"},
	} {
		s.insert(t, "odd", "", test.columns)
		claims, _ := r.claim(t, inbox.PlainTasks, 1, time.Time{})
		messages, err := r.Messages(t.Context(), claims)
		if err != nil {
			t.Fatalf("%s: %v", test.columns, err)
		}
		m := messages[claims[0].Message]
		if test.why == "" && (m.Body == nil || string(m.Headers) != test.headers) {
			t.Errorf("%s: the headers are %.100q, want %q", test.columns, m.Headers, test.headers)
		}
		if test.why != "" && (m.Body != nil || len(m.Headers) > 1000 || !strings.Contains(string(m.Headers), test.why)) {
			t.Errorf("%s: read %d bytes of headers, %.100q, want %q", test.columns, len(m.Headers), m.Headers, test.why)
		}
	}
}

// TestLongKeys: a key that is too long for the inbox keeps its identity.
func TestLongKeys(t *testing.T) { everywhere(t, testLongKeys) }

func testLongKeys(t *testing.T, s *service) {
	key := strings.Repeat("€", 300)
	s.run(t, `INSERT INTO shop.outbox_task (biz_key, ordering_key, body) VALUES ($1, $2, '')`, key+"b", key+"o")
	r := s.relay(t, "one")
	messages, err := r.Messages(t.Context(), []inbox.Claim{{Message: 1}})
	if err != nil {
		t.Fatal(err)
	}
	if m := messages[1]; m.BizKey != inbox.StoredKey(key+"b") || m.OrderingKey != inbox.StoredKey(key+"o") {
		t.Errorf("the keys are %q and %q", m.BizKey, m.OrderingKey)
	}
}
