//go:build system

package sources_test

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// gzipAt compresses a text with a time in the header, as Python's gzip does.
func gzipAt(second int64, text []byte) []byte {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	w.ModTime = time.Unix(second, 0)
	_, _ = w.Write(text)
	_ = w.Close()
	return packed.Bytes()
}

func inUTF16(text string) (wide []byte) {
	for _, unit := range utf16.Encode([]rune(text)) {
		wide = binary.LittleEndian.AppendUint16(wide, unit)
	}
	return wide
}

// startShopWith starts an instance whose source shop has these settings in addition to its signature.
func startShopWith(t *testing.T, settings map[string]any) (*rig.World, *rig.Instance) {
	t.Helper()
	w := rig.NewWorld(t)
	i := w.Start(t)
	settings["signature"] = map[string]any{"in": "header:X-Signature"}
	i.Call(t, http.MethodPost, "/sources", map[string]any{
		"name": "shop", "provider": "hmac", "secrets": []string{rig.ShopSecret}, "settings": settings, "body_limit": 4096,
	}, nil)
	return w, i
}

// postBody sends a body with more headers, given as names and values, and returns the answer's headers.
func postBody(t *testing.T, i *rig.Instance, want int, body []byte, header ...string) http.Header {
	t.Helper()
	request := rig.ShopRequest(t.Context(), i.Public, "from-the-header", body)
	for pair := range slices.Chunk(header, 2) {
		request.Header.Set(pair[0], pair[1])
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	_ = response.Body.Close()
	if response.StatusCode != want {
		t.Fatalf("%.40q was answered %d, want %d", body, response.StatusCode, want)
	}
	return response.Header
}

type delivered struct {
	header http.Header
	body   []byte
}

// newCollector registers a handler and returns a function that waits for its next delivery.
func newCollector(t *testing.T, i *rig.Instance, more map[string]any) func() delivered {
	t.Helper()
	arrived := make(chan delivered, 10)
	handler := rig.NewDownstream(t, func(_ http.ResponseWriter, r *http.Request, body []byte) {
		arrived <- delivered{r.Header.Clone(), body}
	})
	rig.RegisterHandler(t, i, "books", handler.URL, more)
	return func() delivered {
		t.Helper()
		select {
		case d := <-arrived:
			return d
		case <-time.After(rig.Patience):
			t.Fatal("nothing was delivered")
			return delivered{}
		}
	}
}

func TestEncodedBodyIsReadAndDeliveredAsItCame(t *testing.T) {
	t.Parallel()
	w, i := startShopWith(t, map[string]any{"message_id": "{json:id}", "message_type": "{json:type}"})
	next := newCollector(t, i, map[string]any{"expression": `body.name == "Zoë"`})
	text := func(id string) string { return `{"id":"` + id + `","type":"paid","name":"Zoë"}` }

	for id, body := range map[string][]byte{"gzip": gzipAt(1, []byte(text("gzip"))), "wide": inUTF16(text("wide"))} {
		encoding := map[string]string{"gzip": "gzip"}[id]
		number := postBody(t, i, http.StatusOK, body, "Content-Encoding", encoding).Get("Inbox-Message")
		got := next()
		if !bytes.Equal(got.body, body) || got.header.Get("Content-Encoding") != encoding ||
			got.header.Get("Inbox-Message-Id") != id || got.header.Get("Inbox-Message-Type") != "paid" {
			t.Errorf("%s: the handler got %q with %v", id, got.body, got.header)
		}
		var detail client.MessageDetail
		i.Call(t, http.MethodGet, "/messages/"+number, nil, &detail)
		if !bytes.Equal(detail.Body, body) || detail.DecodedBody == nil || string(*detail.DecodedBody) != text(id) {
			t.Errorf("%s: the API shows %+v", id, detail)
		}

		// The same text in other bytes is the same message.
		for _, again := range [][]byte{gzipAt(2, []byte(text(id))), []byte(text(id))} {
			if postBody(t, i, http.StatusOK, again).Get("Inbox-Duplicate") == "" {
				t.Errorf("%s: %q is no duplicate", id, again)
			}
		}
	}
	if n := w.Count(t, `SELECT count(*) FROM quarantine`); n != 0 {
		t.Errorf("%d duplicates were taken for other bodies", n)
	}
	var found client.MessageList
	i.Call(t, http.MethodGet, "/messages?text="+url.QueryEscape("zoë"), nil, &found)
	if len(found.Items) != 2 {
		t.Errorf("a search finds %d messages, want 2", len(found.Items))
	}
}

// Earlier releases found no id in a compressed body, and took the next choice.
func TestMessageOfAnEarlierReleaseIsADuplicate(t *testing.T) {
	t.Parallel()
	w, i := startShopWith(t, map[string]any{"message_id": "{header:X-Id}"})
	body := gzipAt(1, []byte(`{"id":"a"}`))
	first := postBody(t, i, http.StatusOK, body).Get("Inbox-Message")
	i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"settings": map[string]any{
		"signature": map[string]any{"in": "header:X-Signature"}, "message_id": []string{"{json:id}", "{header:X-Id}"},
	}}, nil)

	if again := postBody(t, i, http.StatusOK, body); again.Get("Inbox-Message") != first {
		t.Errorf("it came again as message %s, want %s", again.Get("Inbox-Message"), first)
	}
	postBody(t, i, http.StatusOK, gzipAt(1, []byte(`{"id":"b"}`)))
	if n := w.Count(t, `SELECT count(*) FROM inbox_key WHERE message_id = 'b'`); n != 1 {
		t.Error("another message with the same header was not stored under its own id")
	}
}

