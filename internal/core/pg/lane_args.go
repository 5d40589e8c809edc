package pg

import (
	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/inbox"
)

// LaneArgs returns lanes as the arrays @handlers, @sources and @keys.
func LaneArgs(lanes []inbox.Lane) pgx.StrictNamedArgs {
	return pgx.StrictNamedArgs{
		"handlers": Column(lanes, func(l *inbox.Lane) int64 { return l.HandlerID }),
		"sources":  Column(lanes, func(l *inbox.Lane) int64 { return l.SourceID }),
		"keys":     Column(lanes, func(l *inbox.Lane) string { return l.OrderingKey }),
	}
}
