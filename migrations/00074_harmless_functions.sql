-- +goose Up

-- Every role may call a function, and Supabase serves the functions of the schema public to anyone. Revoking EXECUTE
-- would break a serving role that has only grants on tables, so the functions themselves must be harmless.

-- The argument only selects one of four facts, and is never run. It is a statement because earlier releases pass one.
-- Hosted servers lack or forbid some of PostgreSQL's functions, which must not keep messages from being stored.
-- +goose StatementBegin
CREATE OR REPLACE FUNCTION server_fact(query text) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
    CASE query
    WHEN $q$SELECT current_setting('neon.timeline_id', true)$q$ THEN
        RETURN current_setting('neon.timeline_id', true);
    WHEN 'SELECT system_identifier FROM pg_control_system()' THEN
        RETURN (SELECT system_identifier FROM pg_control_system());
    WHEN 'SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8)' THEN
        RETURN left(pg_walfile_name(pg_current_wal_lsn()), 8);
    WHEN 'SELECT stats_reset FROM pg_stat_archiver' THEN
        RETURN (SELECT stats_reset FROM pg_stat_archiver);
    ELSE
        RETURN NULL;
    END CASE;
EXCEPTION WHEN OTHERS THEN
    RETURN NULL;
END
$$;
-- +goose StatementEnd

-- As before, with two additions. Earlier releases call this function too, so their partitions get both.
--   - Only a role that may use the parent gets the lock, for which writers wait.
--   - Default privileges don't open the partition to anon and authenticated, or to a role that can't use the parent.
-- +goose StatementBegin
CREATE OR REPLACE FUNCTION make_partition(parent text, day date) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
    child text := parent || to_char(day, '_YYYYMMDD');
    any_use constant text := 'SELECT, INSERT, UPDATE, DELETE';
    role_name text;
BEGIN
    IF parent IS NULL OR parent NOT IN ('inbox_message', 'outcome', 'attempt') THEN
        RAISE insufficient_privilege USING MESSAGE = 'make_partition works only on the partitioned tables of inboxd';
    END IF;
    IF NOT has_table_privilege(parent, any_use) THEN
        RAISE insufficient_privilege USING MESSAGE = 'permission denied for table ' || parent;
    END IF;
    PERFORM pg_advisory_xact_lock(hashtextextended('inboxd.make_partition', 0));
    IF EXISTS (SELECT FROM pg_inherits
               WHERE inhparent = parent::regclass AND inhrelid = to_regclass(quote_ident(child))) THEN
        RETURN false;
    END IF;
    EXECUTE format('CREATE TABLE %I (LIKE %I INCLUDING ALL)', child, parent);
    FOR role_name IN
        SELECT DISTINCT coalesce(r.rolname, 'public')
        FROM pg_class AS c CROSS JOIN aclexplode(c.relacl) AS a LEFT JOIN pg_roles AS r ON r.oid = a.grantee
        WHERE c.oid = to_regclass(quote_ident(child)) AND a.grantee <> c.relowner
    LOOP
        IF role_name IN ('anon', 'authenticated') OR NOT has_table_privilege(role_name, parent, any_use) THEN
            EXECUTE format('REVOKE ALL ON %I FROM %I', child, role_name);
        END IF;
    END LOOP;
    IF (SELECT relreplident = 'f' FROM pg_class WHERE oid = parent::regclass) THEN
        EXECUTE format('ALTER TABLE %I REPLICA IDENTITY FULL', child);
    END IF;
    EXECUTE format('ALTER TABLE %I ATTACH PARTITION %I FOR VALUES FROM (%L) TO (%L)', parent, child,
                   day::timestamp AT TIME ZONE 'UTC', (day + 1)::timestamp AT TIME ZONE 'UTC');
    RETURN true;
END
$$;
-- +goose StatementEnd

-- An instance that runs during the first migrations creates partitions with the earlier function. This closes them.
-- If a role has privileges on the parent, a program may depend on that, so inboxd only warns.
-- +goose StatementBegin
DO $$
DECLARE
    statement text;
BEGIN
    PERFORM pg_advisory_xact_lock(hashtextextended('inboxd.make_partition', 0));
    FOR statement IN
        SELECT DISTINCT format('REVOKE ALL ON %s FROM %I', c.oid::regclass, r.rolname)
        FROM pg_inherits AS i JOIN pg_class AS c ON c.oid = i.inhrelid
        CROSS JOIN aclexplode(c.relacl) AS a JOIN pg_roles AS r ON r.oid = a.grantee
        WHERE i.inhparent IN ('inbox_message'::regclass, 'outcome'::regclass, 'attempt'::regclass)
          AND r.rolname IN ('anon', 'authenticated') AND pg_has_role(c.relowner, 'USAGE')
          AND NOT has_table_privilege(r.oid, i.inhparent, 'SELECT, INSERT, UPDATE, DELETE')
    LOOP
        EXECUTE statement;
    END LOOP;
END
$$;
-- +goose StatementEnd
