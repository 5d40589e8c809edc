package providers_test

import (
	"bytes"
	"compress/gzip"
	"compress/zlib"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/mocksource"
	"github.com/inboxd/inboxd/providers"
)

func gzipped(text []byte) []byte {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, _ = w.Write(text)
	_ = w.Close()
	return packed.Bytes()
}

func deflated(text []byte) []byte {
	var packed bytes.Buffer
	w := zlib.NewWriter(&packed)
	_, _ = w.Write(text)
	_ = w.Close()
	return packed.Bytes()
}

func inUTF16(order binary.AppendByteOrder, text string) (wide []byte) {
	for _, unit := range utf16.Encode([]rune(text)) {
		wide = order.AppendUint16(wide, unit)
	}
	return wide
}

// encodings returns a text in each form that inboxd decodes.
func encodings(text string) map[string][]byte {
	return map[string][]byte{
		"gzip":              gzipped([]byte(text)),
		"gzip in two parts": append(gzipped([]byte(text[:5])), gzipped([]byte(text[5:]))...),
		"deflate":           deflated([]byte(text)),
		"UTF-16LE":          inUTF16(binary.LittleEndian, text),
		"UTF-16BE":          inUTF16(binary.BigEndian, "\r\n"+text),
		"UTF-16LE, marked":  inUTF16(binary.LittleEndian, "\ufeff"+text),
		"UTF-16BE, marked":  inUTF16(binary.BigEndian, "\ufeff"+text),
		"UTF-16 in gzip":    gzipped(inUTF16(binary.LittleEndian, "\ufeff"+text)),
		"marked in gzip":    gzipped([]byte("\ufeff" + text)),
	}
}

func noneWith(t *testing.T, settings string) *providers.Verifier {
	t.Helper()
	return configure(t, &inbox.Source{Provider: "none", Settings: []byte(settings)})
}

func refusal(err error) providers.RejectError {
	if rejected, ok := errors.AsType[*providers.RejectError](err); ok {
		return *rejected
	}
	return providers.RejectError{}
}

func TestEncodedBodies(t *testing.T) {
	v := noneWith(t, `{"message_id": ["{json:id}", "body:{sha256:body}"], "message_type": "{json:type}",
		"ordering_key": "{json:key}"}`)
	for name, body := range encodings(`{"id":"é😀","type":"paid","key":"k"}`) {
		items, err := v.Verify(&providers.Request{Body: body, Now: now})
		want := providers.Item{MessageID: "é😀", MessageType: "paid", OrderingKey: "k", Body: body}
		if err != nil || !equal(items[0], want) || items[0].Decoded {
			t.Errorf("%s: Verify = %+v, %v, want %+v", name, items, err, want)
			continue
		}
		if former := fmt.Sprintf("body:%x", sha256.Sum256(body)); items[0].FormerID != former {
			t.Errorf("%s: FormerID = %q, want %q", name, items[0].FormerID, former)
		}
	}
}

// Each sheet verifies the received bytes, or finds its signature in the decoded body.
func TestEverySheetReadsGzip(t *testing.T) {
	catalog := embedded(t)
	for _, name := range []string{"stripe", "github", "slack", "adyen", "mailgun", "twilio", "cloudevents-http"} {
		source, err := mocksource.Shared(catalog, name, "")
		if err != nil {
			t.Fatal(err)
		}
		v := configure(t, source)
		draft := providers.Draft{Path: "/in/x", URL: "https://hooks.example.com/in/x", MessageID: "1", Now: now}
		r, err := v.Sign(draft)
		if err != nil {
			t.Fatal(err)
		}
		want, _ := v.Verify(r)
		r.Body = gzipped(r.Body)
		if name == "stripe" || name == "github" || name == "slack" {
			if _, err := v.Verify(r); reasonOf(err) != providers.SignatureMismatch {
				t.Errorf("%s: Verify of bytes that were not signed = %v", name, err)
			}
			draft.Body = r.Body
			if r, err = v.Sign(draft); err != nil {
				t.Fatal(err)
			}
		}
		got, err := v.Verify(r)
		if err != nil || got[0].MessageID != want[0].MessageID || got[0].MessageType != want[0].MessageType {
			t.Errorf("%s: Verify = %+v, %v, want %+v", name, got, err, want)
		}
	}
}

