package providers

import (
	"slices"
	"strings"
)

// Each item of a batch is a message, but an app expects a batch. So an item is stored with its envelope: the batch's
// other fields, such as Adyen's "live".

const (
	envelopeItem = "\t"    // marks the place of the item
	maxEnvelope  = 1 << 10 // bytes; each item has a copy, so a larger envelope is stored without its fields
)

// oneLine removes characters that valid JSON has only as white space.
var oneLine = strings.NewReplacer("\t", "", "\r", "", "\n", "")

// envelopeOf returns the envelope of a document's items, which are an array or one object at the path.
func envelopeOf(document []byte, items value, path []step) string {
	document = trimBOM(document)
	if len(document)-len(items.raw) > maxEnvelope {
		return bareEnvelope(path)
	}
	at := offsetIn(document, items.raw)
	item := envelopeItem
	if items.kind == valueArray {
		item = "[" + item + "]"
	}
	return oneLine.Replace(string(document[:at])) + item + oneLine.Replace(string(document[at+len(items.raw):]))
}

// bareEnvelope returns an envelope that has only the array at the path.
func bareEnvelope(path []step) string {
	envelope := "[" + envelopeItem + "]"
	for _, step := range slices.Backward(path) {
		if step.index >= 0 {
			envelope = "[" + strings.Repeat("null,", step.index) + envelope + "]"
		} else {
			envelope = `{"` + quotings["json"](step.name) + `":` + envelope + "}"
		}
	}
	return envelope
}

func (s *resigner) Batch(body []byte, envelope string) []byte {
	// Earlier releases stored an item without an envelope. A body that has the array is a whole batch.
	if items := s.v.spec.items; envelope == "" && items.split && !items.optional &&
		valueAt(body, nil).kind != valueMissing && valueAt(body, items.in.path).kind != valueArray {
		envelope = bareEnvelope(items.in.path)
	}
	if before, after, ok := strings.Cut(envelope, envelopeItem); ok {
		return slices.Concat([]byte(before), body, []byte(after))
	}
	return body
}
