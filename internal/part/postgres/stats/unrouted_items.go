package stats

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// The sample of unrouted messages has one type for each. For a request with items of several types, the leader stores
// the one that inbox.Snapshot.UnroutedAs chooses. Otherwise an ignored first item would hide the others.
const (
	itemTypesStep = 100         // bodies read per query
	itemTypesTime = time.Second // a collection starts no further query after this time; the next one continues
)

// sampledTypes remembers the types of the sample's messages, so that their bodies aren't read in each collection.
type sampledTypes struct {
	mu       sync.Mutex // guards all fields
	version  int64      // of the snapshot with which the types were read
	messages map[int64]*inbox.Message
	complete bool // the latest collection has read and stored all types
}

// sampled is a row of the table unrouted.
type sampled struct {
	ID, SourceID int64
	Type         string
	ReceivedAt   time.Time
}

const (
	readSampledSources = `SELECT DISTINCT source_id FROM unrouted`

	readSampled = `
SELECT id, source_id, message_type, received_at FROM unrouted WHERE source_id = ANY (@sources) ORDER BY id DESC`

	setSampledTypes = `
UPDATE unrouted AS u SET message_type = g.message_type
FROM unnest(@ids::bigint[], @types::text[]) AS g (id, message_type)
WHERE u.id = g.id`
)

// chooseUnroutedTypes updates the types in the sample. changed says whether the sample may have changed since the
// last call.
func (db *DB) chooseUnroutedTypes(ctx context.Context, changed bool) error {
	known := &db.sampled
	known.mu.Lock()
	defer known.mu.Unlock()

	snapshot := db.core.Snapshot()
	if known.version != snapshot.Version {
		known.version = snapshot.Version
		known.messages = nil
	} else if known.complete && !changed {
		return nil
	}
	known.complete = false

	sample, err := db.sampleWithItems(ctx)
	if err != nil {
		return err
	}
	complete, err := db.readItemTypes(ctx, sample)
	if err != nil {
		return err
	}

	var ids []int64
	var types []string
	for _, row := range sample {
		m := known.messages[row.ID]
		source := snapshot.SourceByID(row.SourceID)
		if m == nil || source == nil {
			continue
		}
		if chosen := snapshot.UnroutedAs(source, m); chosen != row.Type {
			ids = append(ids, row.ID)
			types = append(types, chosen)
		}
	}
	if len(ids) > 0 {
		_, err = db.pool.Exec(ctx, setSampledTypes, pg.Planned, pgx.StrictNamedArgs{"ids": ids, "types": types})
	}
	known.complete = complete && err == nil
	return err
}

// sampleWithItems returns the rows of the sources whose messages can have items of several types, newest first.
func (db *DB) sampleWithItems(ctx context.Context) ([]sampled, error) {
	rows, _ := db.pool.Query(ctx, readSampledSources)
	sources, err := pgx.CollectRows(rows, pgx.RowTo[int64])
	sources = slices.DeleteFunc(sources, func(id int64) bool { return db.core.Items(id) == nil })
	if err != nil || len(sources) == 0 {
		return nil, err
	}

	rows, _ = db.pool.Query(ctx, readSampled, pg.Planned, pgx.StrictNamedArgs{"sources": sources})
	return pgx.CollectRows(rows, pgx.RowToStructByPos[sampled])
}

// readItemTypes makes db.sampled follow the sample. complete is false if the time has run out.
func (db *DB) readItemTypes(ctx context.Context, sample []sampled) (complete bool, _ error) {
	known := make(map[int64]*inbox.Message, len(sample))
	var unknown []sampled
	for _, row := range sample {
		if m := db.sampled.messages[row.ID]; m != nil {
			known[row.ID] = m
		} else {
			unknown = append(unknown, row)
		}
	}
	db.sampled.messages = known

	started := time.Now()
	for step := range slices.Chunk(unknown, itemTypesStep) {
		if time.Since(started) > itemTypesTime {
			return false, nil
		}

		var span pg.IDSpan
		for _, row := range step {
			span.Add(row.ID, row.ReceivedAt)
		}
		messages, err := browse.MessagesOf(ctx, db.pool, span)
		if err == nil {
			err = browse.AddItemTypes(ctx, db.pool, db.core.Items, messages...)
		}
		if err != nil {
			return false, err
		}

		for _, m := range messages {
			known[m.ID] = &inbox.Message{MessageType: m.MessageType, ItemTypes: m.ItemTypes}
		}
	}
	return true, nil
}
