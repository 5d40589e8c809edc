-- +goose Up

-- Stored handlers, and those that an earlier release creates, get an item of a batch alone.
ALTER TABLE handler ADD COLUMN body_form text NOT NULL DEFAULT 'item' CHECK (body_form IN ('provider', 'item'));

-- True if the row was created with the defaults of 0.5.0 or later.
ALTER TABLE source ADD COLUMN safe_defaults boolean NOT NULL DEFAULT false;
ALTER TABLE handler ADD COLUMN safe_defaults boolean NOT NULL DEFAULT false;

-- The lookup keys of the source's sheet by which its stored messages are indexed. The leader keeps it up to date.
ALTER TABLE source ADD COLUMN indexed_sheet_keys text[] NOT NULL DEFAULT '{}';
