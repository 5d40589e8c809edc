package oracles

import (
	"errors"
	"maps"
	"math/rand/v2"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/providers"
)

// TestVerdicts makes requests, spoils most of them, and asks both the sheet and the vendor's library who sent them. The
// libraries have clocks of their own, so it is now.
func TestVerdicts(t *testing.T) {
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	for _, o := range oracles {
		t.Run(o.provider+" "+o.variant, func(t *testing.T) {
			t.Parallel()
			source, err := catalog.Mock(o.provider, o.variant)
			if err != nil {
				t.Fatal(err)
			}
			v, err := catalog.Configure(source)
			if err != nil {
				t.Fatal(err)
			}
			secret := source.Secrets[0].Reveal()
			accepted, refused := 0, 0
			for i := range 1000 {
				var r *providers.Request
				switch i % 10 {
				case 0, 1:
					r = draw(t, v, time.Now())
				case 2:
					r = draw(t, v, time.Now().Add(-10*time.Minute))
				case 3:
					r = draw(t, v, time.Now().Add(10*time.Minute))
				default:
					r = draw(t, v, time.Now())
					spoil(r)
				}
				if o.sign != nil && rand.IntN(2) == 0 {
					o.sign(secret, r)
				}
				r.Now = time.Now()

				reason, theirs := doubt(v, r), o.verify(secret, r)
				if reason == "" && theirs != nil {
					theirs = o.verify(secret, spellOut(r))
				}
				switch {
				case reason == "" && theirs == nil:
					accepted++
				case reason == "":
					t.Fatalf("the library refuses what Verify accepts: %v: %s %q %q", theirs, r.URL, r.Header, r.Body)
				case i%10 < 2:
					t.Fatalf("Verify refuses what the vendor sends: %s: %s %q %q", reason, r.URL, r.Header, r.Body)
				case theirs != nil:
					refused++
				case o.excuse(r, reason) == "":
					t.Fatalf("Verify refuses what the library accepts: %s: %s %q %q", reason, r.URL, r.Header, r.Body)
				}
			}
			if accepted == 0 || refused == 0 {
				t.Errorf("%d requests were accepted and %d refused, want some of both", accepted, refused)
			}
		})
	}
}

var (
	commas = regexp.MustCompile(`[ \t]*,[ \t,]*`)
	base64 = regexp.MustCompile(`[A-Za-z0-9+/]{20,}=*`)
)

// spellOut writes the signature's header as libraries expect it. To inboxd it is the same where proxies have put white
// space and empty elements into a list (RFC 9110 section 5.6.1), and whether a sender pads its base64.
func spellOut(r *providers.Request) *providers.Request {
	spelled := *r
	spelled.Header = r.Header.Clone()
	for name := range spelled.Header {
		if !strings.Contains(name, "Signature") {
			continue
		}
		value := strings.Trim(commas.ReplaceAllString(r.Header.Get(name), ","), ",")
		spelled.Header.Set(name, base64.ReplaceAllStringFunc(value, func(text string) string {
			text = strings.TrimRight(text, "=")
			return text + strings.Repeat("=", (4-len(text)%4)%4)
		}))
	}
	return &spelled
}

// doubt returns why Verify doesn't believe that the vendor sent the request, or "". What the request says is another matter.
func doubt(v *providers.Verifier, r *providers.Request) providers.Reason {
	_, err := v.Verify(r)
	if rejected, ok := errors.AsType[*providers.RejectError](err); ok && rejected.Reason != providers.MalformedBody && rejected.Reason != providers.NoMessageID {
		return rejected.Reason
	}
	return ""
}

// draw makes a request of the sheet's sample, whose body it writes in one way or another.
func draw(t *testing.T, v *providers.Verifier, at time.Time) *providers.Request {
	t.Helper()
	draft := providers.Draft{Path: "/in/x", URL: "https://hooks.example.com/in/x", Now: at}
	r, err := v.Sign(draft)
	if err != nil {
		t.Fatal(err)
	}
	others := []string{`{"x":"é😀\u00e9\/",`, "\r\n{ \"x\" : \"\xff\",", `{"x":"` + strings.Repeat("x", rand.IntN(1<<14)) + `",`}
	draft.Body = []byte(strings.Replace(string(r.Body), "{", others[rand.IntN(len(others))], 1))
	if r.Header.Get("Content-Type") == "application/x-www-form-urlencoded" {
		more := url.Values{}
		for range rand.IntN(4) {
			more.Set(string(rune(rand.IntN(0x250))), string(rune(rand.IntN(0x250))))
		}
		draft.Body = []byte(string(r.Body) + "&" + more.Encode())
	}
	if r, err = v.Sign(draft); err != nil {
		t.Fatal(err)
	}
	return r
}

// spoil changes some of what a sender writes, into something that HTTP still carries, and the port that it calls.
func spoil(r *providers.Request) {
	names := slices.Sorted(maps.Keys(r.Header))
	texts := []string{string(r.Body), r.RawQuery}
	for _, name := range names {
		texts = append(texts, r.Header.Get(name))
	}
	for range 1 + rand.IntN(3) {
		i := rand.IntN(len(texts))
		text := texts[i]
		pieces := []string{"", " ", ",", ";", "=", "|", ".", "0", "1", "a", "A", "+", "%", "&", "\t", "v0", "t=", "ts=", "v1=", "h1=", "v1,", text, strings.ToUpper(text)}
		from := rand.IntN(len(text) + 1)
		texts[i] = text[:from] + pieces[rand.IntN(len(pieces))] + text[min(len(text), from+rand.IntN(3)):]
	}
	r.Body, r.RawQuery = []byte(texts[0]), texts[1]
	hosts := []string{"https://hooks.example.com", "https://hooks.example.com:443", "https://hooks.example.com:8443"}
	if r.URL = hosts[rand.IntN(len(hosts))] + "/in/x"; r.RawQuery != "" {
		r.URL += "?" + r.RawQuery
	}
	for i, name := range names {
		r.Header.Set(name, strings.Trim(texts[i+2], " \t"))
	}
}
