package gateway

import (
	"context"
	"strconv"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/webhookid"
	"github.com/inboxd/inboxd/internal/part/forward"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/receiver"
)

// Function is an in-process handler. See program.HandlerFunc.
type Function func(ctx context.Context, tx pgx.Tx, d *receiver.Delivery) error

// functions adapts the in-process handlers for the forwarder, if this instance has the role processor. Each function
// gets its own connection pool, so that a hanging function can't block the storing of messages.
func (g *Gateway) functions(ctx context.Context) (map[string]forward.Function, error) {
	if !g.hasRole("processor") {
		return nil, nil
	}
	functions := make(map[string]forward.Function, len(g.cfg.Functions))
	for name, handle := range g.cfg.Functions {
		db, err := g.connect(ctx, g.cfg.Settings.Connections, postgres.ForFunctions(),
			postgres.WithSheets(g.catalog), postgres.WithSnapshots(g.snapshots))
		if err != nil {
			return nil, err
		}
		functions[name] = func(ctx context.Context, source string, done inbox.Result, m *inbox.Message) error {
			return db.FinishWith(ctx, done, func(tx pgx.Tx) error {
				d := &receiver.Delivery{
					ID: webhookid.Format(done.Installation, m.ID), Fence: done.ClaimSeq, Attempt: done.RetryCount + 1,
					Replay: done.ReplayNo, Source: source, MessageID: m.MessageID, MessageType: m.MessageType,
					BizKey: m.BizKey, Header: forward.FunctionHeader(done.Claim, m), Body: m.Body,
				}
				d.Fetched, _ = m.Headers.Fetched()
				if done.LateAfter != 0 {
					d.Late = webhookid.Format(done.Installation, done.LateAfter)
				}
				if d.Replay > 0 {
					d.ID += "#" + strconv.Itoa(d.Replay)
				}
				return handle(ctx, tx, d)
			})
		}
	}
	return functions, nil
}
