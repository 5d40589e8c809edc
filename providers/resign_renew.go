package providers

import (
	"bytes"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"
)

// A renewal changes only the time of a signature. So unlike Sign, it takes nothing on trust: each new signature
// replaces one that the request has, over the same content and from the same key.

// hasRenewableTime reports whether the signature and its time are both in headers. A token is excluded, because
// inboxd would take its claims from the sheet's sample.
func (s *spec) hasRenewableTime() bool {
	isInHeader := func(p *place) bool { return p != nil && !p.isOfBody() && p.kind != inQuery }
	return isInHeader(s.timestamp.in) && isInHeader(s.signature.in) && !s.signature.isBearer()
}

// signsEventTime reports whether the signature's time is also that of the event, as with Twitch. An app that keeps the
// newest state by it would take a retried event for the newest.
func (s *spec) signsEventTime() bool {
	isSignedTime := func(t template) bool { return t.is(*s.timestamp.in) }
	return s.timestamp.in != nil && slices.ContainsFunc(s.identityOfMessages().eventTime.from, isSignedTime)
}

// isRenewable reports whether any of the sheet's signatures has a time that may be renewed.
func (s *spec) isRenewable() bool {
	if s.signsEventTime() {
		return false
	}
	return s.hasRenewableTime() ||
		slices.ContainsFunc(s.others, func(other otherSignature) bool { return other.hasRenewableTime() })
}

func (s *resigner) HasOldSignature(sent http.Header, originalPrefix string, now time.Time) bool {
	if !s.scheme.Renewable {
		return false
	}

	due := now.Add(-s.scheme.renewalAge())
	isOld := func(signer *resigner) bool {
		signedAt, ok := signer.sentTime(sent, originalPrefix)
		return ok && !signedAt.After(due)
	}
	return isOld(s) || slices.ContainsFunc(s.others, isOld)
}

// signatureRequests has the requests of sentTime, which have only headers.
var signatureRequests = sync.Pool{New: func() any { return &Request{Header: http.Header{}} }}

// sentTime returns the signed time in an attempt's headers, if they have one that can be renewed. It runs for each
// attempt, so it reads only the signature's headers, and verifies nothing.
func (s *resigner) sentTime(sent http.Header, originalPrefix string) (_ time.Time, ok bool) {
	spec := &s.v.spec
	if !spec.hasRenewableTime() {
		return time.Time{}, false
	}

	r := signatureRequests.Get().(*Request)
	defer signatureRequests.Put(r)
	defer clear(r.Header)
	for sentName, values := range sent {
		name, isOriginal := strings.CutPrefix(sentName, originalPrefix)
		isNeeded := spec.signature.in.isHeader(name) || spec.timestamp.in.isHeader(name)
		if isNeeded && (isOriginal || r.Header[name] == nil) {
			r.Header[name] = values
		}
	}

	c := s.v.calls.Get().(*requestState)
	defer s.v.release(c)
	c.begin(r)
	s.candidates(c)
	text, _ := s.timestamp(c)
	return timeUnits[spec.timestamp.unit](text)
}

// isHeader reports whether the place reads the header, whose name is canonical.
func (p *place) isHeader(name string) bool {
	if p.kind == inHeaders {
		return strings.HasPrefix(name, p.name)
	}
	return p.kind == inHeader && (name == p.name || slices.Contains(p.others, name))
}

// validSignature is one of a sheet's signatures, with the keys whose signatures a request has there.
type validSignature struct {
	signer *resigner
	keys   [][]signingKey // as from chooseKeys
}

func (s *resigner) Renew(r *ResignRequest, now time.Time) (signatures []string) {
	if !s.scheme.Renewable {
		return nil
	}
	valid := s.validSignatures(r)
	if !slices.ContainsFunc(valid, func(v validSignature) bool { return v.signer.v.spec.hasRenewableTime() }) {
		return nil
	}

	// A signature without a time of its own is made again too, because it may cover the time of another.
	renewed := *r
	renewed.Header = r.Header.Clone()
	for _, v := range valid {
		made, err := v.signer.signWith(&renewed, v.keys, false, now)
		if err != nil {
			return nil
		}
		signatures = append(signatures, made...)
	}

	if renewed.Query != r.Query || !bytes.Equal(renewed.Body, r.Body) {
		return nil
	}
	r.Header = renewed.Header
	return signatures
}

// validSignatures returns the signatures of the request that match, whatever their age.
func (s *resigner) validSignatures(r *ResignRequest) (valid []validSignature) {
	for _, signer := range append([]*resigner{s}, s.othersOf(r)...) {
		lacksTime := signer.timestamp != nil && signer.signedTime(r) == ""
		if lacksTime {
			continue
		}
		if keys := signer.usedKeys(r); len(keys) > 0 {
			valid = append(valid, validSignature{signer, keys})
		}
	}
	return valid
}

// usedKeys returns one key for each secret whose signature the request has. During a rotation, that can be two.
func (s *resigner) usedKeys(r *ResignRequest) (used [][]signingKey) {
	for i, key := range s.keys {
		isKnown := slices.ContainsFunc(used, func(keys []signingKey) bool { return keys[0].secret == key.secret })
		if isKnown || s.signedBy(r, s.keys[i:i+1]) == nil {
			continue
		}
		used = append(used, s.keys[i:i+1])
		if !s.v.spec.signature.several {
			break
		}
	}
	return used
}
