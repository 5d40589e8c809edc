//go:build system && !nokafka

package kafka_test

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/inboxd/inboxd/internal/part/queue"
)

// versions lists Kafka versions with topic ids. 3.0 has no ids in fetches, and only the latest has them in commits.
var versions = map[string][]kfake.Opt{
	"3.0":    {kfake.MaxVersions(kversion.V3_0_0())},
	"3.9":    {kfake.MaxVersions(kversion.V3_9_0())},
	"4.0":    {kfake.MaxVersions(kversion.V4_0_0())},
	"latest": nil,
}

func create(t testing.TB, b *broker, topic string, partitions int32) {
	t.Helper()
	if err := b.CreateTopic(topic, partitions, nil); err != nil {
		t.Fatal(err)
	}
}

// fill writes records to the topic orders, whose values are a prefix and their numbers. It returns the values.
func fill(t testing.TB, b *broker, prefix string, from, to int) (values []string) {
	t.Helper()
	var records []*kgo.Record
	for i := from; i < to; i++ {
		values = append(values, prefix+strconv.Itoa(i))
		records = append(records, &kgo.Record{Key: []byte("acme"), Value: []byte(values[i-from])})
	}
	produce(t, b.client(t), "orders", records...)
	return values
}

func recreate(t testing.TB, b *broker) {
	t.Helper()
	if err := b.DeleteTopic("orders"); err != nil {
		t.Fatal(err)
	}
	create(t, b, "orders", 1)
}

func deleteBefore(t testing.TB, b *broker, offset int64) {
	t.Helper()
	if err := b.DeleteRecords("orders", 0, offset); err != nil {
		t.Fatal(err)
	}
}

func topicID(b *broker) string {
	id := b.TopicInfo("orders").TopicID
	return base64.RawURLEncoding.EncodeToString(id[:])
}

func gapText(from, to int64) string { return fmt.Sprintf("gap %d-%d", from, to) }

// expect reads and settles until it has got the last of want. Values and gaps must come as in want.
func expect(t testing.TB, r queue.Reader, want ...string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	var got []string
	for !slices.Contains(got, want[len(want)-1]) && ctx.Err() == nil {
		batch, err := r.Next(ctx, 256)
		if removed, ok := errors.AsType[*queue.GapError](err); ok {
			for _, gap := range removed.Gaps {
				got = append(got, gapText(gap.From, gap.To))
			}
		}
		for _, m := range batch {
			got = append(got, string(m.Body))
		}
		if err == nil {
			err = r.Settle(ctx)
		}
		if err != nil {
			t.Log(err)
		}
	}
	if !slices.Equal(got, want) {
		t.Fatalf("read %q, want %q", got, want)
	}
}

// idle calls Next on a topic that has nothing to read, until the group has committed an offset.
func idle(t testing.TB, b *broker, r queue.Reader, offset int64) {
	t.Helper()
	limit, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	for limit.Err() == nil {
		if group := b.GroupInfo("inboxd"); group != nil {
			if commit, ok := group.Commits["orders"][0]; ok && commit.Offset == offset {
				return
			}
		}
		ctx, cancel := context.WithTimeout(limit, time.Second)
		batch, err := r.Next(ctx, 1)
		cancel()
		if _, isGap := errors.AsType[*queue.GapError](err); isGap || len(batch) > 0 {
			t.Fatalf("Next = %v, %v; want nothing", batch, err)
		}
	}
	t.Fatalf("the offset %d is never committed", offset)
}

