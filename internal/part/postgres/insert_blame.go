package postgres

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/dberr"
)

var errRollBack = errors.New("the transaction was only a test")

// blame decides whether a batch has failed for its content, or because no message can be stored. Somebody's trigger,
// column or key can do either, with the same SQLSTATE. So blame inserts messages with other content in the same way,
// and rolls that back. It returns ErrRefused if they were accepted, and otherwise failed.
func (db *DB) blame(ctx context.Context, version int64, batch []inbox.Message, failed error) error {
	neutral := make([]inbox.Message, len(batch))
	for i := range batch {
		neutral[i] = withoutContent(&batch[i])
	}
	params := db.insertParams(version, neutral, nil)
	defer params.free()

	err := pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error {
		if _, err := db.insertInLanes(ctx, tx, params, neutral); err != nil {
			return err
		}
		if _, err := tx.Exec(ctx, `SET CONSTRAINTS ALL IMMEDIATE`); err != nil { // as a commit would check them
			return err
		}
		return errRollBack
	})

	cause, explained := errors.AsType[*dberr.Error](failed)
	if explained && errors.Is(err, errRollBack) {
		return fmt.Errorf("%w: %w", inbox.ErrRefused, cause)
	}
	return failed
}

// withoutContent returns a new message that writes to the same tables as m, and has none of its values.
func withoutContent(m *inbox.Message) inbox.Message {
	replaced := func(text string) string {
		if text == "" {
			return ""
		}
		return rand.Text()
	}
	body := fmt.Appendf(nil, `{"id": %q}`, rand.Text()) // a unique key may cover it
	hash := sha256.Sum256(body)
	neutral := inbox.Message{
		SourceID: m.SourceID, MessageID: rand.Text(), MessageType: replaced(m.MessageType), BizKey: replaced(m.BizKey),
		OrderingKey: replaced(m.OrderingKey), ContentType: "application/json", Body: body, BodyHash: [16]byte(hash[:]),
	}
	for _, v := range m.LookupValues {
		neutral.LookupValues = append(neutral.LookupValues, inbox.LookupValue{Key: v.Key, Value: rand.Text()})
	}
	for _, r := range m.Routes {
		route := inbox.Route{HandlerID: r.HandlerID, MaxRetryCount: r.MaxRetryCount, InOrder: r.InOrder}
		neutral.Routes = append(neutral.Routes, route)
	}
	return neutral
}
