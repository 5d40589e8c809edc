package inbox

import (
	"crypto/rand"
	"slices"
	"testing"
	"testing/cryptotest"
)

func TestMaskURL(t *testing.T) {
	password := &Credentials{Basic: &BasicCredential{Password: "a"}}
	for _, tt := range []struct {
		url, want   string // a want of "" means unchanged
		credentials *Credentials
	}{
		{"https://a.example/hook?code=abc&tenant=acme", "https://a.example/hook?code=***&tenant=acme", nil},
		{"https://a.example?apiKey=1&api%5Ftoken=2&sig=3", "https://a.example?apiKey=***&api%5Ftoken=***&sig=***", nil},
		{"https://a.example/?k=9f5d1c1f9f5d1c1f", "https://a.example/?k=***", nil},
		{"https://a.example/?OWY1ZDFjMWY5ZjVkMQ==", "https://a.example/?***", nil},
		{"https://a.example/?k=f81d4fae-7dec-11d0-a765-00a0c91e6bf6", "https://a.example/?k=***", nil},
		{"https://a.example/?k=live_Zq7Rk2mXw9Lp4Tv8&n=A1B2-C3D4-E5F6", "https://a.example/?k=***&n=***", nil},
		{"https://a.example/?k=qzkxwprtmvbhgdls&n=8301749265018347", "https://a.example/?k=***&n=***", nil},
		{"https://a.example/?next=https%3A%2F%2Fb.example%3Fkey%3Da", "https://a.example/?next=***", nil},
		{"HTTP://me:pass@a.example/", "HTTP://***@a.example/", nil},
		{"https://hooks.slack.com/services/T0/B0/abc", "https://hooks.slack.com/services/***", nil},
		{"https://discord.com/api/webhooks/1/abc?wait=true", "https://discord.com/api/webhooks/***?wait=true", nil},
		{"nats://t0ken@a,b:4222/?subject=orders", "nats://***@a,b:4222/?subject=orders", nil},
		{"nats+tls://t0ken@a?stream=orders", "nats+tls://***@a?stream=orders", &Credentials{TLS: &TLSCredential{}}},

		{"nats://shop@a/?subject=orders", "", password},
		{"amqp://shop@a/eu?routing_key=Orders.Paid.2026", "", nil},
		{"https://a.example/a@b?api-version=2016-06-01&topic=orders-created&author=ann&key=&debug&", "", nil},
		{"https://a.example/?tenant=Acme-Europe-1&api-version=2024-05-01-preview&v=v1.12.3-rc.1", "", nil},
		{"https://a.example/?type=OrderCreatedV2&env=PRODUCTION_EU_WEST_1&app=k8s-billing-service-eu1", "", nil},
		{"https://a.example/?since=2024-05-01T10:00:00Z&until=20240501T100000Z&account=123456789012", "", nil},
		{"https://a.example/?to=ops%40example.com&sp=%2Ftriggers%2Fmanual%2Frun&includeLineItems", "", nil},
		{"https://a.example/?", "", nil},
		{"func:books", "", nil},
	} {
		if tt.want == "" {
			tt.want = tt.url
		}
		got := MaskURL(tt.url, tt.credentials)
		if got != tt.want || MaskURL(got, tt.credentials) != got || IsMaskedURL(got) != (got != tt.url) {
			t.Errorf("MaskURL(%q) = %q, want %q", tt.url, got, tt.want)
		}
	}
}

func TestMaskHandlerURL(t *testing.T) {
	const host, id = "https://a.example", "3f6c1a9e-52b7-4d08-9c41-e7a2b85d60f3"
	for path, want := range map[string]string{ // a want of "" means unchanged
		"/webhook/" + id:                      "/webhook/***",
		"/" + id + "/in?code=abc&tenant=a":    "/***/in?code=***&tenant=a",
		"/" + id + "-{type}/{type}":           "/***{type}/{type}",
		"/hooks/Zq7Rk2mXw9Lp4Tv8/":            "/hooks/***/",
		"/in/door/ABOKEMUTA2NIRAVOLE3SUPATIK": "/in/door/***",

		"/webhooks/stripe": "", "/api/v2/orders-2024": "", "/wc-api/WC_Gateway_Stripe": "", "/123456789012/orders.fifo": "",
		"/wp-json/wc/v3/index.php": "", "/api/HttpTrigger1": "", "/%E8%AE%A2%E5%8D%95%E9%80%9A%E7%9F%A5": "", "": "",
	} {
		if want == "" {
			want = path
		}
		got := MaskHandlerURL(host+path, nil)
		whole, _ := UnmaskURL(got, host+path, nil)
		if got != host+want || MaskHandlerURL(got, nil) != got || whole != host+path {
			t.Errorf("MaskHandlerURL(%q) = %q, which unmasks to %q; want %q", path, got, whole, want)
		}
	}

	const queue = "sqs://eu-central-1/123456789012/orders-" + id
	if got := MaskHandlerURL(queue, nil); got != queue {
		t.Errorf("MaskHandlerURL(%q) = %q", queue, got)
	}

	cryptotest.SetGlobalRandom(t, 1)
	for range 1000 {
		token := rand.Text() // as a source's path token
		if !slices.Contains(URLSecrets(host+"/in/door/"+token, nil), token) {
			t.Errorf("the path token %s isn't a secret", token)
		}
	}
}

// A backlog's signature is bound to the destination that an earlier release has computed.
func TestRandomPathIsPartOfTheDestination(t *testing.T) {
	const whole = "https://a.example/Zq7Rk2mXw9Lp4Tv8"
	earlier := &Handler{URL: whole, SignedURL: whole}
	h := &Handler{URL: MaskHandlerURL(whole, nil), SecretURL: whole, SignedURL: whole}
	h.MaskSignedURL()
	other := *h
	other.SecretURL += "x"
	if !slices.Equal(h.Destination(), earlier.Destination()) || slices.Equal(h.Destination(), other.Destination()) {
		t.Error("the destination doesn't follow the path")
	}
	if h.Place() != whole {
		t.Errorf("Place = %q, want %q", h.Place(), whole)
	}
}
