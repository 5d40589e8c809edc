// The race detector changes what a program allocates: a sync.Pool drops items at random, and a buffer that grows is
// allocated twice. The multiples in this file are those of an ordinary build.

//go:build !race

package providers_test

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"math/rand/v2"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/mocksource"
	"github.com/inboxd/inboxd/providers"
)

// What reading a request may allocate, including garbage.
const (
	bodyMultiple = 16       // of the decoded body
	formMultiple = 48       // of a form, whose fields net/url puts into a map
	xmlMultiple  = 96       // of XML or a multipart form, whose parsers allocate each tag, attribute and part
	perItem      = 1 << 10  // for each item that the caller has reserved
	perRequest   = 64 << 10 // for hashes, keys and decompression
)

// fillerSize is the size of the text that is inserted into a request.
const fillerSize = 48 << 10

// repeated joins copies of a text, with # replaced by a different name in each.
func repeated(text string, size int) string {
	var all strings.Builder
	for i := int64(0); all.Len() < size; i++ {
		all.WriteString(strings.ReplaceAll(text, "#", strconv.FormatInt(i, 36)))
	}
	return all.String()
}

// filler is a text of many tiny parts. It keeps a document valid if it is inserted at the end of a match of after.
type filler struct {
	name     string
	after    *regexp.Regexp
	text     string
	multiple int
}

func fillers() []filler {
	var (
		array   = regexp.MustCompile(`\[`)
		object  = regexp.MustCompile(`\{`)
		tag     = regexp.MustCompile(`<[a-zA-Z][^<>/]*>`)
		tagName = regexp.MustCompile(`<[a-zA-Z][\w-]*`)
		field   = regexp.MustCompile(`^[\w\[\]%]+=[^&]*&`)
		value   = regexp.MustCompile(`(^|&)\w+=`)
		many    = func(text string) string { return repeated(text, fillerSize) }
		long    = strings.Repeat("n", fillerSize/4)
	)
	return []filler{
		{"empty items", array, many(`{},`), bodyMultiple},
		{"numbers", array, many(`1,`), bodyMultiple},
		{"items with ids", array, many(`{"id":"#"},`), bodyMultiple},
		{"nested arrays", array, many(strings.Repeat("[", 900) + strings.Repeat("]", 900) + ","), bodyMultiple},
		{"members", object, many(`"#":0,`), bodyMultiple},
		{"repeated members", object, many(`"id":0,`), bodyMultiple},
		{"escaped members", object, many(`"\n#":0,`), bodyMultiple},
		{"nested objects", object, many(strings.Repeat(`"":{`, 900) + strings.Repeat("}", 900) + ","), bodyMultiple},
		{"elements", tag, many(`<a#/>`), xmlMultiple},
		{"repeated elements", tag, many(`<a/>`), xmlMultiple},
		{"nested elements", tag, many(strings.Repeat("<a>", 900) + strings.Repeat("</a>", 900)), xmlMultiple},
		{"a long parent", tag, "<" + long + ">" + repeated(`<a#/>`, fillerSize/2) + "</" + long + ">", xmlMultiple},
		{"attributes", tagName, many(` a#=""`), xmlMultiple},
		{"fields", field, many(`#=&`), formMultiple},
		{"repeated fields", field, repeated(`a=bc&`, fillerSize), formMultiple},
		{"empty fields", field, many(`&`), bodyMultiple},
		{"commas", value, many(`,`), formMultiple},
		{"names", value, many(`#,`), formMultiple},
	}
}

// insertInto returns the document with the filler at its first and at a random position, if it has any.
func (f filler) insertInto(doc string, random *rand.Rand) (docs []string) {
	found := f.after.FindAllStringIndex(doc, -1)
	if len(found) > 1 {
		found = [][]int{found[0], found[1+random.IntN(len(found)-1)]}
	}
	for _, at := range found {
		docs = append(docs, doc[:at[1]]+f.text+doc[at[1]:])
	}
	return docs
}

