package signin

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// tokenPrefix lets people and secret scanners recognize an inboxd token.
const tokenPrefix = "inboxd_"

const insertToken = `
INSERT INTO token (name, hash, role, expires_at, sources, handlers)
VALUES (@name, @hash, @role, @expires_at, @sources, @handlers)
RETURNING id, created_at`

// CreateToken creates an operator token, sets its id and creation time, and returns its text. Only the text's SHA-256
// is stored. A name can't be reused, even after its token is revoked.
func (db *DB) CreateToken(ctx context.Context, by inbox.Actor, t *inbox.OperatorToken) (string, error) {
	var random [32]byte
	rand.Read(random[:]) // never fails
	text := tokenPrefix + base64.RawURLEncoding.EncodeToString(random[:])
	hash := sha256.Sum256([]byte(text))
	args := pgx.StrictNamedArgs{
		"name": t.Name, "hash": hash[:], "role": string(t.Role), "expires_at": pg.OrNullTime(t.ExpiresAt),
		"sources": pg.OrEmpty(t.Scope.Sources), "handlers": pg.OrEmpty(t.Scope.Handlers),
	}
	err := pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error {
		if err := tx.QueryRow(ctx, insertToken, args).Scan(&t.ID, &t.CreatedAt); err != nil {
			return err
		}
		return pg.Audit(ctx, tx, by, pg.Change{Action: inbox.TokenCreate, Object: t.Name, After: auditToken(t)})
	})
	if err != nil {
		return "", fmt.Errorf("create token %q: %w", t.Name, pg.MapError(err))
	}
	return text, nil
}

// auditedToken is a token as the audit log shows it.
type auditedToken struct {
	Role      inbox.Role `json:"role"`
	ExpiresAt *time.Time `json:"expires_at,omitempty"`
	Sources   []string   `json:"sources"`
	Handlers  []string   `json:"handlers"`
}

func auditToken(t *inbox.OperatorToken) *auditedToken {
	return &auditedToken{
		Role: t.Role, ExpiresAt: pg.OrNullTime(t.ExpiresAt), Sources: t.Scope.Sources, Handlers: t.Scope.Handlers,
	}
}

const (
	tokenColumns = `
SELECT id, name, role, sources, handlers, created_at, expires_at, revoked_at, subject, groups FROM token `
	tokenIsValid = `revoked_at IS NULL AND (expires_at IS NULL OR expires_at > now())`

	readToken = tokenColumns + `WHERE hash = @hash AND ` + tokenIsValid
)

// TokenByHash returns the token whose text has this SHA-256. It returns ErrNotFound if the token doesn't exist, is
// revoked or has expired.
func (db *DB) TokenByHash(ctx context.Context, hash [sha256.Size]byte) (*inbox.OperatorToken, error) {
	return db.findToken(ctx, readToken, hash)
}

func (db *DB) findToken(ctx context.Context, statement string, hash [sha256.Size]byte) (*inbox.OperatorToken, error) {
	rows, _ := db.pool.Query(ctx, statement, pgx.StrictNamedArgs{"hash": hash[:]})
	token, err := pgx.CollectExactlyOneRow(rows, scanToken)
	if err != nil {
		return nil, fmt.Errorf("look up a token: %w", pg.MapError(err))
	}
	return token, nil
}

const (
	sourceNames  = `SELECT id, name FROM source WHERE deleted_at IS DISTINCT FROM 'infinity' ORDER BY id`
	handlerNames = `SELECT id, name FROM handler ORDER BY id`
)

// Reach resolves a scope to the ids that it currently matches. Deleted sources and handlers match by their former
// names. It returns nil for a scope that includes everything. No other scope includes inboxd's own source, because
// notices concern all handlers.
func (db *DB) Reach(ctx context.Context, scope inbox.Scope) (*inbox.Reach, error) {
	if scope.Everything() {
		return nil, nil
	}
	hasOwn := false
	row := db.pool.QueryRow(ctx, `SELECT EXISTS (SELECT FROM source WHERE deleted_at = 'infinity')`)
	if err := row.Scan(&hasOwn); err != nil {
		return nil, fmt.Errorf("resolve a token's scope: %w", pg.MapError(err))
	}
	reach := &inbox.Reach{}
	for _, part := range []struct {
		all       bool
		statement string
		in        func(string) bool
		ids       *[]int64
	}{
		{scope.AllSources() && !hasOwn, sourceNames, scope.Source, &reach.Sources},
		{scope.AllHandlers(), handlerNames, scope.Handler, &reach.Handlers},
	} {
		if part.all {
			continue
		}
		*part.ids = []int64{}
		var (
			id   int64
			name string
		)
		rows, _ := db.pool.Query(ctx, part.statement)
		_, err := pgx.ForEachRow(rows, []any{&id, &name}, func() error {
			if part.in(name) {
				*part.ids = append(*part.ids, id)
			}
			return nil
		})
		if err != nil {
			return nil, fmt.Errorf("resolve a token's scope: %w", pg.MapError(err))
		}
	}
	return reach, nil
}

// SourceOf returns the id of a message's source, or ErrNotFound.
func (db *DB) SourceOf(ctx context.Context, message int64) (id int64, err error) {
	args := pgx.StrictNamedArgs{"id": message}
	err = db.pool.QueryRow(ctx, `SELECT source_id FROM inbox_message WHERE id = @id`, pg.Planned, args).Scan(&id)
	if err != nil {
		return 0, fmt.Errorf("find the source of message %d: %w", message, pg.MapError(err))
	}
	return id, nil
}

const readTokens = tokenColumns + `ORDER BY id`

// Tokens returns all tokens, including revoked and expired ones, oldest first.
func (db *DB) Tokens(ctx context.Context) ([]*inbox.OperatorToken, error) {
	rows, _ := db.pool.Query(ctx, readTokens)
	tokens, err := pgx.CollectRows(rows, scanToken)
	if err != nil {
		return nil, fmt.Errorf("read tokens: %w", pg.MapError(err))
	}
	return tokens, nil
}

const revokeToken = `UPDATE token SET revoked_at = coalesce(revoked_at, now()) WHERE name = @name`

// RevokeToken invalidates a token immediately. It returns ErrNotFound if no token has this name.
func (db *DB) RevokeToken(ctx context.Context, by inbox.Actor, name string) error {
	err := pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error {
		tag, err := tx.Exec(ctx, revokeToken, pgx.StrictNamedArgs{"name": name})
		if err != nil {
			return err
		}
		if tag.RowsAffected() == 0 {
			return pgx.ErrNoRows
		}
		return pg.Audit(ctx, tx, by, pg.Change{Action: inbox.TokenRevoke, Object: name})
	})
	if err != nil {
		return fmt.Errorf("revoke token %q: %w", name, pg.MapError(err))
	}
	return nil
}

func scanToken(row pgx.CollectableRow) (*inbox.OperatorToken, error) {
	var (
		t                inbox.OperatorToken
		expires, revoked *time.Time
		subject          *string
	)
	err := row.Scan(&t.ID, &t.Name, &t.Role, &t.Scope.Sources, &t.Scope.Handlers, &t.CreatedAt, &expires, &revoked,
		&subject, &t.Groups)
	t.ExpiresAt = pg.OrZero(expires)
	t.RevokedAt = pg.OrZero(revoked)
	if subject != nil {
		t.Subject = *subject
	}
	return &t, err
}
