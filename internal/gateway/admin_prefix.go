package gateway

import (
	"fmt"
	"net/http"
	"net/url"
	"path"
	"regexp"
	"strings"
)

var (
	// plainPrefix matches a path prefix that needs no escaping in a URL, a cookie or HTML.
	plainPrefix = regexp.MustCompile(`^(/[\w.~-]+)+$`)
	// reservedPrefix matches prefixes that collide with the routes of the operators' listener. With such a prefix, inboxd
	// couldn't tell whether a proxy has stripped it.
	reservedPrefix = regexp.MustCompile(`^/(api$|(api/v1|console|docs|healthz|metrics|openapi\.yaml|readyz|sign-in)(/|$))`)
)

// checkAdminURL accepts an origin, with or without a path prefix.
func checkAdminURL(text string) error {
	u, err := url.Parse(text)
	switch {
	case err != nil || (u.Scheme != "https" && u.Scheme != "http") || u.Hostname() == "" ||
		u.Scheme+"://"+u.Host+u.Path != text:
		return fmt.Errorf("--admin-url: %q must consist of http:// or https://, a host and an optional path", text)
	case strings.HasSuffix(u.Path, "/"):
		return fmt.Errorf("--admin-url: %q ends in a slash; remove it", text)
	case u.Path != "" && (!plainPrefix.MatchString(u.Path) || path.Clean(u.Path) != u.Path):
		return fmt.Errorf("--admin-url: the path %q must be like /ops/inboxd, with only letters, digits and - _ . ~", u.Path)
	case reservedPrefix.MatchString(u.Path):
		return fmt.Errorf("--admin-url: inboxd uses the path %s itself; omit it, or choose another prefix", u.Path)
	}
	return nil
}

// adminPrefix returns the path prefix under which a proxy serves the operators' listener, or "".
func (g *Gateway) adminPrefix() string {
	u, err := url.Parse(g.cfg.Settings.AdminURL)
	if err != nil {
		return ""
	}
	return u.Path
}

// stripOptionalPrefix serves each path with and without the prefix: some proxies remove it, and others pass it on.
func stripOptionalPrefix(prefix string, next http.Handler) http.Handler {
	if prefix == "" {
		return next
	}
	stripped := http.StripPrefix(prefix, next)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path == prefix:
			http.Redirect(w, r, prefix+"/", http.StatusFound)
		case strings.HasPrefix(r.URL.Path, prefix+"/"):
			stripped.ServeHTTP(w, r)
		default:
			next.ServeHTTP(w, r)
		}
	})
}
