-- +goose Up

-- The missing safeguards that operators have accepted. An id is 0 if the finding isn't about a source or a handler.
CREATE TABLE accepted_finding (
    kind       text   NOT NULL,
    source_id  bigint NOT NULL,
    handler_id bigint NOT NULL,
    PRIMARY KEY (kind, source_id, handler_id)
);
