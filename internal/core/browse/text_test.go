package browse_test

import (
	"errors"
	"testing"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/document"
)

func TestTextSearchInHeads(t *testing.T) {
	t.Parallel()
	notes := inbox.Notes{Query: "data=%7B%22n%22%3A%22M%5Cu00fcller%22%7D", Envelope: "{\"shop\":\"acme\",\"items\":[\t]}"}
	headers := inbox.NewHeaders(notes, nil, nil).Append("X-Name", "J\xfcrgen").Append("X-Proof", "abc123").
		Append("Authorization", "Basic YWRhOmh1bnRlcjI=")
	c := browse.Candidate{Message: &inbox.Message{Headers: headers, ContentType: "text/csv"}}
	c.Signature = func() string { return "X-Proof" }
	for _, test := range []struct {
		name, text    string
		isAdmin, want bool
	}{
		{"JSON in the query", "müller", false, true},
		{"a header in Latin-1", "x-name: jürgen", false, true},
		{"the content type", "text/csv", false, true},
		{"the envelope, for an admin", "acme", true, true},
		{"the envelope, for another role", "acme", false, false},
		{"the signature", "abc123", true, false},
		{"a password in base64", "hunter2", true, false},
	} {
		if got := browse.NewTextSearch(test.text, test.isAdmin).In(c); got != test.want {
			t.Errorf("%s: In = %t, want %t", test.name, got, test.want)
		}
	}
}

func TestTextSearchCountsEncryptedEvents(t *testing.T) {
	t.Parallel()
	body := []byte(`{"resource": {"algorithm": "AEAD_AES_256_GCM", "ciphertext": "AAAA"}}`)
	search := browse.NewTextSearch("ada", false)
	notification, _ := document.ReadJSON(string(body))
	event, _ := document.ReadJSON(`{"payer": "grace"}`)
	decrypt := func(string, []byte) (any, error) { return event, nil }
	decrypted := browse.Candidate{Message: &inbox.Message{Body: body}, ReadEvent: decrypt}
	if !browse.NewTextSearch("grace", false).In(decrypted) {
		t.Error("the text isn't found in the decrypted event")
	}
	for position, readEvent := range []func(string, []byte) (any, error){
		decrypt,
		func(string, []byte) (any, error) { return nil, errors.New("no key") },
		func(string, []byte) (any, error) { return notification, nil }, // a source of another provider
	} {
		m := &inbox.Message{ID: int64(position + 1), Body: body}
		if search.In(browse.Candidate{Message: m, Kind: "message", Position: position + 1, ReadEvent: readEvent}) {
			t.Errorf("the text is found in message %d", m.ID)
		}
	}
	const want = "message 2 is encrypted, and its source has no key for it"
	if count, detail := search.Unsearched(3); count != 2 || detail != want {
		t.Errorf("Unsearched = %d, %q; want 2, %q", count, detail, want)
	}
}
