// Package dbobjects tells inboxd's objects from the others in its database, so that privileges and owners are changed
// only on inboxd's. It reads their names from the migrations, so a new table, view, sequence or function needs no step.
package dbobjects

import (
	"fmt"
	"io/fs"
	"math"
	"regexp"
	"strconv"
	"strings"
)

// Inventory lists the objects that a set of migrations creates.
type Inventory struct {
	files   fs.FS
	objects []object
}

type object struct {
	name             string // as in grants.Objects
	created, dropped int64  // versions of migrations
}

const never = math.MaxInt64

// definition matches a statement that creates or drops an object: the verb, the kind, the name, and a function's
// arguments.
var definition = regexp.MustCompile(`(?m)^(CREATE|DROP) (?:OR REPLACE |UNLOGGED |MATERIALIZED )?` +
	`(TABLE|VIEW|SEQUENCE|FUNCTION) (?:IF (?:NOT )?EXISTS )?(\w+)\s*(\([^)]*\))?`)

// Read takes the inventory of the migrations in files.
func Read(files fs.FS) (*Inventory, error) {
	names, err := fs.Glob(files, "*.sql")
	if err != nil {
		return nil, fmt.Errorf("list the migrations: %w", err)
	}
	in := &Inventory{files: files}
	in.create("goose_db_version", 1) // goose creates it just before
	for _, file := range names {
		text, err := fs.ReadFile(files, file)
		if err != nil {
			return nil, fmt.Errorf("read a migration: %w", err)
		}
		for _, match := range definition.FindAllStringSubmatch(string(text), -1) {
			verb, kind, name, arguments := match[1], match[2], match[3], match[4]
			if kind == "FUNCTION" && arguments != "" {
				name += argumentTypes(arguments)
			}
			if verb == "CREATE" {
				in.create(name, versionOf(file))
			} else {
				in.drop(name, kind == "FUNCTION", versionOf(file))
			}
		}
	}
	return in, nil
}

// versionOf returns the number in a migration's file name, or 0.
func versionOf(file string) int64 {
	number, _, _ := strings.Cut(file, "_")
	version, _ := strconv.ParseInt(number, 10, 64)
	return version
}

// argumentTypes turns "(parent text, day date DEFAULT NULL)" into "(text,date)".
func argumentTypes(arguments string) string {
	var types []string
	for argument := range strings.SplitSeq(strings.Trim(arguments, "()"), ",") {
		argument, _, _ = strings.Cut(argument, " DEFAULT ")
		if words := strings.Fields(argument); len(words) > 0 && words[0] != "OUT" {
			types = append(types, words[len(words)-1])
		}
	}
	return "(" + strings.Join(types, ",") + ")"
}

func (in *Inventory) create(name string, version int64) {
	for _, o := range in.objects {
		if o.name == name && o.dropped == never {
			return // CREATE OR REPLACE keeps the object and its privileges
		}
	}
	in.objects = append(in.objects, object{name: name, created: version, dropped: never})
}

func (in *Inventory) drop(name string, function bool, version int64) {
	for i, o := range in.objects {
		withoutArguments := function && strings.HasPrefix(o.name, name+"(")
		if o.name == name || withoutArguments {
			in.objects[i].dropped = min(o.dropped, version)
		}
	}
}
