package keys

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/base64"
	"encoding/json"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/go-jose/go-jose/v4"
)

// The extensions with which Apple marks the certificates for App Store signatures.
var (
	appStoreLeaf   = asn1.ObjectIdentifier{1, 2, 840, 113635, 100, 6, 11, 1}
	appStoreIssuer = asn1.ObjectIdentifier{1, 2, 840, 113635, 100, 6, 2, 1}
)

// AppStore verifies App Store Server Notifications V2. It is safe for concurrent use.
type AppStore struct {
	roots *x509.CertPool

	mu    sync.Mutex
	known map[string]span // verified chains, cached because P-384 takes milliseconds; guarded by mu
}

// span is the period in which all certificates of a chain are valid.
type span struct{ from, to time.Time }

// maxChains bounds AppStore.known; Apple has one or two in use.
const maxChains = 16

// NewAppStore returns an AppStore that trusts roots. If roots is nil, it trusts Apple Root CA - G3.
func NewAppStore(roots *x509.CertPool) *AppStore {
	if roots == nil {
		roots = appleRoots()
	}
	return &AppStore{roots: roots, known: map[string]span{}}
}

// maxAppStoreHeader limits the encoded header of a JWS, which has three certificates. It is parsed before anything is
// verified, and tiny members take a hundred times their length in memory.
const maxAppStoreHeader = 32 << 10

// Verify checks a JWS and returns its JSON payload. The JWS must be signed with ES256 and carry three certificates.
// The first must have signed the JWS, the second must have issued the first, and a trusted root must have issued the
// second. The third is ignored. As in Apple's libraries, the certificates must be valid at the payload's signedDate,
// or at the time at if the payload has none. Revocation is not checked.
//
// The error is ErrMalformed, ErrUnknownKey or ErrSignature.
func (a *AppStore) Verify(token string, at time.Time) (payload []byte, err error) {
	// Check the number of certificates first, because building a chain from many certificates is slow.
	var header struct {
		Chain [][]byte `json:"x5c"`
	}
	protected, _, _ := strings.Cut(token, ".")
	if len(protected) > maxAppStoreHeader {
		return nil, ErrMalformed
	}
	text, err := base64.RawURLEncoding.DecodeString(protected)
	if err != nil || json.Unmarshal(text, &header) != nil || len(header.Chain) != 3 {
		return nil, ErrMalformed
	}
	jws, err := jose.ParseSignedCompact(token, []jose.SignatureAlgorithm{jose.ES256})
	if err != nil {
		return nil, ErrMalformed
	}
	leaf, err := x509.ParseCertificate(header.Chain[0])
	if err != nil {
		return nil, ErrMalformed
	}
	var signed struct {
		Date int64 `json:"signedDate"` // in milliseconds
	}
	if err := unmarshal(jws.UnsafePayloadWithoutVerification(), &signed); err != nil {
		return nil, ErrMalformed
	}
	if signed.Date != 0 {
		at = time.UnixMilli(signed.Date)
	}
	if !a.trusts(leaf, header.Chain[1], at) {
		return nil, ErrUnknownKey
	}
	payload, err = jws.Verify(leaf.PublicKey)
	if err != nil {
		return nil, ErrSignature
	}
	return payload, nil
}

// trusts reports whether the leaf and its issuer are Apple's, and valid at the time.
func (a *AppStore) trusts(leaf *x509.Certificate, issuer []byte, at time.Time) bool {
	id := string(leaf.Raw) + string(issuer)
	a.mu.Lock()
	valid, ok := a.known[id]
	a.mu.Unlock()
	if ok {
		return !at.Before(valid.from) && !at.After(valid.to)
	}

	second, err := x509.ParseCertificate(issuer)
	if err != nil || !marked(leaf, appStoreLeaf) || !marked(second, appStoreIssuer) {
		return false
	}
	issuers := x509.NewCertPool()
	issuers.AddCert(second)
	chains, err := leaf.Verify(x509.VerifyOptions{
		Roots: a.roots, Intermediates: issuers, CurrentTime: at, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageAny},
	})
	if err != nil || len(chains[0]) != 3 {
		return false
	}
	valid = span{leaf.NotBefore, leaf.NotAfter}
	for _, certificate := range chains[0][1:] {
		if certificate.NotBefore.After(valid.from) {
			valid.from = certificate.NotBefore
		}
		if certificate.NotAfter.Before(valid.to) {
			valid.to = certificate.NotAfter
		}
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if len(a.known) == maxChains {
		clear(a.known)
	}
	a.known[id] = valid
	return true
}

func marked(certificate *x509.Certificate, mark asn1.ObjectIdentifier) bool {
	return slices.ContainsFunc(certificate.Extensions, func(e pkix.Extension) bool { return e.Id.Equal(mark) })
}
