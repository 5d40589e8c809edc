package program

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/lib/shell"
	"github.com/inboxd/inboxd/internal/signin"
)

type tokensCommand struct {
	Create tokensCreate `cmd:"" help:"Create an API token. It is printed only once."`
	List   tokensList   `cmd:"" help:"List the API tokens. Their values are not shown."`
	Revoke tokensRevoke `cmd:"" help:"Revoke an API token."`
}

type tokensCreate struct {
	tokenStoreFlags
	printFlags
	Name     string     `arg:"" help:"Name of the token, usually that of the person or program that will use it."`
	Role     string     `default:"read" enum:"read,operate,admin" help:"Role of the token, from least to most privileged: read, operate or admin."`
	Expires  *time.Time `ahead:"" span:"" placeholder:"TIME" help:"Expiry date, such as 2027-01-31, or lifetime, such as 12h or 90d. By default, the token doesn't expire."`
	Sources  []string   `name:"source" placeholder:"GLOB" default:"*" help:"Limit the token to sources whose names match this glob. The flag can be repeated."`
	Handlers []string   `name:"handler" placeholder:"GLOB" default:"*" help:"Limit the token to handlers whose names match this glob. The flag can be repeated."`
	Pull     string     `placeholder:"HANDLER" help:"Only allow pulling the deliveries of this pull handler."`
}

// Validate is called once the arguments are parsed.
func (cmd *tokensCreate) Validate() error {
	all := []string{"*"}
	if cmd.Pull != "" && (cmd.Role != "read" || !slices.Equal(cmd.Sources, all) || !slices.Equal(cmd.Handlers, all)) {
		return errors.New("--pull can't be combined with --role, --source or --handler")
	}
	return nil
}

func (cmd *tokensCreate) Run(ctx context.Context, c *commandIO) error {
	token := &inbox.OperatorToken{
		Name: cmd.Name, Role: inbox.Role(cmd.Role), Scope: inbox.Scope{Sources: cmd.Sources, Handlers: cmd.Handlers},
	}
	if err := token.Scope.Check(); err != nil {
		return err
	}
	if cmd.Expires != nil {
		token.ExpiresAt = *cmd.Expires
		if !token.ExpiresAt.After(time.Now()) {
			return errors.New("--expires must be in the future")
		}
	}
	if cmd.Pull != "" {
		token.Role, token.Scope = inbox.RolePull, inbox.PullScope(cmd.Pull)
	}
	return cmd.use(ctx, func(store tokenStore) error {
		created, err := store.create(ctx, token)
		if err != nil {
			return err
		}
		created.Warnings = signin.Warnings(token) // the database and older servers return none
		for _, warning := range created.Warnings {
			c.warn(warning)
		}
		return cmd.show(c, created, func(w io.Writer) { fmt.Fprintln(w, created.Secret) })
	})
}

type tokensList struct {
	tokenStoreFlags
	printFlags
}

func (cmd *tokensList) Run(ctx context.Context, c *commandIO) error {
	return cmd.use(ctx, func(store tokenStore) error {
		found, err := store.list(ctx)
		if err != nil {
			return err
		}
		return cmd.show(c, found, func(w io.Writer) { tokenTable(w, found.Items) })
	})
}

func tokenTable(w io.Writer, tokens []client.TokenView) {
	fmt.Fprintln(w, "NAME\tROLE\tSOURCES\tHANDLERS\tCREATED\tSTATE")
	for _, t := range tokens {
		role, state := string(t.Role), "valid"
		if t.Pull != nil {
			role = string(inbox.RolePull)
		}
		switch {
		case t.RevokedAt != nil:
			state = "revoked " + stamp(*t.RevokedAt)
		case t.ExpiresAt == nil:
		case t.Valid:
			state = "until " + stamp(*t.ExpiresAt)
		default:
			state = "expired " + stamp(*t.ExpiresAt)
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%s\n", untrusted(t.Name), role, strings.Join(t.Sources, " "),
			strings.Join(t.Handlers, " "), stamp(t.CreatedAt), state)
	}
}

type tokensRevoke struct {
	tokenStoreFlags
	Name string `arg:"" help:"Name of the token to revoke."`
}

func (cmd *tokensRevoke) Run(ctx context.Context, c *commandIO) error {
	return cmd.use(ctx, func(store tokenStore) error {
		if err := store.revoke(ctx, cmd.Name); err != nil {
			return err
		}
		_, err := fmt.Fprintln(c.out, "revoked", cmd.Name)
		return err
	})
}

// pullTokenHint returns the sentence with the command that creates a token for a new pull handler. The command goes to
// the same installation, and has a name that no token has had.
func pullTokenHint(ctx context.Context, api *client.Client, flags *apiFlags, handler string) string {
	tokens, err := client.Read[client.TokenList](api.ListTokens(ctx))
	name := handler
	for n := 2; slices.ContainsFunc(tokens.Items, func(t client.TokenView) bool { return t.Name == name }); n++ {
		name = fmt.Sprintf("%.55s-%d", handler, n)
	}
	command := fmt.Sprintf("inboxd tokens create %s --pull %s", name, handler)
	if hasStatus(err, http.StatusForbidden) {
		return "Your token can't create tokens. For its workers, ask an admin of all sources and handlers to run: " + command
	}
	for _, flag := range []string{"profile", "api"} {
		if value, ok := flags.typed[flag]; ok {
			command += " --" + flag + " " + shell.QuoteIfNeeded(value)
		}
	}
	return "Create a token for its workers: " + command
}
