//go:build release && linux

package packages

import (
	"debug/buildinfo"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var noticeFile = regexp.MustCompile(`(?i)^(LICEN[CS]E|COPYING|NOTICE)`)

// checkNotices compares the notices in a folder with the modules that the program records. Each module must have its
// own section, with the whole of each licence and NOTICE file at the top of its source.
func checkNotices(t *testing.T, folder, program string) {
	t.Helper()
	if readFile(t, folder+"/LICENSE") != readFile(t, "../../LICENSE") {
		t.Errorf("%s/LICENSE is not inboxd's licence", folder)
	}
	sections := make(map[string]string)
	for _, section := range strings.Split(readFile(t, folder+"/THIRD-PARTY-NOTICES.txt"), "=\nModule: ")[1:] {
		module, text, _ := strings.Cut(section, "\n")
		sections[module] = text
	}

	info, err := buildinfo.ReadFile(program)
	must(t, err)
	sources := map[string]string{"std " + info.GoVersion: run(t, "go", "env", "GOROOT")}
	list := []string{"list", "-m", "-f", "{{.Dir}}"}
	for _, dep := range info.Deps {
		list = append(list, dep.Path)
	}
	for i, source := range strings.Split(run(t, "go", list...), "\n") {
		sources[info.Deps[i].Path+" "+info.Deps[i].Version] = source
	}

	for module, source := range sources {
		if !strings.Contains(sections[module], "\nLicence: ") {
			t.Errorf("the notices lack a licence for %s", module)
			continue
		}
		files, err := os.ReadDir(source)
		must(t, err)
		for _, file := range files {
			if file.IsDir() || !noticeFile.MatchString(file.Name()) || filepath.Ext(file.Name()) == ".go" {
				continue
			}
			if !strings.Contains(sections[module], strings.TrimSpace(readFile(t, filepath.Join(source, file.Name())))) {
				t.Errorf("the notices lack the file %s of %s", file.Name(), module)
			}
		}
	}
	for module := range sections {
		if sources[module] == "" {
			t.Errorf("the notices list %s, which isn't linked", module)
		}
	}
}

// TestNoticesOfArchives checks each system that was built, because systems link different modules.
func TestNoticesOfArchives(t *testing.T) {
	t.Parallel()
	archives, err := filepath.Glob(filepath.Join(*dist, "inboxd_"+*version+"_*.tar.gz"))
	must(t, err)
	if len(archives) == 0 {
		t.Fatal("the release has no archives")
	}
	for _, archive := range archives {
		folder := t.TempDir()
		run(t, "tar", "--extract", "--file", archive, "--directory", folder, "--strip-components=1")
		checkNotices(t, folder, folder+"/inboxd")
	}
}

// TestConsoleBundlesNoPackages holds while the console is all inboxd's own code, for which there are no notices.
func TestConsoleBundlesNoPackages(t *testing.T) {
	t.Parallel()
	imports := regexp.MustCompile(`(?m)(?:^(?:import|export|\}) (?:.* )?from |^@?import |\bimport\()['"]([^'"]+)['"]`)
	files := strings.SplitSeq(run(t, "git", "ls-files", "../../console/ui/*.ts", "../../console/ui/*.tsx",
		"../../console/ui/*.css"), "\n")
	for file := range files {
		for _, match := range imports.FindAllStringSubmatch(readFile(t, file), -1) {
			name := match[1]
			own := name == "view" || (strings.HasPrefix(name, ".") && !strings.Contains(name, "node_modules"))
			if !own && !strings.HasPrefix(name, "node:") { // those are in the examples that the console shows
				t.Errorf("%s imports %s; add its licence to the output of tools/packaging/notices", file, name)
			}
		}
	}
}
