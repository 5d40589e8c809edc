-- +goose Up

-- An earlier release leaves both NULL. Only an instance has the sheets that tell a delivery's lane, so it moves them.
ALTER TABLE lane
    ADD COLUMN tenants_known boolean, -- its deliveries got their lane while the source had a tenant key
    ADD COLUMN moved_head    bigint;  -- a head that was claimed in another lane, so its result won't advance this one
