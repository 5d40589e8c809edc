package kafkagroup

import (
	"cmp"
	"crypto/x509"
	"encoding/pem"

	"github.com/inboxd/inboxd/internal/inbox"
)

// login identifies the user that the broker sees. Its fields are empty where they are unknown. It contains no password
// or token, so a comparison can't confirm a guessed secret.
type login struct {
	kind      string
	name      string
	reference inbox.Secret // where the token or certificate is kept, such as env:NAME
}

// loginOf prefers SASL to a client certificate, as the broker does.
func loginOf(s *inbox.Source, u *inbox.QueueURL) login {
	switch c := cmp.Or(s.Credentials, &inbox.Credentials{}); {
	case c.Basic != nil:
		return login{kind: "password", name: cmp.Or(c.Basic.Username, u.User)}
	case c.Bearer != "":
		return login{kind: "token", reference: onlyReference(c.Bearer)}
	case c.OAuth2 != nil:
		return login{kind: "token", name: c.OAuth2.ClientID}
	case c.TLS != nil && c.TLS.Certificate != "":
		return login{kind: "certificate", name: subject(c.TLS.Certificate), reference: onlyReference(c.TLS.Certificate)}
	case c.Sealed != "" || s.SecretFault != "":
		return login{}
	}
	return login{kind: "anonymous"}
}

func (l login) differs(other login) bool {
	return knownToDiffer(l.kind, other.kind) || knownToDiffer(l.name, other.name) ||
		knownToDiffer(l.reference, other.reference)
}

func knownToDiffer[T ~string](a, b T) bool { return a != "" && b != "" && a != b }

func onlyReference(s inbox.Secret) inbox.Secret {
	if s.Reference() && s != inbox.MissingSecret {
		return s
	}
	return ""
}

// subject returns the subject of a certificate in PEM, which is Kafka's default name for its user.
func subject(certificate inbox.Secret) string {
	block, _ := pem.Decode([]byte(certificate.Reveal()))
	if block == nil {
		return ""
	}
	parsed, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		return ""
	}
	return parsed.Subject.String()
}
