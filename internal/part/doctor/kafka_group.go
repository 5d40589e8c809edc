package doctor

import (
	"slices"

	"github.com/inboxd/inboxd/internal/core/kafkagroup"
	"github.com/inboxd/inboxd/internal/inbox"
)

// sharedGroup reports a source that shares its Kafka consumer group with another. It doesn't name the other source,
// which the caller's token may not see, and which gets the finding too.
//
// A warning changes the exit status of doctor, so a set-up that may work gets a note.
func (j *Judge) sharedGroup(v *verdict, s *inbox.Source, c kafkagroup.Conflict) {
	var problem, effect string
	switch {
	case len(c.SameTopic) > 0:
		problem, effect = "another source of the same topic", "Each of them gets only a part of the topic's messages."
	case len(c.OtherLogin) > 0:
		problem = "a source that has another login"
		effect = "Unless each login may describe all topics of the group, a source can get no messages, without an error."
	default:
		return
	}
	severity := severityNote
	for _, other := range c.SameTopic {
		// A hosted service may choose the cluster by the login, so another login may mean another topic.
		if !slices.Contains(c.OtherLogin, other) && j.hasHandlerWithout(s.Name, other) {
			severity = severityWarning
		}
	}
	command := "inboxd sources change " + s.Name + " --queue 'URL_WITH_ITS_OWN_GROUP'"
	if !s.Credentials.Empty() {
		command += " --credentials-file -"
	}
	v.advise(severity, "queue_group_shared", "The source "+s.Name+" shares its Kafka consumer group with "+problem,
		effect+" Give each source its own group, which its login may read. Copy the offsets to that group first, or the "+
			"source starts again at the oldest record.").addCommand(command)
}

// hasHandlerWithout reports whether a handler subscribes to the source but not to the other one.
func (j *Judge) hasHandlerWithout(source, other string) bool {
	return slices.ContainsFunc(j.Handlers, func(h *inbox.Handler) bool {
		return h.SubscribesTo(source) && !h.SubscribesTo(other)
	})
}
