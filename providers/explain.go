package providers

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// Explanations are for operators. They name places as the sheet or the source's settings write them, and never quote
// the request.

// flaw is the reason why a place's content is unusable. It continues a sentence that begins with the place.
type flaw string

const (
	flawTwice      flaw = "occurs twice"
	flawUnreadable flaw = "is in a document that can't be parsed"
	flawCompound   flaw = "is an object or an array"
	flawParent     flaw = "has a parent value of an unexpected type"
	flawBoolean    flaw = "is a boolean"
	flawNoText     flaw = "is not valid Unicode"
	flawLineFeed   flaw = "has a field with a line feed"
	flawSeparator  flaw = "has a part that contains the separator that follows it"
)

// isOfText reports whether the place has exactly one text, which all parsers would find.
func (f flaw) isOfText() bool { return f == flawNoText || f == flawLineFeed || f == flawSeparator }

// remark adds a note for operators to the message that is being read.
func (c *requestState) remark(format string, args ...any) {
	c.remarks = append(c.remarks, fmt.Sprintf(format, args...))
}

// whyUnusable explains why the result of the last read can't be used.
func (c *requestState) whyUnusable(text string, ok bool) string {
	switch {
	case ok && strings.TrimSpace(text) != "":
		return inbox.WhyUnstorable(text)
	case !ok && c.unusableRaw != nil:
		return string(c.flaw)
	}
	return "is missing or empty"
}

// whyNoID explains why messageID found no id.
func (i *identity) whyNoID(c *requestState) string {
	if c.scanned && !c.valid {
		return c.whyNotJSON()
	}
	var reasons []string
	if why := c.whyUndecoded(); why != "" {
		reasons = append(reasons, why)
	}
	for _, choice := range i.id {
		c.unusableRaw = nil
		id, _, ok := choice.readWhole(c)
		reasons = append(reasons, choice.text+" "+c.whyUnusable(id, ok))
	}
	return strings.Join(reasons, "; ")
}

// maxListed is the most further items that an explanation lists.
const maxListed = 10

// whichItems explains why the item with the number first has no id, and lists the other items without an id.
func (v *Verifier) whichItems(c *requestState, array value, first int) string {
	why := c.detail
	var others []string
	number, count := 0, 0
	for body := range array.items() {
		number++
		if number <= first {
			continue
		}
		c.setBody(body)
		c.remarks = nil
		if id, _, _ := v.each.messageID(c); id != "" {
			continue
		}
		count++
		if count <= maxListed {
			others = append(others, strconv.Itoa(number))
		}
	}
	detail := fmt.Sprintf("item %d of %d has no id: %s", first, number, why)
	if count > 0 {
		detail += ". Other items without an id: " + strings.Join(others, ", ")
	}
	if count > maxListed {
		detail += fmt.Sprintf(" and %d more", count-maxListed)
	}
	return detail
}
