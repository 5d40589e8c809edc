package keys

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"time"

	"github.com/go-jose/go-jose/v4"
	"github.com/go-jose/go-jose/v4/jwt"
)

// VerifyToken checks a JWT (RFC 7519) in compact form, and returns its JSON claims and the key that signed it. The
// token must use alg, which is RS256, ES256, EdDSA or HS256. If the token has exp, nbf or iat, it must be valid at the
// time at, give or take leeway. The caller must check the issuer and the audience.
//
// It can return any of the package's errors for requests.
func VerifyToken(
	token string, alg Algorithm, finder Finder, at time.Time, leeway time.Duration,
) (claims []byte, key *Key, err error) {
	jws, err := jose.ParseSignedCompact(token, []jose.SignatureAlgorithm{jose.SignatureAlgorithm(alg)})
	if err != nil {
		return nil, nil, ErrMalformed
	}
	found, err := finder.Find(jws.Signatures[0].Protected.KeyID)
	if err != nil {
		return nil, nil, err
	}
	for _, key := range found {
		if claims, err := jws.Verify(key.public); err == nil { // fails unless the key suits the algorithm
			return claims, key, checkTimes(claims, at, leeway)
		}
	}
	return nil, nil, ErrSignature
}

// unmarshal reads JSON, which may have a byte order mark (RFC 8259, section 8.1).
func unmarshal(text []byte, to any) error {
	return json.Unmarshal(bytes.TrimPrefix(text, []byte("\ufeff")), to)
}

func checkTimes(claims []byte, at time.Time, leeway time.Duration) error {
	var times struct {
		Expiry    *jwt.NumericDate `json:"exp"`
		NotBefore *jwt.NumericDate `json:"nbf"`
		IssuedAt  *jwt.NumericDate `json:"iat"`
	}
	if err := unmarshal(claims, &times); err != nil {
		return ErrMalformed
	}
	err := jwt.Claims{Expiry: times.Expiry, NotBefore: times.NotBefore, IssuedAt: times.IssuedAt}.
		ValidateWithLeeway(jwt.Expected{Time: at}, leeway)
	switch {
	case errors.Is(err, jwt.ErrExpired):
		return ErrTooOld
	case err != nil:
		return ErrTooNew
	}
	return nil
}

// SignToken creates a token from JSON claims. The header contains the key's certificates or, if it has none, its id.
// SignToken fails without a private key for the algorithm.
func (k *Key) SignToken(alg Algorithm, claims []byte) (string, error) {
	if k.private == nil || !alg.fits(k) {
		return "", ErrPublic
	}
	options := (&jose.SignerOptions{}).WithType("JWT")
	if len(k.Chain) > 0 {
		var chain []string
		for _, certificate := range k.Chain {
			chain = append(chain, base64.StdEncoding.EncodeToString(certificate.Raw))
		}
		options.WithHeader("x5c", chain)
	} else if k.ID != "" {
		options.WithHeader("kid", k.ID)
	}
	signer, err := jose.NewSigner(jose.SigningKey{Algorithm: jose.SignatureAlgorithm(alg), Key: k.private}, options)
	if err != nil {
		return "", err
	}
	jws, err := signer.Sign(claims)
	if err != nil {
		return "", err
	}
	return jws.CompactSerialize()
}
