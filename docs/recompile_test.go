package docs

import (
	"os/exec"
	"strings"
	"testing"
)

// TestLargePackagesAreNotRecompiled: if a package has internal tests, even only export_test.go, Go compiles it again
// for them. It then also compiles each package again through which the external tests import it.
func TestLargePackagesAreNotRecompiled(t *testing.T) {
	t.Parallel()
	list := exec.CommandContext(t.Context(), "go", "list", "-buildvcs=false", "-test", "-deps",
		"-f", "{{if .ForTest}}{{.ImportPath}}{{end}}", "./...")
	list.Dir, list.Stderr = "..", t.Output()
	out, err := list.Output()
	if err != nil || len(out) == 0 {
		t.Fatalf("go list = %q, %v, want packages", out, err)
	}
	for line := range strings.Lines(strings.ReplaceAll(string(out), "github.com/inboxd/inboxd/", "")) {
		compiled, tested, _ := strings.Cut(strings.TrimSuffix(line, ".test]\n"), " [")
		switch compiled {
		case tested:
		case "api", "client", "internal/gateway", "internal/part/postgres", "providers":
			t.Errorf("Go compiles %s again for the tests of %s; put all of them in its _test package", compiled, tested)
		}
	}
}
