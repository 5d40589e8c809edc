package program

import (
	"fmt"
	"os"

	"github.com/alecthomas/kong"

	"github.com/inboxd/inboxd/internal/lib/envfile"
	"github.com/inboxd/inboxd/providers/saved"
)

// envFileFlag belongs to the commands that need the server's settings. They don't read it: BeforeReset does.
type envFileFlag struct {
	EnvFile string `nonempty:"" placeholder:"FILE" help:"File with environment variables, as inboxd setup writes it and systemd reads it. Flags and the environment take precedence."`
}

// BeforeReset is called before kong reads the environment. The variables of --env-file go into the process's
// environment, because secret references and the clients of S3, PostgreSQL and OpenTelemetry read them there.
func (*commands) BeforeReset(k *kong.Context, c *commandIO) error {
	defer ignoreEmptyVariables(selected(k))
	given := flagsGiven(selected(k), typedFlags(k))
	path, _ := given("env-file")
	if _, help := given("help"); help || path == "" || selected(k).Name == "setup" {
		return nil
	}
	file, err := readEnvFile(path)
	c.settings = settingsFile{path, file}
	for name, value := range file.Values() {
		if set := os.Getenv(name); set != "" && set != value {
			fmt.Fprintf(c.err, "warning: %s is set in the environment, and takes precedence over %s\n", name, path)
		} else if err := os.Setenv(name, value); err != nil {
			return fmt.Errorf("%s: %s: %w", path, name, err)
		}
	}
	return err
}

func readEnvFile(path string) (envfile.File, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("--env-file: %w", err)
	}
	file, err := envfile.Parse(string(saved.Text(text)))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return file, nil
}
