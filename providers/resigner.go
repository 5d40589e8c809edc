package providers

import (
	"errors"
	"net/http"
	"time"
)

// ResignRequest is a webhook that gets a new signature. Its method is POST.
type ResignRequest struct {
	URL    string // without the query; "" if it is unknown
	Query  string // escaped, without "?"
	Header http.Header
	Body   []byte // never changed in place
}

// OriginalRequest says how a request was received.
type OriginalRequest struct {
	URL      string // the URL that the provider called, with its query; "" if it is unknown
	SecretID string // the secret that verified the request; "" if none did, or if it is unknown
	IsItem   bool   // the message is known to be one item of a batch
	Trusted  bool   // the request has no signature, because inboxd has fetched it from the provider or made it itself
	Mask     bool   // the result is for the API, so *** stands in for a password or token
}

// ErrUnverified means that no secret has verified the request. A signature would make it look authentic.
var ErrUnverified = errors.New("the provider didn't sign this message")

// Resigner gives the stored requests of one source a new signature in its provider's scheme. It is safe for concurrent
// use.
type Resigner interface {
	// Scheme describes the source's scheme.
	Scheme() ResignScheme
	// Headers returns the canonical names of the headers that the source's sheet reads in the request.
	Headers(r *ResignRequest) []string
	// Batch returns the body of a request with only this message. envelope is that of inbox.Headers.Envelope.
	Batch(body []byte, envelope string) []byte
	// Ping returns the sheet's ping, which still needs its signature. The scheme must have a ping.
	Ping(url string, now time.Time) *ResignRequest
	// Sign gives the request the time now and a matching signature, and returns its signatures. The scheme must be
	// SchemeSharedSecret or SchemePlainSecret. For the latter, the signatures are the forms in which an app may repeat
	// the secret. retry is the number of failed attempts, which selects the secret during a rotation.
	Sign(r *ResignRequest, original OriginalRequest, retry int, now time.Time) (signatures []string, err error)
	// HasOldSignature reports whether an attempt's headers have a signature that is due for Renew. That depends on the
	// signed time and not on the arrival, because a provider's retry may have the signature of its first try. The
	// provider's headers have originalPrefix if inboxd's own have taken their names.
	HasOldSignature(sent http.Header, originalPrefix string, now time.Time) bool
	// Renew gives the request's signatures the time now, and returns them. r is the request as it was received. Renew
	// replaces only signatures that match one of the source's secrets, and uses the same secret. It gives r a new Header,
	// and changes nothing else. If that isn't possible, or if no such signature has a time, it returns nil.
	Renew(r *ResignRequest, now time.Time) (signatures []string)
}
