package asprovider

import (
	"net/http"
	"slices"
	"strings"
)

// originalPrefix is put before the name of a received header that doesn't keep its name.
const originalPrefix = "Inbox-Original-"

var webhookHeaders = []string{"Webhook-Id", "Webhook-Timestamp", "Webhook-Signature"}

// restoreHeaders turns the headers of an ordinary delivery into those of the provider. read are the headers that the
// source's sheet reads.
func restoreHeaders(header http.Header, read []string) {
	restore := func(name string) {
		if values := header[originalPrefix+name]; values != nil {
			header[name] = values
			delete(header, originalPrefix+name)
		}
	}
	restore("User-Agent")
	// Svix's libraries read the headers under either name, so inboxd's own must not be there.
	if header[originalPrefix+"Webhook-Signature"] != nil || slices.Contains(read, "Svix-Signature") ||
		slices.ContainsFunc(webhookHeaders, func(name string) bool { return slices.Contains(read, name) }) {
		for _, name := range webhookHeaders {
			delete(header, name)
			restore(name)
		}
	}
	for name, values := range header {
		if isProxyHeader(name) && !slices.Contains(read, name) {
			header[originalPrefix+name] = values
			delete(header, name)
		}
	}
}

// isProxyHeader reports whether a proxy, CDN or service mesh usually adds the header. Such a header describes the way
// to inboxd, and an app would take it for the way to itself: it would refuse the host, redirect to https, route to
// another path, or reconstruct a wrong URL for the signature.
func isProxyHeader(name string) bool {
	name = strings.ReplaceAll(strings.ToLower(name), "_", "-") // CGI and its successors don't tell these apart
	return slices.Contains(proxyHeaders, name) ||
		slices.ContainsFunc(proxyPrefixes, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
}

var proxyHeaders = []string{
	"forwarded", "via", "cdn-loop", "proxy", "x-forwarded", "forwarded-for", "surrogate-capability", "early-data",
	// The client's address.
	"x-real-ip", "x-real-port", "client-ip", "x-client-ip", "true-client-ip", "x-cluster-client-ip", "x-proxyuser-ip",
	"do-connecting-ip", "ali-cdn-real-ip", "incap-client-ip", "x-sucuri-clientip", "remote-addr", "remote-host",
	// The host, the scheme and the path.
	"x-host", "x-http-host-override", "x-scheme", "x-url-scheme", "front-end-https", "https", "x-rewrite-url",
	"x-replaced-path", "x-script-name", "script-name", "x-matched-path", "disguised-host", "was-default-hostname",
	"x-waws-unencoded-url", "x-site-deployment-id", "x-sendfile-type", "x-accel-mapping",
	// The identity of a user or a client.
	"remote-user", "x-remote-user", "client-cert", "client-cert-chain", "x-credential-identifier", "x-anonymous-consumer",
	// Ids and times of the request. Heroku's router adds the first four.
	"x-request-id", "x-request-start", "connect-time", "total-route-time", "x-queue-start", "x-varnish", "x-timer",
	"x-cloud-trace-context", "x-ot-span-context", "b3", "rndr-id", "render-proxy-ttl",
}

var proxyPrefixes = []string{
	"x-forwarded-", "x-original-", "x-auth-request-", "ssl-client-", "x-ssl-", // nginx, HAProxy, Traefik, Apache, IIS
	"x-envoy-", "x-istio-", "l5d-", "x-b3-", "x-kong-", "x-consumer-", // meshes and gateways
	"cf-", "fastly-", "akamai-", "x-akamai-", "cloudfront-", "x-amz-cf-", "x-amzn-", // CDNs and AWS
	"x-azure-", "x-arr-", "x-appgw-", "x-appservice-", "x-fd-", "x-appengine-", // Azure and Google
	"fly-", "x-vercel-", "x-nf-", "x-railway-", "ngrok-", "tailscale-", // hosting platforms and tunnels
}
