package keys

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/pem"
	"math/big"
	"time"
)

// Mock returns the text of a new private key, for Parse. The key's id is "mock", except that an HS256 key has no id.
func Mock(alg Algorithm) string {
	if alg == HS256 {
		return rand.Text() + rand.Text()
	}
	return "mock " + block("PRIVATE KEY", encode(generate(alg)))
}

// Mock returns two texts for Parse: a new private key with a self-signed certificate for the URL, and the certificate
// alone, to be used as the root.
func (p *Publisher) Mock(url string) (key, root string) {
	private := generate(RS256)
	root = block("CERTIFICATE", certify("messageverificationcerts.paypal.com", private, nil, private))
	return url + " " + block("PRIVATE KEY", encode(private)) + root, root
}

// MockAppStore returns the text of a new private key with the three certificates of a notification.
func MockAppStore() string {
	root := generate(ES256)
	issuer := generate(ES256)
	leaf := generate(ES256)
	first := certify("Mock Root", root, nil, root)
	second := certify("Mock Issuer", issuer, first, root, appStoreIssuer)
	third := certify("Mock", leaf, second, issuer, appStoreLeaf)
	return block("PRIVATE KEY", encode(leaf)) +
		block("CERTIFICATE", third) + block("CERTIFICATE", second) + block("CERTIFICATE", first)
}

// generate creates a private key. It can't fail, because crypto/rand doesn't.
func generate(alg Algorithm) crypto.Signer {
	switch alg {
	case ES256:
		private, _ := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
		return private
	case EdDSA:
		_, private, _ := ed25519.GenerateKey(nil)
		return private
	}
	private, _ := rsa.GenerateKey(rand.Reader, 2048)
	return private
}

func encode(private crypto.Signer) []byte {
	der, _ := x509.MarshalPKCS8PrivateKey(private)
	return der
}

func block(label string, der []byte) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: label, Bytes: der}))
}

// certify signs a certificate that never expires. parent is nil for a self-signed certificate.
func certify(
	name string, own crypto.Signer, parent []byte, signer crypto.Signer, marks ...asn1.ObjectIdentifier,
) []byte {
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: name},
		NotBefore: time.Unix(0, 0), NotAfter: time.Date(9999, 12, 31, 0, 0, 0, 0, time.UTC),
		BasicConstraintsValid: true, IsCA: true, KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageDigitalSignature,
	}
	for _, mark := range marks {
		template.ExtraExtensions = append(template.ExtraExtensions, pkix.Extension{Id: mark, Value: asn1.NullBytes})
	}
	above := template
	if parent != nil {
		above, _ = x509.ParseCertificate(parent)
	}
	der, _ := x509.CreateCertificate(rand.Reader, template, above, own.Public(), signer)
	return der
}