// foreignBodies don't depend on the sheet. They are sent with its content type, unless they have their own.
func foreignBodies() map[string]providers.Sample {
	token := func(header string) string {
		return `{"signedPayload":"` + base64.RawURLEncoding.EncodeToString([]byte(header)) + `.e30.AA"}`
	}
	return map[string]providers.Sample{
		"an array":          {Body: "[" + repeated(`{},`, fillerSize) + "{}]"},
		"an object":         {Body: "{" + repeated(`"#":0,`, fillerSize) + `"":0}`},
		"open arrays":       {Body: strings.Repeat("[", fillerSize)},
		"XML":               {Body: "<a>" + repeated(`<a#/>`, fillerSize) + "</a>"},
		"a form":            {Body: repeated(`#=&`, fillerSize), ContentType: "application/x-www-form-urlencoded"},
		"a token's chain":   {Body: token(`{"x5c":[` + repeated(`"",`, fillerSize) + `""]}`)},
		"a token's members": {Body: token(`{` + repeated(`"#":0,`, fillerSize) + `"alg":"ES256","x5c":["","",""]}`)},
		"a form with parts": {
			Body:        repeated("--b\r\nContent-Disposition:form-data;name=#\r\n\r\n\r\n", fillerSize) + "--b--",
			ContentType: "multipart/form-data; boundary=b",
		},
	}
}

// TestMemoryIsBoundedByTheBody gives every sheet bodies of many tiny items, fields and levels, signed and unsigned.
func TestMemoryIsBoundedByTheBody(t *testing.T) {
	catalog, err := parsed()
	if err != nil {
		t.Fatal(err)
	}
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // reading the statistics stops all other threads
	all := fillers()
	foreign := foreignBodies()
	random := rand.New(rand.NewPCG(116, 1))
	for _, name := range catalog.Names() {
		provider, _ := catalog.Provider(name)
		for _, variant := range provider.VariantNames() {
			t.Run(name+" "+variant, func(t *testing.T) {
				source, err := mocksource.Shared(catalog, name, variant)
				if err != nil {
					t.Fatal(err)
				}
				if name == "hmac" {
					source.Settings = []byte(hmacSettings)
				}
				v, err := catalog.Configure(source)
				if err != nil {
					t.Fatal(err)
				}
				checkBodies(t, v, all, foreign, random)
				if split, err := catalog.Configure(withSplit(source)); err == nil { // most sheets have no items
					checkBodies(t, split, all, foreign, random)
				}
			})
		}
	}
}

func withSplit(source *inbox.Source) *inbox.Source {
	split := *source
	settings := map[string]any{}
	_ = json.Unmarshal(source.Settings, &settings) // most mocks have none
	settings["items"] = map[string]bool{"split": true}
	split.Settings, _ = json.Marshal(settings)
	return &split
}

