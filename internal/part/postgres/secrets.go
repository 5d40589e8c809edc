package postgres

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/feature/quarantine"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/seal"
)

// This package seals (encrypts) secrets on every write and decrypts them on every read. The rest of inboxd sees
// inbox.Secret, which prints as ***.

// Secrets contains what the DB needs to encrypt secrets and to resolve references to them.
type Secrets struct {
	Keys *seal.Keyring // if empty, no secret can be stored
	// Lookup resolves a reference (env:NAME or file:/path). Its errors contain only the reference, never the value.
	Lookup func(reference string) (inbox.Secret, error)
	// LookupCredential is like Lookup, for credentials that are sent to handlers. Anyone who may register a handler could
	// read its result, so it must not allow arbitrary files.
	LookupCredential func(reference string) (inbox.Secret, error)
}

// Option changes how a database is opened.
type Option func(*DB)

// WithSecrets sets the keys and functions with which the DB encrypts, decrypts and resolves secrets.
func WithSecrets(s Secrets) Option { return func(db *DB) { db.secrets = s } }

// KeyFingerprints identifies the keys with which the DB encrypts and decrypts secrets.
func (db *DB) KeyFingerprints() []string { return db.secrets.Keys.Fingerprints() }

// ToRead makes Ready accept a read-only database, such as a hot standby.
func ToRead() Option { return func(db *DB) { db.readOnlyOK = true } }

// These prefixes, followed by the row's name, are the associated data for encrypting a secret. A ciphertext that is
// copied to another row or table can't be decrypted. The name is used instead of the id because it is known before the
// insert, never changes, and survives a dump and restore.
//
// Access keys, credentials and quarantined requests have their own prefixes. inboxd doesn't notice if an old secret is
// written back into its original row.
const (
	sourceSecret  = "source secret/"
	handlerSecret = "handler secret/"
)

// storedInfo is an element of the column secret_info.
type storedInfo struct {
	ID       string     `json:"id"`
	AddedAt  time.Time  `json:"added_at"`
	NotAfter *time.Time `json:"not_after,omitempty"`
}

// storedSecrets contains a row's secret columns, and the database's time.
type storedSecrets struct {
	texts []string
	info  []storedInfo
	now   time.Time
}

// openSecrets decrypts a row's unexpired secrets. References stay unresolved. A secret that can't be decrypted keeps
// its stored form, so that changing another field doesn't lose it; resolve rejects such a secret.
func (db *DB) openSecrets(
	kind, name string, stored storedSecrets, updated time.Time,
) ([]inbox.Secret, []inbox.SecretInfo) {
	secrets := make([]inbox.Secret, 0, len(stored.texts))
	info := make([]inbox.SecretInfo, 0, len(stored.texts))
	for i, text := range stored.texts {
		known := inbox.SecretInfo{ID: fmt.Sprintf("unnamed-%d", i+1), Kind: kindOf(text), AddedAt: updated}
		if len(stored.info) == len(stored.texts) {
			known.ID = stored.info[i].ID
			known.AddedAt = stored.info[i].AddedAt
			if end := stored.info[i].NotAfter; end != nil {
				known.NotAfter = *end
			}
		}
		known.Secret = db.open(text, kind+name)
		secrets = append(secrets, known.Secret)
		info = append(info, known)
	}
	return inForce(secrets, info, stored.now)
}

// open decrypts a stored secret. It returns the text unchanged if it isn't encrypted or can't be decrypted.
func (db *DB) open(text, context string) inbox.Secret {
	if seal.Sealed(text) {
		if opened, err := db.secrets.Keys.Open(text, context); err == nil {
			text = opened
		}
	}
	return inbox.Secret(text)
}

// inForce returns the secrets that have not expired.
func inForce(secrets []inbox.Secret, info []inbox.SecretInfo, now time.Time) ([]inbox.Secret, []inbox.SecretInfo) {
	ended := func(i inbox.SecretInfo) bool { return !i.NotAfter.IsZero() && !i.NotAfter.After(now) }
	if !slices.ContainsFunc(info, ended) {
		return secrets, info
	}
	info = slices.DeleteFunc(slices.Clone(info), ended)
	secrets = make([]inbox.Secret, len(info))
	for i := range info {
		secrets[i] = info[i].Secret
	}
	return secrets, info
}

