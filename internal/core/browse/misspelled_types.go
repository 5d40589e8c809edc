package browse

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/messagetype"
	"github.com/inboxd/inboxd/internal/lib/shell"
)

// Misspelling is a handler's type that matches no recent message, while the handler misses a nearly equal type.
type Misspelling struct {
	Handler     *inbox.Handler
	Type, Meant string
}

// Problem describes the misspelling in a sentence.
func (m Misspelling) Problem() string {
	return fmt.Sprintf("The type %q of the handler %s matches no recent message, but %q does.",
		m.Type, m.Handler.Name, m.Meant)
}

// Command adds the other spelling. It removes no type, because both may exist.
func (m Misspelling) Command() string {
	words := []string{"inboxd handlers change", m.Handler.Name}
	for _, text := range append(slices.Clone(m.Handler.MessageTypes), m.Meant) {
		words = append(words, shell.Flag("--type", strings.ReplaceAll(text, ",", `\,`)))
	}
	return strings.Join(words, " ")
}

// MisspelledTypes compares the handlers' types with the latest messages of those sources that within allows.
func MisspelledTypes(
	ctx context.Context, conn pg.Conn, within *inbox.Reach, sources []*inbox.Source, handlers ...*inbox.Handler,
) (found []Misspelling, _ error) {
	var globs []string
	subscribed := make([][]int64, len(handlers))
	read := make(map[int64]bool)
	for i, h := range handlers {
		if !within.Handler(h.ID) || slices.Contains(h.MessageTypes, "*") {
			continue
		}
		globs = append(globs, h.MessageTypes...)
		for _, s := range sources {
			if h.SubscribesTo(s.Name) && within.Source(s.ID) {
				subscribed[i] = append(subscribed[i], s.ID)
				read[s.ID] = true
			}
		}
		slices.Sort(subscribed[i])
	}
	sourcesOf, err := recentTypes(ctx, conn, slices.Sorted(maps.Keys(read)))
	if err != nil {
		return nil, fmt.Errorf("read the recent types: %w", pg.MapError(err))
	}
	received := receivedTypes{sorted: slices.Sorted(maps.Keys(sourcesOf)), sourcesOf: sourcesOf}
	received.respellings = messagetype.Respellings(globs, received.sorted)
	for i, h := range handlers {
		found = append(found, received.misspellings(h, subscribed[i])...)
	}
	return found, nil
}

// receivedTypes are the types of the latest messages. All handlers share them.
type receivedTypes struct {
	sorted      []string
	sourcesOf   map[string][]int64
	respellings map[string][]messagetype.Respelling // by a handler's type
}

// misspellings returns those of a handler. sources are the ids of its sources, sorted.
func (r *receivedTypes) misspellings(h *inbox.Handler, sources []int64) (found []Misspelling) {
	for _, glob := range h.MessageTypes {
		near := r.respellings[glob]
		if near == nil || messagetype.IsPadded(glob) || r.hasCome(glob, sources) { // white space has its own warning
			continue
		}
		for _, n := range near {
			matches := func(other string) bool { return inbox.Match(other, n.Received) }
			if r.isFrom(n.Received, sources) && !slices.ContainsFunc(h.MessageTypes, matches) {
				found = append(found, Misspelling{Handler: h, Type: glob, Meant: n.Meant})
				break
			}
		}
	}
	return found
}

// hasCome reports whether one of the sources has received a type that matches a glob. Only a plain type or a plain
// prefix with * has respellings, so the matches follow each other.
func (r *receivedTypes) hasCome(glob string, sources []int64) bool {
	prefix := strings.TrimSuffix(glob, "*")
	at, _ := slices.BinarySearch(r.sorted, prefix)
	for ; at < len(r.sorted) && strings.HasPrefix(r.sorted[at], prefix); at++ {
		if inbox.Match(glob, r.sorted[at]) && r.isFrom(r.sorted[at], sources) {
			return true
		}
	}
	return false
}

func (r *receivedTypes) isFrom(messageType string, sources []int64) bool {
	return slices.ContainsFunc(r.sourcesOf[messageType], func(id int64) bool {
		_, subscribed := slices.BinarySearch(sources, id)
		return subscribed
	})
}

// No index has the type, so the numbers of messages that are read have limits: for all sources together, and for each.
const typeSampleInAll, minTypeSample, maxTypeSample = 10_000, 10, 2000

// readRecentTypes hides its limit from the planner, which would otherwise sort a whole partition without statistics.
const readRecentTypes = `
SELECT s.id, ARRAY(SELECT DISTINCT message_type
                   FROM (SELECT message_type FROM inbox_message
                         WHERE source_id = ANY (ARRAY [s.id]) -- with =, the plan may walk the primary key
                         ORDER BY source_id DESC, id DESC LIMIT (SELECT @each::integer)) AS m)
FROM unnest(@sources::bigint[]) AS s (id)`

// recentTypes returns the types of the sources' latest messages, each with the sources that have received it.
func recentTypes(ctx context.Context, conn pg.Conn, sources []int64) (map[string][]int64, error) {
	if len(sources) == 0 {
		return nil, nil
	}
	var (
		source int64
		types  []string
	)
	sourcesOf := make(map[string][]int64)
	each := min(max(typeSampleInAll/len(sources), minTypeSample), maxTypeSample)
	rows, _ := conn.Query(ctx, readRecentTypes, pg.Planned, pgx.StrictNamedArgs{"sources": sources, "each": each})
	_, err := pgx.ForEachRow(rows, []any{&source, &types}, func() error {
		for _, messageType := range types {
			sourcesOf[messageType] = append(sourcesOf[messageType], source)
		}
		return nil
	})
	return sourcesOf, err
}
