package ingest

import (
	"net/http"
	"net/netip"
	"regexp"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/lib/network"
)

// clientAddress returns the address of the request's sender. That is the peer's address or, if the peer is a trusted
// proxy, the address in the forwarding headers. If those headers are missing, malformed or contradictory, it returns
// the zero address, which belongs to no network.
func clientAddress(r *http.Request, proxies []netip.Prefix) netip.Addr {
	peer := parseAddress(r.RemoteAddr)
	if !network.Contain(proxies, peer) {
		return peer
	}

	legacy := nonEmpty(strings.Split(strings.Join(r.Header["X-Forwarded-For"], ","), ","))
	standard, ok := forwardedFor(strings.Join(r.Header["Forwarded"], ","))
	switch {
	case !ok:
		return netip.Addr{}
	case len(standard) == 0:
		return lastUntrusted(proxies, legacy)
	case len(legacy) == 0:
		return lastUntrusted(proxies, standard)
	}

	// Both headers are present. The proxy may have set only one, and the client may have forged the other. There is no
	// way to tell which is which, so they must agree.
	if client := lastUntrusted(proxies, legacy); client == lastUntrusted(proxies, standard) {
		return client
	}
	return netip.Addr{}
}

// nonEmpty removes the empty elements of a header list (RFC 9110 section 5.6.1).
func nonEmpty(list []string) []string {
	return slices.DeleteFunc(list, func(entry string) bool { return strings.Trim(entry, " \t") == "" })
}

// lastUntrusted returns the rightmost address that is not a trusted proxy. Entries to its left may be forged.
func lastUntrusted(proxies []netip.Prefix, chain []string) netip.Addr {
	for _, entry := range slices.Backward(chain) {
		if address := parseAddress(strings.TrimSpace(entry)); !network.Contain(proxies, address) {
			return address
		}
	}
	return netip.Addr{}
}

// forwardedPair matches an optional name=value pair of the Forwarded header (RFC 7239 section 4) and the separator
// after it.
var forwardedPair = regexp.MustCompile(
	"^[ \t]*(?:([!#$%&'*+.^_`|~0-9A-Za-z-]+)=(?:\"((?:[^\"\\\\]|\\\\.)*)\"|([^\",;\\\\ \t]+)))?[ \t]*([,;]|$)",
)

// forwardedFor returns the "for" value of each element of a Forwarded header, with "" for an element that has none. It
// returns nil if no element has one. ok is false if the header is malformed, because a misplaced quotation mark could
// turn text from the client into an address.
func forwardedFor(text string) (chain []string, ok bool) {
	var (
		name         string
		pairs, names int // counts for the current element
		named        bool
	)

	for more := true; more; {
		pair := forwardedPair.FindStringSubmatch(text)
		if pair == nil {
			return nil, false
		}
		text = text[len(pair[0]):]

		if pair[1] != "" {
			pairs++
		}
		if strings.EqualFold(pair[1], "for") {
			names++
			name, named = pair[2]+pair[3], true
		}

		more = pair[4] != ""
		if pair[4] == ";" {
			continue
		}

		if names > 1 {
			return nil, false
		}
		if pairs > 0 {
			chain = append(chain, name)
		}
		name, pairs, names = "", 0, 0
	}

	if !named {
		return nil, true
	}
	return chain, true
}

// parseAddress parses an IP address with or without a port, and an IPv6 address with or without brackets. It returns
// the zero address for any other text.
func parseAddress(text string) netip.Addr {
	address, err := netip.ParseAddr(strings.TrimSuffix(strings.TrimPrefix(text, "["), "]"))
	if err != nil {
		withPort, err := netip.ParseAddrPort(text)
		if err != nil {
			return netip.Addr{}
		}
		address = withPort.Addr()
	}
	return address.Unmap().WithZone("")
}
