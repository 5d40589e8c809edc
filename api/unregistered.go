package api

import (
	"context"
	"slices"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// UnregisteredStore lists requested paths that match no source. The paths that most likely came from a provider are
// first.
type UnregisteredStore interface {
	UnregisteredPaths(ctx context.Context) ([]inbox.UnregisteredPath, error)
}

// ListUnregistered handles GET /unregistered.
func (s *server) ListUnregistered(
	ctx context.Context, _ ListUnregisteredRequestObject,
) (ListUnregisteredResponseObject, error) {
	sources, err := s.cfg.Store.Sources(ctx)
	if err != nil {
		return nil, err
	}
	paths, err := s.cfg.Store.UnregisteredPaths(ctx)
	if err != nil {
		return nil, err
	}
	list := ListUnregistered200JSONResponse{Items: []UnregisteredPath{}}
	for _, p := range paths {
		if hasSourceNow(p, sources) {
			continue
		}
		shown := UnregisteredPath{
			Path: p.Path, Reason: p.Reason, Requests: p.Requests, FirstAt: p.FirstAt.UTC(), LastAt: p.LastAt.UTC(),
			Likely: p.Likelihood > 0, Method: p.Method, Client: p.Client, UserAgent: p.UserAgent,
		}
		if meant := inbox.MeantSource(p.Path, sources); meant != nil {
			shown.Meant = &meant.Name
		}
		list.Items = append(list.Items, shown)
	}
	return list, nil
}

// hasSourceNow reports whether a source for the path has been registered or changed since the requests arrived.
func hasSourceNow(p inbox.UnregisteredPath, sources []*inbox.Source) bool {
	if p.Reason == tally.FurtherPath {
		meant := inbox.MeantSource(p.Path, sources)
		return meant != nil && meant.KeepPath
	}
	return p.Reason != inbox.WrongPathToken && slices.ContainsFunc(sources, func(s *inbox.Source) bool {
		return s.Enabled && s.TakesRequests() && p.Path == inbox.SourcePath(s.Name)
	})
}
