//go:build system

package commands_test

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// TestTextInEncodedBodies: a search and an erasure find the same messages, and report the same unreadable bodies.
func TestTextInEncodedBodies(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	var large bytes.Buffer
	packer := gzip.NewWriter(&large)
	fmt.Fprintf(packer, `{"note": %q, "name": "Müller"}`, strings.Repeat(" ", 5<<20)) // more than the body limit
	if err := packer.Close(); err != nil {
		t.Fatal(err)
	}
	for n, body := range []string{
		"\x28\xb5\x2f\xfd\x00\x01", // zstd
		`payload=%7B%22name%22%3A%22M%5Cu00fcller%22%7D`,
		`{"Message": "{\"name\": \"M\\u00fcller\"}"}`,
		`last_name=M%FCller&charset=windows-1252`,
		`name=M%A8%B9ller&charset=GBK`,
		`<name>M&#252;ller</name>`,
		`{"message": {"data": "eyJuYW1lIjogIk3DvGxsZXIifQ=="}}`,
		large.String(),
		large.String()[:100],
		`{"name": "Miller"}`,
	} {
		rig.PostToShop(t, i, body, fmt.Sprint("m", n))
	}
	found, unsearched := 0, 0
	for cursor := new(""); cursor != nil; { // on a busy machine, the large body ends a page
		var page client.MessageList
		i.Call(t, http.MethodGet, strings.TrimSuffix("/messages?source=shop&text=m%C3%BCller&cursor="+*cursor, "&cursor="),
			nil, &page)
		found, unsearched, cursor = found+len(page.Items), unsearched+*cmp.Or(page.Searched.Unsearched, new(0)), page.Next
	}
	if found != 7 || unsearched != 2 {
		t.Errorf("the search finds %d messages and reports %d as unsearched, want 7 and 2", found, unsearched)
	}
	// The page ends at the first match, so the oldest body belongs to a later page.
	var page client.MessageList
	i.Call(t, http.MethodGet, "/messages?source=shop&text=m%C3%BCller&limit=1", nil, &page)
	if page.Searched.Unsearched == nil || *page.Searched.Unsearched != 1 {
		t.Errorf("the first page reports %+v, want one unsearched", page.Searched)
	}
	const report = "2 bodies couldn't be searched completely"
	i.Expect(t, 0, "messages list --source shop --text müller", report, "message 9 has damaged or incomplete gzip")
	const erase = "messages erase --source shop --text müller "
	i.Expect(t, 0, erase+"--dry-run", "Would erase 7 messages", report, "message 1 is binary")
	i.Expect(t, 1, erase+"--reason 4711", report, "message 1 is binary")
	i.Expect(t, 1, "erasures get 1 --wait", report)
	if n := w.Count(t, `SELECT count(*) FROM erased_message`); n != 7 {
		t.Errorf("%d messages are erased, want 7", n)
	}
}
