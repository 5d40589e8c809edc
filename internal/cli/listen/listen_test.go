package listen

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/inboxd/inboxd/client"
)

func TestNamesUnderLocalhostAreThisMachine(t *testing.T) {
	t.Parallel()
	service, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer service.Close()
	_, port, _ := net.SplitHostPort(service.Addr().String())
	offline := &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		return nil, errors.New("there is no DNS server")
	}}
	for host, want := range map[string]bool{
		"app.localhost": true, "a.b.LocalHost.": true, "notlocalhost": false, "app.localhost.invalid": false,
	} {
		conn, err := localDialer{offline}.dial(t.Context(), "tcp", net.JoinHostPort(host, port))
		if (err == nil) != want {
			t.Errorf("dial %s = %v, want a connection: %v", host, err, want)
		}
		if err == nil {
			_ = conn.Close()
		}
	}
}

func TestParseLocalURL(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"3000":                "http://localhost:3000",
		":3000/hooks":         "http://localhost:3000/hooks",
		"localhost:3000/a?b":  "http://localhost:3000/a?b",
		"https://app.test/in": "https://app.test/in",
		"0":                   "",
		"/hooks":              "",
		"ftp://app.test":      "",
	} {
		if got, err := parseLocalURL(text); (err != nil) != (want == "") || (err == nil && got.String() != want) {
			t.Errorf("parseLocalURL(%q) = %v, %v, want %q", text, got, err, want)
		}
	}
}

// scriptedService responds with the status that it has for an event's body. It also collects the finished events.
type scriptedService struct {
	output
	status   func(body string) int
	finished chan string
}

func (s *scriptedService) RoundTrip(r *http.Request) (*http.Response, error) {
	body, _ := io.ReadAll(r.Body)
	status := s.status(string(body))
	if status == 0 {
		return nil, errors.New("connection refused")
	}
	httptrace.ContextClientTrace(r.Context()).GotConn(httptrace.GotConnInfo{})
	return &http.Response{StatusCode: status, Body: http.NoBody}, nil
}

func (s *scriptedService) attempted(a *attempt) {
	if !a.retry {
		s.finished <- string(a.event.Body)
	}
}

// In each case, the local service fails for the first of two events for an hour.
func TestListenRetries(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name   string
		status int
		want   []string
	}{
		{"an unreachable service keeps the order", 0, []string{"a", "b"}},
		{"an event that keeps failing lets others pass", http.StatusBadGateway, []string{"b", "a"}},
		{"an error of the service is final", http.StatusInternalServerError, []string{"a", "b"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				fixed := time.Now().Add(time.Hour)
				service := &scriptedService{finished: make(chan string, 2), status: func(body string) int {
					if body == "a" && time.Now().Before(fixed) {
						return test.status
					}
					return http.StatusOK
				}}
				sender := &sender{
					url: &url.URL{Scheme: "http", Host: "local.test"}, timeout: time.Second,
					client: &http.Client{Transport: service}, queue: newEventQueue(), output: service,
				}
				sender.queue.add([]client.PulledMessage{{Body: []byte("a")}, {Body: []byte("b")}})
				ctx, stop := context.WithCancel(t.Context())
				defer stop()
				go func() { _ = sender.run(ctx) }()
				if got := []string{<-service.finished, <-service.finished}; !slices.Equal(got, test.want) {
					t.Errorf("the events finished in the order %q, want %q", got, test.want)
				}
			})
		})
	}
}
