package providers

import (
	"bytes"
	"crypto/subtle"
	"mime"
	"mime/multipart"
	"net/url"
	"slices"
	"strings"
)

// call is the state of one Verify call. A Verifier pools these values to reduce allocations.
type call struct {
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
	decoding   decoding
	event      eventState // whether the body is a CloudEvent

	remarks []string // about the message that is being read
	detail  string   // why the request is refused

	readRaw  []byte // the JSON value that was read last
	readText string // the text of readRaw

	doubt []byte // the raw content of the last place read, if it was unusable; otherwise nil
	flaw  flaw   // why that content is unusable

	opened       []byte  // the document that the scheme decrypted or took from a token
	openedValues []value // the values of opened; nil until one is read
	payload      payload
}

// setBody sets the bytes that json and body places read.
func (c *call) setBody(body []byte) {
	c.body, c.scanned, c.valid = body, false, false
	c.payload.read, c.asReceived, c.event = false, false, eventUnknown
}

// setReceived makes body places read the raw request body.
func (c *call) setReceived() {
	c.setBody(c.req.Body)
	c.asReceived = true
}

// open stores the document that the scheme decrypted or took from a token.
func (c *call) open(document []byte) { c.opened, c.openedValues = document, nil }

// begin prepares c for a request.
func (c *call) begin(r *Request) {
	c.req = r
	c.setReceived()
}

// reset drops all references to the request.
func (c *call) reset() {
	if c.decoding.done {
		<-decodeSlots
	}
	clear(c.pairs)
	clear(c.values)
	clear(c.payload.values)
	*c = call{
		fieldsSigned: c.fieldsSigned,
		pairs:        c.pairs[:0], candidates: c.candidates[:0], sum: c.sum[:0], scratch: c.scratch[:0], values: c.values,
		payload: payload{values: c.payload.values},
	}
}

// allows reports whether the request may be signed with the key. A key with an id is only valid for requests that name
// that id.
func (c *call) allows(key int) bool {
	return c.keyIDs == nil || c.keyIDs[key] == "" || c.keyIDs[key] == c.keyID
}

func (c *call) allowsAny() bool {
	for i := range c.keyIDs {
		if c.allows(i) {
			return true
		}
	}
	return false
}

// isCandidate reports whether the request contains this signature.
func (c *call) isCandidate(signature []byte) bool {
	for _, candidate := range c.candidates {
		if subtle.ConstantTimeCompare(candidate, signature) == 1 {
			return true
		}
	}
	return false
}

// parameters returns the values of a parameter of the query.
func (c *call) parameters(name string) []string {
	if !c.queryParsed {
		// Parameters that can't be parsed are omitted.
		var err error
		c.query, err = url.ParseQuery(c.req.RawQuery)
		c.queryParsed, c.queryBroken = true, err != nil
	}
	return c.query[name]
}

// parameter returns a parameter of the query that occurs once.
func (c *call) parameter(name string) (string, bool) {
	values := c.parameters(name)
	if len(values) == 0 && c.queryBroken && strings.Contains(c.req.RawQuery, name) {
		return c.unclear(flawUnreadable, []byte(c.req.RawQuery))
	}
	return c.only(values)
}

// field returns a field of the form that occurs once.
func (c *call) field(name string) (string, bool) {
	values := c.formValues()[name]
	if len(values) == 0 && c.formBroken {
		return c.unclear(flawUnreadable, c.decodedBody())
	}
	return c.only(values)
}

// formValues returns the fields of the request's form, or nil if the body isn't a form. It ignores setBody.
func (c *call) formValues() url.Values {
	if c.formParsed {
		return c.form
	}
	c.formParsed = true
	body := c.decodedBody()
	kind, params, _ := mime.ParseMediaType(c.req.Header.Get("Content-Type"))
	if kind == "multipart/form-data" {
		form, err := multipart.NewReader(bytes.NewReader(body), params["boundary"]).ReadForm(int64(len(body)))
		if err == nil {
			c.form = form.Value
		}
		c.formBroken = err != nil
		return c.form
	}
	// Reject a partly invalid form as a whole, because parsers differ in which fields they keep.
	if !c.fieldsSigned {
		body = withoutMark(body)
	}
	form, err := url.ParseQuery(string(body))
	if err == nil {
		c.form = form
	}
	c.formBroken = err != nil && kind == "application/x-www-form-urlencoded"
	return c.form
}

