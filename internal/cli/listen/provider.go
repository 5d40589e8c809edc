package listen

import (
	"context"
	"fmt"
	"net/http"
	"net/url"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
)

// providerSigner gets the requests of --as-provider from the server, which alone has the sources' secrets. Each attempt
// asks again, because the signature expires.
type providerSigner struct {
	signedURL string
	api       func() *client.Client
}

// request returns the request that the provider of a message would send to the local service now.
func (p *providerSigner) request(
	ctx context.Context, to *url.URL, message string, retry int,
) (client.ProviderRequest, error) {
	withoutUser := url.URL{Scheme: to.Scheme, Host: to.Host, Path: to.Path, RawPath: to.RawPath, RawQuery: to.RawQuery}
	target := client.ProviderTarget{URL: withoutUser.String(), SignedURL: &p.signedURL, Retry: &retry}
	signed, err := readWatched[client.ProviderRequest](ctx, connectTimeout,
		func(ctx context.Context) (*http.Response, error) { return p.api().SignAsProvider(ctx, message, target) })
	if err != nil {
		return signed, fmt.Errorf("not sent, because inboxd didn't sign the request: %w", connectionFailure(err))
	}
	return signed, nil
}

// isFinal reports whether the server refuses to sign this message, for example because it was erased.
func isFinal(err error) bool {
	return cli.HasStatus(err, http.StatusBadRequest, http.StatusForbidden, http.StatusNotFound, http.StatusConflict,
		http.StatusGone, http.StatusUnprocessableEntity)
}
