package postgres

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/delivery"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/feature/asprovider"
	"github.com/inboxd/inboxd/internal/inbox"
)

// Handlers returns all handlers that are not deleted, sorted by name.
func (db *DB) Handlers(ctx context.Context) ([]*inbox.Handler, error) {
	rows, _ := db.pool.Query(ctx, readHandlers)
	handlers, err := pgx.CollectRows(rows, db.scanHandler)
	if err != nil {
		return nil, fmt.Errorf("read handlers: %w", pg.MapError(err))
	}
	return handlers, nil
}

// handlerColumns is the select list and FROM clause for scanHandler.
var handlerColumns = `id, name, created_at, updated_at, now(), secrets, secret_info, credentials, sealed_url,
       CASE WHEN paused THEN pause_reason ELSE '' END, open.since, open.reason,
       (SELECT polled_at FROM handler_poll WHERE handler_id = handler.id), both_header_names, secret_grants,
       safe_defaults, handler.owner, dropped, skipping, auto_ordering = ordering,
       ` + handlerSettings.Names + `
FROM handler CROSS JOIN LATERAL (
    SELECT min(opened_at) AS since, min(reason) AS reason FROM breaker
    WHERE handler_id = handler.id AND seen_at > now() - ` + pg.BreakerSeen + `
) AS open`

var readHandler = `SELECT ` + handlerColumns + ` WHERE name = @name AND deleted_at IS NULL`

// Handler returns the handler with this name, or ErrNotFound.
func (db *DB) Handler(ctx context.Context, name string) (*inbox.Handler, error) {
	rows, _ := db.pool.Query(ctx, readHandler, pgx.StrictNamedArgs{"name": name})
	handler, err := pgx.CollectExactlyOneRow(rows, db.scanHandler)
	if err != nil {
		return nil, fmt.Errorf("read handler %q: %w", name, pg.MapError(err))
	}
	return handler, nil
}

var insertHandler = `
INSERT INTO handler (name, secrets, secret_info, credentials, sealed_url, secret_grants, safe_defaults, incidents,
    auto_ordering, ` + handlerSettings.Names + `)
VALUES (@name, @secrets, @secret_info, @credentials, @sealed_url, @secret_grants, @safe_defaults, @incidents,
    @auto_ordering, ` + handlerSettings.Values + `)
RETURNING id, created_at, updated_at`

// CreateHandler stores a new handler and sets its id and timestamps. It returns ErrNameTaken if the name is in use.
func (db *DB) CreateHandler(ctx context.Context, by inbox.Actor, h *inbox.Handler) error {
	secrets, err := db.sealSecrets(handlerSecret, h.Name, h.Secrets, nil)
	if err != nil {
		return fmt.Errorf("create handler %q: %w", h.Name, err)
	}
	credentials, err := db.sealCredentials(handlerCredentials+h.Name, h.Credentials, nil)
	if err != nil {
		return fmt.Errorf("create handler %q: %w", h.Name, err)
	}
	url, err := db.sealURL(handlerURLs, h.Name, h.URL, h.Credentials)
	if err == nil {
		url, err = db.sealAlertURL(h, url)
	}
	if err != nil {
		return fmt.Errorf("create handler %q: %w", h.Name, err)
	}
	h.URL, h.SecretURL = db.openURL(handlerURLs, h.Name, url, h.Credentials)
	h.MaskSignedURL()
	err = pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error {
		now, err := databaseTime(ctx, tx)
		if err != nil {
			return err
		}
		args, err := db.handlerArgs(ctx, tx, h, secrets)
		if err != nil {
			return err
		}
		args["name"] = h.Name
		args["safe_defaults"] = h.SafeDefaults
		args["credentials"] = credentials
		if !h.Pull {
			args["url"] = url.text // h.URL is masked, also if nothing is sealed
		}
		args["sealed_url"] = url.sealed
		h.SecretInfo, args["secret_info"] = storeInfo(h.Secrets, nil, secrets, now)
		if err := tx.QueryRow(ctx, insertHandler, args).Scan(&h.ID, &h.CreatedAt, &h.UpdatedAt); err != nil {
			return err
		}
		if err := subscribeToOwn(ctx, tx, h.Sources); err != nil {
			return err
		}
		return pg.Audit(ctx, tx, by, pg.Change{
			Action: inbox.HandlerCreate, Object: h.Name, Handler: h.ID, After: auditHandler(h, nil, nil),
		})
	})
	if err != nil {
		return fmt.Errorf("create handler %q: %w", h.Name, pg.MapError(err))
	}
	return nil
}

