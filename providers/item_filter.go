package providers

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/inboxd/inboxd/internal/inbox"
)

// This file removes items from a message that isn't split into them. It reads their types as item_types.go does.

// Only implements inbox.ItemReader.
func (r *storedItems) Only(m *inbox.Message, wanted func(itemType string) bool) []byte {
	t := r.readerOf(m)
	if t == nil || t.read == nil {
		return nil
	}

	state := r.reader.begin(m)
	defer r.reader.end(state)
	f := itemFilter{types: t, state: state, wanted: wanted}
	return f.filter(trimBOM(state.document()), t.arrays)
}

type itemFilter struct {
	types  *itemTypes
	state  *requestState
	wanted func(itemType string) bool
}

// filteredArray is an array of items in a JSON value.
type filteredArray struct {
	raw  []byte   // a slice of that value
	kept [][]byte // the elements that stay
}

// filter returns a JSON value with only the wanted items in its arrays, or nil if it has none. The state's slots must
// have the value. If its arrays have no items, it is an item itself.
func (f *itemFilter) filter(raw []byte, arrays []*itemArray) []byte {
	found := f.filterArrays(arrays)
	if len(found) == 0 {
		if itemType, ok := f.types.read(f.state); ok && f.wanted(itemType) {
			return raw
		}
		return nil
	}
	if !slices.ContainsFunc(found, func(a filteredArray) bool { return len(a.kept) > 0 }) {
		return nil
	}

	// Begin at the end, so that the earlier arrays keep their positions.
	slices.SortFunc(found, func(a, b filteredArray) int { return cmp.Compare(offsetIn(raw, b.raw), offsetIn(raw, a.raw)) })
	filtered := raw
	for _, a := range found {
		array := slices.Concat([]byte("["), bytes.Join(a.kept, []byte(",")), []byte("]"))
		filtered = replaceAt(filtered, offsetIn(raw, a.raw), len(a.raw), array)
	}
	return filtered
}

// filterArrays returns the arrays that have items. It restores the slots of their first elements.
func (f *itemFilter) filterArrays(arrays []*itemArray) (found []filteredArray) {
	for _, a := range arrays {
		array := f.types.value(f.state, a, a.array)
		if array.kind != valueArray {
			continue
		}

		var first []byte
		hasItems := false
		filtered := filteredArray{raw: array.raw}
		for element := range elements(array.raw) {
			if first == nil {
				first = element
			}
			if element[0] != '{' {
				continue
			}

			hasItems = true
			a.first.rescan(element, f.state.values)
			if kept := f.filter(element, a.inner); kept != nil {
				filtered.kept = append(filtered.kept, kept)
			}
		}
		if hasItems {
			a.first.rescan(first, f.state.values)
			found = append(found, filtered)
		}
	}
	return found
}
