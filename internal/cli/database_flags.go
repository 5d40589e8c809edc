package cli

import (
	"context"
	"errors"

	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/lib/dsn"
)

// DatabaseFlags are the flags of a command that needs inboxd's database.
type DatabaseFlags struct {
	gateway.DatabaseSettings
	PasswordFlags
}

// PasswordFlags accompany --database-url. Commands don't read them: WithDatabasePassword applies them to the context.
type PasswordFlags struct {
	EnvFileFlag
	DatabasePasswordFile    string `type:"value" placeholder:"FILE" help:"File with the database's password, which replaces a password in the URL. It is read for each new connection, so the password can change while inboxd runs."`
	DatabasePasswordCommand string `placeholder:"COMMAND" help:"Shell command that prints the database's password, such as a short-lived token of RDS, Cloud SQL or Azure. It replaces a password in the URL, and runs again for new connections."`
}

// WithDatabasePassword returns a context in which the database is opened with the password of PasswordFlags. settings
// returns the value of a flag.
func WithDatabasePassword(ctx context.Context, settings func(flag string) string) (context.Context, error) {
	file := settings("database-password-file")
	command := settings("database-password-command")
	switch {
	case settings("database-url") == "": // inboxd dev has a private server
	case file != "" && command != "":
		return ctx, errors.New("--database-password-file and --database-password-command can't be used together")
	case file != "":
		return dsn.WithPassword(ctx, dsn.PasswordFile("--database-password-file", file)), nil
	case command != "":
		return dsn.WithPassword(ctx, dsn.PasswordCommand("--database-password-command", command)), nil
	}
	return ctx, nil
}
