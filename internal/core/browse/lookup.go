package browse

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/webhookid"
)

// lookUp finds the newest messages that have @key as a lookup value, business key, ordering key or message id. Each
// has an index. The values of a key with lower: are also compared with @lower. If @key is a webhook-id, it also
// finds @number, unless the id is of another installation.
const lookUp = `
SELECT DISTINCT id
FROM ((SELECT id FROM lookup_value WHERE value = @key AND id < @before AND id >= @first ORDER BY id DESC LIMIT @step)
      UNION ALL
      (SELECT id FROM lookup_value WHERE value = @lower AND @lower <> @key AND strpos(lookup_key, 'lower:') > 0
         AND id < @before AND id >= @first ORDER BY id DESC LIMIT @step)
      UNION ALL
      (SELECT id FROM inbox_message WHERE biz_key = @key AND id < @before AND id >= @first ORDER BY id DESC LIMIT @step)
      UNION ALL
      (SELECT id FROM inbox_message WHERE ordering_key = @key
         AND id < @before AND id >= @first ORDER BY id DESC LIMIT @step)
      UNION ALL
      (SELECT k.id FROM source AS s JOIN inbox_key AS k ON k.source_id = s.id AND k.message_id = @key
       WHERE k.id < @before AND k.id >= @first)
      UNION ALL
      (SELECT id FROM (SELECT @number::bigint AS id) AS own WHERE id > 0 AND id < @before AND id >= @first
         AND (@installation::text = '' OR @installation = (SELECT installation FROM snapshot_version)))) AS found
ORDER BY id DESC LIMIT @step`

// Spelling is a stored key that a search term may mean. Lower is for the lookup keys with lower:.
type Spelling struct{ Key, Lower string }

// Finds reports whether a lookup of the spelling finds a message by this value.
func (s Spelling) Finds(v inbox.LookupValue) bool {
	return v.Value == s.Key || (v.Value == s.Lower && strings.Contains(v.Key, "lower:"))
}

// WebhookID returns the installation and the message that the spelling names. number is 0 unless it is a webhook-id. A
// plain number isn't one, because message 123 is rarely about order 123.
func (s Spelling) WebhookID() (installation string, number int64) {
	if strings.HasPrefix(s.Key, webhookid.Prefix) {
		installation, number, _ = webhookid.Parse(s.Key)
	}
	return installation, number
}

// Spellings returns each term as it is, and trimmed both with and without a leading #.
func Spellings(terms []string) (all []Spelling) {
	for _, term := range terms {
		bare := strings.TrimPrefix(strings.TrimSpace(term), "#")
		for _, text := range []string{term, bare, "#" + bare} {
			s := Spelling{inbox.StoredKey(text), inbox.StoredKey(strings.ToLower(text))}
			if text != "" && !slices.Contains(all, s) {
				all = append(all, s)
			}
		}
	}
	return all
}

// lookUpQueries is the maximum number of queries per page when a Reach excludes some of the results.
const lookUpQueries = 10

// LookUp returns a page of the messages that have one of the keys as the value of a lookup key, as their business key,
// ordering key, message id or webhook-id, newest first, with their deliveries and LookupValues. It searches all sources
// that within allows. It tries all Spellings of the keys.
func (db *DB) LookUp(
	ctx context.Context, within *inbox.Reach, keys []string, after inbox.DeliveryID, limit int,
) (page inbox.Page[*inbox.MessageState], err error) {
	page.Next = after
	for range lookUpQueries {
		messages, next, err := db.lookUp(ctx, keys, page.Next.Message, limit-len(page.Items))
		if err != nil {
			return page, fmt.Errorf("look up a key: %w", pg.MapError(err))
		}
		for _, m := range messages {
			if within.Source(m.SourceID) {
				m.Limit(within)
				page.Items = append(page.Items, m)
			}
		}
		page.Next = (inbox.DeliveryID{Message: next})
		if next == 0 || len(page.Items) == limit || within == nil {
			break
		}
	}
	return page, nil
}

// lookUp reads the next messages with ids below before. It returns the id to continue below, or 0 at the end.
func (db *DB) lookUp(
	ctx context.Context, keys []string, before int64, limit int,
) (messages []*inbox.MessageState, next int64, err error) {
	if before == 0 {
		before = math.MaxInt64
	}
	messages, next, _, err = db.stepKey(ctx, walkArgs{before: before, step: limit}, keys)
	if err == nil && len(messages) > 0 {
		err = errors.Join(addDeliveries(ctx, db.pool, messages), db.AddLookupValues(ctx, messages))
	}
	return messages, next, err
}

// stepKey is like step, for the messages that have one of the keys. A lookup and the filter by key share it, so an
// action covers the lookup's matches.
func (db *DB) stepKey(
	ctx context.Context, w walkArgs, keys []string,
) (messages []*inbox.MessageState, rest int64, looked int, err error) {
	var ids []int64
	for _, s := range Spellings(keys) { // each has its own query, because the best plan depends on the value
		installation, number := s.WebhookID()
		rows, _ := db.pool.Query(ctx, w.ordered(lookUp), pg.Planned, pgx.StrictNamedArgs{
			"key": s.Key, "lower": s.Lower, "installation": installation, "number": number,
			"first": w.first, "before": w.before, "step": w.step + 1,
		})
		if ids, err = pgx.AppendRows(ids, rows, pgx.RowTo[int64]); err != nil {
			return nil, 0, 0, err
		}
	}
	slices.Sort(ids)
	if !w.up {
		slices.Reverse(ids)
	}
	ids = slices.Compact(ids)
	if len(ids) > w.step {
		ids = ids[:w.step]
		rest = ids[w.step-1]
	}
	looked = len(ids)

	if w.ids != nil {
		ids = slices.DeleteFunc(ids, func(id int64) bool { return !slices.Contains(w.ids, id) })
	}
	if len(ids) == 0 {
		return nil, rest, looked, nil
	}

	// A key is kept longer than its message, so there may be fewer messages than ids.
	w.ids = ids
	w.first = slices.Min(ids)
	w.before = slices.Max(ids) + 1
	messages, _, _, err = stepMessages(ctx, db.pool, w)
	return messages, rest, looked, err
}

const readLookupValues = `SELECT id, lookup_key, value FROM lookup_value WHERE id = ANY (@ids) ORDER BY id, lookup_key`

// AddLookupValues sets the LookupValues of messages.
func (db *DB) AddLookupValues(ctx context.Context, messages []*inbox.MessageState) error {
	ids := pg.Column(messages, func(m **inbox.MessageState) int64 { return (*m).ID })
	rows, _ := db.pool.Query(ctx, readLookupValues, pg.Planned, pgx.StrictNamedArgs{"ids": ids})
	var (
		id    int64
		value inbox.LookupValue
	)
	_, err := pgx.ForEachRow(rows, []any{&id, &value.Key, &value.Value}, func() error {
		m := messages[slices.Index(ids, id)]
		m.LookupValues = append(m.LookupValues, value)
		return nil
	})
	return pg.MapError(err)
}
