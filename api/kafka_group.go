package api

import (
	"context"
	"slices"

	"github.com/inboxd/inboxd/internal/core/kafkagroup"
	"github.com/inboxd/inboxd/internal/inbox"
)

// checkKafkaGroup refuses a new source that names no consumer group, or that would share a topic within its group. The
// error names the other source, so checkSourceKind must have refused limited tokens before.
func (s *server) checkKafkaGroup(ctx context.Context, source *inbox.Source) error {
	unnamed := checkGroupNamed(source, "")
	if applying(ctx) != nil || (unnamed == nil && !kafkagroup.IsMember(source)) {
		return unnamed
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
	return sharedGroupError(source.Name, kafkagroup.Conflicts(append(stored, source))[source.Name])
}

// checkGroupNamed refuses a new or changed Kafka URL without a consumer group. before is the stored URL, or "". There
// is no safe default: two installations would share a fixed one, and a copy of the database a generated one.
func checkGroupNamed(source *inbox.Source, before string) error {
	if source.Queue == before || !kafkagroup.Missing(source.Queue) {
		return nil
	}
	detail := "must name a consumer group that no other installation uses, as in " + exampleGroup(source.Name) +
		". The members of one group each get only a part of the messages"
	if kafkagroup.Missing(before) {
		detail += ". Write &group=" + kafkagroup.Default + " to keep the source's current group and offsets"
	}
	return invalid("queue", detail)
}

// exampleGroup names an installation too, because a name that only has the source would be the same in each.
func exampleGroup(source string) string { return "&group=production-" + source }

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
		_ = a.refuse(path, sharedGroupError(name, conflicts[name])) // a 422 is only recorded
	}
	return nil
}

// sharedGroupError accepts another login, because that works if each login may describe both topics.
func sharedGroupError(source string, c kafkagroup.Conflict) error {
	if len(c.SameTopic) == 0 {
		return nil
	}
	return invalid("queue", "has the topic and the consumer group of the source "+c.SameTopic[0]+
		", so each would get only a part of the messages. Give this source its own group, as in "+exampleGroup(source))
}
