package kafkagroup_test

import (
	"crypto/ed25519"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"reflect"
	"testing"

	"github.com/inboxd/inboxd/internal/core/kafkagroup"
	"github.com/inboxd/inboxd/internal/inbox"
)

func source(name, url string, c *inbox.Credentials) *inbox.Source {
	return &inbox.Source{Name: name, Enabled: true, Queue: url, Credentials: c}
}

func TestSameTopic(t *testing.T) {
	t.Parallel()
	const url = "kafka://one:9092,two:9092?topic=orders"
	at := func(url string) *inbox.Source { return source("b", url, nil) }
	for _, tt := range []struct {
		name      string
		other     *inbox.Source
		conflicts bool
	}{
		{"the same URL", at(url), true},
		{"the default group by name", at(url + "&group=inboxd"), true},
		{"one common broker, spelled differently", at("kafka+tls://three,TWO/?topic=orders"), true},
		{"another group", at(url + "&group=b"), false},
		{"another topic", at("kafka://one?topic=refunds"), false},
		{"another host", at("kafka://three?topic=orders"), false},
		{"another port", at("kafka://one:9093?topic=orders"), false},
		{"another logical cluster", at(url + "&extension_logicalCluster=b"), false},
		{"another system", at("nats://one:9092?topic=orders"), false},
		{"no queue", at(""), false},
		{"disabled", &inbox.Source{Name: "b", Queue: url}, false},
	} {
		want := map[string]kafkagroup.Conflict{}
		if tt.conflicts {
			want = map[string]kafkagroup.Conflict{"a": {SameTopic: []string{"b"}}, "b": {SameTopic: []string{"a"}}}
		}
		if got := kafkagroup.Conflicts([]*inbox.Source{source("a", url, nil), tt.other}); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: Conflicts = %v, want %v", tt.name, got, want)
		}
	}
}

func certificate(t *testing.T, name string) inbox.Secret {
	t.Helper()
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: name}}
	der, err := x509.CreateCertificate(nil, template, template, public, private)
	if err != nil {
		t.Fatal(err)
	}
	return inbox.Secret(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
}

func TestOtherLogin(t *testing.T) {
	t.Parallel()
	type credentials = inbox.Credentials
	basic := func(user string, password inbox.Secret) *credentials {
		return &credentials{Basic: &inbox.BasicCredential{Username: user, Password: password}}
	}
	client := func(id string) *credentials { return &credentials{OAuth2: &inbox.OAuth2Credential{ClientID: id}} }
	tls := func(c inbox.Secret) *credentials { return &credentials{TLS: &inbox.TLSCredential{Certificate: c}} }
	for _, tt := range []struct {
		name      string
		a, b      *credentials
		conflicts bool
	}{
		{"two users", basic("shop", "x"), basic("bank", "x"), true},
		{"a user in the URL", basic("", "x"), basic("bank", "x"), true},
		{"a user and none", basic("shop", "x"), nil, true},
		{"two OAuth clients", client("shop"), client("bank"), true},
		{"two subjects", tls(certificate(t, "shop")), tls(certificate(t, "bank")), true},
		{"two files with certificates", tls("file:/shop.pem"), tls("file:/bank.pem"), true},
		{"two variables with tokens", &credentials{Bearer: "env:SHOP"}, &credentials{Bearer: "env:BANK"}, true},
		{"no logins", nil, &credentials{TLS: &inbox.TLSCredential{CA: "env:CA"}}, false},
		{"one user with two passwords", basic("shop", "x"), basic("shop", "env:PASSWORD"), false},
		{"a renewed certificate", tls(certificate(t, "shop")), tls(certificate(t, "shop")), false},
		{"a certificate and a file", tls(certificate(t, "shop")), tls("file:/shop.pem"), false},
		{"two tokens", &credentials{Bearer: "x"}, &credentials{Bearer: "y"}, false},
		{"a token that isn't entered yet", &credentials{Bearer: "env:A"}, &credentials{Bearer: inbox.MissingSecret}, false},
		{"credentials that can't be decrypted", basic("shop", "x"), &credentials{Sealed: "sealed:x"}, false},
	} {
		want := map[string]kafkagroup.Conflict{}
		if tt.conflicts {
			want = map[string]kafkagroup.Conflict{"a": {OtherLogin: []string{"b"}}, "b": {OtherLogin: []string{"a"}}}
		}
		got := kafkagroup.Conflicts([]*inbox.Source{
			source("a", "kafka://shop@one?topic=orders", tt.a), source("b", "kafka://one?topic=refunds", tt.b),
		})
		if !reflect.DeepEqual(got, want) {
			t.Errorf("%s: Conflicts = %v, want %v", tt.name, got, want)
		}
	}
}
