package pg

import (
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/inboxd/inboxd/internal/inbox"
)

// WithReach adds the arguments of a statement that is limited by a Reach. NULL allows everything.
func WithReach(r *inbox.Reach, args pgx.StrictNamedArgs) pgx.StrictNamedArgs {
	args["sources"] = []int64(nil)
	args["handlers"] = []int64(nil)
	if r != nil {
		args["sources"] = r.Sources
		args["handlers"] = r.Handlers
	}
	return args
}

// Column returns one field of each row.
func Column[R, T any](rows []R, field func(*R) T) []T {
	values := make([]T, len(rows))
	for i := range rows {
		values[i] = field(&rows[i])
	}
	return values
}

// ClaimArgs returns claims as the arrays @ids, @handlers and @tokens.
func ClaimArgs(refs []inbox.ClaimRef) pgx.StrictNamedArgs {
	token := func(r *inbox.ClaimRef) pgtype.UUID { return pgtype.UUID{Bytes: r.Token, Valid: true} }
	return pgx.StrictNamedArgs{
		"ids":      Column(refs, func(r *inbox.ClaimRef) int64 { return r.Message }),
		"handlers": Column(refs, func(r *inbox.ClaimRef) int64 { return r.Handler }),
		"tokens":   Column(refs, token),
	}
}
