package api

import (
	"context"
	"crypto/sha256"
	"errors"
	"math"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/audience"
)

// authenticator identifies the caller of a request by its bearer token or session cookie.
type authenticator struct {
	tokens   TokenFinder
	sessions SessionStore // if nil, only bearer tokens are accepted
	guesses  *GuessLimit
	log      zerolog.Logger
	people   *People // nil if OpenID sign-in isn't configured
	site     site
	sites    http.CrossOriginProtection
}

// credential is the bearer token or session cookie of a request.
type credential struct {
	hash    [sha256.Size]byte
	session bool // true for a session cookie
	find    func(context.Context, [sha256.Size]byte) (*inbox.OperatorToken, error)
}

type credentialKey struct{}

// requestCredential returns the credential that authenticated the request.
func requestCredential(ctx context.Context) credential {
	c, _ := ctx.Value(credentialKey{}).(credential)
	return c
}

// token looks up the credential's token. It doesn't cache the result, because a token can be revoked at any time.
func (c credential) token(ctx context.Context) (*inbox.OperatorToken, error) {
	if c.find == nil {
		return nil, inbox.ErrNotFound
	}
	return c.find(ctx, c.hash)
}

// credential reads the credential from a request. A bearer token takes precedence over a cookie.
func (g *authenticator) credential(r *http.Request) (credential, error) {
	scheme, text, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	text = strings.TrimSpace(text)
	if strings.EqualFold(scheme, "Bearer") && text != "" {
		c := credential{hash: sha256.Sum256([]byte(text)), find: g.tokens.TokenByHash}
		if g.sessions != nil && r.Method == http.MethodPost && r.URL.Path == prefix+"/session" {
			c.find = g.tokenOrLink
		}
		return c, nil
	}
	cookie, err := r.Cookie(sessionCookie)
	if err != nil || g.sessions == nil {
		return credential{}, g.unauthorized("Send a token: Authorization: Bearer inboxd_…")
	}
	return credential{hash: sha256.Sum256([]byte(cookie.Value)), session: true, find: g.bySession}, nil
}

// bySession returns the token of a session. A user who signed in with OpenID gets the role that the current settings
// grant.
func (g *authenticator) bySession(ctx context.Context, hash [sha256.Size]byte) (*inbox.OperatorToken, error) {
	token, err := g.sessions.TokenBySession(ctx, hash)
	if err == nil && token.Subject != "" {
		err = g.people.grant(token)
	}
	return token, err
}

// tokenOrLink looks up a token, or else a single-use sign-in link.
func (g *authenticator) tokenOrLink(ctx context.Context, hash [sha256.Size]byte) (*inbox.OperatorToken, error) {
	token, err := g.tokens.TokenByHash(ctx, hash)
	if errors.Is(err, inbox.ErrNotFound) {
		return g.sessions.UseLink(ctx, hash)
	}
	return token, err
}

// unauthorized returns a 401 problem that names the OpenID provider, if one is configured.
func (g *authenticator) unauthorized(detail string) error {
	return &apiError{kind: ProblemUnauthorized, detail: detail, signIn: g.people.host()}
}

// protect is middleware that refuses requests without a valid token.
func (g *authenticator) protect(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		cred, err := g.credential(r)
		if err != nil {
			w.Header().Set("WWW-Authenticate", `Bearer realm="inboxd"`)
			writeError(w, r, g.log, err)
			return
		}
		// Prevent cross-site request forgery: a browser can attach the cookie to another site's request.
		if cred.session && g.sites.Check(r) != nil {
			writeError(w, r, g.log, forbidden("Cross-site requests can't use the session cookie."))
			return
		}
		wait, end := g.guesses.begin(clientAddress(r), cred.hash)
		if end == nil {
			w.Header().Set("Retry-After", strconv.Itoa(int(math.Ceil(wait.Seconds()))))
			writeError(w, r, g.log, &apiError{
				kind:   ProblemTooManyTries,
				detail: "Too many unknown tokens came from this address. Wait for the time in the Retry-After header.",
			})
			return
		}
		token, err := cred.token(r.Context())
		unknown := errors.Is(err, inbox.ErrNotFound)
		end(err == nil, unknown)
		if unknown {
			w.Header().Set("WWW-Authenticate", `Bearer realm="inboxd", error="invalid_token"`)
			err = g.unauthorized("The token is unknown, revoked or expired.")
			if cred.session {
				// Delete the cookie. Otherwise an open page would keep sending it and use up the guess limit.
				w.Header().Set("Set-Cookie", g.site.cookie("", -time.Second))
				err = g.unauthorized("The session has ended. Sign in again.")
			}
		}
		if err != nil {
			writeError(w, r, g.log, err)
			return
		}
		ctx := context.WithValue(r.Context(), tokenKey{}, token)
		if cred.session {
			ctx = audience.WithConsole(ctx)
		}
		next.ServeHTTP(w, r.WithContext(context.WithValue(ctx, credentialKey{}, cred)))
	})
}
