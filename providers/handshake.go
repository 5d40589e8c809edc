package providers

import (
	"bytes"
	"encoding/json"
	"net/http"
)

// handshakeSpec describes a request with which the provider checks that a URL belongs to its customer.
type handshakeSpec struct {
	when        []requirement // conditions that identify the handshake
	signed      bool          // it is signed like a message
	require     []requirement // it is refused unless these are true
	confirm     bool          // an operator has to confirm it at the provider
	grants      string        // the name of the secret that lists the OAuth clients; "" for none
	status      int
	contentType string
	headers     []member
	body        template
	json        []member
}

// member is a name and its text.
type member struct {
	name string
	text template
}

func (s *spec) readHandshakes(r *reader, n node) {
	if !r.is(n, kindList) {
		return
	}
	s.handshake = make([]handshakeSpec, len(n.list))
	for i, element := range n.list {
		h := &s.handshake[i]
		h.status = 200
		h.contentType = "text/plain; charset=utf-8"
		r.object(element, map[string]func(node){
			"when":    r.requirements(&h.when),
			"signed":  r.flag(&h.signed),
			"require": r.requirements(&h.require),
			"confirm": r.flag(&h.confirm),
			"grants":  r.text(&h.grants),
			"answer": func(n node) {
				r.object(n, map[string]func(node){
					"status": r.number(&h.status, 200, 299),
					// The answer echoes untrusted input, so it must not be HTML.
					"content_type": r.word(&h.contentType, "text/plain", "application/json"),
					"headers":      r.answerMembers(&h.headers),
					"body":         r.template(&h.body, answerPlaces),
					"json":         r.answerMembers(&h.json),
				})
			},
		})
		if len(h.when) == 0 {
			r.fail(element, "needs when: the conditions that identify the handshake")
		}
		if h.json != nil {
			h.contentType = "application/json"
		}
	}
}

func (r *reader) answerMembers(to *[]member) func(node) {
	return func(n node) {
		if !r.is(n, kindObject) {
			return
		}
		*to = make([]member, len(n.fields))
		for i, f := range n.fields {
			(*to)[i].name = f.name
			r.template(&(*to)[i].text, answerPlaces)(f.value)
		}
	}
}

// maxEcho is the size limit of a handshake's answer, in bytes. Providers send challenges of less than 1 KB.
const maxEcho = 4096

// handshake is a compiled handshakeSpec.
type handshake struct {
	when, required []func(*requestState) bool
	signed         bool
	confirm        bool
	grant          func(*requestState) (Answer, Reason) // used instead of answer if not nil
	answer         func(*requestState) (Answer, bool)
}

// urlCheck answers a provider that asks by GET or HEAD whether the URL exists.
var urlCheck = handshake{
	when: []func(*requestState) bool{
		func(c *requestState) bool { return c.req.Method == http.MethodGet || c.req.Method == http.MethodHead },
	},
	answer: func(*requestState) (Answer, bool) { return Answer{Status: http.StatusOK}, true },
}

func (h *handshakeSpec) compile(b *compiler) handshake {
	type reader struct {
		name string
		read textReader
	}
	compileMembers := func(members []member) []reader {
		readers := make([]reader, len(members))
		for i, m := range members {
			readers[i] = reader{m.name, m.text.compile(b)}
		}
		return readers
	}
	headers := compileMembers(h.headers)
	members := compileMembers(h.json)
	body := func(*requestState) (string, bool) { return "", true }
	if h.body != nil {
		body = h.body.compile(b)
	}
	var grants func(*requestState) (Answer, Reason)
	if h.grants != "" {
		grants = func(c *requestState) (Answer, Reason) { return grant(c, b.named[h.grants], b.token) }
	}
	return handshake{
		when: compileAll(b, h.when), required: compileAll(b, h.require), signed: h.signed, confirm: h.confirm,
		grant: grants,
		answer: func(c *requestState) (Answer, bool) {
			answer := Answer{
				Status: h.status, ContentType: h.contentType, Headers: map[string]string{"X-Content-Type-Options": "nosniff"},
			}
			size := 0
			for _, header := range headers {
				text, ok := header.read(c)
				if !ok {
					return Answer{}, false
				}
				answer.Headers[header.name] = text
				size += len(text)
			}
			text, ok := body(c)
			if !ok {
				return Answer{}, false
			}
			answer.Body = []byte(text)
			if len(members) > 0 {
				var object bytes.Buffer
				for i, m := range members {
					text, ok := m.read(c)
					if !ok {
						return Answer{}, false
					}
					object.WriteByte("{,"[min(i, 1)])
					name, _ := json.Marshal(m.name) // marshalling a string can't fail
					value, _ := json.Marshal(text)
					object.Write(name)
					object.WriteByte(':')
					object.Write(value)
				}
				object.WriteByte('}')
				answer.Body = object.Bytes()
			}
			return answer, size+len(answer.Body) <= maxEcho
		},
	}
}

// isAuthentic reports whether the request has a valid signature. The error is ErrBusy.
func (v *Verifier) isAuthentic(r *Request) (bool, error) {
	c := v.beginRequest(r)
	defer v.release(c)

	authentic := v.authentic == nil || v.authentic(c) == ""
	if c.gating.refused {
		return false, ErrBusy
	}
	return authentic, nil
}

// Greeting is a handshake's answer.
type Greeting struct {
	Answer Answer
	// Confirm is a request that an operator must confirm at the provider, such as a subscription. It is nil if no
	// confirmation is needed. It is not stored as a message.
	Confirm *Item
}

// Handshake answers a request with which the provider checks a URL, such as a challenge to echo. A handshake contains
// no message. If the request is not a handshake, the Greeting is nil and the caller must call Verify. The error is a
// *RejectError or ErrBusy.
func (v *Verifier) Handshake(r *Request) (*Greeting, error) {
	if len(v.handshakes) == 0 {
		return nil, nil
	}
	c := v.beginRequest(r)
	defer v.release(c)

	// Handshakes are matched before the signature is checked. But a forged body must not be decompressed, and an
	// authentic one must not wait for a turn.
	if c.isCostly() {
		authentic, err := v.isAuthentic(r)
		if err != nil {
			return nil, err
		}
		c.decoding.allowed = c.decoding.allowed && authentic
		c.gating.trusted = c.gating.trusted || authentic
	}

	greeting, err := v.greet(c)
	if c.gating.refused {
		return nil, ErrBusy
	}
	return greeting, err
}

// greet answers the first handshake that matches the request.
func (v *Verifier) greet(c *requestState) (*Greeting, error) {
	for _, h := range v.handshakes {
		if !all(h.when, c) {
			continue
		}
		if h.signed {
			if reason := v.authentic(c); reason != "" {
				return nil, &RejectError{Reason: reason}
			}
		}
		if !all(h.required, c) {
			return nil, &RejectError{Reason: HandshakeRefused}
		}
		if h.grant != nil {
			answer, reason := h.grant(c)
			if reason != "" {
				return nil, &RejectError{Reason: reason}
			}
			return &Greeting{Answer: answer}, nil
		}
		answer, ok := h.answer(c)
		if !ok {
			return nil, &RejectError{Reason: HandshakeRefused}
		}
		greeting := &Greeting{Answer: answer}
		if h.confirm {
			item, reason := v.item(c, v.whole, c.req.Body)
			if reason != "" {
				return nil, &RejectError{Reason: reason}
			}
			greeting.Confirm = &item
		}
		return greeting, nil
	}
	return nil, nil
}
