package providers

import (
	"bytes"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/messagetype"
)

// Request is a webhook request as it was received.
type Request struct {
	Method   string
	Path     string // of the URL, still escaped (url.URL.EscapedPath)
	RawQuery string
	// URL is the source's public URL with the request's raw query, or "" if the public URL is unknown. It comes from
	// the configuration, never from Host or X-Forwarded-… headers, which the sender controls.
	URL    string
	Header http.Header // with canonical names, as in net/http
	Body   []byte      // the exact bytes, not decompressed
	Now    time.Time   // when the request was received
	// BodyLimit is the size limit of a compressed body after decompression, in bytes. If it is 0, no request is
	// refused for its size, and a body that exceeds inbox.MaxUnpacked is left compressed.
	BodyLimit int64
	// KeptPath is the end of Path that the messages keep; see inbox.Headers.Path. The caller has checked it.
	KeptPath string
	// AtSecretURL is set if Path has one of the source's path tokens. The caller has checked it.
	AtSecretURL bool
	// Reserve is called for an authentic batch before its items are allocated, because a tiny item needs a hundred
	// times its length in memory. copied is the number of bytes that the items copy from a decoded body. If Reserve
	// returns false, Verify refuses the request as TooLarge. It must not block. If it is nil, a batch has no limit.
	Reserve func(items, copied int) bool
	// Gate limits the work on the body. It may be nil if the caller reads only a few requests at a time.
	Gate Gate
}

// Item is one message of a request.
type Item struct {
	MessageID   string // 1 to 512 bytes of UTF-8 without NUL, like the type and keys if they are set
	Apart       string // the suffix of MessageID that starts with "~", if the provider's ids aren't unique
	FreshID     string // the id with the text "{fresh}" in place of its random part; "" if it has none
	MessageType string
	BizKey      string // "" unless the source's settings list the type under biz_key
	BizScope    string // the scope in which type and key are unique; "" means this source only
	OrderingKey string
	EventTime   time.Time // zero if the provider sends no time
	Body        []byte    // the exact bytes of the request's body, or of one item in it
	Secret      int       // the index of the secret that verified it; -1 for a published key or no signature
	Derived     bool      // the provider sent no id, so it was derived from other fields or the body
	TokenHeader string    // a header not to store: it has the secret itself, or an unverified signature; or ""
	OwnMessage  bool      // a different body with the same id is a separate message
	// Compared returns the part of a body to compare when two messages have the same id. It is nil if the whole body
	// is compared. It accepts new and stored bodies, returns an unreadable body unchanged, and is safe for concurrent
	// use.
	Compared func(body []byte) []byte
	// TypeRule is set if the type depends on a header; see inbox.Message.
	TypeRule *messagetype.Rule
	// ItemTypes is set if Body has items of other types than MessageType; see inbox.Message.
	ItemTypes []string
	// FormerID is the id that earlier releases gave the message, if it differs; see inbox.Message.
	FormerID string
	// FormerIDIsSecret is set if FormerID contains a secret. MessageID has the secret's hash instead.
	FormerIDIsSecret bool
	// Remarks explain to an operator why the id, type, a key or the time differs from the request's value.
	Remarks []string
	// Part is set if Body is one item of the request's body. Decoded is set if that request body was compressed or in
	// UTF-16. The item itself is always decoded.
	Part, Decoded bool
	// Envelope is the request's body around the items, if Part is set; see inbox.Headers.Envelope.
	Envelope string
	// LeftPacked is set if Body is compressed and too large to decompress.
	LeftPacked bool
	// Query is the request's query without its credentials and signatures. QueryHash identifies the parameters that are
	// compared when two messages have the same id. It is "" if there are none.
	Query, QueryHash string
	// KeptPath is that of the request. QueryHash covers it too.
	KeptPath string
	// Scan is for inbox.Message.Scan.
	Scan func() any
}

// Answer is the response that a provider expects for a stored request, a duplicate or a handshake.
type Answer struct {
	Status      int
	ContentType string
	Headers     map[string]string // in addition to Content-Type; may be nil
	Body        []byte
	// Deadline is the time within which the answer must be sent, a little less than the provider's timeout. It is 0 if
	// the timeout is unknown.
	Deadline time.Duration
}

// Reason says why a request is refused. The set is small and fixed, so it can label a metric.
type Reason string

// The reasons.
const (
	NoSignature        Reason = "no_signature"
	MalformedSignature Reason = "malformed_signature" // or it occurs twice
	SignedPartMissing  Reason = "signed_part_missing" // a value that the signature covers is missing
	TimestampMissing   Reason = "timestamp_missing"
	TimestampMalformed Reason = "timestamp_malformed"
	TimestampTooOld    Reason = "timestamp_too_old" // validly signed, but replayed or a clock is wrong
	TimestampTooNew    Reason = "timestamp_too_new" // likewise
	SignatureMismatch  Reason = "signature_mismatch"
	UnknownKey         Reason = "unknown_key"        // signed with a key that the source lacks
	KeyUnavailable     Reason = "key_unavailable"    // the vendor's key could not be fetched
	HandshakeRefused   Reason = "handshake_refused"  // the handshake is for another customer
	RequirementFailed  Reason = "requirement_failed" // validly signed, but fails a requirement
	MalformedBody      Reason = "malformed_body"     // authentic, but not the expected JSON
	NoMessageID        Reason = "no_message_id"      // authentic, but the id is missing or unusable
	TooLarge           Reason = "too_large"          // exceeds Request.BodyLimit after decompression, or Reserve
)

