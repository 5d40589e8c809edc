package delivery

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// This file finds the keys by which messages are compared for lateness.

// withOwnKeys returns the events of the claims, with each message's own key in place of its parent's. Otherwise a
// payment's second refund would make the first one late. A message that has no key of its own gets "", and is never
// late.
func (s *Store) withOwnKeys(
	ctx context.Context, conn pg.Conn, claims []inbox.Claim, events []inbox.InOrder,
) ([]inbox.InOrder, error) {
	var wanted []inbox.Claim
	readers := make(map[int64]func(*inbox.Message) string)
	for _, c := range claims {
		if read := s.Keys.Of(c.SourceID).OwnKey; read != nil && readers[c.Message] == nil {
			wanted = append(wanted, c)
			readers[c.Message] = read
		}
	}
	if len(wanted) == 0 {
		return events, nil
	}

	var m inbox.Message
	keys := make(map[int64]string, len(wanted))
	rows, _ := pg.QueryMessages(ctx, conn, `id, content_type, headers, body`, wanted)
	_, err := pgx.ForEachRow(rows, []any{&m.ID, &m.ContentType, (*[]byte)(&m.Headers), &m.Body}, func() error {
		keys[m.ID] = readers[m.ID](&m)
		return nil
	})

	events = slices.Clone(events)
	for i, c := range claims {
		if readers[c.Message] != nil {
			events[i].Key = keys[c.Message]
		}
	}
	return events, err
}

// setLateKeys gives results the keys under which last_delivered stores them.
func (s *Store) setLateKeys(ctx context.Context, conn pg.Conn, results []inbox.Result) error {
	claims := pg.Column(results, func(r *inbox.Result) inbox.Claim { return r.Claim })
	tenants, err := s.orderTenants(ctx, conn, claims)
	if err != nil {
		return err
	}

	events := pg.Column(results, func(r *inbox.Result) inbox.InOrder { return r.InOrder })
	if events, err = s.withOwnKeys(ctx, conn, claims, events); err != nil {
		return err
	}

	for i, event := range events {
		if event.Key != "" {
			event.Key = pg.WithTenant(event.Key, tenants[results[i].Message])
		}
		results[i].InOrder = event
	}
	return nil
}

// orderTenants returns the tenants of the claimed messages whose ordering keys are counted for each tenant.
func (s *Store) orderTenants(ctx context.Context, conn pg.Conn, claims []inbox.Claim) (map[int64]string, error) {
	var wanted []inbox.Claim
	for i := range claims {
		if s.Keys.Of(claims[i].SourceID).OrderPerTenant {
			wanted = append(wanted, claims[i])
		}
	}
	if len(wanted) == 0 {
		return nil, nil
	}

	rows, _ := pg.QueryMessages(ctx, conn, pg.TenantColumns, wanted)
	return pg.CollectTenants(rows)
}
