package providers

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// grantSeconds is the token lifetime reported to the vendor. The token itself changes only with the source's secret.
const grantSeconds = 3600

// grant answers a vendor's OAuth 2.0 token request (RFC 6749, section 4.4). A client that sends one of the ID:SECRET
// pairs in clients gets the grantedToken of the source's first token. Only Basic authentication is accepted, because
// credentials in a body could be stored if the request is refused.
func grant(c *requestState, clients []string, token string) (Answer, Reason) {
	shown, ok := BasicAuth(c.req.Header)
	id, secret, colon := strings.Cut(shown, ":")
	if !ok || !colon {
		return Answer{}, NoSignature
	}
	// Section 2.3.1 requires form encoding of id and secret, but not every client applies it.
	plainID, idErr := url.QueryUnescape(id)
	plainSecret, secretErr := url.QueryUnescape(secret)
	if !slices.ContainsFunc(clients, func(client string) bool {
		return constantTimeEqual(client, shown) || (idErr == nil && secretErr == nil &&
			constantTimeEqual(client, plainID+":"+plainSecret))
	}) {
		return Answer{}, SignatureMismatch
	}
	body, err := json.Marshal(struct {
		Token   string `json:"access_token"`
		Type    string `json:"token_type"`
		Expires int    `json:"expires_in"`
	}{string(grantedToken([]byte(token))), "Bearer", grantSeconds})
	if err != nil || token == "" {
		return Answer{}, HandshakeRefused
	}
	headers := map[string]string{"Cache-Control": "no-store"}
	return Answer{Status: http.StatusOK, ContentType: "application/json", Headers: headers, Body: body}, ""
}

// grantedToken derives the token that clients receive. It authenticates requests like the original token. The original
// is never sent: otherwise an admin of the source could add a client and so read the token, or a file that it refers
// to.
func grantedToken(token []byte) []byte {
	mac := hmac.New(sha256.New, token)
	mac.Write([]byte("inboxd access token"))
	return hex.AppendEncode(nil, mac.Sum(nil))
}

// grants reports whether the source has a token endpoint.
func (s *spec) grants() bool {
	return slices.ContainsFunc(s.handshake, func(h handshakeSpec) bool { return h.grants != "" })
}

// isTokenRequest reports whether the request is an OAuth 2.0 token request.
func (v *Verifier) isTokenRequest(r *Request) bool {
	return slices.ContainsFunc(v.handshakes, func(h handshake) bool {
		if h.grant == nil {
			return false
		}
		c := v.calls.New().(*requestState)
		c.begin(r)
		return all(h.when, c)
	})
}
