package grants

import (
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
)

// Found is the result of a query. It is zero if there are no such privileges.
type Found struct {
	Roles  string // comma-separated
	Revoke string // the statements that revoke their privileges
}

// findGrants returns a row for each object and suspicious role. A role is suspicious if it is PUBLIC, or a role that an
// API switches to. Such a role has one of the usual names, or it can't log in and no login role inherits from it. A
// table with row security and no policy for the role is skipped, because the role sees no rows.
//
// PUBLIC may call every function by default, and roles that have only grants on tables depend on that. So a function
// counts only if it is granted by name, to a role that is reported anyway.
const findGrants = withObjects + `, granted AS (
    SELECT DISTINCT o.oid, o.kind, o.default_kind, o.schema, o.name, o.owner, o.row_security, a.grantee
    FROM object AS o, aclexplode(nullif(o.acl, '{}')) AS a
    WHERE a.grantee <> o.owner
), suspicious AS (
    SELECT g.*, coalesce(quote_ident(r.rolname), 'PUBLIC') AS role
    FROM granted AS g LEFT JOIN pg_roles AS r ON r.oid = g.grantee
    WHERE (g.grantee = 0
           OR r.rolname <> current_user AND NOT r.rolsuper AND has_schema_privilege(r.oid, g.schema, 'USAGE'))
      AND (NOT g.row_security OR r.rolbypassrls OR EXISTS (
              SELECT FROM pg_policy AS p WHERE p.polrelid = g.oid AND p.polroles && ARRAY[0::oid, g.grantee]))
      AND (g.grantee = 0 OR r.rolname IN ('anon', 'anonymous', 'web_anon', 'authenticated')
           OR $3::boolean AND EXISTS (
              SELECT FROM pg_default_acl AS d, aclexplode(d.defaclacl) AS da
              WHERE d.defaclrole = g.owner AND d.defaclobjtype::text = g.default_kind AND da.grantee = g.grantee
                AND d.defaclnamespace IN (0, g.schema::oid))
           OR NOT r.rolcanlogin AND r.rolname <> 'service_role' AND NOT EXISTS (
              SELECT FROM pg_roles AS m
              WHERE m.rolcanlogin AND NOT m.rolsuper AND m.oid <> g.owner AND pg_has_role(m.oid, r.oid, 'USAGE')))
)
SELECT role, kind, schema || '.' || name FROM suspicious
WHERE kind <> 'FUNCTION' OR grantee <> 0 AND grantee IN (SELECT grantee FROM suspicious WHERE kind <> 'FUNCTION')`

type grant struct{ Role, Kind, Object string }

// Queue adds a query to the batch. It stores in found the roles that should not have privileges on the objects.
func (o Objects) Queue(batch *pgx.Batch, found *Found) {
	batch.Queue(findGrants, o.Names, o.InAnySchema, o.Private).Query(func(rows pgx.Rows) error {
		grants, err := pgx.CollectRows(rows, pgx.RowToStructByPos[grant])
		*found = summarize(grants)
		return err
	})
}

// summarize names each object in the statements, so that the other objects of the schema keep their privileges.
func summarize(grants []grant) Found {
	var allRoles, statements []string
	for _, kind := range []string{"TABLE", "SEQUENCE", "FUNCTION"} {
		var roles, objects []string
		for _, g := range grants {
			if g.Kind == kind {
				roles = append(roles, g.Role)
				objects = append(objects, g.Object)
			}
		}
		if len(objects) > 0 {
			allRoles = append(allRoles, roles...)
			statements = append(statements, "REVOKE ALL ON "+kind+" "+joinDistinct(objects)+" FROM "+joinDistinct(roles))
		}
	}
	return Found{Roles: joinDistinct(allRoles), Revoke: strings.Join(statements, "; ")}
}

func joinDistinct(names []string) string {
	slices.Sort(names)
	return strings.Join(slices.Compact(names), ", ")
}
