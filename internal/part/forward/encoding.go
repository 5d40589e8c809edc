package forward

import (
	"slices"
	"strings"
)

const headerContentEncoding = "Content-Encoding"

// contentCodings lists the codings in IANA's HTTP Content Coding Registry.
var contentCodings = []string{
	"aes128gcm", "br", "compress", "dcb", "dcz", "deflate", "exi", "gzip", "identity", "pack200-gzip", "x-compress",
	"x-gzip", "zstd",
}

// addEncoding adds the Content-Encoding of a message from a queue. AMQP clients put a character set in that field
// ("UTF-8", "binary", Spring's "gzip:UTF-8"), and HTTP servers answer 415 to an unknown coding. So the header keeps
// only valid HTTP codings. If anything was removed, the original value is sent as Inbox-Original-Content-Encoding.
func (f *headerBuilder) addEncoding(value string) {
	words := strings.FieldsFunc(value, func(r rune) bool { return strings.ContainsRune(",: \t", r) })
	codings := slices.DeleteFunc(slices.Clone(words), func(word string) bool {
		return !slices.Contains(contentCodings, strings.ToLower(word))
	})

	if len(codings) == len(words) {
		f.add(headerContentEncoding, value)
		return
	}
	f.addNonEmpty(headerContentEncoding, strings.Join(codings, ", "))
	f.add(originalPrefix+headerContentEncoding, value)
}
