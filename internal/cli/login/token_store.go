package login

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/postgres"
)

// tokenStore is where the tokens commands work: the API, or the database. The latter needs no token, so it serves for
// the first one, and an operator can't be locked out.
type tokenStore interface {
	create(ctx context.Context, t *inbox.OperatorToken) (client.CreatedToken, error)
	list(ctx context.Context) (client.TokenList, error)
	revoke(ctx context.Context, name string) error
}

type tokenStoreFlags struct {
	cli.APIFlags
	Token       string `type:"value" placeholder:"TOKEN" help:"API token of an admin of all sources and handlers. With it or with a profile, the command needs no database."`
	DatabaseURL string `type:"url" placeholder:"URL" help:"URL of inboxd's PostgreSQL database. With it, the command needs no token and no running instance."`
	cli.PasswordFlags
}

var _ cli.DatabaseCommand = (*tokenStoreFlags)(nil)

// UsesDatabase reports whether the command has a database, and its command line doesn't name the API instead.
func (f *tokenStoreFlags) UsesDatabase() bool {
	_, typed := f.Typed["database-url"]
	return typed || (f.DatabaseURL != "" && !cli.NamesAPI(f.Typed))
}

// use opens the store for the duration of a call.
func (f *tokenStoreFlags) use(ctx context.Context, call func(tokenStore) error) error {
	if f.UsesDatabase() {
		db, err := postgres.Open(ctx, f.DatabaseURL, 1)
		if err != nil {
			return err
		}
		defer db.Close()
		return call(databaseTokens{db})
	}
	if f.Token == "" {
		return cli.UsageError{Err: fmt.Errorf(
			"%w\nWith --database-url (or INBOXD_DATABASE_URL), this command needs no token", cli.MissingToken())}
	}
	api, err := (&cli.RemoteFlags{APIFlags: f.APIFlags, Token: f.Token}).Connect()
	if err != nil {
		return err
	}
	return call(apiTokens{api})
}

type apiTokens struct{ api *client.Client }

func (s apiTokens) create(ctx context.Context, t *inbox.OperatorToken) (client.CreatedToken, error) {
	in := client.NewToken{Name: t.Name, Pull: cli.TextOrNil(t.PullHandler()), ExpiresAt: timeOrNil(t.ExpiresAt)}
	if in.Pull == nil {
		in.Role = client.Role(t.Role)
		in.Sources = t.Scope.Sources
		in.Handlers = t.Scope.Handlers
	}
	return client.Read[client.CreatedToken](s.api.CreateToken(ctx, in))
}

func (s apiTokens) list(ctx context.Context) (client.TokenList, error) {
	return client.Read[client.TokenList](s.api.ListTokens(ctx))
}

func (s apiTokens) revoke(ctx context.Context, name string) error {
	_, err := client.Read[struct{}](s.api.RevokeToken(ctx, name))
	return err
}

type databaseTokens struct{ db *postgres.DB }

func (s databaseTokens) create(ctx context.Context, t *inbox.OperatorToken) (created client.CreatedToken, err error) {
	if name := t.PullHandler(); name != "" {
		h, err := s.db.Handler(ctx, name)
		if errors.Is(err, inbox.ErrNotFound) || (err == nil && !h.Pull) {
			err = fmt.Errorf("--pull: there is no pull handler named %q; `inboxd handlers list` shows them", name)
		}
		if err != nil {
			return created, err
		}
	}
	created.Secret, err = s.db.CreateToken(ctx, cli.CommandLineActor(), t)
	created.Token = tokenView(t)
	return created, err
}

func (s databaseTokens) list(ctx context.Context) (client.TokenList, error) {
	tokens, err := s.db.Tokens(ctx)
	found := client.TokenList{Items: make([]client.TokenView, len(tokens))}
	for i, t := range tokens {
		found.Items[i] = tokenView(t)
	}
	return found, err
}

func (s databaseTokens) revoke(ctx context.Context, name string) error {
	return s.db.RevokeToken(ctx, cli.CommandLineActor(), name)
}

// tokenView returns a token as the API shows it.
func tokenView(t *inbox.OperatorToken) client.TokenView {
	view := client.TokenView{
		Name: t.Name, Role: client.Role(t.Role), Sources: t.Scope.Sources, Handlers: t.Scope.Handlers,
		Pull: cli.TextOrNil(t.PullHandler()), CreatedAt: t.CreatedAt.UTC(), ExpiresAt: timeOrNil(t.ExpiresAt),
		RevokedAt: timeOrNil(t.RevokedAt), Valid: t.Valid(time.Now()),
	}
	if view.Pull != nil {
		view.Role = client.RoleRead
	}
	if t.Subject != "" {
		view.Person = new(true)
	}
	return view
}

func timeOrNil(t time.Time) *time.Time {
	if t.IsZero() {
		return nil
	}
	return new(t.UTC())
}
