package api

import (
	"context"
	"errors"

	"github.com/inboxd/inboxd/internal/inbox"
)

// dryRun runs a change of a source or handler on a store that keeps nothing, and returns its response. It probes no
// broker.
func dryRun[Response any](
	ctx context.Context, s *server, change func(draft *server) (Response, error),
) (Response, error) {
	var response Response
	err := s.transact(ctx, true, func(store ApplyStore) (err error) {
		draft := &server{cfg: s.cfg}
		draft.cfg.Store = store
		draft.cfg.Changed = nil
		draft.cfg.Ping = nil
		draft.cfg.SourceHealth = nil
		draft.cfg.HandlerHealth = nil
		if response, err = change(draft); err != nil {
			return err
		}
		return errRollBack
	})
	if errors.Is(err, errRollBack) {
		return response, nil
	}
	return response, err
}

// secretsInDryRun refuses secrets. The response could show whether they equal the stored ones, and the audit log would
// have no trace of such guesses.
func secretsInDryRun() error {
	return invalid("dry_run", "can't be combined with secrets, credentials, an API key or a queue's URL")
}

func (s *server) dryRunSourceChange(
	ctx context.Context, request ChangeSourceRequestObject,
) (ChangeSourceResponseObject, error) {
	in := request.Body
	access := or(in.Access, Access{})
	hasAccessKey := or(access.PathToken, "") != "" || access.Password != nil
	if hasAccessKey || in.Secrets != nil || in.Credentials != nil || or(in.APIKey, "") != "" || in.Queue != nil {
		return nil, secretsInDryRun()
	}
	return dryRun(ctx, s, func(draft *server) (ChangeSourceResponseObject, error) {
		return draft.changeSource(ctx, request)
	})
}

func (s *server) dryRunHandlerChange(
	ctx context.Context, request ChangeHandlerRequestObject,
) (ChangeHandlerResponseObject, error) {
	if credentials := toCredentials(request.Body.Credentials); !credentials.Empty() {
		return nil, secretsInDryRun()
	}
	return dryRun(ctx, s, func(draft *server) (ChangeHandlerResponseObject, error) {
		return draft.changeHandler(ctx, request)
	})
}

// needsCredentials reports whether a change must give a handler's credentials again, if it has a new URL. A dry run
// can't, and assumes that they stay.
func needsCredentials(h *inbox.Handler, in *HandlerChange) bool {
	return !h.Credentials.Empty() && in.Credentials == nil && !or(in.DryRun, false)
}
