// Compat prints the changes between two copies of a module that break programs that import it, one in each line:
//
//	compat OLD_FOLDER NEW_FOLDER [PACKAGE…]
//
// It also prints packages that have become importable, since a release promises to keep them. It compares by
// golang.org/x/exp/apidiff, whose own command takes one package at a time and type-checks all libraries for each.
package main

import (
	"errors"
	"fmt"
	"go/types"
	"log"
	"maps"
	"os"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/packages"
)

func main() {
	log.SetFlags(0)
	if len(os.Args) < 3 {
		log.Fatal("usage: compat OLD_FOLDER NEW_FOLDER [PACKAGE…]")
	}
	patterns := os.Args[3:]
	if len(patterns) == 0 {
		patterns = []string{"./..."}
	}
	before, errBefore := load(os.Args[1], patterns)
	after, errAfter := load(os.Args[2], patterns)
	if err := errors.Join(errBefore, errAfter); err != nil {
		log.Fatal(err)
	}
	for _, path := range slices.Sorted(maps.Keys(before)) {
		if after[path] == nil {
			fmt.Printf("%s: package removed\n", path)
			continue
		}
		for _, change := range apidiff.Changes(before[path], after[path]).Changes {
			if !change.Compatible {
				fmt.Printf("%s: %s\n", path, change.Message)
			}
		}
	}
	for _, path := range slices.Sorted(maps.Keys(after)) {
		if before[path] == nil {
			fmt.Printf("%s: new importable package; move it below internal unless it is meant for programs\n", path)
		}
	}
}

// load returns the importable packages of the module in a folder, by their paths within it.
func load(folder string, patterns []string) (map[string]*types.Package, error) {
	mode := packages.NeedName | packages.NeedFiles | packages.NeedTypes | packages.NeedModule
	loaded, err := packages.Load(&packages.Config{Dir: folder, Mode: mode}, patterns...)
	if err != nil {
		return nil, fmt.Errorf("load %s: %w", folder, err)
	}
	importable := make(map[string]*types.Package)
	for _, p := range loaded {
		if len(p.GoFiles) == 0 && len(p.Errors) == 0 {
			continue // it has only tests
		}
		if len(p.Errors) > 0 {
			return nil, fmt.Errorf("load %s: %w", folder, p.Errors[0])
		}
		path := "." + strings.TrimPrefix(p.PkgPath, p.Module.Path)
		if p.Name != "main" && !slices.Contains(strings.Split(path, "/"), "internal") {
			importable[path] = p.Types
		}
	}
	if len(importable) == 0 {
		return nil, fmt.Errorf("load %s: it has no importable package", folder)
	}
	return importable, nil
}
