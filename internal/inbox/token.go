package inbox

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"
)

// Role determines what a token may do. Each role includes the permissions of the roles before it.
type Role string

// The roles, least privileged first.
const (
	RoleRead    Role = "read"    // see everything except secrets and the audit log
	RoleOperate Role = "operate" // act on deliveries and the quarantine; pause, resume and ping handlers
	RoleAdmin   Role = "admin"   // change sources, handlers and tokens; read the audit log
)

// Roles returns all roles, least privileged first.
func Roles() []Role { return []Role{RoleRead, RoleOperate, RoleAdmin} }

// Includes reports whether r has all the permissions of other. It returns false if either role is unknown.
func (r Role) Includes(other Role) bool {
	mine := slices.Index(Roles(), r)
	needed := slices.Index(Roles(), other)
	return needed >= 0 && mine >= needed
}

// Scope lists the sources and handlers that a token may access, as globs of their names (see path.Match).
type Scope struct {
	Sources  []string
	Handlers []string
}

// Everything returns the scope that includes all sources and handlers.
func Everything() Scope { return Scope{Sources: []string{"*"}, Handlers: []string{"*"}} }

// The errors of NewScope.
var (
	ErrSourcesNotChosen  = errors.New("a token that limits its handlers must also name its sources")
	ErrHandlersNotChosen = errors.New("a token that limits its sources must also name its handlers")
)

// NewScope returns the scope of a new token. A nil list wasn't given. It means all, unless the other list is limited:
// with all sources a team could read other teams' messages and passwords, and with all handlers replay into their apps.
func NewScope(sources, handlers []string) (Scope, error) {
	s := Everything()
	if sources != nil {
		s.Sources = sources
	}
	if handlers != nil {
		s.Handlers = handlers
	}

	switch {
	case sources == nil && !s.AllHandlers():
		return Scope{}, ErrSourcesNotChosen
	case handlers == nil && !s.AllSources():
		return Scope{}, ErrHandlersNotChosen
	}

	if at := slices.IndexFunc(s.Sources, matchesNoName); at >= 0 {
		return Scope{}, &UselessGlobError{List: "sources", Glob: s.Sources[at]}
	}
	if at := slices.IndexFunc(s.Handlers, matchesNoName); at >= 0 {
		return Scope{}, &UselessGlobError{List: "handlers", Glob: s.Handlers[at]}
	}
	return s, nil
}

// UselessGlobError refuses a glob that can't match the name of any source or handler.
type UselessGlobError struct {
	List string // "sources" or "handlers"
	Glob string
}

func (e *UselessGlobError) Error() string {
	return fmt.Sprintf("%q can't match any name, because names have only lowercase letters, digits, - and _, "+
		"and begin with a letter or digit", e.Glob)
}

// globTerm matches one term of a glob: a class, an escaped character, or any other character.
var globTerm = regexp.MustCompile(`(?s)\[(?:\\.|[^\]\\])*\]|\\.|.`)

// matchesNoName reports whether a well-formed glob can't match a valid name. It builds a name that the glob matches.
func matchesNoName(glob string) bool {
	const nameCharacters = "abcdefghijklmnopqrstuvwxyz0123456789-_" // a name can't begin with the last two
	if _, err := path.Match(glob, ""); err != nil || glob == "" {
		return false // Check reports it
	}

	var name []byte
	for i, term := range globTerm.FindAllString(glob, -1) {
		if term == "*" && i > 0 {
			continue
		}
		at := strings.IndexFunc(nameCharacters, func(c rune) bool { return matchesAny([]string{term}, string(c)) })
		if at < 0 {
			return true
		}
		name = append(name, nameCharacters[at])
	}
	isLeadingStarEmpty := glob[0] == '*' && IsName(string(name[1:]))
	return !IsName(string(name)) && !isLeadingStarEmpty
}

// Check returns an error if either list is empty, or contains an empty or malformed glob.
func (s Scope) Check() error {
	for _, globs := range [][]string{s.Sources, s.Handlers} {
		if len(globs) == 0 {
			return errors.New("a token needs at least one glob for sources and one for handlers; use * to match all")
		}
		for _, glob := range globs {
			if _, err := path.Match(glob, ""); err != nil || glob == "" {
				return fmt.Errorf("%q is not a valid glob; use the syntax of Go's path.Match, such as shop-*", glob)
			}
		}
	}
	return nil
}

// AllSources reports whether the scope includes all sources.
func (s Scope) AllSources() bool { return slices.Contains(s.Sources, "*") }

// AllHandlers reports whether the scope includes all handlers.
func (s Scope) AllHandlers() bool { return slices.Contains(s.Handlers, "*") }

// Everything reports whether the scope includes all sources and all handlers.
func (s Scope) Everything() bool { return s.AllSources() && s.AllHandlers() }

// Source reports whether the scope includes the named source.
func (s Scope) Source(name string) bool { return matchesAny(s.Sources, name) }

// Handler reports whether the scope includes the named handler.
func (s Scope) Handler(name string) bool { return matchesAny(s.Handlers, name) }

// OperatorToken is a bearer token for the operators' API. Only its creator knows the token's text. An OperatorToken
// can also represent a person who signed in through an OpenID provider; such a token has no known text.
type OperatorToken struct {
	ID        int64
	Name      string
	Role      Role
	Scope     Scope
	CreatedAt time.Time
	ExpiresAt time.Time // zero if the token doesn't expire
	RevokedAt time.Time // zero unless the token was revoked

	Subject string   // for a person: the OpenID provider, a space, and the provider's id for the person
	Groups  []string // for a person: their groups that have a role
}

// Valid reports whether the token is neither revoked nor expired at now. Requests are authenticated with the
// database's clock instead.
func (t *OperatorToken) Valid(now time.Time) bool {
	return t.RevokedAt.IsZero() && (t.ExpiresAt.IsZero() || now.Before(t.ExpiresAt))
}

// Session is a browser's login with a token. It ends when the token does, or earlier.
type Session struct {
	Hash    [sha256.Size]byte // the hash of the value that the browser stores
	TokenID int64
	Life    time.Duration
	// Once marks the value of a one-time login link. It can be exchanged for a session, but is not a session itself.
	Once bool
}
