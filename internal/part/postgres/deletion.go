package postgres

import (
	"context"
	"fmt"

	"github.com/inboxd/inboxd/internal/core/delivery"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/feature/quarantine"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/audience"

	"github.com/dustin/go-humanize/english"
)

// This file decides whether a source or handler may be deleted. A deletion and its dry run both ask it.

// checkHandlerDeletion returns a ConflictError if the deletion would discard a backlog, unless discard allows that. tx
// must be the transaction that deletes the handler, and must end soon, because no message is stored until then.
func checkHandlerDeletion(ctx context.Context, tx pg.Conn, by inbox.Actor, h *inbox.Handler, discard bool) error {
	if err := checkHandlerDryRun(ctx, tx, by, h, discard); err != nil || discard {
		return err
	}

	unfinished, err := delivery.Drain(ctx, tx, h.ID)
	if err != nil {
		return fmt.Errorf("wait for queued deliveries: %w", pg.MapError(err))
	}
	if unfinished.Stuck+unfinished.Queued > 0 {
		return backlogError(h, unfinished.Total)
	}
	return nil
}

// checkHandlerDryRun is checkHandlerDeletion without its lock. It expects the handler to start the deliveries that have
// just arrived.
func checkHandlerDryRun(ctx context.Context, conn pg.Conn, by inbox.Actor, h *inbox.Handler, discard bool) error {
	if err := checkDeliveriesInReach(ctx, conn, by, h.ID); err != nil || discard {
		return err
	}

	unfinished, err := delivery.CountUnfinished(ctx, conn, h.ID)
	if err != nil {
		return fmt.Errorf("count unfinished deliveries: %w", pg.MapError(err))
	}
	if unfinished.Stuck > 0 || (h.Paused && unfinished.Queued > 0) {
		return backlogError(h, unfinished.Total)
	}
	return nil
}

func backlogError(h *inbox.Handler, unfinished inbox.Count) error {
	return &inbox.ConflictError{Override: inbox.OverrideDiscard, Detail: fmt.Sprintf(
		"The handler %s has %s. Let it finish them, or discard them with the deletion.",
		h.Name, counted(unfinished, "unfinished delivery", "unfinished deliveries"))}
}

// checkSourceDeletion returns a ConflictError if the source's quarantine has authentic requests, unless discard allows
// that. Without the source's secrets and settings, they can never become messages.
func checkSourceDeletion(ctx context.Context, conn pg.Conn, s *inbox.Source, discard bool) error {
	if discard {
		return nil
	}

	n, err := quarantine.CountAuthentic(ctx, conn, s.ID)
	if err != nil || n == 0 {
		return err
	}

	list := audience.Choose(ctx, "", " (inboxd quarantine list --source "+s.Name+")")
	return &inbox.ConflictError{Override: inbox.OverrideDiscard, Detail: fmt.Sprintf(
		"The source %s has %s in its quarantine, which could never be delivered after a deletion. "+
			"Accept or delete them first%s, or discard them with the deletion.",
		s.Name, counted(inbox.Count{N: n}, "authentic request", "authentic requests"), list)}
}

func counted(c inbox.Count, one, many string) string {
	text := english.Plural(int(c.N), one, many)
	if c.AtLeast {
		return "at least " + text
	}
	return text
}
