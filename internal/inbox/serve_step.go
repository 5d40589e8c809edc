package inbox

import (
	"slices"
	"strings"
)

// Serve is a step of a finding that starts an instance. Its value is the command's flags.
type Serve string

// The steps that start an instance.
const (
	ServePlain     Serve = ""
	ServeProcessor Serve = "--roles processor"
	ServePublic    Serve = "--public-url URL"
)

// Command returns the step's command, with the further flags before its own.
func (s Serve) Command(further ...string) string {
	words := slices.Concat([]string{"inboxd", "serve"}, further, strings.Fields(string(s)))
	return strings.Join(words, " ")
}

// ServeOf returns the step that has exactly this command.
func ServeOf(command string) (_ Serve, ok bool) {
	for _, s := range []Serve{ServePlain, ServeProcessor, ServePublic} {
		if s.Command() == command {
			return s, true
		}
	}
	return "", false
}
