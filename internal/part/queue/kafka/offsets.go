//go:build !nokafka

package kafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"

	"github.com/rs/zerolog"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/inboxd/inboxd/internal/inbox"
)

// labelPrefix precedes the topic's id in the metadata of a committed offset.
//
// Before Kafka 4.2, a commit identifies its topic only by name, so an offset of a deleted topic can be applied to a
// recreated one. No check before the commit can prevent that. The label lets the next reader detect it.
const labelPrefix = "inboxd-topic-id:"

// label returns the topic id in a commit's metadata, or "" if the commit has none.
func label(metadata *string) string {
	if metadata == nil {
		return ""
	}
	if id, ok := strings.CutPrefix(*metadata, labelPrefix); ok {
		return id
	}
	return ""
}

// isForeign reports whether a commit was made for another topic of the same name.
func isForeign(metadata *string, id topicID) bool {
	other := label(metadata)
	return id.known() && other != "" && other != id.String()
}

// offsets tracks and commits this group member's progress in one topic.
type offsets struct {
	topic     string
	id        topicID
	recreated bool // the reader saw an earlier topic with this name, so it must read this one from offset 0
	log       zerolog.Logger

	// mu is also held during a commit, so a partition isn't revoked while its offset is being committed.
	mu         sync.Mutex
	partitions map[int32]*partition // the assigned partitions
}

// partition is the progress in one partition. Offsets are -1 while they are unknown.
type partition struct {
	next      kgo.EpochOffset // the offset after the polled records
	stored    kgo.EpochOffset // the offset after the settled records
	committed kgo.EpochOffset
	end       int64 // the last stable offset, as last seen in a fetch with the topic's id
	verified  bool  // next is known to be an offset of the topic with this id
}

func at(offset int64) kgo.EpochOffset { return kgo.EpochOffset{Epoch: -1, Offset: offset} }

func after(r *kgo.Record) kgo.EpochOffset {
	return kgo.EpochOffset{Epoch: r.LeaderEpoch, Offset: r.Offset + 1}
}

// options returns the callbacks through which the client reports the group's assignments.
func (o *offsets) options() []kgo.Opt {
	return []kgo.Opt{
		kgo.OnOffsetsFetched(o.fetched), kgo.AdjustFetchOffsetsFn(o.assigned),
		kgo.OnPartitionsRevoked(o.revoked), kgo.OnPartitionsLost(o.lost),
	}
}

// of returns a partition. The caller holds mu.
func (o *offsets) of(number int32) *partition {
	p := o.partitions[number]
	if p == nil {
		p = &partition{next: at(-1), stored: at(-1), committed: at(-1), end: -1}
		o.partitions[number] = p
	}
	return p
}

// fetched decides where each newly assigned partition starts.
func (o *offsets) fetched(ctx context.Context, client *kgo.Client, response *kmsg.OffsetFetchResponse) error {
	var commits []kmsg.OffsetFetchResponseGroupTopicPartition
	for _, group := range response.Groups {
		for _, topic := range group.Topics {
			commits = append(commits, topic.Partitions...)
		}
	}
	var unread []int32
	for _, c := range commits {
		if c.Offset < 0 {
			unread = append(unread, c.Partition)
		}
	}
	// Commit the first offset before any record is read. Otherwise records could arrive and expire unnoticed. A partition
	// without a leader must not block the others, so it starts wherever the client finds its beginning.
	var starts map[int32]int64
	if len(unread) > 0 && !o.recreated {
		ctx, cancel := context.WithTimeout(ctx, answerTime)
		defer cancel()
		starts, _ = listOffsets(ctx, client, o.topic, unread, earliest)
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, c := range commits {
		if c.ErrorCode != 0 {
			continue // the client reports it
		}
		delete(o.partitions, c.Partition)
		p := o.of(c.Partition)
		switch start, listed := starts[c.Partition]; {
		case c.Offset < 0 && listed:
			p.next = at(start)
		case c.Offset < 0 && !o.recreated:
		case c.Offset < 0, isForeign(c.Metadata, o.id):
			p.next = at(0)
		default:
			p.next = kgo.EpochOffset{Epoch: c.LeaderEpoch, Offset: c.Offset}
			p.committed = p.next
			p.verified = o.id.known() && label(c.Metadata) != ""
		}
		p.stored = p.next
	}
	return nil
}

// assigned gives the client the start offsets that fetched has chosen.
func (o *offsets) assigned(
	_ context.Context, starts map[string]map[int32]kgo.Offset,
) (map[string]map[int32]kgo.Offset, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for number := range starts[o.topic] {
		if p := o.of(number); p.next != p.committed {
			starts[o.topic][number] = kgo.NewOffset().At(p.next.Offset)
		}
	}
	return starts, nil
}

func (o *offsets) revoked(ctx context.Context, client *kgo.Client, partitions map[string][]int32) {
	ctx, cancel := context.WithTimeout(ctx, closeTime)
	defer cancel()
	if err := o.commit(ctx, client); err != nil {
		o.log.Debug().Err(err).Msg("can't commit the last offsets, so some records will be read again")
	}
	o.lost(ctx, client, partitions)
}

func (o *offsets) lost(_ context.Context, _ *kgo.Client, partitions map[string][]int32) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, number := range partitions[o.topic] {
		delete(o.partitions, number)
	}
}

// polled records that the client has returned records.
func (o *offsets) polled(fetched *kgo.FetchPartition, id topicID) {
	o.mu.Lock()
	defer o.mu.Unlock()
	p := o.of(fetched.Partition)
	p.next = after(fetched.Records[len(fetched.Records)-1])
	if id.known() {
		p.end = fetched.LastStableOffset
		p.verified = true
	}
}

