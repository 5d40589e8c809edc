package providers

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// ResignScheme describes a source's scheme for handlers with as_provider, and for inboxd connect. It needs no
// secret.
func (c *Catalog) ResignScheme(src *inbox.Source) (ResignScheme, error) {
	if !src.TakesRequests() {
		return ResignScheme{}, nil
	}
	configured, r, err := c.configured(src)
	if err != nil {
		return ResignScheme{}, err
	}
	scheme := configured.resignScheme()
	c.useSheetLifetime(&scheme, src)
	if len(r.errs) == 0 {
		configured.dropUnusedIdentity()
		scheme.NeedsPathToken = configured.needsPathToken()
	}
	return scheme, nil
}

// useSheetLifetime ignores the source's own tolerance, which says nothing about the app's.
func (c *Catalog) useSheetLifetime(scheme *ResignScheme, src *inbox.Source) {
	if _, sheet, _ := c.variant(src.Provider, src.Variant); sheet.timestamp.in != nil {
		scheme.Lifetime = sheet.timestamp.tolerance
	}
}

func (s *spec) resignScheme() ResignScheme {
	scheme := ResignScheme{
		Kind: SchemePrivateKey, HasTime: s.timestamp.in != nil, Splits: s.items.split, Answer: s.answerRule,
		SignsURL:   slices.ContainsFunc(s.signedPlaces(), func(p place) bool { return p.kind == inURL }),
		CoversPath: s.coversPath(),
	}
	if scheme.HasTime {
		scheme.Lifetime = s.timestamp.tolerance
	}
	switch sig := &s.signature; {
	case sig.scheme == "none", sig.scheme == "":
		scheme.Kind = SchemeNothing
	case sig.scheme == "token":
		scheme.Kind = SchemePlainSecret
		scheme.HasPing = sig.in != nil && !sig.in.isOfBody()
		if sig.in != nil && sig.in.kind == inQuery {
			scheme.Parameter = sig.in.name
		}
	case sig.scheme == "hmac", sig.scheme == "digest", sig.scheme == "paytm",
		sig.scheme == "jwt-hs256" && s.sample.opened != "": // the claims come from the sample
		scheme.Kind = SchemeSharedSecret
		scheme.HasPing = s.ping.body != ""
		scheme.Renewable = s.isRenewable()
		scheme.SharesHeaders = s.signature.in != nil && s.signature.in.name == "Webhook-Signature"
	case sig.isBearer():
		scheme.Kind = SchemeToken
	}
	return scheme
}

func (s *spec) coversPath() bool {
	places := s.signedPlaces()
	for _, r := range s.require {
		places = slices.Concat(places, r.value.places(), r.equals.places())
	}
	return slices.ContainsFunc(places, func(p place) bool { return p.kind == inURL || p.kind == inPath })
}

func (s *spec) signedPlaces() (places []place) {
	for _, t := range s.signed {
		places = append(places, t.places()...)
	}
	return places
}

// Resigner returns the signer for a source's handlers. It fails like Configure.
func (c *Catalog) Resigner(src *inbox.Source) (Resigner, error) {
	v, err := c.Configure(src) // a Verifier of its own, because compiling more readers changes it
	if err != nil {
		return nil, err
	}
	s := newResigner(v, src)
	c.useSheetLifetime(&s.scheme, src)
	if s.scheme.Kind == SchemeSharedSecret {
		err = s.compileOthers(src)
	}
	return s, err
}

func newResigner(v *Verifier, src *inbox.Source) *resigner {
	s := &resigner{v: v, secrets: src.SecretInfo, scheme: v.spec.resignScheme(), headers: v.spec.headerNames()}
	if v.spec.signature.in != nil {
		s.candidates = v.spec.signature.compile(v.build)
	}
	if s.scheme.Kind == SchemeSharedSecret || s.scheme.Kind == SchemePlainSecret {
		s.compileKeys()
		s.compileDependents()
	}
	return s
}

// resigner implements Resigner.
type resigner struct {
	v       *Verifier
	secrets []inbox.SecretInfo
	scheme  ResignScheme
	headers []string

	candidates func(*requestState) Reason // parses the signature's place; nil if the sheet has none
	keys       []signingKey
	timestamp  textReader // nil if the sheet has no timestamp
	dependents []dependent
	sentAt     textReader // nil if the sheet has no sent_at
	keepsTime  bool       // the timestamp is in the body, doesn't expire, and also says when the event happened

	others  []*resigner                // for the sheet's other_signatures
	isOther bool                       // it is one of those
	when    []func(*requestState) bool // see otherSignature
}

func (s *resigner) Scheme() ResignScheme { return s.scheme }

// headerNames returns the headers that the sheet reads.
func (s *spec) headerNames() (names []string) {
	places := slices.Concat(s.signedPlaces(), placesOf(s.require))
	for _, p := range append([]*place{s.signature.in, s.signature.keyID, s.timestamp.in}, s.signature.also...) {
		if p != nil {
			places = append(places, *p)
		}
	}
	for _, as := range []identitySpec{s.identity, s.items.identity} {
		for _, t := range slices.Concat(as.messageID, as.messageType, as.storedKey()) {
			places = append(places, t.places()...)
		}
	}
	for _, p := range places {
		p = p.operand()
		if p.kind == inHeader {
			names = append(append(names, p.name), p.others...)
		}
	}
	return names
}

func (s *resigner) Headers(r *ResignRequest) []string {
	names := slices.Clip(s.headers)
	for _, p := range s.v.spec.signedPlaces() {
		if p.kind == ofHeaders {
			s.read(r, func(c *requestState) {
				s.candidates(c)
				listed, _ := c.pair(p.name)
				for name := range strings.FieldsSeq(listed) {
					names = append(names, http.CanonicalHeaderKey(name))
				}
			})
		}
	}
	return names
}

func (s *resigner) Ping(url string, now time.Time) *ResignRequest {
	ping := s.v.spec.ping
	ping.body = cmp.Or(ping.body, `{"type":"$type"}`) // a token fits any body
	r, _ := s.v.fillSample(&ping, Draft{Path: pathOf(url), Now: now})
	return &ResignRequest{URL: url, Query: r.RawQuery, Header: r.Header, Body: r.Body}
}

// read calls do with the state in which the sheet's places read the request.
func (s *resigner) read(r *ResignRequest, do func(*requestState)) {
	request := &Request{
		Method: http.MethodPost, Path: pathOf(r.URL), RawQuery: r.Query, URL: r.URL, Header: r.Header, Body: r.Body,
	}
	if r.URL != "" && r.Query != "" {
		request.URL += "?" + r.Query
	}
	c := s.v.calls.Get().(*requestState)
	defer s.v.release(c)
	c.begin(request)
	c.decoding.allowed = inbox.IsEncoded(r.Body)
	do(c)
}

func pathOf(text string) string {
	u, err := url.Parse(text)
	if err != nil {
		return ""
	}
	return u.EscapedPath()
}
