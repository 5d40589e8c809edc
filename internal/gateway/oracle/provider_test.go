package oracle

import (
	"context"
	"encoding/json"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zitadel/oidc/v3/example/server/exampleop"
	"github.com/zitadel/oidc/v3/example/server/storage"
	"github.com/zitadel/oidc/v3/pkg/oidc"
	"github.com/zitadel/oidc/v3/pkg/op"
)

// provider is an OpenID provider with people in groups.
type provider struct {
	*storage.Storage
	url string

	// short keeps the groups out of ID tokens.
	short atomic.Bool
	// lifetime is that of ID tokens.
	lifetime atomic.Int64
	// swap gives a client another ID token than the one that was made for it.
	swap atomic.Pointer[func(string) string]
}

// people lists the identity provider's users with their groups. Each password equals the user name.
var people = map[string][]string{
	"ada":  {"everybody", "payments"},
	"eve":  {"admins"},
	"nick": {"everybody"},
}

type users struct{}

func (users) ExampleClientID() string { return "" }

func (u users) GetUserByUsername(name string) *storage.User { return u.GetUserByID(name) }

func (users) GetUserByID(id string) *storage.User {
	if people[id] == nil {
		return nil
	}
	return &storage.User{
		ID: id, Username: id, Password: id, FirstName: id, Email: id + "@example.com", EmailVerified: true,
	}
}

// newProvider starts an identity provider with two clients, inboxd and another one, that use these redirect URLs.
func newProvider(t *testing.T, redirectURLs ...string) *provider {
	t.Helper()
	p := &provider{}
	p.lifetime.Store(int64(time.Hour))
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	p.url = "http://" + listener.Addr().String()
	p.Storage = storage.NewStorageWithClients(users{}, map[string]*storage.Client{
		"inboxd": storage.WebClient("inboxd", "a secret", redirectURLs...),
		"other":  storage.WebClient("other", "a secret", redirectURLs...),
	})
	inner := exampleop.SetupServer(p.url, p, slog.New(slog.DiscardHandler), false)
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		swap := p.swap.Load()
		if r.URL.Path != "/oauth/token" || swap == nil {
			inner.ServeHTTP(w, r)
			return
		}
		answer := httptest.NewRecorder()
		inner.ServeHTTP(answer, r)
		var tokens map[string]any
		if err := json.Unmarshal(answer.Body.Bytes(), &tokens); err != nil {
			t.Error(err)
		}
		tokens["id_token"] = (*swap)(tokens["id_token"].(string))
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(tokens)
	}))
	_ = server.Listener.Close()
	server.Listener = listener
	server.Start()
	t.Cleanup(server.Close)
	return p
}

// knownClient has ID tokens with the provider's lifetime.
type knownClient struct {
	op.Client
	p *provider
}

func (c knownClient) IDTokenLifetime() time.Duration { return time.Duration(c.p.lifetime.Load()) }

func (c knownClient) IsScopeAllowed(scope string) bool { return scope == "groups" }

func (p *provider) GetClientByClientID(ctx context.Context, id string) (op.Client, error) {
	known, err := p.Storage.GetClientByClientID(ctx, id)
	return knownClient{known, p}, err
}

// SetUserinfoFromRequest makes the claims of an ID token.
func (p *provider) SetUserinfoFromRequest(
	ctx context.Context, info *oidc.UserInfo, request op.IDTokenRequest, scopes []string,
) error {
	if !p.short.Load() {
		info.AppendClaims("groups", people[request.GetSubject()])
	}
	return p.Storage.SetUserinfoFromRequest(ctx, info, request, scopes)
}

// SetUserinfoFromToken answers a userinfo request that has an access token.
func (p *provider) SetUserinfoFromToken(
	ctx context.Context, info *oidc.UserInfo, tokenID, subject, origin string,
) error {
	info.AppendClaims("groups", people[subject])
	return p.Storage.SetUserinfoFromToken(ctx, info, tokenID, subject, origin)
}