func kindOf(text string) inbox.SecretKind {
	switch {
	case seal.Sealed(text):
		return inbox.SecretSealed
	case strings.HasPrefix(text, "env:"):
		return inbox.SecretEnv
	case strings.HasPrefix(text, "file:"):
		return inbox.SecretFile
	}
	return inbox.SecretPlain
}

// storeInfo completes the metadata of secrets that are about to be stored as texts, and also returns its stored form.
func storeInfo(
	secrets []inbox.Secret, known []inbox.SecretInfo, texts []string, now time.Time,
) ([]inbox.SecretInfo, []storedInfo) {
	info := inbox.DescribeSecrets(secrets, known, now)
	stored := make([]storedInfo, len(info))
	for i := range info {
		info[i].Kind = kindOf(texts[i])
		stored[i] = storedInfo{ID: info[i].ID, AddedAt: info[i].AddedAt}
		if !info[i].NotAfter.IsZero() {
			stored[i].NotAfter = &info[i].NotAfter
		}
	}
	return info, stored
}

// sealSecrets returns the stored form of a row's secrets. before is the row's previous secrets, which are kept as they
// are if they can't be encrypted.
func (db *DB) sealSecrets(kind, name string, secrets, before []inbox.Secret) ([]string, error) {
	texts := make([]string, len(secrets))
	for i, secret := range secrets {
		text := secret.Reveal()
		kept := slices.Contains(before, secret)
		switch {
		case secret.Reference():
		case seal.Sealed(text):
			if !kept {
				return nil, fmt.Errorf("a new secret begins with %s: %w", seal.Prefix, inbox.ErrRefused)
			}
		case db.secrets.Keys.Empty():
			if !kept {
				return nil, inbox.ErrNoSealingKey
			}
		default:
			var err error
			if text, err = db.secrets.Keys.Seal(text, kind+name); err != nil {
				return nil, err
			}
		}
		texts[i] = text
	}
	return texts, nil
}

// resolve returns the secrets with their references resolved. If any secret is unusable, it returns only the reason.
func (db *DB) resolve(secrets []inbox.Secret) (resolved []inbox.Secret, fault string) {
	resolved = slices.Clone(secrets)
	for i, secret := range secrets {
		switch {
		case seal.Sealed(secret.Reveal()):
			return nil, db.sealFault(secret.Reveal())
		case secret.Reference():
			if db.secrets.Lookup == nil {
				return nil, "this process doesn't resolve references to secrets"
			}
			var err error
			if resolved[i], err = db.secrets.Lookup(secret.Reveal()); err != nil {
				return nil, err.Error()
			}
		}
	}
	return resolved, ""
}

// sealFault explains why a text could not be decrypted. It decrypts without associated data, which always fails, so it
// can distinguish only a missing key.
func (db *DB) sealFault(sealed string) string {
	_, err := db.secrets.Keys.Open(sealed, "")
	if errors.Is(err, seal.ErrUnknownKey) {
		return "a secret is " + err.Error() + "; add that key to --secret-keys"
	}
	return "a secret can't be decrypted: " + seal.ErrBroken.Error()
}

// ResolveSource returns a copy of the source with its references resolved, ready to be used.
func (db *DB) ResolveSource(s *inbox.Source) *inbox.Source {
	resolved := *s
	resolved.NotEntered = s.MissingSecrets()
	resolved.SecretFault = inbox.MissingSecretsFault(resolved.NotEntered)
	resolved.Secrets = nil
	if resolved.SecretFault == "" {
		resolved.Secrets, resolved.SecretFault = db.resolve(s.Secrets)
	}
	resolved.AccessKeys = nil
	if resolved.SecretFault == "" {
		resolved.AccessKeys, resolved.SecretFault = db.resolveAccess(s.AccessKeys)
	}
	resolved.Credentials = nil
	if resolved.SecretFault == "" {
		resolved.Credentials, resolved.SecretFault = db.resolveCredentials(s.Credentials)
	}
	if resolved.SecretFault == "" {
		resolved.Queue, resolved.SecretFault = db.resolveURL(s.Queue, s.SecretQueue)
	}
	return &resolved
}

