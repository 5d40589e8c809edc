// Package installed decides what happens to a test whose optional program is missing. The test is skipped, so that
// developers need not install every server and shell. With TEST_REQUIRE_PROGRAMS=1, which .ci/run sets, it fails.
package installed

import (
	"os"
	"os/exec"
	"testing"
)

// Missing ends a test that lacks something optional. why says what it is, or how to get it.
func Missing(t testing.TB, why string) {
	t.Helper()
	if required() {
		t.Fatal(why)
	}
	t.Skip(why)
}

// Program returns the path of a program in PATH, or ends the test as Missing does.
func Program(t testing.TB, name string) string {
	t.Helper()
	path, err := exec.LookPath(name)
	if err != nil {
		Missing(t, name+" isn't installed; see docs/design/testing.md")
	}
	return path
}

// File ends the test as Missing does, unless the file or folder exists.
func File(t testing.TB, path, why string) {
	t.Helper()
	if _, err := os.Stat(path); err != nil {
		Missing(t, why)
	}
}

// LeftOut reports whether a test of several programs should go on without this one.
func LeftOut(name string) bool {
	_, err := exec.LookPath(name)
	return err != nil && !required()
}

func required() bool { return os.Getenv("TEST_REQUIRE_PROGRAMS") != "" }
