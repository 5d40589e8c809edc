package messagetype

import (
	"errors"
	"net/url"
	"strings"

	"github.com/inboxd/inboxd/internal/lib/subpath"
)

const placeholder = "{type}"

// InURL reports whether the URL has {type} in its path.
func InURL(text string) bool {
	front, _, _ := strings.Cut(text, "?")
	u, err := url.Parse(front) // it refuses braces before the path
	return err == nil && strings.Contains(u.RawPath, placeholder)
}

var errType = errors.New(`the message's type can't replace {type} in the handler's URL: it must not contain ` +
	`? # % ; \ or a control character, and no part between slashes may be empty or only dots`)

// FillURL replaces {type} in the URL's path. A slash stays, because apps have routes such as /webhooks/orders/paid.
//
// A type is often unsigned, so FillURL refuses every type that a server could read as anything but further segments.
func FillURL(text, messageType string) (string, error) {
	if !InURL(text) {
		return text, nil
	}
	segments := strings.Split(messageType, "/")
	for i, s := range segments {
		if !subpath.IsSegment(s) {
			return "", errType
		}
		segments[i] = url.PathEscape(s)
	}
	front, _, _ := strings.Cut(text, "?")
	return strings.ReplaceAll(front, placeholder, strings.Join(segments, "/")) + text[len(front):], nil
}
