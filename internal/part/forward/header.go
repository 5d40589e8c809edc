package forward

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"math/rand/v2"
	"net/http"
	"net/textproto"
	"strconv"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/webhookid"
)

// The headers that inboxd sets itself, in the canonical form of http.Header.
const (
	headerWebhookID        = "Webhook-Id"
	headerWebhookTimestamp = "Webhook-Timestamp"
	headerWebhookSignature = "Webhook-Signature"
	headerSource           = "Inbox-Source"
	headerMessageID        = "Inbox-Message-Id"
	headerMessageType      = "Inbox-Message-Type"
	headerBizKey           = "Inbox-Biz-Key"
	headerAttempt          = "Inbox-Attempt"
	headerFence            = "Inbox-Fence"
	headerReplay           = "Inbox-Replay"
	headerLate             = "Inbox-Late"
	headerFetched          = "Inbox-Fetched"
	headerPath             = "Inbox-Path"
	headerQuery            = "Inbox-Query"
	headerTest             = "Inbox-Test"
	headerTombstone        = "Inbox-Tombstone"
	headerTraceparent      = "Traceparent"
	headerTracestate       = "Tracestate"

	ownPrefix      = "Inbox-"
	originalPrefix = "Inbox-Original-"

	maxOwnHeaders = 18 // the maximum number of inboxd's own headers in a request
)

// renamedHeaders maps the name of a provider's header to the name under which it is forwarded. An empty name drops the
// header. Of the headers not listed here, those that start with Inbox- get originalPrefix, those that match
// inbox.IsDroppedHeader are dropped, and all others are forwarded unchanged.
var renamedHeaders = map[string]string{
	// The outgoing connection sets these itself. An outbox event may have been stored with them.
	"Host": "", "Http2-Settings": "",

	headerTraceparent: "", headerTracestate: "", // inboxd continues the trace and sets these itself
	"User-Agent": originalPrefix + "User-Agent",

	// The provider may also use Standard Webhooks. A handler that verifies the provider's signature finds the provider's
	// three headers under these names.
	headerWebhookID:        originalPrefix + headerWebhookID,
	headerWebhookTimestamp: originalPrefix + headerWebhookTimestamp,
	headerWebhookSignature: originalPrefix + headerWebhookSignature,

	// If a POST has one of these headers in canonical spelling, http.Transport may resend it automatically. Lowercase
	// names prevent that, so that one attempt is exactly one request.
	"Idempotency-Key": "idempotency-key", "X-Idempotency-Key": "x-idempotency-key",
}

// isReserved reports whether a header is controlled by inboxd or by the connection.
func isReserved(name string) bool {
	_, renamed := renamedHeaders[name]
	return renamed || inbox.IsConnectionHeader(name) || strings.HasPrefix(name, ownPrefix)
}

// headerBuilder builds an http.Header. All headers with a single value share one allocation.
type headerBuilder struct {
	header http.Header
	values []string
}

// add adds a header value. It skips a value that would make http.Transport reject the request.
func (f *headerBuilder) add(name, value string) {
	value = strings.Trim(value, " \t")
	if !validValue(value) {
		return
	}

	if old, ok := f.header[name]; ok {
		f.header[name] = append(old, value)
		return
	}

	f.values = append(f.values, value)
	n := len(f.values)
	f.header[name] = f.values[n-1 : n : n]
}

// addNonEmpty is like add, but skips an empty value.
func (f *headerBuilder) addNonEmpty(name, value string) {
	if value != "" {
		f.add(name, value)
	}
}

// header returns the headers of one attempt, signed with the timestamp now.
func (p *prepared) header(userAgent, source string, c inbox.Claim, m *inbox.Message, now time.Time) http.Header {
	n := bytes.Count(m.Headers, []byte{'\n'}) + maxOwnHeaders
	f := headerBuilder{header: make(http.Header, n), values: make([]string, 0, n)}
	traceparent, tracestate := f.addProvider(m.Headers)

	// All generated values are slices of one string, to save allocations.
	buf := make([]byte, 0, 192+64*len(p.signers))
	buf = webhookid.Append(buf, c.Installation, c.Message)
	id := len(buf)
	buf = strconv.AppendInt(append(buf, '.'), now.Unix(), 10)
	timestamp := len(buf)
	buf = append(buf, '.')
	head := len(buf)
	buf = sign(buf, p.signers, buf, m.Body)
	signature := len(buf)
	buf = strconv.AppendInt(buf, int64(c.RetryCount)+1, 10)
	attempt := len(buf)
	buf = strconv.AppendInt(buf, c.ClaimSeq, 10)
	fence := len(buf)
	buf = strconv.AppendInt(buf, int64(c.ReplayNo), 10)
	replay := len(buf)
	buf, kept := appendTraceContext(buf, &c, traceparent)
	text := string(buf)

	f.add(headerWebhookID, text[:id])
	f.add(headerWebhookTimestamp, text[id+1:timestamp])
	f.add(headerWebhookSignature, text[head:signature])
	f.add(headerAttempt, text[signature:attempt])
	f.add(headerFence, text[attempt:fence])
	f.add(headerReplay, text[fence:replay])
	f.add(headerTraceparent, text[replay:])

	if kept {
		for _, value := range tracestate {
			f.add(headerTracestate, value)
		}
	}

	if c.Message == pingMessage {
		f.add(headerTest, "1")
	}
	if c.LateAfter != 0 {
		f.add(headerLate, webhookid.Format(c.Installation, c.LateAfter))
	}

	fetchedFrom, _ := m.Headers.Fetched()
	f.addNonEmpty(headerFetched, fetchedFrom)
	f.addNonEmpty(headerSource, source)
	f.addNonEmpty(headerMessageID, inbox.HTTPHeaderValue(m.MessageID))
	f.addNonEmpty(headerMessageType, inbox.HTTPHeaderValue(m.MessageType))
	f.addNonEmpty(headerBizKey, inbox.HTTPHeaderValue(m.BizKey))
	f.addNonEmpty("Content-Type", m.ReceivedType())
	f.add("User-Agent", userAgent)
	return f.header
}

