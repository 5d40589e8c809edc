package api

import (
	"context"
	"crypto/sha256"
	"errors"
	"net/http"
	"time"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/inbox"
)

// TokenStore stores the operators' tokens.
type TokenStore interface {
	TokenFinder
	Tokens(ctx context.Context) ([]*inbox.OperatorToken, error)
	// CreateToken stores a new token and returns its secret value.
	CreateToken(ctx context.Context, by inbox.Actor, t *inbox.OperatorToken) (string, error)
	RevokeToken(ctx context.Context, by inbox.Actor, name string) error
}

// TokenFinder looks up tokens.
type TokenFinder interface {
	// TokenByHash returns the valid token whose value has this SHA-256, or ErrNotFound. It need not run in constant
	// time: timing can reveal only the hash, which an attacker can't choose.
	TokenByHash(ctx context.Context, hash [sha256.Size]byte) (*inbox.OperatorToken, error)
}

type tokenKey struct{}

// actor identifies the request's token for the audit log, and includes its reach.
func actor(ctx context.Context) inbox.Actor {
	if token, ok := ctx.Value(tokenKey{}).(*inbox.OperatorToken); ok {
		return inbox.Actor{Name: token.Name, TokenID: token.ID, Within: within(ctx)}
	}
	return inbox.Actor{}
}

// author is the actor of a change of a source or handler. In an apply, it also has the file's owner and reason.
func (s *server) author(ctx context.Context) inbox.Actor {
	by := actor(ctx)
	if s.file != nil {
		by.Reason = or(s.file.Reason, "")
		by.Note = "applied for the owner " + s.file.Owner
	}
	return by
}

// isAdmin reports whether the request's token has the role admin.
func isAdmin(ctx context.Context) bool {
	token, ok := ctx.Value(tokenKey{}).(*inbox.OperatorToken)
	return ok && token.Role.Includes(inbox.RoleAdmin)
}

// withReason adds the operator's reason and note, if any, to the actor.
func withReason(by inbox.Actor, why *Reason) inbox.Actor {
	if why != nil {
		by.Reason = or(why.Reason, "")
		by.Note = or(why.Note, "")
	}
	return by
}

// RequireToken returns middleware that requires a valid bearer token. It queries the store for every request, so a
// revoked or expired token is refused immediately.
func RequireToken(store TokenFinder, guesses *GuessLimit, log zerolog.Logger) func(http.Handler) http.Handler {
	return (&authenticator{tokens: store, guesses: guesses, log: log}).protect
}

// RequireEverything returns middleware that requires a token for all sources and handlers. It must run after
// RequireToken.
func RequireEverything(log zerolog.Logger) func(http.Handler) http.Handler {
	return func(next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if token, ok := r.Context().Value(tokenKey{}).(*inbox.OperatorToken); !ok || !token.Scope.Everything() {
				writeError(w, r, log, forbidden("This needs a token for all sources and handlers."))
				return
			}
			next.ServeHTTP(w, r)
		})
	}
}

// ListTokens handles GET /tokens.
func (s *server) ListTokens(ctx context.Context, _ ListTokensRequestObject) (ListTokensResponseObject, error) {
	tokens, err := s.cfg.Store.Tokens(ctx)
	if err != nil {
		return nil, err
	}
	list := ListTokens200JSONResponse{Items: make([]TokenView, len(tokens))}
	for i, t := range tokens {
		list.Items[i] = showToken(t)
	}
	return list, nil
}

// CreateToken handles POST /tokens.
func (s *server) CreateToken(ctx context.Context, request CreateTokenRequestObject) (CreateTokenResponseObject, error) {
	in := request.Body
	t := &inbox.OperatorToken{Name: in.Name, Role: inbox.Role(in.Role), ExpiresAt: or(in.ExpiresAt, Time{}).Time}
	var err error
	if in.Pull != nil {
		err = s.limitToPull(ctx, t, in)
	} else {
		t.Scope, err = scopeOf(in)
	}
	if err != nil {
		return nil, err
	}
	if in.ExpiresAt != nil && !in.ExpiresAt.After(time.Now()) {
		return nil, invalid("expires_at", "must be in the future")
	}
	secret, err := s.cfg.Store.CreateToken(ctx, actor(ctx), t)
	if err != nil {
		return nil, orNameTaken(err, "token", in.Name)
	}
	return CreateToken201JSONResponse{Token: showToken(t), Secret: secret}, nil
}

func scopeOf(in *NewToken) (inbox.Scope, error) {
	chosen, err := inbox.NewScope(in.Sources, in.Handlers)
	switch useless, isUseless := errors.AsType[*inbox.UselessGlobError](err); {
	case isUseless:
		err = invalid(useless.List, useless.Error())
	case errors.Is(err, inbox.ErrSourcesNotChosen):
		err = invalid("sources", "is required if the handlers are limited. Name the team's sources, or * for all")
	case errors.Is(err, inbox.ErrHandlersNotChosen):
		err = invalid("handlers", "is required if the sources are limited. Name the team's handlers, or * for all")
	}
	return chosen, err
}

// RevokeToken handles DELETE /tokens/{name}.
func (s *server) RevokeToken(ctx context.Context, request RevokeTokenRequestObject) (RevokeTokenResponseObject, error) {
	if err := s.cfg.Store.RevokeToken(ctx, actor(ctx), request.Name); err != nil {
		return nil, orNotFound(err, "token", request.Name)
	}
	return RevokeToken204Response{}, nil
}

func showToken(t *inbox.OperatorToken) TokenView {
	view := TokenView{
		Name: t.Name, Role: Role(t.Role), Sources: t.Scope.Sources, Handlers: t.Scope.Handlers,
		CreatedAt: t.CreatedAt.UTC(), ExpiresAt: someTime(t.ExpiresAt),
		RevokedAt: someTime(t.RevokedAt), Valid: t.Valid(time.Now()),
	}
	if t.Role == inbox.RolePull {
		view.Role = RoleRead // released clients know only three roles
		view.Pull = new(t.PullHandler())
	}
	if t.Subject != "" {
		view.Person = new(true)
	}
	return view
}
