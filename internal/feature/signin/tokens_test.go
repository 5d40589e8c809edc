package signin_test

import (
	"crypto/sha256"
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

func TestTokens(t *testing.T) {
	t.Parallel()
	f := storetest.New(t)
	token, err := f.CreateToken(t.Context(), storetest.Operator, &inbox.OperatorToken{
		Name: "ops", Role: inbox.RoleAdmin, Scope: inbox.Everything(),
	})
	if err != nil || !strings.HasPrefix(token, "inboxd_") || len(token) != len("inboxd_")+43 {
		t.Fatalf("CreateToken = %q, %v", token, err)
	}
	if _, err := f.CreateToken(t.Context(), storetest.Operator, &inbox.OperatorToken{
		Name: "ops", Role: inbox.RoleAdmin, Scope: inbox.Everything(),
	}); !errors.Is(err, inbox.ErrNameTaken) {
		t.Errorf("CreateToken again = %v, want ErrNameTaken", err)
	}
	if n := f.Value(t, `SELECT count(*) FROM token WHERE token::text LIKE '%inboxd_%'`); n != 0 {
		t.Error("the token's text is in the table")
	}
	hash := sha256.Sum256([]byte(token))
	if got, err := f.TokenByHash(t.Context(), hash); err != nil || got.Name != "ops" {
		t.Errorf("TokenByHash = %+v, %v", got, err)
	}
	if _, err := f.TokenByHash(t.Context(), sha256.Sum256([]byte(token+"x"))); !errors.Is(err, inbox.ErrNotFound) {
		t.Errorf("TokenByHash of another = %v, want ErrNotFound", err)
	}
	if err := f.RevokeToken(t.Context(), storetest.Operator, "ops"); err != nil {
		t.Fatal(err)
	}
	if _, err := f.TokenByHash(t.Context(), hash); !errors.Is(err, inbox.ErrNotFound) {
		t.Errorf("TokenByHash of a revoked one = %v, want ErrNotFound", err)
	}
	expiring := &inbox.OperatorToken{
		Name: "expiring", Role: inbox.RoleOperate,
		Scope:     inbox.Scope{Sources: []string{"shop-*", "x"}, Handlers: []string{"books"}},
		ExpiresAt: time.Now().Add(time.Hour).Truncate(time.Second),
	}
	if token, err = f.CreateToken(t.Context(), storetest.Operator, expiring); err != nil {
		t.Fatal(err)
	}
	hash = sha256.Sum256([]byte(token))
	if got, err := f.TokenByHash(t.Context(), hash); err != nil || got.Role != inbox.RoleOperate ||
		!got.ExpiresAt.Equal(expiring.ExpiresAt) ||
		!reflect.DeepEqual(got.Scope, expiring.Scope) || got.ID != expiring.ID {
		t.Errorf("TokenByHash = %+v, %v, want %+v", got, err, expiring)
	}
	f.Exec(t, `UPDATE token SET expires_at = now() WHERE name = 'expiring'`)
	if _, err := f.TokenByHash(t.Context(), hash); !errors.Is(err, inbox.ErrNotFound) {
		t.Errorf("TokenByHash of an expired one = %v, want ErrNotFound", err)
	}
	for _, wrong := range []inbox.OperatorToken{
		{Role: "root", Scope: inbox.Everything()}, {Role: inbox.RoleRead}, {Scope: inbox.Everything()},
	} {
		wrong.Name = "wrong"
		if _, err := f.CreateToken(t.Context(), storetest.Operator, &wrong); !errors.Is(err, inbox.ErrRefused) {
			t.Errorf("CreateToken(%+v) = %v, want ErrRefused", wrong, err)
		}
	}
	if err := f.RevokeToken(t.Context(), storetest.Operator, "nobody"); !errors.Is(err, inbox.ErrNotFound) {
		t.Errorf("RevokeToken of nobody = %v, want ErrNotFound", err)
	}
	if list, err := f.Tokens(t.Context()); err != nil || len(list) != 2 || list[0].RevokedAt.IsZero() ||
		list[1].Valid(time.Now()) {
		t.Errorf("Tokens = %+v, %v, want one that is revoked and one that has expired", list, err)
	}
}

// TestReach: globs resolve to the ids of sources and handlers, including deleted ones.
func TestReach(t *testing.T) {
	t.Parallel()
	f := storetest.New(t)
	other := f.AddHandler(t, "other")
	gone := f.AddHandler(t, "books-old")
	if err := f.DeleteHandler(t.Context(), storetest.Operator, "books-old", true); err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		scope    inbox.Scope
		sources  []int64
		handlers []int64
	}{
		{inbox.Scope{Sources: []string{"*"}, Handlers: []string{"books*"}}, nil, []int64{f.HandlerID, gone}},
		{inbox.Scope{Sources: []string{"shop"}, Handlers: []string{"*"}}, []int64{f.SourceID}, nil},
		{
			inbox.Scope{Sources: []string{"s?op", "x"}, Handlers: []string{"o*", "[ab]ooks"}},
			[]int64{f.SourceID},
			[]int64{f.HandlerID, other},
		},
		{inbox.Scope{Sources: []string{"shops"}, Handlers: []string{"book"}}, []int64{}, []int64{}},
	} {
		reach, err := f.Reach(t.Context(), test.scope)
		if err != nil || reach == nil {
			t.Fatalf("Reach(%+v) = %+v, %v", test.scope, reach, err)
		}
		if !slices.Equal(reach.Sources, test.sources) || (reach.Sources == nil) != (test.sources == nil) ||
			!slices.Equal(reach.Handlers, test.handlers) || (reach.Handlers == nil) != (test.handlers == nil) {
			t.Errorf("Reach(%+v) = %+v, want %v and %v", test.scope, reach, test.sources, test.handlers)
		}
	}
	if reach, err := f.Reach(t.Context(), inbox.Everything()); err != nil || reach != nil {
		t.Errorf("Reach of everything = %+v, %v, want nil", reach, err)
	}
}
