package providers

import (
	"slices"
	"strings"
)

// Each item of a batch is a message, but an app expects a batch. So an item is stored with its envelope: the batch's
// other fields, such as Adyen's "live".

const (
	envelopeItem = "\t"    // marks the place of the item
	maxEnvelope  = 1 << 10 // bytes; each item has a copy, so a larger envelope isn't stored
)

// oneLine removes characters that valid JSON has only as white space.
var oneLine = strings.NewReplacer("\t", "", "\r", "", "\n", "")

// envelopeOf returns the envelope of a document's items, which are an array or one object.
func envelopeOf(document []byte, items value) string {
	if document = trimBOM(document); len(document)-len(items.raw) > maxEnvelope {
		return ""
	}
	at, item := offsetIn(document, items.raw), envelopeItem
	if items.kind == valueArray {
		item = "[" + item + "]"
	}
	return oneLine.Replace(string(document[:at])) + item + oneLine.Replace(string(document[at+len(items.raw):]))
}

func (s *resigner) Batch(body []byte, envelope string) []byte {
	if before, after, ok := strings.Cut(envelope, envelopeItem); ok {
		return slices.Concat([]byte(before), body, []byte(after))
	}
	items := s.v.spec.items
	if !items.split || valueAt(body, nil).kind == valueMissing || valueAt(body, items.in.path).kind == valueArray {
		return body
	}
	// Without its envelope, the batch lacks the fields beside its array.
	before, after := "[", "]"
	for _, step := range slices.Backward(items.in.path) {
		if step.index >= 0 {
			before, after = "["+strings.Repeat("null,", step.index)+before, after+"]"
		} else {
			before, after = `{"`+quotings["json"](step.name)+`":`+before, after+"}"
		}
	}
	return slices.Concat([]byte(before), body, []byte(after))
}
