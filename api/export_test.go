package api

import "github.com/inboxd/inboxd/internal/inbox"

// Permissions returns each operation's required role, and whether the operation accepts scoped tokens.
func Permissions() (roles map[string]inbox.Role, scoped map[string]bool) {
	roles = make(map[string]inbox.Role)
	scoped = make(map[string]bool)
	for operation, n := range permissions {
		roles[operation], scoped[operation] = n.role, n.scoped
	}
	return roles, scoped
}

// TrackedAddresses returns the number of addresses that the limit tracks.
func (l *GuessLimit) TrackedAddresses() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.addresses.current) + len(l.addresses.previous)
}

// TailReader exposes tailReader to the external tests.
type TailReader struct{ reader tailReader }

func NewTailReader(store TailStore) *TailReader { return &TailReader{tailReader{store: store}} }

// Follow returns the pages of a stream.
func (r *TailReader) Follow() (<-chan inbox.TailPage, func()) {
	f, leave := r.reader.follow(0)
	return f.pages, leave
}
