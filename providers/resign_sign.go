package providers

import (
	"encoding/base64"
	"errors"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// dependent is a header or parameter that a requirement ties to the body or the path, such as Twilio's bodySHA256.
type dependent struct {
	place place
	value textReader
}

func (s *resigner) compileDependents() {
	spec := &s.v.spec
	if in := spec.timestamp.in; in != nil {
		s.timestamp = in.compile(s.v.build)
		s.keepsTime = in.isOfBody() && spec.timestamp.tolerance == 0 &&
			slices.ContainsFunc(spec.messageIdentity().eventTime.from, func(t template) bool {
				return t.has(func(p place) bool { return p.String() == in.String() })
			})
	}
	if spec.sentAt != nil {
		s.sentAt = spec.sentAt.compile(s.v.build)
	}
	isComputed := func(p place) bool { return p.kind == ofSHA256 || p.kind == inPath || p.kind == inURL }
	for _, req := range spec.require {
		for _, sides := range [][2]template{{req.value, req.equals}, {req.equals, req.value}} {
			to, from := sides[0], sides[1]
			if req.when == nil && len(to) == 1 && (to[0].place.kind == inHeader || to[0].place.kind == inQuery) &&
				from.has(isComputed) {
				s.dependents = append(s.dependents, dependent{to[0].place, from.compile(s.v.build)})
			}
		}
	}
}

func (s *resigner) Sign(r *ResignRequest, original OriginalRequest, retry int, now time.Time) ([]string, error) {
	keys, err := s.chooseKeys(r, original, retry)
	if err != nil {
		return nil, err
	}
	others := s.othersOf(r) // signing removes the pairs of other versions
	s.setSentAt(r, now)
	s.setDependents(r)
	made, err := s.signWith(r, keys, original.Mask, now)
	if err != nil {
		return nil, err
	}
	for _, other := range others {
		same := slices.DeleteFunc(slices.Clone(other.keys), func(k signingKey) bool { return k.text != keys[0][0].text })
		if len(same) > 0 {
			other.setDependents(r)
			// Without a value that it signs, this signature stays as it was. Most apps check the first one.
			more, _ := other.signWith(r, [][]signingKey{same}, false, now)
			made = append(made, more...)
		}
	}
	return made, nil
}

func (s *resigner) setDependents(r *ResignRequest) {
	for _, d := range s.dependents {
		var text string
		s.read(r, func(c *requestState) { text, _ = d.value(c) })
		d.place.set(r, text)
	}
}

// signWith sets the time and the signature that s describes, and returns its signatures. keys is as from chooseKeys.
func (s *resigner) signWith(r *ResignRequest, keys [][]signingKey, mask bool, now time.Time) (_ []string, err error) {
	field := s.readField(r)
	plain := s.scheme.Kind == SchemePlainSecret
	if !s.setTime(r, field, now) && !plain && len(keys) == 1 && s.signedBy(r, keys[0]) != nil {
		return s.presentSignatures(r), nil // the provider would send the same signature again
	}
	sig := &s.v.spec.signature
	if id := keys[0][0].id; sig.keyID != nil && id != "" {
		field.set(r, *sig.keyID, id)
	}
	var opened []byte
	if sig.isBearer() && !plain {
		_, opened = s.v.fillSample(&s.v.spec.sample, Draft{Path: pathOf(r.URL), Body: r.Body, Now: now})
	}

	var (
		made         []string
		parts, texts = [][]byte{}, []string{}
	)
	s.readParts(r, func(c *requestState, part []byte) bool {
		c.pairs = append(c.pairs[:0], field.pairs...)
		c.list = field.list
		c.open(opened)
		var signatures []string
		if signatures, err = s.signatures(c, keys); err == nil {
			if plain && mask {
				signatures = []string{"***"}
			}
			made = append(made, signatures...)
			parts = append(parts, part)
			texts = append(texts, field.text(sig, signatures))
		}
		return err == nil
	})
	if err != nil {
		return nil, err
	}
	// Begin at the end, so that the earlier parts keep their positions.
	body := r.Body
	for i, part := range slices.Backward(parts) {
		if sig.each != nil && sig.in.kind == inJSON {
			r.Body = replaceAt(r.Body, offsetIn(body, part), len(part), setJSON(part, sig.in.path, texts[i]))
		} else {
			sig.in.set(r, texts[i])
			for _, also := range sig.also {
				if also.kind == inJSON || (also.kind == inHeader && r.Header[also.name] != nil) {
					also.set(r, texts[i])
				}
			}
		}
	}
	if plain {
		for _, key := range s.keys { // an error may also quote the secret that the app has expected
			made = append(made, secretForms(key.text)...)
		}
	}
	return made, nil
}

// secretForms returns the texts that reveal a password or token: the whole, its parts, and their encodings.
func secretForms(secret string) (forms []string) {
	parts := []string{secret}
	if scheme, rest, ok := strings.Cut(secret, " "); ok {
		parts = append(parts, rest)
		if decoded, err := base64.StdEncoding.DecodeString(rest); err == nil && strings.EqualFold(scheme, "Basic") {
			secret = string(decoded)
			parts = append(parts, string(decoded))
		}
	}
	if _, password, ok := strings.Cut(secret, ":"); ok {
		parts = append(parts, password)
	}
	for _, part := range parts {
		ascii := strconv.QuoteToASCII(part) // as in JSON
		forms = append(forms, part, ascii[1:len(ascii)-1], url.QueryEscape(part),
			base64.RawStdEncoding.EncodeToString([]byte(part)), base64.RawURLEncoding.EncodeToString([]byte(part)))
	}
	return slices.Compact(forms)
}

// presentSignatures returns the signatures that the request has.
func (s *resigner) presentSignatures(r *ResignRequest) (texts []string) {
	s.readParts(r, func(c *requestState, _ []byte) bool {
		s.candidates(c)
		for _, candidate := range c.candidates {
			texts = append(texts, encodings[s.v.spec.signature.encoding].encode(candidate))
		}
		return true
	})
	return texts
}

var errResignedPart = errors.New("the message lacks a value that its provider signs")

// signatures returns one encoded signature for each element of keys.
func (s *resigner) signatures(c *requestState, keys [][]signingKey) ([]string, error) {
	var texts []string
	for i, alternatives := range keys {
		for _, key := range alternatives {
			if sum, err := key.sign(c, false); err == nil {
				texts = append(texts, encodings[s.v.spec.signature.encoding].encode(sum))
				break
			}
		}
		if len(texts) == i {
			return nil, errResignedPart
		}
	}
	return texts, nil
}

// readParts calls do for each part of the request that has a signature of its own, until do returns false. Usually the
// only part is the whole request.
func (s *resigner) readParts(r *ResignRequest, do func(c *requestState, part []byte) bool) {
	s.read(r, func(c *requestState) {
		each := s.v.spec.signature.each
		if each == nil {
			do(c, r.Body)
			return
		}
		array := valueAt(r.Body, each.path)
		if array.kind != valueArray {
			return
		}
		for part := range elements(array.raw) {
			c.setBody(part)
			if !s.v.build.isUnsigned(c) && !do(c, part) {
				return
			}
		}
	})
}

// setTime replaces the signed time, and reports whether it has.
func (s *resigner) setTime(r *ResignRequest, field *signatureField, now time.Time) bool {
	ts := s.v.spec.timestamp
	if ts.in == nil || s.keepsTime {
		return false
	}
	old := s.signedTime(r)
	if old == "" && ts.in.isOfBody() {
		return false
	}
	field.set(r, *ts.in, formatTimeLike(old, now, ts.unit))
	return true
}

// signedTime returns the request's timestamp as it is written, or "". The sheet must have a timestamp.
func (s *resigner) signedTime(r *ResignRequest) (text string) {
	s.read(r, func(c *requestState) {
		s.candidates(c)
		text, _ = s.timestamp(c)
	})
	return text
}

// formatTimeLike is like formatTime, but keeps the notation of the time that it replaces.
func formatTimeLike(old string, t time.Time, unit string) string {
	if unit == "s-or-ms" && old != "" && len(old) < 13 {
		unit = "s"
	}
	if unit == "date" {
		for _, layout := range []string{
			time.RFC1123Z, "Mon, 02 Jan 2006 15:04:05 GMT", "2006-01-02T15:04:05.000Z",
			"2006-01-02T15:04:05.000000Z", "2006-01-02T15:04:05.000000000Z", "2006-01-02T15:04:05", "20060102150405",
		} {
			if was, err := time.Parse(layout, old); err == nil && len(was.Format(layout)) == len(old) {
				return t.UTC().Format(layout)
			}
		}
	}
	return formatTime(t, unit)
}

// signatureField is what the signature's place contains besides the signatures, such as a timestamp.
type signatureField struct {
	pairs []pair
	list  []string
	name  string // of the pairs that are signatures
}

// versionedPair matches the names of signatures in other versions of a scheme, which cover the old time.
var versionedPair = regexp.MustCompile(`^v\d`)

func (s *resigner) readField(r *ResignRequest) *signatureField {
	sig := &s.v.spec.signature
	f := &signatureField{name: sig.pairName(s.v.build), list: make([]string, sig.list.from)}
	s.read(r, func(c *requestState) {
		c.list = nil
		s.candidates(c)
		copy(f.list, c.list)
		f.pairs = slices.Clone(c.pairs)
	})
	if f.name == anyPair {
		f.name = append(f.pairs, pair{name: "1"})[0].name
		f.pairs = nil
	}
	f.pairs = slices.DeleteFunc(f.pairs, func(p pair) bool {
		return p.name == f.name || (versionedPair.MatchString(p.name) && !s.isOther)
	})
	for _, p := range s.v.spec.signedPlaces() {
		if p.kind == ofHeaders && f.pair(p.name) < 0 {
			f.pairs = append(f.pairs, pair{p.name, "content-type"})
		}
	}
	return f
}

func (f *signatureField) pair(name string) int {
	return slices.IndexFunc(f.pairs, func(p pair) bool { return p.name == name })
}

// set writes a text to a place, which may be within the field.
func (f *signatureField) set(r *ResignRequest, p place, text string) {
	switch {
	case p.kind == inItem && p.index < len(f.list):
		f.list[p.index] = text
	case p.kind != inPair:
		p.set(r, text)
	case f.pair(p.name) >= 0:
		f.pairs[f.pair(p.name)].value = text
	default:
		f.pairs = slices.Insert(f.pairs, 0, pair{p.name, text})
	}
}

// text returns the content of the signature's place.
func (f *signatureField) text(sig *signatureSpec, signatures []string) string {
	items := slices.Clone(f.list)
	between := sig.list.between
	before := sig.prefix
	if sig.pairs.name != "" {
		items, between, before = nil, sig.pairs.between, f.name+sig.pairs.within+sig.prefix
		for _, p := range f.pairs {
			items = append(items, p.name+sig.pairs.within+p.value)
		}
	}
	for _, signature := range signatures {
		items = append(items, before+signature)
	}
	return strings.Join(items, between)
}
