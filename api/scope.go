package api

import (
	"context"
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// ReachStore resolves a token's scope (name patterns) to its reach (the ids of sources and handlers).
type ReachStore interface {
	// Reach returns nil if the scope covers everything.
	Reach(ctx context.Context, scope inbox.Scope) (*inbox.Reach, error)
	// SourceOf returns the id of a message's source.
	SourceOf(ctx context.Context, message int64) (int64, error)
}

type reachKey struct{}

// within returns the sources and handlers that the request's token can access. nil means all of them.
func within(ctx context.Context) *inbox.Reach {
	reach, _ := ctx.Value(reachKey{}).(*inbox.Reach)
	return reach
}

// scope returns the name patterns that limit the request's token.
func scope(ctx context.Context) inbox.Scope {
	if token, ok := ctx.Value(tokenKey{}).(*inbox.OperatorToken); ok {
		return token.Scope
	}
	return inbox.Scope{}
}

// applyScope stores the reach of a limited token in the context. If the request's path names an object outside that
// reach, it returns 404, as if the object didn't exist. This covers all paths below /sources, /handlers, /messages,
// /deliveries, /quarantine and /jobs. Each operation must restrict its own lists and check its own request body.
func (s *server) applyScope(ctx context.Context, r *http.Request, request any) (context.Context, error) {
	scope := scope(ctx)
	if scope.Everything() {
		return ctx, nil
	}
	reach, err := s.cfg.Store.Reach(ctx, scope)
	if err != nil {
		return ctx, err
	}
	ctx = context.WithValue(ctx, reachKey{}, reach)
	kind, _, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, prefix+"/"), "/")
	switch kind {
	case "sources":
		if name := pathParameter(request, "Name"); name != "" && !scope.Source(name) {
			return ctx, notFound("source", name)
		}
	case "handlers":
		if name := pathParameter(request, "Name"); name != "" && !scope.Handler(name) {
			return ctx, notFound("handler", name)
		}
	case "messages":
		if text := pathParameter(request, "ID"); text != "" {
			id, err := s.messageReference(text)
			if err == nil {
				err = s.checkMessageReach(ctx, id)
			}
			return ctx, orNotFound(err, "message", text)
		}
	case "deliveries":
		if text := pathParameter(request, "ID"); text != "" {
			id, err := deliveryID(text)
			if err == nil && !reach.Handler(id.Handler) {
				err = inbox.ErrNotFound
			}
			if err == nil {
				err = s.checkMessageReach(ctx, id.Message)
			}
			return ctx, orNotFound(err, "delivery", text)
		}
	case "quarantine":
		if text := pathParameter(request, "ID"); text != "" {
			id, err := messageNumber(text)
			if err == nil {
				err = s.checkQuarantineReach(ctx, id)
			}
			return ctx, orNotFound(err, refusedRequest, text)
		}
	case "jobs":
		if text := pathParameter(request, "ID"); text != "" {
			id, err := jobNumber(text)
			if err == nil {
				err = s.checkJobOwner(ctx, id)
			}
			return ctx, orNotFound(err, "job", text)
		}
	}
	return ctx, nil
}

// jobOwner returns the id of the token whose jobs the caller may see, or 0 for all jobs. A limited token sees only its
// own jobs, because the filter of another token's job can select deliveries outside its reach.
func jobOwner(ctx context.Context) int64 {
	if within(ctx) == nil {
		return 0
	}
	return actor(ctx).TokenID
}

// checkJobOwner returns ErrNotFound if another token created the job.
func (s *server) checkJobOwner(ctx context.Context, job int64) error {
	j, err := s.cfg.Store.Job(ctx, job)
	if err == nil && j.By.TokenID != jobOwner(ctx) {
		return inbox.ErrNotFound
	}
	return err
}

// pathParameter returns a path parameter from a generated request struct, or "" if the struct has no such field.
func pathParameter(request any, field string) string {
	if value := reflect.ValueOf(request).FieldByName(field); value.IsValid() && value.Kind() == reflect.String {
		return value.String()
	}
	return ""
}

// checkMessageReach returns ErrNotFound if the message's source is outside the token's reach.
func (s *server) checkMessageReach(ctx context.Context, message int64) error {
	source, err := s.cfg.Store.SourceOf(ctx, message)
	if err == nil && !within(ctx).Source(source) {
		return inbox.ErrNotFound
	}
	return err
}

// checkNewName refuses a name outside the token's scope, because the caller couldn't see the new source or handler.
func checkNewName(in func(string) bool, name string, globs []string) error {
	if in(name) {
		return nil
	}
	return forbidden(fmt.Sprintf("The token is limited to names that match %s, and %q doesn't match.",
		strings.Join(globs, " or "), name))
}

// checkSubscriptions refuses access to a handler that subscribes to sources outside the token's scope. The caller
// could otherwise read their messages by changing the URL, forge them with the signing secret, or delay them by
// pausing the handler.
func checkSubscriptions(scope inbox.Scope, sources []string) error {
	if slices.Contains(sources, inbox.OwnSource) && !scope.Everything() {
		return forbidden("inboxd's own notices cover all sources and handlers, so this needs a token for all of them.")
	}
	if scope.AllSources() {
		return nil
	}
	if i := slices.IndexFunc(sources, func(name string) bool { return name == "*" || !scope.Source(name) }); i >= 0 {
		return forbidden("The handler subscribes to sources outside the token's scope, so the token may not create, " +
			"change, pause or delete it.")
	}
	return nil
}

// checkReference refuses an env: or file: reference from a limited token. A reference reads from the instance, so it
// could resolve to another team's secret.
func (s *server) checkReference(ctx context.Context, secret inbox.Secret) error {
	if isMissing(secret) { // it reads nothing
		if !s.takesMissing {
			return &apiError{kind: ProblemInvalid, detail: "This reference is reserved for secrets that are missing."}
		}
		return nil
	}
	if secret.Reference() && !scope(ctx).Everything() {
		return forbidden("A reference reads a variable or file of the instance, so it needs a token for all sources and " +
			"handlers, but this token is limited to some of them.")
	}
	return nil
}

// checkCredentials applies checkReference to each secret in new credentials, and refuses a masked token URL.
func (s *server) checkCredentials(ctx context.Context, c *inbox.Credentials) error {
	if c == nil {
		return nil
	}
	if c.OAuth2 != nil {
		if err := s.checkUnmasked("credentials.oauth2.token_url", c.OAuth2.TokenURL); err != nil {
			return err
		}
	}
	_, err := c.Map(func(secret inbox.Secret) (inbox.Secret, error) { return secret, s.checkReference(ctx, secret) })
	return err
}
