//go:build system && !nokafka

package kafka_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	random "crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"maps"
	"math/big"
	"net"
	"net/http"
	"os/exec"
	"reflect"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
	"github.com/inboxd/inboxd/internal/part/queue/kafka"
	"github.com/inboxd/inboxd/internal/part/queue/queuetest"
)

const (
	user     = "shop"
	password = "made-up-4K9w"
)

// broker is a cluster that keeps its data in a folder.
type broker struct {
	*kfake.Cluster
	options []kfake.Opt
	ports   []int
}

func start(t testing.TB, options ...kfake.Opt) *broker {
	t.Helper()
	// A killed reader must not keep its partitions for long.
	options = append(options, kfake.GroupMaxSessionTimeout(10*time.Second))
	listen := func(_, address string) (net.Listener, error) {
		_, port, err := net.SplitHostPort(address)
		if err != nil {
			return nil, err
		}
		return new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:"+port)
	}
	b := &broker{options: append(options, kfake.DataDir(t.TempDir()), kfake.ListenFn(listen))}
	b.start(t)
	t.Cleanup(func() { b.Close() })
	return b
}

func (b *broker) start(t testing.TB) {
	t.Helper()
	cluster, err := kfake.NewCluster(append(b.options, kfake.Ports(b.ports...))...)
	if err != nil {
		t.Fatal(err)
	}
	b.Cluster = cluster
	b.ports = nil
	for _, address := range cluster.ListenAddrs() {
		_, text, _ := net.SplitHostPort(address)
		port, err := strconv.Atoi(text)
		if err != nil {
			t.Fatal(err)
		}
		b.ports = append(b.ports, port)
	}
}

func (b *broker) url(query string) string {
	return "kafka://" + strings.Join(b.ListenAddrs(), ",") + "?" + query
}

func (b *broker) client(t testing.TB, options ...kgo.Opt) *kgo.Client {
	t.Helper()
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(b.ListenAddrs()...))...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	return client
}

func (b *broker) make(t testing.TB, name string) {
	t.Helper()
	if err := b.CreateTopic(name, 1, nil); err != nil {
		t.Fatal(err)
	}
}

func (b *broker) delete(t testing.TB, name string) {
	t.Helper()
	if err := b.DeleteTopic(name); err != nil {
		t.Fatal(err)
	}
}

func put(t testing.TB, client *kgo.Client, topic string, messages ...queue.Outgoing) {
	t.Helper()
	records := make([]*kgo.Record, len(messages))
	for i, m := range messages {
		records[i] = &kgo.Record{Topic: topic, Key: []byte(m.Key), Value: m.Body, Headers: []kgo.RecordHeader{
			{Key: "message-id", Value: []byte(m.ID)}, {Key: "type", Value: []byte(m.Type)},
		}}
		for name, values := range m.Header {
			records[i].Headers = append(records[i].Headers, kgo.RecordHeader{Key: name, Value: []byte(values[0])})
		}
	}
	if err := client.ProduceSync(t.Context(), records...).FirstErr(); err != nil {
		t.Fatal(err)
	}
}

func take(t testing.TB, client *kgo.Client, last string) (all []queue.Outgoing) {
	t.Helper()
	for {
		fetches := client.PollFetches(t.Context())
		if err := fetches.Err(); err != nil {
			t.Fatal(err)
		}
		for _, r := range fetches.Records() {
			m := queue.Outgoing{Key: string(r.Key), Header: http.Header{}, Body: r.Value}
			for _, h := range r.Headers {
				m.Header.Add(h.Key, string(h.Value))
			}
			m.ID, m.Type = m.Header.Get(inbox.HeaderQueueID), m.Header.Get(inbox.HeaderQueueType)
			all = append(all, m)
			if m.ID == last {
				return all
			}
		}
	}
}

