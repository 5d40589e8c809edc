package retention

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// exportPage is the number of messages per query. It is small, so that no query holds a snapshot for long.
const exportPage = 200

// exportDay reads messages with their outcomes, except erased ones. Any new column of inbox_message must be added here.
// Handlers' answers are not archived.
const exportDay = `
SELECT m.id, s.name, u.unfinished, to_jsonb(r),
       CASE WHEN NOT u.unfinished THEN m.headers END, CASE WHEN NOT u.unfinished THEN m.body END,
       coalesce((SELECT jsonb_agg(to_jsonb(o) - 'response_body' ORDER BY o.finished_at) FROM outcome AS o
                 WHERE o.id = m.id AND o.finished_at >= @since), '[]')
FROM %s AS m
JOIN source AS s ON s.id = m.source_id
CROSS JOIN LATERAL (
    SELECT EXISTS (SELECT FROM delivery AS d WHERE d.id = m.id OFFSET 0)
        OR EXISTS (SELECT FROM ` + keptMessages + ` AS k WHERE k.id = m.id OFFSET 0) AS unfinished
) AS u
CROSS JOIN LATERAL (
    SELECT m.id, m.received_at, m.source_id, m.message_id, m.message_type, m.event_time, m.biz_key,
           m.biz_scope, m.ordering_key, m.tenant, m.content_type
) AS r
WHERE m.id > @after AND (@sources::bigint[] IS NULL OR m.source_id = ANY (@sources))
  AND NOT EXISTS (SELECT FROM erased_message AS e WHERE e.id = m.id)
ORDER BY m.id LIMIT @page`

// ExportDay calls each for the next finished messages of an expired day with ids greater than after, until each
// returns false. It returns the id to continue after, which is 0 at the end, and the ids of the unfinished messages
// that it skipped.
func (db *DB) ExportDay(
	ctx context.Context, day *ExpiredDay, after int64, each func(*ArchivedMessage) (more bool, err error),
) (next int64, unfinished []int64, err error) {
	args := pgx.StrictNamedArgs{
		"after": after, "page": exportPage, "since": day.Day.Add(-pg.LedgerSlack), "sources": day.Sources,
	}
	if day.Whole {
		args["sources"] = nil
	}
	rows, err := db.pool.Query(ctx, fmt.Sprintf(exportDay, quoteName(day.Partition)), pg.Planned, args)
	if err != nil {
		return 0, nil, fmt.Errorf("export %s: %w", day.Partition, pg.MapError(err))
	}
	defer rows.Close()
	read, more := 0, true
	for more && rows.Next() {
		var (
			m    ArchivedMessage
			live bool
		)
		if err := rows.Scan(&next, &m.Source, &live, &m.Row, &m.Headers, &m.Body, &m.Outcomes); err != nil {
			return 0, nil, fmt.Errorf("export %s: %w", day.Partition, pg.MapError(err))
		}
		read++
		if live {
			unfinished = append(unfinished, next)
		} else if more, err = each(&m); err != nil {
			return 0, nil, err
		}
	}
	rows.Close()
	if err := rows.Err(); err != nil {
		return 0, nil, fmt.Errorf("export %s: %w", day.Partition, pg.MapError(err))
	}
	if more && read < exportPage {
		next = 0
	}
	return next, unfinished, nil
}

