package dsn

import (
	"net/url"
	"strings"
)

// Query encodes parameters for a PostgreSQL URL. Unlike a form, such a URL doesn't take "+" for a space.
func Query(parameters url.Values) string { return strings.ReplaceAll(parameters.Encode(), "+", "%20") }