// status returns the HTTP status for a refusal, unless the sheet sets another.
func (r Reason) status() int {
	switch r {
	case MalformedBody, NoMessageID:
		// The sender is authenticated. A 401 would mislead its operators into checking the secret.
		return http.StatusUnprocessableEntity
	case TooLarge:
		return http.StatusRequestEntityTooLarge
	case KeyUnavailable:
		return http.StatusServiceUnavailable
	case HandshakeRefused:
		return http.StatusForbidden
	}
	return http.StatusUnauthorized
}

// RejectError refuses a request. It contains neither the expected signature nor any part of the request.
type RejectError struct {
	Reason Reason
	Detail string // explains what is wrong with the body or the id; may be ""
}

// Error names the reason.
func (e *RejectError) Error() string {
	if e.Detail != "" {
		return "request refused: " + string(e.Reason) + ": " + e.Detail
	}
	return "request refused: " + string(e.Reason)
}

// Verifier checks the requests of one source and splits them into messages. It is safe for concurrent use.
type Verifier struct {
	spec  spec
	build *compiler
	calls sync.Pool // of *call

	// authentic authenticates the sender. It is nil if nothing is verified.
	authentic  func(*requestState) Reason
	scheme     scheme
	keys       *keyring
	required   []func(*requestState) bool
	handshakes []handshake

	unsignedKind *unsignedKind // nil if the sheet accepts no unsigned kind of request

	array   *scanPlan // finds the array of items; nil if requests aren't split
	arrayAt int       // the array's slot
	whole   *identity
	each    *identity // for the items of a split request
	query   queryRules

	storedItems *storedItems // nil if the sheet describes no items

	keepsScan bool // see keptScan
	noRetries bool // see Facts
}

// Verify returns the messages of a genuine request, one or more. The error is a *RejectError or ErrBusy.
func (v *Verifier) Verify(r *Request) ([]Item, error) {
	c := v.beginRequest(r)
	defer v.release(c)

	items, reason := v.verify(c)
	if c.gating.refused {
		return nil, ErrBusy
	}
	if reason != "" {
		return nil, &RejectError{Reason: reason, Detail: c.detail}
	}
	if r.RawQuery != "" || r.KeptPath != "" {
		v.query.addTo(items, c)
	}
	return items, nil
}

func (v *Verifier) release(c *requestState) {
	c.reset()
	v.calls.Put(c)
}

func (v *Verifier) verify(c *requestState) ([]Item, Reason) {
	reason := v.admit(c)
	if reason == "" && c.decoding.allowed {
		c.setBody(c.decodedBody())
	}
	switch {
	case c.exceedsLimit(): // also if the signature was read from the body
		c.detail = c.whyUndecoded()
		return nil, TooLarge
	case reason != "":
		if item, ok := v.unverified(c, reason); ok {
			return []Item{item}, ""
		}
		return nil, reason
	case v.array != nil:
		return v.split(c)
	}
	return v.single(c)
}

// admit checks the signature and the requirements.
func (v *Verifier) admit(c *requestState) Reason {
	if v.authentic != nil {
		if reason := v.authentic(c); reason != "" {
			return reason
		}
	}
	if !all(v.required, c) {
		return RequirementFailed
	}
	return ""
}

// single reads the request as one message.
func (v *Verifier) single(c *requestState) ([]Item, Reason) {
	item, reason := v.item(c, v.whole, c.req.Body)
	if reason != "" {
		return nil, reason
	}
	if c.decoding.err != nil {
		item.Remarks = append(item.Remarks, c.whyUndecoded()+", so no values were read from it")
		item.LeftPacked = c.isTooLarge()
	}
	if item.FormerID == "" && (c.isDecoded() || c.event == isEvent) {
		if former := c.formerID(v.whole); former != item.MessageID {
			item.FormerID = former
		}
	}
	return []Item{item}, ""
}

