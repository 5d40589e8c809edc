package validation

import (
	"github.com/inboxd/inboxd/internal/core/kafkagroup"
	"github.com/inboxd/inboxd/internal/core/sqsurl"
	"github.com/inboxd/inboxd/internal/inbox"
)

// NamedGroup refuses a new or changed Kafka URL without a consumer group. before is the stored URL, or "". There
// is no safe default: two installations would share a fixed one, and a copy of the database a generated one.
func NamedGroup(source *inbox.Source, before string) error {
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

// SharedGroup refuses a source that shares a topic within its consumer group. It accepts another login, because that
// works if each login may describe both topics.
func SharedGroup(source string, c kafkagroup.Conflict) error {
	if len(c.SameTopic) == 0 {
		return nil
	}
	return invalid("queue", "has the topic and the consumer group of the source "+c.SameTopic[0]+
		", so each would get only a part of the messages. Give this source its own group, as in "+exampleGroup(source))
}

// SharedQueue refuses an enabled source whose SQS queue another enabled source reads. The error names that source, so
// it is only for a token that may see all.
func SharedQueue(source *inbox.Source, stored []*inbox.Source) error {
	address, ok := sqsurl.Of(source.Queue)
	if !ok || !source.Enabled {
		return nil
	}
	for _, other := range stored {
		if its, ok := sqsurl.Of(other.Queue); ok && other.Enabled && other.Name != source.Name && its.SameQueue(address) {
			return invalid("queue", "is read by the source "+other.Name+", so each would get only a part of the "+
				"messages. Add a handler to that source instead, or disable it first")
		}
	}
	return nil
}

// PastedQueueAdvice continues a sentence about a field that has an ARN or a queue URL as AWS shows it. It returns ""
// for any other text.
func PastedQueueAdvice(text string) string {
	if url := sqsurl.Pasted(text); url != "" {
		return "names a queue in Amazon SQS, which inboxd writes as " + url
	}
	return ""
}
