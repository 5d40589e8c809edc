package program

import (
	"os"
	"runtime/debug"
	"slices"

	"github.com/alecthomas/kong"

	"github.com/inboxd/inboxd/gateway"
)

// envFlags lists the flags that any command reads from INBOXD_{FLAG}. Only serve reads all of its flags from
// the environment.
var envFlags = []string{
	"database-url", "secret-keys", "secret-keys-file", "providers-dir", "api", "token", "listen", "admin-listen",
	"log-level", "archive", "spool", "completion-timeout", "profile", "database-password-file",
	"database-password-command", "env-file",
}

// restrictEnvFlags removes the environment variables of all other flags. A variable that happens to be set must have no
// effect: INBOXD_SOURCE must not filter a list, and INBOXD_RESET must not delete data.
func restrictEnvFlags(k *kong.Kong) error {
	return kong.Visit(k.Model, func(node kong.Visitable, next kong.Next) error {
		if command, ok := node.(*kong.Node); ok && command.Name != "serve" {
			for _, flag := range command.Flags {
				if !slices.Contains(envFlags, flag.Name) {
					flag.Envs, flag.Tag.Envs = nil, nil
				}
			}
		}
		return next(nil)
	})
}

// defaultConfig returns a gateway configuration with the default settings from the struct tags.
func defaultConfig(databaseURL string) gateway.Config {
	cfg := gateway.Config{DatabaseURL: databaseURL, Version: buildVersion(), TraceFromEnvironment: true}
	parser, err := kong.New(&cfg.Settings)
	if err == nil {
		_, err = parser.Parse(nil)
	}
	if err != nil {
		panic(err) // the tags are wrong
	}
	return cfg
}

// tuneGC lets the heap grow to five times its live size (about 20 MB) before a collection. With Go's default,
// collections took a sixth of the gateway's CPU time at full load. GOGC takes precedence if it is set.
func tuneGC() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(400)
	}
}
