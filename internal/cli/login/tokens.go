package login

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/inbox"
)

// TokensCommand is `inboxd tokens`.
type TokensCommand struct {
	Create tokensCreate `cmd:"" help:"Create an API token. It is printed only once."`
	List   tokensList   `cmd:"" help:"List the API tokens. Their values are not shown."`
	Revoke tokensRevoke `cmd:"" help:"Revoke an API token."`
}

type tokensCreate struct {
	tokenStoreFlags
	cli.PrintFlags
	Name     string     `arg:"" help:"Name of the token, usually that of the person or program that will use it."`
	Role     string     `default:"read" enum:"read,operate,admin" help:"Role of the token, from least to most privileged: read, operate or admin."`
	Expires  *time.Time `ahead:"" span:"" placeholder:"TIME" help:"Expiry date, such as 2027-01-31, or lifetime, such as 12h or 90d. By default, the token doesn't expire."`
	Sources  []string   `name:"source" placeholder:"GLOB" help:"Limit the token to sources whose names match this glob; * means all. It needs --handler too. The flag can be repeated."`
	Handlers []string   `name:"handler" placeholder:"GLOB" help:"Limit the token to handlers whose names match this glob; * means all. It needs --source too. The flag can be repeated."`
	Pull     string     `placeholder:"HANDLER" help:"Only allow pulling the deliveries of this pull handler."`
}

// Validate is called once the arguments are parsed.
func (cmd *tokensCreate) Validate() error {
	if cmd.Pull != "" && (cmd.Role != "read" || cmd.Sources != nil || cmd.Handlers != nil) {
		return errors.New("--pull can't be combined with --role, --source or --handler")
	}
	return nil
}

// scope returns the scope that --source and --handler name.
func (cmd *tokensCreate) scope() (inbox.Scope, error) {
	scope, err := inbox.NewScope(cmd.Sources, cmd.Handlers)
	switch {
	case errors.Is(err, inbox.ErrSourcesNotChosen):
		return scope, cli.UsageError{Err: fmt.Errorf("%w. Add --source GLOB, or --source '*' for all", err)}
	case errors.Is(err, inbox.ErrHandlersNotChosen):
		return scope, cli.UsageError{Err: fmt.Errorf("%w. Add --handler GLOB, or --handler '*' for all", err)}
	case err != nil:
		return scope, cli.UsageError{Err: err}
	}
	return scope, scope.Check()
}

func (cmd *tokensCreate) Run(ctx context.Context, c *cli.IO) error {
	scope, err := cmd.scope()
	if err != nil {
		return err
	}
	token := &inbox.OperatorToken{Name: cmd.Name, Role: inbox.Role(cmd.Role), Scope: scope}
	if cmd.Expires != nil {
		token.ExpiresAt = *cmd.Expires
		if !token.ExpiresAt.After(time.Now()) {
			return errors.New("--expires must be in the future")
		}
	}
	if cmd.Pull != "" {
		token.Role = inbox.RolePull
		token.Scope = inbox.PullScope(cmd.Pull)
	}
	return cmd.use(ctx, func(store tokenStore) error {
		created, err := store.create(ctx, token)
		if err != nil {
			return err
		}
		return cmd.Show(c, created, func(w io.Writer) { fmt.Fprintln(w, created.Secret) })
	})
}

type tokensList struct {
	tokenStoreFlags
	cli.PrintFlags
}

func (cmd *tokensList) Run(ctx context.Context, c *cli.IO) error {
	return cmd.use(ctx, func(store tokenStore) error {
		found, err := store.list(ctx)
		if err != nil {
			return err
		}
		return cmd.Show(c, found, func(w io.Writer) { tokenTable(w, found.Items) })
	})
}

func tokenTable(w io.Writer, tokens []client.TokenView) {
	fmt.Fprintln(w, "NAME\tROLE\tSOURCES\tHANDLERS\tCREATED\tSTATE")
	for _, t := range tokens {
		role := string(t.Role)
		state := "valid"
		if t.Pull != nil {
			role = string(inbox.RolePull)
		}
		switch {
		case t.RevokedAt != nil:
			state = "revoked " + cli.Stamp(*t.RevokedAt)
		case t.ExpiresAt == nil:
		case t.Valid:
			state = "until " + cli.Stamp(*t.ExpiresAt)
		default:
			state = "expired " + cli.Stamp(*t.ExpiresAt)
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%s\n", cli.Untrusted(t.Name), role, strings.Join(t.Sources, " "),
			strings.Join(t.Handlers, " "), cli.Stamp(t.CreatedAt), state)
	}
}

type tokensRevoke struct {
	tokenStoreFlags
	Name string `arg:"" help:"Name of the token to revoke."`
}

func (cmd *tokensRevoke) Run(ctx context.Context, c *cli.IO) error {
	return cmd.use(ctx, func(store tokenStore) error {
		if err := store.revoke(ctx, cmd.Name); err != nil {
			return err
		}
		_, err := fmt.Fprintln(c.Out, "revoked", cmd.Name)
		return err
	})
}
