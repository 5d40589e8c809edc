package inbox

import (
	"bytes"
	"encoding/hex"
	"iter"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// Headers are a message's headers in the form that the database stores: "Name: value\r\n" lines with the values
// unchanged.
//
// The headers are preceded by notes, which are lines of metadata that inboxd adds. A note's name starts with a colon.
// No header name does, so notes are never forwarded. Storing this metadata in separate columns would slow down ingest.
type Headers []byte

// The names of the notes, in the order in which they are stored.
const (
	noteFailed      = ":failed"       // a handler's id and why its expression failed; one line per handler
	noteDifferent   = ":different"    // the stored message that had this message's id and a different body
	noteContentType = ":content-type" // the original Content-Type, if it isn't valid UTF-8 for a text column
	noteDerived     = ":derived"      // "message_id", if the provider sent no usable id
	noteEnvelope    = ":envelope"     // the request's body around an item of a batch
	notePath        = ":path"         // what followed the source's name and path token in the URL
	noteQuery       = ":query"        // the request's query, still escaped, without its credentials
	noteQueryHash   = ":query-hash"   // the hash of the path, and of the query's parameters that are compared
	noteSecret      = ":secret"       // the id of the secret that verified the message
	noteTombstone   = ":tombstone"    // "1" if the body is null
	noteOriginal    = ":original"     // a queue message as its producer wrote it; see QueueOriginal
)

const lineEnd = "\r\n"

// Notes is the metadata that is stored with a message that arrived in an HTTP request.
type Notes struct {
	ContentType string // as received; stored as a note only if it isn't valid UTF-8
	Derived     bool   // the message's id was derived from the request
	SecretID    string // the id of the secret that verified the request; "" if none did
	Envelope    string // see Headers.Envelope
	Path        string // see Headers.Path
	Query       string // see Headers.Query
	QueryHash   string // see Headers.QueryHash; in hexadecimal
}

// NewHeaders encodes the notes, followed by the request headers for which isKept returns true, sorted by name.
func NewHeaders(n Notes, header map[string][]string, isKept func(name string) bool) Headers {
	var room [128]byte
	notes := n.appendTo(room[:0])
	names := make([]string, 0, len(header))
	size := len(notes)
	for name, values := range header {
		if isKept(name) {
			names = append(names, name)
			for _, value := range values {
				size += len(name) + len(": ") + len(value) + len(lineEnd)
			}
		}
	}
	slices.Sort(names)
	h := append(make(Headers, 0, size), notes...)
	for _, name := range names {
		for _, value := range header[name] {
			h = h.Append(name, value)
		}
	}
	return h
}

func (n Notes) appendTo(h Headers) Headers {
	if !utf8.ValidString(n.ContentType) {
		h = h.Append(noteContentType, n.ContentType)
	}
	if n.Derived {
		h = h.Append(noteDerived, "message_id")
	}
	if n.Envelope != "" {
		h = h.Append(noteEnvelope, n.Envelope)
	}
	if n.Path != "" {
		h = h.Append(notePath, n.Path)
	}
	if n.Query != "" {
		h = h.Append(noteQuery, n.Query)
	}
	if n.QueryHash != "" {
		h = h.Append(noteQueryHash, n.QueryHash)
	}
	if n.SecretID != "" {
		h = h.Append(noteSecret, n.SecretID)
	}
	return h
}

// Append adds a header. The name and the value must not contain line breaks.
func (h Headers) Append(name, value string) Headers {
	return append(append(append(append(h, name...), ": "...), value...), lineEnd...)
}

// All yields the headers in their stored order, without the notes.
func (h Headers) All() iter.Seq2[string, string] {
	return func(yield func(name, value string) bool) {
		for line := range strings.Lines(string(h[h.notesEnd():])) {
			name, value, ok := strings.Cut(strings.TrimRight(line, lineEnd), ":")
			if ok && name != "" && !yield(name, strings.TrimPrefix(value, " ")) {
				return
			}
		}
	}
}

// Masked returns the headers with the values of credentials and signatures replaced by "***", for display to users. It
// masks the headers that IsSecretHeader matches and the header named by signature, which carries the source's
// signature. signature may be "".
func (h Headers) Masked(signature string) Headers {
	masked := h.shownNotes()
	for name, value := range h.All() {
		if IsSecretHeader(name) || strings.EqualFold(name, signature) {
			value = "***"
		}
		masked = masked.Append(name, value)
	}
	return masked
}

// MaskedFor returns the headers with "***" in place of each value that contains one of the source's secrets.
func (h Headers) MaskedFor(source *Source) Headers {
	masked := h.shownNotes()
	for name, value := range h.All() {
		if source.HasSecretIn(value) {
			value = "***"
		}
		masked = masked.Append(name, value)
	}
	return masked
}

// Shown is like Masked, but omits the secret headers instead of masking their values.
func (h Headers) Shown(signature string) Headers {
	shown := h.shownNotes()
	for name, value := range h.All() {
		if !IsSecretHeader(name) && !strings.EqualFold(name, signature) {
			shown = shown.Append(name, value)
		}
	}
	return shown
}

// Without returns the notes, and the headers for which drop is false.
func (h Headers) Without(drop func(name string) bool) Headers {
	kept := slices.Clone(h[:h.notesEnd()])
	for name, value := range h.All() {
		if !drop(name) {
			kept = kept.Append(name, value)
		}
	}
	return kept
}

// WithoutEnvelope returns the headers as if an earlier release had stored the item; see Envelope.
func (h Headers) WithoutEnvelope() Headers {
	return bytes.Replace(h, Headers(nil).Append(noteEnvelope, h.Envelope()), nil, 1)
}

// shownNotes returns a copy of the notes without noteOriginal, which is always last and contains unmasked header
// values.
func (h Headers) shownNotes() Headers {
	notes := h[:h.notesEnd()]
	last := bytes.LastIndex(bytes.TrimSuffix(notes, []byte(lineEnd)), []byte("\n")) + 1
	if bytes.HasPrefix(notes[last:], []byte(noteOriginal+": ")) {
		notes = notes[:last]
	}
	return slices.Clone(notes)
}

// SecretID returns the id of the secret that verified the message, or "" if it is unknown.
func (h Headers) SecretID() string { return h.note(noteSecret) }

// Path returns what followed the source's name and path token in the URL, such as "/pay/1042". It is "" if nothing did.
func (h Headers) Path() string { return h.note(notePath) }

// Query returns the query of the message's request as it was sent, without its credentials and signatures. It has no
// leading "?".
func (h Headers) Query() string { return h.note(noteQuery) }

// QueryHash returns the hash of the path and of the query's parameters that are compared when two messages have the
// same id. It is empty if there are none.
func (h Headers) QueryHash() []byte {
	hash, _ := hex.DecodeString(h.note(noteQueryHash)) // inboxd wrote it
	return hash
}

// Envelope returns the JSON of the batch in which the message arrived, on one line, with a tab in place of its items.
// It returns "" for a whole request, and for an item that an earlier release stored.
func (h Headers) Envelope() string { return h.note(noteEnvelope) }

// IsDerived reports whether inboxd derived the message's id from the request.
func (h Headers) IsDerived() bool { return h.note(noteDerived) != "" }

// DifferentFrom returns the number of an earlier message with the same provider's id and a different body, or 0 if
// there is none.
func (h Headers) DifferentFrom() int64 {
	from, _ := strconv.ParseInt(h.note(noteDifferent), 10, 64)
	return from
}

func (h Headers) withDifferentFrom(from int64) Headers {
	failures, rest := h.cutFailures()
	return slices.Concat(failures, Headers(nil).Append(noteDifferent, strconv.FormatInt(from, 10)), rest)
}

// ExpressionFailures returns the handler expressions that failed when the message was routed.
func (h Headers) ExpressionFailures() []ExpressionFailure {
	var failures []ExpressionFailure
	for bytes.HasPrefix(h, []byte(noteFailed+": ")) {
		line, rest, _ := bytes.Cut(h[len(noteFailed+": "):], []byte(lineEnd))
		handler, reason, _ := strings.Cut(string(line), " ")
		id, _ := strconv.ParseInt(handler, 10, 64)
		failures = append(failures, ExpressionFailure{id, reason})
		h = rest
	}
	return failures
}

// withFailures replaces the notes about failed expressions with the given failures.
func (h Headers) withFailures(failures []ExpressionFailure) Headers {
	_, rest := h.cutFailures()
	if len(failures) == 0 {
		return rest
	}
	var notes Headers
	for _, f := range failures {
		notes = notes.Append(noteFailed, strconv.FormatInt(f.HandlerID, 10)+" "+f.Reason)
	}
	return append(notes, rest...)
}

func (h Headers) cutFailures() (failures, rest Headers) {
	rest = h
	for bytes.HasPrefix(rest, []byte(noteFailed+": ")) {
		_, rest, _ = bytes.Cut(rest, []byte(lineEnd))
	}
	return h[:len(h)-len(rest)], rest
}

// note returns the value of the named note, or "" if there is no such note.
func (h Headers) note(name string) string {
	for line := range bytes.SplitSeq(h[:h.notesEnd()], []byte(lineEnd)) {
		if text, ok := bytes.CutPrefix(line, []byte(name+": ")); ok {
			return string(text)
		}
	}
	return ""
}

// notesEnd returns the offset at which the notes end and the headers begin.
func (h Headers) notesEnd() int {
	rest := h
	for bytes.HasPrefix(rest, []byte(":")) {
		_, rest, _ = bytes.Cut(rest, []byte(lineEnd))
	}
	return len(h) - len(rest)
}
