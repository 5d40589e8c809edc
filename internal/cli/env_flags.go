package cli

import (
	"slices"

	"github.com/alecthomas/kong"
)

// envFlags lists the flags that a command reads from INBOXD_{FLAG}. serve reads all of its flags from the environment,
// and the benchmarks read none, because the variables describe an installation.
var envFlags = []string{
	"database-url", "secret-keys", "secret-keys-file", "providers-dir", "api", "token", "listen", "admin-listen",
	"log-level", "archive", "spool", "completion-timeout", "profile", "database-password-file",
	"database-password-command", "env-file",
}

// RestrictEnvFlags removes the environment variables of all other flags. A variable that happens to be set must have no
// effect: INBOXD_SOURCE must not filter a list, and INBOXD_RESET must not delete data.
func RestrictEnvFlags(k *kong.Kong) error {
	return kong.Visit(k.Model, func(node kong.Visitable, next kong.Next) error {
		if command, ok := node.(*kong.Node); ok && command.Name != "serve" {
			isBenchmark := command.Parent != nil && command.Parent.Name == "bench"
			for _, flag := range command.Flags {
				if isBenchmark || !slices.Contains(envFlags, flag.Name) {
					flag.Envs = nil
					flag.Tag.Envs = nil
				}
			}
		}
		return next(nil)
	})
}
