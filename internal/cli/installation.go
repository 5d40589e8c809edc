package cli

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/alecthomas/kong"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/dsn"
	"github.com/inboxd/inboxd/internal/lib/saved"
	"github.com/inboxd/inboxd/internal/part/postgres"
)

// databaseVariable sets --database-url.
const databaseVariable = "INBOXD_DATABASE_URL"

// ChooseInstallation decides which installation a command acts on, and completes its flags from a stored login. A typed
// flag beats a variable. Two flags, or two variables, that name different installations are an error.
func (c *IO) ChooseInstallation(ctx context.Context, k *kong.Context) error {
	node := Selected(k)
	typed := typedFlags(k)
	flags := apiFlagsOf(node)
	if flags != nil {
		flags.Typed = typed
	}

	if err := c.chooseDatabase(node, typed); err != nil || flags == nil {
		return err
	}
	if err := c.useStoredLogin(node, flags); err != nil {
		return err
	}
	return checkDatabaseOfAPI(ctx, node, flags)
}

// onlyDiagnoses reports whether a command uses its database in addition to the API, and not instead of it.
func onlyDiagnoses(node *kong.Node) bool { return node.Name == "doctor" }

// startsInstallation reports whether a command runs an instance. A profile means nothing to it.
func startsInstallation(node *kong.Node) bool {
	return slices.Contains([]string{"inboxd serve", "inboxd dev"}, CommandLineOf(node))
}

// chooseDatabase drops or refuses a database that the command would use instead of the installation that is named.
func (c *IO) chooseDatabase(node *kong.Node, typed map[string]string) error {
	flag := FindFlag(node, "--database-url")
	_, typedDatabase := typed["database-url"]
	_, typedProfile := typed["profile"]
	_, typedFile := typed["env-file"]
	switch {
	case typedProfile && typedDatabase && !onlyDiagnoses(node):
		return errors.New("--profile and --database-url each name an installation. Give only one of them")
	case typedProfile && !typedDatabase && flag != nil:
		flag.Target.SetString("")
		return nil
	case typedDatabase:
		return nil
	}

	// The errors don't quote a database's URL, because it can contain a password.
	inFile := saved.URL(c.Settings.Lines.Values()[databaseVariable])
	if inFile != "" && !isSameDatabase(inFile, saved.URL(os.Getenv(databaseVariable))) {
		return fmt.Errorf("%s names one database in the environment, and another in %s. Unset the variable",
			databaseVariable, c.Settings.Path)
	}

	name := os.Getenv("INBOXD_PROFILE")
	_, hasDatabase := FlagsGiven(node, typed)("database-url")
	isChosen := NamesAPI(typed) || (typedFile && inFile != "")
	if name != "" && hasDatabase && !isChosen && !startsInstallation(node) {
		return fmt.Errorf("INBOXD_PROFILE names the profile %q, but %s names a database, which can belong to another "+
			"installation. Unset one of them, or choose with a flag", name, databaseVariable)
	}
	return nil
}

// isSameDatabase reports whether two URLs have the same host, port, database and search path, however they are written.
func isSameDatabase(a, b string) bool {
	identify := func(url string) string {
		config, err := dsn.ParsePostgreSQL(url)
		if err != nil {
			return url
		}
		c := config.ConnConfig
		return fmt.Sprintf("%q %d %q %q %q", c.Host, c.Port, cmp.Or(c.Database, c.User), c.RuntimeParams["search_path"],
			c.RuntimeParams["options"])
	}
	return identify(a) == identify(b)
}

// comparisonTimeout limits checkDatabaseOfAPI.
const comparisonTimeout = 10 * time.Second

// checkDatabaseOfAPI refuses variables that give a command the API of one installation and the database of another. The
// proof is a token that the API accepts and the database doesn't know. Without that proof the command goes on, because
// the database is the way in when the API is down or the token has expired.
func checkDatabaseOfAPI(ctx context.Context, node *kong.Node, flags *APIFlags) error {
	variables := FlagsGiven(node, nil)
	api, hasAPI := variables("api")
	token, hasToken := variables("token")
	database, hasDatabase := variables("database-url")
	_, typedDatabase := flags.Typed["database-url"]
	_, typedFile := flags.Typed["env-file"]
	isChosen := typedDatabase || typedFile || NamesAPI(flags.Typed)
	if !hasAPI || !hasToken || !hasDatabase || isChosen || onlyDiagnoses(node) {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, comparisonTimeout)
	defer cancel()
	if !databaseLacksToken(ctx, database, token) || !apiAcceptsToken(ctx, api, token) {
		return nil
	}
	return fmt.Errorf("INBOXD_API and %s name different installations: %s accepts INBOXD_TOKEN, but the database "+
		"doesn't know that token. Unset one of them, or choose with --api or --database-url", databaseVariable, api)
}

func databaseLacksToken(ctx context.Context, url, token string) bool {
	db, err := postgres.Open(ctx, url, 1)
	if err != nil {
		return false
	}
	defer db.Close()
	_, err = db.TokenByHash(ctx, sha256.Sum256([]byte(token)))
	return errors.Is(err, inbox.ErrNotFound)
}

func apiAcceptsToken(ctx context.Context, url, token string) bool {
	api, err := (&RemoteFlags{API: url, Token: token}).Connect()
	if err == nil {
		_, err = client.Read[client.Identity](api.GetSession(ctx))
	}
	return err == nil
}
