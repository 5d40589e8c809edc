package postgres

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// Draft is the database within a dry run. It keeps the changes of sources and handlers in memory, and reads them back
// as the database would. Its transaction is read-only, so every other write fails. It is for one goroutine.
type Draft struct {
	ApplyTx
	now      time.Time
	sources  map[string]*inbox.Source
	handlers map[string]*inbox.Handler
	created  []int64 // the ids of the new sources
}

// firstDraftID is above the ids of all stored sources.
const firstDraftID = math.MaxInt64 / 2

// DryRun is like Apply, but stores nothing and locks nothing.
func (db *DB) DryRun(ctx context.Context, work func(*Draft) error) error {
	var failed error
	options := pgx.TxOptions{IsoLevel: pgx.RepeatableRead, AccessMode: pgx.ReadOnly}
	err := pgx.BeginTxFunc(ctx, db.pool, options, func(tx pgx.Tx) (err error) {
		d := &Draft{
			ApplyTx: db.applyTx(tx), sources: make(map[string]*inbox.Source), handlers: make(map[string]*inbox.Handler),
		}
		if d.now, err = databaseTime(ctx, tx); err != nil {
			return err
		}
		failed = d.load(ctx)
		if failed == nil {
			failed = work(d)
		}
		return failed
	})
	if err == nil || failed != nil {
		return failed
	}
	return fmt.Errorf("compare sources and handlers: %w", pg.MapError(err))
}

// AuditDryRun records that a dry run has compared secrets with the stored ones of these sources and handlers.
func (db *DB) AuditDryRun(ctx context.Context, by inbox.Actor, owner string, compared []string) error {
	return pg.AuditAlone(ctx, db.pool, by, pg.Change{
		Action: "apply.dry_run", Object: owner, After: map[string]any{"compared": compared},
	})
}

func (d *Draft) load(ctx context.Context) error {
	stored, err := d.registered(ctx)
	if err != nil {
		return err
	}
	for _, s := range stored.Sources {
		d.sources[s.Name] = s
	}
	for _, h := range stored.Handlers {
		d.handlers[h.Name] = h
	}
	return nil
}

// Sources is DB.Sources with the draft's changes.
func (d *Draft) Sources(context.Context) ([]*inbox.Source, error) {
	return sortedByName(d.sources), nil
}

// Handlers is DB.Handlers with the draft's changes.
func (d *Draft) Handlers(context.Context) ([]*inbox.Handler, error) {
	return sortedByName(d.handlers), nil
}

func sortedByName[T any](byName map[string]*T) (list []*T) {
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		list = append(list, byName[name])
	}
	return list
}

// Source returns a copy of a source, or ErrNotFound.
func (d *Draft) Source(_ context.Context, name string) (*inbox.Source, error) {
	if d.sources[name] == nil {
		return nil, inbox.ErrNotFound
	}
	s := *d.sources[name]
	s.Secrets = slices.Clone(s.Secrets)
	s.SecretInfo = slices.Clone(s.SecretInfo)
	return &s, nil
}

// Handler returns a copy of a handler, or ErrNotFound.
func (d *Draft) Handler(_ context.Context, name string) (*inbox.Handler, error) {
	if d.handlers[name] == nil {
		return nil, inbox.ErrNotFound
	}
	h := *d.handlers[name]
	h.Secrets = slices.Clone(h.Secrets)
	h.SecretInfo = slices.Clone(h.SecretInfo)
	return &h, nil
}

// Reach includes the new sources, which are always in the scope of their creator.
func (d *Draft) Reach(ctx context.Context, scope inbox.Scope) (*inbox.Reach, error) {
	reach, err := d.ApplyTx.Reach(ctx, scope)
	if reach != nil && reach.Sources != nil {
		reach.Sources = append(reach.Sources, d.created...)
	}
	return reach, err
}

// CreateSource adds a source to the draft.
func (d *Draft) CreateSource(ctx context.Context, _ inbox.Actor, s *inbox.Source) error {
	s.ID = firstDraftID + int64(len(d.created))
	d.created = append(d.created, s.ID)
	return d.putSource(ctx, s, &inbox.Source{})
}

// ChangeSource changes a source in the draft.
func (d *Draft) ChangeSource(
	ctx context.Context, _ inbox.Actor, name string, edit func(*inbox.Source, time.Time) error,
) (*inbox.Source, error) {
	s, err := d.Source(ctx, name)
	if err == nil {
		err = edit(s, d.now)
	}
	if err == nil {
		err = d.putSource(ctx, s, d.sources[name])
	}
	return s, err
}

