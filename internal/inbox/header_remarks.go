package inbox

import (
	"bytes"
	"strings"
)

// Notes about the parts of a request that could not be read.
const (
	// noteRemark explains why a message's id, type, key or time differs from the value in the request. There is one line
	// per remark. For a quarantined request, it explains why the request was refused.
	noteRemark = ":remark"
	notePacked = ":packed" // the body is compressed, and exceeds its size limit when decompressed
)

// WithRemarks returns the headers with a note for each remark. Call it before the message is routed.
func (h Headers) WithRemarks(remarks ...string) Headers {
	var notes Headers
	for _, remark := range remarks {
		// A remark may quote a source's settings, which can contain line breaks.
		remark = strings.Join(strings.Fields(ValidText(remark)), " ")
		if remark != "" {
			notes = notes.Append(noteRemark, remark)
		}
	}
	if notes == nil {
		return h
	}
	return append(notes, h...)
}

// Remarks returns the remarks that WithRemarks added.
func (h Headers) Remarks() []string {
	var remarks []string
	for line := range bytes.SplitSeq(h[:h.notesEnd()], []byte(lineEnd)) {
		if text, ok := bytes.CutPrefix(line, []byte(noteRemark+": ")); ok {
			remarks = append(remarks, string(text))
		}
	}
	return remarks
}

// LeftPacked returns the headers with a note that the body must not be decompressed. Call it before the message is
// routed.
func (h Headers) LeftPacked() Headers { return append(Headers(nil).Append(notePacked, "true"), h...) }
