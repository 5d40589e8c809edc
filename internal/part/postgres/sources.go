package postgres

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/feature/asprovider"
	"github.com/inboxd/inboxd/internal/feature/gapcheck"
	"github.com/inboxd/inboxd/internal/feature/relaystate"
	"github.com/inboxd/inboxd/internal/inbox"
)

// Sources returns all sources that are not deleted, sorted by name.
func (db *DB) Sources(ctx context.Context) ([]*inbox.Source, error) {
	rows, _ := db.pool.Query(ctx, readSources)
	sources, err := pgx.CollectRows(rows, db.scanSource)
	if err != nil {
		return nil, fmt.Errorf("read sources: %w", pg.MapError(err))
	}
	return sources, nil
}

// sourceColumns is the select list for scanSource.
var sourceColumns = `id, name, created_at, updated_at, now(), secrets, secret_info, access_keys, access_info, networks,
    credentials, sealed_url, api_key, api_key_for, comparable_from, comparable_why, query_in_id, safe_defaults,
    indexed_sheet_keys, ` + sourceSettings.Names

var readSource = `SELECT ` + sourceColumns + `
FROM source WHERE name = @name AND deleted_at IS NULL`

// Source returns the source with this name, or ErrNotFound.
func (db *DB) Source(ctx context.Context, name string) (*inbox.Source, error) {
	rows, _ := db.pool.Query(ctx, readSource, pgx.StrictNamedArgs{"name": name})
	source, err := pgx.CollectExactlyOneRow(rows, db.scanSource)
	if err != nil {
		return nil, fmt.Errorf("read source %q: %w", name, pg.MapError(err))
	}
	return source, nil
}

var readSourceByID = `SELECT ` + sourceColumns + `
FROM source WHERE id = @id`

// SourceByID returns the source with this id, even if it is deleted, or ErrNotFound.
func (db *DB) SourceByID(ctx context.Context, id int64) (*inbox.Source, error) {
	source, err := db.sourceByID(ctx, db.pool, id)
	if err != nil {
		return nil, fmt.Errorf("read source %d: %w", id, pg.MapError(err))
	}
	return source, nil
}

func (db *DB) sourceByID(ctx context.Context, conn pg.Conn, id int64) (*inbox.Source, error) {
	rows, _ := conn.Query(ctx, readSourceByID, pgx.StrictNamedArgs{"id": id})
	return pgx.CollectExactlyOneRow(rows, db.scanSource)
}

var insertSource = `
INSERT INTO source (name, secrets, secret_info, access_keys, access_info, networks, credentials, sealed_url,
    api_key, api_key_for, query_in_id, safe_defaults, indexed_sheet_keys, ` + sourceSettings.Names + `)
VALUES (@name, @secrets, @secret_info, @access_keys, @access_info, @networks, @credentials, @sealed_url,
    @api_key, @api_key_for, @query_in_id, @safe_defaults, @indexed_sheet_keys, ` + sourceSettings.Values + `)
RETURNING id, created_at, updated_at`

