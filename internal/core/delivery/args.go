package delivery

import (
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"
	"github.com/jackc/pgx/v5/pgtype/zeronull"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

func idArgs(deliveries []inbox.DeliveryID) pgx.StrictNamedArgs {
	return pgx.StrictNamedArgs{
		"ids":      pg.Column(deliveries, func(d *inbox.DeliveryID) int64 { return d.Message }),
		"handlers": pg.Column(deliveries, func(d *inbox.DeliveryID) int64 { return d.Handler }),
	}
}

// Ref names a delivery, which needn't exist yet, and the partition of its message.
type Ref struct {
	Message, Handler int64
	ReceivedAt       time.Time
}

// ID returns the delivery's id.
func (d Ref) ID() inbox.DeliveryID {
	return inbox.DeliveryID{Message: d.Message, Handler: d.Handler}
}

func uuidOf(token inbox.Token) pgtype.UUID { return pgtype.UUID{Bytes: token, Valid: true} }

func claimArgs(results []inbox.Result) pgx.StrictNamedArgs {
	return pgx.StrictNamedArgs{
		"ids":      pg.Column(results, func(r *inbox.Result) int64 { return r.Message }),
		"handlers": pg.Column(results, func(r *inbox.Result) int64 { return r.Handler }),
		"tokens":   pg.Column(results, func(r *inbox.Result) pgtype.UUID { return uuidOf(r.Token) }),
	}
}

// nullTime is a time whose zero value stands for NULL.
type nullTime = zeronull.Timestamptz

func timeColumn[T any](list []T, of func(*T) time.Time) []nullTime {
	return pg.Column(list, func(item *T) nullTime { return nullTime(of(item)) })
}

// filter returns the results for which keep is true.
func filter(results []inbox.Result, keep func(inbox.Result) bool) (kept []inbox.Result) {
	for _, r := range results {
		if keep(r) {
			kept = append(kept, r)
		}
	}
	return kept
}
