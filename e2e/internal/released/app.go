package released

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/providers"
)

// secret signs the shops' events, and is the password or token of the other sources.
const secret = "k7Qw2mZx9Lp4Vb8Rt5Ny"

// StripeSecret signs the events of the source stripe in the dumps from schema 87 on.
const StripeSecret = "whsec_" + secret

// NewApp starts the app behind all handlers. received returns the events' numbers, by path and shop.
func NewApp(t *testing.T) (url string, received func() map[string][]int) {
	var mu sync.Mutex
	events := map[string][]int{}
	app := rig.NewDownstream(t, func(_ http.ResponseWriter, r *http.Request, body []byte) {
		var event struct{ N int }
		if json.Unmarshal(body, &event) != nil || event.N == 0 {
			return // an alert or the heartbeat
		}
		_, password, _ := r.BasicAuth()
		if r.URL.Path == "/chargebee" && (password != secret || !strings.HasPrefix(r.URL.RawQuery, "key=order-")) {
			t.Errorf("%s got the password %q; want the source's, and the kept parameter", r.URL, password)
		}
		if token := r.Header.Get("Authorization"); r.URL.Path == "/revenuecat" && token != secret {
			t.Errorf("%s got the token %q, want the source's", r.URL, token)
		}
		if strings.HasPrefix(r.URL.Path, "/latest/") && r.Host != "shop.example" {
			t.Errorf("%s got the Host %s, want shop.example", r.URL, r.Host)
		}
		shop, _, _ := strings.Cut(strings.TrimPrefix(r.Header.Get("X-WC-Webhook-Source"), "https://"), ".")
		key := strings.TrimSpace(r.URL.Path + " " + shop)
		mu.Lock()
		defer mu.Unlock()
		events[key] = append(events[key], event.N)
	})
	return app.URL, func() map[string][]int {
		mu.Lock()
		defer mu.Unlock()
		return maps.Clone(events)
	}
}

// PostOrderState sends a state n that is newer than those in the dumps.
func PostOrderState(t *testing.T, i *rig.Instance, path string, n int, shop string, order int) {
	t.Helper()
	postOrderState(t, i, path, n, shop, order, time.Now().UTC().Format("2006-01-02T15:04:05"))
}

// RepeatOrderState sends a duplicate of state n, with the body that it has in the dumps from schema 65 on.
func RepeatOrderState(t *testing.T, i *rig.Instance, path string, n int, shop string, order int) {
	t.Helper()
	postOrderState(t, i, path, n, shop, order, fmt.Sprintf("2026-12-27T12:00:%02d", n))
}

func postOrderState(t *testing.T, i *rig.Instance, path string, n int, shop string, order int, modified string) {
	t.Helper()
	body := fmt.Appendf(nil, `{"id": %d, "n": %d, "date_modified_gmt": %q}`, order, n, modified)
	mac := hmac.New(sha256.New, []byte(secret))
	mac.Write(body)
	header := http.Header{"Content-Type": {"application/json"}}
	for name, value := range map[string]string{
		"Source": "https://" + shop + ".example/", "Topic": "order.updated", "Resource": "order", "ID": "1",
		"Delivery-ID": fmt.Sprint(n), "Signature": base64.StdEncoding.EncodeToString(mac.Sum(nil)),
	} {
		header.Set("X-WC-Webhook-"+name, value)
	}
	request := &providers.Request{Method: http.MethodPost, Path: path, Header: header, Body: body}
	if status := i.PostSigned(t, request); status != http.StatusOK {
		t.Fatalf("state %d is answered %d, want 200", n, status)
	}
}
