package pg

import (
	"strings"

	"github.com/jackc/pgx/v5"
)

// A stored key that is only unique within a tenant is followed by this mark and the tenant. It must never change.
const (
	tenantMark    = "\x1ftenant="
	TenantMarkSQL = `E'\x1ftenant='`
)

// WithTenant returns the stored form of a tenant's key. Without a tenant, that is the key.
func WithTenant(key, tenant string) string {
	if tenant == "" {
		return key
	}
	return key + tenantMark + tenant
}

// WithoutTenant returns the key that users see.
func WithoutTenant(stored string) string {
	key, _, _ := strings.Cut(stored, tenantMark)
	return key
}

// TenantColumns are the columns of inbox_message that CollectTenants reads.
const TenantColumns = `id, coalesce(tenant, '') AS tenant`

// CollectTenants returns the tenants by message. It omits messages without a tenant.
func CollectTenants(rows pgx.Rows) (map[int64]string, error) {
	var (
		tenants = make(map[int64]string)
		id      int64
		tenant  string
	)
	_, err := pgx.ForEachRow(rows, []any{&id, &tenant}, func() error {
		if tenant != "" {
			tenants[id] = tenant
		}
		return nil
	})
	return tenants, err
}
