-- +goose Up

-- secret_grants lists the sources whose password or token the handler gets, each as ID/PROVIDER.
ALTER TABLE handler
    ADD COLUMN keep_answers  boolean NOT NULL DEFAULT false,
    ADD COLUMN type_in_url   boolean NOT NULL DEFAULT false,
    ADD COLUMN secret_grants text[];

ALTER TABLE outcome ADD COLUMN response_body bytea; -- NULL without keep_answers

-- Earlier releases would send {type} literally, or omit the secret, so they must not claim for these handlers. The
-- latest of them removes the prefix twice.
-- +goose StatementBegin
CREATE OR REPLACE FUNCTION hide_handler() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    NEW.url := repeat('func:(upgrade)', CASE
        WHEN NEW.pull THEN 0
        WHEN NEW.type_in_url OR NEW.as_provider AND NEW.secret_grants <> '{}' THEN 3
        WHEN NEW.as_provider THEN 2
        WHEN NEW.transform <> '' OR NEW.format <> '' THEN 1
        ELSE 0
    END) || regexp_replace(NEW.url, '^(func:\(upgrade\))+', '');
    RETURN NEW;
END
$$;
-- +goose StatementEnd
