package signin

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// createSession also deletes expired sessions, so they need no separate cleanup.
const createSession = `
WITH ended AS (DELETE FROM session WHERE expires_at < now())
INSERT INTO session (hash, token_id, expires_at, once) VALUES (@hash, @token, now() + @life, @once)`

// CreateSession stores a session or a one-time login link.
func (db *DB) CreateSession(ctx context.Context, s inbox.Session) error {
	if _, err := db.pool.Exec(ctx, createSession, sessionArgs(s)); err != nil {
		return fmt.Errorf("sign in: %w", pg.MapError(err))
	}
	return nil
}

func sessionArgs(s inbox.Session) pgx.StrictNamedArgs {
	return pgx.StrictNamedArgs{"hash": s.Hash[:], "token": s.TokenID, "life": s.Life, "once": s.Once}
}

// signInPerson creates or updates a person's token. If another token has the person's name, the provider's id is
// appended, so that the audit log is unambiguous. A revoked person can sign in again as long as the provider
// authenticates them and one of their groups has a role. Their earlier sessions are deleted.
const signInPerson = `
WITH revoked AS (
    DELETE FROM session WHERE token_id = (SELECT id FROM token WHERE subject = @subject AND revoked_at IS NOT NULL)
)
INSERT INTO token (name, hash, role, sources, handlers, expires_at, subject, groups)
SELECT CASE WHEN EXISTS (SELECT FROM token WHERE name = @name AND subject IS DISTINCT FROM @subject)
            THEN @name || ' ' || split_part(@subject, ' ', 2) ELSE @name END,
       @hash, @role, @sources, @handlers, now() + @life, @subject, @groups
ON CONFLICT (subject) DO UPDATE SET
    name = excluded.name, role = excluded.role, sources = excluded.sources, handlers = excluded.handlers,
    expires_at = excluded.expires_at, revoked_at = NULL, groups = excluded.groups
RETURNING id, name, expires_at`

// SignInPerson stores a person's permissions and a session.
func (db *DB) SignInPerson(ctx context.Context, t *inbox.OperatorToken, s inbox.Session) error {
	var randomHash [sha256.Size]byte // random, so that no token text matches it
	rand.Read(randomHash[:])         // never fails
	err := pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error {
		err := tx.QueryRow(ctx, signInPerson, pgx.StrictNamedArgs{
			"name": t.Name, "hash": randomHash[:], "role": string(t.Role), "sources": t.Scope.Sources,
			"handlers": t.Scope.Handlers, "life": s.Life, "subject": t.Subject, "groups": t.Groups,
		}).Scan(&t.ID, &t.Name, &t.ExpiresAt)
		if err != nil {
			return err
		}
		s.TokenID = t.ID
		if _, err := tx.Exec(ctx, createSession, sessionArgs(s)); err != nil {
			return err
		}
		by := inbox.Actor{Name: t.Name, TokenID: t.ID}
		return pg.Audit(ctx, tx, by, pg.Change{Action: inbox.PersonSignIn, Object: t.Name, After: auditToken(t)})
	})
	if err != nil {
		return fmt.Errorf("sign a person in: %w", pg.MapError(err))
	}
	return nil
}

// tokenBySession reports the session's expiry if it is earlier than the token's.
const tokenBySession = `
SELECT t.id, name, role, sources, handlers, created_at, least(t.expires_at, s.expires_at), revoked_at, subject, groups
FROM session AS s JOIN (SELECT * FROM token WHERE ` + tokenIsValid + `) AS t ON t.id = s.token_id
WHERE s.hash = @hash AND NOT once AND s.expires_at > now()`

// TokenBySession returns the valid token of a session whose value has this SHA-256, or ErrNotFound.
func (db *DB) TokenBySession(ctx context.Context, hash [sha256.Size]byte) (*inbox.OperatorToken, error) {
	return db.findToken(ctx, tokenBySession, hash)
}

const useLink = `
WITH link AS (DELETE FROM session WHERE hash = @hash AND once AND expires_at > now() RETURNING token_id)
` + tokenColumns + `WHERE id = (SELECT token_id FROM link) AND ` + tokenIsValid

// UseLink consumes a one-time login link and returns its valid token, or ErrNotFound.
func (db *DB) UseLink(ctx context.Context, hash [sha256.Size]byte) (*inbox.OperatorToken, error) {
	return db.findToken(ctx, useLink, hash)
}

// EndSession ends the session whose value has this SHA-256.
func (db *DB) EndSession(ctx context.Context, hash [sha256.Size]byte) error {
	const end = `DELETE FROM session WHERE hash = @hash`
	if _, err := db.pool.Exec(ctx, end, pgx.StrictNamedArgs{"hash": hash[:]}); err != nil {
		return fmt.Errorf("sign out: %w", pg.MapError(err))
	}
	return nil
}
