package api

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// SessionStore stores browser sessions.
type SessionStore interface {
	CreateSession(ctx context.Context, s inbox.Session) error
	// TokenBySession returns the valid token of the session whose cookie value has this SHA-256, or ErrNotFound.
	TokenBySession(ctx context.Context, hash [sha256.Size]byte) (*inbox.OperatorToken, error)
	// UseLink is like TokenBySession for a single-use sign-in link, and invalidates the link.
	UseLink(ctx context.Context, hash [sha256.Size]byte) (*inbox.OperatorToken, error)
	EndSession(ctx context.Context, hash [sha256.Size]byte) error
	// SignInPerson stores the current permissions of a user who signed in with OpenID, and creates a session.
	SignInPerson(ctx context.Context, t *inbox.OperatorToken, s inbox.Session) error
}

const (
	sessionCookie = "inboxd_session"
	sessionLife   = 12 * time.Hour
)

// site is the address at which browsers reach the API.
type site struct {
	origin string // "" if unknown
	prefix string // a proxy's path prefix, such as /inboxd, or ""
	secure bool   // true if browsers must send cookies only over TLS
}

func newSite(c Config) site {
	u, err := url.Parse(c.URL)
	if err != nil || u.Host == "" {
		return site{origin: c.URL, secure: c.Secure}
	}
	return site{origin: u.Scheme + "://" + u.Host, prefix: strings.TrimSuffix(u.Path, "/"), secure: c.Secure}
}

// cookie returns the Set-Cookie value for a session. A negative life deletes the cookie.
func (s site) cookie(value string, life time.Duration) string {
	c := http.Cookie{
		Name: sessionCookie, Value: value, Path: s.prefix + "/", MaxAge: int(life.Seconds()),
		HttpOnly: true, Secure: s.secure, SameSite: http.SameSiteStrictMode,
	}
	return c.String()
}

// GetSession handles GET /session.
func (s *server) GetSession(ctx context.Context, _ GetSessionRequestObject) (GetSessionResponseObject, error) {
	return GetSession200JSONResponse(s.identity(ctx)), nil
}

// identity describes the request's token, and whether the instance is read-only.
func (s *server) identity(ctx context.Context) Identity {
	token, _ := ctx.Value(tokenKey{}).(*inbox.OperatorToken)
	return Identity{
		Name: token.Name, Role: Role(token.Role), Sources: token.Scope.Sources, Handlers: token.Scope.Handlers,
		ExpiresAt: someTime(token.ExpiresAt), ReadOnly: s.cfg.ReadOnly, Version: s.cfg.Version,
	}
}

// CreateSession handles POST /session.
func (s *server) CreateSession(ctx context.Context, _ CreateSessionRequestObject) (CreateSessionResponseObject, error) {
	if requestCredential(ctx).session {
		return nil, forbidden("A session cookie can't create another session. Send a token: Authorization: Bearer inboxd_…")
	}
	value := rand.Text()
	session := inbox.Session{Hash: sha256.Sum256([]byte(value)), TokenID: actor(ctx).TokenID, Life: sessionLife}
	if err := s.sessions.CreateSession(ctx, session); err != nil {
		return nil, err
	}
	s.cfg.Guesses.markValid(session.Hash)
	answer := CreateSession201JSONResponse{Body: s.identity(ctx)}
	answer.Headers.SetCookie = new(s.site.cookie(value, sessionLife))
	if end := time.Now().Add(sessionLife).UTC(); answer.Body.ExpiresAt == nil || end.Before(*answer.Body.ExpiresAt) {
		answer.Body.ExpiresAt = &end
	}
	return answer, nil
}

// EndSession handles DELETE /session.
func (s *server) EndSession(ctx context.Context, _ EndSessionRequestObject) (EndSessionResponseObject, error) {
	if c := requestCredential(ctx); c.session {
		if err := s.sessions.EndSession(ctx, c.hash); err != nil {
			return nil, err
		}
	}
	answer := EndSession204Response{}
	answer.Headers.SetCookie = new(s.site.cookie("", -time.Second))
	return answer, nil
}
