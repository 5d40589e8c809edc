package quarantine

import (
	"context"
	"crypto/sha256"
	"database/sql/driver"
	"fmt"
	"math"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// quarantinedHead, followed by the source's id, is the associated data for encrypting a quarantined request's head.
const quarantinedHead = "quarantined request/"

// These are the conditions of two partial indexes. Different bodies have no limit, so a statement about the other
// requests must not read them.
const (
	isDifferent = `refused_for = '` + inbox.DifferentBody + `'`
	isRefused   = `refused_for <> '` + inbox.DifferentBody + `'`
)

// maxNumbers limits the message ids reserved for one request, because anyone can send a long list of events.
const maxNumbers = 1000

// insertQuarantine reserves ids for the messages that a request may become, because lists assume that ids follow the
// time of receipt. different_from is passed as text, because PostgreSQL's nested arrays must be rectangular.
const insertQuarantine = `
INSERT INTO quarantine (id, numbers, source_id, received_at, refused_for, client, method, query, headers, sealed, body,
                        different_from, difference, held)
SELECT n.numbers[1], n.numbers, i.source_id, now() - i.waited - make_interval(secs => @unsent::float8), i.refused_for,
       i.client, i.method, i.query, i.headers, i.sealed, i.body, i.different_from::bigint[], i.difference, i.held
FROM unnest(@source_ids::bigint[], @waited::interval[], @items::integer[], @refused_for::text[], @clients::text[],
            @methods::text[], @queries::text[], @headers::bytea[], @sealed::text[], @bodies::bytea[],
            @different_from::text[], @differences::bytea[], @held::boolean[])
     WITH ORDINALITY AS i (source_id, waited, items, refused_for, client, method, query, headers, sealed, body,
                           different_from, difference, held, no)
CROSS JOIN LATERAL (SELECT array_agg(nextval('inbox_message_id')) AS numbers FROM generate_series(1, i.items)) AS n
WHERE (SELECT guard_sequences())
ORDER BY i.no
ON CONFLICT (source_id, difference) WHERE difference IS NOT NULL DO NOTHING
RETURNING source_id, difference`

// Quarantine stores refused requests. Without an encryption key their heads are not stored, so the requests can be
// viewed but not verified again.
func (db *DB) Quarantine(ctx context.Context, batch []inbox.Quarantined) error {
	if _, err := db.quarantine(ctx, db.pool, batch, secondsSince(time.Now())); err != nil {
		return fmt.Errorf("quarantine %d requests: %w", len(batch), pg.MapError(err))
	}
	return nil
}

// secondsSince is an argument that pgx evaluates when it sends the statement. So it includes the wait for a
// connection, after which now() is later by as much.
type secondsSince time.Time

func (s secondsSince) Value() (driver.Value, error) { return time.Since(time.Time(s)).Seconds(), nil }

// dedupKey is the unique key of the requests that are stored only once.
type dedupKey struct {
	source int64
	hash   string
}

// quarantine returns the keys of the requests that it stored. A repeated request with a different body is stored only
// once. unsent is the number of seconds from the store's call to the database's now().
func (db *DB) quarantine(
	ctx context.Context, conn pg.Conn, batch []inbox.Quarantined, unsent any,
) (map[dedupKey]bool, error) {
	sealed := make([]*string, len(batch))
	for i := range batch {
		if db.keys.Empty() {
			break
		}
		text, err := db.keys.Seal(string(batch[i].Head), quarantinedHead+strconv.FormatInt(batch[i].SourceID, 10))
		if err != nil {
			return nil, err
		}
		sealed[i] = &text
	}
	rows, _ := conn.Query(ctx, insertQuarantine, pg.Planned, pgx.StrictNamedArgs{
		"source_ids":  pg.Column(batch, func(q *inbox.Quarantined) int64 { return q.SourceID }),
		"waited":      pg.Column(batch, func(q *inbox.Quarantined) time.Duration { return q.Waited }),
		"items":       pg.Column(batch, func(q *inbox.Quarantined) int32 { return int32(min(max(q.Items, 1), maxNumbers)) }),
		"refused_for": pg.Column(batch, func(q *inbox.Quarantined) string { return inbox.ValidText(q.RefusedFor) }),
		"clients":     pg.Column(batch, func(q *inbox.Quarantined) string { return inbox.ValidText(q.Client) }),
		"methods":     pg.Column(batch, func(q *inbox.Quarantined) string { return inbox.ValidText(q.Method) }),
		"queries":     pg.Column(batch, func(q *inbox.Quarantined) string { return inbox.ValidText(q.Query) }),
		"headers":     pg.Column(batch, func(q *inbox.Quarantined) []byte { return pg.OrEmpty(q.Headers) }),
		"bodies":      pg.Column(batch, func(q *inbox.Quarantined) []byte { return pg.OrEmpty(q.Body) }),
		"sealed":      sealed,
		"unsent":      unsent,

		"different_from": pg.Column(batch, func(q *inbox.Quarantined) *string { return differentFrom(q.Differences) }),
		"differences":    pg.Column(batch, func(q *inbox.Quarantined) []byte { return dedupHash(q) }),
		"held":           pg.Column(batch, func(q *inbox.Quarantined) bool { return q.Held }),
	})

	var (
		source int64
		hash   []byte
		stored = make(map[dedupKey]bool)
	)
	_, err := pgx.ForEachRow(rows, []any{&source, &hash}, func() error {
		stored[dedupKey{source, string(hash)}] = true
		return nil
	})
	return stored, err
}

// differentFrom formats the ids of the stored messages as a PostgreSQL array literal. It returns nil if there are
// none.
func differentFrom(differences []inbox.Difference) *string {
	if len(differences) == 0 {
		return nil
	}
	text := []byte("{")
	for i, d := range differences {
		if i > 0 {
			text = append(text, ',')
		}
		text = strconv.AppendInt(text, d.From, 10)
	}
	return new(string(append(text, '}')))
}

// dedupHash returns the hash that identifies a repetition of the request. It returns nil if each repetition is stored.
func dedupHash(q *inbox.Quarantined) []byte {
	if q.Position != "" {
		hash := sha256.Sum256([]byte("position/" + q.Position))
		return hash[:]
	}
	return hashDifferences(q.Differences)
}

// hashDifferences returns a hash that is the same for each repetition of a request, or nil if there are no
// differences.
func hashDifferences(differences []inbox.Difference) []byte {
	if len(differences) == 0 {
		return nil
	}
	hash := sha256.New()
	for _, d := range differences {
		hash.Write([]byte(d.OwnID + "\x00" + d.TypeHash))
	}
	return hash.Sum(nil)
}

const (
	listSealedHeads = `
SELECT id, source_id, sealed FROM quarantine WHERE sealed IS NOT NULL AND id > @after ORDER BY id LIMIT @page`
	writeSealedHeads = `
UPDATE quarantine AS q SET sealed = n.sealed
FROM unnest(@ids::bigint[], @sealed::text[]) AS n (id, sealed)
WHERE q.id = n.id`
)

// Rekey re-encrypts the heads with the first key. A head that can't be decrypted is left unchanged.
func Rekey(ctx context.Context, db *DB) error {
	var after int64
	for {
		var (
			id, source int64
			text       string
			ids        []int64
			sealed     []string
		)
		rows, _ := db.pool.Query(ctx, listSealedHeads, pg.Planned, pgx.StrictNamedArgs{
			"after": after, "page": trimPage,
		})
		tag, err := pgx.ForEachRow(rows, []any{&id, &source, &text}, func() error {
			after = id
			if db.keys.Current(text) {
				return nil
			}
			binding := quarantinedHead + strconv.FormatInt(source, 10)
			head, err := db.keys.Open(text, binding)
			if err != nil {
				return nil
			}
			if head, err = db.keys.Seal(head, binding); err == nil {
				ids = append(ids, id)
				sealed = append(sealed, head)
			}
			return err
		})
		if err == nil && len(ids) > 0 {
			_, err = db.pool.Exec(ctx, writeSealedHeads, pg.Planned, pgx.StrictNamedArgs{"ids": ids, "sealed": sealed})
		}
		if err != nil || tag.RowsAffected() < trimPage {
			return err
		}
	}
}

const quarantineColumns = `
SELECT id, source_id, coalesce((SELECT name FROM source AS s WHERE s.id = q.source_id), ''), received_at,
       refused_for, client, method, query, octet_length(body), coalesce(different_from, '{}'), held,
       EXISTS (SELECT FROM source AS s WHERE s.id = q.source_id AND isfinite(deleted_at))`

const (
	listQuarantine     = listedColumns + quarantineFilter + `AND id < @after ORDER BY id DESC LIMIT @limit`
	listQuarantineFrom = listedColumns + quarantineFilter + `AND id > @after ORDER BY id LIMIT @limit`

	// A list includes only the first header line, if it is a remark that explains why the request was refused.
	listedColumns = quarantineColumns + `,
       CASE WHEN substring(headers FOR 8) = ':remark:' THEN substring(headers FOR position('\x0a' IN headers)) END`

	quarantineFilter = `
FROM quarantine AS q
WHERE (@ids::bigint[] IS NULL OR id = ANY (@ids)) AND (@source::bigint = 0 OR source_id = @source)
  AND (@refused_for::text = '' OR refused_for = @refused_for
       OR (@or_repeated::boolean AND refused_for = '` + inbox.Repeated + `'))
  AND received_at >= @from AND received_at < @to
  AND (held OR NOT @held::boolean) AND (` + isRefused + ` OR NOT @refused::boolean)
  AND (@different_from::bigint = 0 OR different_from @> ARRAY [@different_from::bigint])
  AND (@sources::bigint[] IS NULL OR source_id = ANY (@sources))
`
)

// ListQuarantine returns quarantined requests without their headers and bodies, newest first. It continues below the
// id after, or starts at the newest if after is 0.
func (db *DB) ListQuarantine(
	ctx context.Context, f inbox.QuarantineFilter, after int64, limit int,
) ([]inbox.Quarantined, error) {
	if after == 0 {
		after = math.MaxInt64
	}
	return db.listQuarantine(ctx, listQuarantine, f, 0, after, limit)
}

// ListQuarantineFrom is like ListQuarantine, but lists the oldest first, above the id after.
func (db *DB) ListQuarantineFrom(
	ctx context.Context, f inbox.QuarantineFilter, after int64, limit int,
) ([]inbox.Quarantined, error) {
	return db.listQuarantine(ctx, listQuarantineFrom, f, 0, after, limit)
}

// DifferentFrom lists the newest requests that have the id of a stored message and a different body.
func DifferentFrom(ctx context.Context, db *DB, m *inbox.Message, limit int) ([]inbox.Quarantined, error) {
	return db.listQuarantine(ctx, listQuarantine, inbox.QuarantineFilter{SourceID: m.SourceID}, m.ID, math.MaxInt64, limit)
}

// listQuarantine runs a list statement. If differentFrom is not 0, it lists only the requests that have that message's
// id and a different body.
func (db *DB) listQuarantine(
	ctx context.Context, sql string, f inbox.QuarantineFilter, differentFrom, after int64, limit int,
) ([]inbox.Quarantined, error) {
	args := pg.WithReach(f.Within, pgx.StrictNamedArgs{
		"after": after, "ids": f.IDs, "source": f.SourceID, "refused_for": f.RefusedFor, "limit": limit,
		"held": f.Held, "refused": f.Refused, "or_repeated": f.OrRepeated, "different_from": differentFrom,
		"from": pg.OrInfinity(f.From, pgtype.NegativeInfinity), "to": pg.OrInfinity(f.To, pgtype.Infinity),
	})
	delete(args, "handlers")
	rows, _ := db.pool.Query(ctx, sql, pg.Planned, args)
	list, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (q inbox.Quarantined, err error) {
		var from []int64
		err = row.Scan(&q.ID, &q.SourceID, &q.Source, &q.ReceivedAt, &q.RefusedFor, &q.Client, &q.Method, &q.Query,
			&q.BodySize, &from, &q.Held, &q.SourceDeleted, (*[]byte)(&q.Headers))
		q.Differences = differencesFrom(from)
		return q, err
	})
	if err != nil {
		return nil, fmt.Errorf("list the quarantine: %w", pg.MapError(err))
	}
	return list, nil
}

