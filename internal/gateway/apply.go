package gateway

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	"github.com/inboxd/inboxd/api"
	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/postgres"
)

// Apply applies sources and handlers as POST /apply does for an admin's token, whatever the gateway's roles are. Call
// it before Run. The audit log shows the actor's name. A refusal is a *client.Error.
func (g *Gateway) Apply(ctx context.Context, actor string, request client.ApplyRequest) (client.Applied, error) {
	if g.cfg.Settings.ReadOnly {
		return client.Applied{}, errors.New("--apply can't be used with --read-only")
	}
	// Don't change the database of another installation. The apply reports all other errors of the database.
	if err := g.snapshots.Refresh(ctx); isWrongName(err) {
		return client.Applied{}, err
	}
	if err := g.settleKeyFile(ctx); errors.Is(err, inbox.ErrUnavailable) {
		problem := client.Problem{Status: http.StatusServiceUnavailable, Title: err.Error()}
		return client.Applied{}, &client.Error{Problem: problem}
	} else if err != nil {
		return client.Applied{}, err
	}
	if err := g.cfg.Settings.keyFileError(); err != nil {
		return client.Applied{}, fmt.Errorf("%w: %w", inbox.ErrNoSealingKey, err)
	}
	in := api.ApplyRequest(request)
	applied, problem := api.Apply(ctx, g.apiConfig(nil, nil), actor, &in)
	if problem != nil {
		refusal, err := convert[client.Problem](problem)
		return client.Applied{}, cmp.Or[error](err, &client.Error{Problem: refusal})
	}
	g.applyChange(ctx) // an instance that already runs would answer 404 for a new source
	return convert[client.Applied](applied)
}

// convert turns a type of the server into the client's type for the same schema.
func convert[T any](value any) (converted T, err error) {
	text, err := json.Marshal(value)
	if err == nil {
		err = json.Unmarshal(text, &converted)
	}
	return converted, err
}

// transact runs the work of an apply in one transaction.
func (g *Gateway) transact(ctx context.Context, work func(api.ApplyStore) error) error {
	return g.adminDB.Apply(ctx, func(tx postgres.ApplyTx) error { return work(tx) })
}

// dryRun runs the work of an apply on a draft.
func (g *Gateway) dryRun(ctx context.Context, work func(api.ApplyStore) error) error {
	return g.adminDB.DryRun(ctx, func(draft *postgres.Draft) error { return work(draft) })
}
