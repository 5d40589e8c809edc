//go:build system

package access_test

import (
	"bytes"
	"net/http"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/program"
)

// TestTokensCommand makes tokens of each kind on the database, sees them listed, and tries them.
func TestTokensCommand(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	command := func(want int, args ...string) string {
		t.Helper()
		var out, complaints bytes.Buffer
		if status := program.Run(t.Context(), append(append([]string{"tokens"}, args...), "--database-url", w.URL), &out,
			&complaints, nil); status != want {
			t.Fatalf("inboxd tokens %s ended with %d, want %d\n%s%s", strings.Join(args, " "), status, want, out.String(),
				complaints.String())
		}
		return strings.TrimSpace(out.String())
	}
	status := func(method, path, token string) int {
		t.Helper()
		request, err := http.NewRequestWithContext(t.Context(), method, i.Admin+"/api/v1"+path, nil)
		if err != nil {
			t.Fatal(err)
		}
		request.Header.Set("Authorization", "Bearer "+token)
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()
		return response.StatusCode
	}

	plain := command(0, "create", "plain") // reads, and no more
	admin := command(0, "create", "boss", "--role", "admin", "--expires", "90d")
	command(0, "create", "some", "--role", "operate", "--source", "shop-*", "--source", "bank", "--handler", "books")
	if got := []int{status("GET", "/sources", plain), status("POST", "/handlers/x/pause", plain), status("GET", "/tokens",
		plain), status("GET", "/tokens", admin)}; got[0] != 200 || got[1] != 403 || got[2] != 403 || got[3] != 200 {
		t.Errorf("the tokens were answered %v, want 200 403 403 200", got)
	}
	for _, wrong := range [][]string{
		{"create", "x", "--expires", "yesterday"},
		{"create", "x", "--expires", "2020-01-01T00:00:00Z"},
		{"create", "x", "--source", "[bad", "--handler", "*"},
	} {
		command(1, wrong...)
	}
	command(2, "create", "x", "--expires=-1h")
	command(2, "create", "x", "--role", "root")

	command(0, "revoke", "plain")
	if got := status("GET", "/sources", plain); got != http.StatusUnauthorized {
		t.Errorf("a revoked token was answered %d", got)
	}
	list := command(0, "list")
	for name, want := range map[string][]string{
		"plain": {"read", "revoked"}, "boss": {"admin", "until 20"},
		"some": {"operate", "shop-* bank", "books", "valid"}, "test": {"admin", "valid"},
	} {
		line := ""
		for l := range strings.Lines(list) {
			if strings.HasPrefix(l, name+" ") {
				line = l
			}
		}
		for _, part := range want {
			if !strings.Contains(line, part) {
				t.Errorf("tokens list says of %s %q, want %q", name, line, part)
			}
		}
	}
	if strings.Contains(list, "inboxd_") {
		t.Errorf("the list has a token's text:\n%s", list)
	}
}

// TestTokensThroughTheAPI: an admin of all sources and handlers needs no database, and nobody else manages tokens.
func TestTokensThroughTheAPI(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	create := func(line string) *rig.Instance {
		t.Helper()
		token := i.Command(t, 0, strings.Fields("tokens create "+line)...)
		return &rig.Instance{Admin: i.Admin, Token: strings.TrimSpace(token)}
	}
	team := create("team --role admin --source team-* --handler team-* --expires 1d")
	operator := create("worker --role operate")
	i.Expect(t, rig.ExitConflict, "tokens create team", `Another token has the name "team"`)
	i.Expect(t, rig.ExitNotFound, "tokens revoke nobody")
	for _, line := range []string{"tokens create more", "tokens list", "tokens revoke team"} {
		team.Expect(t, rig.ExitRefused, line, "limited")
		operator.Expect(t, rig.ExitRefused, line, "role admin")
	}
	team.Expect(t, 0, "sources create team-shop --provider stripe --mock")
	team.Expect(t, 0, "handlers create team-worker --pull --source team-shop", "ask an admin of all sources and handlers")

	// The printed command has the URL, and a name that is free.
	_, printed, _ := strings.Cut(i.Command(t, 0, "handlers", "create", "worker", "--pull", "--source", "*"), ": inboxd ")
	token := strings.TrimSpace(rig.Local(t, 0, append(strings.Fields(printed), "--token", i.Token)...))
	puller := &rig.Instance{Admin: i.Admin, Token: token}
	puller.Expect(t, rig.ExitRefused, "stats", "only pull the deliveries of the handler worker")

	i.Expect(t, rig.ExitUsage, "tokens create typo --pull wroker", "Did you mean worker?")
	i.Expect(t, 0, "tokens revoke worker", "revoked worker")
	operator.Expect(t, rig.ExitRefused, "stats")
	i.Expect(t, 0, "tokens list", "worker-2", "pull", "team-*", "until 20", "revoked 20")
	for _, flags := range [][]string{{"tokens", "list"}, {"tokens", "list", "--json"}} {
		if got, want := i.Command(t, 0, flags...), rig.Local(t, 0, append(flags, "--database-url", w.URL)...); got != want {
			t.Errorf("the API lists\n%s\nand the database\n%s", got, want)
		}
	}
	if n := w.Count(t, `SELECT count(*) FROM audit WHERE action LIKE 'token.%' AND token_id IS NOT NULL`); n != 4 {
		t.Errorf("the audit log names the admin's token in %d entries, want 4", n)
	}
}
