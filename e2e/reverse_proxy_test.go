package e2e

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
)

func TestDetailsBehindProxy(t *testing.T) {
	t.Parallel()
	i := newWorld(t).start(t)
	team := i.team(t)
	i.ask(t, http.StatusCreated, http.MethodPost, "/sources",
		`{"name": "ship-in", "provider": "queue", "queue": "amqp://`+freeAddresses(t, 1)[0]+`/?queue=a"}`)
	namesSource := func(path string, headers ...string) bool {
		status, answer := exchange(t, http.MethodGet, i.admin+path, "", headers...)
		return status == http.StatusOK && strings.Contains(answer, "ship-in")
	}
	for _, path := range []string{"/readyz", "/metrics"} {
		eventually(t, path+" names the source to a local program", func() bool { return namesSource(path) })
		eventually(t, path+" names it to a token for everything", func() bool {
			return namesSource(path, "X-Forwarded-For", "192.0.2.1", "Authorization", "Bearer "+i.token)
		})
		for _, headers := range [][]string{
			{"X-Forwarded-For", "192.0.2.1"},
			{"Forwarded", "for=192.0.2.1"},
			{"X-Real-IP", "192.0.2.1"},
			{"Host", "inboxd.example.com"},
			{"Via", "1.1 proxy", "Authorization", "Bearer " + team.token},
		} {
			if namesSource(path, headers...) {
				t.Errorf("%s names a source to a request with %s", path, headers[0])
			}
		}
	}
	eventually(t, "a probe through a proxy is answered", func() bool {
		_, answer := exchange(t, http.MethodGet, i.admin+"/readyz", "", "Via", "1.1 proxy", "Authorization", "Bearer no")
		return answer == "ready\n"
	})

	// nginx forwards so by default.
	address := strings.TrimPrefix(i.admin, "http://")
	conn, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	fmt.Fprintf(conn, "GET /metrics HTTP/1.0\r\nHost: %s\r\nConnection: close\r\n\r\n", address)
	if answer, _ := io.ReadAll(conn); !strings.HasPrefix(string(answer), "HTTP/1.0 401") {
		t.Errorf("/metrics answers HTTP/1.0 with %.20q", answer)
	}

	team.ask(t, http.StatusCreated, http.MethodPost, "/sources", `{"name": "pay-in", "provider": "none"}`)
	registerHandler(t, team, "pay-peek", i.admin+"/metrics", map[string]any{"sources": []string{"pay-in"}})
	answer := team.ask(t, http.StatusOK, http.MethodPost, "/handlers/pay-peek/ping", "")
	if !strings.Contains(answer, `"response_status":401`) {
		t.Errorf("a handler that leads to /metrics gets %.200s", answer)
	}
}
