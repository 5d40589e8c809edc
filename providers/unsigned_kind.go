package providers

import (
	"crypto/rand"
	"slices"
	"strings"
)

// This file accepts a kind of request that the vendor never signs. Only the source's secret URL vouches for such a
// request, so its sender can choose nothing that a signed message has: no id, no type, no key and no time.

// UnverifiedPrefix begins the id and the type of such a message. It is stored, so it must never change.
const UnverifiedPrefix = "unverified."

// IsUnverified reports whether only the secret URL vouches for the message with this id; see also_unsigned.
func IsUnverified(messageID string) bool { return strings.HasPrefix(messageID, UnverifiedPrefix) }

// unsignedKindSpec is the key also_unsigned with conditions.
type unsignedKindSpec struct {
	when        []requirement
	messageType []template
}

// readAlsoUnsigned reads the key also_unsigned: true, false, or the kind of request to accept.
func (s *sheet) readAlsoUnsigned(r *reader, n node) {
	s.alsoUnsigned = new(true)
	if n.kind != kindObject {
		r.flag(s.alsoUnsigned)(n)
		return
	}

	kind := &unsignedKindSpec{}
	r.object(n, map[string]func(node){
		"when": r.requirements(&kind.when), "message_type": r.choices(&kind.messageType),
	})
	if len(kind.when) == 0 || len(kind.messageType) == 0 {
		r.fail(n, "needs when (the conditions that only the unsigned kind meets) and message_type")
	}
	s.unsignedKind = kind
}

// checkUnsignedKind refuses a sheet in which an unverified request could have items. It would be routed by their
// types, which are those of signed messages.
func (s *sheet) checkUnsignedKind(r *reader, root node) {
	if s.unsignedKind == nil {
		return
	}

	mayHaveItems := slices.Contains(s.settings, "items") || slices.Contains(s.settings, "items.in")
	for _, variant := range s.variants {
		mayHaveItems = mayHaveItems || variant.items.in != nil || variant.signature.each != nil
	}
	if mayHaveItems {
		r.fail(root, "also_unsigned can't have conditions in a sheet with items: use signature.unsigned")
	}
}

// unsignedKind is a compiled unsignedKindSpec.
type unsignedKind struct {
	when        []func(*requestState) bool
	messageType textReader
}

// compile returns nil for a nil spec.
func (s *unsignedKindSpec) compile(b *compiler) *unsignedKind {
	if s == nil {
		return nil
	}
	return &unsignedKind{when: compileAll(b, s.when), messageType: firstType(b, s.messageType)}
}

// unverified returns the message of a request that was refused for the reason, if it is of the unsigned kind.
func (v *Verifier) unverified(c *requestState, refusedFor Reason) (_ Item, ok bool) {
	// A wrong signature counts as none, because Mercado Pago's IPN has one that no secret verifies. A request with a
	// valid one stays refused, such as for its age: a delivery would renew that signature.
	lacksSignature := refusedFor == NoSignature || refusedFor == MalformedSignature || refusedFor == SignatureMismatch
	if v.unsignedKind == nil || !c.req.AtSecretURL || !lacksSignature || !all(v.unsignedKind.when, c) {
		return Item{}, false
	}

	name, _ := v.unsignedKind.messageType(c)
	messageType := UnverifiedPrefix + name
	if name == "" || !usable(messageType) {
		return Item{}, false
	}

	// The id is random, so that no request can make a later one a duplicate. Such notices also repeat their bodies.
	item := Item{
		MessageID: UnverifiedPrefix + rand.Text(), Derived: true, MessageType: messageType, Body: c.req.Body, Secret: -1,
	}
	if in := v.spec.signature.in; in.kind == inHeader {
		item.TokenHeader = in.name // an app must not take it for a signature that inboxd has checked
	}
	return item, true
}
