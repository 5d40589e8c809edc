package postgres

import "github.com/inboxd/inboxd/internal/gapcheck"

// The aliases keep the embedded fields unexported.
type (
	gapDB = gapcheck.DB
)

// features gives DB the methods of the features that keep their SQL in their own packages.
type features struct {
	*gapDB
}

// usePool makes db and its features run their statements on pool.
func (db *DB) usePool(pool configuredPool) {
	db.pool = pool
	db.gapDB = gapcheck.NewDB(pool)
}
