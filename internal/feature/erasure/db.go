// Package erasure removes the content of messages before their retention ends: of one message at once, or of all
// matches of a search as a job that the leader runs.
package erasure

import (
	"sync/atomic"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/lib/seal"
)

// OpenHead decrypts the head of a source's quarantined request.
type OpenHead func(source int64, sealed string) (string, error)

// DB runs the SQL of erasures.
type DB struct {
	pool     pg.Pool
	keys     *seal.Keyring
	reader   browse.Reader
	openHead OpenHead

	parsed atomic.Pointer[parsedSelection] // nil unless a bound erasure runs
}

// NewDB returns a DB that runs its statements on pool.
func NewDB(pool pg.Pool, keys *seal.Keyring, reader browse.Reader, openHead OpenHead) *DB {
	return &DB{pool: pool, keys: keys, reader: reader, openHead: openHead}
}