func TestHalfASurrogatePairInUTF16(t *testing.T) {
	v := noneWith(t, `{"ordering_key": "{json:key}"}`)
	keys := map[string]bool{}
	for _, half := range []uint16{0xd800, 0xd801, 0xfffd} {
		body := binary.LittleEndian.AppendUint16(inUTF16(binary.LittleEndian, `{"key":"`), half)
		items, err := v.Verify(&providers.Request{Body: append(body, inUTF16(binary.LittleEndian, `"}`)...)})
		if err != nil || items[0].OrderingKey == "" || keys[items[0].OrderingKey] {
			t.Fatalf("%x: Verify = %+v, %v, want a key of its own", half, items, err)
		}
		keys[items[0].OrderingKey] = true
	}
}

func TestUnpackedSize(t *testing.T) {
	const limit = 1000
	text := `{"id":"a"}` + strings.Repeat(" ", limit-10)
	fits := gzipped([]byte(text))
	beyond := gzipped([]byte(text + " "))
	declared := http.Header{"Content-Encoding": {"gzip"}, "X-Id": {"h"}}
	v := noneWith(t, `{"message_id": ["{json:id}", "{header:X-Id}"]}`)

	items, err := v.Verify(&providers.Request{Header: declared, Body: fits, BodyLimit: limit})
	if err != nil || items[0].MessageID != "a" {
		t.Errorf("at the limit Verify = %+v, %v", items, err)
	}
	_, err = v.Verify(&providers.Request{Header: declared, Body: beyond, BodyLimit: limit})
	if got := refusal(err); got.Reason != providers.TooLarge || !strings.Contains(got.Detail, "1000 bytes") ||
		v.Refusal(got.Reason).Status != http.StatusRequestEntityTooLarge {
		t.Errorf("beyond the limit Verify = %v", err)
	}

	// Earlier releases accepted these requests, and their senders have no alternative.
	for name, r := range map[string]*providers.Request{
		"a file":            {Header: http.Header{"X-Id": {"h"}}, Body: beyond, BodyLimit: limit},
		"a queue's message": {Header: declared, Body: gzipped(make([]byte, inbox.MaxUnpacked+1))},
	} {
		items, err = v.Verify(r)
		if err != nil || items[0].MessageID != "h" || !items[0].LeftPacked || len(items[0].Remarks) != 1 {
			t.Errorf("%s: Verify = %.200v, %v, want it taken with a remark", name, items, err)
		}
	}

	// A forged request is refused before anything is unpacked, so its size isn't known.
	stripe := configure(t, signers["stripe"])
	forged, err := stripe.Sign(providers.Draft{Body: beyond, Now: now, Forge: true})
	if err != nil {
		t.Fatal(err)
	}
	forged.BodyLimit = limit
	forged.Header.Set("Content-Encoding", "gzip")
	if _, err := stripe.Verify(forged); reasonOf(err) != providers.SignatureMismatch {
		t.Errorf("Verify of a forged request = %v", err)
	}
}

func TestEncodedHandshake(t *testing.T) {
	source, err := embedded(t).Mock("slack", "")
	if err != nil {
		t.Fatal(err)
	}
	v := configure(t, source)
	r, err := v.Sign(providers.Draft{Body: gzipped([]byte(`{"type":"url_verification","challenge":"c4"}`)), Now: now})
	if err != nil {
		t.Fatal(err)
	}
	if greeting, err := v.Handshake(r); greeting == nil || !bytes.Contains(greeting.Answer.Body, []byte("c4")) {
		t.Errorf("Handshake = %+v, %v", greeting, err)
	}
}

func TestItemsOfEncodedBodies(t *testing.T) {
	v := noneWith(t, `{"items": "json:events", "message_id": "{json:id}"}`)
	for name, body := range encodings(`{"events":[{"id":"ä"},{"id":"b"}]}`) {
		items, err := v.Verify(&providers.Request{Body: body})
		if err != nil || len(items) != 2 || string(items[0].Body) != `{"id":"ä"}` || !items[0].Decoded {
			t.Errorf("%s: Verify = %+v, %v", name, items, err)
		}
	}
}
