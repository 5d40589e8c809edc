package cli

import (
	"context"
	"io"
	"os"
	"os/user"

	"github.com/alecthomas/kong"

	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/inbox"
)

// IO holds the streams of a command, and the state that all commands share.
type IO struct {
	Out io.Writer // results
	Err io.Writer // logs, warnings and errors

	Version   string
	Functions map[string]gateway.Function // the in-process handlers
	// NewParser returns a parser with the command that args name, or with all commands if they name none.
	NewParser func(ctx context.Context, args []string) (*kong.Kong, error)

	Times timeFlags
	Login *StoredLogin // nil unless the URL or the token comes from a profile or from inboxd dev

	Settings SettingsFile
	Mistakes []string // see WarnOfMistakes

	Keyboard  io.Reader // answers to prompts; nil until a command needs to prompt
	confirmed bool      // the user has confirmed a warning
}

// IsTerminal reports whether w is a character device, such as a terminal.
func IsTerminal(w io.Writer) bool {
	file, ok := w.(*os.File)
	if !ok {
		return false
	}
	info, err := file.Stat()
	return err == nil && info.Mode()&os.ModeCharDevice != 0
}

// CommandLineActor returns the audit log's actor for commands that access the database directly.
func CommandLineActor() inbox.Actor {
	name := "command line"
	if u, err := user.Current(); err == nil {
		name += " as " + u.Username
	}
	return inbox.Actor{Name: name}
}

// DefaultConfig returns a gateway configuration with the default settings from the struct tags.
func (c *IO) DefaultConfig(databaseURL string) gateway.Config {
	cfg := gateway.Config{DatabaseURL: databaseURL, Version: c.Version, TraceFromEnvironment: true}
	parser, err := kong.New(&cfg.Settings)
	if err == nil {
		_, err = parser.Parse(nil)
	}
	if err != nil {
		panic(err) // the tags are wrong
	}
	return cfg
}
