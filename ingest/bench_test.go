package ingest

import (
	"bufio"
	"bytes"
	"context"
	"io"
	"net"
	"net/http"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/go-chi/chi/v5"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// instantStore reports every message as stored immediately.
type instantStore struct{}

func (instantStore) Insert(_ context.Context, _ int64, batch []inbox.Message) ([]inbox.Stored, error) {
	return make([]inbox.Stored, len(batch)), nil
}

// BenchmarkServe measures the cost of a request without the database: HTTP, verification and batching.
func BenchmarkServe(b *testing.B) {
	catalog, err := providers.Embedded()
	if err != nil {
		b.Fatal(err)
	}
	source, err := catalog.Mock("stripe", "")
	if err != nil {
		b.Fatal(err)
	}
	source.Name = "shop"
	source.Enabled = true
	verifier, err := catalog.Configure(source)
	if err != nil {
		b.Fatal(err)
	}
	signed, err := verifier.Sign(providers.Draft{
		Path: "/in/shop", URL: "https://hooks.example.com/in/shop", Now: time.Now(),
	})
	if err != nil {
		b.Fatal(err)
	}
	server := New(Config{
		Store: instantStore{}, Snapshots: &fakeSnapshots{
			current: &inbox.Snapshot{Version: 1, Sources: []*inbox.Source{source}},
		},
		Configure: catalog.Configure, Registerer: prometheus.NewRegistry(),
	})
	router := chi.NewRouter()
	mount(router, server)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		b.Fatal(err)
	}
	go func() { _ = server.Run(b.Context()) }()
	public := &http.Server{Handler: router, ReadTimeout: time.Minute} // the gateway sets deadlines too
	defer public.Close()
	go func() { _ = public.Serve(listener) }()

	var request bytes.Buffer
	r, err := http.NewRequestWithContext(b.Context(), http.MethodPost, "http://shop.test/in/shop",
		bytes.NewReader(signed.Body))
	if err != nil {
		b.Fatal(err)
	}
	r.Header = signed.Header
	if err := r.Write(&request); err != nil {
		b.Fatal(err)
	}
	b.ReportAllocs()
	b.SetParallelism(64 / runtime.GOMAXPROCS(0))
	b.RunParallel(func(pb *testing.PB) {
		conn, err := net.Dial("tcp", listener.Addr().String())
		if err != nil {
			b.Error(err)
			return
		}
		defer conn.Close()
		in := bufio.NewReader(conn)
		for pb.Next() {
			_, _ = conn.Write(request.Bytes())
			response, err := http.ReadResponse(in, nil)
			if err != nil || response.StatusCode != http.StatusOK {
				b.Errorf("answer = %v, %v", response, err)
				return
			}
			_, _ = io.Copy(io.Discard, response.Body)
			_ = response.Body.Close()
		}
	})
}

// BenchmarkManyParameters measures the cost of hiding the credentials in a forged request's query.
func BenchmarkManyParameters(b *testing.B) {
	for _, n := range []int{1, 300, 3000} {
		r := &providers.Request{Header: http.Header{}}
		parameters := make([]string, n)
		for i := range n {
			parameters[i] = "key=" + strconv.Itoa(i)
			r.Header.Set("H"+strconv.Itoa(i), "v")
		}
		r.RawQuery = strings.Join(parameters, "&")
		b.Run(strconv.Itoa(n), func(b *testing.B) {
			for b.Loop() {
				withoutQueryCredentials(r, nil)
			}
		})
	}
	// Every position in the header starts like many parameters.
	r := &providers.Request{Header: http.Header{"H": {strings.Repeat("a", 32_000)}}}
	for i := range 240 {
		r.RawQuery += strings.Repeat("a", i) + "key=1&"
	}
	b.Run("similar", func(b *testing.B) {
		for b.Loop() {
			withoutQueryCredentials(r, nil)
		}
	})
}
