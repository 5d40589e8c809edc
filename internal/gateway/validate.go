package gateway

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/inboxd/inboxd/api"
	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/feature/asprovider"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/egress"
	"github.com/inboxd/inboxd/internal/part/forward"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/providers"
)

// Validate checks a file with the rules of an instance that has default settings and an empty database, and returns its
// notes. It connects to nothing. A refusal is a *client.Error. Only an api_key may be a reference.
func Validate(
	ctx context.Context, catalog *providers.Catalog, request client.ApplyRequest,
) ([]client.FieldError, error) {
	g := &Gateway{catalog: catalog, adminDB: new(postgres.DB), dialer: egress.New(egress.Policy{})}
	if err := g.openExpressions(); err != nil {
		return nil, err
	}
	g.forwarder = forward.New(forward.Config{Queues: g.cfg.Settings.queueDrivers()})
	defer g.forwarder.Close()

	in := api.ApplyRequest(request)
	notes, problem := api.Validate(ctx, api.Config{
		Catalog: catalog, Checker: g.checker(), Expressions: g.operatorEvaluator,
		Transforms: &api.TransformConfig{Check: g.transformer.Check}, Gaps: &api.GapConfig{Host: g.listHostWithoutKey},
		AsProvider: &asprovider.Builder{Sheets: catalog},
	}, &in)
	if problem != nil {
		refusal, err := convert[client.Problem](problem)
		return nil, cmp.Or[error](err, &client.Error{Problem: refusal})
	}
	return convert[[]client.FieldError](notes)
}

// listHostWithoutKey is listHost for a key that may be unknown. It still checks api_config.
func (g *Gateway) listHostWithoutKey(s *inbox.Source) (string, error) {
	if !s.APIKey.Reference() {
		return g.listHost(s)
	}
	withStandIn := *s
	withStandIn.APIKey = "unknown"
	host, err := g.listHost(&withStandIn)

	mistakes := []error{err}
	if joined, ok := err.(interface{ Unwrap() []error }); ok {
		mistakes = slices.Clone(joined.Unwrap())
	}
	return host, errors.Join(slices.DeleteFunc(mistakes, func(mistake error) bool {
		wrong, ok := errors.AsType[*inbox.InvalidError](mistake)
		return ok && wrong.Field == "key"
	})...)
}
