-- +goose Up
-- True if pass_rejected added the attempt to the regular ones.
ALTER TABLE attempt ADD COLUMN extra boolean;
