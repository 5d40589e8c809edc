package api

import (
	"cmp"
	"context"
	"encoding/json"

	"github.com/inboxd/inboxd/inbox"
)

// ListProviders implements the operation.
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

// GetProvider implements the operation.
func (s *server) GetProvider(_ context.Context, request GetProviderRequestObject) (GetProviderResponseObject, error) {
	p, ok := s.cfg.Catalog.Provider(request.Name)
	if !ok {
		return nil, notFound("provider", request.Name)
	}
	// Both have the same fields in JSON: `inboxd providers show --json` prints the one, and this shows the other.
	text, err := json.Marshal(p)
	if err != nil {
		return nil, err
	}
	var shown GetProvider200JSONResponse
	return shown, json.Unmarshal(text, &shown)
}

// makeUp gives a new source the secrets and settings of a mock, with which test events can be signed.
func (s *server) makeUp(source *inbox.Source, given *NewSource) error {
	switch {
	case len(given.Secrets) > 0:
		return invalid("mock", "makes the secrets up: leave secrets out")
	case !source.TakesRequests():
		return invalid("mock", "is for sources that take requests")
	}
	mock, err := s.cfg.Catalog.Mock(source.Provider, source.Variant)
	if err != nil {
		return orInvalid(err)
	}
	source.Secrets = mock.Secrets
	if given.Settings == nil && mock.Settings != nil {
		source.Settings = mock.Settings
	}
	if source.PublicURL == "" && mock.PublicURL != "" { // its provider signs it
		own := source.URL(s.cfg.PublicURL, inbox.SourcePath(source.Name), "")
		source.PublicURL = cmp.Or(own, mock.PublicURL)
	}
	return nil
}
