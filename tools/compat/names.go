package main

import (
	"go/types"
	"slices"
)

// forPrograms are the packages that programs are meant to import. They may gain names.
var forPrograms = []string{"./client", "./outbox", "./program", "./receiver"}

// addedNames returns the exported names that a package has gained, except those in generated code.
func addedNames(before, after *module, path string) (added []string) {
	if slices.Contains(forPrograms, path) {
		return nil
	}
	old := exportedNames(before.packages[path])
	for name, object := range exportedNames(after.packages[path]) {
		if old[name] == nil && !after.isGenerated(object) {
			added = append(added, name)
		}
	}
	return added
}

// exportedNames returns what a program can name in a package. A field or a method is listed as Type.Name, whether the
// type declares it or gets it from an embedded type.
func exportedNames(p *types.Package) map[string]types.Object {
	names := map[string]types.Object{}
	for _, name := range p.Scope().Names() {
		object := p.Scope().Lookup(name)
		if !object.Exported() {
			continue
		}
		names[name] = object
		if _, ok := object.(*types.TypeName); !ok {
			continue
		}
		// The members of another importable package's type are listed there.
		if named, ok := types.Unalias(object.Type()).(*types.Named); ok {
			if home := named.Obj().Pkg(); home != p && !isInternal(home) {
				continue
			}
		}
		for _, receiver := range []types.Type{object.Type(), types.NewPointer(object.Type())} {
			for method := range types.NewMethodSet(receiver).Methods() {
				if method.Obj().Exported() {
					names[name+"."+method.Obj().Name()] = method.Obj()
				}
			}
		}
		addFields(names, name, object.Type(), map[*types.Struct]bool{})
	}
	return names
}

// addFields lists the fields of a struct. enclosing contains the structs that embed it, which it may embed in turn.
func addFields(names map[string]types.Object, prefix string, t types.Type, enclosing map[*types.Struct]bool) {
	fields, ok := dereference(t).Underlying().(*types.Struct)
	if !ok || enclosing[fields] {
		return
	}
	enclosing[fields] = true
	defer delete(enclosing, fields)
	for field := range fields.Fields() {
		name := prefix + "." + field.Name()
		fieldType := dereference(field.Type())
		if field.Embedded() {
			addFields(names, prefix, fieldType, enclosing)
			if named, ok := fieldType.(*types.Named); ok && isInternal(named.Obj().Pkg()) {
				continue // it is embedded only to provide its members
			}
		}
		if !field.Exported() {
			continue
		}
		names[name] = field
		if _, unnamed := fieldType.(*types.Struct); unnamed {
			addFields(names, name, fieldType, enclosing)
		}
	}
}

func dereference(t types.Type) types.Type {
	if pointer, ok := types.Unalias(t).(*types.Pointer); ok {
		t = pointer.Elem()
	}
	return types.Unalias(t)
}