// sortedForm returns the fields sorted by name, each name followed by its value. A repeated field contributes each
// distinct value once, in sorted order (twilio-node, webhooks).
func (c *call) sortedForm() string {
	form := c.formValues()
	names := make([]string, 0, len(form))
	for name := range form {
		names = append(names, name)
	}
	slices.Sort(names)
	var text strings.Builder
	for _, name := range names {
		for _, value := range slices.Compact(slices.Sorted(slices.Values(form[name]))) {
			text.WriteString(name)
			text.WriteString(value)
		}
	}
	return text.String()
}

// joinedForm returns the fields not listed in without, sorted by name, as a=1&b=2. It returns false if a different
// form could produce the same text: if a field is repeated, or appears inside another field's value.
func (c *call) joinedForm(without, freeText []string) (string, bool) {
	var fields []string
	for name, values := range c.formValues() {
		if len(values) != 1 {
			return "", false
		}
		if !slices.Contains(without, name) {
			fields = append(fields, name)
		}
	}
	slices.Sort(fields)
	joined := make([]string, len(fields))
	for i, name := range fields {
		value := c.form[name][0]
		if slices.ContainsFunc(fields, func(other string) bool { return strings.Contains(value, "&"+other+"=") }) ||
			hidesField(value, fields[i:], freeText) {
			return "", false
		}
		joined[i] = name + "=" + value
	}
	return strings.Join(joined, "&"), len(fields) > 0
}

// listedForm is like joinedForm for the fields whose comma-separated names are in the field list. It adds the secret
// as a field of its own. A missing field counts as empty, because senders omit empty fields. It returns false if a
// different form could produce the same text.
func (c *call) listedForm(list, secret string, freeText []string) (string, bool) {
	form := c.formValues()
	names, ok := only(form[list])
	if !ok {
		return "", false
	}
	fields := append(strings.Split(names, ","), secret)
	slices.Sort(fields)
	joined := make([]string, len(fields))
	for i, name := range fields {
		if strings.ContainsAny(name, "=&") || i > 0 && fields[i-1] == name || len(form[name]) > 1 {
			return "", false
		}
		value := ""
		switch {
		case name == secret:
			value = string(c.secret)
		case len(form[name]) == 1:
			value = form[name][0]
		}
		for other := range form {
			if strings.Contains(value, "&"+other+"=") {
				return "", false
			}
		}
		if name != secret && hidesField(value, fields[i:], freeText) {
			return "", false
		}
		joined[i] = name + "=" + value
	}
	return strings.Join(joined, "&"), true
}

// hidesField reports whether value, which belongs to names[0], contains &name= with a name that sorts between names[0]
// and names[1]. A form with such a field has the same signed text, so an attacker may have merged two fields.
func hidesField(value string, names, freeText []string) bool {
	_, rest, found := strings.Cut(value, "&")
	if !found || slices.Contains(freeText, names[0]) {
		return false
	}
	for part := range strings.SplitSeq(rest, "&") {
		if name, _, ok := strings.Cut(part, "="); ok && name > names[0] && (len(names) == 1 || name < names[1]) {
			return true
		}
	}
	return false
}

// pair returns the value of a pair that occurs once.
func (c *call) pair(name string) (string, bool) {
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
func (c *call) json(wanted *plan, slot int) value {
	if !c.scanned {
		if c.values == nil {
			c.values = make([]value, wanted.slots())
		}
		c.valid = wanted.scan(c.document(), c.values)
		c.scanned = true
	}
	return c.values[slot]
}
