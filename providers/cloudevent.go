package providers

import (
	"bytes"
	"slices"
)

// eventState says whether a body is a CloudEvent in structured mode.
type eventState byte

const (
	eventUnknown eventState = iota
	noEvent
	isEvent
)

// specVersion is the attribute that every CloudEvent has (CloudEvents 1.0, "Required Attributes"). The content type
// can't decide: the binding for NATS has none, and many producers write application/json.
const specVersion = "specversion"

// compileCloudEvent returns a reader for an attribute of a CloudEvent in structured mode. Unlike a json place, it
// never reports an unusable value, so a body that is not a CloudEvent gets its id from the later choices.
func compileCloudEvent(b *compiler, name string) textReader {
	version := b.wanted.add(slices.Concat(b.within, []step{{name: specVersion, index: -1}}))
	slot := b.wanted.add(slices.Concat(b.within, []step{{name: name, index: -1}}))
	if b.within != nil { // c.event is about the whole body
		return func(c *requestState) (string, bool) {
			if len(c.req.Header["Ce-Id"]) > 0 || c.json(&b.wanted, version).isEmpty() {
				return "", false
			}
			text, ok := c.json(&b.wanted, slot).text()
			return text, ok && text != ""
		}
	}
	return func(c *requestState) (string, bool) {
		if c.event == eventUnknown {
			c.event = noEvent
			// In binary mode the body is the event's data, whatever it contains. Skip the scan if the word is absent.
			if len(c.req.Header["Ce-Id"]) == 0 && bytes.Contains(c.document(), []byte(specVersion)) &&
				!c.json(&b.wanted, version).isEmpty() {
				c.event = isEvent
			}
		}
		if c.event == noEvent {
			return "", false
		}
		text, ok := c.json(&b.wanted, slot).text()
		return text, ok && text != ""
	}
}
