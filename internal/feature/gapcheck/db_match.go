package gapcheck

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

const (
	scannedWebhooks   = 10_000 // so that a quiet endpoint is found beside a busy one
	webhooksPerSecret = 1000
)

// readRecentWebhooks leaves out erased messages, whose bodies are empty.
const readRecentWebhooks = `
SELECT id, message_id, received_at, event_time, headers FROM inbox_message
WHERE source_id = @source AND octet_length(body) > 0 AND ` + isWebhook + ` ORDER BY id DESC LIMIT @most`

// recentWebhooks returns the latest webhooks of each of a source's secrets, newest first.
func (db *DB) recentWebhooks(ctx context.Context, source int64) (webhooks []webhook, err error) {
	var (
		w       webhook
		headers []byte
		counts  = make(map[string]int) // by secret
	)
	args := pgx.StrictNamedArgs{"source": source, "most": scannedWebhooks}
	rows, _ := db.pool.Query(ctx, readRecentWebhooks, pg.Planned, args)
	to := []any{&w.number, &w.messageID, &w.receivedAt, pg.Nullable(&w.eventTime), &headers}
	_, err = pgx.ForEachRow(rows, to, func() error {
		w.secret = inbox.Headers(headers).SecretID()
		counts[w.secret]++
		if counts[w.secret] <= webhooksPerSecret {
			webhooks = append(webhooks, w)
		}
		w = webhook{}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("read the source's latest webhooks: %w", pg.MapError(err))
	}
	return webhooks, nil
}

const readWebhookRequest = `SELECT content_type, headers, body FROM inbox_message WHERE id = @id AND received_at = @at`

// webhookRequest returns the headers and the body of a webhook. If it has just expired, the error is ErrNotFound, and
// the check starts again.
func (db *DB) webhookRequest(ctx context.Context, w *webhook) (*providers.Request, error) {
	var (
		contentType string
		headers     []byte
		r           = &providers.Request{Header: http.Header{}}
	)
	args := pgx.StrictNamedArgs{"id": w.number, "at": w.receivedAt}
	if err := db.pool.QueryRow(ctx, readWebhookRequest, args).Scan(&contentType, &headers, &r.Body); err != nil {
		return nil, fmt.Errorf("read message %d: %w", w.number, pg.MapError(err))
	}
	for name, value := range inbox.Headers(headers).All() {
		r.Header.Add(name, value)
	}
	r.Header.Set("Content-Type", contentType)
	return r, nil
}

const readMatchedSecret = `SELECT matched_secret FROM gap_state WHERE source_id = @source`

// matchedSecret returns what saveMatch has saved for the source's current list.
func (db *DB) matchedSecret(ctx context.Context, source int64) (secret *string, err error) {
	err = db.pool.QueryRow(ctx, readMatchedSecret, pgx.StrictNamedArgs{"source": source}).Scan(&secret)
	if err != nil && !errors.Is(err, pgx.ErrNoRows) {
		return nil, fmt.Errorf("read the match of the source's list: %w", pg.MapError(err))
	}
	return secret, nil
}

const writeMatch = `
UPDATE gap_state SET matched_secret = @secret::text, unmatched = @secret::text IS NULL
WHERE source_id = (SELECT source_id FROM gap_check WHERE id = @id AND claim = @claim AND status = 'running')
RETURNING source_id`

// saveMatch records the id of the secret whose webhook a claimed check has found in the list, or nil. If the list is
// foreign, it forgets what checks have compared with it. It returns ErrNotFound if the claim is lost or the check was
// cancelled, as it is when the source gets another list.
func (db *DB) saveMatch(ctx context.Context, c *inbox.GapCheck, secret *string, foreign bool) error {
	err := pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error {
		if err := changeGapRecord(ctx, tx, c.SourceID, nil); err != nil {
			return err
		}
		if foreign {
			if err := forgetList(ctx, tx, c.SourceID); err != nil {
				return err
			}
		}
		return tx.QueryRow(ctx, writeMatch, pgx.StrictNamedArgs{"id": c.ID, "claim": c.Claim, "secret": secret}).Scan(nil)
	})
	if err != nil {
		return fmt.Errorf("save the match of gap check %d: %w", c.ID, pg.MapError(err))
	}
	return nil
}