func TestItemsAreDeliveredAsWhatTheyAre(t *testing.T) {
	t.Parallel()
	_, i := startShopWith(t, map[string]any{"items": "json:$", "message_id": "{json:id}"})
	next := newCollector(t, i, map[string]any{"body_form": "item"})
	for _, tt := range []struct {
		id, contentType, want string
		encode                func(string) []byte
	}{
		{"a", "application/json", "application/json", func(s string) []byte { return gzipAt(1, []byte(s)) }},
		{"ä", "application/json; charset=UTF-16LE", "application/json; charset=utf-8", inUTF16},
		{
			"c", "application/cloudevents-batch+json; charset=utf-16", "application/cloudevents+json; charset=utf-8",
			func(s string) []byte { return gzipAt(1, inUTF16(s)) },
		},
	} {
		item := `{"id":"` + tt.id + `"}`
		postBody(t, i, http.StatusOK, tt.encode("["+item+"]"), "Content-Type", tt.contentType, "Content-Encoding", "gzip")
		got := next()
		if string(got.body) != item || got.header.Get("Content-Type") != tt.want || got.header["Content-Encoding"] != nil {
			t.Errorf("%s: the handler got %q with %v", tt.contentType, got.body, got.header)
		}
	}
}

func TestQuarantineSaysWhy(t *testing.T) {
	t.Parallel()
	_, i := startShopWith(t, map[string]any{"items": "json:$", "message_id": "{json:id}"})
	postBody(t, i, http.StatusUnprocessableEntity, []byte(`[{"id":1},{},{"id":3}]`))
	large := gzipAt(1, []byte(`[{"id":4}]`+strings.Repeat(" ", 5000)))
	postBody(t, i, http.StatusRequestEntityTooLarge, large, "Content-Encoding", "gzip")

	const noID = "item 2 of 3 has no id: {json:id} is missing or empty"
	kept := i.Quarantined(t, 2)
	for n, want := range []string{"the body is larger than 4096 bytes after decompression", noID} {
		var one client.QuarantinedDetail
		i.Call(t, http.MethodGet, "/quarantine/"+kept[n].ID, nil, &one)
		if listed, shown := rig.OrEmpty(kept[n].Detail), rig.OrEmpty(one.Request.Detail); listed != shown || shown != want {
			t.Errorf("the details are %q and %q, want %q", listed, shown, want)
		}
	}
	all := map[string]any{"filter": map[string]any{"all": true}}
	if verified := i.Verify(t, all); verified[0].Genuine || verified[1].Genuine {
		t.Errorf("verified again: %+v", verified)
	}
	i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"body_limit": 8192}, nil)
	if verified := i.Verify(t, all); rig.OrEmpty(verified[0].Detail) != noID || !verified[1].Genuine {
		t.Errorf("verified with a higher limit: %+v", verified)
	}
}

func TestLongKeysAreFoundAndExplained(t *testing.T) {
	t.Parallel()
	_, i := startShopWith(t, map[string]any{
		"message_id": "{json:id}", "message_type": "{json:type}", "ordering_key": "{json:key}",
		"biz_key": map[string]any{"types": []string{"*"}, "from": "{json:fact}"},
	})
	long := strings.Repeat("schema ", 100)
	body := func(id, key string) []byte {
		return []byte(`{"id":"` + id + `","key":"` + long + key + `","fact":"\u0000` + key + `"}`)
	}
	number := postBody(t, i, http.StatusOK, body("a", "1")).Get("Inbox-Message")
	postBody(t, i, http.StatusOK, body("b", "2"))

	for _, query := range []string{"ordering_key=" + url.QueryEscape(long+"1"), "biz_key=%001"} {
		var found client.MessageList
		i.Call(t, http.MethodGet, "/messages?"+query, nil, &found)
		if len(found.Items) != 1 || found.Items[0].ID != number {
			t.Errorf("%.20s finds %+v", query, found.Items)
		}
	}
	var found client.FoundList
	i.Call(t, http.MethodGet, "/lookup?key="+url.QueryEscape(long+"1"), nil, &found)
	if len(found.Items) != 1 {
		t.Errorf("a lookup finds %+v", found.Items)
	}
	var timeline client.Timeline
	i.Call(t, http.MethodGet, "/messages/"+number+"/timeline", nil, &timeline)
	if !slices.ContainsFunc(timeline.Events, func(e client.Event) bool {
		return strings.Contains(rig.OrEmpty(e.Detail), "ordering_key: {json:key} has more than 512 bytes")
	}) {
		t.Errorf("the timeline doesn't say that the key was hashed: %+v", timeline.Events)
	}

	var tested client.SourceTested
	i.Call(t, http.MethodPost, "/sources/shop/test", map[string]any{"message_type": strings.Repeat("€", 200)}, &tested)
	if len(tested.Remarks) != 1 || !strings.Contains(tested.Remarks[0], "{json:type} has more than 512 bytes") {
		t.Errorf("a test event with a long type: %+v", tested)
	}
}

func TestURLCheckStoresNothing(t *testing.T) {
	t.Parallel()
	w, i := startShopWith(t, map[string]any{"message_id": "{json:id}", "url_check": true})
	for method, want := range map[string]int{http.MethodGet: 200, http.MethodHead: 200, http.MethodPut: 405} {
		request, _ := http.NewRequestWithContext(t.Context(), method, i.Public+"/in/shop", nil)
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()
		if response.StatusCode != want {
			t.Errorf("%s was answered %d, want %d", method, response.StatusCode, want)
		}
	}
	if n := w.Count(t, `SELECT count(*) FROM inbox_key`); n != 0 {
		t.Errorf("%d messages were stored", n)
	}
}
