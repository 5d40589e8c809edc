package providers

import (
	"cmp"
	"fmt"
	"time"

	"github.com/inboxd/inboxd/internal/lib/units"
)

// SchemeKind says what a provider's requests are authenticated with.
type SchemeKind int

// The kinds of scheme.
const (
	SchemeNothing      SchemeKind = iota
	SchemeSharedSecret            // a signature that everybody with the source's secret can make
	SchemePrivateKey              // a signature that only the provider can make
	SchemeToken                   // a token that only the provider can make; it isn't stored
	SchemePlainSecret             // the source's secret itself; it isn't stored
)

// ResignScheme has the facts that decide whether an app's own check of a provider's signature works behind
// inboxd.
type ResignScheme struct {
	Kind SchemeKind
	// Lifetime is how long a signature is usually accepted. It is 0 if the sheet sets no limit.
	Lifetime time.Duration
	HasTime  bool // the signature covers a time, which an app may check even without a Lifetime
	SignsURL bool
	Splits   bool // the signature covers a batch, of which each item is a message
	HasPing  bool
	// Renewable means that a SchemeSharedSecret's signature has a time, and that a new one changes only headers.
	Renewable bool
	// SharesHeaders means that the signature's headers have the names of inboxd's own, which take their place.
	SharesHeaders bool
	// Parameter is the name of the query parameter that has a SchemePlainSecret, or "".
	Parameter string
	// Answer is nil if the provider reads only the status of an answer.
	Answer AnswerRule
	// CoversPath means that the provider signs the URL, or a header that must equal the URL's path.
	CoversPath bool

	// NeedsPathToken means that the signature doesn't stop every forgery, so the source's URL should be secret. The
	// scheme of a Resigner doesn't set it.
	NeedsPathToken bool
}

// usualLifetime is the limit of most providers' libraries.
const usualLifetime = 5 * time.Minute

// renewalAge is the age from which a signature is renewed: a tenth of the lifetime, and at most 30 s. The rest is for
// wrong clocks and stricter apps: Paddle's sheet allows 30 s, but its libraries 5 s.
func (s ResignScheme) renewalAge() time.Duration {
	return min(cmp.Or(s.Lifetime, usualLifetime), usualLifetime) / 10
}

// CheckFails reports whether an app that checks the provider's signature refuses all events, or those that it gets
// after an outage of hours.
func (s ResignScheme) CheckFails() bool {
	expiresSoon := s.Lifetime > 0 && s.Lifetime < 24*time.Hour
	return s.Kind == SchemeToken || (s.Kind == SchemePrivateKey && (s.Splits || expiresSoon))
}

// String says what a handler with as_provider gets, and whether the provider's own signature expires.
func (s ResignScheme) String() string {
	switch s.Kind {
	case SchemeSharedSecret:
		text := "inboxd signs each attempt again. " + s.expiry()
		if s.SignsURL {
			text += " The signature covers the URL, so set the signed URL if the app expects another than the handler's."
		}
		if s.Splits {
			text += " Each item of a batch arrives as a batch of one."
		}
		return text
	case SchemePrivateKey:
		text := "inboxd can't sign, because only the provider has the private key. "
		if s.Splits {
			return text + "The original signature doesn't match an item of a batch, so the app's check fails."
		}
		return text + "The app gets the original signature. " + s.expiry()
	case SchemeToken:
		return "inboxd can't sign, because only the provider can issue its tokens. The original token expires and isn't " +
			"passed on, so the app's check fails."
	case SchemePlainSecret:
		return "The provider sends the secret itself. inboxd sends it to a handler that names the source."
	}
	return "The provider signs nothing, so the app gets no signature."
}

func (s ResignScheme) expiry() string {
	switch {
	case s.Lifetime > 0:
		return fmt.Sprintf("The provider's own signature expires after about %s.", units.Duration(s.Lifetime))
	case s.HasTime:
		return "The provider's own signature expires if the app checks its time."
	}
	return "The provider's own signature doesn't expire."
}
