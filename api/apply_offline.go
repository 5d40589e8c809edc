package api

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/inboxd/inboxd/internal/inbox"
)

// Validate checks a file as Apply would on an empty installation, and returns its notes. It needs only the Catalog, the
// Checker, the checks of expressions and transforms, Gaps.Host and AsProvider.Sheets. A source that the file doesn't
// list may be stored, so it only gets a note.
func Validate(ctx context.Context, c Config, in *ApplyRequest) ([]FieldError, *Problem) {
	store := &emptyStore{sources: make(map[string]*inbox.Source), handlers: make(map[string]*inbox.Handler)}
	unlisted := unlistedSources(in)
	for _, names := range unlisted {
		for _, name := range names {
			store.sources[name] = &inbox.Source{Name: name, Provider: "stripe"} // its key allows all settings of a handler
		}
	}

	c.Transact = func(_ context.Context, work func(ApplyStore) error) error { return work(store) }
	applied, problem := Apply(ctx, c, "inboxd validate", in)

	dependsOnUnlisted := func(note FieldError) bool { return unlisted[note.Field] != nil }
	notes := slices.DeleteFunc(applied.Notes, dependsOnUnlisted)
	for _, path := range slices.Sorted(maps.Keys(unlisted)) {
		for _, name := range unlisted[path] {
			notes = append(notes, FieldError{
				Field: path + ".sources", Detail: "has " + name + ", which the file doesn't list. The installation must have it.",
			})
		}
	}
	return notes, problem
}

// unlistedSources returns the sources that handlers name and the file doesn't list, by the paths of those handlers.
func unlistedSources(in *ApplyRequest) map[string][]string {
	listed := headsByName(in.Sources)
	unlisted := make(map[string][]string)
	for i, text := range in.Handlers {
		var head entryHead
		_ = json.Unmarshal(text, &head) // applyEach reports a malformed entry
		path := fmt.Sprintf("handlers[%d]", i)
		for _, name := range head.Sources {
			if inbox.IsName(name) && name != inbox.OwnSource && listed[name] == nil {
				unlisted[path] = append(unlisted[path], name)
			}
		}
	}
	return unlisted
}

// emptyStore is a new installation in memory. An apply only creates entries there, which needs no other methods.
type emptyStore struct {
	ApplyStore

	sources  map[string]*inbox.Source
	handlers map[string]*inbox.Handler
}

func (*emptyStore) Owners(context.Context) (map[inbox.Object]string, error) { return nil, nil }

func (*emptyStore) SetOwner(context.Context, inbox.Actor, string, []inbox.Object) error { return nil }

// LockTable allows every retention, because its limit depends on the database.
func (*emptyStore) LockTable(context.Context) (inbox.LockTable, error) {
	return inbox.LockTable{PerDay: 1, PastDays: math.MaxInt32}, nil
}

func (e *emptyStore) Sources(context.Context) ([]*inbox.Source, error) {
	return inOrderOfNames(e.sources), nil
}

func (e *emptyStore) Handlers(context.Context) ([]*inbox.Handler, error) {
	return inOrderOfNames(e.handlers), nil
}

func (e *emptyStore) Source(_ context.Context, name string) (*inbox.Source, error) {
	return findByName(e.sources, name)
}

func (e *emptyStore) Handler(_ context.Context, name string) (*inbox.Handler, error) {
	return findByName(e.handlers, name)
}

func (e *emptyStore) CreateSource(_ context.Context, _ inbox.Actor, s *inbox.Source) error {
	e.sources[s.Name] = s
	return nil
}

func (e *emptyStore) CreateHandler(_ context.Context, _ inbox.Actor, h *inbox.Handler) error {
	e.handlers[h.Name] = h
	return nil
}

func inOrderOfNames[T any](all map[string]*T) (list []*T) {
	for _, name := range slices.Sorted(maps.Keys(all)) {
		list = append(list, all[name])
	}
	return list
}

func findByName[T any](all map[string]*T, name string) (*T, error) {
	if all[name] == nil {
		return nil, inbox.ErrNotFound
	}
	return all[name], nil
}