// ResolveHandler is like ResolveSource, for a handler.
func (db *DB) ResolveHandler(h *inbox.Handler) *inbox.Handler {
	resolved := *h
	resolved.SignedURL = h.WholeSignedURL()
	resolved.NotEntered = h.MissingSecrets()
	resolved.SecretFault = inbox.MissingSecretsFault(resolved.NotEntered)
	resolved.Secrets = nil
	if resolved.SecretFault == "" {
		resolved.Secrets, resolved.SecretFault = db.resolve(h.Secrets)
	}
	resolved.Credentials = nil
	if resolved.SecretFault == "" {
		resolved.Credentials, resolved.SecretFault = db.resolveCredentials(h.Credentials)
	}
	if resolved.SecretFault == "" {
		resolved.URL, resolved.SecretFault = db.resolveURL(h.URL, h.SecretURL)
	}
	return &resolved
}

const countPlain = `
SELECT count(*) FROM (
    SELECT unnest(secrets) AS secret FROM source WHERE deleted_at IS NULL
    UNION ALL SELECT unnest(secrets) FROM handler WHERE deleted_at IS NULL
) AS stored
WHERE secret !~ '^(sealed|env|file):'`

// PlainSecrets counts the secrets that an earlier release stored unencrypted.
func (db *DB) PlainSecrets(ctx context.Context) (n int, err error) {
	if err := db.pool.QueryRow(ctx, countPlain).Scan(&n); err != nil {
		return 0, fmt.Errorf("count plain secrets: %w", pg.MapError(err))
	}
	urls, err := db.plainURLs(ctx)
	if err != nil {
		return 0, fmt.Errorf("count plain secrets in URLs: %w", pg.MapError(err))
	}
	return n + urls, nil
}

// findSealed searches whole rows, so that it covers every column of every schema version.
const findSealed = `
SELECT EXISTS (SELECT FROM source AS s WHERE deleted_at IS NULL AND s::text ~ 'sealed:v[0-9]+:')
    OR EXISTS (SELECT FROM handler AS h WHERE deleted_at IS NULL AND h::text ~ 'sealed:v[0-9]+:')`

// HasSealedSecrets reports whether a source or handler has an encrypted secret. A database without tables has none.
func (db *DB) HasSealedSecrets(ctx context.Context) (found bool, err error) {
	if err = db.pool.QueryRow(ctx, `SELECT to_regclass('source') IS NOT NULL`).Scan(&found); found {
		err = db.pool.QueryRow(ctx, findSealed).Scan(&found)
	}
	if err != nil {
		return false, fmt.Errorf("look for encrypted secrets: %w", pg.MapError(err))
	}
	return found, nil
}

const (
	// A deleted source has secrets while they sign a backlog.
	listSourceSecrets  = `SELECT id FROM source WHERE secrets <> '{}' ORDER BY id`
	lockSourceSecrets  = `SELECT name, secrets FROM source WHERE id = @id FOR UPDATE`
	writeSourceSecrets = `UPDATE source SET secrets = @secrets WHERE id = @id`

	listAccess  = `SELECT id FROM source WHERE deleted_at IS NULL AND access_keys <> '{}' ORDER BY id`
	lockAccess  = `SELECT name, access_keys FROM source WHERE id = @id AND deleted_at IS NULL FOR UPDATE`
	writeAccess = `UPDATE source SET access_keys = @secrets WHERE id = @id`

	listHandlerSecrets  = `SELECT id FROM handler WHERE deleted_at IS NULL ORDER BY id`
	lockHandlerSecrets  = `SELECT name, secrets FROM handler WHERE id = @id AND deleted_at IS NULL FOR UPDATE`
	writeHandlerSecrets = `UPDATE handler SET secrets = @secrets WHERE id = @id`

	listCredentials = `SELECT id FROM handler WHERE deleted_at IS NULL AND credentials IS NOT NULL ORDER BY id`
	lockCredentials = `
SELECT name, ARRAY[credentials] FROM handler
WHERE id = @id AND deleted_at IS NULL AND credentials IS NOT NULL FOR UPDATE`
	writeCredentials = `UPDATE handler SET credentials = (@secrets::text[])[1] WHERE id = @id`

	listQueueCredentials = `SELECT id FROM source WHERE deleted_at IS NULL AND credentials IS NOT NULL ORDER BY id`
	lockQueueCredentials = `
SELECT name, ARRAY[credentials] FROM source
WHERE id = @id AND deleted_at IS NULL AND credentials IS NOT NULL FOR UPDATE`
	writeQueueCredentials = `UPDATE source SET credentials = (@secrets::text[])[1] WHERE id = @id`

	// Earlier releases kept the secrets of deleted handlers.
	forgetDeleted = `
UPDATE handler SET secrets = '{deleted}', secret_info = '[]', credentials = NULL
WHERE deleted_at IS NOT NULL AND (secrets <> '{deleted}' OR credentials IS NOT NULL)`
)

