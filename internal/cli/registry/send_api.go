package registry

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
)

// maxAPIEvent is the largest body that fits into an API request as base64.
const maxAPIEvent = 750 << 10

// usesAPI reports whether send works with the token instead of the database. If it has both, it prefers the database,
// unless the command line names only the API, or the database is that of a running inboxd dev.
func (cmd *SendCommand) usesAPI() bool {
	typed := func(flags ...string) bool {
		return slices.ContainsFunc(flags, func(flag string) bool { _, ok := cmd.Typed[flag]; return ok })
	}
	switch {
	case cmd.DatabaseURL == "":
		return true
	case typed("database-url", "to", "public-url"):
		return false
	}
	return cli.NamesAPI(cmd.Typed) || (cmd.Login != nil && cmd.Login.DevDatabase == cmd.DatabaseURL)
}

// throughAPI returns a function that has the server sign and ingest one event.
func (cmd *SendCommand) throughAPI(ctx context.Context, c *cli.IO, body []byte) (sender, error) {
	switch {
	case cmd.To != "" || cmd.Public != "":
		return nil, cli.UsageError{Err: errors.New("--to and --public-url need --database-url; with a token, " +
			"the server itself signs and receives the event")}
	case cmd.Token == "":
		return nil, cli.UsageError{Err: fmt.Errorf(
			"%w\nWith --database-url (or INBOXD_DATABASE_URL), send needs no token", cli.MissingToken())}
	case len(body) > maxAPIEvent:
		return nil, cli.UsageError{Err: fmt.Errorf("a body of more than %d KiB needs --database-url", maxAPIEvent>>10)}
	}
	api, err := (&cli.RemoteFlags{APIFlags: cmd.APIFlags, Token: cmd.Token}).Connect()
	if err == nil && cmd.needsConsent() {
		err = confirmUnlessMock(ctx, c, api, cmd.Source, true)
	}
	event := client.SourceTest{MessageType: cli.TextOrNil(cmd.Type)}
	if body != nil {
		event.BodyBase64 = new(base64.StdEncoding.EncodeToString(body))
	}
	if cmd.Forge {
		event.Forge = &cmd.Forge
	}
	return func() (SendResult, error) {
		started := time.Now()
		tested, err := client.Read[client.SourceTested](api.TestSource(ctx, cmd.Source, event))
		return SendResult{
			Status: tested.ResponseStatus, Message: strings.Join(tested.Messages, ","),
			Duplicate: tested.Result == client.TestDuplicate,
			text:      cli.Printable(strings.TrimSpace(tested.ResponseBody)), took: time.Since(started),
		}, err
	}, err
}
