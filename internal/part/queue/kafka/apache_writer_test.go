//go:build system && !nokafka

package kafka_test

import (
	"encoding/binary"
	"errors"
	"strings"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
)

// The broker rejects a whole batch for one record. The other records must still be written, once each.
func TestApacheRefusedRecords(t *testing.T) {
	t.Parallel()
	a := newApacheTopic(t, 1,
		"cleanup.policy=compact", "max.message.bytes=2000", "message.timestamp.before.max.ms=86400000")
	user := a.CreateUser(t) // it can't read the size limit, so the broker has to apply it
	a.AllowTopic(t, user, kmsg.ACLOperationWrite, a.name)
	w := openWriter(t, a.as(t, user, "&timestamp=original"))
	from1970 := &inbox.QueueOriginal{System: "kafka", Native: binary.BigEndian.AppendUint64(nil, 1000)}
	refused := map[string]*queue.Outgoing{
		"without a key": {},
		"too large":     {Key: "acme", Body: make([]byte, 5000)},
		"too old":       {Key: "acme", Original: from1970},
	}
	var writers sync.WaitGroup
	for why, m := range refused {
		writers.Go(func() {
			if err := w.Write(patient(t), m); !errors.Is(err, queue.ErrRefused) || !says(err, why) {
				t.Errorf("Write = %v, want ErrRefused with %q", err, why)
			}
		})
		writers.Go(func() {
			if err := w.Write(patient(t), &queue.Outgoing{Key: why}); err != nil {
				t.Errorf("Write = %v for a valid record", err)
			}
		})
	}
	writers.Wait()
	write(t, w, &queue.Outgoing{ID: "last", Key: "last"})
	if all := take(t, a.Client(t, kgo.ConsumeTopics(a.name)), "last"); len(all) != len(refused)+1 {
		t.Errorf("the topic has %v, want the %d valid records", all, len(refused)+1)
	}
}

// The broker decompresses each batch to validate it.
func TestApacheCompression(t *testing.T) {
	t.Parallel()
	a := newApacheTopic(t, 1)
	var want []string
	for _, codec := range []string{"gzip", "snappy", "lz4", "zstd"} {
		body := strings.Repeat(codec, 100)
		write(t, openWriter(t, config(t, a.url("&compression="+codec), nil)), &queue.Outgoing{Body: []byte(body)})
		want = append(want, body)
	}
	expect(t, a.reader(t), want...)
}

func TestApacheWritesToRecreatedTopic(t *testing.T) {
	t.Parallel()
	a := newApacheTopic(t, 1)
	w := openWriter(t, config(t, a.url(""), nil))
	write(t, w, &queue.Outgoing{Body: []byte("old")})
	a.recreate(t)
	m := &queue.Outgoing{Body: []byte("first")}
	if err := w.Write(patient(t), m); errors.Is(err, queue.ErrUnroutable) {
		write(t, w, m) // one attempt may still use the old topic's id
	} else if err != nil {
		t.Fatal(err)
	}
	write(t, w, &queue.Outgoing{Body: []byte("second")})
	expect(t, a.reader(t), "first", "second")
}
