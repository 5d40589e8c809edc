package api

import (
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/openid"
)

// People configures sign-in with an OpenID provider.
type People struct {
	Provider *openid.Provider
	Issuer   string
	Grants   []Grant
}

// Grant gives a role and a scope to the members of a group.
type Grant struct {
	Group string
	Role  inbox.Role
	Scope inbox.Scope
}

// SignInPath starts a sign-in. The provider redirects the browser back to CallbackPath.
const (
	SignInPath   = "/sign-in"
	CallbackPath = SignInPath + "/callback"
)

// grant sets a user's role and scope from the first grant that matches one of the user's groups. It runs on every
// request, so removing a group from the settings takes effect immediately.
func (p *People) grant(t *inbox.OperatorToken) error {
	if p != nil && strings.HasPrefix(t.Subject, p.Issuer+" ") {
		for _, g := range p.Grants {
			if slices.Contains(t.Groups, g.Group) {
				t.Role = g.Role
				t.Scope = g.Scope
				return nil
			}
		}
	}
	return inbox.ErrNotFound
}

// host returns the provider's host for display, or "" if no provider is configured.
func (p *People) host() string {
	if p == nil {
		return ""
	}
	u, err := url.Parse(p.Issuer)
	if err != nil {
		return p.Issuer
	}
	return u.Host
}

// Reasons why a sign-in failed. The console has a fixed message for each reason, so it never displays text from the
// URL, which an attacker could choose.
const (
	refusedState    = "state"    // this browser started no sign-in, or the sign-in expired
	refusedProvider = "provider" // the provider refused, is unreachable, or sent an invalid response
	refusedGroups   = "groups"   // none of the user's groups has a role
	refusedGuesses  = "tries"
	refusedDatabase = "database"
)

// This cookie stores the state of a sign-in while the browser is at the provider. It uses SameSite=Lax, because the
// browser must send it when the provider redirects back.
const (
	signInCookie  = "inboxd_sign_in"
	signInTimeout = 10 * time.Minute
)

func (s *server) setSignInCookie(w http.ResponseWriter, value string, life time.Duration) {
	http.SetCookie(w, &http.Cookie{
		Name: signInCookie, Value: value, Path: s.site.prefix + SignInPath, MaxAge: int(life.Seconds()),
		HttpOnly: true, Secure: s.cfg.Secure, SameSite: http.SameSiteLaxMode,
	})
}

func (s *server) beginSignIn(w http.ResponseWriter, r *http.Request) {
	address, state, err := s.cfg.People.Provider.Begin(r.Context())
	if err != nil {
		s.refuseSignIn(w, r, refusedProvider, err)
		return
	}
	s.setSignInCookie(w, state, signInTimeout)
	http.Redirect(w, r, address, http.StatusSeeOther)
}

func (s *server) finishSignIn(w http.ResponseWriter, r *http.Request) {
	state := ""
	if c, err := r.Cookie(signInCookie); err == nil {
		state = c.Value
	}
	s.setSignInCookie(w, "", -time.Second)
	_, end := s.cfg.Guesses.begin(clientAddress(r), sha256.Sum256([]byte(state)))
	if end == nil {
		s.refuseSignIn(w, r, refusedGuesses, errors.New("too many failed sign-ins from this address"))
		return
	}
	person, err := s.cfg.People.Provider.Finish(r.Context(), state, r.URL.Query())
	end(false, err != nil)
	if err != nil {
		reason := refusedProvider
		if errors.Is(err, openid.ErrState) {
			reason = refusedState
		}
		s.refuseSignIn(w, r, reason, err)
		return
	}
	if person.UserinfoErr != nil {
		s.cfg.Logger.Warn().Err(person.UserinfoErr).Msg("userinfo failed, so only the claims of the ID token are used")
	}
	token := &inbox.OperatorToken{Name: inbox.ValidText(person.Name), Subject: s.cfg.People.Issuer + " " + person.Subject}
	for _, g := range s.cfg.People.Grants {
		if person.In(g.Group) {
			token.Groups = append(token.Groups, g.Group)
		}
	}
	if err := s.cfg.People.grant(token); err != nil {
		err := fmt.Errorf("--oidc-roles has no role for %.100q: %s", token.Name, person.Summary)
		s.refuseSignIn(w, r, refusedGroups, err)
		return
	}
	value := rand.Text()
	session := inbox.Session{Hash: sha256.Sum256([]byte(value)), Life: sessionLife}
	if err := s.sessions.SignInPerson(r.Context(), token, session); err != nil {
		s.refuseSignIn(w, r, refusedDatabase, err)
		return
	}
	s.cfg.Guesses.markValid(session.Hash)
	s.cfg.Logger.Info().Str("token", token.Name).Str("role", string(token.Role)).Msg("a person signed in")
	w.Header().Add("Set-Cookie", s.site.cookie(value, sessionLife))
	http.Redirect(w, r, s.site.prefix+consolePath, http.StatusSeeOther)
}

const consolePath = "/console/"

// refuseSignIn logs the error and redirects to the console, which displays its own message for the reason.
func (s *server) refuseSignIn(w http.ResponseWriter, r *http.Request, reason string, err error) {
	if r.Context().Err() == nil {
		s.cfg.Logger.Warn().Str("reason", reason).Str("error", fmt.Sprintf("%.1000s", err)).Msg("a person isn't signed in")
	}
	http.Redirect(w, r, s.site.prefix+consolePath+"#refused="+reason, http.StatusSeeOther)
}
