package dsn

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
)

// level is the strictness of a connection's TLS requirement, in increasing order.
type level int

const (
	unset level = iota
	disable
	allow
	prefer
	require
	verifyCA
	verifyFull
)

// levels has the values of the drivers' modes, normalized.
var levels = map[string]level{
	"": unset, "disable": disable, "disabled": disable, "none": disable, "allow": allow,
	"prefer": prefer, "preferred": prefer,
	"require": require, "required": require, "noverify": require, "trust": require, "skipverify": require,
	"verifyca": verifyCA, "verifyfull": verifyFull, "verifyidentity": verifyFull,
}

var booleans = map[string]bool{
	"true": true, "1": true, "yes": true, "on": true, "false": false, "0": false, "no": false, "off": false,
}

// security collects what the parameters say about TLS.
type security struct {
	mode          level // named by sslmode or the like
	implied       level // by a switch such as useSSL=true; a mode that requires TLS overrides it
	limit         level // caps implied, as trustServerCertificate=true does
	ca, cert, key string
	prisma        bool // Prisma's sslcert is the authority, not the client's certificate
	onlyTLS13     bool
}

// level combines all parameters. A parameter that turns TLS off never overrides one that turns it on.
func (s *security) level() level {
	implied := s.implied
	if s.limit != unset {
		implied = min(implied, s.limit)
	}
	if s.mode >= require {
		return s.mode
	}
	return max(s.mode, implied)
}

// addTLS records a parameter whose role is roleTLS.
func (d *DSN) addTLS(s *security, p param) error {
	key := normalize(p.key)
	value := normalize(p.value)
	on, isBool := booleans[value]
	mode, isMode := levels[value]
	imply := func(l level) { s.implied = max(s.implied, l) }
	switch key {
	case "sslca", "sslrootcert", "rootcertificate", "cacertificatefile", "serversslcert":
		s.ca = p.value
	case "sslcert", "sslcertificate":
		s.cert = p.value
	case "sslkey":
		s.key = p.value
	case "sslmode", "ssl", "tls", "usessl", "requiressl", "sslrequired", "encrypt":
		switch {
		case isMode:
			s.mode = max(s.mode, mode)
		case isBool && !on:
			if key != "requiressl" {
				imply(disable)
			}
		case isBool:
			imply(d.switchedOn(key))
		case value == `{"rejectunauthorized":true}`, value == "{}": // Node's mysql2
			imply(verifyFull)
		case value == `{"rejectunauthorized":false}`:
			imply(require)
		default:
			return fmt.Errorf("%s has an unknown value: use %s", p.name(), d.modes())
		}
	case "sslaccept":
		s.prisma = true
		switch value {
		case "strict":
			s.mode = verifyFull
		case "acceptinvalidcerts":
			imply(require)
		default:
			return fmt.Errorf("%s must be strict or accept_invalid_certs", p.name())
		}
	case "sslfactory":
		switch p.value {
		case "org.postgresql.ssl.NonValidatingFactory":
			s.limit = require
		case "org.postgresql.ssl.DefaultJavaSSLFactory", "org.postgresql.ssl.LibPQFactory":
		default:
			return d.unsupportedTLS(p)
		}
	case "gssencmode":
		if !isMode || mode >= require {
			return d.unsupportedTLS(p)
		}
	case "tlsversion", "tlsversions", "enabledtlsprotocols", "enabledsslprotocolsuites", "sslminprotocolversion":
		// Go uses nothing older than TLS 1.2.
		s.onlyTLS13 = strings.Contains(value, "3") && !strings.Contains(value, "2")
	default:
		if !isBool {
			return fmt.Errorf("%s must be true or false", p.name())
		}
		s.addSwitch(key, on)
	}
	return nil
}

// addSwitch records a parameter that turns part of the verification on or off.
func (s *security) addSwitch(key string, on bool) {
	switch {
	case key == "ssldisabled" && on:
		s.implied = max(s.implied, disable)
	case key == "ssldisabled":
		s.implied = max(s.implied, require)
	case key == "trustservercertificate" && on:
		s.limit = require
	case key == "disablesslhostnameverification" && on, key == "sslcheckhostname" && !on:
		if s.limit == unset {
			s.limit = verifyCA
		}
	case !on:
	case key == "verifyservercertificate", key == "sslverifycert":
		s.mode = max(s.mode, verifyCA)
	default:
		s.mode = verifyFull
	}
}

// switchedOn returns the level that true means for a switch. Some drivers then verify the server; others only encrypt.
func (d *DSN) switchedOn(key string) level {
	if key == "tls" || (d.dialect == properties && d.scheme != "" && !strings.HasPrefix(d.scheme, "jdbc:mysql")) {
		return verifyFull
	}
	return require
}

// newSecurity returns what the scheme says about TLS.
func (d *DSN) newSecurity() *security {
	if strings.HasPrefix(d.scheme, "r2dbcs") {
		return &security{implied: verifyFull}
	}
	return &security{}
}

func (d *DSN) modes() string {
	if d.Engine == MySQL {
		return "ssl-mode=DISABLED, PREFERRED, REQUIRED, VERIFY_CA or VERIFY_IDENTITY"
	}
	return "sslmode=disable, prefer, require, verify-ca or verify-full"
}

func (d *DSN) unsupportedTLS(p param) error {
	files := "sslrootcert, sslcert and sslkey"
	if d.Engine == MySQL {
		files = "ssl-ca, ssl-cert and ssl-key"
	}
	return fmt.Errorf("%s is not supported: set up TLS with %s, and with PEM files in %s", p.name(), d.modes(), files)
}

// config returns the TLS configuration for a MySQL server.
func (s *security) config(l level, host string) (*tls.Config, error) {
	cfg := &tls.Config{ServerName: host, InsecureSkipVerify: l < verifyFull}
	if s.onlyTLS13 {
		cfg.MinVersion = tls.VersionTLS13
	}
	if s.ca != "" && s.ca != "system" {
		cfg.RootCAs = x509.NewCertPool()
		if pem, err := os.ReadFile(s.ca); err != nil || !cfg.RootCAs.AppendCertsFromPEM(pem) {
			return nil, errors.New("ssl-ca must name a readable file with PEM certificates")
		}
	}
	if s.cert != "" || s.key != "" {
		pair, err := tls.LoadX509KeyPair(s.cert, s.key)
		if err != nil {
			return nil, errors.New("ssl-cert and ssl-key must name readable PEM files with a certificate and its key")
		}
		cfg.Certificates = []tls.Certificate{pair}
	}
	if l == verifyCA {
		cfg.VerifyConnection = func(state tls.ConnectionState) error {
			return verifyChain(state.PeerCertificates, cfg.RootCAs)
		}
	}
	return cfg, nil
}

// verifyChain performs the checks of crypto/tls, except for the server's name.
func verifyChain(chain []*x509.Certificate, roots *x509.CertPool) error {
	options := x509.VerifyOptions{Roots: roots, Intermediates: x509.NewCertPool()}
	for _, certificate := range chain[1:] { // a client's handshake fails before this if the chain is empty
		options.Intermediates.AddCert(certificate)
	}
	if _, err := chain[0].Verify(options); err != nil {
		return &tls.CertificateVerificationError{UnverifiedCertificates: slices.Clone(chain), Err: err}
	}
	return nil
}
