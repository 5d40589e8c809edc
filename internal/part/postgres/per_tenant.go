package postgres

import (
	"context"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// If a provider counts ids for each tenant, the keys of last_delivered and the scopes of business keys end with the
// tenant. Rows from an earlier release, or from before the source had a tenant key, don't. They are shared by all
// tenants, and still count for the tenant of their own message. Lanes have their own rule, which is
// sourcekeys.LaneRule.

const readTenants = `SELECT ` + pg.TenantColumns + ` FROM inbox_message WHERE id = ANY (@ids) AND received_at >= @first`

// tenantsSince returns the tenants of messages that were received at an unknown time since first.
func tenantsSince(ctx context.Context, conn pg.Conn, ids []int64, first time.Time) (map[int64]string, error) {
	if len(ids) == 0 {
		return nil, nil
	}
	rows, _ := conn.Query(ctx, readTenants, pg.Planned, pgx.StrictNamedArgs{"ids": ids, "first": first})
	return pg.CollectTenants(rows)
}

const readSharedOwners = `
SELECT g.no, coalesce(m.tenant, ''), m.content_type, m.headers, CASE WHEN m.tenant IS NULL THEN m.body END
FROM unnest((SELECT @scopes::text[]), (SELECT @types::text[]), (SELECT @keys::text[]))
     WITH ORDINALITY AS g (scope, message_type, biz_key, no)
CROSS JOIN LATERAL (
    SELECT * FROM inbox_biz_key WHERE (scope, message_type, biz_key) = (g.scope, g.message_type, g.biz_key) LIMIT 1
) AS k
CROSS JOIN LATERAL (SELECT * FROM inbox_message WHERE id = k.id AND received_at = k.received_at LIMIT 1) AS m`

// scopeBizKeys gives the business keys of a batch the scopes of their tenants, unless the tenant already owns the key
// in the source's scope. A named scope stays as it is: other sources share it, and their tenants have other names.
func (db *DB) scopeBizKeys(ctx context.Context, conn pg.Conn, batch []inbox.Message) error {
	var (
		scoped              []*inbox.Message
		scopes, types, keys []string
	)
	for i := range batch {
		m := &batch[i]
		if m.BizKey != "" && m.Tenant != "" && m.BizScope == "" && db.sourceKeys.Of(m.SourceID).BizPerTenant {
			scoped = append(scoped, m)
			scopes = append(scopes, strconv.FormatInt(m.SourceID, 10))
			types = append(types, m.MessageType)
			keys = append(keys, m.BizKey)
		}
	}
	if len(scoped) == 0 {
		return nil
	}
	var (
		no       int
		owner    inbox.Message
		owns     = make([]bool, len(scoped))
		snapshot = db.snapshot()
	)
	args := pgx.StrictNamedArgs{"scopes": scopes, "types": types, "keys": keys}
	rows, _ := pg.QueryKept(ctx, conn, readSharedOwners, args)
	columns := []any{&no, &owner.Tenant, &owner.ContentType, (*[]byte)(&owner.Headers), &owner.Body}
	_, err := pgx.ForEachRow(rows, columns, func() error {
		m := scoped[no-1]
		if source := snapshot.SourceByID(m.SourceID); owner.Tenant == "" && source != nil && snapshot.Tenant != nil {
			owner.Tenant = snapshot.Tenant(source, &owner)
		}
		owns[no-1] = owner.Tenant == m.Tenant
		return nil
	})
	if err != nil {
		return err
	}
	for i, m := range scoped {
		if !owns[i] {
			m.BizScope = pg.WithTenant(scopes[i], m.Tenant)
		}
	}
	return nil
}
