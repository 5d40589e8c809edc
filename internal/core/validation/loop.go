package validation

import (
	"cmp"
	"net"
	"net/netip"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// A handler must not deliver a source's messages to that same source. They would count as delivered although no app has
// got them, or circle forever. It may deliver them to another source. Only a change that makes such a loop is refused,
// so that a stored one can still be loaded, paused and corrected.

// place is a web URL in a form that is the same for its usual spellings.
type place struct{ host, path string }

func placeOf(text string) (place, bool) {
	u, err := url.Parse(text)
	if err != nil || (u.Scheme != "http" && u.Scheme != "https") {
		return place{}, false
	}

	host := strings.TrimSuffix(strings.ToLower(u.Hostname()), ".")
	if address, err := netip.ParseAddr(host); err == nil && (address.IsLoopback() || address.IsUnspecified()) {
		host = "localhost"
	}
	port := cmp.Or(u.Port(), map[string]string{"http": "80", "https": "443"}[u.Scheme])
	return place{net.JoinHostPort(host, port), strings.TrimSuffix(path.Clean("/"+u.Path), "/")}, true
}

// below returns the rest of the path, if the place is that of the URL or lies below it.
func (p place) below(text string) (rest string, ok bool) {
	base, ok := placeOf(text)
	if !ok || base.host != p.host {
		return "", false
	}
	return strings.CutPrefix(p.path+"/", base.path+"/")
}

// Loops returns the names of the sources to which a handler would return their own messages. A source need not exist
// for that, because * includes future ones. sources is needed only for those with a public URL of their own. servers
// has the URLs of the public listener.
func Loops(h *inbox.Handler, sources []*inbox.Source, servers ...string) (names []string) {
	target, ok := placeOf(h.WholeURL())
	if !ok {
		return nil
	}

	for _, base := range servers {
		rest, ok := target.below(base + inbox.SourcePath(""))
		if name, _, _ := strings.Cut(rest, "/"); ok && name != "" && h.SubscribesTo(name) {
			names = append(names, name)
		}
	}
	for _, source := range sources {
		if source.PublicURL == "" || !h.SubscribesTo(source.Name) {
			continue
		}
		takesMore := source.PathToken() != "" || source.KeepPath
		if rest, ok := target.below(source.PublicURL); ok && (rest == "" || takesMore) {
			names = append(names, source.Name)
		}
	}
	return names
}

// NewLoop returns the first of the loops that wasn't there before, or "".
func NewLoop(before, after []string) string {
	at := slices.IndexFunc(after, func(name string) bool { return !slices.Contains(before, name) })
	if at < 0 {
		return ""
	}
	return after[at]
}

// HandlerLoop returns the refusal of a handler that would return messages to a source.
func HandlerLoop(before, after *inbox.Handler, source string) error {
	if before.URL == after.URL {
		return invalid("sources", "must not include "+source+", because the handler delivers to that source's own URL. "+
			"Its events would return to inboxd")
	}
	return invalid("url", "is that of the source "+source+" itself, so its events would return to inboxd, and no app "+
		"would get them. Enter the app's internal URL. To feed that source from others, list only those as sources")
}
