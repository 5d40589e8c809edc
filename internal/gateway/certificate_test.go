package gateway

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"math/big"
	"os"
	"strings"
	"testing"
	"time"
)

func newPair(t *testing.T, serial int64, validFor time.Duration) (cert, key string) {
	t.Helper()
	public, private, errKey := ed25519.GenerateKey(nil)
	template := &x509.Certificate{SerialNumber: big.NewInt(serial), NotAfter: time.Now().Add(validFor)}
	signed, errSign := x509.CreateCertificate(rand.Reader, template, template, public, private)
	encoded, errEncode := x509.MarshalPKCS8PrivateKey(private)
	if err := errors.Join(errKey, errSign, errEncode); err != nil {
		t.Fatal(err)
	}
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: signed})),
		string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: encoded}))
}

// TestCertificateRenewal swaps a link to the files' folder, as Kubernetes does.
func TestCertificateRenewal(t *testing.T) {
	t.Parallel()
	link := t.TempDir() + "/..data"
	publish := func(cert, key string) {
		dir := t.TempDir()
		if err := errors.Join(os.WriteFile(dir+"/cert", []byte(cert), 0o600), os.WriteFile(dir+"/key", []byte(key), 0o600),
			os.Symlink(dir, link+".new"), os.Rename(link+".new", link)); err != nil {
			t.Fatal(err)
		}
	}
	oldCert, oldKey := newPair(t, 1, -time.Hour) // an expired certificate doesn't prevent a start
	cert, key := newPair(t, 2, time.Hour)
	expiredCert, expiredKey := newPair(t, 3, -time.Hour)
	publish(oldCert, oldKey)
	cfg := newConfig(t, "postgres:///unused?host="+t.TempDir())
	s := &cfg.Settings
	s.TLSCert = link + "/cert"
	s.TLSKey = link + "/key"
	s.AdminTLSCert = link + "/cert"
	s.AdminTLSKey = link + "/key"
	g, err := New(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	defer g.Close()
	for _, c := range []struct {
		name, cert, key string
		want            int64
	}{
		{"empty", "", "", 1},
		{"half an issuer", cert + oldCert[:100], key, 1},
		{"expired", expiredCert, expiredKey, 1},
		{"the old key", cert, oldKey, 1},
		{"complete", cert, key, 2},
	} {
		publish(c.cert, c.key)
		for _, task := range g.tasks {
			if !strings.HasSuffix(task.Name, "_certificate") {
				continue
			}
			if err := task.Do(t.Context()); (err == nil) != (c.want == 2) {
				t.Errorf("%s: %s = %v", c.name, task.Name, err)
			}
		}
		for _, p := range []*port{g.public, g.admin} {
			if got, _ := p.certificate.GetCertificate(nil); got.Leaf.SerialNumber.Int64() != c.want {
				t.Errorf("%s: certificate %d is served, want %d", c.name, got.Leaf.SerialNumber, c.want)
			}
		}
	}
}
