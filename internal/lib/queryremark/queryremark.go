// Package queryremark writes and parses the remark about a query parameter that was not stored.
//
// The remark is stored with the message, and is the only record of the parameter's name. If its wording changes,
// Parameter must still read the old one.
package queryremark

import (
	"fmt"
	"regexp"
)

// Dropped returns the remark for a parameter. It has the first 64 characters of the name.
func Dropped(name string) string {
	return fmt.Sprintf("query: %.64s looks like a credential, so it was not stored", name)
}

var dropped = regexp.MustCompile(`^query: ([\w.\[\]-]+) looks like a credential`)

// Parameter returns the name in a remark that Dropped wrote. It returns false for any other remark. The sender chooses
// the name and findings quote it, so only a name of ASCII letters, digits and "_.[]-" is returned.
func Parameter(remark string) (name string, ok bool) {
	m := dropped.FindStringSubmatch(remark)
	if m == nil {
		return "", false
	}
	return m[1], true
}
