//go:build system

package commands_test

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/program"
)

// stream is an open GET /tail.
type stream struct {
	*http.Response
	lines *bufio.Scanner
}

// event is an event of the stream. kind is empty if the event has only an id.
type event struct{ kind, data, id string }

// openTail calls GET /tail. It doesn't have to be answered with a stream.
func openTail(t *testing.T, i *rig.Instance, query, lastEventID string) *stream {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	t.Cleanup(cancel)
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, i.Admin+"/api/v1/tail"+query, nil)
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set("Authorization", "Bearer "+i.Token)
	if lastEventID != "" {
		request.Header.Set("Last-Event-ID", lastEventID)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = response.Body.Close() })
	s := &stream{Response: response, lines: bufio.NewScanner(response.Body)}
	s.lines.Buffer(nil, 1<<20)
	return s
}

// next reads an event; ok is false at the stream's end.
func (s *stream) next() (e event, ok bool) {
	for s.lines.Scan() {
		switch field, value, _ := strings.Cut(s.lines.Text(), ": "); field {
		case "event":
			e.kind = value
		case "data":
			e.data = value
		case "id":
			e.id = value
		case "":
			return e, true
		}
	}
	return e, false
}

// told reads n events, and describes them by message id.
func (s *stream) told(t *testing.T, n int) (told []string, events []event) {
	t.Helper()
	for len(events) < n {
		e, ok := s.next()
		if !ok {
			t.Fatalf("the stream has ended after %q: %v", told, s.lines.Err())
		}
		if e.kind == "" {
			continue
		}
		var data struct {
			MessageID string `json:"message_id"`
			Status    string
		}
		if err := json.Unmarshal([]byte(e.data), &data); err != nil {
			t.Fatal(err)
		}
		if e.kind == "message" {
			data.Status = "stored"
		}
		told, events = append(told, data.MessageID+" "+data.Status), append(events, e)
	}
	return told, events
}

// TestTailStream reads a stream, is cut off after its first event, and goes on at another instance.
func TestTailStream(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	other := w.Start(t)
	rig.RegisterShop(t, i)
	down := rig.NewDownstream(t, nil)
	rig.RegisterHandler(t, i, "books", down.URL, nil)

	s := openTail(t, i, "?source=shop", "")
	if s.StatusCode != http.StatusOK || s.Header.Get("Content-Type") != "text/event-stream" {
		t.Fatalf("GET /tail = %s, %s", s.Status, s.Header.Get("Content-Type"))
	}
	begin, ok := s.next()
	if !ok || begin.id == "" || begin.kind != "" {
		t.Errorf("a stream begins with %+v", begin)
	}
	i.Post(t, "first")
	told, events := s.told(t, 2)
	if want := []string{"first stored", "first DONE"}; !slices.Equal(told, want) {
		t.Errorf("the stream tells %q, want %q", told, want)
	}
	if text := fmt.Sprint(events); strings.Contains(text, "body of") || strings.Contains(text, rig.ShopSecret) {
		t.Errorf("the stream tells too much: %s", text)
	}
	if e, ok := s.next(); !ok || e.kind != "" || e.id == "" {
		t.Errorf("without an event the stream tells %+v, want an id within 15 s", e)
	}
	_ = s.Body.Close()

	other.Post(t, "second")
	s = openTail(t, other, "?source=shop", events[0].id)
	// Within one poll, messages are reported before deliveries.
	if told, _ := s.told(t, 3); !slices.Equal(told, []string{"first DONE", "second stored", "second DONE"}) &&
		!slices.Equal(told, []string{"second stored", "first DONE", "second DONE"}) {
		t.Errorf("after the first event the stream tells %q", told)
	}
	s = openTail(t, i, "?source=shop", begin.id)
	if told, _ := s.told(t, 4); told[0] != "first stored" || told[3] != "second DONE" {
		t.Errorf("from its beginning the stream tells %q", told)
	}
	s = openTail(t, i, "?status=DONE&since="+time.Now().Add(-time.Hour).UTC().Format(time.RFC3339), "")
	if told, _ := s.told(t, 4); !slices.Equal(told, []string{
		"first stored", "second stored", "first DONE", "second DONE",
	}) {
		t.Errorf("since an hour ago the stream tells %q", told)
	}

	for query, want := range map[string]int{
		"?source=shop&status=DONE": http.StatusBadRequest, "?since=yesterday": http.StatusBadRequest,
		"?limit=5": http.StatusBadRequest, "?source=none": http.StatusUnprocessableEntity,
		"?status=NONE": http.StatusUnprocessableEntity,
	} {
		if s := openTail(t, i, query, events[0].id); s.StatusCode != want {
			t.Errorf("GET /tail%s = %s, want %d", query, s.Status, want)
		}
	}

	s = openTail(t, i, "", "")
	w.Exec(t, `UPDATE token SET revoked_at = now()`)
	for ok := true; ok; _, ok = s.next() {
	}
	if err := s.lines.Err(); err != nil {
		t.Errorf("a stream whose token is revoked ends with %v", err)
	}
}

