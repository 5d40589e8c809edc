package rig

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"
)

// ShopAndBooks is an instance with the source shop and the handler books.
func ShopAndBooks(t *testing.T) (*World, *Instance) {
	t.Helper()
	w := NewWorld(t)
	i := w.Start(t)
	RegisterShop(t, i)
	RegisterHandler(t, i, "books", "http://127.0.0.1:9", map[string]any{"paused": true})
	return w, i
}

// Downstream is a handler that counts its requests by webhook-id.
type Downstream struct {
	*httptest.Server
	mu     sync.Mutex
	got    map[string]int
	Answer func(w http.ResponseWriter, r *http.Request, body []byte) // nil answers 200
}

// NewDownstream starts a handler. If answer is nil, it answers 200.
func NewDownstream(t *testing.T, answer func(http.ResponseWriter, *http.Request, []byte)) *Downstream {
	t.Helper()
	d := &Downstream{got: make(map[string]int), Answer: answer}
	d.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			return
		}
		d.mu.Lock()
		d.got[r.Header.Get("Webhook-Id")]++
		d.mu.Unlock()
		if d.Answer != nil {
			d.Answer(w, r, body)
		}
	}))
	t.Cleanup(d.Close)
	return d
}

// Distinct returns the number of different messages that have arrived.
func (d *Downstream) Distinct() int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return len(d.got)
}

// ShopSecret signs the shop's messages: X-Signature is the hex HMAC of the body, X-Id the id.
const ShopSecret = "a secret of the shop"

// RegisterShop registers the source shop.
func RegisterShop(t *testing.T, i *Instance) {
	t.Helper()
	i.Call(t, http.MethodPost, "/sources", map[string]any{
		"name": "shop", "provider": "hmac", "secrets": []string{ShopSecret},
		"settings": map[string]any{
			"signature":    map[string]any{"in": "header:X-Signature"},
			"message_id":   []string{"{header:X-Id}"},
			"message_type": []string{"{header:X-Type}"},
		},
	}, nil)
}

// RegisterHandler registers a handler for all sources, with short backoffs. It has no order, extra attempts or breaker,
// so a test can count its attempts. If a lease must expire in the test, set a short timeout. The lease is 15 s longer
// than the timeout.
func RegisterHandler(t *testing.T, i *Instance, name, url string, more map[string]any) {
	t.Helper()
	handler := map[string]any{
		"name": name, "url": url, "sources": []string{"*"}, "timeout": "20s", "concurrency": 20,
		"backoff_base": "100ms", "backoff_cap": "1s", "max_retry_count": 20,
		"ordering": "none", "pass_rejected": false, "breaker_failures": 0,
	}
	maps.Copy(handler, more)
	i.Call(t, http.MethodPost, "/handlers", handler, nil)
}

// ShopRequest signs a message of the shop.
func ShopRequest(ctx context.Context, to, id string, body []byte) *http.Request {
	mac := hmac.New(sha256.New, []byte(ShopSecret))
	mac.Write(body)
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, to+"/in/shop", bytes.NewReader(body))
	if err != nil {
		panic(err)
	}
	request.Header.Set("X-Id", id)
	request.Header.Set("X-Type", "paid")
	request.Header.Set("X-Signature", hex.EncodeToString(mac.Sum(nil)))
	request.Header.Set("Content-Type", "application/json")
	return request
}

// PostShop posts a message, and returns the response's status and header; status 0 means that there was none.
func PostShop(ctx context.Context, client *http.Client, to, id string, body []byte) (int, http.Header, error) {
	response, err := client.Do(ShopRequest(ctx, to, id, body))
	if err != nil {
		return 0, nil, err
	}
	defer response.Body.Close()
	_, err = io.Copy(io.Discard, response.Body)
	return response.StatusCode, response.Header, err
}

// PostOne posts a message of the shop, which must get the status.
func PostOne(t *testing.T, i *Instance, id string, want int) {
	t.Helper()
	status, _, err := PostShop(t.Context(), http.DefaultClient, i.Public, id, []byte("{}"))
	if err != nil || status != want {
		t.Fatalf("%s was answered %d, %v; want %d", id, status, err, want)
	}
}

// MustPost posts a message of the shop that is answered 200, and returns the numbers of the messages that it became.
func (i *Instance) MustPost(t *testing.T, id, body string) string {
	t.Helper()
	status, header, err := PostShop(t.Context(), http.DefaultClient, i.Public, id, []byte(body))
	if err != nil || status != http.StatusOK {
		t.Fatalf("%s with %s was answered %d, %v, want 200", id, body, status, err)
	}
	return header.Get("Inbox-Message")
}

// Answers creates a handler that responds to each message with the given status, and counts the requests.
func Answers(t *testing.T, status func(id string) int) (url string, requests *atomic.Int64) {
	requests = &atomic.Int64{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		w.WriteHeader(status(r.Header.Get("Inbox-Message-Id")))
	}))
	t.Cleanup(server.Close)
	return server.URL, requests
}

// PostToShop posts messages with the given ids.
func PostToShop(t *testing.T, i *Instance, body string, ids ...string) {
	t.Helper()
	for _, id := range ids {
		if status, _, err := PostShop(t.Context(), http.DefaultClient, i.Public, id, []byte(body)); status != 200 {
			t.Fatalf("posting %s: %d, %v", id, status, err)
		}
	}
}

// Post posts a message of the shop for each id. Each must be accepted.
func (i *Instance) Post(t *testing.T, ids ...string) {
	t.Helper()
	for _, id := range ids {
		if status, _, err := PostShop(t.Context(), http.DefaultClient, i.Public, id,
			[]byte(`{"body of":"`+id+`"}`)); status != http.StatusOK {
			t.Fatalf("%s: %d %v", id, status, err)
		}
	}
}

// PostMany posts n messages of the shop. Each must be accepted.
func PostMany(t *testing.T, i *Instance, n int) {
	t.Helper()
	for m := range n {
		status, _, err := PostShop(t.Context(), http.DefaultClient, i.Public, fmt.Sprint("m-", m), []byte("{}"))
		if status != http.StatusOK {
			t.Fatalf("post = %d, %v", status, err)
		}
	}
}
