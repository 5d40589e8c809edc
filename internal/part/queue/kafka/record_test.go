//go:build system && !nokafka

package kafka_test

import (
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
)

func produce(t testing.TB, client *kgo.Client, topic string, records ...*kgo.Record) {
	t.Helper()
	for _, r := range records {
		r.Topic = topic
	}
	if err := client.ProduceSync(t.Context(), records...).FirstErr(); err != nil {
		t.Fatal(err)
	}
}

func consume(t testing.TB, client *kgo.Client, n int) (all []*kgo.Record) {
	t.Helper()
	for len(all) < n {
		fetches := client.PollRecords(t.Context(), n-len(all))
		if err := fetches.Err(); err != nil {
			t.Fatal(err)
		}
		all = append(all, fetches.Records()...)
	}
	return all
}

// headers makes headers of names and values in turns.
func headers(pairs ...string) (all []kgo.RecordHeader) {
	for pair := range slices.Chunk(pairs, 2) {
		all = append(all, kgo.RecordHeader{Key: pair[0], Value: []byte(pair[1])})
	}
	return all
}

func unusual() []*kgo.Record {
	body := []byte("{}")
	return []*kgo.Record{
		{Key: []byte("deleted")},
		{Key: []byte("emptied"), Value: []byte{}},
		{Key: []byte{0, 0, 0, 42}, Value: []byte{0xff, 0}},
		{Key: []byte("0x0000002a"), Value: body},
		{Key: []byte{}, Value: body},
		{Value: body},
		{Key: []byte(strings.Repeat("schema ", 200)), Value: body},
		{Value: body, Headers: headers("ce_id", "17", "__TypeId__", "Order", "z", "1", "a", "2", "z", "3", "Z", "4")},
		{Value: body, Headers: headers("line", "a\r\nb", "binary", "\x00\xff", "a name: odd", " x ", "", "no name")},
		{Value: body, Headers: []kgo.RecordHeader{{Key: "null"}, {Key: "empty", Value: []byte{}}}},
		{Value: body, Headers: headers("type", "paid", "content-type", "application/avro", "traceparent", "00-x")},
	}
}

// sameRecords checks that copies have their originals' key, value and headers. inboxd's own headers follow these.
func sameRecords(t testing.TB, copies, originals []*kgo.Record) {
	t.Helper()
	for i, want := range originals {
		got := copies[i]
		if !reflect.DeepEqual(got.Key, want.Key) || !reflect.DeepEqual(got.Value, want.Value) {
			t.Errorf("record %d has %#v: %#v, want %#v: %#v", i, got.Key, got.Value, want.Key, want.Value)
		}
		n := len(want.Headers)
		if n > 0 && !reflect.DeepEqual(got.Headers[:min(n, len(got.Headers))], want.Headers) {
			t.Errorf("record %d has the headers %q, want them to begin with %q", i, got.Headers, want.Headers)
		}
	}
}

// outgoing returns a message as the inbox hands it to a writer.
func outgoing(m inbox.QueueMessage) *queue.Outgoing {
	return &queue.Outgoing{
		ID: "msg_7", Type: m.Header.Get(inbox.HeaderQueueType), Key: m.Header.Get(inbox.HeaderQueueKey),
		Header: m.Header, Body: m.Body, Original: inbox.Headers{}.WithOriginal(m.Original).Original(),
	}
}

// readAll returns the next n messages, and settles them.
func readAll(t testing.TB, r queue.Reader, n int) (all []inbox.QueueMessage) {
	t.Helper()
	for len(all) < n {
		all = append(all, next(t, r)...)
		if err := r.Settle(t.Context()); err != nil {
			t.Log(err)
		}
	}
	return all
}

func write(t testing.TB, w queue.Writer, m *queue.Outgoing) {
	t.Helper()
	if err := w.Write(t.Context(), m); err != nil {
		t.Fatal(err)
	}
}

// named returns the headers that have a part in their names, in any spelling.
func named(r *kgo.Record, part string) (found []string) {
	for _, h := range r.Headers {
		if strings.Contains(strings.ToLower(h.Key), part) {
			found = append(found, h.Key+"="+string(h.Value))
		}
	}
	return found
}

