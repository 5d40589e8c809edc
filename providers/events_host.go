package providers

import (
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"
)

// environment is the config that selects one of several hosts.
const environment = "environment"

// eventsHost is an origin to which a source's API key may be sent.
type eventsHost struct {
	name string // the environment; "" if the sheet has one host
	url  template
	back time.Duration // 0 unless the list of this host is shorter
}

// readHosts reads one URL, or one for each environment.
func (e *eventsSpec) readHosts(r *reader, n node) {
	fields := n.fields
	if n.kind != kindObject {
		fields = []field{{value: n}}
	} else if len(fields) == 0 {
		r.fail(n, "needs a URL, or a URL for each environment")
	}
	for _, f := range fields {
		h := eventsHost{name: f.name}
		readURL := func(n node) {
			e.template(r, &h.url, configPlaces)(n)
			if h.url != nil && !isOrigin(h.url) {
				r.fail(n, "must be https://HOST without a path, or http:// and a loopback address. A config may be the "+
					"first label of a host, as in https://{config:site}.example.com")
			}
		}
		if f.value.kind != kindObject {
			readURL(f.value)
		} else {
			r.object(f.value, map[string]func(node){"url": readURL, "back": r.duration(&h.back)})
			if h.url == nil {
				r.fail(f.value, "needs url")
			}
		}
		e.hosts = append(e.hosts, h)
	}
}

var (
	fixedOrigin = regexp.MustCompile(`^https://[a-z0-9-]+(\.[a-z0-9-]+)*(:\d{1,5})?$`)
	// At least two labels follow the config, so that its value can't choose another domain.
	originWithConfig = regexp.MustCompile(`^https://\{config:\w+\}(\.[a-z0-9-]+)+\.[a-z][a-z0-9-]*(:\d{1,5})?$`)
)

func isOrigin(t template) bool {
	if len(t.places()) > 0 {
		return originWithConfig.MatchString(t.String())
	}
	if address, ok := strings.CutPrefix(t.String(), "http://"); ok {
		parsed, err := netip.ParseAddrPort(address)
		return err == nil && parsed.Addr().IsLoopback()
	}
	return fixedOrigin.MatchString(t.String())
}

// declareEnvironment adds the config that selects the host, if there are several. The first host is the default.
func (e *eventsSpec) declareEnvironment(r *reader) {
	if e.hosts[0].name == "" {
		return
	}
	if slices.ContainsFunc(e.configs, func(c eventsConfig) bool { return c.name == environment }) {
		r.fail(e.at, "config.%s must be left out, because the names under host declare it", environment)
	}
	var names, quoted []string
	for _, h := range e.hosts {
		names = append(names, h.name)
		quoted = append(quoted, regexp.QuoteMeta(h.name))
	}
	e.configs = slices.Insert(e.configs, 0, eventsConfig{
		named:    named{environment, "the environment of the API key, " + strings.Join(names, " or ")},
		fallback: names[0], matches: regexp.MustCompile(`(?i)\A(?:` + strings.Join(quoted, "|") + `)\z`),
	})
}

// host returns the host of an environment, or the only host.
func (e *eventsSpec) host(name string) eventsHost {
	at := slices.IndexFunc(e.hosts, func(h eventsHost) bool { return strings.EqualFold(h.name, name) })
	return e.hosts[max(at, 0)]
}

// isInHost reports whether a config is a label of a host's name.
func (e *eventsSpec) isInHost(config string) bool {
	return slices.ContainsFunc(e.hosts, func(h eventsHost) bool {
		return h.url.has(func(p place) bool { return p.name == config })
	})
}

// origin returns the host's URL. The config must have been checked.
func (h eventsHost) origin(config map[string]string) *url.URL {
	text, _ := (&listValues{config: config}).fill(h.url, strings.ToLower)
	scheme, host, _ := strings.Cut(text, "://")
	return &url.URL{Scheme: scheme, Host: host}
}

// isSameOrigin reports whether two URLs have the same scheme, host and port, and no user.
func isSameOrigin(a, b *url.URL) bool {
	host := func(u *url.URL) string { return strings.TrimSuffix(strings.ToLower(u.Host), ":443") }
	return a.Scheme == b.Scheme && host(a) == host(b) && a.User == nil && b.User == nil
}