func differencesFrom(messages []int64) []inbox.Difference {
	return pg.Column(messages, func(id *int64) inbox.Difference { return inbox.Difference{From: *id} })
}

// OpenHead decrypts the head of a source's request.
func OpenHead(db *DB, source int64, sealed string) (string, error) {
	return db.keys.Open(sealed, quarantinedHead+strconv.FormatInt(source, 10))
}

const readQuarantined = quarantineColumns + `, headers, body, coalesce(sealed, '')
FROM quarantine AS q WHERE id = ANY (@ids)`

// Quarantined returns one request with all its stored data, or ErrNotFound.
func (db *DB) Quarantined(ctx context.Context, id int64) (*inbox.Quarantined, error) {
	found, err := db.QuarantinedByID(ctx, []int64{id})
	if err == nil && found[id] == nil {
		err = fmt.Errorf("read quarantined request %d: %w", id, inbox.ErrNotFound)
	}
	return found[id], err
}

// QuarantinedByID returns those of the requests that exist, with all their stored data.
func (db *DB) QuarantinedByID(ctx context.Context, ids []int64) (map[int64]*inbox.Quarantined, error) {
	rows, _ := db.pool.Query(ctx, readQuarantined, pg.Planned, pgx.StrictNamedArgs{"ids": ids})
	list, err := pgx.CollectRows(rows, db.scanQuarantined)
	if err != nil {
		return nil, fmt.Errorf("read quarantined requests: %w", pg.MapError(err))
	}
	found := make(map[int64]*inbox.Quarantined, len(list))
	for _, q := range list {
		found[q.ID] = q
	}
	return found, nil
}

