package inbox

import (
	"path"
	"slices"
	"strings"
)

// Match reports whether name matches glob. A name matches if it equals the glob, if path.Match matches it, or if the
// glob is "*".
//
// Square brackets match both literally and as a character class, because some vendors use brackets in event types:
// "account[merchant].*" matches "account[merchant].closed" and "accountm.closed". No glob is malformed.
func Match(glob, name string) bool {
	if glob == "*" || glob == name {
		// In path.Match, "*" doesn't match "/". Here a single "*" matches everything.
		return true
	}
	if ok, err := path.Match(glob, name); ok && err == nil {
		return true
	}
	if !strings.Contains(glob, "[") {
		return false
	}
	ok, err := path.Match(strings.ReplaceAll(glob, "[", `\[`), name)
	return ok && err == nil
}

// matchesAny reports whether name matches any of the globs.
func matchesAny(globs []string, name string) bool {
	return slices.ContainsFunc(globs, func(glob string) bool { return Match(glob, name) })
}
