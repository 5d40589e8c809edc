package api

import (
	"cmp"
	"context"
	"encoding/json"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// ListProviders handles GET /providers.
func (s *server) ListProviders(context.Context, ListProvidersRequestObject) (ListProvidersResponseObject, error) {
	list := ListProviders200JSONResponse{Items: []ProviderEntry{}}
	if s.cfg.PublicURL != "" {
		list.URLPrefix = new((&inbox.Source{}).URL(s.cfg.PublicURL, inbox.SourcePath(""), ""))
	}
	for _, name := range s.cfg.Catalog.Names() {
		p, _ := s.cfg.Catalog.Provider(name)
		list.Items = append(list.Items, ProviderEntry{Name: name, Vendor: p.Facts.Vendor, Category: p.Facts.Category})
	}
	return list, nil
}

// GetProvider handles GET /providers/{name}.
func (s *server) GetProvider(_ context.Context, request GetProviderRequestObject) (GetProviderResponseObject, error) {
	p, ok := s.cfg.Catalog.Provider(request.Name)
	if !ok {
		return nil, notFound("provider", request.Name)
	}
	shown, err := showProvider(p.Current())
	return GetProvider200JSONResponse(shown), err
}

// GetSourceProvider handles GET /sources/{name}/provider.
func (s *server) GetSourceProvider(
	ctx context.Context, request GetSourceProviderRequestObject,
) (GetSourceProviderResponseObject, error) {
	source, err := s.cfg.Store.Source(ctx, request.Name)
	if err != nil {
		return nil, orNotFound(err, "source", request.Name)
	}
	p, ok := s.cfg.Catalog.Provider(source.Provider)
	if !ok {
		return nil, notFound("provider", source.Provider)
	}

	shown, err := showProvider(p.CurrentWith(source.Variant))
	return GetSourceProvider200JSONResponse(shown), err
}

// showProvider converts between two types with the same JSON fields, so that a response matches
// `inboxd providers show --json`.
func showProvider(p *providers.Provider) (shown Provider, _ error) {
	text, err := json.Marshal(p)
	if err != nil {
		return Provider{}, err
	}
	err = json.Unmarshal(text, &shown)
	return shown, err
}

func mockWithSecrets() error {
	return invalid("mock", "generates the secrets, so secrets must be omitted")
}

// generateMock generates secrets and settings for a mock source, so that inboxd can sign test events for it.
func (s *server) generateMock(source *inbox.Source, given *NewSource) error {
	switch {
	case len(given.Secrets) > 0:
		return mockWithSecrets()
	case !source.TakesRequests():
		return invalid("mock", "is allowed only for sources that accept HTTP requests")
	}
	mock, err := s.cfg.Catalog.Mock(source.Provider, source.Variant)
	if err != nil {
		return orInvalid(err)
	}
	source.Secrets = mock.Secrets
	if given.Settings == nil && mock.Settings != nil {
		source.Settings = mock.Settings
	}
	if source.PublicURL == "" && mock.PublicURL != "" { // the provider includes the URL in the signature
		own := source.URL(s.cfg.PublicURL, inbox.SourcePath(source.Name), "")
		source.PublicURL = cmp.Or(own, mock.PublicURL)
	}
	return nil
}
