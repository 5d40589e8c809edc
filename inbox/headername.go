package inbox

import (
	"net/textproto"
	"regexp"
	"strings"
)

// headerKind says why a header is never stored or forwarded.
type headerKind uint8

const (
	// connectionHeader is set by the connection or by inboxd itself, or is stored in another field of the message.
	ofConnection headerKind = 1 << iota
	// credentialHeader authenticates the sender to inboxd or to a proxy in front of it, or carries identity data added by
	// a gateway or identity proxy. Providers' signature headers are not in this group, because handlers may verify them.
	credential
)

// droppedHeaders are never stored or forwarded. Most credential headers are instead recognized by credentialSuffixes
// and credentialPrefixes.
var droppedHeaders = map[string]headerKind{
	// Hop-by-hop, RFC 9110 section 7.6.1.
	"Connection": ofConnection, "Keep-Alive": ofConnection, "Proxy-Connection": ofConnection, "Te": ofConnection,
	"Trailer": ofConnection, "Transfer-Encoding": ofConnection, "Upgrade": ofConnection,
	"Proxy-Authenticate": ofConnection | credential, "Proxy-Authorization": ofConnection | credential,

	// These are set for each outgoing request. The handler's response goes to inboxd, so the encodings that the provider
	// accepts are irrelevant, and gzip would make a stored error response unreadable.
	"Expect": ofConnection, "Content-Length": ofConnection, "Content-Type": ofConnection, "Accept-Encoding": ofConnection,

	// Of these, only Cookie appears in modern requests.
	"Cookie": credential, "Cookie2": ofConnection | credential,
	"Set-Cookie": ofConnection | credential, "Set-Cookie2": ofConnection | credential,

	"X-Auth-Token": credential,
	// Azure API Management and Functions. For App Service, see credentialPrefixes.
	"Ocp-Apim-Subscription-Key": credential, "X-Functions-Key": credential, "X-Zumo-Auth": credential,
	// AWS Verified Access, requests signed with an IAM role's credentials, and CloudFront as used in AWS's examples.
	"X-Amzn-Ava-User-Context": credential, "X-Amz-Security-Token": credential, "X-Origin-Verify": credential,
	// Envoy and Istio use this header to pass on the client certificate that they verified.
	"X-Forwarded-Client-Cert": credential,
	// Pomerium, RapidAPI, Netlify's signed proxy redirects.
	"X-Pomerium-Jwt-Assertion-For": credential, "X-Rapidapi-Key": credential, "X-Rapidapi-Proxy-Secret": credential,
	"X-Nf-Sign": credential,
	// Vercel's deployment protection.
	"X-Vercel-Oidc-Token": credential, "X-Vercel-Protection-Bypass": credential,
	"X-Vercel-Trusted-Oidc-Idp-Token": credential,
}

// credentialSuffixes are the name endings of credential headers from many products: the gateways Apigee, APISIX,
// Google, Gravitee, IBM, Kong, MuleSoft and WSO2, as well as Dapr, authentik, Cloud Run, oauth2-proxy, Pomerium and
// Teleport.
var credentialEnds = [...]string{
	"Authorization", "Api-Key", "Apikey", "Api-Token", "Access-Token", "Id-Token", "Refresh-Token", "Client-Secret",
	"Assertion", "-Jwt", "Userinfo",
}

// credentialPrefixes are the name prefixes of credential headers from AWS Application Load Balancer, Azure App
// Service, Google Identity-Aware Proxy, Cloudflare Access, Akamai and Apache's mod_auth_openidc.
var credentialStarts = [...]string{
	"X-Amzn-Oidc-", "X-Ms-Token-", "X-Ms-Client-Principal", "X-Goog-Authenticated-User-", "Cf-Access-",
	"X-Akamai-G2o-Auth-", "Oidc-",
}

// IsDroppedHeader reports whether a header is never stored or forwarded. name must be in canonical form.
func IsDroppedHeader(name string) bool { return kindOf(name) != 0 }

// IsConnectionHeader reports whether a header is dropped because the connection or inboxd sets it. Such a header can't
// be used in a handler's credentials either.
func IsConnectionHeader(name string) bool { return droppedHeaders[name]&ofConnection != 0 }

// IsCredentialHeader reports whether a header is dropped because it authenticates or identifies the sender.
func IsCredentialHeader(name string) bool { return kindOf(name)&credential != 0 }

func kindOf(name string) headerKind {
	if kind := droppedHeaders[name]; kind != 0 {
		return kind
	}
	if strings.Contains(name, "_") {
		name = textproto.CanonicalMIMEHeaderKey(strings.ReplaceAll(name, "_", "-"))
		if kind := droppedHeaders[name] & credential; kind != 0 {
			return kind
		}
	}
	for _, end := range credentialEnds {
		if strings.HasSuffix(name, end) {
			return credential
		}
	}
	for _, start := range credentialStarts {
		if strings.HasPrefix(name, start) {
			return credential
		}
	}
	return 0
}

// secretHeader matches the names of headers that typically contain a secret or a signature.
var secretHeader = regexp.MustCompile(
	`(?i)signature|hmac|token|secret|pass(w|phrase)|credential|cookie|jwt|assertion|authori[sz]ation|auth$|` +
		`(api|access|auth|private|subscription|functions)[-_]?key`,
)

// IsSecretHeader reports whether a header's value must be hidden from users. This applies to credentials, and to
// signatures, because a reader could use a signature to replay the request.
func IsSecretHeader(name string) bool {
	return secretHeader.MatchString(name) || IsCredentialHeader(textproto.CanonicalMIMEHeaderKey(name))
}
