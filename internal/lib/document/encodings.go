package document

import "encoding/binary"

// IsCompressed reports whether a body starts like gzip or zlib. A plain text can also start like zlib.
func IsCompressed(body []byte) bool { return IsGzip(body) || isZlib(body) }

// IsGzip checks for gzip's magic number and its only compression method (RFC 1952, section 2.3.1).
func IsGzip(body []byte) bool {
	return len(body) > 2 && body[0] == 0x1f && body[1] == 0x8b && body[2] == 8
}

// isZlib checks for the common zlib headers (RFC 1950). HTTP calls this format "deflate".
func isZlib(body []byte) bool {
	return len(body) > 2 && body[0] == 0x78 && (body[1] == 0x01 || body[1] == 0x5e || body[1] == 0x9c || body[1] == 0xda)
}

// UTF16Order returns the byte order of a text that starts with a UTF-16 byte order mark or with an ASCII character
// encoded as UTF-16. It returns nil for any other text.
func UTF16Order(text []byte) binary.ByteOrder {
	switch {
	case len(text) < 2:
		return nil
	case text[0] == 0xff && text[1] == 0xfe, text[0] != 0 && text[1] == 0:
		return binary.LittleEndian
	case text[0] == 0xfe && text[1] == 0xff, text[0] == 0 && text[1] != 0:
		return binary.BigEndian
	}
	return nil
}