const (
	// archivedRows converts the archived messages in the arguments to rows. It omits those that were erased.
	archivedRows = `
WITH archived AS (
    SELECT r.*, a.source, a.outcomes, a.query_hash
    FROM unnest(@rows::jsonb[], @headers::bytea[], @bodies::bytea[], @sources::text[], @outcomes::jsonb[],
                @query_hashes::bytea[]) AS a (row, headers, body, source, outcomes, query_hash)
    CROSS JOIN LATERAL jsonb_populate_record(NULL::inbox_message,
                                             a.row || jsonb_build_object('headers', a.headers, 'body', a.body)) AS r
    WHERE NOT EXISTS (SELECT FROM erased_message AS e WHERE e.id = r.id)
)`

	// foreignRow finds a message that was archived from another database, where the ids have different meanings.
	foreignRow = archivedRows + `
SELECT a.source FROM archived AS a
WHERE NOT EXISTS (SELECT FROM source AS s WHERE (s.id, s.name) = (a.source_id, a.source)) LIMIT 1`

	restoreDays = archivedRows + `, day AS (
    SELECT DISTINCT 'inbox_message' AS parent, (received_at AT TIME ZONE 'UTC')::date AS day, source_id FROM archived
    UNION
    SELECT DISTINCT 'outcome', ((o ->> 'finished_at')::timestamptz AT TIME ZONE 'UTC')::date, source_id
    FROM archived CROSS JOIN LATERAL jsonb_array_elements(outcomes) AS o
), made AS MATERIALIZED (
    SELECT make_partition(parent, day) FROM (SELECT DISTINCT parent, day FROM day ORDER BY parent, day) AS d
)
INSERT INTO partition_expiry (partition, source_id, again_at)
SELECT parent || to_char(day, '_YYYYMMDD'), source_id, now() + @keep::interval
FROM day, (SELECT count(*) FROM made) AS m
ORDER BY 1, 2
ON CONFLICT (partition, source_id) DO UPDATE SET again_at = excluded.again_at`

	// restoreKeys leaves the hash of a missing query unknown, because an earlier release may have stored the message.
	restoreKeys = archivedRows + `, key AS (
    INSERT INTO inbox_key (source_id, message_id, id, received_at, body_hash, query_hash)
    SELECT source_id, message_id, id, received_at, substring(sha256(body) FOR 16), nullif(query_hash, '')
    FROM archived ORDER BY source_id, message_id
    ON CONFLICT DO NOTHING
)
SELECT`

	// keepsBizKey is true for an archived message that was delivered or superseded.
	keepsBizKey = `jsonb_path_exists(outcomes, '$[*] ? (@.result == "DONE" || @.superseded_by > 0)')`

	// restoreBizKeys restores the business keys of such messages, unless another message now has the key.
	restoreBizKeys = archivedRows + `
INSERT INTO inbox_biz_key (scope, message_type, biz_key, id, received_at)
SELECT coalesce(biz_scope, source_id::text), message_type, biz_key, id, received_at FROM archived AS a
WHERE biz_key IS NOT NULL AND ` + keepsBizKey + `
  AND NOT EXISTS (SELECT FROM inbox_biz_key AS b WHERE b.id = a.id)
ORDER BY 1, 2, 3
ON CONFLICT DO NOTHING`

	// restoreRows skips messages that already exist, and messages that were received again after their key expired.
	// The archive has no values of lookup keys, so the leader indexes the messages again.
	restoreRows = archivedRows + `, wanted AS MATERIALIZED (
    SELECT a.* FROM archived AS a
    JOIN inbox_key AS k ON (k.source_id, k.message_id, k.id) = (a.source_id, a.message_id, a.id)
    WHERE NOT EXISTS (SELECT FROM inbox_message AS m WHERE m.id = a.id AND m.received_at = a.received_at)
      AND (biz_key IS NULL OR NOT ` + keepsBizKey + `
           OR EXISTS (SELECT FROM inbox_biz_key AS b WHERE b.id = a.id))
), message AS (
    INSERT INTO inbox_message (id, received_at, source_id, message_id, message_type, event_time, biz_key,
                               biz_scope, ordering_key, tenant, content_type, headers, body)
    SELECT id, received_at, source_id, message_id, message_type, event_time, biz_key,
           biz_scope, ordering_key, tenant, content_type, headers, body
    FROM wanted
), ledger AS (
    INSERT INTO outcome
    SELECT o.* FROM wanted AS w CROSS JOIN LATERAL jsonb_populate_recordset(NULL::outcome, w.outcomes) AS o
    WHERE NOT EXISTS (SELECT FROM outcome AS h
                      WHERE h.id = o.id AND h.handler_id IS NOT DISTINCT FROM o.handler_id
                        AND h.replay_no = o.replay_no)
), indexing AS MATERIALIZED (
    SELECT start_lookup_indexing(source_id, min(id), max(id) + 1) FROM wanted
    WHERE source_id IN (SELECT id FROM source WHERE lookup_keys <> '{}' OR indexed_sheet_keys <> '{}')
    GROUP BY source_id ORDER BY source_id
)
SELECT id FROM wanted, (SELECT count(*) FROM indexing) AS i ORDER BY id`
)

// Restore inserts archived messages and their outcomes, and keeps them for at least keep. It returns the ids of the
// messages that it inserted. It skips messages that already exist, that were erased, or that were received again after
// their key expired. It returns ErrConflict if the archive comes from another database.
func (db *DB) Restore(
	ctx context.Context, messages []*ArchivedMessage, keep time.Duration,
) (restored []int64, err error) {
	args := pgx.StrictNamedArgs{
		"rows":     pg.Column(messages, func(m **ArchivedMessage) json.RawMessage { return (*m).Row }),
		"headers":  pg.Column(messages, func(m **ArchivedMessage) []byte { return pg.OrEmpty((*m).Headers) }),
		"bodies":   pg.Column(messages, func(m **ArchivedMessage) []byte { return pg.OrEmpty((*m).Body) }),
		"sources":  pg.Column(messages, func(m **ArchivedMessage) string { return (*m).Source }),
		"outcomes": pg.Column(messages, func(m **ArchivedMessage) json.RawMessage { return (*m).Outcomes }),
		"query_hashes": pg.Column(messages, func(m **ArchivedMessage) []byte {
			return inbox.Headers((*m).Headers).QueryHash()
		}),
	}
	var foreign string
	err = db.pool.QueryRow(ctx, foreignRow, pg.Planned, args).Scan(&foreign)
	if err == nil {
		return nil, &inbox.ConflictError{Detail: fmt.Sprintf("The archive's source %q doesn't match any source of this "+
			"database.", foreign)}
	}
	if !errors.Is(err, pgx.ErrNoRows) {
		return nil, fmt.Errorf("restore %d messages: %w", len(messages), pg.MapError(err))
	}
	err = db.pool.Persist(ctx, func(conn pg.Session) error {
		return pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error {
			args["keep"] = keep
			if _, err := tx.Exec(ctx, restoreDays, pg.Planned, args); err != nil {
				return err
			}
			delete(args, "keep")
			for _, statement := range []string{restoreKeys, restoreBizKeys} {
				if _, err := tx.Exec(ctx, statement, pg.Planned, args); err != nil {
					return err
				}
			}
			rows, _ := tx.Query(ctx, restoreRows, pg.Planned, args)
			restored, err = pgx.CollectRows(rows, pgx.RowTo[int64])
			return err
		})
	})
	if err != nil {
		return nil, fmt.Errorf("restore %d messages: %w", len(messages), err)
	}
	return restored, nil
}
