package api

import (
	"context"
	"errors"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/audience"
)

// ListWaitingTenants handles GET /handlers/{name}/tenants.
func (s *server) ListWaitingTenants(
	ctx context.Context, request ListWaitingTenantsRequestObject,
) (ListWaitingTenantsResponseObject, error) {
	h, err := s.handlerWithTenants(ctx, request.Name)
	if err != nil {
		return nil, err
	}
	list := ListWaitingTenants200JSONResponse{Items: []WaitingTenant{}}
	if h.TenantRate == 0 {
		return list, nil
	}
	waiting, err := s.cfg.Tenants.ListWaiting(ctx, within(ctx), h.ID, or(request.Params.Limit, defaultLimit))
	if err != nil {
		return nil, err
	}
	for _, w := range waiting {
		list.Items = append(list.Items, WaitingTenant{
			Tenant: w.Tenant, DueSince: w.DueSince.UTC(), Deliveries: showCount(w.Deliveries), Released: some(w.Released),
		})
	}
	return list, nil
}

// ReleaseTenant handles POST /handlers/{name}/tenants/release.
func (s *server) ReleaseTenant(
	ctx context.Context, request ReleaseTenantRequestObject,
) (ReleaseTenantResponseObject, error) {
	h, err := s.handlerWithTenants(ctx, request.Name)
	if err != nil {
		return nil, err
	}
	if err := checkSubscriptions(scope(ctx), h.Sources); err != nil {
		return nil, err
	}
	if h.TenantRate == 0 {
		return nil, conflict("The handler %s has no tenant rate, so no tenant waits for it.", h.Name)
	}
	by := withReason(actor(ctx), &Reason{Reason: request.Body.Reason})
	err = s.cfg.Tenants.Release(ctx, by, h, inbox.StoredKey(request.Body.Tenant))
	if errors.Is(err, inbox.ErrNotFound) {
		advice := audience.Choose(ctx, "", " List the tenants that wait with: inboxd handlers tenants "+h.Name)
		return nil, conflict("No delivery of this tenant waits for the handler %s.%s", h.Name, advice)
	}
	if err != nil {
		return nil, err
	}
	s.cfg.Ready()
	return ReleaseTenant204Response{}, nil
}

func (s *server) handlerWithTenants(ctx context.Context, name string) (*inbox.Handler, error) {
	h, err := s.cfg.Store.Handler(ctx, name)
	return h, orNotFound(err, "handler", name)
}
