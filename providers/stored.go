package providers

import (
	"bytes"
	"net/http"
	"slices"
	"sync"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/document"
)

// storedReader lets compiled templates read a stored message as if it were a request.
type storedReader struct {
	spec    *spec
	secrets []inbox.Secret
	headers bool // the templates read a header
	opens   bool // they read the opened document
	states  sync.Pool
}

func (s *spec) newStoredReader(templates []template, secrets []inbox.Secret) *storedReader {
	r := &storedReader{spec: s, secrets: secrets, headers: s.payload.in != nil && s.payload.in.kind == inHeader}
	r.states.New = func() any { return new(requestState) }
	for _, p := range slices.Concat(templates...).places() {
		r.headers = r.headers || p.reads(func(p place) bool { return p.kind == inHeader || p.kind == inEvent })
		r.opens = r.opens || p.reads(func(p place) bool { return p.kind == inOpened })
	}
	return r
}

// begin returns the state from which the templates read the message. The caller passes it to end.
func (r *storedReader) begin(m *inbox.Message) *requestState {
	state := r.states.Get().(*requestState)
	state.begin(storedRequest(m, r.headers))
	state.decoding.allowed = inbox.IsEncoded(m.Body)
	if r.opens {
		state.open(r.spec.openStored(state.decodedBody(), r.secrets))
	}
	return state
}

func (r *storedReader) end(state *requestState) {
	state.reset()
	r.states.Put(state)
}

// storedRequest returns the parts of a message's request that are stored. Most keys need no header but Content-Type.
func storedRequest(m *inbox.Message, withHeaders bool) *Request {
	r := &Request{RawQuery: m.Headers.Query(), Body: m.Body, Header: http.Header{}}
	if withHeaders {
		for name, value := range m.Headers.All() {
			r.Header.Add(name, value)
		}
	}
	r.Header["Content-Type"] = []string{m.ContentType}
	return r
}

// opensEvent reports whether the scheme decrypts or unwraps the event.
func (s *signatureSpec) opensEvent() bool { return s.scheme == "wechatpay" || s.scheme == "app-store" }

// openStored returns the document that the scheme would open, without verifying it, or nil if it can't be opened.
func (s *spec) openStored(body []byte, secrets []inbox.Secret) []byte {
	outer, ok := document.ReadJSON(string(trimBOM(body)))
	if !ok {
		return nil
	}
	if s.signature.scheme == "wechatpay" {
		event, _ := s.decryptResource(outer, secrets)
		if opened, ok := event.(document.JSON); ok {
			return []byte(opened.Text())
		}
		return nil
	}
	token, _ := parsedAt(outer, s.signature.in.path...).(string)
	opened, _ := document.JWSPayload(token)
	return withInnerTokens(opened)
}

// withInnerTokens replaces the tokens in an App Store notification by their content. Apple puts the transaction, with
// the ids of the subscription and the customer, into such a token. The notification's signature covers it.
func withInnerTokens(opened []byte) []byte {
	for _, name := range []string{"signedTransactionInfo", "signedRenewalInfo"} {
		v := valueAt(opened, []step{{"data", -1}, {name, -1}})
		if inner, err := document.JWSPayload(string(v.raw)); err == nil && v.kind == valueString {
			opened = bytes.Replace(opened, slices.Concat([]byte(`"`), v.raw, []byte(`"`)), inner, 1)
		}
	}
	return opened
}
