package gateway

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

const gzipMagic = "\x1f\x8b" // profiles in pprof's format are compressed

func getProfile(ctx context.Context, url, token string) (status int, body string) {
	request, _ := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, err.Error()
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		return 0, err.Error()
	}
	return response.StatusCode, string(text)
}

// TestProfiles: only an admin of the whole installation gets profiles, and only from an instance with --pprof. The test
// isn't parallel, because a process has one CPU profiler.
func TestProfiles(t *testing.T) {
	database := pgtest.New(t).URL
	recording := make(chan struct{}, 10)
	start := func(enabled bool) (g *Gateway, stop func() error) {
		cfg := newConfig(t, database)
		cfg.Settings.Pprof, cfg.Settings.Roles, cfg.Settings.DrainDelay = enabled, []string{"ingest"}, 0
		cfg.Log = zerolog.New(io.Discard).Hook(zerolog.HookFunc(func(_ *zerolog.Event, _ zerolog.Level, text string) {
			if text == "recording a profile" {
				recording <- struct{}{}
			}
		}))
		g, err := New(t.Context(), cfg)
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan error, 1)
		go func() {
			ended <- g.Run(ctx)
			close(ended)
		}()
		stop = func() error { cancel(); return <-ended }
		t.Cleanup(func() { _ = stop() })
		return g, stop
	}
	g, stop := start(true)
	plain, _ := start(false)
	token := func(name string, role inbox.Role, scope inbox.Scope) string {
		text, err := g.adminDB.CreateToken(t.Context(), inbox.Actor{Name: "test"},
			&inbox.OperatorToken{Name: name, Role: role, Scope: scope})
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	admin := token("admin", inbox.RoleAdmin, inbox.Everything())
	operator := token("operator", inbox.RoleOperate, inbox.Everything())
	team := token("team", inbox.RoleAdmin, inbox.Scope{Sources: []string{"shop-*"}, Handlers: []string{"*"}})

	base := g.AdminURL() + "/debug/pprof/"
	for _, c := range []struct {
		name, url, token string
		status           int
		want             string
	}{
		{"no token, from this machine", base + "heap", "", 401, "Send a token"},
		{"unknown token", base + "heap", "inboxd_unknown", 401, "unknown"},
		{"role operate", base + "heap", operator, 403, "role admin"},
		{"a team's admin", base + "heap", team, 403, "all sources"},
		{"without the flag", plain.AdminURL() + "/debug/pprof/heap", admin, 404, "--pprof"},
		{"public listener", g.PublicURL() + "/debug/pprof/heap", admin, 404, ""},
		{"command line", base + "cmdline", admin, 404, "no such profile"},
		{"list", base, admin, 200, "goroutine"},
		{"heap", base + "heap?gc=1", admin, 200, gzipMagic},
		{"goroutines as text", base + "goroutine?debug=2", admin, 200, "gateway.(*Gateway).Run"},
		{"trace", base + "trace", admin, 200, " trace\x00"},
		{"too long", base + "profile?seconds=301", admin, 400, "from 1 to 300"},
		{"not a number", base + "profile?seconds=1m", admin, 400, "from 1 to 300"},
		{"seconds for a snapshot", base + "heap?seconds=5", admin, 400, "-base"},
	} {
		if status, body := getProfile(t.Context(), c.url, c.token); status != c.status || !strings.Contains(body, c.want) {
			t.Errorf("%s: %d %.100q, want %d with %q", c.name, status, body, c.status, c.want)
		}
	}
	for len(recording) > 0 {
		<-recording
	}

	// A long profile excludes a second one, and doesn't delay a shutdown.
	long := make(chan string, 1)
	go func() {
		_, body := getProfile(t.Context(), base+"profile?seconds=300", admin)
		long <- body
	}()
	select {
	case <-recording:
	case body := <-long:
		t.Fatalf("the long profile ended at once: %.100q", body)
	}
	if status, body := getProfile(t.Context(), base+"profile?seconds=1", admin); status != http.StatusConflict {
		t.Errorf("a second profile: %d %.100q, want 409", status, body)
	}
	if err := stop(); err != nil {
		t.Errorf("Run = %v", err)
	}
	if body := <-long; !strings.HasPrefix(body, gzipMagic) {
		t.Errorf("after a shutdown, the profile is %.100q, want what was recorded", body)
	}
}

// TestDefaultMuxHasNoProfiles: a program that embeds inboxd can serve http.DefaultServeMux without publishing its
// command line.
func TestDefaultMuxHasNoProfiles(t *testing.T) {
	t.Parallel()
	request := httptest.NewRequest(http.MethodGet, "/debug/pprof/cmdline", nil)
	if _, pattern := http.DefaultServeMux.Handler(request); pattern != "" {
		t.Errorf("http.DefaultServeMux has %q; a package imports net/http/pprof", pattern)
	}
}
