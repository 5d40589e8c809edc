package api

import (
	"context"
	"slices"

	"github.com/inboxd/inboxd/internal/core/kafkagroup"
	"github.com/inboxd/inboxd/internal/core/validation"
	"github.com/inboxd/inboxd/internal/inbox"
)

// checkKafkaGroup refuses a new source that names no consumer group, or that would share a topic within its group. The
// error names the other source, so checkSourceKind must have refused limited tokens before.
func (s *server) checkKafkaGroup(ctx context.Context, source *inbox.Source) error {
	unnamed := orInvalid(validation.NamedGroup(source, ""))
	if unnamed == nil && !kafkagroup.IsMember(source) {
		return nil
	}

	stored, err := s.cfg.Store.Sources(ctx)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(stored, func(other *inbox.Source) bool { return other.Name == source.Name }) {
		return nil // a script that creates a stored source again must still learn that the name is taken
	}
	if unnamed != nil {
		return unnamed
	}
	return orInvalid(validation.SharedGroup(source.Name, kafkagroup.Conflicts(append(stored, source))[source.Name]))
}

// checkKafkaGroups refuses a shared group for the sources that an apply has created. It runs last, because the apply
// may also change, disable or prune the other source.
func (a *applier) checkKafkaGroups(ctx context.Context) error {
	var created []string
	for _, change := range a.result.Changes {
		isNew := change.Kind == inbox.KindSource && change.Action == AppliedCreate
		if isNew && kafkagroup.IsMember(a.entry.byName[change.Name]) {
			created = append(created, change.Name)
		}
	}
	if len(created) == 0 || len(a.refusals) > 0 { // after a refusal, the changes are incomplete
		return nil
	}
	sources, err := a.store.Sources(ctx)
	if err != nil {
		return err
	}
	conflicts := kafkagroup.Conflicts(sources)
	for _, name := range created {
		path := a.declared[inbox.Object{Kind: inbox.KindSource, Name: name}]
		_ = a.refuse(path, orInvalid(validation.SharedGroup(name, conflicts[name]))) // a 422 is only recorded
	}
	return nil
}
