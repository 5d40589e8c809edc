package postgres

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/inbox"
)

// rowCache is the cache of sources or handlers that Snapshots keeps, keyed by id.
type rowCache[T any] struct {
	rowKind[T]
	known    map[int64]*T   // as stored, with references unresolved
	listed   map[int64]*T   // as in the latest list, with references resolved
	changed  map[int64]bool // changed since that list
	volatile map[int64]bool // rows that can change without a database update
}

// rowKind contains the parts of a rowCache that differ between sources and handlers.
type rowKind[T any] struct {
	read    string // the start of the statement that reads the rows
	table   string
	scan    func(pgx.CollectableRow) (*T, error)
	key     func(*T) (id int64, name string)
	resolve func(stored *T, now time.Time) *T // resolves references and drops expired secrets
	changes func(stored *T) bool              // whether the row has a reference or an expiry
	same    func(a, b *T) bool                // compares two resolved versions of a row
}

func (db *DB) sourceRows() rowCache[inbox.Source] {
	return newRowCache(rowKind[inbox.Source]{
		read: `SELECT ` + sourceColumns + ` FROM source`, table: `source`, scan: db.scanSource,
		key: func(s *inbox.Source) (int64, string) { return s.ID, s.Name },
		resolve: func(stored *inbox.Source, now time.Time) *inbox.Source {
			s := *stored
			s.Secrets, s.SecretInfo = inForce(s.Secrets, s.SecretInfo, now)
			s.AccessKeys = accessInForce(s.AccessKeys, now)
			return db.ResolveSource(&s)
		},
		changes: func(s *inbox.Source) bool {
			return secretsChange(s.Secrets, s.SecretInfo) || slices.ContainsFunc(s.AccessKeys, func(k inbox.AccessKey) bool {
				return k.Secret.Reference() || !k.NotAfter.IsZero()
			})
		},
		same: func(a, b *inbox.Source) bool {
			return a.SecretFault == b.SecretFault && slices.Equal(a.Secrets, b.Secrets) &&
				slices.Equal(a.AccessKeys, b.AccessKeys)
		},
	})
}

func (db *DB) handlerRows() rowCache[inbox.Handler] {
	return newRowCache(rowKind[inbox.Handler]{
		read: `SELECT ` + handlerColumns, table: `handler`, scan: db.scanHandler,
		key: func(h *inbox.Handler) (int64, string) { return h.ID, h.Name },
		resolve: func(stored *inbox.Handler, now time.Time) *inbox.Handler {
			h := *stored
			h.Secrets, h.SecretInfo = inForce(h.Secrets, h.SecretInfo, now)
			return db.ResolveHandler(&h)
		},
		changes: func(h *inbox.Handler) bool {
			refers := secretsChange(h.Secrets, h.SecretInfo)
			if !h.Credentials.Empty() {
				_, _ = h.Credentials.Map(func(s inbox.Secret) (inbox.Secret, error) {
					refers = refers || s.Reference()
					return s, nil
				})
			}
			return refers
		},
		same: func(a, b *inbox.Handler) bool {
			return a.SecretFault == b.SecretFault && slices.Equal(a.Secrets, b.Secrets) && a.Credentials.Equal(b.Credentials)
		},
	})
}

func secretsChange(secrets []inbox.Secret, info []inbox.SecretInfo) bool {
	return slices.ContainsFunc(secrets, inbox.Secret.Reference) ||
		slices.ContainsFunc(info, func(i inbox.SecretInfo) bool { return !i.NotAfter.IsZero() })
}

func newRowCache[T any](kind rowKind[T]) rowCache[T] {
	return rowCache[T]{
		rowKind: kind, known: make(map[int64]*T), listed: make(map[int64]*T),
		changed: make(map[int64]bool), volatile: make(map[int64]bool),
	}
}

// allRows is lower than every version.
const allRows = -1

// queue adds the statements that read the rows changed since a version to the batch.
func (r *rowCache[T]) queue(batch *pgx.Batch, since int64) {
	if since == allRows {
		for id := range r.known {
			r.forget(id)
		}
	}
	readGone := `SELECT id FROM ` + r.table + ` WHERE version > $1 AND deleted_at IS NOT NULL AND $1 >= 0`
	batch.Queue(readGone, since).Query(func(gone pgx.Rows) error {
		var id int64
		_, err := pgx.ForEachRow(gone, []any{&id}, func() error { r.forget(id); return nil })
		return err
	})
	batch.Queue(r.read+` WHERE version > $1 AND deleted_at IS NULL`, since).Query(func(found pgx.Rows) error {
		list, err := pgx.CollectRows(found, r.scan)
		for _, stored := range list {
			id, _ := r.key(stored)
			r.forget(id)
			r.known[id] = stored
			if r.changes(stored) {
				r.volatile[id] = true
			}
		}
		return err
	})
}

func (r *rowCache[T]) forget(id int64) {
	delete(r.known, id)
	delete(r.volatile, id)
	r.changed[id] = true
}

// maxListEdits is the number of changed rows above which a list is sorted again instead of edited in place.
const maxListEdits = 64

// list returns the rows as of now, sorted by name, and whether they differ from before.
func (r *rowCache[T]) list(before []*T, now time.Time) (list []*T, differs bool) {
	var removed, added []*T
	update := func(id int64, changed bool) {
		was := r.listed[id]
		stored := r.known[id]
		if stored == nil {
			delete(r.listed, id)
			if was != nil {
				removed = append(removed, was)
			}
			return
		}
		is := r.resolve(stored, now)
		if was != nil && !changed && r.same(was, is) {
			return
		}
		r.listed[id] = is
		if was != nil {
			removed = append(removed, was)
		}
		added = append(added, is)
	}
	for id := range r.changed {
		update(id, true)
	}
	for id := range r.volatile {
		if !r.changed[id] {
			update(id, false)
		}
	}
	clear(r.changed)
	if len(removed)+len(added) == 0 {
		return before, false
	}
	if len(removed)+len(added) > maxListEdits {
		return slices.SortedFunc(maps.Values(r.listed), r.byName), true
	}
	list = slices.Clone(before)
	for _, row := range removed {
		if i, ok := slices.BinarySearchFunc(list, row, r.byName); ok {
			list = slices.Delete(list, i, i+1)
		}
	}
	for _, row := range added {
		i, _ := slices.BinarySearchFunc(list, row, r.byName)
		list = slices.Insert(list, i, row)
	}
	return list, true
}

func (r *rowCache[T]) byName(a, b *T) int {
	_, first := r.key(a)
	_, second := r.key(b)
	return strings.Compare(first, second)
}
