package inbox

import (
	"net/textproto"
	"regexp"
	"strings"

	"github.com/inboxd/inboxd/internal/lib/memo"
)

// headerKind says why a header is never stored or forwarded.
type headerKind uint8

const (
	// connectionHeader is set by the connection or by inboxd itself, or is stored in another field of the message.
	connectionHeader headerKind = 1 << iota
	// credentialHeader authenticates the sender to inboxd or to a proxy in front of it, or carries identity data added by
	// a gateway or identity proxy. Providers' signature headers are not in this group, because handlers may verify them.
	credentialHeader
)

// droppedHeaders are never stored or forwarded. Most credential headers are instead recognized by credentialSuffixes
// and credentialPrefixes.
var droppedHeaders = map[string]headerKind{
	// Hop-by-hop, RFC 9110 section 7.6.1.
	"Connection": connectionHeader, "Keep-Alive": connectionHeader, "Proxy-Connection": connectionHeader,
	"Te":      connectionHeader,
	"Trailer": connectionHeader, "Transfer-Encoding": connectionHeader, "Upgrade": connectionHeader,
	"Proxy-Authenticate": connectionHeader | credentialHeader, "Proxy-Authorization": connectionHeader | credentialHeader,

	// These are set for each outgoing request. The handler's response goes to inboxd, so the encodings that the provider
	// accepts are irrelevant, and gzip would make a stored error response unreadable.
	"Expect": connectionHeader, "Content-Length": connectionHeader, "Content-Type": connectionHeader,
	"Accept-Encoding": connectionHeader,

	// Of these, only Cookie appears in modern requests.
	"Cookie": credentialHeader, "Cookie2": connectionHeader | credentialHeader,
	"Set-Cookie": connectionHeader | credentialHeader, "Set-Cookie2": connectionHeader | credentialHeader,

	"X-Auth-Token": credentialHeader,
	// Azure API Management and Functions. For App Service, see credentialPrefixes.
	"Ocp-Apim-Subscription-Key": credentialHeader, "X-Functions-Key": credentialHeader, "X-Zumo-Auth": credentialHeader,
	// AWS Verified Access, requests signed with an IAM role's credentials, and CloudFront as used in AWS's examples.
	"X-Amzn-Ava-User-Context": credentialHeader, "X-Amz-Security-Token": credentialHeader,
	"X-Origin-Verify": credentialHeader,
	// Envoy and Istio use this header to pass on the client certificate that they verified.
	"X-Forwarded-Client-Cert": credentialHeader,
	// Pomerium, RapidAPI, Netlify's signed proxy redirects.
	"X-Pomerium-Jwt-Assertion-For": credentialHeader, "X-Rapidapi-Key": credentialHeader,
	"X-Rapidapi-Proxy-Secret": credentialHeader,
	"X-Nf-Sign":               credentialHeader,
	// Vercel's deployment protection.
	"X-Vercel-Oidc-Token": credentialHeader, "X-Vercel-Protection-Bypass": credentialHeader,
	"X-Vercel-Trusted-Oidc-Idp-Token": credentialHeader,
}

// credentialSuffixes are the name endings of credential headers from many products: the gateways Apigee, APISIX,
// Google, Gravitee, IBM, Kong, MuleSoft and WSO2, as well as Dapr, authentik, Cloud Run, oauth2-proxy, Pomerium and
// Teleport.
var credentialSuffixes = [...]string{
	"Authorization", "Api-Key", "Apikey", "Api-Token", "Access-Token", "Id-Token", "Refresh-Token", "Client-Secret",
	"Assertion", "-Jwt", "Userinfo",
}

// credentialPrefixes are the name prefixes of credential headers from AWS Application Load Balancer, Azure App
// Service, Google Identity-Aware Proxy, Cloudflare Access, Akamai and Apache's mod_auth_openidc.
var credentialPrefixes = [...]string{
	"X-Amzn-Oidc-", "X-Ms-Token-", "X-Ms-Client-Principal", "X-Goog-Authenticated-User-", "Cf-Access-",
	"X-Akamai-G2o-Auth-", "Oidc-",
}

// IsDroppedHeader reports whether a header is never stored or forwarded. name must be in canonical form.
func IsDroppedHeader(name string) bool { return kindOf(name) != 0 }

// IsConnectionHeader reports whether a header is dropped because the connection or inboxd sets it. Such a header can't
// be used in a handler's credentials either.
func IsConnectionHeader(name string) bool { return droppedHeaders[name]&connectionHeader != 0 }

// IsCredentialHeader reports whether a header is dropped because it authenticates or identifies the sender.
func IsCredentialHeader(name string) bool { return kindOf(name)&credentialHeader != 0 }

var kindOf = memo.Func(findKind)

func findKind(name string) headerKind {
	if kind := droppedHeaders[name]; kind != 0 {
		return kind
	}
	if strings.Contains(name, "_") {
		name = textproto.CanonicalMIMEHeaderKey(strings.ReplaceAll(name, "_", "-"))
		if kind := droppedHeaders[name] & credentialHeader; kind != 0 {
			return kind
		}
	}
	for _, end := range credentialSuffixes {
		if strings.HasSuffix(name, end) {
			return credentialHeader
		}
	}
	for _, start := range credentialPrefixes {
		if strings.HasPrefix(name, start) {
			return credentialHeader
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
