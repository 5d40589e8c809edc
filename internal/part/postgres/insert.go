package postgres

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/delivery"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// batchKind says whether a batch needs a transaction, fits insertSingle, and has values of lookup keys.
type batchKind struct{ keyed, single, lookup bool }

// insertStatements has a statement for each kind of batch, so that none opens a table that it doesn't need.
var insertStatements = map[batchKind]*insertStatement{
	{}:                          newInsertStatement("inboxd_insert", takeKeys+insertMessages),
	{lookup: true}:              newInsertStatement("inboxd_insert_lookup", takeKeys+storeLookupValues+insertMessages),
	{keyed: true}:               newInsertStatement("inboxd_insert_keyed", takeKeys+insertKeyed),
	{keyed: true, lookup: true}: newInsertStatement("inboxd_insert_keyed_lookup", takeKeys+storeLookupValues+insertKeyed),
	{keyed: true, single: true}: newInsertStatement("inboxd_insert_single", takeSingleKey+insertSingle),
	{keyed: true, single: true, lookup: true}: newInsertStatement("inboxd_insert_single_lookup",
		takeSingleKey+storeSingleValues+insertSingle),
}

// The fragments of insertStatements.
//
// Nothing is written unless the snapshot version is the one that the routes were computed from. The first result
// column reports this, and a key that was not inserted means "duplicate" only if that column is true. Keys are
// inserted in sorted order, so two batches with common keys can't deadlock. A message's id is drawn before its key is
// inserted, so a duplicate uses up an id. No id is drawn before guard_sequences has run.
//
// The arrays are wrapped in sub-selects, which hide their lengths. PostgreSQL then caches one plan instead of planning
// for each length, which took longer than storing a row. Columns that only inbox_message needs, such as the body, are
// read from their arrays at that INSERT instead of being passed through the earlier steps. insertParameters declares
// the parameters.
const (
	takeKeys = `
WITH version AS MATERIALIZED (
    SELECT version = @version AND guard_sequences() AS ok FROM snapshot_version
), incoming AS MATERIALIZED (
    SELECT coalesce((@number)[no], nextval('inbox_message_id')) AS id, least(arrived_at, now()) AS received_at, i.*
    FROM unnest((SELECT @source_id), (SELECT @message_id), (SELECT @hashes),
                (SELECT @routed), (SELECT @query_hash), (SELECT @arrived_at))
         WITH ORDINALITY AS i (source_id, message_id, hashes, routed, query_hash, arrived_at, no)
    WHERE (SELECT ok FROM version)
), key AS (
    INSERT INTO inbox_key (source_id, message_id, id, received_at, body_hash, type_hash, query_hash)
    SELECT source_id, message_id, id, received_at, substring(hashes FOR 16), nullif(substring(hashes FROM 17), ''),
           query_hash
    FROM incoming
    ORDER BY source_id, message_id, no
    ON CONFLICT DO NOTHING
    RETURNING id
)`

	storeLookupValues = `, looked_up AS (
    INSERT INTO lookup_value (id, received_at, source_id, value, lookup_key)
    SELECT i.id, i.received_at, i.source_id, v.value, v.lookup_key
    FROM unnest((SELECT @lookup_no), (SELECT @lookup_value), (SELECT @lookup_key)) AS v (no, value, lookup_key)
    JOIN incoming AS i USING (no) JOIN key USING (id)
)`

	messageFields = `id, received_at, source_id, message_id, message_type, event_time, biz_key,
                               ordering_key, content_type, headers, body`
	messageValues = `id, received_at, source_id, message_id, (@message_type)[no], (@event_time)[no],
           (@biz_key)[no], (@ordering_key)[no], (@content_type)[no],
           (@headers)[no], (@body)[no]`

	makeUnrouted = `
    INSERT INTO outcome (id, source_id, received_at, finished_at, result)
    SELECT id, source_id, received_at, now(), 'UNROUTED' FROM key JOIN incoming USING (id) WHERE NOT routed`
)

// insertMessages stores a batch that has no business keys and no lanes, in a single statement. After takeKeys,
// it inserts the messages, and for each message either its deliveries or an UNROUTED outcome.
const insertMessages = `, message AS (
    INSERT INTO inbox_message (` + messageFields + `)
    SELECT ` + messageValues + `
    FROM key JOIN incoming USING (id)
), routed AS (` + delivery.Create + `
), unrouted AS (` + makeUnrouted + `
)
SELECT version.ok, coalesce(i.no, 0), coalesce(i.id, 0), key.id IS NULL, i.received_at, r.handler_id, r.claim_seq
FROM version LEFT JOIN incoming AS i ON true LEFT JOIN key USING (id) ` + joinClaims

