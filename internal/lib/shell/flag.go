package shell

import "strings"

// Flag returns a flag such as --type with its value, quoted if needed. As a separate word, a value that begins with a
// dash would be read as another flag, so it follows an equals sign.
func Flag(name, value string) string {
	if strings.HasPrefix(value, "-") {
		return name + "=" + QuoteIfNeeded(value)
	}
	return name + " " + QuoteIfNeeded(value)
}