// settled records that records are stored in the inbox.
func (o *offsets) settled(records []record) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, r := range records {
		o.of(r.Partition).stored = after(r.Record)
	}
}

// caughtUp records that all polled records are settled and all gaps are reported.
func (o *offsets) caughtUp() {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, p := range o.partitions {
		p.stored = p.next
	}
}

// commit commits the offsets of the settled records that are not committed yet.
func (o *offsets) commit(ctx context.Context, client *kgo.Client) (err error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	pending := map[int32]kgo.EpochOffset{}
	for number, p := range o.partitions {
		if p.stored != p.committed && p.stored.Offset >= 0 {
			pending[number] = p.stored
		}
	}
	if len(pending) == 0 {
		return nil
	}
	client.CommitOffsetsSync(
		kgo.PreCommitFnContext(ctx, o.addLabels), map[string]map[int32]kgo.EpochOffset{o.topic: pending},
		func(_ *kgo.Client, _ *kmsg.OffsetCommitRequest, response *kmsg.OffsetCommitResponse, failed error) {
			if err = failed; err != nil {
				return
			}
			for _, topic := range response.Topics {
				for _, p := range topic.Partitions {
					err = cmp.Or(err, kerr.ErrorForCode(p.ErrorCode))
				}
			}
		},
	)
	if err != nil {
		return err
	}
	for number, offset := range pending {
		o.partitions[number].committed = offset
	}
	return nil
}

func (o *offsets) addLabels(request *kmsg.OffsetCommitRequest) error {
	if !o.id.known() {
		return nil
	}
	metadata := labelPrefix + o.id.String()
	for _, topic := range request.Topics {
		for i := range topic.Partitions {
			topic.Partitions[i].Metadata = &metadata
		}
	}
	return nil
}

// gap returns the gap between two offsets of a partition, if there is one.
func (o *offsets) gap(number int32, from, to int64) []inbox.QueueGap {
	if from < 0 || from >= to {
		return nil
	}
	topic := o.topic
	if o.id.known() {
		topic = o.id.String()
	}
	return []inbox.QueueGap{{Part: fmt.Sprintf("%s/%d", topic, number), From: from, To: to}}
}

// outOfRange moves a partition to its start after the broker has reported that the next offset is out of range.
func (o *offsets) outOfRange(number int32, start, end int64, compactOnly bool) (gaps []inbox.QueueGap) {
	o.mu.Lock()
	defer o.mu.Unlock()
	p := o.of(number)
	if p.next.Offset < start {
		if !compactOnly { // compaction also moves the start, without losing anything
			gaps = o.gap(number, p.next.Offset, start)
		}
	} else {
		// The log was truncated at an unknown offset.
		o.warnShorter(number, p.next.Offset, start)
		if p.verified {
			gaps = o.gap(number, min(end, p.next.Offset), max(p.end, p.next.Offset))
		}
		p.end = -1
	}
	p.next = at(start)
	return gaps
}

// truncated records that the client has detected where a partition's log was truncated, and has moved back to there.
// If the offset may belong to an earlier topic, that position is meaningless, and the caller must rewind the partition
// to 0.
func (o *offsets) truncated(loss *kgo.ErrDataLoss) (gaps []inbox.QueueGap, rewind bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	p := o.of(loss.Partition)
	rewind = !p.verified
	if rewind {
		p.next = at(-1)
	} else {
		gaps = o.gap(loss.Partition, loss.ResetTo, max(p.end, loss.ConsumedTo))
		p.next = kgo.EpochOffset{Epoch: loss.ResetToEpoch, Offset: loss.ResetTo}
	}
	p.end = -1
	o.warnShorter(loss.Partition, loss.ConsumedTo, max(p.next.Offset, 0))
	return gaps, rewind
}

func (o *offsets) warnShorter(number int32, from, to int64) {
	o.log.Warn().Str("topic", o.topic).Int32("partition", number).Int64("offset", from).Int64("resumes_at", to).
		Msg("the partition was truncated or recreated")
}

// abandon forgets all partitions, so that nothing more is committed. It returns the known ranges of unsettled records.
func (o *offsets) abandon() (unread []inbox.QueueGap) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for number, p := range o.partitions {
		unread = append(unread, o.gap(number, p.stored.Offset, p.end)...)
	}
	clear(o.partitions)
	return unread
}

// The special timestamps for the end and the start of a partition in a ListOffsets request.
const (
	latest   = -1
	earliest = -2
)

// listOffsets returns the partitions' offsets at a timestamp. On error, it also returns the offsets that it did get.
func listOffsets(
	ctx context.Context, client *kgo.Client, name string, partitions []int32, time int64,
) (map[int32]int64, error) {
	request := kmsg.NewPtrListOffsetsRequest()
	request.IsolationLevel = 1 // committed
	topic := kmsg.NewListOffsetsRequestTopic()
	topic.Topic = name
	for _, p := range partitions {
		asked := kmsg.NewListOffsetsRequestTopicPartition()
		asked.Partition = p
		asked.Timestamp = time
		topic.Partitions = append(topic.Partitions, asked)
	}
	request.Topics = append(request.Topics, topic)
	response, err := request.RequestWith(ctx, client)
	if response == nil {
		return nil, err
	}
	found := map[int32]int64{}
	for _, topic := range response.Topics {
		for _, p := range topic.Partitions {
			if failed := kerr.ErrorForCode(p.ErrorCode); failed != nil {
				err = cmp.Or(err, failed)
			} else if p.Offset >= 0 {
				found[p.Partition] = p.Offset
			}
		}
	}
	if err == nil && len(found) < len(partitions) {
		err = errors.New("the broker hasn't reported the offsets of all partitions")
	}
	return found, err
}