func TestContract(t *testing.T) {
	t.Parallel()
	b := start(t, kfake.EnableSASL(), kfake.Superuser("SCRAM-SHA-256", user, password))
	login := kgo.SASL(scram.Auth{User: user, Pass: password}.AsSha256Mechanism())
	runContract(t, queuetest.Broker{
		Source:      b.url("topic=QUEUE&group=QUEUE&sasl=scram-sha-256"),
		Handler:     b.url("topic=QUEUE&sasl=scram-sha-256"),
		Credentials: &inbox.Credentials{Basic: &inbox.BasicCredential{Username: user, Password: password}},
		Make:        b.make,
		Delete:      b.delete,
		Stop:        func(testing.TB) { b.Close() },
		Start:       b.start,
	}, func(t testing.TB, options ...kgo.Opt) *kgo.Client { return b.client(t, append(options, login)...) })
}

// TestInterruptionsOnOlderBrokers: their commits name a topic without its id, and so can apply to a recreated one. The
// fetches of Kafka 3.0 have no id either.
func TestInterruptionsOnOlderBrokers(t *testing.T) {
	t.Parallel()
	for name, versions := range map[string]*kversion.Versions{"3.0": kversion.V3_0_0(), "3.9": kversion.V3_9_0()} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := start(t, kfake.MaxVersions(versions))
			queuetest.Interrupt(t, queuetest.Broker{
				Driver: kafka.Driver{}, Source: b.url("topic=QUEUE&group=QUEUE"), Make: b.make, Delete: b.delete,
				Put: func(t testing.TB, name string, messages ...queue.Outgoing) { put(t, b.client(t), name, messages...) },
			})
		})
	}
}

// runContract completes b with what is the same for all brokers, and runs the contract's tests.
func runContract(t *testing.T, b queuetest.Broker, client func(testing.TB, ...kgo.Opt) *kgo.Client) {
	b.Driver = kafka.Driver{}
	b.TooLarge = 1 << 20
	b.Put = func(t testing.TB, name string, messages ...queue.Outgoing) { put(t, client(t), name, messages...) }
	b.Take = func(t testing.TB, name, last string) []queue.Outgoing {
		return take(t, client(t, kgo.ConsumeTopics(name)), last)
	}
	b.PutUnusual = func(t testing.TB, name string) (int, func(string)) {
		records := unusual()
		produce(t, client(t), name, records...)
		return len(records), func(copied string) {
			sameRecords(t, consume(t, client(t, kgo.ConsumeTopics(copied)), len(records)), records)
		}
	}
	queuetest.Run(t, b)
}

func config(t testing.TB, address string, credentials *inbox.Credentials) queue.Config {
	t.Helper()
	u, err := inbox.ParseQueueURL(address)
	if err != nil {
		t.Fatal(err)
	}
	dial := func(ctx context.Context, network, address string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, address)
	}
	return queue.Config{URL: u, Credentials: credentials, Dial: dial}
}

func open(t testing.TB, cfg queue.Config) queue.Reader {
	t.Helper()
	r, err := kafka.Driver{}.Reader(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(r.Close)
	return r
}

func openWriter(t testing.TB, cfg queue.Config) queue.Writer {
	t.Helper()
	w, err := kafka.Driver{}.Writer(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(w.Close)
	return w
}

// next returns the next batch, whatever fails before it.
func next(t testing.TB, r queue.Reader) []inbox.QueueMessage {
	t.Helper()
	for {
		batch, err := r.Next(t.Context(), 256)
		if err == nil {
			return batch
		}
		if t.Context().Err() != nil {
			t.Fatal(err)
		}
		t.Log(err)
	}
}

// A recreated topic starts at offset 0 again. Its messages must not be mistaken for those of the old topic.
func TestRecreatedTopic(t *testing.T) {
	t.Parallel()
	for name, options := range map[string][]kfake.Opt{
		"topics have ids":    nil,
		"topics have no ids": {kfake.MaxVersions(kversion.V2_7_0())},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := start(t, options...)
			r := open(t, config(t, b.url("topic=orders"), nil))
			w := openWriter(t, config(t, b.url("topic=orders"), nil))
			before := map[string]bool{}
			for n := 9; n > 0; n -= 3 { // without ids, only a shorter topic is seen to be another one
				if err := b.CreateTopic("orders", 2, nil); err != nil {
					t.Fatal(err)
				}
				for i := range n {
					m := queue.Outgoing{Key: strconv.Itoa(i)}
					for err := error(queue.ErrUnroutable); err != nil; err = w.Write(t.Context(), &m) {
						if !errors.Is(err, queue.ErrUnroutable) {
							t.Fatal(err)
						}
					}
				}
				stored := map[string]bool{}
				for len(stored) < n {
					for _, m := range next(t, r) {
						id := m.Header.Get(inbox.HeaderQueuePosition)
						if before[id] {
							t.Fatalf("a message of the new topic has the id %s, as one of the old topic had", id)
						}
						stored[id] = true
					}
					if err := r.Settle(t.Context()); err != nil {
						t.Log(err)
					}
				}
				maps.Copy(before, stored)
				if err := b.DeleteTopic("orders"); err != nil {
					t.Fatal(err)
				}
			}
		})
	}
}

