package dsn_test

import (
	"context"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/inboxd/inboxd/internal/lib/dsn"
	"github.com/inboxd/inboxd/internal/lib/shell"
)

// TestRefresh: a connection gets the passfile's current password, and the first one if the file is gone.
func TestRefresh(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "passfile")
	write := func(password string) error { return os.WriteFile(file, []byte("*:*:*:app:"+password), 0o600) }
	if err := write("first"); err != nil {
		t.Fatal(err)
	}
	pool, err := dsn.ParsePostgreSQL("postgres://app@db/app?passfile=" + file)
	if err != nil {
		t.Fatal(err)
	}
	want := func(password string, changing error) {
		t.Helper()
		cfg := pool.ConnConfig.Copy()
		if err := dsn.Refresh(t.Context(), cfg, nil); changing != nil || err != nil || cfg.Password != password {
			t.Errorf("the password is %q, want %q: %v, %v", cfg.Password, password, changing, err)
		}
	}
	want("second", write("second"))
	want("first", os.Remove(file))
}

// TestPasswordCommandRunsAlone: concurrent connections don't start concurrent commands, and a caller that has given
// up leaves no error behind.
func TestPasswordCommandRunsAlone(t *testing.T) {
	t.Parallel()
	lock := shell.Quote(filepath.Join(t.TempDir(), "running"))
	password := dsn.PasswordCommand("the command", "mkdir "+lock+" && rmdir "+lock+" && echo token")
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	var callers sync.WaitGroup
	for range 20 {
		callers.Go(func() {
			_, _ = password(canceled)
			if got, err := password(t.Context()); got != "token" || err != nil {
				t.Errorf("the password is %q, %v", got, err)
			}
		})
	}
	callers.Wait()
}
