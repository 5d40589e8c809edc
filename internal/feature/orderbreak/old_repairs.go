package orderbreak

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
)

// 0.5.0 has sent states again by itself, and noted each such repair in the table repair. This file reads those rows.

const (
	// isAutomatic is true of the outcome o of such a repair. A release before 0.5.0 may have given a replay the number of
	// a repair that wasn't accepted.
	isAutomatic = `(o.replay_no > 0 AND EXISTS (
        SELECT FROM repair AS p WHERE (p.id, p.handler_id, p.replay_no) = (o.id, o.handler_id, o.replay_no)
          AND coalesce(p.result, 'accepted') = 'accepted' OFFSET 0))`

	// harmfulRepairs has the repairs that may have overwritten an event of their customer, such as one of a second
	// subscription. overwritten is the message that ends that break if the handler accepts it again.
	harmfulRepairs = `
    SELECT DISTINCT ON (handler_id, id) handler_id, id, broken_at, overwritten
    FROM (SELECT *, resend[cardinality(resend)] AS overwritten FROM repair
          WHERE broken_at > now() - @kept::interval AND ` + inSources + `) AS p
    WHERE NOT EXISTS (SELECT FROM outcome
                      WHERE id = p.overwritten AND handler_id = p.handler_id AND finished_at > p.broken_at
                        AND ` + isAcceptance + ` OFFSET 0)
    ORDER BY handler_id, id, broken_at DESC`

	readMetByRepairs = `
SELECT m.id, m.message_type FROM (` + harmfulRepairs + `) AS p
CROSS JOIN LATERAL (SELECT id, message_type FROM inbox_message WHERE id = p.overwritten LIMIT 1) AS m
WHERE p.handler_id = @handler LIMIT @most`
)

// withholdMetByRepairs lists the messages that such repairs may have overwritten. Their customer has another recent
// event, so the operator must check each.
func (c *chooser) withholdMetByRepairs(ctx context.Context) error {
	var (
		message     int64
		messageType string
	)
	args := c.args()
	args["kept"] = keptFor
	rows, _ := c.conn.Query(ctx, readMetByRepairs, pg.Planned, args)
	_, err := pgx.ForEachRow(rows, []any{&message, &messageType}, func() error {
		c.withheld[message] = omission{messageType, metRepair}
		return nil
	})
	return err
}
