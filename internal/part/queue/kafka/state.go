//go:build !nokafka

package kafka

import (
	"context"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/inboxd/inboxd/internal/inbox"
)

// State counts the messages of all partitions, including those that other instances read.
func (r *reader) State(ctx context.Context) (state inbox.QueueState, err error) {
	ctx, end, err := r.begin(ctx)
	defer end()
	if err != nil {
		return state, err
	}
	topic, err := r.find(ctx, r.topic)
	if err != nil {
		return state, err
	}
	partitions := make([]int32, len(topic.Partitions))
	for i, p := range topic.Partitions {
		partitions[i] = p.Partition
	}
	starts, ends, err := r.bounds(ctx, partitions)
	if err != nil {
		return state, err
	}
	committed, err := r.committed(ctx, topic.TopicID, partitions)
	if err != nil {
		return state, r.explain(err, r.topic)
	}
	unread := make(map[int32]firstUnread)
	for p, end := range ends {
		first := firstUnread{offset: max(starts[p], committed[p]), seen: time.Now()}
		if first.offset >= end {
			continue
		}
		state.Lag += end - first.offset
		// This instance has no record that shows the partition's age. It is at least the time since it was first counted.
		if before, ok := r.unread[p]; ok && before.offset == first.offset {
			first = before
			state.Oldest = earlier(state.Oldest, first.seen)
		}
		unread[p] = first
	}
	r.unread = unread
	if len(r.unsettled) == 0 && r.offsets != nil {
		//nolint:staticcheck // without a context it returns what was read ahead, which the next call of Next returns
		if err := r.buffer(ctx, r.PollRecords(nil, r.batch)); err != nil {
			r.log.Warn().Err(err).Msg("some partitions of the topic can't be read")
		}
	}
	for _, m := range r.unsettled {
		state.Oldest = earlier(state.Oldest, m.Timestamp)
	}
	return state, nil
}

// bounds returns each partition's first remaining offset, and the offset after its last committed record.
func (r *reader) bounds(ctx context.Context, partitions []int32) (starts, ends map[int32]int64, err error) {
	if starts, err = listOffsets(ctx, r.Client, r.topic, partitions, earliest); err == nil {
		ends, err = listOffsets(ctx, r.Client, r.topic, partitions, latest)
	}
	return starts, ends, r.explain(err, r.topic)
}

// committed returns the group's committed offset for each partition.
func (r *reader) committed(ctx context.Context, id topicID, partitions []int32) (map[int32]int64, error) {
	request := kmsg.NewPtrOffsetFetchRequest()
	request.Group = r.group
	topic := kmsg.NewOffsetFetchRequestTopic()
	topic.Topic = r.topic
	topic.Partitions = partitions
	request.Topics = append(request.Topics, topic)
	response, err := request.RequestWith(ctx, r.Client)
	if err == nil {
		err = kerr.ErrorForCode(response.ErrorCode)
	}
	if err != nil {
		return nil, err
	}
	found := map[int32]int64{}
	for _, topic := range response.Topics {
		for _, p := range topic.Partitions {
			if err := kerr.ErrorForCode(p.ErrorCode); err != nil {
				return nil, err
			}
			if !isForeign(p.Metadata, id) {
				found[p.Partition] = p.Offset
			}
		}
	}
	return found, nil
}

// firstUnread is a partition's first unsettled offset, and when State first saw it.
type firstUnread struct {
	offset int64
	seen   time.Time
}

// earlier returns the earlier of two times. A zero a is ignored.
func earlier(a, b time.Time) time.Time {
	if a.IsZero() || b.Before(a) {
		return b
	}
	return a
}