// split reads each element of the request's array as a message.
func (v *Verifier) split(c *requestState) ([]Item, Reason) {
	found := make([]value, v.array.slots())
	if !v.array.scan(c.document(), found) {
		if v.spec.items.optional {
			return v.single(c)
		}
		c.detail = c.whyNotJSON()
		return nil, MalformedBody
	}
	array := found[v.arrayAt]
	if array.kind != valueArray && array.kind != valueObject {
		if v.spec.items.optional {
			return v.single(c)
		}
		c.detail = "the body has no array of items at " + v.spec.items.in.String()
		return nil, MalformedBody
	}
	count := array.countItems()
	decoded := c.isDecoded()
	if count == 0 {
		// A 2xx must mean that something was stored, and some vendors test a URL with an empty array.
		return v.single(c)
	}
	copied := 0
	if decoded {
		copied = len(array.raw)
	}
	if c.req.Reserve != nil && !c.req.Reserve(count, copied) {
		c.detail = fmt.Sprintf("there is no memory for %d items", count)
		return nil, TooLarge
	}
	items := make([]Item, 0, count)
	envelope := envelopeOf(c.document(), array, v.spec.items.in.path)
	c.isBatch = count > 1
	for body := range array.items() {
		if decoded {
			body = bytes.Clone(body) // otherwise the item keeps the whole decoded body in memory
		}
		c.setBody(body)
		item, reason := v.item(c, v.each, body)
		if reason != "" {
			c.detail = v.whichItems(c, array, len(items)+1)
			return nil, reason
		}
		item.Part = true
		item.Decoded = decoded
		item.Envelope = envelope
		items = append(items, item)
	}
	return items, ""
}

// item reads one message from c's current body. body is the bytes to store.
func (v *Verifier) item(c *requestState, as *identity, body []byte) (Item, Reason) {
	c.remarks = nil
	item := Item{Body: body, Secret: -1, Compared: as.compared, TypeRule: as.typeRule}
	unsigned := false
	if v.authentic != nil {
		unsigned = c.unsigned && (v.array == nil || v.build.isUnsigned(c))
		if c.key >= 0 && !unsigned {
			item.Secret = v.keys.at[c.key]
		}
		if sig := &v.spec.signature; sig.isBearer() && sig.in.kind == inHeader {
			item.TokenHeader = sig.in.name
		}
	}
	item.MessageID, item.Apart, item.Derived = as.messageID(c)
	if item.MessageID == "" {
		c.detail = as.whyNoID(c)
		if c.scanned && !c.valid {
			return Item{}, MalformedBody
		}
		return Item{}, NoMessageID
	}
	if c.fresh != "" && strings.Contains(item.MessageID, c.fresh) {
		item.FreshID = strings.Replace(item.MessageID, c.fresh, "{fresh}", 1)
	}
	if as.unhashed != nil {
		remarks := c.remarks
		if former, _, _ := as.unhashed.messageID(c); former != "" && former != item.MessageID {
			item.FormerID = former
			item.FormerIDIsSecret = true
		}
		c.remarks = remarks
	}
	item.OwnMessage = as.own != nil && as.own(c)
	item.MessageType, _ = as.kind(c)
	if unsigned {
		// Anyone could have sent this message. So it gets no keys: it must not block or replace another message.
		item.OwnMessage = true
		item.Remarks = c.remarks
		item.ItemTypes = as.itemTypes.of(c, item.MessageType)
		return item, ""
	}
	item.OrderingKey, _ = as.order(c)
	item.EventTime = as.occurred(c)
	if v.isOnceOnly(item.MessageType) {
		if key, ok := as.bizKey(c); ok {
			item.BizKey = key
			item.BizScope = v.spec.identity.bizKey.scope
		}
	}
	item.Remarks = c.remarks
	item.ItemTypes = as.itemTypes.of(c, item.MessageType)
	item.Scan = v.keepScan(c)
	return item, ""
}

// isOnceOnly reports whether messages of the type have a business key.
func (v *Verifier) isOnceOnly(messageType string) bool {
	return slices.ContainsFunc(v.spec.identity.bizKey.types, func(glob string) bool {
		return inbox.Match(glob, messageType)
	})
}

// Compared returns Item.Compared for the items whose field Part has the given value.
func (v *Verifier) Compared(part bool) func(body []byte) []byte {
	if part && v.each != nil {
		return v.each.compared
	}
	return v.whole.compared
}

// MissesRetries reports whether the sender retries, and its requests may get a {fresh} id, which hides that.
func (v *Verifier) MissesRetries() bool {
	isFresh := func(choice idChoice) bool { return choice.fresh }
	return !v.noRetries && (slices.ContainsFunc(v.whole.id, isFresh) || slices.ContainsFunc(v.each.id, isFresh))
}

// Answer returns the response to the provider for a stored request.
func (v *Verifier) Answer() Answer { return v.spec.answer }

// TokenParameter returns the query parameter that carries the secret itself, or "" if there is none.
func (v *Verifier) TokenParameter() string {
	if sig := &v.spec.signature; sig.isBearer() && sig.in.kind == inQuery {
		return sig.in.name
	}
	return ""
}

// BodyLimit returns the size of the provider's largest bodies in bytes, or 0 if the sheet sets no limit.
func (v *Verifier) BodyLimit() int64 { return int64(v.spec.bodyLimit) }

// Refusal returns the response to the provider for a refused request. Some vendors send a wrong signature to test a
// URL, and expect a specific response.
func (v *Verifier) Refusal(reason Reason) Answer {
	status := reason.status()
	if status == http.StatusUnauthorized && v.spec.refused != nil {
		return *v.spec.refused
	}
	return Answer{Status: status, ContentType: "text/plain; charset=utf-8", Body: []byte(reason + "\n")}
}
