-- +goose Up
-- The mark that keeps a copy of the database from acting as production.
CREATE TABLE copy_hold (
    one     boolean PRIMARY KEY DEFAULT true CHECK (one),
    held_by text    NOT NULL DEFAULT '', -- 'operator', 'spool', or '' if the database isn't held
    writer  xid                          -- equals the row's xmin, except in a restored dump that is still undecided
);

-- A dump of an earlier release may have been restored just before this migration.
INSERT INTO copy_hold (writer)
SELECT CASE WHEN NOT EXISTS (SELECT FROM sequence_origin WHERE NOT writer = xmin) THEN pg_current_xact_id()::xid END;