func (db *DB) scanQuarantined(row pgx.CollectableRow) (*inbox.Quarantined, error) {
	var (
		q      inbox.Quarantined
		from   []int64
		sealed string
	)
	err := row.Scan(&q.ID, &q.SourceID, &q.Source, &q.ReceivedAt, &q.RefusedFor, &q.Client, &q.Method, &q.Query,
		&q.BodySize, &from, &q.Held, &q.SourceDeleted, (*[]byte)(&q.Headers), &q.Body, &sealed)
	if err != nil {
		return nil, err
	}
	q.Differences = differencesFrom(from)
	if head, err := OpenHead(db, q.SourceID, sealed); err == nil {
		q.Head = []byte(head)
	}
	return &q, nil
}

const deleteQuarantined = `DELETE FROM quarantine WHERE id = @id RETURNING source_id, refused_for, received_at`

// auditedQuarantined is a request that leaves the quarantine, as the audit log shows it.
type auditedQuarantined struct {
	RefusedFor string    `json:"refused_for"`
	ReceivedAt time.Time `json:"received_at"`
}

// DeleteQuarantined permanently deletes a request, or returns ErrNotFound.
func (db *DB) DeleteQuarantined(ctx context.Context, by inbox.Actor, id int64) error {
	err := pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error {
		var (
			source int64
			was    auditedQuarantined
		)
		row := tx.QueryRow(ctx, deleteQuarantined, pgx.StrictNamedArgs{"id": id})
		if err := row.Scan(&source, &was.RefusedFor, &was.ReceivedAt); err != nil {
			return err
		}
		return pg.Audit(ctx, tx, by, pg.Change{
			Action: inbox.QuarantineDelete, Object: strconv.FormatInt(id, 10), Source: source, Before: was,
		})
	})
	if err != nil {
		return fmt.Errorf("delete quarantined request %d: %w", id, pg.MapError(err))
	}
	return nil
}

