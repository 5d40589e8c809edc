package browse

import (
	"context"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// readAnswers reads only the latest answer of each delivery, so that an error is no longer found after a replay has
// fixed it. It reads nothing unless a handler keeps its answers. It hides the ids from the planner, which would
// otherwise estimate each of them for each partition.
const readAnswers = `
SELECT * FROM (
    SELECT DISTINCT ON (id, handler_id) id, handler_id, finished_at, response_body FROM outcome
    WHERE id = ANY ((SELECT @ids::bigint[])::bigint[]) AND finished_at >= @since
      AND handler_id IN (SELECT id FROM handler WHERE keep_answers) AND EXISTS (SELECT FROM handler WHERE keep_answers)
    ORDER BY id, handler_id, replay_no DESC) AS latest
WHERE response_body <> ''
ORDER BY id, handler_id`

// answer is the start of a response that a handler with keep_answers gave.
type answer struct {
	Message, Handler int64
	At               time.Time
	Body             []byte
}

// Answers returns the kept answers to a batch of messages, by message. It reads them at its first call.
type Answers func() (map[int64][]answer, error)

// answersTo lets a Matcher read the answers to messages from the handlers that the filter allows.
func (s *search) answersTo(ctx context.Context, messages []*inbox.MessageState) Answers {
	return sync.OnceValues(func() (map[int64][]answer, error) {
		var ids pg.IDSpan
		for _, m := range messages {
			ids.Add(m.ID, m.ReceivedAt)
		}
		args := pgx.StrictNamedArgs{"ids": ids.IDs, "since": ids.First.Add(-pg.LedgerSlack)}
		rows, _ := s.db.pool.Query(ctx, readAnswers, pg.Planned, args)
		all, err := pgx.CollectRows(rows, pgx.RowToStructByPos[answer])
		byMessage := make(map[int64][]answer)
		for _, a := range all {
			if f := &s.filter; f.Within.Handler(a.Handler) && (f.HandlerID == 0 || f.HandlerID == a.Handler) {
				byMessage[a.Message] = append(byMessage[a.Message], a)
			}
		}
		return byMessage, err
	})
}

// WithAnswers makes a Scan look for the text in kept answers too. Unless until is zero, later answers don't count, so a
// job doesn't grow after its creation.
func (f *Matcher) WithAnswers(until time.Time) *Matcher {
	f.answersUntil = &until
	return f
}

func (f *Matcher) inAnswer(m *inbox.Message, read Answers) (bool, error) {
	if read == nil || f.answersUntil == nil {
		return false, nil
	}
	answers, err := read()
	for _, a := range answers[m.ID] {
		if (f.answersUntil.IsZero() || a.At.Before(*f.answersUntil)) && f.text.has(a.Body) {
			return f.text.found(Candidate{Message: m}, "answer"), nil
		}
	}
	return false, err
}