// TestTailLimit opens the maximum number of streams, which must not affect the rest of the API. A token that is
// limited to some sources can't use all of them.
func TestTailLimit(t *testing.T) {
	t.Parallel()
	i := rig.NewWorld(t).Start(t)
	var made struct{ Secret string }
	i.Call(t, http.MethodPost, "/tokens", map[string]any{
		"name": "some", "role": "read", "sources": []string{"shop"}, "handlers": []string{"*"},
	}, &made)
	some := *i
	some.Token = made.Secret
	var streams []*stream
	for _, test := range []struct {
		who  *rig.Instance
		most int
	}{{&some, 20}, {i, 80}} {
		for n := 0; ; n++ {
			s := openTail(t, test.who, "", "")
			if s.StatusCode == http.StatusOK {
				streams = append(streams, s)
				continue
			}
			text, _ := io.ReadAll(s.Body)
			if s.StatusCode != http.StatusServiceUnavailable || !strings.Contains(string(text), "too-many-streams") ||
				s.Header.Get("Retry-After") == "" {
				t.Errorf("one stream more than there are = %s %s", s.Status, text)
			}
			if n != test.most {
				t.Errorf("%d streams, want %d", n, test.most)
			}
			break
		}
	}
	i.Call(t, http.MethodGet, "/messages", nil, nil)
	_ = streams[0].Body.Close()
	rig.Eventually(t, "the place of a stream that has ended is free", func() bool {
		return openTail(t, &some, "", "").StatusCode == http.StatusOK
	})
}

// TestTailCommand follows a tail over a killed instance and a stopped one: every message comes once.
func TestTailCommand(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	addresses := rig.FreeAddresses(t, 2)
	p := w.StartProcess(t, addresses[0], addresses[1])
	rig.RegisterShop(t, &p.Instance)
	var out, complaints rig.LockedBuffer
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	ended := make(chan int, 1)
	go func() {
		ended <- program.Run(ctx, []string{
			"tail", "--since", "1h", "--json", "--status", "UNROUTED", "--url", p.Admin,
			"--token", w.Token,
		}, &out, &complaints, nil)
	}()
	want := []string{}
	check := func(ids ...string) {
		t.Helper()
		want = append(want, ids...)
		var got []string
		rig.Eventually(t, "the tail tells all messages", func() bool {
			got = nil
			for line := range strings.Lines(out.String()) {
				var e client.TailEvent
				if err := json.Unmarshal([]byte(line), &e); err != nil || e.Message == nil {
					t.Fatalf("%q: %v", line, err)
				}
				got = append(got, e.Message.MessageID)
			}
			return len(got) >= len(want)
		})
		if !slices.Equal(got, want) {
			t.Errorf("the tail tells %q, want %q", got, want)
		}
	}
	p.Post(t, "before")
	check("before")
	p.Kill()
	p = w.StartProcess(t, addresses[0], addresses[1], "--drain-delay", "0s")
	p.Post(t, "after a kill")
	check("after a kill")

	p.Signal(syscall.SIGTERM)
	<-p.Exited
	if code := p.Cmd.ProcessState.ExitCode(); code != 0 {
		t.Errorf("it ended with status %d, want 0: an open stream doesn't hold it up", code)
	}
	p = w.StartProcess(t, addresses[0], addresses[1])
	p.Post(t, "after a stop")
	check("after a stop")
	cancel()
	if status := <-ended; status != 0 || !strings.Contains(complaints.String(), "reconnecting") {
		t.Errorf("inboxd tail ended with %d: %s", status, complaints.String())
	}

	// Before it has begun, and when it can't go on, it fails.
	if status := program.Run(t.Context(), []string{"tail", "--url", p.Admin, "--token", "wrong"}, &out, &out,
		nil); status != rig.ExitRefused {
		t.Errorf("a wrong token: %d, want %d", status, rig.ExitRefused)
	}
	lately := []string{"tail", "--since", "lately", "--url", p.Admin, "--token", w.Token}
	if status := program.Run(t.Context(), lately, &out, &out, nil); status != 2 {
		t.Errorf("--since lately: %d, want 2", status)
	}
	ctx, cancel = context.WithCancel(t.Context())
	defer cancel()
	api, err := client.New(p.Admin, w.Token)
	if err != nil {
		t.Fatal(err)
	}
	stop := errors.New("enough")
	if err := api.Follow(ctx, client.TailParams{Since: new(time.Now().Add(-time.Hour))}, func(error) {},
		func(client.TailEvent) error { return stop }); !errors.Is(err, stop) {
		t.Errorf("Follow = %v, want %v", err, stop)
	}
}
