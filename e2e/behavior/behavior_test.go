//go:build behavior

// Package behavior runs one script against two versions of inboxd, and compares what programs see of them.
//
//	go test -tags behavior ./e2e/behavior -old 46d30728c97e
package behavior

import (
	"cmp"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

var (
	oldVersion = flag.String("old", "", "the release: a commit, or the absolute path of a build of testdata/embedding")
	newVersion = flag.String("new", "", "the version to check, in the same form; by default the working tree")
	unpacked   = flag.String("unpacked", "", "a folder with disposable copies of commits, each named after its commit")
)

// TestBehavior compares the old version with a new installation, and with one that the old version has set up.
func TestBehavior(t *testing.T) {
	if *oldVersion == "" {
		t.Fatal("name the release with -old")
	}
	allowed, err := os.ReadFile("allowed.txt")
	if err != nil {
		t.Fatal(err)
	}
	exceptions, err := parseExceptions(string(allowed))
	if err != nil {
		t.Fatalf("allowed.txt: %v", err)
	}
	before := build(t, *oldVersion)
	after := build(t, *newVersion)
	seen := map[string]facts{"old": {}, "new": {}, "upgraded": {}}
	ran := t.Run("script", func(t *testing.T) {
		for name, programs := range map[string][2]string{
			"old": {before, before}, "new": {after, after}, "upgraded": {before, after},
		} {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				r := newRun(t, name, seen[name])
				r.program = programs[0]
				setUp(r)
				r.program = programs[1]
				operate(r)

				r.program = programs[0]
				if machine := setUpMachine(r); machine != nil {
					machine.program = programs[1]
					operateMachine(machine)
				}
			})
		}
	})
	if !ran {
		return
	}
	differences := append(compare("new", seen["old"], seen["new"]), compare("upgraded", seen["old"], seen["upgraded"])...)
	t.Logf("%d facts were compared, and %d differ", 2*len(seen["old"]), len(differences))
	if problems := check(differences, exceptions); len(problems) > 0 {
		t.Errorf("restore the behaviour, or give the reason in e2e/behavior/allowed.txt:\n%s", strings.Join(problems, "\n"))
	}
}

// buildFolder has the programs that the tests share.
var buildFolder string

func TestMain(m *testing.M) {
	var err error
	if buildFolder, err = os.MkdirTemp("", "inboxd-behavior-"); err != nil {
		panic(err)
	}
	defer os.RemoveAll(buildFolder)
	m.Run()
}

// build returns the path of testdata/embedding, built with a version of inboxd. It builds each version once.
func build(t *testing.T, version string) string {
	t.Helper()
	if filepath.IsAbs(version) {
		return version
	}
	const source = "e2e/behavior/testdata/embedding"
	do := func(folder, name string, args ...string) {
		t.Helper()
		command := exec.CommandContext(t.Context(), name, args...)
		command.Dir = folder
		if out, err := command.CombinedOutput(); err != nil {
			t.Fatalf("build %s: %v: %v\n%s", cmp.Or(version, "the working tree"), command, err, out)
		}
	}
	tree := "../.."
	program := filepath.Join(buildFolder, cmp.Or(version, "tree"), "inboxd")
	if _, err := os.Stat(program); err == nil {
		return program
	}
	if err := os.MkdirAll(filepath.Dir(program), 0o700); err != nil {
		t.Fatal(err)
	}
	if version != "" {
		// Go's cache knows a package by its folder, so a new copy is compiled again.
		tree = filepath.Join(*unpacked, version)
		if _, err := os.Stat(tree); *unpacked == "" || err != nil {
			tree = t.TempDir()
			do("../..", "git", "archive", "--output", program+".tar", version)
			do(tree, "tar", "--extract", "--file", program+".tar")
		}
		if err := os.RemoveAll(filepath.Join(tree, source)); err != nil {
			t.Fatal(err)
		}
		if err := os.CopyFS(filepath.Join(tree, source), os.DirFS("testdata/embedding")); err != nil {
			t.Fatal(err)
		}
	}
	// With the flags of the other tests, Go's cache already has the dependencies.
	do(tree, "go", "build", "-buildvcs=false", "-o", program, "./"+source)
	return program
}
