package keys

import (
	"crypto/x509"
	"embed"
	"fmt"
	"regexp"
	"sync"
	"time"
)

// Publisher is a provider that signs with a certificate, and names the certificate's URL in each request.
type Publisher struct {
	// urls matches the whole URL, so that no user, port, query or path segment can point elsewhere.
	urls *regexp.Regexp
	name *regexp.Regexp // the certificate's common name; nil for any

	// roots returns the trusted roots. If it is nil, a certificate is trusted because of its URL.
	roots func() *x509.CertPool
	// issuers matches the URLs from which a missing intermediate certificate may be fetched.
	issuers *regexp.Regexp
}

var (
	// PayPal signs with a certificate for messageverificationcerts.paypal.com or its sandbox. It serves the
	// certificate without its chain.
	PayPal = &Publisher{
		// Real certificates are under certs/, but PayPal's published example is not.
		urls: regexp.MustCompile(`^https://api(-m)?(\.sandbox)?\.paypal\.com(:443)?` +
			`/v1/notifications/[A-Za-z0-9/_-]{1,200}$`),
		name:    regexp.MustCompile(`^messageverificationcerts(\.[a-z0-9-]+)*\.paypal\.com$`),
		roots:   digicertRoots,
		issuers: regexp.MustCompile(`^http://cacerts\.digicert\.com/[A-Za-z0-9-]{1,100}\.crt$`),
	}

	// SNS is Amazon's Simple Notification Service in any region. The pattern excludes hosts such as
	// sns.s3-us-west-2.amazonaws.com, which are buckets that anyone can own.
	SNS = &Publisher{
		urls: regexp.MustCompile(
			`^https://sns\.[a-z]+(-[a-z]+)+-[0-9]{1,2}\.amazonaws\.(com|com\.cn|eu)/[A-Za-z0-9/_-]{1,200}\.pem$`,
		),
	}
)

// Check returns ErrUnknownKey unless url belongs to the publisher and key is a certificate that is valid at the time
// at. The certificate must chain to one of roots or, if roots is nil, to one of the publisher's known roots.
func (p *Publisher) Check(url string, key *Key, roots *x509.CertPool, at time.Time) error {
	if !p.urls.MatchString(url) || len(key.Chain) == 0 {
		return ErrUnknownKey
	}
	leaf := key.Chain[0]
	if at.Before(leaf.NotBefore) || at.After(leaf.NotAfter) {
		return fmt.Errorf("%w: it is valid from %s to %s", ErrUnknownKey,
			leaf.NotBefore.Format(time.DateOnly), leaf.NotAfter.Format(time.DateOnly))
	}
	if p.name != nil && !p.name.MatchString(leaf.Subject.CommonName) {
		return fmt.Errorf("%w: it was issued for a different name", ErrUnknownKey)
	}
	if roots == nil && p.roots != nil {
		roots = p.roots()
	}
	if roots == nil {
		return nil
	}
	issuers := x509.NewCertPool()
	for _, issuer := range key.Chain[1:] {
		issuers.AddCert(issuer)
	}
	if _, err := leaf.Verify(x509.VerifyOptions{
		Roots: roots, Intermediates: issuers, CurrentTime: at, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageAny},
	}); err != nil {
		return fmt.Errorf("%w: %w", ErrUnknownKey, err)
	}
	return nil
}

//go:embed roots/*.pem
var files embed.FS

var (
	appleRoots    = sync.OnceValue(func() *x509.CertPool { return pool("roots/apple.pem") })
	digicertRoots = sync.OnceValue(func() *x509.CertPool { return pool("roots/digicert.pem") })
)

func pool(name string) *x509.CertPool {
	text, _ := files.ReadFile(name) // embedded
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(text)
	return roots
}
