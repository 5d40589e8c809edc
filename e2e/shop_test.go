package e2e

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
)

// shopAndBooks is an instance with the source shop and the handler books.
func shopAndBooks(t *testing.T) (*world, *instance) {
	t.Helper()
	w := newWorld(t)
	i := w.start(t)
	registerShop(t, i)
	registerHandler(t, i, "books", "http://127.0.0.1:9", map[string]any{"paused": true})
	return w, i
}

// downstream is a handler that counts its requests by webhook-id.
type downstream struct {
	*httptest.Server
	mu     sync.Mutex
	got    map[string]int
	answer func(w http.ResponseWriter, r *http.Request, body []byte) // nil answers 200
}

func newDownstream(t *testing.T, answer func(http.ResponseWriter, *http.Request, []byte)) *downstream {
	t.Helper()
	d := &downstream{got: make(map[string]int), answer: answer}
	d.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			return
		}
		d.mu.Lock()
		d.got[r.Header.Get("Webhook-Id")]++
		d.mu.Unlock()
		if d.answer != nil {
			d.answer(w, r, body)
		}
	}))
	t.Cleanup(d.Close)
	return d
}

func (d *downstream) distinct() int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return len(d.got)
}

// The shop's source signs with the generic sheet: X-Signature is the hex HMAC of the body, X-Id the id.
const shopSecret = "a secret of the shop"

func registerShop(t *testing.T, i *instance) {
	t.Helper()
	i.call(t, http.MethodPost, "/sources", map[string]any{
		"name": "shop", "provider": "hmac", "secrets": []string{shopSecret},
		"settings": map[string]any{
			"signature":    map[string]any{"in": "header:X-Signature"},
			"message_id":   []string{"{header:X-Id}"},
			"message_type": []string{"{header:X-Type}"},
		},
	}, nil)
}

// registerHandler registers a handler for all sources, with short backoffs. If a lease must expire in the test, set a
// short timeout. The lease is 15 s longer than the timeout.
func registerHandler(t *testing.T, i *instance, name, url string, more map[string]any) {
	t.Helper()
	handler := map[string]any{
		"name": name, "url": url, "sources": []string{"*"}, "timeout": "20s", "concurrency": 20,
		"backoff_base": "100ms", "backoff_cap": "1s", "max_retry_count": 20,
	}
	maps.Copy(handler, more)
	i.call(t, http.MethodPost, "/handlers", handler, nil)
}

// shopRequest signs a message of the shop.
func shopRequest(ctx context.Context, to, id string, body []byte) *http.Request {
	mac := hmac.New(sha256.New, []byte(shopSecret))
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

// post returns the status of the answer and its header; status 0 means that there was none.
func postShop(ctx context.Context, client *http.Client, to, id string, body []byte) (int, http.Header, error) {
	response, err := client.Do(shopRequest(ctx, to, id, body))
	if err != nil {
		return 0, nil, err
	}
	defer response.Body.Close()
	_, err = io.Copy(io.Discard, response.Body)
	return response.StatusCode, response.Header, err
}
