-- +goose Up

-- as_provider: each attempt is the request that the provider would send. signed_url is the URL that the handler's app
-- expects in the provider's signature; '' means the handler's URL.
ALTER TABLE handler
    ADD COLUMN as_provider boolean NOT NULL DEFAULT false,
    ADD COLUMN signed_url text NOT NULL DEFAULT '',
    ADD CONSTRAINT handler_as_provider_check CHECK (NOT as_provider OR transform = '' AND format = '' AND NOT pull);

-- Earlier releases would send the original signature, so they must not claim for these handlers. The latest of them
-- removes the prefix once, so it is added twice.
-- +goose StatementBegin
CREATE OR REPLACE FUNCTION hide_handler() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    NEW.url := regexp_replace(NEW.url, '^(func:\(upgrade\))+', '');
    IF NEW.as_provider THEN
        NEW.url := 'func:(upgrade)func:(upgrade)' || NEW.url;
    ELSIF (NEW.transform <> '' OR NEW.format <> '') AND NOT NEW.pull THEN
        NEW.url := 'func:(upgrade)' || NEW.url;
    END IF;
    RETURN NEW;
END
$$;
-- +goose StatementEnd
