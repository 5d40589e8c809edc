package gateway

import (
	"context"
	"crypto/sha256"
	"errors"
	"sync"
	"time"

	"github.com/inboxd/inboxd/api"
	"github.com/inboxd/inboxd/internal/inbox"
)

const (
	scrapeTokenAge     = 5 * time.Minute // how long before an outage a token must have been accepted
	scrapeTokenEvery   = 2 * time.Second
	scrapeTokenTimeout = 2 * time.Second // well below the 10 s that Prometheus waits by default
)

// scrapeTokens looks up the tokens of /metrics. While the database can't be asked, it accepts those that it accepted
// shortly before, so that alerts can fire during an outage.
type scrapeTokens struct {
	store    api.TokenFinder
	now      func() time.Time
	accepted sync.Map // of acceptedToken, by the token's hash
}

type acceptedToken struct {
	token *inbox.OperatorToken
	at    time.Time
}

func (s *scrapeTokens) TokenByHash(ctx context.Context, hash [sha256.Size]byte) (*inbox.OperatorToken, error) {
	if _, known := s.accepted.Load(hash); known {
		// A caller that hangs up must not look like an outage.
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(context.WithoutCancel(ctx), scrapeTokenTimeout)
		defer cancel()
	}
	token, err := s.store.TokenByHash(ctx, hash)
	switch last, known := s.accepted.Load(hash); {
	case err == nil && token.Scope.Everything():
		s.accepted.Store(hash, acceptedToken{token, s.now()})
	case !errors.Is(err, inbox.ErrUnavailable):
		s.accepted.Delete(hash)
	case known && last.(acceptedToken).token.Valid(s.now()):
		return last.(acceptedToken).token, nil
	}
	return token, err
}

// forget drops the tokens that are revoked or no longer used. It needs the database for both, so no token gets too old
// during an outage.
func (s *scrapeTokens) forget(ctx context.Context, store api.TokenFinder) error {
	for hash, last := range s.accepted.Range {
		_, err := store.TokenByHash(ctx, hash.([sha256.Size]byte))
		if errors.Is(err, inbox.ErrUnavailable) {
			return err
		}
		if err != nil || s.now().Sub(last.(acceptedToken).at) > scrapeTokenAge {
			s.accepted.CompareAndDelete(hash, last)
		}
	}
	return nil
}