var updateHandler = `
UPDATE handler
SET secrets = @secrets, secret_info = @secret_info, credentials = @credentials, sealed_url = @sealed_url,
    secret_grants = @secret_grants, incidents = coalesce(@incidents, incidents), auto_ordering = @auto_ordering,
    pause_reason = CASE WHEN @paused THEN pause_reason ELSE '' END, updated_at = now(), ` + handlerSettings.Changes + `
WHERE id = @id
RETURNING updated_at`

// ChangeHandler is like ChangeSource, for a handler. A new URL ends the waits of its failed deliveries.
func (db *DB) ChangeHandler(
	ctx context.Context, by inbox.Actor, name string, edit func(*inbox.Handler) error,
) (*inbox.Handler, error) {
	var formerURL string
	h, err := db.changeHandler(ctx, by, inbox.HandlerChange, name, func(h *inbox.Handler, _ time.Time) error {
		formerURL = h.WholeURL()
		return edit(h)
	})
	if err != nil || h.WholeURL() == formerURL {
		return h, err
	}

	// This follows the commit, because a large backlog must not prevent the change. After a failure, the remaining
	// deliveries keep their retry times.
	_ = delivery.EndWaits(ctx, db.pool, h.ID)
	return h, nil
}

// ChangeHandlerSecrets is like ChangeSourceSecrets, for a handler.
func (db *DB) ChangeHandlerSecrets(
	ctx context.Context, by inbox.Actor, action inbox.Action, name string,
	edit func(h *inbox.Handler, now time.Time) error,
) (*inbox.Handler, error) {
	return db.changeHandler(ctx, by, action, name, edit)
}

func (db *DB) changeHandler(
	ctx context.Context, by inbox.Actor, action inbox.Action, name string, edit func(*inbox.Handler, time.Time) error,
) (*inbox.Handler, error) {
	var (
		handler *inbox.Handler
		refused error
	)
	err := pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error {
		rows, _ := tx.Query(ctx, readHandler+" FOR UPDATE OF handler", pgx.StrictNamedArgs{"name": name})
		var err error
		if handler, err = pgx.CollectExactlyOneRow(rows, db.scanHandler); err != nil {
			return err
		}
		now, err := databaseTime(ctx, tx)
		if err != nil {
			return err
		}
		before := slices.Clone(handler.Secrets)
		was := auditHandler(handler, handler.SecretInfo, handler.Credentials)
		known, had, wasURL, wasLatestOnly := handler.SecretInfo, handler.Credentials, handler.URL, handler.LatestOnly
		former := db.ResolveHandler(handler)
		former.Sources = slices.Clone(handler.Sources)
		wasSubscription := subscriptionOf(handler)
		refused = edit(handler, now)
		if refused != nil {
			return refused
		}
		refused = checkDeliveriesInReach(ctx, tx, by, handler.ID)
		if refused != nil {
			return refused
		}
		var secrets []string
		secrets, refused = db.sealSecrets(handlerSecret, name, handler.Secrets, before)
		if refused != nil {
			return refused
		}
		var credentials *string
		credentials, refused = db.sealCredentials(handlerCredentials+name, handler.Credentials, had)
		if refused != nil {
			return refused
		}
		if !handler.Paused {
			handler.PauseReason = ""
		}
		url, err := db.changedURL(ctx, tx, handlerURLs, handler.ID, wasURL, handler.URL, handler.Credentials)
		if err == nil {
			url, err = db.sealAlertURL(handler, url)
		}
		if errors.Is(err, inbox.ErrNoSealingKey) {
			refused = err
		}
		if err != nil {
			return err
		}
		handler.URL, handler.SecretURL = db.openURL(handlerURLs, name, url, handler.Credentials)
		if handler.Pull {
			url = storedURL{text: pullURL}
			handler.URL = ""
			handler.SecretURL = ""
		}
		handler.MaskSignedURL()
		handler.SecretFault = db.handlerFault(handler)
		args, err := db.handlerArgs(ctx, tx, handler, secrets)
		if err != nil {
			return err
		}
		if subscriptionOf(handler) == wasSubscription {
			args["incidents"] = nil // a program on 0.5.0's notices gets them again after a rollback
		}
		args["id"] = handler.ID
		args["credentials"] = credentials
		args["url"] = url.text
		args["sealed_url"] = url.sealed
		handler.SecretInfo, args["secret_info"] = storeInfo(handler.Secrets, handler.SecretInfo, secrets, now)
		if handler.LatestOnly && !wasLatestOnly {
			if err := delivery.ForgetStates(ctx, tx, handler.ID); err != nil {
				return err
			}
		}
		if err := tx.QueryRow(ctx, updateHandler, args).Scan(&handler.UpdatedAt); err != nil {
			return err
		}
		if err := subscribeToOwn(ctx, tx, handler.Sources); err != nil {
			return err
		}
		if err := delivery.EndSeries(ctx, tx, handler.ID); err != nil {
			return err
		}
		if err := asprovider.NoteChangedHandler(ctx, tx, former, handler); err != nil {
			return err
		}
		return pg.Audit(ctx, tx, by, pg.Change{
			Action: action, Object: name, Handler: handler.ID, Before: was, After: auditHandler(handler, known, had),
		})
	})
	if refused != nil {
		return nil, refused
	}
	if err != nil {
		return nil, fmt.Errorf("change handler %q: %w", name, pg.MapError(err))
	}
	return handler, nil
}

