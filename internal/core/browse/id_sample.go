package browse

import (
	"context"
	"math/bits"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
)

const (
	maxSampledIDs = 5000 // approximately
	spanPieces    = 32   // into how many pieces a round of occupiedSpans cuts the ids
)

// trimSpans reduces each span to its first and last message, and drops the empty ones.
const trimSpans = `
SELECT first.id, last.id
FROM unnest(@firsts::bigint[], @lasts::bigint[]) AS s (low, high)
CROSS JOIN LATERAL (SELECT id FROM inbox_message WHERE id >= s.low AND id <= s.high ORDER BY id LIMIT 1) AS first
CROSS JOIN LATERAL (SELECT id FROM inbox_message WHERE id >= s.low AND id <= s.high ORDER BY id DESC LIMIT 1) AS last`

// IDSample is an even sample of the message ids of a time range. Unlike the newest rows, it gives a burst and a quiet
// minute their true weights. Some of its ids have no message, and some have one from just outside the range.
type IDSample struct {
	From, To   time.Time
	First, End int64 // the range's messages have ids from First to below End
	IDs        []int64
	Weight     int64 // how many ids each of IDs stands for
}

// SampleIDs samples the ids of the messages that were received from from until before to.
func SampleIDs(ctx context.Context, pool pg.Pool, from, to time.Time) (*IDSample, error) {
	first, err := pg.FirstAt(ctx, pool, from.Add(-pg.ClockSkew))
	if err != nil {
		return nil, err
	}
	end, err := pg.EndBefore(ctx, pool, to.Add(pg.ClockSkew))
	if err != nil {
		return nil, err
	}
	spans, err := occupiedSpans(ctx, pool, span{First: first, Last: end - 1})
	if err != nil {
		return nil, err
	}

	// With a power of two, the sample rarely changes between two polls, so past figures stay the same.
	sample := &IDSample{From: from, To: to, First: first, End: end, Weight: 1}
	for countIDs(spans) > sample.Weight*maxSampledIDs {
		sample.Weight *= 2
	}
	for _, s := range spans {
		sample.IDs = append(sample.IDs, s.pick(sample.Weight)...)
	}
	return sample, nil
}

// span is the ids from First to Last.
type span struct{ First, Last int64 }

func countIDs(spans []span) (n int64) {
	for _, s := range spans {
		n += s.Last - s.First + 1
	}
	return n
}

// occupiedSpans returns the parts of whole that have messages. The ids jump by billions when PostgreSQL restarts, and a
// sample of whole would then find nothing. Each round cuts the spans and trims the pieces, until that gains little.
func occupiedSpans(ctx context.Context, conn pg.Conn, whole span) ([]span, error) {
	spans := []span{whole}
	for {
		before := countIDs(spans)
		if before <= maxSampledIDs {
			return spans, nil
		}

		var firsts, lasts []int64
		size := before/spanPieces + 1
		for _, s := range spans {
			for first := s.First; first <= s.Last; first += size {
				firsts = append(firsts, first)
				lasts = append(lasts, min(first+size-1, s.Last))
			}
		}

		rows, _ := conn.Query(ctx, trimSpans, pg.Planned, pgx.StrictNamedArgs{"firsts": firsts, "lasts": lasts})
		trimmed, err := pgx.CollectRows(rows, pgx.RowToStructByPos[span])
		if err != nil || countIDs(trimmed) > before/2 {
			return trimmed, err
		}
		spans = trimmed
	}
}

// pick returns one id of each block of size ids. Its place in the block comes from a hash, because a fixed place
// would always hit the same one of two sources that take turns.
func (s span) pick(size int64) (ids []int64) {
	const goldenRatio = 0x9e3779b97f4a7c15 // the multiplier of Fibonacci hashing
	for block := s.First / size; block <= s.Last/size; block++ {
		place, _ := bits.Mul64(uint64(block)*goldenRatio, uint64(size))
		id := block*size + int64(place)
		if id >= s.First && id <= s.Last {
			ids = append(ids, id)
		}
	}
	return ids
}
