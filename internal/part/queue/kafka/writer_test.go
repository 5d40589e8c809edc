//go:build system && !nokafka

package kafka_test

import (
	"context"
	"errors"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
	"github.com/inboxd/inboxd/internal/part/queue/kafka"
)

func TestCompression(t *testing.T) {
	t.Parallel()
	b := start(t, kfake.SeedTopics(1, "orders"))
	consumer := b.client(t, kgo.ConsumeTopics("orders"))
	for query, want := range map[string]kgo.CompressionCodecType{
		"": kgo.CodecNone, "&compression=none": kgo.CodecNone, "&compression=gzip": kgo.CodecGzip,
		"&compression=snappy": kgo.CodecSnappy, "&compression=lz4": kgo.CodecLz4, "&compression=zstd": kgo.CodecZstd,
	} {
		write(t, openWriter(t, config(t, b.url("topic=orders"+query), nil)), &queue.Outgoing{Body: make([]byte, 5000)})
		if got := consume(t, consumer, 1)[0].Attrs.CompressionType(); got != uint8(want) {
			t.Errorf("with %q the codec is %d, want %d", query, got, want)
		}
	}
}

func TestSizeLimitChanges(t *testing.T) {
	t.Parallel()
	b := start(t, kfake.SeedTopics(1, "orders"))
	setLimit := func(size string) {
		request := kmsg.NewPtrIncrementalAlterConfigsRequest()
		request.Resources = []kmsg.IncrementalAlterConfigsRequestResource{{
			ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: "orders",
			Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{{Name: "max.message.bytes", Value: &size}},
		}}
		response, err := request.RequestWith(t.Context(), b.client(t))
		if err != nil || response.Resources[0].ErrorCode != 0 {
			t.Fatal(response, err)
		}
	}
	w := openWriter(t, config(t, b.url("topic=orders"), nil))
	confirmed := 0
	for _, tt := range []struct {
		limit                string
		small, fits, refused int
	}{
		{"100000", 10, 90_000, 1_500_000},
		{"2000000", 10, 1_500_000, 2_100_000},
		{"5000", 2000, 4000, 90_000},
	} {
		setLimit(tt.limit)
		var writers sync.WaitGroup
		for _, size := range []int{tt.small, tt.small, tt.small, tt.fits, tt.small, tt.refused, tt.small} {
			writers.Go(func() {
				err := w.Write(t.Context(), &queue.Outgoing{Body: make([]byte, size)})
				if (err != nil) != (size == tt.refused) || (err != nil && !errors.Is(err, queue.ErrRefused)) {
					t.Errorf("Write = %v for %d bytes, with a limit of %s", err, size, tt.limit)
				}
			})
		}
		writers.Wait()
		confirmed += 6
	}
	if got := b.PartitionInfo("orders", 0).HighWatermark; got != int64(confirmed) {
		t.Errorf("the topic has %d records, want %d", got, confirmed)
	}
}

func TestDeliveriesWaitForTheRightToWrite(t *testing.T) {
	t.Parallel()
	b := start(t, kfake.SeedTopics(1, "orders"), kfake.EnableSASL(), kfake.EnableACLs(),
		kfake.User("PLAIN", user, password, kfake.ACL{
			Resource: kmsg.ACLResourceTypeTopic, Name: "orders", Pattern: kmsg.ACLResourcePatternTypeLiteral,
			Operation: kmsg.ACLOperationRead, Allow: true,
		}, kfake.ACL{
			Resource: kmsg.ACLResourceTypeTopic, Name: "other", Pattern: kmsg.ACLResourcePatternTypeLiteral,
			Operation: kmsg.ACLOperationWrite, Allow: true,
		}))
	credentials := &inbox.Credentials{Basic: &inbox.BasicCredential{Username: user, Password: password}}
	w := openWriter(t, config(t, b.url("topic=orders"), credentials))
	for _, err := range []error{w.Write(t.Context(), &queue.Outgoing{}), w.Check(t.Context())} {
		if !errors.Is(err, queue.ErrNotSent) {
			t.Errorf("Write or Check = %v without the right to write, want ErrNotSent", err)
		}
	}
}

