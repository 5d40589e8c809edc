package signin_test

import (
	"errors"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// TestRevokingEndsLinksAndSessions: they stay ended if the person signs in again, because they may have been stolen.
func TestRevokingEndsLinksAndSessions(t *testing.T) {
	t.Parallel()
	f := storetest.New(t)
	person := &inbox.OperatorToken{
		Name: "ada", Subject: "https://id.test s1", Role: inbox.RoleRead, Scope: inbox.Everything(),
		Groups: []string{"ops"},
	}
	first := inbox.Session{Hash: [32]byte{1}, Life: time.Hour}
	if err := f.SignInPerson(t.Context(), person, first); err != nil {
		t.Fatal(err)
	}
	if _, err := f.UseLink(t.Context(), first.Hash); !errors.Is(err, inbox.ErrNotFound) {
		t.Errorf("UseLink of a session = %v, want ErrNotFound: it could renew itself for ever", err)
	}

	link := inbox.Session{Hash: [32]byte{2}, TokenID: person.ID, Life: time.Hour, Once: true}
	if err := f.CreateSession(t.Context(), link); err != nil {
		t.Fatal(err)
	}
	if err := f.RevokeToken(t.Context(), storetest.Operator, person.Name); err != nil {
		t.Fatal(err)
	}
	if _, err := f.UseLink(t.Context(), link.Hash); !errors.Is(err, inbox.ErrNotFound) {
		t.Errorf("UseLink of a revoked token = %v, want ErrNotFound", err)
	}

	second := inbox.Session{Hash: [32]byte{3}, Life: time.Hour}
	if err := f.SignInPerson(t.Context(), person, second); err != nil {
		t.Fatal(err)
	}
	if _, err := f.TokenBySession(t.Context(), second.Hash); err != nil {
		t.Errorf("TokenBySession of the new session = %v", err)
	}
	if _, err := f.TokenBySession(t.Context(), first.Hash); !errors.Is(err, inbox.ErrNotFound) {
		t.Errorf("TokenBySession of the revoked session = %v, want ErrNotFound", err)
	}
}
