package forward

import (
	"context"
	"net/http"
	"net/url"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/audience"
)

// httpsAdvice explains a redirect from http to https, which an app behind a proxy sends unless the proxy's header says
// that the client has used TLS. Only a ping's error can have the command, because a stored one has no known reader.
func httpsAdvice(ctx context.Context, h *inbox.Handler, target string, isPing bool) string {
	if !strings.HasPrefix(h.URL, "http://") || !strings.HasPrefix(target, "https://") {
		return ""
	}
	const advice = ". If the app expects the header X-Forwarded-Proto: https of a proxy, add it to the handler's " +
		"credentials"
	if !isPing {
		return advice
	}

	change := "inboxd handlers change " + h.Name + " --credentials-file -"
	if !h.Credentials.Empty() { // the command would replace them
		return advice + audience.Choose(ctx, "", ", and enter them again with: "+change)
	}
	const header = `{"headers": [{"name": "X-Forwarded-Proto", "value": "https"}]}`
	return advice + audience.Choose(ctx, "", ": echo '"+header+"' | "+change)
}

// redirectTarget returns the Location of a redirect in a form that is safe to show, or "" if there is none. The user,
// query and fragment become ***. The path can also be a secret, as in a chat service's webhook URL, and a redirect
// often repeats it. So a path segment is shown only if it looks like a word or a version: it is short and has at most
// two digits or capital letters.
func redirectTarget(resp *http.Response) string {
	if resp.StatusCode < 300 || resp.StatusCode > 399 {
		return ""
	}
	to, err := url.Parse(resp.Header.Get("Location"))
	if err != nil || to.Opaque != "" {
		return ""
	}

	segments := strings.Split(to.EscapedPath(), "/")
	for i, segment := range segments {
		other := 0
		for _, c := range segment {
			if !strings.ContainsRune("abcdefghijklmnopqrstuvwxyz-_.", c) {
				other++
			}
		}
		if other > 2 || len(segment) > 20 {
			segments[i] = "***"
		}
	}

	text := strings.Join(segments, "/")
	if to.Host != "" {
		user := ""
		if to.User != nil {
			user = "***@"
		}
		text = strings.TrimPrefix(to.Scheme+"://", ":") + user + to.Host + text
	}
	if to.RawQuery != "" {
		text += "?***"
	}
	if to.Fragment != "" {
		text += "#***"
	}
	return text
}