// Without permission to query a topic's size limit, the writer still gets only the oversized message refused.
func TestTooLargeForTopic(t *testing.T) {
	t.Parallel()
	topic := func(operation kmsg.ACLOperation) kfake.ACL {
		return kfake.ACL{
			Resource: kmsg.ACLResourceTypeTopic, Name: "*", Pattern: kmsg.ACLResourcePatternTypeLiteral,
			Operation: operation, Allow: true,
		}
	}
	may := []kfake.ACL{topic(kmsg.ACLOperationWrite), topic(kmsg.ACLOperationDescribe)}
	all := append([]kfake.ACL{topic(kmsg.ACLOperationDescribeConfigs)}, may...)
	b := start(t, kfake.EnableSASL(), kfake.EnableACLs(), kfake.User("PLAIN", "some", password, may...),
		kfake.User("PLAIN", "all", password, all...))
	for name, size := range map[string]string{"small": "2000", "large": "8000000"} {
		if err := b.CreateTopic(name, 1, map[string]string{"max.message.bytes": size}); err != nil {
			t.Fatal(err)
		}
	}
	for _, tt := range []struct {
		user, topic    string
		size, tooLarge int
	}{
		{"some", "small", 500, 5000},
		{"all", "small", 500, 5000},
		{"all", "large", 1_500_000, 9_000_000},
	} {
		w := openWriter(t, config(t, b.url("topic="+tt.topic), &inbox.Credentials{
			Basic: &inbox.BasicCredential{Username: tt.user, Password: password},
		}))
		var writers sync.WaitGroup
		for i := range 50 {
			writers.Go(func() {
				m := queue.Outgoing{ID: strconv.Itoa(i), Body: make([]byte, tt.size)}
				if i == 25 {
					m.Body = make([]byte, tt.tooLarge)
				}
				random.Read(m.Body) // which can't be compressed
				err := w.Write(t.Context(), &m)
				if errors.Is(err, queue.ErrRefused) != (i == 25) || (err != nil && i != 25) {
					t.Errorf("%s writes %d bytes to the topic %s: %v", tt.user, len(m.Body), tt.topic, err)
				}
			})
		}
		writers.Wait()
	}
}

func TestBrokerAway(t *testing.T) {
	t.Parallel()
	b := start(t, kfake.SeedTopics(1, "orders"))
	w := openWriter(t, config(t, b.url("topic=orders"), nil))
	r := open(t, config(t, b.url("topic=orders"), nil))
	m := queue.Outgoing{ID: "1", Body: []byte("{}")}
	if err := w.Write(t.Context(), &m); err != nil {
		t.Fatal(err)
	}
	next(t, r)
	b.Close()
	m.ID = "given up"
	for err := error(nil); !errors.Is(err, queue.ErrNotSent); { // once the client has noticed
		ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
		if err = w.Write(ctx, &m); err == nil {
			t.Fatal("Write = nil while the broker is away")
		}
		cancel()
	}
	if err := r.Settle(t.Context()); err == nil {
		t.Error("Settle = nil while the broker is away")
	}
	if batch, err := r.Next(t.Context(), 1); err == nil {
		t.Errorf("Next = %v while the broker is away, want an error", batch)
	}
	b.start(t)
	m.ID = "2"
	if err := w.Write(t.Context(), &m); err != nil {
		t.Fatal(err)
	}
	if all := take(t, b.client(t, kgo.ConsumeTopics("orders")), "2"); len(all) != 2 {
		t.Errorf("the topic has %v, want 1 and 2 without what was given up while the broker was away", all)
	}
	drain(t, r) // nothing follows in the topic, and yet the broker hears in the end that all is stored
}

