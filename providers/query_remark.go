package providers

import (
	"fmt"
	"regexp"
)

// droppedRemark returns the remark about a query parameter that was not stored. It has the first 64 characters of the
// name. The remark is stored with the message, and is the only record of that name. If its wording changes,
// DroppedParameter must still read the old one.
func droppedRemark(name string) string {
	return fmt.Sprintf("query: %.64s looks like a credential, so it was not stored", name)
}

var droppedName = regexp.MustCompile(`^query: ([\w.\[\]-]+) looks like a credential`)

// DroppedParameter returns the name in a remark about a query parameter that was not stored. It returns false for any
// other remark. The sender chooses the name and findings quote it, so only a name of ASCII letters, digits and "_.[]-"
// is returned.
func DroppedParameter(remark string) (name string, ok bool) {
	m := droppedName.FindStringSubmatch(remark)
	if m == nil {
		return "", false
	}
	return m[1], true
}
