-- +goose Up

-- The kinds of finding that an incident has had, and those that its notices have reported, separated by spaces. Earlier
-- releases leave them NULL.
ALTER TABLE incident ADD COLUMN kinds text, ADD COLUMN told_kinds text;

-- The public URL, if a leader has reached it. Only then does a failure of that check count.
ALTER TABLE leader ADD COLUMN reached_url text NOT NULL DEFAULT '';

-- The number of spooled messages, for the incident about an outage.
ALTER TABLE spooled_ids ADD COLUMN messages bigint NOT NULL DEFAULT 0;
