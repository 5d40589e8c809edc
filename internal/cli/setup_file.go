package cli

import (
	"os"
	"path/filepath"

	"github.com/inboxd/inboxd/internal/lib/profile"
	"github.com/inboxd/inboxd/internal/lib/shell"
)

// PackageFile is the settings file of deploy/systemd/inboxd.service.
const PackageFile = "/etc/inboxd/env"

// DefaultSetupFile returns the file that inboxd setup writes without --env-file.
func DefaultSetupFile() (string, error) {
	if _, err := os.Stat(PackageFile); err == nil {
		return PackageFile, nil
	}
	home, err := os.UserHomeDir()
	if err != nil {
		return "", err
	}
	return filepath.Join(home, ".local/state/inboxd/env"), nil
}

// SetupFile returns the settings file that inboxd setup has written on this machine, or "". It is only for advice: a
// command never reads its settings from a file that the user hasn't named.
func (c *IO) SetupFile() string {
	store := profile.UserStore()
	p, _ := store.Load(store.Default())
	if c.Login != nil {
		p = c.Login.Profile
	}
	usual, _ := DefaultSetupFile()
	for _, path := range []string{p.EnvFile, usual} {
		if _, err := os.Stat(path); err == nil {
			return path
		}
	}
	return ""
}

// SetupFileHint returns a sentence for a command that lacks a setting because it has no --env-file, or "".
func (c *IO) SetupFileHint() string {
	path := c.SetupFile()
	if path == "" || c.Settings.Path != "" {
		return ""
	}
	return "To use the database and the key of inboxd setup, add " + shell.Flag("--env-file", path)
}
