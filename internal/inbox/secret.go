package inbox

import (
	"fmt"
	"strings"
)

// Secret is a key or token that must never be printed. Formatting or marshalling it always yields "***". Use Reveal to
// get its text.
type Secret string

// masked is what a Secret prints as.
const masked = "***"

// Reveal returns the secret's text. Use it only where the real value is needed, such as to compute a signature.
func (s Secret) Reveal() string { return string(s) }

// Blank reports whether the secret is empty or only white space. A blank secret must never verify a request.
func (s Secret) Blank() bool { return strings.TrimSpace(string(s)) == "" }

// Reference reports whether s refers to a secret stored elsewhere: env:NAME or file:/path.
func (s Secret) Reference() bool {
	return strings.HasPrefix(string(s), "env:") || strings.HasPrefix(string(s), "file:")
}

// String returns "***".
func (Secret) String() string { return masked }

// Format prints "***" for every verb, %x and %#v included.
func (Secret) Format(f fmt.State, _ rune) { _, _ = f.Write([]byte(masked)) }

// MarshalText returns "***", so that logging a struct or encoding it as JSON doesn't leak the secret.
func (Secret) MarshalText() ([]byte, error) { return []byte(masked), nil }