func TestDeliveriesWaitForReplicas(t *testing.T) {
	t.Parallel()
	for want, partition := range map[string]kmsg.MetadataResponseTopicPartition{
		"leader":              {Leader: -1, Replicas: []int32{0, 1, 2}, ErrorCode: kerr.LeaderNotAvailable.Code},
		"min.insync.replicas": {Replicas: []int32{0, 1, 2}, ISR: []int32{0}},
	} {
		b := start(t, kfake.NumBrokers(1))
		if err := b.CreateTopic("orders", 1, map[string]string{"min.insync.replicas": "2"}); err != nil {
			t.Fatal(err)
		}
		var fixed atomic.Bool
		b.ControlKey(kmsg.Metadata.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
			b.KeepControl()
			response := request.ResponseKind().(*kmsg.MetadataResponse)
			response.Brokers = []kmsg.MetadataResponseBroker{{Host: "127.0.0.1", Port: int32(b.ports[0])}}
			response.Topics = []kmsg.MetadataResponseTopic{
				{Topic: new("orders"), Partitions: []kmsg.MetadataResponseTopicPartition{partition}},
			}
			return response, nil, !fixed.Load()
		})
		w := openWriter(t, config(t, b.url("topic=orders"), nil))
		if err := w.Check(t.Context()); !errors.Is(err, queue.ErrNotSent) || !strings.Contains(err.Error(), want) {
			t.Fatalf("Check = %v, want ErrNotSent because of %s", err, want)
		}
		if err := w.Write(t.Context(), &queue.Outgoing{}); !errors.Is(err, queue.ErrNotSent) {
			t.Errorf("Write = %v, want ErrNotSent because of %s", err, want)
		}
		fixed.Store(true)
		write(t, w, &queue.Outgoing{})
	}
}

// Each login has the extensions, and the token that is valid at that time.
func TestSASLExtensions(t *testing.T) {
	t.Parallel()
	b := start(t, kfake.SeedTopics(1, "orders"))
	b.ControlKey(kmsg.SASLHandshake.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		b.KeepControl()
		return request.ResponseKind(), nil, true
	})
	var logins sync.Map
	b.ControlKey(kmsg.SASLAuthenticate.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		b.KeepControl()
		logins.Store(string(request.(*kmsg.SASLAuthenticateRequest).SASLAuthBytes), true)
		return request.ResponseKind(), nil, true
	})
	address := b.url("topic=orders&extension_logicalCluster=lkc-1a&extension_identityPoolId=pool-2b,pool-3c")
	var tokens atomic.Int64
	oauth2 := config(t, address, &inbox.Credentials{OAuth2: &inbox.OAuth2Credential{}})
	oauth2.Token = func(context.Context) (string, error) { return strconv.FormatInt(tokens.Add(1), 10), nil }
	write(t, openWriter(t, oauth2), &queue.Outgoing{})
	next(t, open(t, config(t, address, &inbox.Credentials{Bearer: "fixed"})))
	for _, token := range []string{"1", "2", "fixed"} {
		want := "n,,\x01auth=Bearer " + token + "\x01identityPoolId=pool-2b,pool-3c\x01logicalCluster=lkc-1a\x01\x01"
		if _, ok := logins.Load(want); !ok {
			t.Errorf("no login was %q", want)
		}
	}
}

func TestInvalidParameters(t *testing.T) {
	t.Parallel()
	bearer := &inbox.Credentials{Bearer: "made-up"}
	basic := &inbox.Credentials{Basic: &inbox.BasicCredential{Username: user, Password: password}}
	for _, tt := range []struct {
		query       string
		credentials *inbox.Credentials
		says        string
	}{
		{"compression=brotli", nil, "zstd"},
		{"timestamp=yes", nil, "timestamp=original"},
		{"message_id=mine", nil, "message_id=original"},
		{"extension_logicalCluster=lkc-1", nil, "bearer or oauth2"},
		{"extension_logicalCluster=lkc-1", basic, "bearer or oauth2"},
		{"extension_logical_cluster=lkc-1", bearer, "only letters"},
		{"extension_auth=x", bearer, "auth"},
		{"extension_pool=", bearer, "not empty"},
		{"extension_pool=a%01b", bearer, "printable"},
		{"extension_pool=a&extension_pool=b", bearer, "twice"},
		{"logicalCluster=lkc-1", bearer, "extension_NAME"},
	} {
		_, err := kafka.Driver{}.Writer(config(t, "kafka://127.0.0.1?topic=orders&"+tt.query, tt.credentials))
		if _, ok := errors.AsType[*inbox.InvalidError](err); !ok || !strings.Contains(err.Error(), tt.says) {
			t.Errorf("%s is refused with %v, want an error that says %q", tt.query, err, tt.says)
		}
	}
}
