package postgres

import (
	"github.com/inboxd/inboxd/internal/browse"
	"github.com/inboxd/inboxd/internal/erasure"
	"github.com/inboxd/inboxd/internal/gapcheck"
	"github.com/inboxd/inboxd/internal/quarantine"
	"github.com/inboxd/inboxd/internal/relaystate"
	"github.com/inboxd/inboxd/internal/signin"
	"github.com/inboxd/inboxd/internal/tail"
)

// The aliases keep the embedded fields unexported.
type (
	gapDB        = gapcheck.DB
	erasureDB    = erasure.DB
	quarantineDB = quarantine.DB
	tailDB       = tail.DB
	browseDB     = browse.DB
	relayDB      = relaystate.DB
	signinDB     = signin.DB
)

// features gives DB the methods of the features that keep their SQL in their own packages.
type features struct {
	*gapDB
	*erasureDB
	*quarantineDB
	*tailDB
	*browseDB
	*relayDB
	*signinDB
}

// usePool makes db and its features run their statements on pool.
func (db *DB) usePool(pool configuredPool) {
	db.pool = pool
	db.gapDB = gapcheck.NewDB(pool)
	db.signinDB = signin.NewDB(pool)
	db.relayDB = relaystate.NewDB(pool)
	db.browseDB = browse.NewDB(pool)
	db.tailDB = tail.NewDB(pool)
	db.quarantineDB = quarantine.NewDB(pool, db.secrets.Keys, core{db})
	db.erasureDB = erasure.NewDB(pool, db.secrets.Keys, db.expressions, core{db})
}
