package cli

import (
	"fmt"
	"os"

	"github.com/alecthomas/kong"

	"github.com/inboxd/inboxd/internal/lib/envfile"
	"github.com/inboxd/inboxd/internal/lib/saved"
)

// EnvFileFlag belongs to the commands that need the server's settings. They don't read it: LoadEnvFile does.
type EnvFileFlag struct {
	EnvFile string `placeholder:"FILE" help:"File with environment variables, as inboxd setup writes it and systemd reads it. Flags and the environment take precedence."`
}

// LoadEnvFile puts the variables of --env-file into the process's environment, because secret references and the
// clients of S3, PostgreSQL and OpenTelemetry read them there.
func (c *IO) LoadEnvFile(k *kong.Context) error {
	defer ignoreEmptyVariables(Selected(k))
	given := FlagsGiven(Selected(k), typedFlags(k))
	path, _ := given("env-file")
	if _, help := given("help"); help || path == "" || Selected(k).Name == "setup" {
		return nil
	}
	file, err := ReadEnvFile(path)
	c.Settings = SettingsFile{path, file}
	for name, value := range file.Values() {
		switch set := os.Getenv(name); {
		case set == "" || set == value:
			if err := os.Setenv(name, value); err != nil {
				return fmt.Errorf("%s: %s: %w", path, name, err)
			}
		case name != databaseVariable: // chooseDatabase refuses two databases
			fmt.Fprintf(c.Err, "warning: %s is set in the environment, and takes precedence over %s\n", name, path)
		}
	}
	return err
}

// ReadEnvFile reads and parses a file of environment variables.
func ReadEnvFile(path string) (envfile.File, error) {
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