// commit sets the offset of the group, which has no members.
func commit(t testing.TB, b *broker, offset int64, epoch int32, metadata string) {
	t.Helper()
	request := kmsg.NewPtrOffsetCommitRequest()
	request.Group = "inboxd"
	request.Topics = []kmsg.OffsetCommitRequestTopic{{
		Topic: "orders", TopicID: b.TopicInfo("orders").TopicID,
		Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Offset: offset, LeaderEpoch: epoch, Metadata: &metadata}},
	}}
	response, err := request.RequestWith(t.Context(), b.client(t))
	if err == nil {
		err = kerr.ErrorForCode(response.Topics[0].Partitions[0].ErrorCode)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func TestOffsetBelongsToTopicID(t *testing.T) {
	t.Parallel()
	// Each scenario gets a reader with the old topic's 5 records unsettled, and returns the reader that continues.
	scenarios := map[string]func(t *testing.T, b *broker, r queue.Reader, replace func()) queue.Reader{
		"while a batch is held": func(t *testing.T, _ *broker, r queue.Reader, replace func()) queue.Reader {
			replace()
			t.Log(r.Settle(t.Context()))
			return r
		},
		"before a stop": func(t *testing.T, b *broker, r queue.Reader, replace func()) queue.Reader {
			replace()
			t.Log(r.Settle(t.Context()))
			r.Close()
			r = open(t, config(t, b.url("topic=orders"), nil))
			if state, err := r.State(t.Context()); err != nil || state.Lag != 8 {
				t.Errorf("State = %+v, %v; want all 8 records of the new topic", state, err)
			}
			return r
		},
		"while the commit is on its way": func(t *testing.T, b *broker, r queue.Reader, replace func()) queue.Reader {
			arrived := make(chan struct{})
			replaced := make(chan struct{})
			settled := make(chan error)
			b.ControlKey(kmsg.OffsetCommit.Int16(), func(kmsg.Request) (kmsg.Response, error, bool) {
				b.DropControl()
				close(arrived)
				b.SleepControl(func() { <-replaced })
				return nil, nil, false
			})
			go func() { settled <- r.Settle(t.Context()) }()
			<-arrived
			replace()
			close(replaced)
			t.Log(<-settled)
			r.Close()
			return open(t, config(t, b.url("topic=orders"), nil))
		},
		"before a failed commit is repeated": func(t *testing.T, b *broker, r queue.Reader, replace func()) queue.Reader {
			b.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.OffsetCommit}})
			if err := r.Settle(t.Context()); err == nil {
				t.Error("Settle = nil, though the broker has refused the commit")
			}
			replace()
			r.Close()
			return open(t, config(t, b.url("topic=orders"), nil))
		},
		"while nobody reads": func(t *testing.T, b *broker, r queue.Reader, replace func()) queue.Reader {
			if err := r.Settle(t.Context()); err != nil {
				t.Fatal(err)
			}
			r.Close()
			old := b.GroupInfo("inboxd").Commits["orders"][0]
			replace()
			commit(t, b, old.Offset, old.LeaderEpoch, old.Metadata) // as on a broker that keeps a deleted topic's offsets
			return open(t, config(t, b.url("topic=orders"), nil))
		},
	}
	for version, options := range versions {
		for name, scenario := range scenarios {
			t.Run(version+"/"+name, func(t *testing.T) {
				t.Parallel()
				b := start(t, append([]kfake.Opt{kfake.SeedTopics(1, "orders")}, options...)...)
				fill(t, b, "old", 0, 5)
				r := open(t, config(t, b.url("topic=orders"), nil))
				next(t, r)
				var want []string
				r = scenario(t, b, r, func() {
					recreate(t, b)
					want = fill(t, b, "new", 0, 8)
				})
				expect(t, r, want...)
			})
		}
	}
}

func TestOffsetsOfOthers(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		offset int64
		epoch  int32
		own    bool // it has this topic's id
		gap    []string
		first  int
	}{
		"set by a tool":                 {offset: 3, epoch: -1, first: 3},
		"of an earlier release":         {offset: 3, first: 3},
		"of an unknown topic":           {offset: 20},
		"of an unknown topic, no epoch": {offset: 20, epoch: -1},
		"truncated":                     {offset: 20, own: true, gap: []string{gapText(5, 20)}, first: 5},
		"truncated, no epoch":           {offset: 20, epoch: -1, own: true, gap: []string{gapText(5, 20)}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := start(t, kfake.SeedTopics(1, "orders"))
			values := fill(t, b, "", 0, 5)
			metadata := "inboxd-6c1f"
			if tt.own {
				metadata = "inboxd-topic-id:" + topicID(b)
			}
			commit(t, b, tt.offset, tt.epoch, metadata)
			r := open(t, config(t, b.url("topic=orders"), nil))
			expect(t, r, append(tt.gap, values[tt.first:]...)...)
			expect(t, r, fill(t, b, "", 5, 7)...)
		})
	}
}

