package cli

import (
	"fmt"
	"net/http"
	"syscall"

	"github.com/inboxd/inboxd/client"
)

// Exit statuses other than 0 and 1, for commands that use the API.
const (
	ExitUsage    = 2 // invalid command line, or a value that the API rejects
	ExitNotFound = 3
	ExitConflict = 4 // the name is taken, or the delivery has changed in the meantime
	ExitRefused  = 5 // the API refused the token
)

// RemoteStatus returns the exit status for an API error.
func RemoteStatus(e *client.Error) int {
	switch e.Status {
	case http.StatusBadRequest, http.StatusUnprocessableEntity, http.StatusRequestEntityTooLarge:
		return ExitUsage
	case http.StatusNotFound:
		return ExitNotFound
	case http.StatusConflict:
		return ExitConflict
	case http.StatusUnauthorized, http.StatusForbidden:
		return ExitRefused
	}
	return 1
}

// ExitDifferences is the exit status of apply --dry-run if the installation differs from the file.
const ExitDifferences = 6

// ExitBrokenPipe is the status that a shell reports for a process that SIGPIPE has killed.
const ExitBrokenPipe = 128 + int(syscall.SIGPIPE)

// ExitError makes the program exit with this status, without printing an error.
type ExitError int

func (e ExitError) Error() string { return fmt.Sprintf("exit status %d", int(e)) }

// UsageError is an invalid command line that only the command itself can detect.
type UsageError struct{ Err error }

func (e UsageError) Error() string { return e.Err.Error() }
