package api

import (
	"fmt"
	"strings"
)

// These keep an error small, whatever the request has.
const (
	maxUnknownNames = 20           // of one object or query
	maxFieldErrors  = 2 * maxItems // enough for each item of a worker's report
	maxErrorBytes   = 256 << 10    // of all fields and details together
	maxFieldBytes   = 256
	maxDetailBytes  = 16 << 10
)

// limitErrors returns the errors that a response has room for. The last one says how many were omitted.
func limitErrors(all []FieldError) (shown []FieldError) {
	size := 0
	for _, e := range all {
		if len(shown) == maxFieldErrors || size > maxErrorBytes {
			shown[len(shown)-1].Detail += omitted(len(all) - len(shown))
			break
		}
		e.Field = shortened(e.Field, maxFieldBytes)
		e.Detail = shortened(e.Detail, maxDetailBytes)
		shown = append(shown, e)
		size += len(e.Field) + len(e.Detail)
	}
	return shown
}

func omitted(errors int) string {
	return fmt.Sprintf(" (further errors that aren't listed: %d)", errors)
}

func shortened(text string, most int) string {
	if len(text) <= most {
		return text
	}
	return strings.ToValidUTF8(text[:most], "") + "…"
}
