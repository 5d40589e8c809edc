package api

import (
	"context"
	"crypto/sha256"
	"maps"
	"sync"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// memorySessions stores the sessions of a read-only instance, whose database may be a standby. The sessions are lost
// when the instance stops.
type memorySessions struct {
	mu       sync.Mutex // guards sessions
	sessions map[[sha256.Size]byte]memorySession
}

// memorySession is a session that is stored in memory.
type memorySession struct {
	expiresAt time.Time
	by        credential // the credential that created the session
}

func (m *memorySessions) CreateSession(ctx context.Context, s inbox.Session) error {
	m.add(s, requestCredential(ctx))
	return nil
}

func (m *memorySessions) SignInPerson(_ context.Context, t *inbox.OperatorToken, s inbox.Session) error {
	m.add(s, credential{find: func(context.Context, [sha256.Size]byte) (*inbox.OperatorToken, error) {
		person := *t
		person.ID = -1 // matches no token; 0 would give access to jobs that were created without a token
		return &person, nil
	}})
	return nil
}

func (m *memorySessions) add(s inbox.Session, by credential) {
	m.mu.Lock()
	defer m.mu.Unlock()
	maps.DeleteFunc(m.sessions, func(_ [sha256.Size]byte, k memorySession) bool { return time.Now().After(k.expiresAt) })
	m.sessions[s.Hash] = memorySession{time.Now().Add(s.Life), by}
}

func (m *memorySessions) TokenBySession(ctx context.Context, hash [sha256.Size]byte) (*inbox.OperatorToken, error) {
	m.mu.Lock()
	session, ok := m.sessions[hash]
	m.mu.Unlock()
	if !ok || time.Now().After(session.expiresAt) {
		return nil, inbox.ErrNotFound
	}
	token, err := session.by.token(ctx)
	if err == nil && (token.ExpiresAt.IsZero() || session.expiresAt.Before(token.ExpiresAt)) {
		token.ExpiresAt = session.expiresAt
	}
	return token, err
}

func (m *memorySessions) UseLink(context.Context, [sha256.Size]byte) (*inbox.OperatorToken, error) {
	return nil, inbox.ErrNotFound
}

func (m *memorySessions) EndSession(_ context.Context, hash [sha256.Size]byte) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.sessions, hash)
	return nil
}
