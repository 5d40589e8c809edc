package cli

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/alecthomas/kong"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/lib/profile"
	"github.com/inboxd/inboxd/internal/lib/saved"
)

// StoredLogin is a URL and a token that come from a profile or from a running `inboxd dev`.
type StoredLogin struct {
	profile.Profile
	DevDir, DevDatabase string // the data folder and the database URL of inboxd dev; "" for a profile

	stderr    io.Writer
	announced sync.Once
}

func (l *StoredLogin) String() string {
	if l.DevDir != "" {
		return "inboxd dev at " + l.URL
	}
	return fmt.Sprintf("profile %s (%s)", l.Name, l.URL)
}

// announce shows which login the command uses. It prints only once, and does nothing if l is nil.
func (l *StoredLogin) announce() {
	if l == nil || l.stderr == nil {
		return
	}
	line := "Using " + l.String()
	if l.DevDir == "" {
		line += ", your stored login"
	}
	l.announced.Do(func() { fmt.Fprintln(l.stderr, line) })
}

// announcingClient announces a stored login before the first request that can change something.
type announcingClient struct {
	next  client.HttpRequestDoer
	login *StoredLogin
}

func (a announcingClient) Do(request *http.Request) (*http.Response, error) {
	if request.Method != http.MethodGet {
		a.login.announce()
	}
	return a.next.Do(request)
}

// Hint returns a line that explains the login's part in a command's error, or "".
func (l *StoredLogin) Hint(err error) string {
	request, unreachable := errors.AsType[*url.Error](err)
	switch {
	case l == nil:
	case unreachable && strings.HasPrefix(request.URL, l.URL):
		return fmt.Sprintf("\nThe URL comes from %s.", l)
	case !HasStatus(err, http.StatusUnauthorized):
	case l.Token == "":
		return fmt.Sprintf("\n--token or INBOXD_TOKEN overrides the token of %s.", l)
	case l.DevDir == "":
		return fmt.Sprintf("\nTo store a new token: inboxd login %s --profile %s", l.URL, l.Name)
	}
	return ""
}

// HasStatus reports whether err is a response of the API with one of the statuses.
func HasStatus(err error, statuses ...int) bool {
	refusal, ok := errors.AsType[*client.Error](err)
	return ok && slices.Contains(statuses, refusal.Status)
}

// NamesAPI reports whether one of the typed flags says which API to use.
func NamesAPI(typed map[string]string) bool {
	return slices.ContainsFunc([]string{"api", "token", "profile"}, func(flag string) bool {
		_, ok := typed[flag]
		return ok
	})
}

// FindLogin returns the stored login that completes a command's flags, or nil. Its Token is "" if a flag or a variable
// gives the token. A stored token is returned only for its own URL, so it is never sent to another server.
func FindLogin(node *kong.Node, typed map[string]string) (*StoredLogin, error) {
	given := FlagsGiven(node, typed)
	_, typedProfile := typed["profile"]
	_, typedAPI := typed["api"]
	if typedProfile { // the variables can belong to another installation
		given = func(flag string) (string, bool) { value, ok := typed[flag]; return value, ok }
	} else if err := checkURLVariables(); err != nil && !typedAPI {
		return nil, err
	}

	api, hasAPI := given("api")
	token, hasToken := given("token")
	name, named := given("profile")
	fits := func(url string) bool { return !hasAPI || profile.SameURL(api, url) }
	var (
		login *StoredLogin
		err   error
	)
	switch {
	case typedProfile, named && !typedAPI:
		login, err = namedLogin(name, fits, typedProfile)
	case !hasAPI || !hasToken:
		login, err = preferredLogin(name, fits, hasAPI)
	}
	if login == nil || !hasToken {
		return login, err
	}

	// Without a URL, nothing says which installation INBOXD_TOKEN is for.
	if _, typedToken := typed["token"]; named && !hasAPI && !typedToken && token != login.Token {
		return nil, fmt.Errorf("INBOXD_PROFILE names %s, but INBOXD_TOKEN has another token, which can belong to "+
			"another installation. Unset one of them, or choose with --profile or --token", login)
	}
	login.Token = ""
	return login, nil
}

// checkURLVariables refuses different values in the two variables of --api.
func checkURLVariables() error {
	api := saved.URL(os.Getenv("INBOXD_API"))
	alias := saved.URL(os.Getenv("INBOXD_URL"))
	if api != "" && alias != "" && !profile.SameURL(api, alias) {
		return errors.New("INBOXD_API and INBOXD_URL give different URLs. Unset one of them, or choose with --api")
	}
	return nil
}

// namedLogin returns a profile that must exist, and whose URL must fit. typed says that flags gave both, and not
// variables.
func namedLogin(name string, fits func(url string) bool, typed bool) (*StoredLogin, error) {
	store := profile.UserStore()
	p, err := store.Load(name)
	login := &StoredLogin{Profile: p}
	switch {
	case err != nil:
		return nil, WithProfileHint(err, store, name)
	case fits(p.URL):
		return login, nil
	case typed:
		return nil, fmt.Errorf("--profile names %s, but --api gives another URL. Give only one of them", login)
	}
	return nil, fmt.Errorf("INBOXD_PROFILE names %s, but INBOXD_API or INBOXD_URL gives another URL. "+
		"Unset one of them, or choose with --profile or --api", login)
}

