-- +goose Up

-- True from an instance's first measurement until its last one, which it takes when it has stopped writing.
ALTER TABLE spool ADD COLUMN in_use boolean NOT NULL DEFAULT false;