// drain reads until the broker has heard that all is stored. It returns the ids that came.
func drain(t testing.TB, r queue.Reader) map[string]bool {
	t.Helper()
	seen := map[string]bool{}
	for t.Context().Err() == nil {
		ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
		batch, err := r.Next(ctx, 256)
		if err == nil {
			_ = r.Settle(ctx) // failures are retried
		}
		cancel()
		for _, m := range batch {
			seen[m.Header.Get(inbox.HeaderQueueID)] = true
		}
		if state, failed := r.State(t.Context()); failed == nil && state.Lag == 0 {
			return seen
		}
	}
	return seen
}

func TestSilentBroker(t *testing.T) {
	t.Parallel()
	silent, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	r := open(t, config(t, "kafka://"+silent.Addr().String()+"?topic=orders", nil))
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second) // as the relay calls it
	defer cancel()
	if _, err := r.Next(ctx, 1); err == nil || errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("Next = %v, as if the topic were only empty", err)
	}
}

// A group removes a member that stops responding, even while the member has an unsettled batch.
func TestExpelled(t *testing.T) {
	t.Parallel()
	b := start(t, kfake.SeedTopics(1, "orders"))
	client := b.client(t)
	put(t, client, "orders", queue.Outgoing{ID: "1"}, queue.Outgoing{ID: "2"})
	r := open(t, config(t, b.url("topic=orders&group=shop"), nil))
	for held := 0; held < 2; {
		held = len(next(t, r))
	}
	leave := kmsg.NewPtrLeaveGroupRequest()
	leave.Group = "shop"
	for _, m := range b.GroupInfo("shop").Members {
		member := kmsg.NewLeaveGroupRequestMember()
		member.MemberID = m.MemberID
		leave.Members = append(leave.Members, member)
	}
	if _, err := leave.RequestWith(t.Context(), client); err != nil {
		t.Fatal(err)
	}
	if err := r.Settle(t.Context()); err == nil {
		t.Error("Settle = nil by a reader that is no longer in the group")
	}
	put(t, client, "orders", queue.Outgoing{ID: "3"})
	if seen := drain(t, r); !seen["3"] {
		t.Errorf("%v came after the reader was back in the group, want 3 among them", seen)
	}
}

func TestHeaders(t *testing.T) {
	t.Parallel()
	b := start(t, kfake.SeedTopics(1, "orders"))
	header := func(name, value string) kgo.RecordHeader { return kgo.RecordHeader{Key: name, Value: []byte(value)} }
	for _, tt := range []struct {
		record     kgo.Record
		name, want string
	}{
		{kgo.Record{Headers: []kgo.RecordHeader{header("ce_id", "17")}}, "Ce-Id", "17"},
		{kgo.Record{Headers: []kgo.RecordHeader{header("message-id", "17")}}, inbox.HeaderQueueID, "17"},
		{kgo.Record{Headers: []kgo.RecordHeader{header("queue-position", "17")}}, inbox.HeaderQueuePosition, "*/0/2"},
		{kgo.Record{}, inbox.HeaderQueueID, "*/0/3"},
		{kgo.Record{Key: []byte("acme")}, inbox.HeaderQueueKey, "acme"},
		{kgo.Record{Key: []byte{0, 0, 0, 42}}, inbox.HeaderQueueKey, "0x0000002a"},
		{kgo.Record{}, inbox.HeaderQueueKey, ""},
	} {
		tt.record.Topic = "orders"
		if err := b.client(t).ProduceSync(t.Context(), &tt.record).FirstErr(); err != nil {
			t.Fatal(err)
		}
		r := open(t, config(t, b.url("topic=orders"), nil))
		got := next(t, r)[0].Header.Get(tt.name)
		if prefix, rest, ok := strings.Cut(tt.want, "*"); ok && prefix == "" {
			got = got[strings.IndexByte(got, '/'):]
			tt.want = rest
		}
		if got != tt.want {
			t.Errorf("%v is read with %s: %q, want %q", tt.record.Headers, tt.name, got, tt.want)
		}
		if err := r.Settle(t.Context()); err != nil {
			t.Fatal(err)
		}
		r.Close()
	}
}

