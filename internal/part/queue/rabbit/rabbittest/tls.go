package rabbittest

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"time"
)

// certificates creates a CA, and a server and a client certificate signed by it.
func (s *Server) certificates() error {
	ca := &x509.Certificate{Subject: pkix.Name{CommonName: "test CA"}, IsCA: true, BasicConstraintsValid: true}
	caPEM, _, caKey, err := sign(ca, ca, nil)
	if err != nil {
		return err
	}
	server := &x509.Certificate{Subject: pkix.Name{CommonName: "server"}, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}}
	serverPEM, serverKey, _, err := sign(server, ca, caKey)
	if err != nil {
		return err
	}
	s.CA = caPEM
	if s.Cert, s.Key, _, err = sign(&x509.Certificate{Subject: pkix.Name{CommonName: User}}, ca, caKey); err != nil {
		return err
	}
	return errors.Join(
		os.WriteFile(filepath.Join(s.dir, "ca.pem"), caPEM, 0o600),
		os.WriteFile(filepath.Join(s.dir, "server.pem"), serverPEM, 0o600),
		os.WriteFile(filepath.Join(s.dir, "server.key"), serverKey, 0o600))
}

// sign creates a key and its certificate, signed by the parent's key. A nil parent makes it self-signed.
func sign(c, parent *x509.Certificate, by *ecdsa.PrivateKey) (cert, key []byte, private *ecdsa.PrivateKey, err error) {
	private, err = ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, nil, nil, err
	}
	if by == nil {
		by = private
	}
	c.SerialNumber = big.NewInt(time.Now().UnixNano())
	c.NotBefore = time.Now().Add(-time.Hour)
	c.NotAfter = time.Now().Add(24 * time.Hour)
	c.KeyUsage = x509.KeyUsageDigitalSignature | x509.KeyUsageCertSign
	der, err := x509.CreateCertificate(rand.Reader, c, parent, &private.PublicKey, by)
	if err != nil {
		return nil, nil, nil, err
	}
	pkcs8, err := x509.MarshalPKCS8PrivateKey(private)
	if err != nil {
		return nil, nil, nil, err
	}
	cert = pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
	return cert, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: pkcs8}), private, nil
}