func TestGaps(t *testing.T) {
	t.Parallel()
	reopen := func(t *testing.T, b *broker) queue.Reader { return open(t, config(t, b.url("topic=orders"), nil)) }
	scenarios := map[string]func(*testing.T, *broker, queue.Reader){
		"while nobody reads": func(t *testing.T, b *broker, r queue.Reader) {
			expect(t, r, fill(t, b, "", 0, 3)...)
			r.Close()
			fill(t, b, "", 3, 9)
			deleteBefore(t, b, 7)
			r = reopen(t, b)
			expect(t, r, gapText(3, 7))
			r.Close() // the gap may not be stored yet
			expect(t, reopen(t, b), gapText(3, 7), "7", "8")
		},
		"while it reads": func(t *testing.T, b *broker, r queue.Reader) {
			expect(t, r, fill(t, b, "", 0, 3)...)
			fault := b.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Fetch}, Err: kerr.OffsetNotAvailable, Count: -1})
			fill(t, b, "", 3, 9)
			deleteBefore(t, b, 7)
			fault.Remove()
			expect(t, r, gapText(3, 7), "7", "8")
		},
		"nothing is left": func(t *testing.T, b *broker, r queue.Reader) {
			expect(t, r, fill(t, b, "", 0, 3)...)
			r.Close()
			fill(t, b, "", 3, 9)
			deleteBefore(t, b, 9)
			r = reopen(t, b)
			expect(t, r, gapText(3, 9))
			idle(t, b, r, 9)
			r.Close()
			expect(t, reopen(t, b), fill(t, b, "", 9, 10)...)
		},
		"before the first record was read": func(t *testing.T, b *broker, r queue.Reader) {
			idle(t, b, r, 0)
			r.Close()
			fill(t, b, "", 0, 5)
			deleteBefore(t, b, 4)
			expect(t, reopen(t, b), gapText(0, 4), "4")
		},
		"none on an old topic": func(t *testing.T, b *broker, r queue.Reader) {
			fill(t, b, "", 0, 5)
			deleteBefore(t, b, 4)
			expect(t, r, "4")
		},
		"none for what was read": func(t *testing.T, b *broker, r queue.Reader) {
			expect(t, r, fill(t, b, "", 0, 3)...)
			r.Close()
			deleteBefore(t, b, 3)
			expect(t, reopen(t, b), fill(t, b, "", 3, 4)...)
		},
	}
	for version, options := range map[string][]kfake.Opt{"2.7": {kfake.MaxVersions(kversion.V2_7_0())}, "latest": nil} {
		for name, scenario := range scenarios {
			t.Run(version+"/"+name, func(t *testing.T) {
				t.Parallel()
				b := start(t, append([]kfake.Opt{kfake.SeedTopics(1, "orders")}, options...)...)
				scenario(t, b, reopen(t, b))
			})
		}
	}
}

func TestCompactionIsNoGap(t *testing.T) {
	t.Parallel()
	b := start(t)
	if err := b.CreateTopic("orders", 1, map[string]string{"cleanup.policy": "compact"}); err != nil {
		t.Fatal(err)
	}
	r := open(t, config(t, b.url("topic=orders"), nil))
	expect(t, r, fill(t, b, "", 0, 1)...)
	r.Close()
	for i := 1; i < 6; i++ {
		fill(t, b, "", i, i+1)
	}
	b.Compact()
	expect(t, open(t, config(t, b.url("topic=orders"), nil)), "4", "5") // the last batch is never compacted
}

func TestDeletedTopicIsGap(t *testing.T) {
	t.Parallel()
	b := start(t, kfake.SeedTopics(1, "orders"))
	client := b.client(t, kgo.ProducerBatchCompression(kgo.NoCompression()))
	for range 5 { // one for each fetch
		produce(t, client, "orders", &kgo.Record{Value: make([]byte, 900_000)})
	}
	r := open(t, config(t, b.url("topic=orders"), nil))
	part := topicID(b) + "/0"
	read := len(next(t, r))
	recreate(t, b)
	fill(t, b, "new", 0, 1)
	for t.Context().Err() == nil {
		t.Log(r.Settle(t.Context()))
		batch, err := r.Next(t.Context(), 256)
		if removed, ok := errors.AsType[*queue.GapError](err); ok {
			if gap := removed.Gaps[0]; gap.Part != part || gap.From != int64(read) || gap.To != 5 {
				t.Errorf("the gap is %+v, want %d to 5 of %s", gap, read, part)
			}
			break
		}
		read += len(batch)
		if len(batch) > 0 && string(batch[0].Body) == "new0" {
			t.Fatal("the new topic is read, and the rest of the old one isn't reported")
		}
	}
	expect(t, r, "new0")
}
