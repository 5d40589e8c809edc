-- +goose Up
-- The owner of the latest apply that listed the row; empty if none did. An apply prunes only the rows of its owner.
ALTER TABLE source ADD COLUMN owner text NOT NULL DEFAULT '';
ALTER TABLE handler ADD COLUMN owner text NOT NULL DEFAULT '';