// CreateSource stores a new source and sets its id and timestamps. It returns ErrNameTaken if the name is in use.
func (db *DB) CreateSource(ctx context.Context, by inbox.Actor, s *inbox.Source) error {
	secrets, err := db.sealSecrets(sourceSecret, s.Name, s.Secrets, nil)
	if err != nil {
		return fmt.Errorf("create source %q: %w", s.Name, err)
	}
	keys, access, err := db.sealAccess(s.Name, s.AccessKeys, nil)
	if err != nil {
		return fmt.Errorf("create source %q: %w", s.Name, err)
	}
	credentials, err := db.sealCredentials(sourceCredentials+s.Name, s.Credentials, nil)
	if err != nil {
		return fmt.Errorf("create source %q: %w", s.Name, err)
	}
	queue, err := db.sealURL(queueURLs, s.Name, s.Queue, s.Credentials)
	if err != nil {
		return fmt.Errorf("create source %q: %w", s.Name, err)
	}
	apiKey, err := db.sealAPIKey(s.Name, s.APIKey, "")
	if err != nil {
		return fmt.Errorf("create source %q: %w", s.Name, err)
	}
	s.Queue, s.SecretQueue = db.openURL(queueURLs, s.Name, queue, s.Credentials)
	err = pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error {
		now, err := databaseTime(ctx, tx)
		if err != nil {
			return err
		}
		args := sourceArgs(s, secrets)
		args["name"] = s.Name
		args["access_keys"] = keys
		args["access_info"] = access
		args["credentials"] = credentials
		args["sealed_url"] = queue.sealed
		args["api_key"] = apiKey
		args["query_in_id"] = s.QueryInID
		args["safe_defaults"] = s.SafeDefaults
		args["indexed_sheet_keys"] = append([]string{}, s.IndexedSheetKeys...)
		s.SecretInfo, args["secret_info"] = storeInfo(s.Secrets, nil, secrets, now)
		if err := tx.QueryRow(ctx, insertSource, args).Scan(&s.ID, &s.CreatedAt, &s.UpdatedAt); err != nil {
			return err
		}
		return pg.Audit(ctx, tx, by, pg.Change{
			Action: inbox.SourceCreate, Object: s.Name, Source: s.ID, After: auditSource(s, &inbox.Source{}),
		})
	})
	if err != nil {
		return fmt.Errorf("create source %q: %w", s.Name, pg.MapError(err))
	}
	return nil
}

var updateSource = `
UPDATE source
SET secrets = @secrets, secret_info = @secret_info, access_keys = @access_keys, access_info = @access_info,
    networks = @networks, credentials = @credentials, sealed_url = @sealed_url, updated_at = now(),
    api_key = @api_key, api_key_for = @api_key_for, ` + sourceSettings.Changes + `
WHERE id = @id
RETURNING updated_at`

// ChangeSource locks a source, calls edit with it and the database's time, and stores the result. Concurrent changes
// are serialized. If edit returns an error, nothing is stored and that error is returned unchanged. The name can't be
// changed. Expired secrets are removed.
func (db *DB) ChangeSource(
	ctx context.Context, by inbox.Actor, name string, edit func(s *inbox.Source, now time.Time) error,
) (*inbox.Source, error) {
	return db.changeSource(ctx, by, inbox.SourceChange, name, edit)
}

// ChangeSourceSecrets is like ChangeSource, for an edit of the secrets. The audit log records it as action.
func (db *DB) ChangeSourceSecrets(
	ctx context.Context, by inbox.Actor, action inbox.Action, name string, edit func(s *inbox.Source, now time.Time) error,
) (*inbox.Source, error) {
	return db.changeSource(ctx, by, action, name, edit)
}

