package forward

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"strings"
	"sync"
	"time"
)

const (
	unknownTokenLife = 5 * time.Minute // assumed if neither the endpoint nor the token states an expiry
	tokenRetry       = 2 * time.Second // the interval between attempts to renew a token that is still valid
)

// queueTokens renews a broker's token after two thirds of its lifetime. For an HTTP handler it is enough to replace a
// token when it is rejected, but a broker closes the connection at that point.
type queueTokens struct {
	source *tokenSource

	mu      sync.Mutex // guards the fields below
	token   string
	renewAt time.Time
	expires time.Time
}

// get returns a token that hasn't expired. It returns the cached token unless a renewal is due.
func (q *queueTokens) get(ctx context.Context) (string, error) {
	q.mu.Lock()
	token := q.token
	now := time.Now()
	if now.Before(q.renewAt) && now.Before(q.expires) {
		q.mu.Unlock()
		return token, nil
	}
	q.renewAt = now.Add(tokenRetry)
	q.mu.Unlock()

	q.source.mu.Lock()
	if q.source.token != nil && q.source.token.AccessToken == token {
		q.source.token = nil
	}
	q.source.mu.Unlock()
	token, _, err := q.source.get(ctx)

	q.mu.Lock()
	defer q.mu.Unlock()
	switch {
	case err == nil:
		life := q.lifetime(token)
		q.token = token
		q.renewAt = time.Now().Add(life * 2 / 3)
		q.expires = time.Now().Add(life)
	case time.Now().Before(q.expires):
	case ctx.Err() != nil:
		return "", err
	default:
		text := q.source.explain(err).text
		return "", errors.New(text)
	}
	return q.token, nil
}

// lifetime returns how long a new token is valid: the endpoint's optional expires_in, or the token's exp claim if that
// is sooner.
func (q *queueTokens) lifetime(token string) time.Duration {
	var life time.Duration
	q.source.mu.Lock()
	if t := q.source.token; t != nil && !t.Expiry.IsZero() {
		life = max(time.Until(t.Expiry), time.Second)
	}
	q.source.mu.Unlock()

	if parts := strings.Split(token, "."); len(parts) == 3 {
		var claims struct {
			Exp float64 `json:"exp"`
		}
		payload, _ := base64.RawURLEncoding.DecodeString(parts[1])
		_ = json.Unmarshal(payload, &claims) // the token may not be a JWT
		if left := time.Until(time.Unix(int64(claims.Exp), 0)); left > 0 && (life == 0 || left < life) {
			life = left
		}
	}

	if life == 0 {
		return unknownTokenLife
	}
	return life
}
