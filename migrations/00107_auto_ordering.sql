-- +goose Up

-- 0.5.0 reads only 'none' and 'key'. So a handler with the ordering auto has the default of 0.5.0 in the column
-- ordering, and the same value here. If 0.5.0 changes the ordering, the two differ, and its value applies.
ALTER TABLE handler ADD COLUMN auto_ordering text NOT NULL DEFAULT '' CHECK (auto_ordering IN ('', 'none', 'key'));
