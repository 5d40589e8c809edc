package inbox_test

import (
	"fmt"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
)

// TestHeaders: the stored format must not change, because databases contain headers written by earlier releases.
func TestHeaders(t *testing.T) {
	received := map[string][]string{"X-Two": {"a", ""}, "X-Odd": {"\xff: b"}, "Cookie": {"c"}}
	notes := inbox.Notes{ContentType: "text/\xff", Derived: true, SecretID: "s1"}
	h := inbox.NewHeaders(notes, received, func(name string) bool { return !inbox.IsDroppedHeader(name) })
	m := inbox.Message{MessageID: "evt_1", ContentType: "text/\uFFFD", Headers: h}
	snapshot := inbox.Snapshot{
		Handlers:    []*inbox.Handler{{ID: 4, Sources: []string{"*"}, MessageTypes: []string{"*"}, Expression: "fails"}},
		Expressions: answers{"fails": {Failure: "no such key: a"}},
	}
	snapshot.Route(&inbox.Source{Name: "shop"}, &m)
	m = m.Apart(7)
	want := ":failed: 4 no such key: a\r\n:different: 7\r\n:content-type: text/\xff\r\n:derived: message_id\r\n" +
		":secret: s1\r\nX-Odd: \xff: b\r\nX-Two: a\r\nX-Two: \r\n"
	if string(m.Headers) != want {
		t.Errorf("written are\n%q, want\n%q", m.Headers, want)
	}

	h = m.Headers
	read := fmt.Sprintln(h.SecretID(), h.DifferentFrom(), h.IsDerived(), m.ReceivedType(), h.ExpressionFailures())
	if read != "s1 7 true text/\xff [{4 no such key: a}]\n" {
		t.Errorf("the notes are read as %q", read)
	}
	if got := list(h); got != `["X-Odd" "\xff: b"]["X-Two" "a"]["X-Two" ""]` {
		t.Errorf("All = %s", got)
	}
	masked := h.Masked("x-two")
	if got := list(masked); got != `["X-Odd" "\xff: b"]["X-Two" "***"]["X-Two" "***"]` || masked.SecretID() != "s1" {
		t.Errorf("masked are %s", got)
	}
}

// TestMalformedHeaders: for any bytes, a note is never returned as a header, and parsing terminates.
func TestMalformedHeaders(t *testing.T) {
	for text, want := range map[string]string{
		"":                                  "",
		"X-Id: 1\r\n:secret: s1\r\nX-B:2":   `["X-Id" "1"]["X-B" "2"]`,
		":secret: s1":                       "",
		":failed: 4 a\nb: c\r\nX-Id: 1\nno": `["X-Id" "1"]`,
		": a\r\n:\r\n\r\nX-Id:\t1 \r\nX-C:": `["X-Id" "\t1 "]["X-C" ""]`,
	} {
		h := inbox.Headers(text)
		if got := list(h); got != want || list(h.Masked("")) != want {
			t.Errorf("All of %q = %s, want %s", text, got, want)
		}
	}
}

func list(h inbox.Headers) (text string) {
	for name, value := range h.All() {
		text += fmt.Sprintf("%q", []string{name, value})
	}
	return text
}
