//go:build system

package database_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// stoppedInstallation has three messages that wait for their handler, on a server of its own.
func stoppedInstallation(t *testing.T, settings map[string]string) *rig.World {
	t.Helper()
	url := pgtest.Cluster(t, settings).URL("")
	rig.Local(t, 0, "migrate", "up", "--database-url="+url)
	w := rig.WorldAt(t, url)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	rig.RegisterHandler(t, i, "books", "http://127.0.0.1:9", map[string]any{"paused": true})
	rig.PostMany(t, i, 3)
	if err := i.Stop(); err != nil {
		t.Fatal(err)
	}
	return w
}

func wantUntouched(t *testing.T, w *rig.World) {
	t.Helper()
	for table, want := range map[string]int{"inbox_message": 3, "delivery": 3, "source": 1, "handler": 1} {
		if got := w.Count(t, `SELECT count(*) FROM `+table); got != want {
			t.Errorf("the installation has %d rows in %s, want %d", got, table, want)
		}
	}
}

// runBench runs inboxd bench in a process, because a benchmark starts its own program again.
func runBench(t *testing.T, variables []string, args ...string) (output string, err error) {
	t.Helper()
	command := exec.CommandContext(t.Context(), os.Args[0], append([]string{"bench"}, args...)...)
	command.Env = rig.InboxdInPath(t, append(variables, "TMPDIR="+rig.DevDir(t))...)
	out, err := command.CombinedOutput()
	return string(out), err
}

var shortIngest = []string{"ingest", "--messages=50", "--connections=2", "--rounds=1"}

func TestBenchIgnoresTheInstallationsVariables(t *testing.T) {
	t.Parallel()
	w := stoppedInstallation(t, nil)
	spool := filepath.Join(t.TempDir(), "spool")
	variables := []string{"INBOXD_DATABASE_URL=" + w.URL, "INBOXD_SPOOL=file://" + spool}
	if out, err := runBench(t, variables, shortIngest...); err != nil {
		t.Errorf("bench ingest: %v\n%s", err, out)
	}
	wantUntouched(t, w)
	if _, err := os.Stat(spool); err == nil {
		t.Error("the benchmark has used the installation's spool")
	}
}

// TestBenchHidesTheVariablesFromAnotherBuild: an earlier release would read them.
func TestBenchHidesTheVariablesFromAnotherBuild(t *testing.T) {
	t.Parallel()
	other := filepath.Join(t.TempDir(), "other")
	if err := os.WriteFile(other, []byte("#!/bin/sh\necho \"spool=[$INBOXD_SPOOL]\"; exit 1\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	variables := []string{"INBOXD_SPOOL=file://" + t.TempDir()}
	out, _ := runBench(t, variables, "e2e", "--against="+other, "--database-url="+pgtest.Cluster(t, nil).URL(""))
	rig.WantTexts(t, "the other build's output", out, "spool=[]")
}

func TestBenchChangesOnlyItsOwnDatabases(t *testing.T) {
	t.Parallel()
	// With a CSV log, bench idle could count statements, by changing a setting of the whole server.
	w := stoppedInstallation(t, map[string]string{"logging_collector": "on", "log_destination": "csvlog"})
	w.Exec(t, `CREATE DATABASE inboxd_bench_spool`)
	w.Exec(t, `ALTER SYSTEM SET log_statement = 'ddl'`)
	const countDatabases = `SELECT count(*) FROM pg_database`
	databases := w.Count(t, countDatabases)

	for _, args := range [][]string{
		shortIngest,
		{"idle", "--rows=1000", "--settle=0s", "--duration=1s"},
		{"spool", "--messages=50", "--connections=2", "--rounds=1", "--rate=10", "--duration=1s"},
	} {
		if out, err := runBench(t, nil, append(args, "--database-url="+w.URL)...); err != nil {
			t.Errorf("bench %s: %v\n%s", args[0], err, out)
		}
	}
	wantUntouched(t, w)
	if got := w.Count(t, countDatabases); got != databases {
		t.Errorf("the server has %d databases, want %d", got, databases)
	}
	if w.Count(t, `SELECT count(*) FROM pg_file_settings WHERE name = 'log_statement' AND setting = 'ddl'`) != 1 {
		t.Error("the server's log_statement has changed")
	}
}

func TestBenchNeedsOnlyCreateDB(t *testing.T) {
	t.Parallel()
	server := rig.NewPasswordServer(t, nil)
	server.Superuser.Exec(t, `CREATE ROLE tester LOGIN PASSWORD 'a-password'`)
	args := append([]string{}, shortIngest...)
	args = append(args, "--database-url="+server.URL(t, "tester", "a-password", "postgres"))
	if out, err := runBench(t, nil, args...); err == nil || !strings.Contains(out, "CREATEDB") {
		t.Errorf("without the privilege: %v\n%s", err, out)
	}

	server.Superuser.Exec(t, `ALTER ROLE tester CREATEDB`)
	if out, err := runBench(t, nil, args...); err != nil {
		t.Errorf("with the privilege: %v\n%s", err, out)
	}
}

// TestBenchChildrenRefuseOtherDatabases: the hidden processor would finish deliveries without sending them.
func TestBenchChildrenRefuseOtherDatabases(t *testing.T) {
	t.Parallel()
	for _, child := range []string{"gateway", "processor"} {
		url := "postgres:///production?host=" + t.TempDir()
		out := rig.Local(t, rig.ExitUsage, "bench", child, "--database-url="+url)
		rig.WantTexts(t, child, out, "a database that a benchmark has created")
	}
}