// putSource encrypts the secrets only to find those that can't be stored.
func (d *Draft) putSource(ctx context.Context, s, before *inbox.Source) error {
	secrets, err := d.sealSecrets(sourceSecret, s.Name, s.Secrets, before.Secrets)
	if err != nil {
		return err
	}
	if _, _, err := d.sealAccess(s.Name, s.AccessKeys, before.AccessKeys); err != nil {
		return err
	}
	if _, err := d.sealCredentials(sourceCredentials+s.Name, s.Credentials, before.Credentials); err != nil {
		return err
	}
	if _, err := d.sealAPIKey(s.Name, s.APIKey, before.APIKey); err != nil {
		return err
	}
	if s.Queue != before.Queue {
		queue, err := d.sealURL(queueURLs, s.Name, s.Queue, s.Credentials)
		if err != nil {
			return err
		}
		s.Queue, s.SecretQueue = d.openURL(queueURLs, s.Name, queue, s.Credentials)
	}
	s.SecretInfo, _ = storeInfo(s.Secrets, s.SecretInfo, secrets, d.now)
	s.SecretFault = d.ResolveSource(s).SecretFault
	s.AccessKeys = accessInForce(s.AccessKeys, d.now)
	if err := d.checkStorable(ctx, auditSource(s, s)); err != nil {
		return err
	}
	d.sources[s.Name] = s
	return nil
}

// CreateHandler adds a handler to the draft.
func (d *Draft) CreateHandler(ctx context.Context, _ inbox.Actor, h *inbox.Handler) error {
	return d.putHandler(ctx, h, &inbox.Handler{})
}

// ChangeHandler changes a handler in the draft.
func (d *Draft) ChangeHandler(
	ctx context.Context, by inbox.Actor, name string, edit func(*inbox.Handler) error,
) (*inbox.Handler, error) {
	h, err := d.Handler(ctx, name)
	if err == nil {
		err = edit(h)
	}
	if err == nil {
		err = checkDeliveriesInReach(ctx, d.pool, by, h.ID)
	}
	if err == nil {
		err = d.putHandler(ctx, h, d.handlers[name])
	}
	return h, err
}

// ChangeHandlerSecrets is like ChangeHandler.
func (d *Draft) ChangeHandlerSecrets(
	ctx context.Context, by inbox.Actor, _ inbox.Action, name string, edit func(*inbox.Handler, time.Time) error,
) (*inbox.Handler, error) {
	return d.ChangeHandler(ctx, by, name, func(h *inbox.Handler) error { return edit(h, d.now) })
}

func (d *Draft) putHandler(ctx context.Context, h, before *inbox.Handler) error {
	secrets, err := d.sealSecrets(handlerSecret, h.Name, h.Secrets, before.Secrets)
	if err != nil {
		return err
	}
	if _, err := d.sealCredentials(handlerCredentials+h.Name, h.Credentials, before.Credentials); err != nil {
		return err
	}
	switch {
	case h.URL != before.URL:
		url, err := d.sealURL(handlerURLs, h.Name, h.URL, h.Credentials)
		if err == nil {
			url, err = d.sealAlertURL(h, url)
		}
		if err != nil {
			return err
		}
		h.URL, h.SecretURL = d.openURL(handlerURLs, h.Name, url, h.Credentials)
	case h.Format != "": // an alert handler's whole URL is a secret
		h.SecretURL = cmp.Or(h.SecretURL, inbox.Secret(h.URL))
		h.URL = inbox.MaskAlertURL(h.URL)
	}
	h.MaskSignedURL()
	h.SecretInfo, _ = storeInfo(h.Secrets, h.SecretInfo, secrets, d.now)
	h.SecretFault = d.handlerFault(h)
	if err := d.checkStorable(ctx, auditHandler(h, nil, nil)); err != nil {
		return err
	}
	d.handlers[h.Name] = h
	return nil
}

// checkStorable lets the database parse an audit entry. It refuses what it couldn't store, such as a NUL character.
func (d *Draft) checkStorable(ctx context.Context, audited map[string]any) error {
	err := pgx.BeginFunc(ctx, d.pool, func(tx pgx.Tx) error {
		_, err := tx.Exec(ctx, `SELECT $1::jsonb IS NULL`, audited)
		return err
	})
	return pg.MapError(err)
}

// DeleteSource removes a source from the draft.
func (d *Draft) DeleteSource(ctx context.Context, _ inbox.Actor, name string, discard bool) error {
	s, err := d.Source(ctx, name)
	if err == nil {
		err = checkSourceDeletion(ctx, d.pool, s, discard)
	}
	if err == nil {
		delete(d.sources, name)
	}
	return err
}

// DeleteHandler removes a handler from the draft.
func (d *Draft) DeleteHandler(ctx context.Context, by inbox.Actor, name string, discard bool) error {
	h, err := d.Handler(ctx, name)
	if err == nil {
		err = checkHandlerDryRun(ctx, d.pool, by, h, discard)
	}
	if err == nil {
		delete(d.handlers, name)
	}
	return err
}

// SetOwner does nothing, because an apply reads the owners only at its start.
func (*Draft) SetOwner(context.Context, inbox.Actor, string, []inbox.Object) error { return nil }

// SetDropped is like SetOwner.
func (*Draft) SetDropped(context.Context, inbox.Actor, string, []string) error { return nil }