const deleteHandler = `
UPDATE handler SET deleted_at = now(), secrets = '{deleted}', secret_info = '[]', credentials = NULL,
    url = @url, sealed_url = NULL, updated_at = now()
WHERE id = @id`

// revokePullTokens keeps a deleted handler's tokens from pulling for a later handler with the same name.
const revokePullTokens = `
UPDATE token SET revoked_at = now() WHERE role = 'pull' AND @name::text = ANY (handlers) AND revoked_at IS NULL`

// DeleteHandler marks a handler as deleted, which frees its name. The leader then discards its deliveries. The secrets
// are erased. A placeholder replaces them, because the table's CHECK requires at least one.
//
// It returns ErrConflict if the handler has a backlog, unless discard is set.
func (db *DB) DeleteHandler(ctx context.Context, by inbox.Actor, name string, discard bool) error {
	var refused error
	err := pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error {
		rows, _ := tx.Query(ctx, readHandler+" FOR UPDATE OF handler", pgx.StrictNamedArgs{"name": name})
		handler, err := pgx.CollectExactlyOneRow(rows, db.scanHandler)
		if err != nil {
			return err
		}
		refused = checkHandlerDeletion(ctx, tx, by, handler, discard)
		if refused != nil {
			return refused
		}
		args := pgx.StrictNamedArgs{"id": handler.ID, "url": handler.URL} // already masked
		if _, err := tx.Exec(ctx, deleteHandler, args); err != nil {
			return err
		}
		if _, err := tx.Exec(ctx, revokePullTokens, pgx.StrictNamedArgs{"name": name}); err != nil {
			return err
		}
		return pg.Audit(ctx, tx, by, pg.Change{
			Action: inbox.HandlerDelete, Object: name, Handler: handler.ID,
			Before: auditHandler(handler, handler.SecretInfo, handler.Credentials),
		})
	})
	if refused != nil {
		return refused
	}
	if err != nil {
		return fmt.Errorf("delete handler %q: %w", name, pg.MapError(err))
	}
	return nil
}

func (db *DB) handlerArgs(
	ctx context.Context, tx pgx.Tx, h *inbox.Handler, secrets []string,
) (args pgx.StrictNamedArgs, err error) {
	args = pg.SettingArgs(storedHandler(h))
	args["secrets"] = secrets
	args["secret_grants"] = h.SecretGrants
	args["incidents"] = h.IncidentsColumn()
	args["signed_url"] = h.WholeSignedURL() // in clear, because 0.5.0 signs with it
	args["auto_ordering"] = ""
	if h.Ordering == inbox.OrderingAuto {
		args["ordering"], err = db.storedOrdering(ctx, tx, h)
		args["auto_ordering"] = args["ordering"]
	}
	return args, err
}

const readKeySettings = `
SELECT provider, variant, settings, queue FROM source WHERE name = ANY (@names) AND deleted_at IS NULL`

// storedOrdering returns the value that stands for OrderingAuto in the column ordering. 0.5.0 applies it to all
// sources, so it is the default of that release.
func (db *DB) storedOrdering(ctx context.Context, tx pgx.Tx, h *inbox.Handler) (inbox.Ordering, error) {
	var s inbox.Source
	has := map[inbox.KeyFit]bool{inbox.WideKey: slices.Contains(h.Sources, "*")}
	rows, _ := tx.Query(ctx, readKeySettings, pgx.StrictNamedArgs{"names": h.Sources})
	_, err := pgx.ForEachRow(rows, []any{&s.Provider, &s.Variant, &s.Settings, &s.Queue}, func() error {
		has[db.sourceKeys.Sheets.KeyFit(&s)] = true
		return nil
	})
	if has[inbox.FittingKey] && !has[inbox.WideKey] {
		return inbox.OrderingKey, err
	}
	return inbox.OrderingNone, err
}

// subscriptionOf returns the settings on which the column incidents depends, in a form that can be compared.
func subscriptionOf(h *inbox.Handler) string {
	return fmt.Sprintf("%q %q %q %q", h.Sources, h.MessageTypes, h.Expression, h.Transform)
}
