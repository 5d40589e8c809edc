package api_test

import (
	"bytes"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/inboxd/inboxd/api"
)

// stalledClient reads nothing of a response until resume is closed.
type stalledClient struct {
	*httptest.ResponseRecorder
	writing func()
	resume  chan struct{}
}

func (c stalledClient) Write(data []byte) (int, error) {
	c.writing()
	<-c.resume
	return c.ResponseRecorder.Write(data)
}

// TestListenersShareABudget: while one response waits for its client, the next poll gets less, and loses no message.
func TestListenersShareABudget(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	g.must(t, 201, "POST", "/api/v1/sources", stripeSource)
	created := into[api.CreatedListener](t, g.must(t, 201, "POST", "/api/v1/listeners", `{"name": "laptop"}`))
	g.store(t, "a", "b", "c")
	const enlarge = `UPDATE inbox_message SET body = convert_to(repeat(message_id, 2 << 20), 'UTF8')`
	if _, err := g.pool.Exec(t.Context(), enlarge); err != nil {
		t.Fatal(err)
	}
	const path = "/api/v1/listeners/laptop/pull"
	from := func(cursor string) string { return fmt.Sprintf(`{"cursor": %q, "wait": "10s"}`, cursor) }
	poll := func(cursor, want string) string {
		t.Helper()
		page := into[api.PulledMessages](t, g.must(t, 200, "POST", path, from(cursor)))
		var got []byte
		for _, m := range page.Items {
			got = append(got, m.Body[0])
			if !bytes.Equal(m.Body, bytes.Repeat(m.Body[:1], 2<<20)) {
				t.Errorf("the body of message %s is damaged", m.ID)
			}
		}
		if string(got) != want {
			t.Fatalf("the poll gets the messages %q, want %q", got, want)
		}
		return page.Cursor
	}

	writing := make(chan struct{})
	resume := make(chan struct{})
	request := httptest.NewRequest(http.MethodPost, path, strings.NewReader(from(created.Cursor)))
	request.Header = http.Header{"Authorization": {"Bearer " + g.token}, "Content-Type": {"application/json"}}
	var stalled sync.WaitGroup
	stalled.Go(func() {
		client := stalledClient{httptest.NewRecorder(), sync.OnceFunc(func() { close(writing) }), resume}
		g.handler.ServeHTTP(client, request)
	})
	finish := sync.OnceFunc(func() { close(resume); stalled.Wait() })
	defer finish()
	<-writing
	cursor := poll(created.Cursor, "a")
	finish()
	poll(cursor, "bc")
}