// certificate returns one that is its own authority, and its key, both in PEM.
func certificate(t testing.TB) (certificate, key inbox.Secret) {
	t.Helper()
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), NotAfter: time.Now().Add(time.Hour), IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
		IsCA: true, BasicConstraintsValid: true,
	}
	der, err := x509.CreateCertificate(nil, template, template, public, private)
	if err != nil {
		t.Fatal(err)
	}
	pkcs8, err := x509.MarshalPKCS8PrivateKey(private)
	if err != nil {
		t.Fatal(err)
	}
	return inbox.Secret(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})),
		inbox.Secret(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: pkcs8}))
}

func TestCredentials(t *testing.T) {
	t.Parallel()
	basic := &inbox.BasicCredential{Username: user, Password: password}
	own, key := certificate(t)
	mutual := &inbox.TLSCredential{Certificate: own, Key: key, CA: own}
	server, err := mutual.Config()
	if err != nil {
		t.Fatal(err)
	}
	server.ClientAuth = tls.RequireAndVerifyClientCert
	server.ClientCAs = server.RootCAs
	login := func(kind string) []kfake.Opt {
		return []kfake.Opt{kfake.EnableSASL(), kfake.Superuser(kind, user, password)}
	}

	for name, tt := range map[string]struct {
		options     []kfake.Opt
		sasl        string
		credentials inbox.Credentials
	}{
		"PLAIN":         {login("PLAIN"), "plain", inbox.Credentials{Basic: basic}},
		"SCRAM-SHA-512": {login("SCRAM-SHA-512"), "scram-sha-512", inbox.Credentials{Basic: basic}},
		"TLS":           {[]kfake.Opt{kfake.TLS(server)}, "", inbox.Credentials{TLS: mutual}},
		"TLS and PLAIN": {append(login("PLAIN"), kfake.TLS(server)), "", inbox.Credentials{Basic: basic, TLS: mutual}},
	} {
		b := start(t, tt.options...)
		address := b.url("topic={message_type}&sasl=" + tt.sasl)
		if tt.credentials.TLS != nil {
			address = strings.Replace(address, "kafka:", "kafka+tls:", 1)
		}
		if err := openWriter(t, config(t, address, &tt.credentials)).Check(t.Context()); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// kfake doesn't support tokens, and closes the connection where a real broker returns an error.
func TestToken(t *testing.T) {
	t.Parallel()
	b := start(t, kfake.SeedTopics(1, "orders"))
	b.ControlKey(int16(kmsg.SASLHandshake), func(request kmsg.Request) (kmsg.Response, error, bool) {
		b.KeepControl()
		return request.ResponseKind(), nil, true
	})
	b.ControlKey(int16(kmsg.SASLAuthenticate), func(request kmsg.Request) (kmsg.Response, error, bool) {
		b.KeepControl()
		response := request.ResponseKind().(*kmsg.SASLAuthenticateResponse)
		if !bytes.Contains(request.(*kmsg.SASLAuthenticateRequest).SASLAuthBytes, []byte("Bearer good\x01")) {
			response.ErrorCode = kerr.SaslAuthenticationFailed.Code
		}
		return response, nil, true
	})
	for token, want := range map[string]string{"good": "", "bad": "the broker refuses the credentials"} {
		bearer := config(t, b.url("topic=orders"), &inbox.Credentials{Bearer: inbox.Secret(token)})
		oauth2 := config(t, b.url("topic=orders"), &inbox.Credentials{OAuth2: &inbox.OAuth2Credential{}})
		oauth2.Token = func(context.Context) (string, error) { return token, nil }
		for _, cfg := range []queue.Config{bearer, oauth2} {
			err := openWriter(t, cfg).Check(t.Context())
			if (err == nil) != (want == "") || (err != nil && !strings.Contains(err.Error(), want)) {
				t.Errorf("Check = %v with a %s token, want %q", err, token, want)
			}
		}
	}
}

func TestInvalid(t *testing.T) {
	t.Parallel()
	basic := &inbox.Credentials{Basic: &inbox.BasicCredential{Username: user, Password: password}}
	header := &inbox.Credentials{Headers: make([]inbox.CredentialHeader, 1)}
	for _, tt := range []struct {
		url         string
		credentials *inbox.Credentials
		field       string
	}{
		{"kafka://127.0.0.1", nil, "url"},
		{"kafka://127.0.0.1?topic=my+orders", nil, "url"},
		{"http://127.0.0.1?topic=orders", nil, "url"},
		{"kafka://127.0.0.1?topic=orders&toppic=x", nil, "url"},
		{"kafka://127.0.0.1?topic=orders&sasl=gssapi", basic, "url"},
		{"kafka://shop@127.0.0.1?topic=orders", nil, "credentials.basic"},
		{"kafka://127.0.0.1?topic=orders", &inbox.Credentials{TLS: &inbox.TLSCredential{}}, "credentials.tls"},
		{"kafka://127.0.0.1?topic=orders", header, "credentials.headers"},
	} {
		_, reader := kafka.Driver{}.Reader(config(t, tt.url, tt.credentials))
		_, writer := kafka.Driver{}.Writer(config(t, tt.url, tt.credentials))
		for _, err := range []error{reader, writer} {
			if said, ok := errors.AsType[*inbox.InvalidError](err); !ok || said.Field != tt.field {
				t.Errorf("%s is refused with %v, want an error of the field %s", tt.url, err, tt.field)
			}
		}
	}
}

// A message from a queue has that queue's headers. They must not be mistaken for headers of the next queue.
func TestHeadersOut(t *testing.T) {
	t.Parallel()
	b := start(t, kfake.SeedTopics(1, "orders"))
	m := queue.Outgoing{ID: "msg_7", Header: http.Header{"Message-Id": {"5/0/17"}, "Type": {"paid"}, "X-Shop": {"me"}}}
	if err := openWriter(t, config(t, b.url("topic=orders"), nil)).Write(t.Context(), &m); err != nil {
		t.Fatal(err)
	}
	got := take(t, b.client(t, kgo.ConsumeTopics("orders")), m.ID)[0].Header
	if want := (http.Header{"Message-Id": {m.ID}, "X-Shop": {"me"}}); !reflect.DeepEqual(got, want) {
		t.Errorf("the topic has the headers %v, want %v", got, want)
	}
}

func TestTopicOfType(t *testing.T) {
	t.Parallel()
	b := start(t, kfake.SeedTopics(1, "events.order.paid"))
	w := openWriter(t, config(t, b.url("topic=events.{message_type}"), nil))
	for kind, want := range map[string]error{
		"order.paid": nil, "order.shipped": queue.ErrUnroutable, "order/paid": queue.ErrRefused,
	} {
		if err := w.Write(t.Context(), &queue.Outgoing{ID: "1", Type: kind}); !errors.Is(err, want) {
			t.Errorf("Write = %v for a message of type %s, want %v", err, kind, want)
		}
	}
}

func TestOldest(t *testing.T) {
	t.Parallel()
	b := start(t, kfake.SeedTopics(1, "orders"))
	first := time.Now().Add(-time.Hour).Truncate(time.Millisecond)
	var records []*kgo.Record
	for i := range 3 {
		records = append(records, &kgo.Record{Topic: "orders", Timestamp: first.Add(time.Duration(i) * time.Minute)})
	}
	if err := b.client(t).ProduceSync(t.Context(), records...).FirstErr(); err != nil {
		t.Fatal(err)
	}
	r := open(t, config(t, b.url("topic=orders"), nil))
	for i := range 3 {
		for _, settled := range []bool{false, true} {
			if _, err := r.Next(t.Context(), 1); err != nil {
				t.Fatal(err)
			}
			want := first.Add(time.Duration(i) * time.Minute)
			if settled {
				if err := r.Settle(t.Context()); err != nil {
					t.Fatal(err)
				}
				want = want.Add(time.Minute)
				if i == 2 {
					want = time.Time{}
				}
			}
			if state, err := r.State(t.Context()); err != nil || !state.Oldest.Equal(want) {
				t.Errorf("State = %+v, %v; want the oldest of %s (%d, %t)", state, err, want, i, settled)
			}
		}
	}
}

func TestTransactions(t *testing.T) {
	t.Parallel()
	b := start(t, kfake.SeedTopics(1, "orders"))
	client := b.client(t, kgo.TransactionalID("shop"))
	for _, end := range []kgo.TransactionEndTry{kgo.TryAbort, kgo.TryCommit} {
		if err := client.BeginTransaction(); err != nil {
			t.Fatal(err)
		}
		put(t, client, "orders", queue.Outgoing{ID: fmt.Sprintf("committed: %t", end)})
		if err := client.EndTransaction(t.Context(), end); err != nil {
			t.Fatal(err)
		}
	}
	r := open(t, config(t, b.url("topic=orders"), nil))
	batch := next(t, r)
	if id := batch[0].Header.Get(inbox.HeaderQueueID); len(batch) != 1 || id != "committed: true" {
		t.Errorf("Next returned %d messages, the first with the id %q; want the one that was committed", len(batch), id)
	}
	if err := r.Settle(t.Context()); err != nil {
		t.Fatal(err)
	}
	if state, err := r.State(t.Context()); err != nil || state.Lag != 0 {
		t.Errorf("State = %+v, %v after all is settled", state, err)
	}
}

// Readers that come and go share the partitions. Everything is stored, and each key in its order.
func TestShared(t *testing.T) {
	t.Parallel()
	b := start(t, kfake.SeedTopics(6, "orders"))
	sharePartitions(t, b.client(t), "orders", b.url("topic=orders"))
}

func sharePartitions(t *testing.T, client *kgo.Client, topic, address string) {
	const keys, each = 20, 200
	var messages []queue.Outgoing
	for i := range keys * each {
		messages = append(messages, queue.Outgoing{Key: strconv.Itoa(i % keys), Body: []byte(strconv.Itoa(i / keys))})
	}
	put(t, client, topic, messages...)

	var mu sync.Mutex
	stored, seen := 0, map[string]int{} // by key, how many of it
	ctx, done := context.WithCancel(t.Context())
	defer done()
	var readers sync.WaitGroup
	var read func(generation int)
	read = func(generation int) {
		r := open(t, config(t, address, nil))
		defer r.Close()
		for batches := 0; ctx.Err() == nil; batches++ {
			if batches == 10 && generation < 3 {
				readers.Go(func() { read(generation + 1) })
				readers.Go(func() { read(generation + 1) })
				return // with a batch in hand
			}
			batch, err := r.Next(ctx, 16)
			if err != nil {
				continue
			}
			mu.Lock()
			for _, m := range batch {
				key := m.Header.Get(inbox.HeaderQueueKey)
				n, err := strconv.Atoi(string(m.Body))
				if err != nil || n > seen[key] {
					t.Errorf("number %s of the key %s came before number %d", m.Body, key, seen[key])
				}
				if n == seen[key] {
					seen[key]++
					stored++
				}
			}
			if stored == keys*each {
				done()
			}
			mu.Unlock()
			if batches < 9 || generation == 3 {
				_ = r.Settle(t.Context())
			}
		}
	}
	readers.Go(func() { read(0) })
	readers.Wait()
	if stored != keys*each {
		t.Errorf("%d messages of %d are stored", stored, keys*each)
	}
}

func TestLeftOut(t *testing.T) {
	t.Parallel()
	build := exec.CommandContext(t.Context(), "go", "list", "-tags", "nokafka", "-deps", "-export", ".")
	out, err := build.CombinedOutput()
	if err != nil || bytes.Contains(out, []byte("franz-go")) {
		t.Errorf("with the tag nokafka it can't be built, or needs the client: %v\n%s", err, out)
	}
}
