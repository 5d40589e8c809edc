package delivery

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/core/sourcekeys"
	"github.com/inboxd/inboxd/internal/inbox"
)

// Statuses has the new statuses of the deliveries that a transaction has changed.
type Statuses = map[inbox.DeliveryID]inbox.Status

// Store makes the transitions that depend on handlers' settings, or on what this instance remembers. The others are
// plain functions. A Store is safe for concurrent use.
type Store struct {
	Pool     pg.Pool
	Snapshot func() *inbox.Snapshot
	Keys     *sourcekeys.Reader

	// WantsNotices reports whether a handler subscribes to the notices about parked deliveries.
	WantsNotices func() bool
	// NotifyParked stores those notices, for the deliveries that are MANUAL_REQUIRED.
	NotifyParked func(context.Context, pgx.Tx, Statuses) error

	expiry       expiryScan
	failedClaims failedClaims
	tenantTurns  tenantTurns
}