func (db *DB) changeSource(
	ctx context.Context, by inbox.Actor, action inbox.Action, name string, edit func(*inbox.Source, time.Time) error,
) (*inbox.Source, error) {
	var (
		source  *inbox.Source
		refused error
	)
	err := pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error {
		rows, _ := tx.Query(ctx, readSource+" FOR UPDATE", pgx.StrictNamedArgs{"name": name})
		var err error
		if source, err = pgx.CollectExactlyOneRow(rows, db.scanSource); err != nil {
			return err
		}
		now, err := databaseTime(ctx, tx)
		if err != nil {
			return err
		}
		before := *source
		before.Secrets = slices.Clone(source.Secrets)
		before.APIConfig = maps.Clone(source.APIConfig)
		was := auditSource(source, source)
		refused = edit(source, now)
		if refused != nil {
			return refused
		}
		var secrets []string
		secrets, refused = db.sealSecrets(sourceSecret, name, source.Secrets, before.Secrets)
		if refused != nil {
			return refused
		}
		var (
			keys   []string
			access []storedAccess
		)
		keys, access, refused = db.sealAccess(name, source.AccessKeys, before.AccessKeys)
		if refused != nil {
			return refused
		}
		var credentials *string
		credentials, refused = db.sealCredentials(sourceCredentials+name, source.Credentials, before.Credentials)
		if refused != nil {
			return refused
		}
		var apiKey *string
		apiKey, refused = db.sealAPIKey(name, source.APIKey, before.APIKey)
		if refused != nil {
			return refused
		}
		queue, err := db.changedURL(ctx, tx, queueURLs, source.ID, before.Queue, source.Queue, source.Credentials)
		if errors.Is(err, inbox.ErrNoSealingKey) {
			refused = err
		}
		if err != nil {
			return err
		}
		source.Queue, source.SecretQueue = db.openURL(queueURLs, name, queue, source.Credentials)
		source.SecretFault = db.ResolveSource(source).SecretFault
		args := sourceArgs(source, secrets)
		args["id"] = source.ID
		args["access_keys"] = keys
		args["access_info"] = access
		args["api_key"] = apiKey
		args["credentials"] = credentials
		args["queue"] = queue.text
		args["sealed_url"] = queue.sealed
		source.SecretInfo, args["secret_info"] = storeInfo(source.Secrets, source.SecretInfo, secrets, now)
		if err := tx.QueryRow(ctx, updateSource, args).Scan(&source.UpdatedAt); err != nil {
			return err
		}
		if err := relaystate.EndRefusal(ctx, tx, source.ID); err != nil {
			return err
		}
		if err := gapcheck.AdjustToSource(ctx, tx, &before, source, now); err != nil {
			return err
		}
		return pg.Audit(ctx, tx, by, pg.Change{
			Action: action, Object: name, Source: source.ID, Before: was, After: auditSource(source, &before),
		})
	})
	if refused != nil {
		return nil, refused
	}
	if err != nil {
		return nil, fmt.Errorf("change source %q: %w", name, pg.MapError(err))
	}
	return source, nil
}

// databaseTime returns the time at which the transaction began.
func databaseTime(ctx context.Context, tx pgx.Tx) (now time.Time, err error) {
	err = tx.QueryRow(ctx, `SELECT now()`).Scan(&now)
	return now, err
}

const deleteSource = `
UPDATE source
SET deleted_at = now(), enabled = false, access_keys = '{}', access_info = '[]',
    secrets = CASE WHEN @signs THEN secrets ELSE '{}' END,
    secret_info = CASE WHEN @signs THEN secret_info ELSE '[]' END,
    credentials = NULL, queue = @queue, sealed_url = NULL, api_key = NULL, updated_at = now()
WHERE id = @id`

var readSigningHandlers = `SELECT ` + handlerColumns + `
WHERE as_provider AND sources && ARRAY [@name, '*'] AND deleted_at IS NULL ORDER BY id`

// DeleteSource marks a source as deleted, erases its secrets, and frees its name. If a handler with as_provider may
// have unfinished deliveries of it, the secrets that sign them stay, and the leader erases them later.
//
// It returns ErrConflict if the source's quarantine has authentic requests, unless discard is set.
func (db *DB) DeleteSource(ctx context.Context, by inbox.Actor, name string, discard bool) error {
	var refused error
	err := pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error {
		rows, _ := tx.Query(ctx, readSource+" FOR UPDATE", pgx.StrictNamedArgs{"name": name})
		source, err := pgx.CollectExactlyOneRow(rows, db.scanSource)
		if err != nil {
			return err
		}
		refused = checkSourceDeletion(ctx, tx, source, discard)
		if refused != nil {
			return refused
		}
		rows, _ = tx.Query(ctx, readSigningHandlers, pgx.StrictNamedArgs{"name": name})
		handlers, err := pgx.CollectRows(rows, db.scanHandler)
		if err != nil {
			return err
		}
		for i, h := range handlers {
			handlers[i] = db.ResolveHandler(h)
		}
		signs, err := asprovider.NoteDeletedSource(ctx, tx, source, handlers)
		if err != nil {
			return err
		}
		args := pgx.StrictNamedArgs{"id": source.ID, "signs": signs, "queue": source.Queue} // already masked
		if _, err := tx.Exec(ctx, deleteSource, args); err != nil {
			return err
		}
		if err := gapcheck.CancelChecks(ctx, tx, source.ID, "the source was deleted"); err != nil {
			return err
		}
		return pg.Audit(ctx, tx, by, pg.Change{
			Action: inbox.SourceDelete, Object: name, Source: source.ID, Before: auditSource(source, source),
		})
	})
	if refused != nil {
		return refused
	}
	if err != nil {
		return fmt.Errorf("delete source %q: %w", name, pg.MapError(err))
	}
	return nil
}

