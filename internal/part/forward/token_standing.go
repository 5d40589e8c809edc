package forward

import (
	"net/http"
	"time"
)

// A token has the permissions of the moment when it was issued, so only a new one has those that were granted since.
// But token services have quotas, such as Auth0's monthly one. So the first refused token is replaced at once, and the
// following ones after a wait that doubles.
const (
	firstTokenWait = time.Minute
	maxTokenWait   = time.Hour
)

func refusesToken(status int) bool {
	return status == http.StatusUnauthorized || status == http.StatusForbidden
}

// tokenStanding is what a handler's answers say about the cached token. It decides when the token is replaced.
type tokenStanding struct {
	since time.Time     // when the token was fetched, or when its replacement last failed
	wait  time.Duration // from since, until the token may be replaced

	refused       bool // the handler has answered it with 401 or 403
	authenticates bool // the handler has answered it, and last with another status than 401
}

// isDue reports whether the next attempt needs a new token.
func (s *tokenStanding) isDue(now time.Time) bool {
	return s.refused && now.Sub(s.since) >= s.wait
}

// answered records an answer to the token. A success doesn't shorten the wait after a 403: an app that forbids only
// refunds would otherwise cost a token for each refund.
func (s *tokenStanding) answered(status int, now time.Time) {
	isRevoked := status == http.StatusUnauthorized && s.authenticates
	hasServedLong := !s.refused && now.Sub(s.since) >= maxTokenWait
	if isRevoked || hasServedLong {
		s.wait = 0
	}

	s.refused = s.refused || refusesToken(status)
	s.authenticates = status != http.StatusUnauthorized
}

// replaced starts over for a new token. Only the successor of a refused token has to wait.
func (s *tokenStanding) replaced(now time.Time) {
	next := tokenStanding{since: now}
	if s.refused {
		next.wait = s.longerWait()
	}
	*s = next
}

// postpone keeps a token whose replacement has failed.
func (s *tokenStanding) postpone(now time.Time) {
	s.since = now
	s.wait = s.longerWait()
}

func (s *tokenStanding) longerWait() time.Duration {
	return min(max(2*s.wait, firstTokenWait), maxTokenWait)
}
