package postgres

import (
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/inboxd/inboxd/inbox"
)

// withReach adds the arguments of a statement that is limited by a Reach. NULL allows everything.
func withReach(r *inbox.Reach, args pgx.StrictNamedArgs) pgx.StrictNamedArgs {
	args["sources"], args["handlers"] = []int64(nil), []int64(nil)
	if r != nil {
		args["sources"], args["handlers"] = r.Sources, r.Handlers
	}
	return args
}

// orZero returns *p, or the zero value if p is nil.
func orZero[T any](p *T) T {
	if p == nil {
		var zero T
		return zero
	}
	return *p
}

// orInfinity converts t to a timestamp. A zero t becomes the given infinity, which leaves that end of a range open.
func orInfinity(t time.Time, open pgtype.InfinityModifier) pgtype.Timestamptz {
	if t.IsZero() {
		return pgtype.Timestamptz{InfinityModifier: open, Valid: true}
	}
	return pgtype.Timestamptz{Time: t, Valid: true}
}
