package providers

import (
	"bytes"
	"crypto/rand"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/saved"
	"github.com/inboxd/inboxd/providers/keys"
)

// Draft is the input of Sign.
type Draft struct {
	Path        string    // the path of the source's URL
	URL         string    // the source's public URL, for providers that sign it
	Body        []byte    // nil uses the sheet's sample
	MessageID   string    // inserted into the sample; "" generates an id
	MessageType string    // inserted into the sample; "" uses the sheet's type
	Now         time.Time // when the request is signed
	Forge       bool      // sign with a key that the source doesn't have
}

// Sign creates a request as the provider would send it, signed with the source's first secret. Verify accepts the
// request unless d.Forge is set.
func (v *Verifier) Sign(d Draft) (*Request, error) {
	r, err := v.signDraft(&v.spec.sample, d)
	if err != nil && d.Body != nil && strings.Contains(v.spec.sample.contentType, "json") {
		// Invalid JSON would otherwise be reported as a missing field.
		text := saved.Text(d.Body)
		if syntax, ok := errors.AsType[*json.SyntaxError](json.Unmarshal(text, new(json.RawMessage))); ok {
			line := 1 + bytes.Count(text[:max(syntax.Offset-1, 0)], []byte("\n"))
			return nil, fmt.Errorf("the body is not valid JSON: line %d: %w", line, syntax)
		}
	}
	return r, err
}

func (v *Verifier) signDraft(sample *sampleSpec, d Draft) (*Request, error) {
	r, opened := v.fillSample(sample, d)
	if v.scheme == nil {
		if d.Forge {
			return nil, errors.New("the source verifies nothing: there is nothing to forge")
		}
	} else if err := v.sign(r, opened, d.Forge); err != nil {
		return nil, err
	}
	if !d.Forge {
		if _, err := v.verifyUnreserved(*r); err != nil {
			return nil, fmt.Errorf("the source would refuse the test event; set sample or pass a body that has the fields "+
				"that the settings use: %w", err)
		}
	}
	return r, nil
}

// signatureMark is the placeholder for the signature in a sample's body.
const signatureMark = "$signature"

// fillSample fills in the sample. opened is the document that the scheme must sign or encrypt.
func (v *Verifier) fillSample(sample *sampleSpec, d Draft) (r *Request, opened []byte) {
	id, kind := d.MessageID, d.MessageType
	if id == "" {
		id = rand.Text()
	}
	if kind == "" {
		kind = sample.messageType
	}
	path := withoutPathToken(d.Path)
	fill := func(text string, quote func(string) string) string {
		pairs := []string{
			"$id", quote(id),
			"$type", quote(kind),
			"$time", quote(d.Now.UTC().Format(time.RFC3339)),
			"$beijing", quote(formatTime(d.Now, "utc+8")),
			"$unix_ms", strconv.FormatInt(d.Now.UnixMilli(), 10),
			"$unix", strconv.FormatInt(d.Now.Unix(), 10),
			"$path", quote(path),
		}
		for name, values := range v.build.config {
			if len(values) > 0 {
				pairs = append(pairs, "$config."+name, quote(values[0]))
			}
		}
		return strings.NewReplacer(pairs...).Replace(text)
	}
	plain := func(s string) string { return s }

	r = &Request{Method: http.MethodPost, Path: d.Path, URL: d.URL, Header: http.Header{}, Body: d.Body, Now: d.Now}
	if r.Body == nil {
		quote := quoteFor(sample.contentType)
		inside := fill(sample.payload, quotings[v.spec.payload.format])
		if v.spec.payload.encoding != "plain" {
			inside = base64.StdEncoding.EncodeToString([]byte(inside))
		}
		body := strings.ReplaceAll(sample.body, "$object", sample.object(kind))
		r.Body = []byte(strings.ReplaceAll(fill(body, quote), "$payload", quote(inside)))
	}
	sum := transforms[ofSHA256](string(r.Body))
	r.Header.Set("Content-Type", sample.contentType)
	for name, value := range sample.headers {
		r.Header.Set(name, fill(strings.ReplaceAll(value, "$path", d.Path), plain))
	}
	query := url.Values{}
	for name, value := range sample.query {
		query.Set(name, strings.ReplaceAll(fill(value, plain), "$sha256", sum))
	}
	r.RawQuery = query.Encode()
	if r.URL != "" && r.RawQuery != "" {
		r.URL += "?" + r.RawQuery
	}
	return r, []byte(strings.ReplaceAll(fill(sample.opened, quotings["json"]), "$sha256", sum))
}

// withoutPathToken removes the path token from a source's path, because bodies and queries are stored. Headers that
// repeat a path token are not stored.
func withoutPathToken(path string) string {
	if rest, ok := strings.CutPrefix(path, inbox.SourcePath("")); ok {
		name, _, _ := strings.Cut(rest, "/")
		return inbox.SourcePath(name)
	}
	return path
}

// quotings escape a text for use inside a document.
var quotings = map[string]func(string) string{
	"json": func(text string) string {
		var quoted bytes.Buffer
		enc := json.NewEncoder(&quoted)
		enc.SetEscapeHTML(false)
		_ = enc.Encode(text) // writing to a buffer can't fail
		return strings.TrimSuffix(strings.TrimPrefix(quoted.String(), `"`), "\"\n")
	},
	"xml": func(text string) string {
		var quoted bytes.Buffer
		_ = xml.EscapeText(&quoted, []byte(text)) // writing to a buffer can't fail
		return quoted.String()
	},
}

// quoteFor returns the escaping function for a content type.
func quoteFor(contentType string) func(string) string {
	switch {
	case strings.Contains(contentType, "x-www-form-urlencoded"):
		return url.QueryEscape
	case strings.Contains(contentType, "xml"):
		return quotings["xml"]
	}
	return quotings["json"]
}