// Rekey encrypts with the first key every secret that isn't encrypted with it yet, including unencrypted ones, and
// returns their number. Each row is updated in its own transaction under a row lock, and repeating Rekey changes
// nothing. If a secret can't be decrypted, Rekey stops with an error that names the row. Finally it re-encrypts the
// quarantined requests, which are not counted.
func (db *DB) Rekey(ctx context.Context, by inbox.Actor) (resealed int, err error) {
	if db.secrets.Keys.Empty() {
		return 0, inbox.ErrNoSealingKey
	}
	if _, err := db.pool.Exec(ctx, forgetDeleted); err != nil {
		return 0, fmt.Errorf("erase the secrets of deleted handlers: %w", pg.MapError(err))
	}
	if _, err := db.pool.Exec(ctx, forgetDeletedAPIKeys); err != nil {
		return 0, fmt.Errorf("erase the API keys of deleted sources: %w", pg.MapError(err))
	}
	for _, table := range []struct{ kind, list, lock, write string }{
		{sourceSecret, listSourceSecrets, lockSourceSecrets, writeSourceSecrets},
		{sourceAccess, listAccess, lockAccess, writeAccess},
		{handlerSecret, listHandlerSecrets, lockHandlerSecrets, writeHandlerSecrets},
		{handlerCredentials, listCredentials, lockCredentials, writeCredentials},
		{sourceCredentials, listQueueCredentials, lockQueueCredentials, writeQueueCredentials},
		{sourceAPIKey, listAPIKeys, lockAPIKey, writeAPIKey},
	} {
		rows, _ := db.pool.Query(ctx, table.list)
		ids, err := pgx.CollectRows(rows, pgx.RowTo[int64])
		if err != nil {
			return resealed, fmt.Errorf("list secrets: %w", pg.MapError(err))
		}
		for _, id := range ids {
			n, err := db.rekeyRow(ctx, by, table.kind, table.lock, table.write, id)
			if err != nil {
				return resealed, err
			}
			resealed += n
		}
	}
	for _, column := range []urlColumn{handlerURLs, queueURLs} {
		n, err := db.rekeyURLs(ctx, by, column)
		resealed += n
		if err != nil {
			return resealed, err
		}
	}
	if err := quarantine.Rekey(ctx, db.quarantineDB); err != nil {
		return resealed, fmt.Errorf("re-encrypt the quarantine: %w", pg.MapError(err))
	}
	return resealed, nil
}

func (db *DB) rekeyRow(
	ctx context.Context, by inbox.Actor, kind, lock, write string, id int64,
) (resealed int, err error) {
	var broken error
	err = pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error {
		var (
			name  string
			texts []string
		)
		err := tx.QueryRow(ctx, lock, pgx.StrictNamedArgs{"id": id}).Scan(&name, &texts)
		if errors.Is(err, pgx.ErrNoRows) {
			return nil // deleted concurrently
		}
		if err != nil {
			return err
		}
		for i, text := range texts {
			if inbox.Secret(text).Reference() || db.secrets.Keys.Current(text) {
				continue
			}
			if seal.Sealed(text) {
				if text, err = db.secrets.Keys.Open(text, kind+name); err != nil {
					broken = fmt.Errorf("%s%s: %w", kind, name, err)
					return broken
				}
			}
			if texts[i], err = db.secrets.Keys.Seal(text, kind+name); err != nil {
				broken = err
				return broken
			}
			resealed++
		}
		if resealed == 0 {
			return nil
		}
		if _, err = tx.Exec(ctx, write, pgx.StrictNamedArgs{"id": id, "secrets": texts}); err != nil {
			return err
		}
		return pg.Audit(ctx, tx, by, pg.Change{
			Action: inbox.SecretsRekey, Object: kind + name, After: map[string]int{"sealed": resealed},
		})
	})
	if broken != nil {
		return 0, broken
	}
	if err != nil {
		return 0, fmt.Errorf("re-encrypt a row's secrets: %w", pg.MapError(err))
	}
	return resealed, nil
}
