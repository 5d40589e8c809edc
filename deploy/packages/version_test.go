package packages

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// repositoryFile reads a file by its path from the repository's root.
func repositoryFile(t *testing.T, path string) string {
	t.Helper()
	content, err := os.ReadFile(filepath.Join("../..", path))
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

func TestChangelogNumbersEachRelease(t *testing.T) {
	t.Parallel()
	changelog := repositoryFile(t, "CHANGELOG.md")
	form := regexp.MustCompile(`^## (\d+)\.(\d+)\.(\d+) \((unreleased|[0-9a-f]{12}), schema \d+\)$`)
	var later []int
	for i, heading := range regexp.MustCompile(`(?m)^## .*`).FindAllString(changelog, -1) {
		match := form.FindStringSubmatch(heading)
		if match == nil || (match[4] == "unreleased") != (i == 0) {
			t.Fatalf("%q must read \"## 1.2.3 (COMMIT, schema 4)\", with \"unreleased\" in the first heading", heading)
		}
		version := make([]int, 3)
		for part := range version {
			version[part], _ = strconv.Atoi(match[1+part]) // the pattern allows only digits
		}
		if later != nil && slices.Compare(version, later) >= 0 {
			t.Errorf("%q has no lower version than the heading above it", heading)
		}
		later = version
	}
	// CI compares each build with the released commits.
	for _, commit := range regexp.MustCompile(`\b[0-9a-f]{40}\b`).FindAllString(repositoryFile(t, ".ci/run"), -1) {
		if !strings.Contains(changelog, " ("+commit[:12]+", schema ") {
			t.Errorf("the released commit %s has no heading", commit[:12])
		}
	}
}

// versionInCommand matches inboxd's version in file names, image tags and arguments, but not in sentences.
var versionInCommand = regexp.MustCompile(
	`(?:inboxd[_:-]|image:|image\.tag=|VERSION=|tools/release(?:-all)? |-version )v?(\d+\.\d+\.\d+)`)

func TestDocumentsBuildTheChangelogsVersion(t *testing.T) {
	t.Parallel()
	out, err := exec.CommandContext(t.Context(), "../../tools/version").Output()
	if err != nil {
		t.Fatal(err)
	}
	want := strings.TrimSpace(string(out))
	if !strings.Contains(repositoryFile(t, "CHANGELOG.md"), "\n## "+want+" (unreleased, ") {
		t.Fatalf("tools/version prints %q, which is not the changelog's unreleased version", want)
	}
	if !strings.Contains(repositoryFile(t, "deploy/helm/inboxd/Chart.yaml"), "\nversion: "+want+"\n") {
		t.Errorf("deploy/helm/inboxd/Chart.yaml must have the version %s", want)
	}

	pages := []string{"README.md", "CONTRIBUTING.md"}
	for _, pattern := range []string{"docs/*.md", "docs/*/*.md"} {
		found, err := fs.Glob(os.DirFS("../.."), pattern)
		if err != nil {
			t.Fatal(err)
		}
		pages = append(pages, found...)
	}
	seen := false
	for _, page := range pages {
		for _, match := range versionInCommand.FindAllStringSubmatch(repositoryFile(t, page), -1) {
			seen = true
			if match[1] != want {
				t.Errorf("%s has %s, want the version %s", page, match[0], want)
			}
		}
	}
	if !seen {
		t.Error("no page has a version in a command, so versionInCommand is out of date")
	}
}
