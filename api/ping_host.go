package api

import (
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/inbox"
)

// hostRefusals are the statuses with which frameworks and proxies answer an unknown host.
var hostRefusals = []int{
	http.StatusBadRequest, http.StatusForbidden, http.StatusNotFound, http.StatusMisdirectedRequest,
}

// hostAdvice explains a ping that an app may have refused for its Host header, with a space before it, or returns "".
// The provider used the app's public name, and inboxd uses the one in the handler's URL.
func hostAdvice(h *inbox.Handler, status int) string {
	isHost := func(header inbox.CredentialHeader) bool { return strings.EqualFold(header.Name, "Host") }
	target, err := url.Parse(h.URL)
	if err != nil || !isLocalHost(target.Hostname()) || !slices.Contains(hostRefusals, status) ||
		h.Credentials != nil && slices.ContainsFunc(h.Credentials.Headers, isHost) {
		return ""
	}
	const advice = " An app that checks the Host header, as Django does, refuses every event at this address. "
	if !h.Credentials.Empty() { // the command would replace them
		return advice + "If yours does, add its public name to the handler's credentials, as the header Host."
	}
	return advice + `If yours does, send its public name: ` +
		`echo '{"headers": [{"name": "Host", "value": "shop.example"}]}' | inboxd handlers change ` + h.Name +
		" --credentials-file -"
}

// isLocalHost reports whether a host is an IP address, or a name that only a private network knows.
func isLocalHost(host string) bool {
	dot := strings.LastIndex(host, ".")
	return dot < 0 || net.ParseIP(host) != nil ||
		slices.Contains([]string{"internal", "local", "localhost", "svc"}, host[dot+1:])
}