// sign puts the timestamp and the signature in the places where the source expects them.
func (v *Verifier) sign(r *Request, opened []byte, forged bool) error {
	c := &requestState{opened: opened}
	c.begin(r)
	sig := v.spec.signature
	quote := quoteFor(r.Header.Get("Content-Type"))
	set := func(p place, text string) {
		switch p.kind {
		case inHeader:
			r.Header.Set(p.name, text)
		case inHeaders:
			r.Header.Set(p.name+"1", text)
		case inQuery:
			query, _ := url.ParseQuery(r.RawQuery)
			query.Set(p.name, text)
			r.RawQuery = query.Encode()
		case inPair:
			c.pairs = append(c.pairs, pair{p.name, text})
		case inItem:
			c.list = append(c.list, text)
		case inForm, inJSON:
			r.Body = bytes.Replace(r.Body, []byte(signatureMark), []byte(quote(text)), 1)
		}
	}

	if ts := v.spec.timestamp; ts.in != nil && !ts.in.isOfBody() {
		set(*ts.in, formatTime(r.Now, ts.unit))
	}
	if sig.keyID != nil && sig.keyID.kind == inHeader {
		set(*sig.keyID, v.keys.signer)
	}
	for _, t := range v.spec.signed {
		t.has(func(p place) bool {
			if p.kind == ofHeaders {
				set(place{kind: inPair, name: p.name}, "content-type") // every sample has it
			}
			return false
		})
	}
	if sig.each != nil {
		signed := &scanPlan{}
		at := signed.add(sig.each.path)
		found := make([]value, signed.slots())
		if !signed.scan(r.Body, found) || found[at].kind != valueArray || found[at].countItems() != 1 {
			return errors.New("the body must have exactly one element to sign")
		}
		for part := range elements(found[at].raw) {
			c.setBody(part)
		}
	}
	sum, err := v.scheme.sign(c, forged)
	if err != nil {
		return err
	}
	text := sig.prefix + encodings[sig.encoding].encode(sum)
	if sig.pairs.name != "" {
		var items []string
		name := sig.pairName(v.build)
		if name == anyPair {
			name = "1"
		}
		for _, p := range append(c.pairs, pair{name, text}) {
			items = append(items, p.name+sig.pairs.within+p.value)
		}
		text = strings.Join(items, sig.pairs.between)
	} else if sig.list.between != "" {
		text = strings.Join(append(c.list, text), sig.list.between)
	}
	set(*sig.in, text)
	return nil
}

// Mock returns a source of the provider with generated secrets that can sign and verify, for development and tests.
func (c *Catalog) Mock(provider, variant string) (*inbox.Source, error) {
	if variant == "" {
		variant = c.DefaultVariant(provider)
	}
	_, spec, err := c.variant(provider, variant)
	if err != nil {
		return nil, err
	}
	source := &inbox.Source{Provider: provider, Variant: variant}
	if make := mockSecrets[spec.signature.scheme]; make != nil {
		for _, text := range make(spec.signature.key) {
			source.Secrets = append(source.Secrets, inbox.Secret(text))
		}
	}
	for _, other := range spec.additionalSecrets() {
		source.Secrets = append(source.Secrets, inbox.Secret(other.name+"="+(rand.Text() + rand.Text())[:32]))
	}
	config := map[string]string{}
	for _, field := range spec.configs {
		if field.required && len(field.fallback) == 0 {
			config[field.name] = field.example
		}
	}
	if len(config) > 0 {
		source.Settings, _ = json.Marshal(map[string]any{"config": config}) // can't fail for strings
	}
	isURL := func(p place) bool { return p.kind == inURL }
	if slices.ContainsFunc(spec.signed, func(t template) bool { return t.has(isURL) }) {
		source.PublicURL = "https://mock.example/in/mock"
	}
	return source, nil
}

// mockSecrets generate secrets for each scheme, in the format that key names.
var mockSecrets = map[string]func(key string) []string{
	"hmac":      mockText,
	"digest":    mockText,
	"token":     mockText,
	"paytm":     func(string) []string { return []string{rand.Text()[:paytmKey]} },
	"rsa":       mockKey(keys.RS256),
	"wechatpay": mockKey(keys.RS256),
	"jwt-rs256": mockKey(keys.RS256),
	"ecdsa":     mockKey(keys.ES256),
	"jwt-es256": mockKey(keys.ES256),
	"ed25519":   mockKey(keys.EdDSA),
	"jwt-hs256": mockKey(keys.HS256),
	"app-store": func(string) []string { return []string{keys.MockAppStore()} },
	"paypal": func(string) []string {
		key, root := keys.PayPal.Mock("https://api.sandbox.paypal.com/v1/notifications/certs/mock")
		return []string{key, root}
	},
	"sns": func(string) []string {
		// Stored sources have their key under this URL, and the sheet's sample names it.
		key, _ := keys.SNS.Mock("https://sns.eu-central-1.amazonaws.com/trial.pem")
		return []string{key}
	},
}

func mockKey(alg keys.Algorithm) func(string) []string {
	return func(string) []string { return []string{keys.Mock(alg)} }
}

func mockText(key string) []string {
	secret := rand.Text()
	switch key {
	case "hex":
		secret = hex.EncodeToString([]byte(secret))
	case "base64":
		secret = base64.StdEncoding.EncodeToString([]byte(secret))
	case "whsec-base64":
		secret = "whsec_" + base64.StdEncoding.EncodeToString([]byte(secret))
	case "whsec-base64-32":
		secret = "whsec_" + base64.StdEncoding.EncodeToString([]byte((secret + rand.Text())[:32]))
	case "userpass":
		secret = "trial:" + secret // existing mock sources have this user
	}
	return []string{secret}
}
