package grants

import "strings"

// listRevokes returns the statements that take the objects from the roles of Supabase's public API.
const listRevokes = withObjects + `
SELECT DISTINCT format('REVOKE ALL ON %s %s.%s FROM %I', o.kind, o.schema, o.name, r.rolname)
FROM object AS o CROSS JOIN aclexplode(nullif(o.acl, '{}')) AS a JOIN pg_roles AS r ON r.oid = a.grantee
WHERE r.rolname IN ('anon', 'authenticated') AND r.oid <> o.owner`

// RevokeFromAPI returns a statement that revokes all privileges of anon and authenticated on the objects, if these
// roles exist. names are as in Objects, and must not contain quotation marks or dollar signs.
func RevokeFromAPI(names []string) string {
	return `DO $do$
DECLARE
    names text[] := ARRAY ['` + strings.Join(names, "', '") + `'];
    statement text;
BEGIN
    IF to_regrole('anon') IS NULL AND to_regrole('authenticated') IS NULL THEN
        RETURN;
    END IF;
    FOR statement IN EXECUTE $query$` + listRevokes + `$query$ USING names, '{}'::name[] LOOP
        EXECUTE statement;
    END LOOP;
END
$do$;`
}