func checkBodies(
	t *testing.T, v *providers.Verifier, all []filler, foreign map[string]providers.Sample, random *rand.Rand,
) {
	t.Helper()
	draft, sample := providers.Draft{Path: "/in/x", URL: "https://hooks.example.com/in/x", Now: now}, v.Sample()
	genuine, err := v.SignAny(sample, draft)
	if err != nil {
		t.Fatal(err)
	}
	signed := func(name string, s providers.Sample, multiple int) {
		if r, err := v.SignAny(s, draft); err == nil { // the body may lack the signed fields
			checkAllocations(t, v, name+", signed", r, multiple)
		}
	}
	unsigned := func(name, body, contentType string, multiple int) {
		r := *genuine
		r.Body, r.Header = []byte(body), r.Header.Clone()
		if contentType != "" {
			r.Header.Set("Content-Type", contentType)
		}
		checkAllocations(t, v, name+", unsigned", &r, multiple)
	}
	for _, f := range all {
		for _, body := range f.insertInto(string(genuine.Body), random) {
			unsigned(f.name, body, "", f.multiple)
		}
		for _, body := range f.insertInto(sample.Body, random) {
			signed(f.name, providers.Sample{Body: body, Payload: sample.Payload, Opened: sample.Opened}, f.multiple)
		}
		for _, payload := range f.insertInto(sample.Payload, random) {
			signed(f.name+" in the payload", providers.Sample{Body: sample.Body, Payload: payload}, f.multiple)
		}
		for _, opened := range f.insertInto(sample.Opened, random) {
			signed(f.name+" in the token", providers.Sample{Body: sample.Body, Opened: opened}, f.multiple)
		}
	}
	for name, s := range foreign {
		multiple := bodyMultiple
		if name == "XML" || strings.HasPrefix(s.ContentType, "multipart/") {
			multiple = xmlMultiple
		} else if s.ContentType != "" {
			multiple = formMultiple
		}
		s.Opened = sample.Opened
		signed(name, s, multiple)
		unsigned(name, s.Body, s.ContentType, multiple)
	}
	// Items that are signed one by one stay valid if they are repeated.
	if before, rest, ok := strings.Cut(string(genuine.Body), "["); ok && strings.Contains(rest, "]") {
		item := rest[:strings.LastIndex(rest, "]")]
		unsigned("repeated items", before+"["+repeated(item+",", fillerSize)+rest, "", bodyMultiple)
		unsigned("gzip", gzipText(before+"["+repeated("{},", fillerSize)+rest), "", bodyMultiple)
	}
}

func gzipText(text string) string {
	var packed bytes.Buffer
	w, _ := gzip.NewWriterLevel(&packed, gzip.BestSpeed)
	_, _ = w.Write([]byte(text))
	_ = w.Close()
	return packed.String()
}

// checkAllocations does with a request what ingest does.
func checkAllocations(t *testing.T, v *providers.Verifier, name string, r *providers.Request, multiple int) {
	t.Helper()
	reserved := 0
	r.Reserve = func(items, _ int) bool { reserved = items; return true }
	got := allocatedBy(func() {
		_, _ = v.Handshake(r)
		items, err := v.Verify(r)
		if err != nil {
			v.Count(*r) // for the quarantine
		} else if items[0].Compared != nil {
			items[0].Compared(items[0].Body) // for a duplicate
		}
	})
	body, _ := inbox.DecodeBody(r.Body, inbox.MaxUnpacked)
	size := max(len(body), fillerSize) // a token in a header may have the filler
	if want := multiple*size + perItem*reserved + perRequest; got > want {
		t.Errorf("%s: %d bytes with %d reserved items allocate %d bytes, want at most %d times the body: %d",
			name, size, reserved, got, multiple, want)
	}
}

// TestForgedBodiesAreReadOnlyInATurn gives every sheet costly bodies while there are no turns. Parsing any of them
// allocates many times its size, and hashing it at most a few copies.
func TestForgedBodiesAreReadOnlyInATurn(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // reading the statistics stops all other threads
	const size = 128 << 10
	bodies := map[string]string{
		"JSON":   "{" + repeated(`"\n#":0,`, size) + `"":0}`,
		"XML":    "<a>" + repeated(`<a#/>`, size) + "</a>",
		"a form": repeated(`#=&`, size),
		"gzip":   gzipText(strings.Repeat(" ", 4<<20)),
	}
	eachSheet(t, func(sheet string, v *providers.Verifier, r *providers.Request) {
		for name, body := range bodies {
			r.Body = []byte(body)
			r.Gate = &countingGate{}

			var err error
			got := allocatedBy(func() {
				if err = receive(v, r); err != nil {
					v.Count(*r)
				}
			})
			reason := reasonOf(err)
			isTrusted := err == nil || reason == providers.MalformedBody || reason == providers.NoMessageID ||
				reason == providers.RequirementFailed || r.Gate.(*countingGate).size > 0
			if want := 6 * size; got > want && !isTrusted {
				t.Errorf("%s: %s allocates %d bytes without a turn, want at most %d", sheet, name, got, want)
			}
		}
	})
}
