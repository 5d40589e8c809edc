package providers

import (
	"crypto/subtle"
	"net/url"
	"strings"
)

// requestState is the state of one Verify call. A Verifier pools these values to reduce allocations.
type requestState struct {
	req *Request

	query       url.Values // parsed from req.RawQuery if queryParsed
	queryParsed bool
	queryBroken bool       // part of the query can't be parsed
	form        url.Values // parsed from the body if formParsed
	formParsed  bool
	formBroken  bool // the content type is a form, but the body can't be parsed
	// fieldsSigned is set if the signature covers a form's fields instead of its bytes. A leading byte order mark is
	// then not skipped: it is unsigned, and other parsers treat it as part of the first field's name.
	fieldsSigned bool

	list       []string // the elements of the signature's place, if it is a list
	pairs      []pair   // the pairs in the signature's place
	candidates [][]byte // the request's signatures, decoded
	keyIDs     []string // the ids of the source's keys; nil if they have none
	keyID      string   // the key id in the request
	unsigned   bool     // the request has an element that the vendor never signs
	key        int      // the index of the key that matched, after matches succeeds
	secret     []byte   // the secret that is being tried
	sum        []byte   // the signature computed with one key
	scratch    []byte

	body    []byte  // what json and body places read: the request's body, or one item of it
	values  []value // the body's values, if scanned
	scanned bool
	valid   bool // the body is JSON; known once scanned

	asReceived bool // body is the raw request body; json places read its decoded form
	isBatch    bool // body is one of several items
	decoding   decoding
	gating     gating
	event      eventState // whether the body is a CloudEvent

	remarks []string // about the message that is being read
	fresh   string   // the latest text of {fresh}
	detail  string   // why the request is refused

	readRaw  []byte // the JSON value that was read last
	readText string // the text of readRaw

	unusableRaw []byte // the raw content of the last place read, if it was unusable; otherwise nil
	flaw        flaw   // why that content is unusable

	opened       []byte  // the document that the scheme decrypted or took from a token
	openedValues []value // the values of opened; nil until one is read
	payload      payload
}

// setBody sets the bytes that json and body places read.
func (c *requestState) setBody(body []byte) {
	c.body = body
	c.scanned = false
	c.valid = false
	c.payload.read = false
	c.asReceived = false
	c.event = eventUnknown
}

// setReceived makes body places read the raw request body.
func (c *requestState) setReceived() {
	c.setBody(c.req.Body)
	c.asReceived = true
}

// open stores the document that the scheme decrypted or took from a token.
func (c *requestState) open(document []byte) {
	c.opened = document
	c.openedValues = nil
}

// begin prepares c for a request.
func (c *requestState) begin(r *Request) {
	c.req = r
	c.setReceived()
}

// reset drops all references to the request.
func (c *requestState) reset() {
	c.leaveGate()
	clear(c.pairs)
	clear(c.values)
	clear(c.payload.values)
	*c = requestState{
		fieldsSigned: c.fieldsSigned,
		pairs:        c.pairs[:0], candidates: c.candidates[:0], sum: c.sum[:0], scratch: c.scratch[:0], values: c.values,
		payload: payload{values: c.payload.values},
	}
}

// allows reports whether the request may be signed with the key. A key with an id is only valid for requests that name
// that id.
func (c *requestState) allows(key int) bool {
	return c.keyIDs == nil || c.keyIDs[key] == "" || c.keyIDs[key] == c.keyID
}

func (c *requestState) allowsAny() bool {
	for i := range c.keyIDs {
		if c.allows(i) {
			return true
		}
	}
	return false
}

// isCandidate reports whether the request contains this signature.
func (c *requestState) isCandidate(signature []byte) bool {
	for _, candidate := range c.candidates {
		if subtle.ConstantTimeCompare(candidate, signature) == 1 {
			return true
		}
	}
	return false
}

// parameters returns the values of a parameter of the query.
func (c *requestState) parameters(name string) []string {
	if !c.queryParsed {
		// Parameters that can't be parsed are omitted.
		var err error
		c.query, err = url.ParseQuery(c.req.RawQuery)
		c.queryParsed = true
		c.queryBroken = err != nil
	}
	return c.query[name]
}

// parameter returns a parameter of the query that occurs once.
func (c *requestState) parameter(name string) (string, bool) {
	values := c.parameters(name)
	if len(values) == 0 && c.queryBroken && strings.Contains(c.req.RawQuery, name) {
		return c.unusable(flawUnreadable, []byte(c.req.RawQuery))
	}
	return c.only(values)
}

// pair returns the value of a pair that occurs once.
func (c *requestState) pair(name string) (string, bool) {
	value, found := "", false
	for _, p := range c.pairs {
		if p.name == name {
			if found {
				return "", false
			}
			value, found = p.value, true
		}
	}
	return value, value != ""
}

// json returns the body's value in a slot of the scan plan.
func (c *requestState) json(wanted *scanPlan, slot int) value {
	if !c.scanned {
		if c.values == nil {
			c.values = make([]value, wanted.slots())
		}
		c.valid = wanted.scan(c.document(), c.values)
		c.scanned = true
	}
	return c.values[slot]
}
