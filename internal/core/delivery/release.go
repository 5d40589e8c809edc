package delivery

import (
	"slices"
	"sync"

	"github.com/jackc/pgx/v5/pgtype"

	"github.com/inboxd/inboxd/internal/inbox"
)

// recordReleased releases the claims of deliveries that were not sent. Those that have used a retry are FAILED.
const recordReleased = `
UPDATE delivery AS d
SET status = CASE WHEN d.probe_until IS NOT NULL THEN 'WAITING' WHEN d.retry_count = 0 THEN 'PENDING' ELSE 'FAILED' END,
    next_retry_time = CASE WHEN d.probe_until IS NULL THEN now() ELSE 'infinity' END,
    probe_until = NULL,
    claim_token = NULL, claimed_at = NULL, lease_until = NULL, owner = NULL
FROM unnest((SELECT @ids::bigint[]), (SELECT @handlers::bigint[]), (SELECT @tokens::uuid[]))
     AS r (id, handler_id, token)
WHERE d.id = ANY (ARRAY [r.id]) AND d.handler_id = r.handler_id AND d.claim_token = r.token
RETURNING d.id, d.handler_id, d.status`

// releaseFailedClaims releases claims that were committed although their caller got an error. Nothing was sent under
// them, so they must not use up a retry, as an expired lease would.
const releaseFailedClaims = `
UPDATE delivery
SET status = CASE WHEN retry_count = 0 OR probe_until IS NOT NULL THEN 'PENDING' ELSE 'FAILED' END,
    next_retry_time = now(), claim_token = NULL, claimed_at = NULL, lease_until = NULL, owner = NULL
WHERE status = 'PROCESSING' AND claim_token = ANY (@tokens::uuid[])`

// maxFailedClaims limits how many failed claims are remembered while the database is unreachable.
const maxFailedClaims = 64

// failedClaims stores the tokens of claims that returned an error but may have been committed.
type failedClaims struct {
	mu     sync.Mutex
	tokens []pgtype.UUID
}

func (f *failedClaims) take() (tokens []pgtype.UUID) {
	f.mu.Lock()
	defer f.mu.Unlock()

	tokens = f.tokens
	f.tokens = nil
	return tokens
}

// add remembers tokens, and drops the middle ones if there are too many. If the database is down, only the first claim
// can have reached it. If its standbys are down, each claim has released the earlier ones, so the last ones matter.
func (f *failedClaims) add(tokens ...pgtype.UUID) {
	f.mu.Lock()
	defer f.mu.Unlock()

	f.tokens = append(f.tokens, tokens...)
	if extra := len(f.tokens) - maxFailedClaims; extra > 0 {
		f.tokens = slices.Delete(f.tokens, maxFailedClaims/2, maxFailedClaims/2+extra)
	}
}

// ReleaseLater makes the next claim release what a failed insert of this batch may have claimed.
func (s *Store) ReleaseLater(batch []inbox.Message) {
	for i := range batch {
		for _, r := range batch[i].Routes {
			if r.Hold != nil {
				s.failedClaims.add(uuidOf(r.Hold.Token))
				return
			}
		}
	}
}

// addNext adds the token with which the deliveries behind some results were to be claimed, if there is one.
func (f *failedClaims) addNext(results []inbox.Result) {
	if at := slices.IndexFunc(results, asksForNext); at >= 0 {
		f.add(uuidOf(results[at].Next.Token))
	}
}