const (
	// reasonsLook is the total number of requests counted. Each source gets an equal share, at least reasonsLeast,
	// and as many again for its different bodies.
	reasonsLook, reasonsLeast = 20_000, 200
	// reasonsMost is the maximum number of rows in the result.
	reasonsMost = 500
)

const countReasons = `
WITH asked AS MATERIALIZED (
    SELECT id, name FROM source
    WHERE (@source::bigint = 0 OR id = @source) AND (@sources::bigint[] IS NULL OR id = ANY (@sources))
), share AS MATERIALIZED (SELECT greatest(@least::bigint, @look / greatest(count(*), 1)) AS n FROM asked)
SELECT s.id, s.name, r.refused_for, r.held, r.n, r.looked >= share.n, r.oldest, r.newest, r.latest
FROM share
CROSS JOIN asked AS s
CROSS JOIN LATERAL (
    SELECT refused_for, held, count(*) AS n, sum(count(*)) OVER (PARTITION BY ` + isDifferent + `) AS looked,
           min(received_at) AS oldest, max(received_at) AS newest, max(id) AS latest
    FROM ((SELECT id, refused_for, held, received_at FROM quarantine
           WHERE source_id = s.id AND ` + isRefused + ` AND received_at >= @from AND received_at < @to
           ORDER BY id DESC LIMIT share.n)
          UNION ALL
          (SELECT id, refused_for, held, received_at FROM quarantine
           WHERE source_id = s.id AND ` + isDifferent + ` AND received_at >= @from AND received_at < @to
           ORDER BY received_at DESC LIMIT share.n)) AS q
    GROUP BY refused_for, held
) AS r
ORDER BY r.n DESC, r.latest DESC LIMIT @most`

// RefusalReasons counts quarantined requests by source and reason, most frequent first. It applies the filter's
// source, times and reach.
func (db *DB) RefusalReasons(ctx context.Context, f inbox.QuarantineFilter) ([]inbox.RefusalReason, error) {
	args := pg.WithReach(f.Within, pgx.StrictNamedArgs{
		"source": f.SourceID, "look": reasonsLook, "least": reasonsLeast, "most": reasonsMost,
		"from": pg.OrInfinity(f.From, pgtype.NegativeInfinity), "to": pg.OrInfinity(f.To, pgtype.Infinity),
	})
	delete(args, "handlers")
	rows, _ := db.pool.Query(ctx, countReasons, pg.Planned, args)
	reasons, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (r inbox.RefusalReason, err error) {
		err = row.Scan(&r.SourceID, &r.Source, &r.RefusedFor, &r.Held, &r.Count.N, &r.Count.AtLeast,
			&r.Oldest, &r.Newest, &r.Latest)
		return r, err
	})
	if err != nil {
		return nil, fmt.Errorf("count refused requests: %w", pg.MapError(err))
	}
	return reasons, nil
}
