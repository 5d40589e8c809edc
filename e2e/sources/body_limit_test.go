//go:build system

package sources_test

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// Tests of a source's requirements besides the signature.

// endless is a body that never ends. It counts the bytes that were read.
type endless struct{ taken atomic.Int64 }

func (e *endless) Read(p []byte) (int, error) {
	e.taken.Add(int64(len(p)))
	return len(p), nil
}

// TestOversizedBodies: a body over the limit is refused without being read to its end.
func TestOversizedBodies(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"body_limit": 1000}, nil)
	for name, length := range map[string]int64{"told by Content-Length": 1 << 40, "in chunks": -1} {
		body := &endless{}
		request := rig.ShopRequest(t.Context(), i.Public, "m1", nil)
		request.Body = io.NopCloser(body)
		request.ContentLength = length
		response, err := (&http.Client{Transport: &http.Transport{}}).Do(request)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		_ = response.Body.Close()
		if response.StatusCode != http.StatusRequestEntityTooLarge || !response.Close {
			t.Errorf("%s: answered %d, and the connection closes: %t; want 413 and true", name, response.StatusCode,
				response.Close)
		}
		// The allowance is for the socket buffers, which fill before the connection is closed.
		if taken := body.taken.Load(); taken > 64<<20 {
			t.Errorf("%s: %d bytes were sent to a limit of 1000", name, taken)
		}
	}

	// Any limit stops an endless body. Only the source's limit stops this one.
	request := rig.ShopRequest(t.Context(), i.Public, "m2", []byte(strings.Repeat("x", 1001)))
	request.ContentLength = -1
	response, err := (&http.Client{Transport: &http.Transport{}}).Do(request)
	if err != nil {
		t.Fatal(err)
	}
	_ = response.Body.Close()
	if response.StatusCode != http.StatusRequestEntityTooLarge {
		t.Errorf("1001 bytes in chunks: answered %d, want 413", response.StatusCode)
	}

	if n := i.Metric(t, "inboxd_intake_bytes"); n != 0 {
		t.Errorf("%v bytes are still reserved", n)
	}
	if n := w.Count(t, `SELECT (SELECT count(*) FROM inbox_message) + (SELECT count(*) FROM inbox_key)`); n != 0 {
		t.Errorf("%d rows of messages that did not come whole", n)
	}
}

// TestStalledBodies: senders that announce large bodies and send little don't use up the memory for other requests.
func TestStalledBodies(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t, func(cfg *gateway.Config) { cfg.Settings.BodyLimit, cfg.Settings.IntakeBytes = 32<<20, 64<<20 })
	rig.RegisterShop(t, i)
	for range 10 {
		conn, err := net.Dial("tcp", strings.TrimPrefix(i.Public, "http://"))
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		_, _ = fmt.Fprintf(conn, "POST /in/shop HTTP/1.1\r\nHost: x\r\nContent-Length: %d\r\n\r\n%s", 32<<20,
			strings.Repeat("x", 300<<10))
	}
	rig.Eventually(t, "each has room for what it sent",
		func() bool { return i.Metric(t, "inboxd_intake_bytes") == 10*(512<<10) })
	if status, _, err := rig.PostShop(t.Context(), &http.Client{}, i.Public, "m1",
		[]byte(`"`+strings.Repeat("x", 20<<20)+`"`)); status != http.StatusOK {
		t.Errorf("a large message beside them: %d, %v", status, err)
	}
}

// TestBodyLimits: a source uses its provider's body limit, unless it sets its own.
func TestBodyLimits(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t, func(cfg *gateway.Config) { cfg.Settings.BodyLimit, cfg.Settings.IntakeBytes = 1<<20, 4<<20 })
	const secret = "It's a Secret to Everybody"
	i.Call(t, http.MethodPost, "/sources", map[string]any{
		"name": "code", "provider": "github",
		"secrets": []string{secret},
	}, nil)
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	verifier, err := catalog.Configure(&inbox.Source{Provider: "github", Secrets: []inbox.Secret{secret}})
	if err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct {
		name            string
		limit           int // of the source
		megabytes, want int
	}{
		{"more than the server takes by itself", 0, 2, http.StatusOK},
		{"more than the source allows", 1 << 20, 2, http.StatusRequestEntityTooLarge},
		{"more than the instance has room for", 100 << 20, 5, http.StatusRequestEntityTooLarge},
	} {
		i.Call(t, http.MethodPatch, "/sources/code", map[string]any{"body_limit": tt.limit}, nil)
		signed, err := verifier.Sign(providers.Draft{
			Path: "/in/code", Now: time.Now(),
			Body: []byte(`"` + strings.Repeat("x", tt.megabytes<<20) + `"`),
		})
		if err != nil {
			t.Fatal(err)
		}
		if status := i.PostSigned(t, signed); status != tt.want {
			t.Errorf("%s: answered %d, want %d", tt.name, status, tt.want)
		}
	}
}

// TestAnswerDeadline: a provider with a deadline gets a 503 in time if the commit is slow. If the commit succeeds
// later, the provider's retry is a duplicate.
func TestAnswerDeadline(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t, func(cfg *gateway.Config) { cfg.Settings.CommitTimeout = time.Minute })
	rig.RegisterShop(t, i)
	client := &http.Client{}
	for id, change := range map[string]map[string]any{
		"by the sheet": {"settings": map[string]any{
			"signature": map[string]any{"in": "header:X-Signature"}, "message_id": "{header:X-Id}",
			"answer": map[string]any{"deadline": "100ms"},
		}},
		"by the source": {"answer_deadline": "99ms"},
	} {
		i.Call(t, http.MethodPatch, "/sources/shop", change, nil)
		release := w.HoldCommits(t)
		status, header, err := rig.PostShop(t.Context(), client, i.Public, id, []byte("{}"))
		if status != http.StatusServiceUnavailable || header.Get("Retry-After") == "" {
			t.Errorf("%s: %d, %v, want 503 with Retry-After while the commit is held", id, status, err)
		}
		release()
		rig.Eventually(t, "the message is stored after all", func() bool {
			return w.Count(t, `SELECT count(*) FROM inbox_message WHERE message_id = $1`, id) == 1
		})
		i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"answer_deadline": "1m"}, nil)
		status, header, err = rig.PostShop(t.Context(), client, i.Public, id, []byte("{}"))
		if status != http.StatusOK || header.Get("Inbox-Duplicate") != "true" {
			t.Errorf("%s, sent again: %d, duplicate %q, %v", id, status, header.Get("Inbox-Duplicate"), err)
		}
		i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"answer_deadline": "0s"}, nil)
	}
	w.CheckClean(t)
}
