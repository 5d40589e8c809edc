// Package grants finds privileges on PostgreSQL objects that were probably granted by accident, and objects that have
// the wrong owner. It writes the SQL that corrects both. On Supabase, default privileges grant each new object in the
// schema public to the role of the public API key.
package grants

// Objects selects objects of a database. A table includes its partitions and the sequences of its columns.
type Objects struct {
	// Names has tables, views, sequences and functions, in SQL syntax. A function's name ends with the types of its
	// arguments in parentheses. Missing objects are skipped.
	Names []string
	// InAnySchema has names of tables, which are selected in every schema that the current role may use.
	InAnySchema []string
	// Private means that no other role needs the objects. Every role that gets them through default privileges is then
	// reported.
	Private bool
}

// withObjects resolves Names ($1) and InAnySchema ($2). kind is the keyword for REVOKE, and default_kind is the same as
// a letter of pg_default_acl. A table's acl includes the privileges on its columns, which REVOKE removes with it.
const withObjects = `
WITH named AS (
    SELECT to_regclass(name)::oid AS oid FROM unnest($1::text[]) AS name WHERE name NOT LIKE '%)'
    UNION
    SELECT oid FROM pg_class
    WHERE relname = ANY ($2::name[]) AND relkind IN ('r', 'p') AND has_schema_privilege(relnamespace, 'USAGE')
), relation AS (
    SELECT oid, false AS of_column FROM named
    UNION
    SELECT inhrelid, false FROM pg_inherits JOIN named ON named.oid = inhparent
    JOIN pg_class AS c ON c.oid = inhrelid AND c.relispartition
    UNION
    SELECT objid, true FROM pg_depend JOIN named ON named.oid = refobjid
    JOIN pg_sequence ON seqrelid = objid
    WHERE classid = 'pg_class'::regclass AND refclassid = 'pg_class'::regclass
), object AS (
    SELECT oid, CASE relkind WHEN 'S' THEN 'SEQUENCE' ELSE 'TABLE' END AS kind,
           CASE relkind WHEN 'S' THEN 'S' ELSE 'r' END AS default_kind,
           relnamespace::regnamespace AS schema, quote_ident(relname) AS name, relowner AS owner,
           relacl || (SELECT array_agg(item) FROM pg_attribute, unnest(attacl) AS item
                      WHERE attrelid = oid AND NOT attisdropped) AS acl,
           relrowsecurity AS row_security, of_column
    FROM relation JOIN pg_class USING (oid)
    UNION ALL
    SELECT oid, 'FUNCTION', 'f', pronamespace, format('%I(%s)', proname, oidvectortypes(proargtypes)), proowner,
           proacl, false, false
    FROM pg_proc
    WHERE oid = ANY (ARRAY (SELECT to_regprocedure(name)::oid FROM unnest($1::text[]) AS name WHERE name LIKE '%)'))
)`
