//go:build system

package sqs_test

import (
	"context"
	"crypto/rand"
	"net"
	"net/http"
	"os"
	"slices"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
	"github.com/inboxd/inboxd/internal/part/queue/queuetest"
	"github.com/inboxd/inboxd/internal/part/queue/sqs"
	"github.com/inboxd/inboxd/internal/testing/long"
	"github.com/inboxd/inboxd/internal/testing/sqstest"
	"github.com/inboxd/inboxd/internal/testing/waiting"
)

func TestMain(m *testing.M) {
	if err := os.Setenv("AWS_EC2_METADATA_DISABLED", "true"); err != nil {
		panic(err)
	}
	waiting.Parallel(8)
	os.Exit(m.Run())
}

// onEachServer runs a test against ElasticMQ, and in the long run also against moto.
func onEachServer(t *testing.T, test func(*testing.T, *sqstest.Server)) {
	t.Parallel()
	t.Run("ElasticMQ", func(t *testing.T) { test(t, sqstest.ElasticMQ(t)) })
	if long.Or(false, true) {
		t.Run("moto", func(t *testing.T) { test(t, sqstest.Moto(t)) })
	}
}

func config(t testing.TB, url string, keys *inbox.Credentials) queue.Config {
	t.Helper()
	u, err := inbox.ParseQueueURL(url)
	must(t, err)
	return queue.Config{URL: u, Credentials: keys, Dial: new(net.Dialer).DialContext}
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newWriter(t testing.TB, endpoint, name string) queue.Writer {
	t.Helper()
	w, err := sqs.Driver{}.Writer(config(t, sqstest.URL(endpoint, name), sqstest.Keys()))
	must(t, err)
	t.Cleanup(w.Close)
	return w
}

func newReader(t testing.TB, endpoint, name string) queue.Reader {
	t.Helper()
	r, err := sqs.Driver{}.Reader(config(t, sqstest.URL(endpoint, name), sqstest.Keys()))
	must(t, err)
	t.Cleanup(r.Close)
	return r
}

func outgoing(body, key string) *queue.Outgoing {
	return &queue.Outgoing{ID: "msg_1", Delivery: rand.Text(), Key: key, Body: []byte(body)}
}

// oneGroup writes all messages to one FIFO group, which is where SQS keeps the order that queuetest expects.
type oneGroup struct{ sqs.Driver }

type oneGroupWriter struct{ queue.Writer }

func (d oneGroup) Writer(cfg queue.Config) (queue.Writer, error) {
	w, err := d.Driver.Writer(cfg)
	return oneGroupWriter{w}, err
}

func (w oneGroupWriter) Write(ctx context.Context, m *queue.Outgoing) error {
	grouped := *m
	grouped.Key = "all"
	return w.Writer.Write(ctx, &grouped)
}

func TestContract(t *testing.T) {
	t.Parallel()
	s := sqstest.ElasticMQ(t)
	url := sqstest.URL(s.Front(t).Endpoint, "QUEUE.fifo")
	queuetest.Run(t, queuetest.Broker{
		Driver: oneGroup{}, Source: url, Handler: url, Credentials: sqstest.Keys(), TooLarge: 1 << 20,
		Make:   func(t testing.TB, name string) { s.Make(t, name+".fifo") },
		Delete: func(t testing.TB, name string) { s.Delete(t, name+".fifo") },
		Put: func(t testing.TB, name string, messages ...queue.Outgoing) {
			var put []sqstest.Message
			for _, m := range messages {
				put = append(put, sqstest.Message{Body: string(m.Body), Group: "all", Attributes: map[string]string{
					"Message-Id": m.ID, "Type": m.Type, "Ordering-Key": m.Key, "X-Shop": m.Header.Get("X-Shop"),
				}})
			}
			s.Put(t, name+".fifo", put...)
		},
		Take: func(t testing.TB, name, last string) (all []queue.Outgoing) {
			for _, m := range s.Drain(t, name+".fifo") {
				all = append(all, queue.Outgoing{
					ID: m.Header("Message-Id"), Type: m.Attributes["Type"], Body: []byte(m.Body),
					Header: http.Header{"X-Shop": {m.Header("X-Shop")}},
				})
			}
			return all[:slices.IndexFunc(all, func(m queue.Outgoing) bool { return m.ID == last })+1]
		},
	})
}
