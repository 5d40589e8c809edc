//go:build system

package manual_test

import (
	"context"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/lib/devpg"
)

// fails runs a command that must fail with an error that contains the text.
func fails(t *testing.T, want string, args ...string) {
	t.Helper()
	if status, _, stderr := rig.Run(t, args...); status == 0 || !strings.Contains(stderr, want) {
		t.Errorf("inboxd %s ended with %d and %q, want a failure with %q", args[0], status, stderr, want)
	}
}

// TestServeBindsBeforeItMigrates types the README's second block while its first still runs.
func TestServeBindsBeforeItMigrates(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	w.Exec(t, `DROP SCHEMA public CASCADE; CREATE SCHEMA public`)
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	for _, flag := range []string{"--listen", "--admin-listen"} {
		fails(t, "such as inboxd dev, or change "+flag, "serve", "--migrate", "--database-url", w.URL,
			"--listen=127.0.0.1:0", "--admin-listen=127.0.0.1:0", flag, taken.Addr().String())
	}
	if n := w.Count(t, `SELECT count(*) FROM pg_tables WHERE schemaname = 'public'`); n != 0 {
		t.Errorf("a server that couldn't start has created %d tables", n)
	}
	for _, command := range []string{"tokens create me", "tokens list", "check", "send shop"} {
		fails(t, "tables are missing", append(strings.Fields(command), "--database-url", w.URL)...)
	}
}

func TestSheetSavedWithAnotherExtension(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	save := func(file, name string) {
		text := strings.ReplaceAll(rig.Acme, "name: acme", "name: "+name)
		if err := os.WriteFile(filepath.Join(dir, file), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	save("acme.yml", "acme")
	fails(t, "rename the file to acme.yaml", "providers", "check", filepath.Join(dir, "acme.yml"))
	fails(t, "rename it to acme.yaml", "providers", "list", "--providers-dir", dir)

	// Beside a valid sheet, the server starts, since the file may be something else.
	save("other.yaml", "other")
	save("notepad.yaml.txt", "notepad")
	var log rig.LockedBuffer
	i := rig.NewWorld(t).Start(t, func(cfg *gateway.Config) {
		cfg.Settings.ProvidersDir = dir
		cfg.Log = cfg.Settings.Logger(&log)
	})
	for _, name := range []string{"acme", "notepad"} {
		want := "rename it to " + name + ".yaml"
		if !strings.Contains(log.String(), want) {
			t.Errorf("the log lacks %q:\n%s", want, log.String())
		}
		create := []string{"sources", "create", name, "--provider", name, "--api", i.Admin, "--token", i.Token}
		fails(t, want, create...)
		fails(t, want, append(create, "--mock", "--providers-dir", dir)...)
	}
}

func TestSendNamesInvalidJSON(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	i.Command(t, 0, "sources", "create", "shop", "--provider", "stripe", "--mock")
	file := filepath.Join(t.TempDir(), "event.json")
	for body, want := range map[string]string{
		"{\n  \"type\": \"paid\",\n  'id': \"evt_1\"\n}": "not valid JSON: line 3",
		"":                 "not valid JSON: line 1",
		`{"type": "paid"}`: "{json:id}",
	} {
		if err := os.WriteFile(file, []byte(body), 0o600); err != nil {
			t.Fatal(err)
		}
		fails(t, want, "send", "shop", "--file", file, "--database-url", w.URL, "--secret-keys", rig.SecretKeys)
	}
}

func TestReferenceThatTheServerLacks(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	cmd := exec.CommandContext(t.Context(), os.Args[0], "sources", "create", "shop", "--provider", "stripe",
		"--secret-ref", "env:ONLY_IN_THE_SHELL", "--api", i.Admin, "--token", i.Token)
	cmd.Env = append(os.Environ(), rig.AsInboxd+"=1", "ONLY_IN_THE_SHELL=whsec_Zm9vYmFyYmF6cXV4MTIzNDU2Nzg5")
	if out, _ := cmd.CombinedOutput(); !strings.Contains(string(out), "environment of the inboxd server") {
		t.Errorf("sources create doesn't say where the variable is missing: %s", out)
	}
	// With a database URL, send resolves the reference itself.
	i.Call(t, http.MethodPost, "/sources", map[string]any{"name": "bank", "provider": "stripe", "mock": true}, nil)
	w.Exec(t, `UPDATE source SET secrets = '{env:ONLY_IN_THE_SERVER}' WHERE name = 'bank'`)
	fails(t, "not set in this shell", "send", "bank", "--database-url", w.URL, "--secret-keys", rig.SecretKeys)
}

// TestClosedOutputStopsPostgreSQL: `inboxd bench … | head -1` and `inboxd dev | head -1` leave no server running.
func TestClosedOutputStopsPostgreSQL(t *testing.T) {
	t.Parallel()
	for name, line := range map[string]string{
		"bench": `inboxd bench deliver --messages=10 --rounds=1 | true`,
		"dev":   `inboxd dev --listen=127.0.0.1:0 --admin-listen=127.0.0.1:0 | sed '/PostgreSQL is ready/q'`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := rig.DevDir(t)
			shell := exec.CommandContext(t.Context(), "sh", "-c", line)
			shell.Dir, shell.Env = dir, rig.InboxdInPath(t, "TMPDIR="+dir, "INBOXD_DATABASE_URL=")
			if out, err := shell.CombinedOutput(); err != nil || strings.Contains(string(out), "inboxd:") {
				t.Errorf("%s: %v\n%s", line, err, out)
			}
			_ = filepath.WalkDir(dir, func(path string, _ os.DirEntry, _ error) error {
				if filepath.Base(path) == "postmaster.pid" {
					t.Errorf("%s has left PostgreSQL running: %s", line, path)
				}
				return nil
			})
			clusters, _ := filepath.Glob(filepath.Join(dir, "*", "postgres"))
			for _, cluster := range clusters {
				if err := devpg.Remove(context.WithoutCancel(t.Context()), cluster); err != nil {
					t.Error(err)
				}
			}
		})
	}
}
