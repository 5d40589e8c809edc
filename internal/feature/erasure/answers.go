package erasure

import (
	"context"
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/delivery"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// A handler's answer often repeats a part of the payload. Its body is stored in attempt or outcome. Its reason becomes
// the attempt's error, which is copied to delivery, outcome, audit, breaker, incident and notices.

// erasedText replaces the erased part of an error.
const erasedText = "(erased)"

// readErrors reads all errors of the messages' deliveries. It omits those of the classes whose text inboxd writes
// without reading an answer. Errors without an attempt are included, because their class is unknown.
const readErrors = `
SELECT h.name, e.error
FROM (
    (SELECT handler_id, error FROM attempt WHERE id = ANY (@ids)
     UNION SELECT handler_id, last_error FROM delivery WHERE id = ANY (@ids)
     UNION SELECT handler_id, last_error FROM outcome WHERE id = ANY (@ids)
     UNION SELECT handler_id, before ->> 'last_error' FROM audit WHERE message = ANY (@ids))
    EXCEPT
    SELECT handler_id, error FROM attempt
    WHERE id = ANY (@ids) AND class IN ('timeout', 'connection', 'tls', 'refused', 'token', 'late', 'lease_expired')
) AS e
JOIN handler AS h ON h.id = e.handler_id
WHERE e.error <> ''
ORDER BY length(e.error) DESC`

// answerError is an error that can contain a part of a handler's answer.
type answerError struct{ Handler, Text string }

// responseStatus is the start of a stored error whose attempt got a response.
var responseStatus = regexp.MustCompile(`^answered \d{3}\b`)

// erased returns what remains of the error: at most the status of the response.
func (a *answerError) erased() string {
	status := responseStatus.FindString(a.Text)
	if a.Text == status || a.Text == delivery.ErasedReason {
		return a.Text
	}
	return strings.TrimSpace(status + " " + erasedText)
}

// quoted returns the part of the error that every quotation contains. A breaker has the error without the prefix that
// the processor adds, and a finding changes the punctuation at its end.
func (a *answerError) quoted() string {
	return strings.TrimRight(strings.TrimPrefix(a.Text, inbox.TooOld), ". ")
}

// eraseAnswers removes what handlers have answered to the messages, and all quotations of it.
func eraseAnswers(ctx context.Context, tx pgx.Tx, ids []int64) error {
	answers, err := eraseStoredAnswers(ctx, tx, ids)
	if err != nil {
		return err
	}
	answers = slices.DeleteFunc(answers, func(a answerError) bool { return a.quoted() == "" })
	if len(answers) == 0 {
		return nil
	}
	if err := eraseBreakerReasons(ctx, tx, answers); err != nil {
		return err
	}
	if err := eraseIncidentSummaries(ctx, tx, answers); err != nil {
		return err
	}
	notices, err := eraseQuotations(ctx, tx, ids, answers)
	if err != nil || len(notices) == 0 {
		return err
	}
	_, err = eraseStoredAnswers(ctx, tx, notices) // the handler of a notice may have repeated the quotation
	return err
}

const (
	allowAuditChange = `SET LOCAL inboxd.erasing = 'on'`

	replaceErrors = `
WITH replaced AS (
    SELECT DISTINCT * FROM unnest(@old::text[], @new::text[]) AS r (old_text, new_text)
), attempts AS (
    UPDATE attempt
    SET response_body = '', cause = cause - 'answer',
        error = coalesce((SELECT new_text FROM replaced WHERE old_text = error), error)
    WHERE id = ANY (@ids) AND (response_body <> '' OR error = ANY (@old))
), deliveries AS (` + delivery.EraseErrors + `
), outcomes AS (
    UPDATE outcome
    SET response_body = NULL,
        last_error = coalesce((SELECT new_text FROM replaced WHERE old_text = last_error), last_error)
    WHERE id = ANY (@ids) AND (response_body IS NOT NULL OR last_error = ANY (@old))
)
UPDATE audit SET before = jsonb_set(before, '{last_error}', to_jsonb(new_text))
FROM replaced WHERE message = ANY (@ids) AND before ->> 'last_error' = old_text`
)

// eraseStoredAnswers removes the answers from the rows of the messages' deliveries. It returns the errors that it has
// replaced, longest first.
func eraseStoredAnswers(ctx context.Context, tx pgx.Tx, ids []int64) ([]answerError, error) {
	rows, _ := tx.Query(ctx, readErrors, pg.Planned, pgx.StrictNamedArgs{"ids": ids})
	answers, err := pgx.CollectRows(rows, pgx.RowToStructByPos[answerError])
	if err != nil {
		return nil, err
	}
	answers = slices.DeleteFunc(answers, func(a answerError) bool { return a.erased() == a.Text })
	if _, err := tx.Exec(ctx, allowAuditChange); err != nil {
		return nil, err
	}
	_, err = tx.Exec(ctx, replaceErrors, pg.Planned, pgx.StrictNamedArgs{
		"ids": ids, "old": pg.Column(answers, func(a *answerError) string { return a.Text }),
		"new": pg.Column(answers, (*answerError).erased),
	})
	return answers, err
}

// replaceReasons keeps a reason that another delivery still has as its error. Operators need it to fix the handler,
// and it is erased with the last message that has it.
const replaceReasons = `
UPDATE breaker AS b SET reason = a.new_text, erased_reason = sha256(convert_to(b.reason, 'UTF8'))
FROM unnest(@handlers::text[], @quoted::text[], @new::text[]) AS a (handler, quoted, new_text)
JOIN handler AS h ON h.name = a.handler
WHERE b.handler_id = h.id AND starts_with(b.reason, a.quoted)
  AND NOT EXISTS (SELECT FROM delivery AS d WHERE d.handler_id = b.handler_id AND d.last_error = b.reason)`

func eraseBreakerReasons(ctx context.Context, tx pgx.Tx, answers []answerError) error {
	_, err := tx.Exec(ctx, replaceReasons, pg.Planned, pgx.StrictNamedArgs{
		"handlers": pg.Column(answers, func(a *answerError) string { return a.Handler }),
		"quoted":   pg.Column(answers, (*answerError).quoted), "new": pg.Column(answers, (*answerError).erased),
	})
	return err
}

// replaceSummaries also changes the installation's incidents, which can repeat the findings of handlers.
const replaceSummaries = `
UPDATE incident SET summary = replace(summary, @quoted, @new)
WHERE source_id = 0 AND name IN ('', @handler) AND strpos(summary, @quoted) > 0`

func eraseIncidentSummaries(ctx context.Context, tx pgx.Tx, answers []answerError) error {
	batch := &pgx.Batch{}
	for _, a := range answers {
		batch.Queue(replaceSummaries, pgx.StrictNamedArgs{"handler": a.Handler, "quoted": a.quoted(), "new": a.erased()})
	}
	return tx.SendBatch(ctx, batch).Close()
}

const (
	// readQuoting finds the notices that contain one of the errors. A notice about parked deliveries quotes only the
	// delivery that its id names, and there can be many of them, so their bodies are not searched.
	readQuoting = `
SELECT id, received_at, body FROM inbox_message
WHERE source_id = (SELECT id FROM source WHERE name = @name AND deleted_at = 'infinity') AND id > @first
  AND CASE WHEN message_type = @parked THEN split_part(split_part(message_id, '/', 2), '.', 1) = ANY (@numbers::text[])
           ELSE EXISTS (SELECT FROM unnest(@quoted::bytea[]) AS q WHERE position(q IN body) > 0) END`

	// lockNotice reports whether a body is being built from a notice. Until the commit, it blocks further claims.
	lockNotice = `
SELECT coalesce(bool_or(d.status = 'PROCESSING' AND (h.transform <> '' OR h.format <> '')), false)
FROM (SELECT handler_id, status FROM delivery WHERE id = $1 ORDER BY handler_id FOR UPDATE) AS d
JOIN handler AS h ON h.id = d.handler_id`

	// replaceNotice also deletes the bodies that were built from the notice, which have the quotation in any format.
	replaceNotice = `
WITH sent AS (DELETE FROM sent_body WHERE id = @id)
UPDATE inbox_message SET body = @body WHERE id = @id AND received_at = @received_at`
)

// ErrNoticeInFlight means that an instance has read a notice with the quotation, and could still store it in sent_body.
var ErrNoticeInFlight = &inbox.ConflictError{
	Detail: "A notice that quotes a handler's answer to the message is being delivered. Try again in a moment.",
}

// eraseQuotations removes the errors from the notices that were stored after the messages, and returns the numbers of
// the notices that it has changed. The notices stay deliverable.
func eraseQuotations(ctx context.Context, tx pgx.Tx, ids []int64, answers []answerError) (changed []int64, err error) {
	rows, _ := tx.Query(ctx, readQuoting, pg.Planned, pgx.StrictNamedArgs{
		"name": inbox.OwnSource, "first": slices.Min(ids), "parked": string(inbox.NoticeParked),
		"numbers": pg.Column(ids, func(id *int64) string { return inbox.FormatMessage(*id) }),
		"quoted": pg.Column(answers, func(a *answerError) []byte {
			encoded, _ := json.Marshal(a.quoted()) // as in a notice; a string always marshals
			return encoded[1 : len(encoded)-1]
		}),
	})
	notices, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (m inbox.Message, err error) {
		err = row.Scan(&m.ID, &m.ReceivedAt, &m.Body)
		return m, err
	})
	if err != nil {
		return nil, err
	}
	for _, m := range notices {
		body, found := withoutQuotations(m.Body, answers)
		if !found {
			continue
		}
		var inFlight bool
		if err := tx.QueryRow(ctx, lockNotice, pg.Planned, m.ID).Scan(&inFlight); err != nil {
			return nil, err
		}
		if inFlight {
			return nil, ErrNoticeInFlight
		}
		args := pgx.StrictNamedArgs{"id": m.ID, "received_at": m.ReceivedAt, "body": body}
		if _, err := tx.Exec(ctx, replaceNotice, pg.Planned, args); err != nil {
			return nil, err
		}
		changed = append(changed, m.ID)
	}
	return changed, nil
}

// noticeIdentity lists the members of a notice that say what it is about. They quote nothing.
var noticeIdentity = []string{"id", "type", "at", "handler", "source"}

// withoutQuotations replaces the errors of the notice's handler in all other texts of a notice.
func withoutQuotations(body []byte, answers []answerError) (_ []byte, found bool) {
	var notice map[string]any
	if json.Unmarshal(body, &notice) != nil {
		return nil, false // the notice itself was erased
	}
	var pairs []string
	for _, a := range answers {
		if notice["handler"] == a.Handler {
			pairs = append(pairs, a.quoted(), a.erased())
		}
	}
	replacer := strings.NewReplacer(pairs...)
	for name, value := range notice {
		if text, ok := value.(string); ok && !slices.Contains(noticeIdentity, name) {
			notice[name] = replacer.Replace(text)
			found = found || notice[name] != text
		}
	}
	body, _ = json.Marshal(notice) // decoded JSON always marshals
	return body, found
}