func sourceArgs(s *inbox.Source, secrets []string) pgx.StrictNamedArgs {
	args := pg.SettingArgs(storedSource(s))
	args["secrets"] = secrets
	args["networks"] = append([]netip.Prefix{}, s.Networks...)
	args["api_key_for"] = s.APIKeyFor
	return args
}

// These find the row for a name in a filter: the current one, or else the most recently deleted one.
const (
	rowNamed     = ` WHERE name = @name AND @id::bigint IN (0, id) ORDER BY deleted_at DESC NULLS FIRST LIMIT 1`
	sourceNamed  = `SELECT id FROM source` + rowNamed
	handlerNamed = `SELECT id FROM handler` + rowNamed
)

func referenceArgs(text string) pgx.StrictNamedArgs {
	name, id := inbox.ParseReference(text)
	return pgx.StrictNamedArgs{"name": name, "id": id}
}

// SourceNamed returns the id of the source with this name, or else of the most recently deleted source that had it.
// It also takes an inbox.Reference.
func (db *DB) SourceNamed(ctx context.Context, name string) (id int64, err error) {
	if err := db.pool.QueryRow(ctx, sourceNamed, referenceArgs(name)).Scan(&id); err != nil {
		return 0, fmt.Errorf("find source %q: %w", name, pg.MapError(err))
	}
	return id, nil
}

// HandlerNamed is like SourceNamed, for a handler.
func (db *DB) HandlerNamed(ctx context.Context, name string) (id int64, err error) {
	if err := db.pool.QueryRow(ctx, handlerNamed, referenceArgs(name)).Scan(&id); err != nil {
		return 0, fmt.Errorf("find handler %q: %w", name, pg.MapError(err))
	}
	return id, nil
}

// sourcesNotOf also works on the schema of an earlier release.
const sourcesNotOf = `
SELECT s.name FROM source AS s
WHERE s.deleted_at IS NULL AND NOT EXISTS (
    SELECT FROM audit AS a
    WHERE a.object = s.name AND a.source_id = s.id AND a.action = 'source.create' AND starts_with(a.actor, @token)
)
ORDER BY s.name`

// SourcesNotOf returns the names of the sources that were not created by a token whose name starts with token. It
// returns none if the database has no schema yet.
func (db *DB) SourcesNotOf(ctx context.Context, token string) ([]string, error) {
	var made bool
	err := db.pool.QueryRow(ctx,
		`SELECT to_regclass('inbox_message') IS NOT NULL AND to_regclass('audit') IS NOT NULL`).Scan(&made)
	if err != nil || !made {
		return nil, pg.MapError(err)
	}
	rows, _ := db.pool.Query(ctx, sourcesNotOf, pgx.StrictNamedArgs{"token": token})
	names, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		return nil, fmt.Errorf("list sources: %w", pg.MapError(err))
	}
	return names, nil
}

// AuditTest records in the audit log that a test event is sent to a source.
func (db *DB) AuditTest(ctx context.Context, by inbox.Actor, source *inbox.Source) error {
	return pg.AuditAlone(ctx, db.pool, by, pg.Change{Action: inbox.SourceTest, Object: source.Name, Source: source.ID})
}
