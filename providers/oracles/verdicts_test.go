package oracles

import (
	"errors"
	"flag"
	"maps"
	"math/rand/v2"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/cryptotest"
	"testing/synctest"
	"time"

	"github.com/inboxd/inboxd/providers"
)

var seed = flag.Uint64("seed", 1, "the seed of the requests of TestVerdicts")

// TestVerdicts generates requests, corrupts most of them, and compares the verdicts of the sheet and the vendor's
// library. The seed fixes the requests, and the clock is simulated, so a failure can be repeated.
func TestVerdicts(t *testing.T) {
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	for _, o := range oracles {
		t.Run(o.provider+" "+o.variant, func(t *testing.T) {
			cryptotest.SetGlobalRandom(t, *seed) // for secrets, keys and ids
			synctest.Test(t, func(t *testing.T) { compareVerdicts(t, catalog, o) })
		})
	}
}

func compareVerdicts(t *testing.T, catalog *providers.Catalog, o oracle) {
	time.Sleep(27 * 365 * 24 * time.Hour) // the simulated clock begins in 2000, when Unix times had nine digits
	random := rand.New(rand.NewPCG(*seed, 0))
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
			r = draw(t, random, v, time.Now())
		case 2:
			r = draw(t, random, v, time.Now().Add(-10*time.Minute))
		case 3:
			r = draw(t, random, v, time.Now().Add(10*time.Minute))
		default:
			r = draw(t, random, v, time.Now())
			spoil(random, r)
		}
		if o.sign != nil && random.IntN(2) == 0 {
			o.sign(secret, r)
		}
		r.Now = time.Now()

		reason := doubt(v, r)
		theirs := o.verify(secret, r)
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
}

var (
	commas = regexp.MustCompile(`[ \t]*,[ \t,]*`)
	base64 = regexp.MustCompile(`[A-Za-z0-9+/]{20,}=*`)

	paddleElement = regexp.MustCompile(`^(ts=\d+|h1=[0-9a-f]{64})$`)
)

// spellOut normalizes the signature's header for the libraries. inboxd also accepts white space and empty elements in
// a list (RFC 9110 section 5.6.1), and base64 with or without padding.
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
	// A valid signature may stand beside a damaged one, but Paddle's library reads no list.
	if value := r.Header.Get("Paddle-Signature"); strings.Count(value, "h1=") > 1 {
		damaged := func(element string) bool { return !paddleElement.MatchString(element) }
		intact := slices.Compact(slices.DeleteFunc(strings.Split(value, ";"), damaged))
		spelled.Header.Set("Paddle-Signature", strings.Join(intact, ";"))
	}
	return &spelled
}

// doubt returns the reason why Verify doesn't authenticate the request, or "". It ignores errors about the content.
func doubt(v *providers.Verifier, r *providers.Request) providers.Reason {
	_, err := v.Verify(r)
	if rejected, ok := errors.AsType[*providers.RejectError](err); ok && rejected.Reason != providers.MalformedBody &&
		rejected.Reason != providers.NoMessageID {
		return rejected.Reason
	}
	return ""
}

// draw creates a request from the sheet's sample, with a randomly formatted body.
func draw(t *testing.T, random *rand.Rand, v *providers.Verifier, at time.Time) *providers.Request {
	t.Helper()
	draft := providers.Draft{Path: "/in/x", URL: "https://hooks.example.com/in/x", Now: at}
	r, err := v.Sign(draft)
	if err != nil {
		t.Fatal(err)
	}
	others := []string{
		`{"x":"é😀\u00e9\/",`, "\r\n{ \"x\" : \"\xff\",", `{"x":"` + strings.Repeat("x", random.IntN(1<<14)) + `",`,
	}
	draft.Body = []byte(strings.Replace(string(r.Body), "{", others[random.IntN(len(others))], 1))
	if r.Header.Get("Content-Type") == "application/x-www-form-urlencoded" {
		more := url.Values{}
		for range random.IntN(4) {
			more.Set(string(rune(random.IntN(0x250))), string(rune(random.IntN(0x250))))
		}
		draft.Body = []byte(string(r.Body) + "&" + more.Encode())
	}
	if r, err = v.Sign(draft); err != nil {
		t.Fatal(err)
	}
	return r
}

// spoil corrupts parts of a request, including its port, in ways that are still valid HTTP.
func spoil(random *rand.Rand, r *providers.Request) {
	names := slices.Sorted(maps.Keys(r.Header))
	texts := []string{string(r.Body), r.RawQuery}
	for _, name := range names {
		texts = append(texts, r.Header.Get(name))
	}
	for range 1 + random.IntN(3) {
		i := random.IntN(len(texts))
		text := texts[i]
		pieces := []string{
			"", " ", ",", ";", "=", "|", ".", "0", "1", "a", "A", "+", "%", "&", "\t", "v0", "t=", "ts=",
			"v1=", "h1=", "v1,", text, strings.ToUpper(text),
		}
		from := random.IntN(len(text) + 1)
		texts[i] = text[:from] + pieces[random.IntN(len(pieces))] + text[min(len(text), from+random.IntN(3)):]
	}
	r.Body = []byte(texts[0])
	r.RawQuery = texts[1]
	hosts := []string{"https://hooks.example.com", "https://hooks.example.com:443", "https://hooks.example.com:8443"}
	r.URL = hosts[random.IntN(len(hosts))] + "/in/x"
	if r.RawQuery != "" {
		r.URL += "?" + r.RawQuery
	}
	for i, name := range names {
		r.Header.Set(name, strings.Trim(texts[i+2], " \t"))
	}
}
