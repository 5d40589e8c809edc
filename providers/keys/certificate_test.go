package keys_test

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"testing"
	"time"

	"github.com/inboxd/inboxd/providers/keys"
)

const (
	payPalURL = "https://api.paypal.com/v1/notifications/certs/CERT-360caa42-fca2a594-ab66f33d"
	snsURL    = "https://sns.eu-central-1.amazonaws.com/SimpleNotificationService-0123456789abcdef.pem"
)

// TestPublisherURLs tries to redirect a fetch to another host, always with a valid certificate.
func TestPublisherURLs(t *testing.T) {
	t.Parallel()
	root := authority("Root", rsaKey())
	leaf := issue(&x509.Certificate{
		Subject: pkix.Name{CommonName: "messageverificationcerts.paypal.com"},
	}, otherRSA(), root, rsaKey())
	key := parse(t, block("CERTIFICATE", leaf.Raw), keys.RS256)
	for _, tt := range []struct {
		publisher *keys.Publisher
		url       string
		want      bool
	}{
		{keys.PayPal, payPalURL, true},
		{keys.PayPal, "https://api-m.sandbox.paypal.com:443/v1/notifications/certs/CERT-1", true},
		{keys.PayPal, "http://api.paypal.com/v1/notifications/certs/CERT-1", false},
		{keys.PayPal, "HTTPS://api.paypal.com/v1/notifications/certs/CERT-1", false},
		{keys.PayPal, "https://api.paypal.com.example.net/v1/notifications/certs/CERT-1", false},
		{keys.PayPal, "https://api.paypal.com@example.net/v1/notifications/certs/CERT-1", false},
		{keys.PayPal, "https://example.net/https://api.paypal.com/v1/notifications/certs/CERT-1", false},
		{keys.PayPal, "https://evil-api.paypal.com/v1/notifications/certs/CERT-1", false},
		{keys.PayPal, "https://api.paypal.com:8443/v1/notifications/certs/CERT-1", false},
		{keys.PayPal, "https://api.paypal.com/v1/notifications/certs/../../oauth2/token", false},
		{keys.PayPal, "https://api.paypal.com/v1/notifications/certs/%2e%2e/CERT-1", false},
		{keys.PayPal, "https://api.paypal.com/v1/notifications/certs/CERT-1?next=//example.net", false},
		{keys.PayPal, "https://api.paypal.com/v1/notifications/certs/CERT-1#x", false},
		{keys.PayPal, "https://api.paypal.com/v1/notifications/certs/CERT-1\n", false},
		{keys.PayPal, "https://api.paypal.com/login", false},
		{keys.PayPal, snsURL, false},
		{keys.PayPal, "", false},
		{keys.SNS, snsURL, true},
		{keys.SNS, "https://sns.cn-north-1.amazonaws.com.cn/SimpleNotificationService-1.pem", true},
		{keys.SNS, "https://sns.eusc-de-east-1.amazonaws.eu/SimpleNotificationService-1.pem", true},
		{keys.SNS, "https://sns.us-gov-west-1.amazonaws.com/SimpleNotificationService-1.pem", true},
		{keys.SNS, "https://sns.s3-us-west-2.amazonaws.com/x.pem", false}, // a bucket that anybody may own
		{keys.SNS, "https://sns.s3-accelerate.amazonaws.com/x.pem", false},
		{keys.SNS, "https://sns.us-east-1.amazonaws.com.evil.example/x.pem", false},
		{keys.SNS, "https://sns.us-east-1.s3.amazonaws.com/x.pem", false},
		{keys.SNS, "https://bucket.amazonaws.com/x.pem", false},
		{keys.SNS, "https://sns.us-east-1.amazonaws.com:443/x.pem", false},
		{keys.SNS, "https://sns.us-east-1.amazonaws.com/x.pem?y", false},
		{keys.SNS, "https://sns.us-east-1.amazonaws.com/x.txt", false},
		{keys.SNS, "http://sns.us-east-1.amazonaws.com/x.pem", false},
	} {
		if err := tt.publisher.Check(tt.url, key, trust(root), now); (err == nil) != tt.want {
			t.Errorf("Check %q = %v, want success: %v", tt.url, err, tt.want)
		}
	}
}

func TestPublisherCertificates(t *testing.T) {
	t.Parallel()
	const name = "messageverificationcerts.sandbox.paypal.com"
	root := authority("Root", rsaKey())
	issuer := issue(&x509.Certificate{
		Subject: pkix.Name{CommonName: "Issuer"}, IsCA: true, KeyUsage: x509.KeyUsageCertSign,
	}, ecKey(), root, rsaKey())
	leaf := func(name string) string {
		return block("CERTIFICATE", issue(&x509.Certificate{Subject: pkix.Name{CommonName: name}}, otherRSA(), issuer,
			ecKey()).Raw)
	}
	alone := block("CERTIFICATE", issue(&x509.Certificate{Subject: pkix.Name{CommonName: name}}, otherRSA(), nil, nil).Raw)
	chain := block("CERTIFICATE", issuer.Raw)
	year := 366 * 24 * time.Hour
	for _, tt := range []struct {
		name      string
		publisher *keys.Publisher
		text      string
		roots     *x509.CertPool
		at        time.Time
		want      bool
	}{
		{"authentic", keys.PayPal, leaf(name) + chain, trust(root), now, true},
		{"a trusted issuer", keys.PayPal, leaf(name), trust(issuer), now, true},
		{"without its issuer", keys.PayPal, leaf(name), trust(root), now, false},
		{"not of the public roots", keys.PayPal, leaf(name) + chain, nil, now, false},
		{"signed by itself", keys.PayPal, alone, trust(root), now, false},
		{"ended", keys.PayPal, leaf(name) + chain, trust(root), now.Add(year), false},
		{"not valid yet", keys.PayPal, leaf(name) + chain, trust(root), now.Add(-year), false},
		{"PayPal's web site", keys.PayPal, leaf("www.paypal.com") + chain, trust(root), now, false},
		{
			"a name that ends otherwise", keys.PayPal, leaf("messageverificationcerts.paypal.com.example.net") + chain,
			trust(root), now, false,
		},
		{
			"a name that begins otherwise", keys.PayPal, leaf("x.messageverificationcerts.paypal.com") + chain, trust(root), now,
			false,
		},
		{"a key without certificate", keys.PayPal, jwk(otherRSA().Public(), ""), trust(root), now, false},
		{"SNS trusts the URL", keys.SNS, alone, nil, now, true},
		{"SNS, ended", keys.SNS, alone, nil, now.Add(year), false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			url := map[*keys.Publisher]string{keys.PayPal: payPalURL, keys.SNS: snsURL}[tt.publisher]
			err := tt.publisher.Check(url, parse(t, tt.text, keys.RS256), tt.roots, tt.at)
			if (err == nil) != tt.want || (err != nil && !errors.Is(err, keys.ErrUnknownKey)) {
				t.Errorf("Check = %v, want success: %v", err, tt.want)
			}
		})
	}
}