// joinClaims returns one result row for each claimed delivery of a message.
const joinClaims = `LEFT JOIN (SELECT * FROM routed WHERE claim_seq > 0) AS r USING (id)`

// insertedRow is a result row of one of insertStatements.
type insertedRow struct {
	versionOK         bool
	no                int64 // the message's position in the batch, from 1; 0 if nothing was written
	id                int64
	duplicate         bool
	receivedAt        time.Time
	handler, claimSeq int64 // 0 unless the insert has claimed a delivery

	keyed                    bool // the batch is keyed, which adds the columns below
	bizKeyTaken, waitsInLane bool
}

// decodeInserted reads the binary columns in the order of the SELECT. NULL becomes the zero value.
func decodeInserted(columns [][]byte) (row insertedRow) {
	next := func() (column []byte) {
		column, columns = columns[0], columns[1:]
		return column
	}
	flag := func(column []byte) bool { return column != nil && column[0] != 0 }
	number := func(column []byte) int64 {
		if column == nil {
			return 0
		}
		return int64(binary.BigEndian.Uint64(column))
	}
	row.versionOK = flag(next())
	row.no = number(next())
	row.id = number(next())
	row.duplicate = flag(next())
	row.receivedAt = epoch.Add(time.Duration(number(next())) * time.Microsecond)
	row.handler = number(next())
	row.claimSeq = number(next())
	row.keyed = len(columns) > 0
	if row.keyed {
		row.bizKeyTaken = flag(next())
		row.waitsInLane = flag(next())
	}
	return row
}

// Insert commits a batch and reports for each message whether it was stored or is a duplicate. version is the version
// of the snapshot that the routes were computed from. For routes with a Hold, Insert sets ClaimSeq and the message's
// ReceivedAt. A message whose headers say that it was spooled is stored with the ReceivedAt that it has.
//
// The batch is atomic. Insert writes nothing and returns ErrStaleSnapshot if sources or handlers have changed, or
// ErrRefused if the database rejects a row's content. After ErrUnavailable the batch may or may not be committed.
// Sending it again is safe, because committed messages are then duplicates.
func (db *DB) Insert(ctx context.Context, version int64, batch []inbox.Message) ([]inbox.Stored, error) {
	if err := db.separateOrdered(ctx, db.pool, batch); err != nil {
		return nil, fmt.Errorf("compare the types of %d messages: %w", len(batch), pg.MapError(err))
	}
	if err := takeFormerIDs(ctx, db.pool, batch); err != nil {
		return nil, fmt.Errorf("look up the former ids of %d messages: %w", len(batch), pg.MapError(err))
	}
	if err := db.scopeBizKeys(ctx, db.pool, batch); err != nil {
		return nil, fmt.Errorf("look up the business keys of %d messages: %w", len(batch), pg.MapError(err))
	}
	params := db.insertParams(version, batch, nil)
	defer params.free()
	var stored []inbox.Stored
	isDoubtful := false
	err := db.persist(ctx, func(conn *pgx.Conn) (err error) {
		defer func() { isDoubtful = pg.Diagnose(err) == pg.FaultDoubtful }()
		forgetClaims(batch)
		switch times := spooledTimes(batch); {
		case times != nil:
			stored, err = db.insertSpooled(ctx, db.on(conn), params, batch, times)
		case slices.ContainsFunc(batch, isFetched):
			stored, err = db.insertFetched(ctx, db.on(conn), params, batch)
		case len(params.objects) > 0 || len(params.versionCopies) > 0 || slices.ContainsFunc(batch, hasStopped):
			err = pgx.BeginFunc(ctx, db.on(conn), func(tx pgx.Tx) (err error) {
				stored, err = db.insertInLanes(ctx, tx, params, batch)
				return err
			})
		default:
			stored, err = db.insertAndCommit(ctx, conn, params, batch)
		}
		if err == nil && !slices.ContainsFunc(stored, func(s inbox.Stored) bool { return !s.Duplicate }) {
			_, err = db.on(conn).Exec(ctx, pg.AwaitStandbys)
		}
		if err == nil {
			db.compareDuplicates(ctx, db.on(conn), batch, stored)
		}
		return err
	})
	if isDoubtful {
		err = db.blame(ctx, version, batch, err)
	}
	if errors.Is(err, inbox.ErrUnavailable) {
		db.deliveries.ReleaseLater(batch)
	}
	if err != nil {
		return nil, fmt.Errorf("store %d messages: %w", len(batch), err)
	}
	return stored, nil
}

// forgetClaims removes the claims of an earlier try, which was rolled back. The next try may not get the same ones.
func forgetClaims(batch []inbox.Message) {
	for i := range batch {
		for j := range batch[i].Routes {
			batch[i].Routes[j].ClaimSeq = 0
		}
	}
}