// preferredLogin returns the first login whose URL fits, or nil. It tries the profile with the name, a running
// inboxd dev, and the default profile. If a URL is given, it then tries the only profile with that URL.
func preferredLogin(name string, fits func(url string) bool, hasURL bool) (*StoredLogin, error) {
	store := profile.UserStore()
	if name != "" {
		p, err := store.Load(name)
		if err != nil {
			return nil, WithProfileHint(err, store, name)
		}
		if fits(p.URL) {
			return &StoredLogin{Profile: p}, nil
		}
	}
	if dev, ok := profile.FindDev("."); ok && fits(dev.URL) {
		p := profile.Profile{URL: dev.URL, Token: dev.Token}
		return &StoredLogin{Profile: p, DevDir: dev.Dir, DevDatabase: dev.DatabaseURL}, nil
	}
	if name := store.Default(); name != "" {
		p, err := store.Load(name)
		if err != nil && !errors.Is(err, profile.ErrNotFound) {
			return nil, err
		}
		if err == nil && fits(p.URL) {
			return &StoredLogin{Profile: p}, nil
		}
	}
	if found := ProfilesAt(store, fits); hasURL && len(found) == 1 {
		return &StoredLogin{Profile: found[0]}, nil
	}
	return nil, nil
}

// ProfilesAt returns the readable profiles whose URL fits.
func ProfilesAt(store profile.Store, fits func(url string) bool) (found []profile.Profile) {
	for _, name := range store.Names() {
		if p, err := store.Load(name); err == nil && fits(p.URL) {
			found = append(found, p)
		}
	}
	return found
}

// WithProfileHint lists the profiles if err says that the named profile doesn't exist.
func WithProfileHint(err error, store profile.Store, name string) error {
	if !errors.Is(err, profile.ErrNotFound) {
		return err
	}
	if names := store.Names(); len(names) > 0 {
		return fmt.Errorf("there is no profile %q; the profiles are %s", name, strings.Join(names, ", "))
	}
	return fmt.Errorf("there is no profile %q; create it with inboxd login URL --profile NAME", name)
}

// MissingToken is the error of a command that has no token.
func MissingToken() error {
	hint := "To store a token, run inboxd login URL"
	if names := profile.UserStore().Names(); len(names) > 0 {
		hint = "A stored token is sent only to its own URL. Choose one with --profile: " + strings.Join(names, ", ")
	}
	return errors.New("missing --token=TOKEN (or INBOXD_TOKEN in the environment)\n" + hint)
}

// LacksToken reports whether flag is a --token that the command needs, and no stored login seems to supply it.
func LacksToken(node *kong.Node, flag *kong.Flag) bool {
	if !flag.Tag.Has("needed") {
		return false
	}
	login, _ := FindLogin(node, nil)
	return login == nil && len(profile.UserStore().Names()) == 0
}

// apiFlagsOf returns the flags of a command that can use the API, or nil.
func apiFlagsOf(node *kong.Node) *APIFlags {
	if command, ok := reflect.TypeAssert[interface{ connection() *APIFlags }](node.Target.Addr()); ok {
		return command.connection()
	}
	return nil
}

// useStoredLogin completes the URL and the token of a command that uses the API.
func (c *IO) useStoredLogin(node *kong.Node, flags *APIFlags) error {
	if _, hasDatabase := flags.Typed["database-url"]; hasDatabase && node.Name == "send" {
		return nil // it doesn't use the API
	}
	if tokens, ok := reflect.TypeAssert[DatabaseCommand](node.Target.Addr()); ok && tokens.UsesDatabase() {
		return nil
	}

	token := FindFlag(node, "--token")
	login, err := FindLogin(node, flags.Typed)
	_, hasToken := FlagsGiven(node, flags.Typed)("token")
	switch {
	case err != nil:
		return err
	case login != nil:
		login.stderr = c.Err
		c.Login = login
		flags.Login = login
		flags.API = login.URL
		if login.Token != "" {
			token.Target.SetString(login.Token)
		} else {
			login.announce() // the user may expect this token to go to the default URL
		}
	case !hasToken && token.Tag.Has("needed"):
		return MissingToken()
	}
	return nil
}

// devDatabaseCommands are the commands that work on the database of a running inboxd dev. Commands that run a server or
// a benchmark never do.
var devDatabaseCommands = []string{"tokens", "secrets", "archive", "migrate", "check"}

// DevDatabase supplies --database-url and the encryption keys in the folder of a running inboxd dev.
func (c *IO) DevDatabase(k *kong.Context, _ *kong.Path, flag *kong.Flag) (any, error) {
	node := Selected(k)
	command, _, _ := strings.Cut(node.Path(), " ")
	if (flag.Name != "database-url" && flag.Name != "secret-keys-file") || !slices.Contains(devDatabaseCommands, command) {
		return nil, nil
	}
	typed := typedFlags(k)
	given := FlagsGiven(node, typed)
	if _, hasDatabase := given("database-url"); hasDatabase || NamesAPI(typed) || os.Getenv("INBOXD_PROFILE") != "" {
		return nil, nil
	}
	dev, running := profile.FindDev(".")
	if _, hasValue := given(flag.Name); hasValue || !running {
		return nil, nil
	}
	if flag.Name == "secret-keys-file" {
		return dev.KeysFile, nil
	}
	fmt.Fprintf(c.Err, "Using the database of inboxd dev in %s\n", dev.Dir)
	return dev.DatabaseURL, nil
}

// WarnOfLoginVariables warns of the variables that would override the default profile.
func (c *IO) WarnOfLoginVariables() {
	for _, variable := range []string{"INBOXD_API", "INBOXD_URL", "INBOXD_TOKEN"} {
		if os.Getenv(variable) != "" {
			fmt.Fprintf(c.Err, "warning: %s is set, and takes precedence over the default profile\n", variable)
		}
	}
}

// DatabaseCommand is a command that can work on the database instead of the API, and then needs no login.
type DatabaseCommand interface {
	UsesDatabase() bool
}
