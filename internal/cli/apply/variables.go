package apply

import (
	"maps"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/configfile"
)

// masked stands for a stored secret, as a whole value or as a part of a URL.
const masked = "***"

// checkExpansions refuses the variables whose values the server would read as a reference or as a stored secret. Only
// the file itself may ask for those, as in file:/run/${STAGE}/secret.
func checkExpansions(expansions map[string]configfile.Expansion) (mistakes []client.FieldError) {
	for _, path := range slices.Sorted(maps.Keys(expansions)) {
		switch e := expansions[path]; {
		case inbox.Secret(e.Result).Reference() && !inbox.Secret(e.Written).Reference():
			mistakes = append(mistakes, client.FieldError{Field: path, Detail: "begins with env: or file: only after " +
				"its variable is expanded. Set the variable to the secret itself, or write the reference in the file"})
		case masksIn(e.Result) > strings.Count(e.Written, masked):
			mistakes = append(mistakes, client.FieldError{Field: path, Detail: "gets *** from its variable. Set the " +
				"variable to the secret itself, or write *** in the file to keep the stored one"})
		}
	}
	return mistakes
}

// masksIn counts the places in which a value stands for a stored secret. Any other secret can contain asterisks.
func masksIn(value string) int {
	if value == masked || strings.Contains(value, "://") {
		return strings.Count(value, masked)
	}
	return 0
}

// expandedFields lists the fields whose secrets are from variables. A URL can have a further one in the file.
func expandedFields(expansions map[string]configfile.Expansion) (paths []string) {
	for _, path := range slices.Sorted(maps.Keys(expansions)) {
		if written := expansions[path].Written; inbox.MaskHandlerURL(written, nil) == written {
			paths = append(paths, path)
		}
	}
	return paths
}
