-- +goose Up

-- The lane sends nothing before this time. An earlier release ignores it.
ALTER TABLE lane ADD COLUMN spaced_until timestamptz;