func TestMessageID(t *testing.T) {
	t.Parallel()
	b := start(t, kfake.SeedTopics(1, "orders"))
	r := open(t, config(t, b.url("topic=orders"), nil))
	client := b.client(t)
	for _, tt := range []struct {
		name   string
		values []string
		want   string // "" for the position
	}{
		{"text", []string{"17"}, "17"},
		{"as long as is stored", []string{strings.Repeat("x", 512)}, strings.Repeat("x", 512)},
		{"a control character", []string{"\x0117"}, "\x0117"},
		{"the same twice", []string{"17", "17"}, "17"},
		{"beside one with NUL", []string{"\x00", "17"}, "17"},
		{"binary", []string{"\xff\xfe"}, ""},
		{"binary with NUL", []string{"\x00\x00\x00\x2a"}, ""},
		{"a line feed", []string{"17\n"}, ""},
		{"empty", []string{""}, ""},
		{"blank", []string{" "}, ""},
		{"too long", []string{strings.Repeat("x", 513)}, ""},
		{"repeated", []string{"17", "18"}, ""},
		{"repeated and empty", []string{"", "18"}, ""},
	} {
		var record kgo.Record
		for i, value := range tt.values {
			record.Headers = append(record.Headers, headers([]string{"Message-Id", "message-id"}[i], value)...)
		}
		produce(t, client, "orders", &record)
		h := readAll(t, r, 1)[0].Header
		if tt.want == "" {
			tt.want = h.Get(inbox.HeaderQueuePosition)
		}
		if got := h.Values(inbox.HeaderQueueID); !slices.Equal(got, []string{tt.want}) {
			t.Errorf("%s: the id is %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestOrderingKey(t *testing.T) {
	t.Parallel()
	b := start(t, kfake.SeedTopics(1, "orders"))
	r := open(t, config(t, b.url("topic=orders"), nil))
	client := b.client(t)
	long := `{"schema":"` + strings.Repeat("x", 2000) + `","payload":{"id":1}}`
	for key, want := range map[string]string{long: long, " ": "0x20", "": "", "\xff": "0xff", "0xff00": "0xff00"} {
		produce(t, client, "orders", &kgo.Record{Key: []byte(key)})
		if got := readAll(t, r, 1)[0].Header.Get(inbox.HeaderQueueKey); got != want {
			t.Errorf("the key %q is the ordering key %q, want %q", key, got, want)
		}
	}
}

func TestEmptyWebhookIsNoTombstone(t *testing.T) {
	t.Parallel()
	b := start(t, kfake.SeedTopics(1, "orders"))
	write(t, openWriter(t, config(t, b.url("topic=orders"), nil)), &queue.Outgoing{ID: "msg_7", Key: "acme"})
	if got := consume(t, b.client(t, kgo.ConsumeTopics("orders")), 1)[0]; got.Value == nil {
		t.Error("an empty body is written as a tombstone")
	}
}

func TestPartitionOfKey(t *testing.T) {
	t.Parallel()
	const partitions = 31
	b := start(t, kfake.SeedTopics(partitions, "orders"))
	w := openWriter(t, config(t, b.url("topic=orders"), nil))
	// Java's murmur2 of these keys, from UtilsTest of Apache Kafka.
	hashes := map[string]int32{"21": -973932308, "foobar": -790332482, "abc": 479470107}
	for key := range hashes {
		write(t, w, &queue.Outgoing{Key: key})
		write(t, w, &queue.Outgoing{Key: "ordering key", Original: &inbox.QueueOriginal{Key: []byte(key)}})
	}
	for _, r := range consume(t, b.client(t, kgo.ConsumeTopics("orders")), 2*len(hashes)) {
		hash, ok := hashes[string(r.Key)]
		if want := hash & 0x7fffffff % partitions; !ok || r.Partition != want {
			t.Errorf("a record has the key %q and the partition %d, want the producer's key and %d", r.Key, r.Partition, want)
		}
	}
}

func TestMessageIDOut(t *testing.T) {
	t.Parallel()
	b := start(t)
	from := func(system string, h http.Header, producers ...inbox.QueueHeader) queue.Outgoing {
		return queue.Outgoing{ID: "msg_7", Header: h, Original: &inbox.QueueOriginal{System: system, Headers: producers}}
	}
	id := inbox.QueueHeader{Name: "message-id", Value: []byte("17")}
	spelled := from("kafka", http.Header{"Message-Id": {"17"}}, id)
	without := from("kafka", http.Header{"Message-Id": {"a/0/5"}, "Queue-Position": {"a/0/5"}})
	property := from("amqp", http.Header{"Message-Id": {"17"}})
	for i, tt := range []struct {
		m          queue.Outgoing
		mode, want string
	}{
		{spelled, "webhook-id", "inbox-original-message-id=17 Message-Id=msg_7"},
		{spelled, "original", "message-id=17"},
		{without, "webhook-id", "Message-Id=msg_7"},
		{without, "original", "Message-Id=msg_7"},
		{property, "webhook-id", "inbox-original-Message-Id=17 Message-Id=msg_7"},
		{property, "original", "Message-Id=17"},
	} {
		topic := "orders-" + strconv.Itoa(i)
		create(t, b, topic, 1)
		write(t, openWriter(t, config(t, b.url("topic="+topic+"&message_id="+tt.mode), nil)), &tt.m)
		got := named(consume(t, b.client(t, kgo.ConsumeTopics(topic)), 1)[0], "message-id")
		if strings.Join(got, " ") != tt.want {
			t.Errorf("case %d: the record has %q, want %s", i, got, tt.want)
		}
	}
}

func TestTypeIsNotRepeated(t *testing.T) {
	t.Parallel()
	b := start(t, kfake.SeedTopics(1, "orders", "copy"))
	produce(t, b.client(t), "orders", &kgo.Record{Headers: headers("type", "paid")})
	m := outgoing(next(t, open(t, config(t, b.url("topic=orders"), nil)))[0])
	m.Type = "from the body"
	write(t, openWriter(t, config(t, b.url("topic=copy"), nil)), m)
	got := named(consume(t, b.client(t, kgo.ConsumeTopics("copy")), 1)[0], "type")
	if !slices.Equal(got, []string{"type=paid"}) {
		t.Errorf("the record has %q, want the producer's type alone", got)
	}
}

func TestTimestamp(t *testing.T) {
	t.Parallel()
	b := start(t, kfake.SeedTopics(1, "orders", "copy"))
	written := time.Now().Add(-30 * 24 * time.Hour).Truncate(time.Millisecond)
	produce(t, b.client(t), "orders", &kgo.Record{Value: []byte("{}"), Timestamp: written})
	m := outgoing(next(t, open(t, config(t, b.url("topic=orders"), nil)))[0])
	keeping := openWriter(t, config(t, b.url("topic=copy&timestamp=original"), nil))
	write(t, openWriter(t, config(t, b.url("topic=copy"), nil)), m)
	write(t, keeping, m)
	got := consume(t, b.client(t, kgo.ConsumeTopics("copy")), 2)
	want := []string{fmt.Sprintf("inbox-record-timestamp=%d", written.UnixMilli())}
	if !got[0].Timestamp.After(written) || !slices.Equal(named(got[0], "timestamp"), want) {
		t.Errorf("the copy is of %s and has %q, want a new timestamp and %q", got[0].Timestamp, got[0].Headers, want)
	}
	if !got[1].Timestamp.Equal(written) {
		t.Errorf("with timestamp=original the copy is of %s, want %s", got[1].Timestamp, written)
	}
	for _, refusal := range []*kerr.Error{kerr.InvalidTimestamp, kerr.InvalidRecord} {
		fault := b.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Produce}, Err: refusal, Count: -1})
		if err := keeping.Write(t.Context(), m); !errors.Is(err, queue.ErrRefused) {
			t.Errorf("Write = %v after %s, want ErrRefused", err, refusal.Message)
		}
		fault.Remove()
	}
}
