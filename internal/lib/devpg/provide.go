package devpg

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// TestURLVariable names a server that tests use instead of a private one.
const TestURLVariable = "TEST_DATABASE_URL"

// Provide makes sure that Start finds PostgreSQL, in this process and its children. If the machine has none, Provide
// downloads it into the user's cache, and adds it to PATH. It is for tests, whose processes may all call it at once.
// If TestURLVariable is set, it downloads nothing, and returns ErrNotFound.
func Provide(ctx context.Context) error {
	_, notFound := Find(ctx)
	if !errors.Is(notFound, ErrNotFound) || os.Getenv(TestURLVariable) != "" {
		return notFound
	}
	cache, err := os.UserCacheDir()
	if os.Geteuid() == 0 { // root's server runs as a user who can't enter root's cache
		cache, err = rootData, nil
	}
	if err != nil {
		return fmt.Errorf("choose a folder for PostgreSQL: %w", err)
	}
	b, err := download(ctx, filepath.Join(cache, "inboxd-postgresql"), archive{}, func(string) {})
	if err != nil {
		return withRemedies(notFound, err, TestURLVariable)
	}
	return os.Setenv("PATH", os.Getenv("PATH")+string(os.PathListSeparator)+b.Dir)
}
