package pg

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/inbox"
)

// SystemActor is the actor in the audit log for changes that inboxd makes on its own.
var SystemActor = inbox.Actor{Name: "inboxd"}

const insertAudit = `
INSERT INTO audit (actor, token_id, action, object, source_id, handler_id, job_id, reason, note, before, after)
VALUES (@actor, @token, @action, @object, @source, @handler, @job, @reason, @note, @before, @after)`

// Change is an entry for the audit log. Nil values are stored as NULL.
type Change struct {
	Action          inbox.Action
	Object          string
	Source, Handler int64
	Job             int64
	Before, After   any
}

// Audit writes an audit entry in the transaction that makes the change.
func Audit(ctx context.Context, tx pgx.Tx, by inbox.Actor, c Change) error {
	args := WithActor(by, pgx.StrictNamedArgs{
		"action": string(c.Action), "object": c.Object, "source": OrNull(c.Source), "handler": OrNull(c.Handler),
		"job": OrNull(c.Job), "before": c.Before, "after": c.After,
	})
	_, err := tx.Exec(ctx, insertAudit, args)
	return err
}

// AuditAlone writes an audit entry in its own transaction, for a change that is made elsewhere or in several steps.
func AuditAlone(ctx context.Context, pool Pool, by inbox.Actor, c Change) error {
	err := pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error { return Audit(ctx, tx, by, c) })
	if err != nil {
		return fmt.Errorf("write the audit log: %w", MapError(err))
	}
	return nil
}

// WithActor adds the arguments that every statement that writes to the audit log needs.
func WithActor(by inbox.Actor, args pgx.StrictNamedArgs) pgx.StrictNamedArgs {
	args["actor"] = inbox.ValidText(by.Name)
	args["token"] = OrNull(by.TokenID)
	args["reason"] = inbox.ValidText(by.Reason)
	args["note"] = inbox.ValidText(by.Note)
	return args
}
