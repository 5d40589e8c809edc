package program

import (
	"fmt"
	"io"
	"os"
	"os/user"

	"github.com/inboxd/inboxd/inbox"
)

// commandIO holds the streams of a command, and the state that all commands share.
type commandIO struct {
	out io.Writer // results
	err io.Writer // logs, warnings and errors

	functions map[string]HandlerFunc
	times     timeFlags
	login     *storedLogin // nil unless the URL or the token comes from a profile or from inboxd dev

	settings settingsFile
	mistakes []string // see warnOfMistakes

	keyboard  io.Reader // answers to prompts; nil until a command needs to prompt
	confirmed bool      // the user has confirmed a warning
}

// exitError makes the program exit with this status, without printing an error.
type exitError int

func (e exitError) Error() string { return fmt.Sprintf("exit status %d", int(e)) }

// usageError is an invalid command line that only the command itself can detect.
type usageError struct{ error }

func isTerminal(w io.Writer) bool {
	file, ok := w.(*os.File)
	if !ok {
		return false
	}
	info, err := file.Stat()
	return err == nil && info.Mode()&os.ModeCharDevice != 0
}

// commandLineActor returns the audit log's actor for commands that access the database directly.
func commandLineActor() inbox.Actor {
	name := "command line"
	if u, err := user.Current(); err == nil {
		name += " as " + u.Username
	}
	return inbox.Actor{Name: name}
}
