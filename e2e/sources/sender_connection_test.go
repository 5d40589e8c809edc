//go:build system

package sources_test

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// Tests of senders that are no well-behaved HTTP client, and genuine all the same.

// sending is a connection to the public listener, written to by hand.
type sending struct{ *net.TCPConn }

func dialSender(t *testing.T, i *rig.Instance) sending {
	t.Helper()
	conn, err := net.Dial("tcp", strings.TrimPrefix(i.Public, "http://"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	return sending{conn.(*net.TCPConn)}
}

// send writes the request as Go's client would.
func (s sending) send(t *testing.T, r *http.Request) {
	t.Helper()
	var text bytes.Buffer
	if err := errors.Join(r.Write(&text), func() error { _, err := s.Write(text.Bytes()); return err }()); err != nil {
		t.Fatal(err)
	}
}

func (s sending) answer(t *testing.T) (int, http.Header) {
	t.Helper()
	response, err := http.ReadResponse(bufio.NewReader(s), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if _, err := io.Copy(io.Discard, response.Body); err != nil {
		t.Fatal(err)
	}
	return response.StatusCode, response.Header
}

// commitWaits reports whether holdCommits is blocking a commit.
func commitWaits(t *testing.T, w *rig.World) bool {
	return w.Count(t, `
SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND wait_event = 'advisory'`) == 1
}

// TestSenderClosesItsHalf: a request that came whole is answered, whether its sender can send more or not.
func TestSenderClosesItsHalf(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	for n, chunked := range []bool{false, true} {
		release := w.HoldCommits(t)
		conn := dialSender(t, i)
		request := rig.ShopRequest(t.Context(), i.Public, fmt.Sprint("m", n), []byte("{}"))
		if chunked {
			request.ContentLength = -1
			request.TransferEncoding = []string{"chunked"}
		}
		conn.send(t, request)
		if err := conn.CloseWrite(); err != nil {
			t.Fatal(err)
		}
		rig.Eventually(t, "the message is being committed", func() bool { return commitWaits(t, w) })
		release()
		if status, _ := conn.answer(t); status != http.StatusOK {
			t.Errorf("in chunks %t: %d, want 200", chunked, status)
		}
	}
	w.CheckClean(t)
}

// TestSenderHangsUp: a committed message counts as accepted, even if its sender has disconnected.
func TestSenderHangsUp(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	release := w.HoldCommits(t)
	conn := dialSender(t, i)
	conn.send(t, rig.ShopRequest(t.Context(), i.Public, "m1", []byte("{}")))
	rig.Eventually(t, "the message is being committed", func() bool { return commitWaits(t, w) })
	_ = conn.SetLinger(0) // a reset, not an end
	_ = conn.Close()
	// Another one behind it is answered after it.
	next := dialSender(t, i)
	next.send(t, rig.ShopRequest(t.Context(), i.Public, "m2", []byte("{}")))
	release()
	if status, _ := next.answer(t); status != http.StatusOK {
		t.Errorf("the next request: %d, want 200", status)
	}
	rig.Eventually(t, "both count as accepted", func() bool {
		return i.Metric(t, `inboxd_messages_accepted_total{source="shop"}`) == 2
	})
	if text := rig.Scrape(t, i); strings.Contains(text, "inboxd_requests_rejected_total{") {
		t.Errorf("something counts as rejected:\n%s", text)
	}
}

// TestCommitAfterTheAnswer: a message that is committed after its sender got a 503 counts, and the sender's retry is a
// duplicate.
func TestCommitAfterTheAnswer(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"answer_deadline": "100ms"}, nil)
	release := w.HoldCommits(t)
	client := &http.Client{}
	status, _, err := rig.PostShop(t.Context(), client, i.Public, "m1", []byte("{}"))
	if status != http.StatusServiceUnavailable {
		t.Errorf("while the commit is held: %d, %v, want 503", status, err)
	}
	if n := i.Metric(t, "inboxd_intake_bytes"); n == 0 {
		t.Error("a message that waits for its commit takes no room")
	}
	release()
	rig.Eventually(t, "the message counts as accepted, and its room is free", func() bool {
		return i.Metric(t, `inboxd_messages_accepted_total{source="shop"}`) == 1 &&
			i.Metric(t, "inboxd_intake_bytes") == 0
	})
}

// TestContentTypeInLatin1: a header's value is bytes. A value that isn't UTF-8 reaches the handler unchanged, also
// when the message is read from the database. Operators can read it.
func TestContentTypeInLatin1(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	types := make(chan string, 1)
	handler := rig.NewDownstream(t, func(_ http.ResponseWriter, r *http.Request, _ []byte) {
		types <- r.Header.Get("Content-Type")
	})
	rig.RegisterHandler(t, i, "books", handler.URL, nil)

	const latin1 = "text/plain; name=\"M\xfcller.txt\""
	request := rig.ShopRequest(t.Context(), i.Public, "m1", []byte("gr\xfc\xdfe"))
	request.Header.Set("Content-Type", latin1)
	request.Header.Set("User-Agent", "M\xfcller/1")
	conn := dialSender(t, i)
	conn.send(t, request)
	status, header := conn.answer(t)
	if status != http.StatusOK {
		t.Fatalf("answered %d, want 200", status)
	}
	if got := <-types; got != latin1 {
		t.Errorf("the handler got the Content-Type %q, want %q", got, latin1)
	}
	path := "/messages/" + header.Get("Inbox-Message")
	var shown client.MessageDetail
	rig.Eventually(t, "it is done", func() bool {
		i.Call(t, http.MethodGet, path, nil, &shown)
		return shown.Message.Status == client.StatusDONE
	})
	if want := "text/plain; name=\"M\uFFFDller.txt\""; shown.Message.ContentType != want {
		t.Errorf("operators see the Content-Type %q, want %q", shown.Message.ContentType, want)
	}
	i.Call(t, http.MethodPost, path+"/replay", map[string]any{}, nil)
	if got := <-types; got != latin1 {
		t.Errorf("replayed, it had the Content-Type %q, want %q", got, latin1)
	}
}

// TestGatewaysCredentials: credentials that an API gateway in front of inboxd adds are neither stored nor forwarded,
// even for messages of an earlier release. A source may still verify them.
func TestGatewaysCredentials(t *testing.T) {
	t.Parallel()
	const planted = "planted-credential"
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"settings": map[string]any{
		"signature": map[string]any{"in": "header:X-Functions-Key"}, "message_id": []string{"{header:X-Id}"},
	}}, nil)
	got := make(chan http.Header, 1)
	handler := rig.NewDownstream(t, func(_ http.ResponseWriter, r *http.Request, _ []byte) { got <- r.Header.Clone() })
	rig.RegisterHandler(t, i, "books", handler.URL, nil)
	request := rig.ShopRequest(t.Context(), i.Public, "m1", []byte("{}"))
	request.Header.Set("X-Functions-Key", request.Header.Get("X-Signature"))
	for _, name := range []string{
		"Ocp-Apim-Subscription-Key", "Cf-Access-Jwt-Assertion", "X-Goog-Iap-Jwt-Assertion", "X-Amzn-Oidc-Data",
	} {
		request.Header.Set(name, planted)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	_ = response.Body.Close()
	if response.StatusCode != http.StatusOK {
		t.Fatalf("answered %d, want 200", response.StatusCode)
	}
	if text := fmt.Sprint(<-got); strings.Contains(text, planted) {
		t.Errorf("the handler got %s", text)
	}
	n := w.Count(t, `SELECT count(*) FROM inbox_message WHERE position($1::bytea IN headers) > 0`, []byte(planted))
	if n != 0 {
		t.Errorf("%d rows have it", n)
	}
	path := "/messages/" + response.Header.Get("Inbox-Message")
	rig.Eventually(t, "it is done", func() bool {
		return w.Count(t, `SELECT count(*) FROM outcome WHERE result = 'DONE'`) == 1
	})
	w.Exec(t, `UPDATE inbox_message SET headers = headers || $1::bytea`,
		[]byte("Cf-Access-Jwt-Assertion: "+planted+"\r\n"))
	var shown any
	i.Call(t, http.MethodGet, path, nil, &shown)
	i.Call(t, http.MethodPost, path+"/replay", map[string]any{}, nil)
	if text := fmt.Sprint(shown, <-got); strings.Contains(text, planted) || !strings.Contains(text, "***") {
		t.Errorf("of a message of before is told %s", text)
	}
}
