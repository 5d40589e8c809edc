-- +goose Up

-- True if the latest failure was excused. To an earlier release, such a delivery looks as if it had been retried.
ALTER TABLE delivery ADD COLUMN excused boolean;
