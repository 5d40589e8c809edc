// Command notices prints the licences and NOTICE files of all third-party code that a Go program links for one system:
//
//	go run ./notices linux/amd64 ../../cmd/inboxd
//
// go-licenses finds and identifies the files. Its own command isn't used, because that omits the standard library, and
// keeps only one licence for each package. The output depends only on the versions of Go and of the modules.
package main

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/google/go-licenses/v2/licenses"
	"golang.org/x/tools/go/packages"
)

const introduction = `Third-party notices

inboxd for %s contains the Go modules below, unmodified, and Go's standard library, which is named std here.
Each is followed by its licences and notices. The command "go mod download MODULE@VERSION" fetches a module's source
code, and https://go.dev/dl/ has that of the standard library.
`

// module is a linked module, or the standard library.
type module struct {
	version string
	root    string
	folders []string // of the linked packages
}

func main() {
	if len(os.Args) != 3 {
		fmt.Fprintln(os.Stderr, "usage: notices OS/ARCH FOLDER")
		os.Exit(2)
	}
	if err := run(os.Args[1], os.Args[2]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(system, program string) error {
	modules, err := linkedModules(system, program)
	if err != nil {
		return fmt.Errorf("list the modules of %s: %w", program, err)
	}
	classifier, err := licenses.NewClassifier()
	if err != nil {
		return err
	}
	text := fmt.Appendf(nil, introduction, system)
	for _, path := range slices.Sorted(maps.Keys(modules)) {
		m := modules[path]
		notices, err := m.notices(classifier)
		if err != nil {
			return fmt.Errorf("collect the notices of %s: %w", path, err)
		}
		text = fmt.Appendf(text, "\n%s\nModule: %s %s\n%s", strings.Repeat("=", 80), path, m.version, notices)
	}
	_, err = os.Stdout.Write(text)
	return err
}

// linkedModules returns the modules of the program in a folder by their paths, without the program's own.
func linkedModules(system, program string) (map[string]*module, error) {
	env := exec.Command("go", "env", "GOVERSION", "GOROOT")
	env.Dir = program
	env.Stderr = os.Stderr
	out, err := env.Output()
	if err != nil {
		return nil, err
	}
	version, root, _ := strings.Cut(strings.TrimSpace(string(out)), "\n")
	modules := map[string]*module{"std": {version: version, root: root}}

	goos, goarch, _ := strings.Cut(system, "/")
	loaded, err := packages.Load(&packages.Config{
		Mode: packages.NeedName | packages.NeedFiles | packages.NeedImports | packages.NeedDeps | packages.NeedModule,
		Dir:  program,
		Env:  append(os.Environ(), "GOOS="+goos, "GOARCH="+goarch, "CGO_ENABLED=0"),
	}, ".")
	if err != nil {
		return nil, err
	}
	for p := range packages.Postorder(loaded) {
		if len(p.Errors) > 0 {
			return nil, p.Errors[0]
		}
		path := "std"
		if p.Module != nil {
			if p.Module.Main {
				continue
			}
			path = p.Module.Path
			if modules[path] == nil {
				modules[path] = &module{version: p.Module.Version, root: p.Module.Dir}
			}
		}
		modules[path].folders = append(modules[path].folders, p.Dir)
	}
	return modules, nil
}

// notices returns the files that lie in a linked package's folder or above it. One of them must be a known licence.
func (m *module) notices(classifier licenses.Classifier) ([]byte, error) {
	var files []string
	for _, folder := range m.folders {
		candidates, err := licenses.FindCandidates(folder, m.root)
		if err != nil {
			return nil, err
		}
		files = append(files, candidates...)
	}
	slices.Sort(files)

	var text []byte
	licensed := false
	for _, file := range slices.Compact(files) {
		if filepath.Ext(file) == ".go" {
			continue
		}
		found, err := classifier.Identify(file)
		if err != nil {
			return nil, err
		}
		if len(found) == 0 && strings.HasPrefix(strings.ToUpper(filepath.Base(file)), "README") {
			continue
		}
		content, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		var names []string
		for _, licence := range found {
			names = append(names, "Licence: "+licence.Name+"\n")
			licensed = true
		}
		slices.Sort(names)
		name := strings.TrimPrefix(file, m.root+"/")
		text = fmt.Appendf(text, "\nFile: %s\n%s\n%s\n", name, strings.Join(names, ""), bytes.TrimRight(content, "\n"))
	}
	if !licensed {
		return nil, errors.New("none of its files is a known licence; check whether inboxd may include it")
	}
	return text, nil
}
