package providers

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"runtime"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// A body may be compressed or in UTF-16. The signature and the requirements apply to the received bytes. Ids, types
// and keys are read from the decoded body. The body is decoded after the signature is verified, unless the signature
// or a signed field is inside the body.

// decodeSlots limits the number of decoded bodies in memory that have no Gate, such as stored messages and those of
// queues. A kilobyte of gzip can expand to a megabyte.
var decodeSlots = make(chan struct{}, 2*runtime.GOMAXPROCS(0))

// decoding is the state of a request whose body may be encoded.
type decoding struct {
	allowed bool   // the body looks encoded, and is decoded when it is first read
	done    bool   // the body has been decoded
	hasSlot bool   // the request occupies one of decodeSlots until reset
	text    []byte // set when done; the raw body after an error
	err     error
}

// decodedBody returns the request's body, decoded. It returns nil if the request's Gate has refused it.
func (c *requestState) decodedBody() []byte {
	if !c.mayReadBody() {
		return nil
	}

	d := &c.decoding
	if !d.allowed {
		return c.req.Body
	}
	if d.done {
		return d.text
	}

	if c.req.Gate == nil {
		decodeSlots <- struct{}{}
		d.hasSlot = true
	}
	d.done = true
	d.text, d.err = inbox.DecodeReserved(c.req.Body, c.req.unpackLimit(), c.mayUnpack)
	if c.gating.refused {
		return nil
	}
	return d.text
}

// isDecoded reports whether decoding has changed the body.
func (c *requestState) isDecoded() bool {
	return c.decoding.done && !bytes.Equal(c.decoding.text, c.req.Body)
}

// document returns the bytes from which json places are read.
func (c *requestState) document() []byte {
	if c.asReceived {
		return c.decodedBody()
	}
	return c.body
}

func (r *Request) unpackLimit() int64 { return cmp.Or(r.BodyLimit, inbox.MaxUnpacked) }

// isTooLarge reports whether the decompressed body exceeded the limit.
func (c *requestState) isTooLarge() bool { return errors.Is(c.decoding.err, inbox.ErrUnpackedTooLarge) }

// exceedsLimit reports whether the request must be refused because its decompressed body is too large. Without a
// Content-Encoding header, the compressed bytes are the content (a file, for example), and the limit applies to them.
func (c *requestState) exceedsLimit() bool {
	return c.isTooLarge() && c.req.BodyLimit > 0 && c.req.Header.Get("Content-Encoding") != ""
}

// whyUndecoded explains why an encoded body could not be decoded. It returns "" if there was no error.
func (c *requestState) whyUndecoded() string {
	switch {
	case c.isTooLarge():
		return fmt.Sprintf("the body is larger than %d bytes after decompression", c.req.unpackLimit())
	case c.decoding.err != nil:
		return c.decoding.err.Error()
	}
	return ""
}

// whyNotJSON explains why the body could not be read as JSON.
func (c *requestState) whyNotJSON() string {
	if why := c.whyUndecoded(); why != "" {
		return why
	}
	encoding := strings.ToLower(c.req.Header.Get("Content-Encoding"))
	for _, name := range []string{"br", "zstd", "snappy", "lz4", "bzip2"} {
		if encoding == name {
			return "the body is not valid JSON; inboxd decompresses gzip and deflate, not " + name
		}
	}
	return "the body is not valid JSON"
}

// formerID returns the id that the message had in releases that read neither encoded bodies nor cloudevent places. c
// must not be used afterwards.
func (c *requestState) formerID(as *identity) string {
	c.decoding.allowed = false
	c.formParsed = false
	c.form = nil
	c.setBody(c.req.Body)
	c.event = noEvent
	id, _, _ := as.messageID(c)
	return id
}
