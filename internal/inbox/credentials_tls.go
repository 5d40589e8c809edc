package inbox

import (
	"crypto/tls"
	"crypto/x509"
)

// Config returns a tls.Config with only the client certificate and root CAs set. Any error is an *InvalidError.
func (c *TLSCredential) Config() (*tls.Config, error) {
	own := &tls.Config{}
	switch {
	case c.Certificate == "" && c.Key == "" && c.CA == "":
		return nil, &InvalidError{Field: "credentials.tls", Detail: "must have certificate and key, or ca, or both"}
	case c.Certificate == "" && c.Key != "":
		return nil, &InvalidError{Field: "credentials.tls.certificate", Detail: "is missing"}
	case c.Certificate != "" && c.Key == "":
		return nil, &InvalidError{Field: "credentials.tls.key", Detail: "is missing"}
	case c.Certificate != "":
		pair, err := tls.X509KeyPair([]byte(c.Certificate.Reveal()), []byte(c.Key.Reveal()))
		if err != nil {
			// Omit err, because it may quote the key that it couldn't parse.
			const detail = "must have a certificate and its matching key, both in PEM"
			return nil, &InvalidError{Field: "credentials.tls", Detail: detail}
		}
		own.Certificates = []tls.Certificate{pair}
	}
	if c.CA != "" {
		var err error
		if own.RootCAs, err = CertPool("credentials.tls.ca", c.CA); err != nil {
			return nil, err
		}
	}
	return own, nil
}

// CertPool parses PEM certificates. Any error is an *InvalidError for the given field.
func CertPool(field string, ca Secret) (*x509.CertPool, error) {
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM([]byte(ca.Reveal())) {
		return nil, &InvalidError{Field: field, Detail: "must be one or more certificates in PEM"}
	}
	return pool, nil
}
