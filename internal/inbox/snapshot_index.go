package inbox

import "slices"

// directory indexes a snapshot: sources and handlers by id, and handlers by subscription. Successive snapshots share
// the indexes. Rows that changed after an index was built are kept in a short list that takes precedence over it.
type directory struct {
	sources       idIndex[Source]
	handlers      idIndex[Handler]
	topics        *topics
	hasExpression bool // at least one handler has an expression
}

// maxChanges is the number of changes after which an index with the given number of rows is rebuilt.
func maxChanges(rows int) int { return max(32, rows/64) }

func newDirectory(s, before *Snapshot) *directory {
	if before == nil || before.directory == nil {
		before = &Snapshot{directory: &directory{}}
	}
	known := before.directory
	d := &directory{}
	var rebuilt bool
	sourceKey := func(s *Source) (int64, string) { return s.ID, s.Name }
	handlerKey := func(h *Handler) (int64, string) { return h.ID, h.Name }
	d.sources, _ = known.sources.follow(before.Sources, s.Sources, sourceKey)
	d.handlers, rebuilt = known.handlers.follow(before.Handlers, s.Handlers, handlerKey)
	d.topics = known.topics
	if rebuilt {
		d.topics = newTopics(s.Handlers)
	}
	d.hasExpression = d.topics.hasExpression || slices.ContainsFunc(d.handlers.changed, func(c change[Handler]) bool {
		return c.row != nil && c.row.Expression != ""
	})
	return d
}

func (d *directory) subscribers(source, messageType string, do func(*Handler)) {
	d.topics.subscribers(source, messageType, func(h *Handler) {
		if !d.handlers.hasChanged(h.ID) {
			do(h)
		}
	})
	for _, c := range d.handlers.changed {
		if c.row != nil && c.row.Subscribes(source, messageType) {
			do(c.row)
		}
	}
}

// idIndex finds rows by id.
type idIndex[T any] struct {
	table   map[int64]*T
	changed []change[T] // changes since table was built
}

// change is the current version of a row. row is nil if the row was deleted.
type change[T any] struct {
	id  int64
	row *T
}

func (n *idIndex[T]) get(id int64) *T {
	for _, c := range n.changed {
		if c.id == id {
			return c.row
		}
	}
	return n.table[id]
}

func (n *idIndex[T]) hasChanged(id int64) bool {
	return slices.ContainsFunc(n.changed, func(c change[T]) bool { return c.id == id })
}

// follow returns the index for the rows in now, and whether it had to be rebuilt. Both lists must be sorted by name.
// An unchanged row must be the same pointer in both.
func (n *idIndex[T]) follow(
	before, now []*T, key func(*T) (id int64, name string),
) (next idIndex[T], rebuilt bool) {
	next = idIndex[T]{table: n.table, changed: slices.Clone(n.changed)}
	most := maxChanges(len(now))
	for i, j := 0, 0; (i < len(before) || j < len(now)) && len(next.changed) <= most && n.table != nil; {
		if i < len(before) && j < len(now) && before[i] == now[j] {
			i, j = i+1, j+1
			continue
		}
		removed := i < len(before)
		added := j < len(now)
		if removed && added {
			_, was := key(before[i])
			_, is := key(now[j])
			removed, added = was <= is, is <= was
		}
		if removed {
			id, _ := key(before[i])
			next.note(id, nil)
			i++
		}
		if added {
			id, _ := key(now[j])
			next.note(id, now[j])
			j++
		}
	}
	if n.table != nil && len(next.changed) <= most {
		return next, false
	}
	next = idIndex[T]{table: make(map[int64]*T, len(now))}
	for _, row := range now {
		id, _ := key(row)
		next.table[id] = row
	}
	return next, true
}

func (n *idIndex[T]) note(id int64, row *T) {
	i := slices.IndexFunc(n.changed, func(c change[T]) bool { return c.id == id })
	if i < 0 {
		i = len(n.changed)
		n.changed = append(n.changed, change[T]{id: id})
	}
	n.changed[i].row = row
}