// addProvider adds the provider's headers, and escapes characters that HTTP doesn't allow. It returns the trace
// context headers instead of adding them.
func (f *headerBuilder) addProvider(headers inbox.Headers) (traceparent, tracestate []string) {
	var connection []string
	for name, value := range headers.All() {
		name = textproto.CanonicalMIMEHeaderKey(inbox.HTTPHeaderName(name))
		value = inbox.HTTPHeaderValue(value)

		switch name {
		case headerContentEncoding:
			f.addEncoding(value)
			continue
		case "Connection":
			connection = append(connection, strings.Split(value, ",")...)
			continue
		case headerTraceparent:
			traceparent = append(traceparent, strings.Trim(value, " \t"))
			continue
		case headerTracestate:
			tracestate = append(tracestate, value)
			continue
		}

		if looksReserved(name) || inbox.IsDroppedHeader(name) { // older stored messages may have such headers
			continue
		}
		if to, ok := renamedHeaders[name]; ok {
			name = to
		} else if strings.HasPrefix(name, ownPrefix) {
			name = originalPrefix + name
		}
		if name != "" {
			f.add(name, value)
		}
	}

	f.addNonEmpty(headerPath, headers.Path())
	f.addNonEmpty(headerQuery, headers.Query())
	if headers.IsTombstone() {
		f.add(headerTombstone, "1")
	}

	// RFC 9110 section 7.6.1: headers that are listed in Connection are hop-by-hop and must not be forwarded.
	for _, name := range connection {
		delete(f.header, textproto.CanonicalMIMEHeaderKey(strings.Trim(name, " \t")))
	}
	return traceparent, tracestate
}

// looksReserved reports whether a header name would be mistaken for a reserved name by a handler behind CGI, WSGI or a
// similar interface. There, Inbox_Fence and Inbox-Fence both become HTTP_INBOX_FENCE.
func looksReserved(name string) bool {
	odd := func(r rune) bool { return r != '-' && !isAlphanumeric(r) }
	if !strings.ContainsFunc(name, odd) {
		return false
	}
	return isReserved(textproto.CanonicalMIMEHeaderKey(strings.Map(func(r rune) rune {
		if odd(r) {
			return '-'
		}
		return r
	}, name)))
}

// isAlphanumeric reports whether r is an ASCII letter or digit.
func isAlphanumeric(r rune) bool {
	isDigit := '0' <= r && r <= '9'
	isUpper := 'A' <= r && r <= 'Z'
	isLower := 'a' <= r && r <= 'z'
	return isDigit || isUpper || isLower
}

// appendTraceparent appends a W3C traceparent (https://www.w3.org/TR/trace-context/#traceparent-header) with a new
// span id. If received is exactly one valid header, its trace id and sampled flag are kept. Otherwise a new trace
// starts, marked as sampled. Without that flag, a tracer that follows its parent's decision (OpenTelemetry's default)
// would record nothing.
func appendTraceparent(dst []byte, received []string) (_ []byte, kept bool) {
	var random [24]byte
	for i := 0; i < len(random); i += 8 {
		// Set one bit, because an id of all zeros is invalid.
		binary.BigEndian.PutUint64(random[i:], rand.Uint64()|1)
	}

	dst = append(dst, "00-"...)
	flags := byte(1)
	if len(received) == 1 && validTraceparent(received[0]) {
		kept = true
		dst = append(dst, received[0][3:35]...)
		// The sampled flag is the lowest bit of this hex digit. For 0-9 it equals the lowest bit of the ASCII code, and for
		// a-f it is the inverse.
		digit := received[0][54]
		flags = digit & 1
		if digit >= 'a' {
			flags ^= 1
		}
	} else {
		dst = hex.AppendEncode(dst, random[8:])
	}

	dst = append(dst, '-')
	dst = hex.AppendEncode(dst, random[:8])
	return append(dst, '-', '0', '0'+flags), kept
}

// validTraceparent reports whether s is a valid traceparent of version 00. As the specification requires, it also
// accepts a later version that starts with the same fields.
func validTraceparent(s string) bool {
	const length = len("00-") + 32 + len("-") + 16 + len("-00")
	if len(s) < length {
		return false
	}
	hasSeparators := s[2] == '-' && s[35] == '-' && s[52] == '-'
	if !hasSeparators {
		return false
	}

	version, trace, span, flags := s[:2], s[3:35], s[36:52], s[53:55]
	for _, part := range []string{version, trace, span, flags} {
		if strings.Trim(part, "0123456789abcdef") != "" {
			return false
		}
	}

	if version == "ff" || strings.Trim(trace, "0") == "" || strings.Trim(span, "0") == "" {
		return false
	}
	return len(s) == length || (version != "00" && s[length] == '-')
}

// validName reports whether name is a valid header name: a token as defined in RFC 9110 section 5.6.2.
func validName(name string) bool { return inbox.HTTPHeaderName(name) == name }

// validValue reports whether http.Transport accepts a header value: it must contain no control character except tab
// (RFC 9110 section 5.5). Bytes from 0x80 up are allowed, even if they are not valid UTF-8.
func validValue(value string) bool {
	for i := range len(value) {
		if c := value[i]; (c < ' ' && c != '\t') || c == 0x7f {
			return false
		}
	}
	return true
}
