package inbox

import "testing"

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
