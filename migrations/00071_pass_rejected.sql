-- +goose Up

-- An earlier release ignores all of this, and sends the deliveries when they are due.
ALTER TABLE handler ADD COLUMN pass_rejected boolean NOT NULL DEFAULT false;

-- All are NULL until an attempt of the delivery or of its lane has failed.
ALTER TABLE delivery
    ADD COLUMN first_failed_at timestamptz,
    ADD COLUMN last_failed_at  timestamptz,
    ADD COLUMN resume_at       timestamptz, -- during an early attempt: when the regular retry is due
    ADD COLUMN probe_until     timestamptz, -- set while it is sent ahead of its turn, which must happen by then
    ADD COLUMN probes_left     smallint,    -- how many probes may follow if this attempt fails
    ADD COLUMN chances         integer;     -- its early attempts while the handler accepted other messages
