package cli

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net/http"

	"github.com/inboxd/inboxd/internal/lib/profile"
)

// connectionProfile returns the profile whose CA and headers are needed to reach the API. They belong to the URL, so
// they also apply if flags or variables give the URL and the token.
func (f *APIFlags) connectionProfile() profile.Profile {
	if f.Login != nil {
		return f.Login.Profile
	}
	store := profile.UserStore()
	found := ProfilesAt(store, func(url string) bool { return profile.SameURL(url, f.API) })
	for _, name := range []string{f.Profile, store.Default()} {
		for _, p := range found {
			if p.Name == name {
				return p
			}
		}
	}
	if len(found) == 1 {
		return found[0]
	}
	return profile.Profile{}
}

// apiClient returns a client with a profile's CA and headers. It follows no redirects, so that the token and the
// headers are sent only to the given URL.
func apiClient(p profile.Profile) (*http.Client, error) {
	transport := http.DefaultTransport
	if p.CA != "" {
		roots, err := x509.SystemCertPool()
		if err != nil {
			roots = x509.NewCertPool()
		}
		if !roots.AppendCertsFromPEM([]byte(p.CA)) {
			return nil, fmt.Errorf("the CA of profile %s has no certificate; run inboxd login with --ca-file again", p.Name)
		}
		transport = &http.Transport{
			Proxy: http.ProxyFromEnvironment, ForceAttemptHTTP2: true, TLSClientConfig: &tls.Config{RootCAs: roots},
		}
	}
	return &http.Client{
		Transport:     headerTransport{transport, p.Headers},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}, nil
}

// headerTransport adds headers to each request.
type headerTransport struct {
	next    http.RoundTripper
	headers http.Header
}

func (t headerTransport) RoundTrip(request *http.Request) (*http.Response, error) {
	request = request.Clone(request.Context())
	for name, values := range t.headers {
		request.Header[http.CanonicalHeaderKey(name)] = values
	}
	return t.next.RoundTrip(request)
}

func (t headerTransport) CloseIdleConnections() {
	(&http.Client{Transport: t.next}).CloseIdleConnections()
}
