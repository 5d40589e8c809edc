package providers_test

import (
	"bufio"
	"bytes"
	"fmt"
	"maps"
	"net/http"
	"net/textproto"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/mocksource"
	"github.com/inboxd/inboxd/providers"
	"github.com/inboxd/inboxd/providers/vector"
)

// mock is a source of one variant of a sheet.
type mock struct {
	source  *inbox.Source
	variant providers.Variant
	v       *providers.Verifier
	genuine *providers.Request
	forged  *providers.Request // the same, signed with another key
	random  bool               // the sheet has an id with a random suffix
}

func (mk *mock) String() string {
	return strings.TrimSpace(mk.source.Provider + " " + mk.variant.Name)
}

// mocks returns a mock for every variant that verifies something.
func mocks(t testing.TB) []*mock {
	t.Helper()
	all, err := allMocks()
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// Some keys are slow to generate.
var allMocks = sync.OnceValues(func() ([]*mock, error) {
	catalog, err := parsed()
	if err != nil {
		return nil, err
	}
	var all []*mock
	for _, name := range catalog.Names() {
		provider, _ := catalog.Provider(name)
		sheet, err := os.ReadFile(filepath.Join("sheets", name+".yaml"))
		if err != nil {
			return nil, err
		}
		for _, variant := range provider.Variants {
			source, err := mocksource.Shared(catalog, name, variant.Name)
			if err != nil {
				return nil, err
			}
			if name == "hmac" {
				source.Settings = []byte(hmacSettings)
			}
			if variant.Scheme == "none" {
				continue
			}
			mk := &mock{source: source, variant: variant, random: bytes.Contains(sheet, []byte("{fresh}"))}
			if mk.v, err = catalog.Configure(source); err != nil {
				return nil, err
			}
			draft := providers.Draft{Path: "/in/x", URL: "https://hooks.example.com/in/x", Now: now}
			if mk.genuine, err = mk.v.Sign(draft); err != nil {
				return nil, err
			}
			draft.Forge = true
			if mk.forged, err = mk.v.Sign(draft); err != nil {
				return nil, err
			}
			all = append(all, mk)
		}
	}
	return all, nil
})

// FuzzForge sends requests that no secret of the source signed. Verify must refuse them. A handshake's answer must
// have a limited length and contain no secret.
func FuzzForge(f *testing.F) {
	all := mocks(f)
	for i, mk := range all {
		f.Add(uint(i), http.MethodPost, "", mk.forged.RawQuery, mk.forged.Body)
		vectors, err := vector.Read(filepath.Join("vector", "testdata", mk.source.Provider+".json"))
		if err != nil && mk.source.Provider != "hmac" {
			f.Fatal(err)
		}
		for _, v := range vectors {
			var header strings.Builder
			for name, text := range v.Headers {
				if text, ok := text.(string); ok {
					fmt.Fprintf(&header, "%s: %s\r\n", name, text)
				}
			}
			f.Add(uint(i), v.Method, header.String(), v.Query, v.Body)
		}
	}
	f.Fuzz(func(t *testing.T, which uint, method, header, query string, body []byte) {
		mk := all[which%uint(len(all))]
		r := *mk.forged
		r.Method, r.RawQuery, r.Body, r.Header = method, query, body, r.Header.Clone()
		r.URL = "https://hooks.example.com/in/x?" + query
		lines, _ := textproto.NewReader(bufio.NewReader(strings.NewReader(header + "\r\n\r\n"))).ReadMIMEHeader()
		maps.Copy(r.Header, lines)

		if items, err := mk.v.Verify(&r); err == nil && !neverSigned(mk.source.Provider, items) {
			t.Fatalf("%s: Verify accepts %+v as %+v", mk, r, items)
		}
		greeting, err := mk.v.Handshake(&r)
		if err != nil || greeting == nil {
			return
		}
		answer := fmt.Sprintf("%s%v", greeting.Answer.Body, greeting.Answer.Headers)
		if len(answer) > 8192 {
			t.Errorf("%s: a handshake's answer has %d bytes", mk, len(answer))
		}
		for _, secret := range mk.source.Secrets {
			if strings.Contains(answer, secret.Reveal()) {
				t.Errorf("%s: a handshake's answer tells a secret: %s", mk, answer)
			}
		}
	})
}

// FuzzSpoil modifies a valid request. A changed body must be refused, unless its values are the same or the vendor
// doesn't sign the body. The verdict must be deterministic.
func FuzzSpoil(f *testing.F) {
	all := mocks(f)
	for i := range all {
		f.Add(uint(i), uint(0), uint(i*7), uint(1), "\x00")
		f.Add(uint(i), uint(1), uint(i), uint(0), ",")
		f.Add(uint(i), uint(2), uint(i), uint(1), "")
		for header := range len(all[i].genuine.Header) {
			f.Add(uint(i), uint(2+header), uint(0), uint(1), "\xb6")
		}
	}
	f.Fuzz(func(t *testing.T, which, part, at, cut uint, text string) {
		mk := all[which%uint(len(all))]
		r := *mk.genuine
		splice := func(whole string) string {
			from := int(at % uint(len(whole)+1))
			return whole[:from] + text + whole[min(len(whole), from+int(cut%4)):]
		}
		r.Header = r.Header.Clone()
		names := slices.Sorted(maps.Keys(r.Header))
		part %= uint(len(names) + 2)
		switch part {
		case 0:
			r.Body = []byte(splice(string(r.Body)))
		case 1:
			r.RawQuery = splice(r.RawQuery)
		default:
			r.Header.Set(names[part-2], splice(r.Header.Get(names[part-2])))
		}

		items, err := mk.v.Verify(&r)
		for range 3 {
			again, errAgain := mk.v.Verify(&r)
			if reasonOf(err) != reasonOf(errAgain) {
				t.Fatalf("%s: Verify %+v = %v, then %v", mk, r, err, errAgain)
			}
			isFresh := strings.Contains(mk.variant.MessageID, "{fresh}")
			if !isFresh && !reflect.DeepEqual(mk.steady(items), mk.steady(again)) {
				t.Fatalf("%s: Verify %+v = %+v, then %+v", mk, r, items, again)
			}
		}
		if err != nil || part > 0 || mk.variant.Unsigned || bytes.Equal(r.Body, mk.genuine.Body) {
			return
		}
		if mk.source.Provider == "twilio" && bytes.Equal(withoutMarks(r.Body), withoutMarks(mk.genuine.Body)) {
			return // Twilio signs the names and values of a form with nothing between them
		}
		want, err := mk.v.Verify(mk.genuine)
		if err != nil {
			t.Fatal(err)
		}
		if !reflect.DeepEqual(mk.facts(items), mk.facts(want)) {
			t.Fatalf("%s: Verify accepts the body %q as %+v", mk, r.Body, items)
		}
	})
}

// withoutMarks returns a form without its separators.
func withoutMarks(form []byte) []byte {
	return bytes.Map(func(r rune) rune {
		if r == '=' || r == '&' {
			return -1
		}
		return r
	}, form)
}

// steady removes the apart suffixes of ids, which may be random.
func (mk *mock) steady(items []providers.Item) []providers.Item {
	items = slices.Clone(items)
	for i := range items {
		items[i].FormerID, _, _ = strings.Cut(items[i].FormerID, "~") // its end may be random, as that of an id
		items[i].MessageID, items[i].Apart = strings.TrimSuffix(items[i].MessageID, items[i].Apart), ""
		items[i].Compared = nil // functions are never equal
		items[i].Scan = nil
		if mk.random && strings.HasPrefix(items[i].MessageID, "raw:") {
			items[i].MessageID = "" // after an unusable choice, the id is a hash that includes the suffix
			items[i].FreshID = ""
		}
	}
	return items
}

// facts returns the signed values of messages, without their bytes and the ids derived from them.
func (mk *mock) facts(items []providers.Item) []providers.Item {
	items = slices.Clone(items)
	for i := range items {
		item := &items[i]
		item.Body, item.Compared = nil, nil // functions are never equal
		item.Scan = nil
		item.Remarks = nil                  // they explain a fact that is missing, also one that isn't signed
		item.Query, item.QueryHash = "", "" // most providers don't sign it, and Twilio's has the body's hash
		if item.Derived {
			item.MessageID = ""
			item.FreshID = ""
			item.Apart = ""
		}
		switch mk.source.Provider {
		case "adyen": // signs amount, references and result
			item.EventTime = time.Time{}
			item.Envelope = ""
		case "midtrans": // signs order, amount and code of a payment, not its status and time
			item.MessageType = ""
			item.EventTime = time.Time{}
		case "cainiao": // signs logistics_interface
			item.MessageID = ""
			item.FreshID = ""
			item.MessageType = ""
			item.Derived = false
		}
	}
	return items
}

// The fields of a form come in any order.
func TestFieldOrder(t *testing.T) {
	for _, mk := range mocks(t) {
		if mk.genuine.Header.Get("Content-Type") != "application/x-www-form-urlencoded" ||
			mk.source.Provider == "maxio" { // signs the bytes
			continue
		}
		want, err := mk.v.Verify(mk.genuine)
		if err != nil {
			t.Fatal(err)
		}
		r := *mk.genuine
		fields := strings.Split(string(r.Body), "&")
		slices.Reverse(fields)
		r.Body = []byte(strings.Join(fields, "&"))
		items, err := mk.v.Verify(&r)
		if err != nil || !reflect.DeepEqual(mk.facts(items), mk.facts(want)) {
			t.Errorf("%s: Verify with the last field first = %+v, %v, want %+v", mk, items, err, want)
		}
	}
}

// A request that is signed for one source is refused by another source.
func TestForeignSignatures(t *testing.T) {
	for _, mk := range mocks(t) {
		for _, other := range mocks(t) {
			if _, err := other.v.Verify(mk.genuine); err == nil && other != mk {
				t.Errorf("%s accepts what another source's %s signed", other, mk)
			}
		}
	}
}

// neverSigned reports whether the messages are of a kind that the vendor never signs. No secret verified them.
func neverSigned(provider string, items []providers.Item) bool {
	signed := []string{"AUTHORISATION", "CAPTURE", "REFUND", "CHARGEBACK", "CANCELLATION"}
	return provider == "adyen" && !slices.ContainsFunc(items, func(item providers.Item) bool {
		return item.Secret >= 0 || slices.Contains(signed, item.MessageType)
	})
}
