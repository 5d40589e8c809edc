-- +goose Up

-- Why the leader's latest count of unrouted messages failed; '' if it succeeded. Every instance computes health, so
-- every instance must be able to see the failure.
ALTER TABLE leader ADD COLUMN unrouted_error text NOT NULL DEFAULT '';
