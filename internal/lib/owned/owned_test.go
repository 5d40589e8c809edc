package owned_test

import (
	"errors"
	"io/fs"
	"strings"
	"syscall"
	"testing"

	"github.com/inboxd/inboxd/internal/lib/owned"
)

// The tests of package blob cover owners and links.

func TestExplain(t *testing.T) {
	t.Parallel()
	for cause, want := range map[error]string{
		syscall.EROFS: "ReadWritePaths=/srv/spool", syscall.EACCES: "ProtectHome", syscall.ENOSPC: "/srv/spool",
	} {
		err := owned.Explain("/srv/spool", &fs.PathError{Op: "mkdir", Path: "spool", Err: cause})
		if !errors.Is(err, cause) || !strings.Contains(err.Error(), want) {
			t.Errorf("Explain = %v, want %q in it", err, want)
		}
	}
}
