package pg

import (
	"time"

	"github.com/jackc/pgx/v5/pgtype"
	"github.com/jackc/pgx/v5/pgtype/zeronull"
)

// OrNull converts the id 0 to NULL.
func OrNull(id int64) *int64 {
	if id == 0 {
		return nil
	}
	return &id
}

// OrNullTime converts the zero time to NULL, and any other time to UTC.
func OrNullTime(t time.Time) *time.Time {
	if t.IsZero() {
		return nil
	}
	t = t.UTC()
	return &t
}

// Nullable lets a NULL in the database stand for the zero time.
func Nullable(t *time.Time) *zeronull.Timestamptz { return (*zeronull.Timestamptz)(t) }

// OrZero returns *p, or the zero value if p is nil.
func OrZero[T any](p *T) T {
	if p == nil {
		var zero T
		return zero
	}
	return *p
}

// OrEmpty keeps nil from becoming NULL.
func OrEmpty[E any](s []E) []E {
	if s == nil {
		return []E{}
	}
	return s
}

// OrInfinity converts t to a timestamp. A zero t becomes the given infinity, which leaves that end of a range open.
func OrInfinity(t time.Time, open pgtype.InfinityModifier) pgtype.Timestamptz {
	if t.IsZero() {
		return pgtype.Timestamptz{InfinityModifier: open, Valid: true}
	}
	return pgtype.Timestamptz{Time: t, Valid: true}
}
