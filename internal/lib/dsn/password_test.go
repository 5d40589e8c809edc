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

func TestPasswordFileEncodings(t *testing.T) {
	t.Parallel()
	for name, content := range map[string]string{
		"UTF-8":                        "p\u00e4ss\n",
		"UTF-8 with a byte order mark": "\ufeffp\u00e4ss\r\n",
		"UTF-16 from PowerShell":       "\xff\xfep\x00\xe4\x00s\x00s\x00\r\x00\n\x00",
	} {
		file := filepath.Join(t.TempDir(), "password")
		if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := dsn.PasswordFile("the file", file)(t.Context()); got != "p\u00e4ss" || err != nil {
			t.Errorf("%s: the password is %q, %v", name, got, err)
		}
	}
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
