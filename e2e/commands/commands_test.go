//go:build system

package commands_test

import (
	"bytes"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/program"
)

// TestCommandsOverTheAPI uses the commands as an operator does: it creates a source, acts on a parked delivery, and
// reads the output meant for scripts.
func TestCommandsOverTheAPI(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	command := func(want int, args ...string) string {
		t.Helper()
		return i.Command(t, want, args...)
	}

	secret := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(secret, []byte(rig.ShopSecret+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	create := []string{
		"sources", "create", "shop", "--provider", "hmac", "--secret-file", secret, "--settings",
		`{"signature": {"in": "header:X-Signature"}, "message_id": ["{header:X-Id}"], "message_type": ["{header:X-Type}"]}`,
	}
	command(0, create...)
	command(rig.ExitConflict, create...)
	command(rig.ExitUsage, "sources", "create", "Not A Name", "--provider", "none")
	command(1, "sources", "create", "plain", "--provider", "none", "--secret-ref", "the secret itself")
	command(0, "sources", "change", "shop", "--body-limit", "1000")
	if out := command(0, "sources", "list"); !strings.Contains(out, "shop") || strings.Contains(out, rig.ShopSecret) {
		t.Errorf("sources list:\n%s", out)
	}

	down := rig.NewDownstream(t, func(w http.ResponseWriter, _ *http.Request, _ []byte) {
		w.WriteHeader(http.StatusTeapot)
		_, _ = w.Write([]byte("no coffee here\n"))
	})
	rig.RegisterHandler(t, i, "books", down.URL, map[string]any{"permanent_statuses": []int{http.StatusTeapot}})
	ids := []string{"first", "second", "third"}
	for _, id := range ids {
		if status, _, err := rig.PostShop(t.Context(), http.DefaultClient, i.Public, id,
			[]byte("{}")); status != http.StatusOK {
			t.Fatalf("%d %v", status, err)
		}
	}
	parked := func(args ...string) []client.Delivery {
		t.Helper()
		var found rig.List[client.Delivery]
		if err := json.Unmarshal([]byte(command(0, append([]string{"parked", "list", "--json"}, args...)...)),
			&found); err != nil {
			t.Fatal(err)
		}
		return found.Items
	}
	rig.Eventually(t, "all are parked", func() bool { return len(parked("--all")) == len(ids) })
	if n := len(parked("--limit", "2")); n != 2 {
		t.Errorf("--limit 2 gives %d", n)
	}

	all := parked()
	seq := strconv.FormatInt(all[0].ClaimSeq, 10)
	command(rig.ExitConflict, "parked", "discard", all[0].ID, "--claim-seq", strconv.FormatInt(all[0].ClaimSeq+1, 10))
	command(0, "parked", "discard", all[0].ID, "--claim-seq", seq, "--reason", "test")
	command(rig.ExitConflict, "parked", "discard", all[0].ID, "--claim-seq", seq)
	command(0, "parked", "done", all[1].ID, "--claim-seq", strconv.FormatInt(all[1].ClaimSeq, 10))
	command(0, "parked", "retry", all[2].ID, "--claim-seq", strconv.FormatInt(all[2].ClaimSeq, 10))
	for range 2 { // a plan leaves it to be planned again, and replayed
		if out := command(0, "replay", all[0].Message, "--dry-run"); !strings.Contains(out, all[0].ID) ||
			!strings.Contains(out, "PENDING") {
			t.Errorf("the plan of a replay:\n%s", out)
		}
	}
	command(0, "replay", all[0].Message, "--to-handler", "books")
	if out := command(0, "messages", "list", "--source", "shop"); strings.Count(out, "shop") != len(ids) {
		t.Errorf("messages list:\n%s", out)
	}
	for _, args := range [][]string{
		{"messages", "get", all[0].Message},
		{"deliveries", "get", all[0].ID},
		{"deliveries", "list"},
		{"lookup", all[0].MessageID},
	} {
		if out := command(0, args...); !strings.Contains(out, all[0].MessageID) {
			t.Errorf("%v:\n%s", args, out)
		}
	}
	if out := command(0, "messages", "get", all[0].Message); !strings.Contains(out, "X-Type") ||
		!strings.Contains(out, "***") {
		t.Errorf("messages get shows no headers, or the signature:\n%s", out)
	}
	if out := command(0, "messages", "get", all[0].Message, "--body"); out != "{}" {
		t.Errorf("messages get --body gives %q, want what was posted", out)
	}
	// Both say how long the attempt took and what the handler answered.
	attempt := regexp.MustCompile(`answered 418 in [0-9.]+[µm]?s: no coffee here\n`)
	if out := command(0, "messages", "timeline", all[0].Message); !strings.Contains(out, "discarded") ||
		!attempt.MatchString(out) {
		t.Errorf("timeline:\n%s", out)
	}
	if out := command(0, "deliveries", "get", all[0].ID); !attempt.MatchString(out) {
		t.Errorf("deliveries get:\n%s", out)
	}

	command(rig.ExitNotFound, "messages", "get", "999999")
	command(rig.ExitUsage, "messages", "list", "--status", "NONE")
	command(0, "sources", "delete", "shop")
	command(rig.ExitNotFound, "sources", "get", "shop")
	var out bytes.Buffer
	if status := program.Run(t.Context(), []string{"sources", "list", "--url", i.Admin, "--token", "wrong"}, &out, &out,
		nil); status != rig.ExitRefused {
		t.Errorf("a wrong token: %d, want %d", status, rig.ExitRefused)
	}
}

// TestListsOverPages reads lists of more than one page of the API.
func TestListsOverPages(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	const n = 1203
	w.Exec(t, `
INSERT INTO inbox_message (id, received_at, source_id, message_id, message_type, content_type, headers, body)
SELECT nextval('inbox_message_id'), now(), 1, 'm' || i, 'paid', '', '', '' FROM generate_series(1, $1) AS i`, n)
	for _, test := range []struct {
		args []string
		want int
	}{
		{[]string{"--all"}, n},
		{[]string{"--limit", "701"}, 701},
		{[]string{"--limit", "500"}, 500},
		{[]string{"--limit", "5000"}, n},
		{nil, 50},
		{[]string{"--all", "--type", "unpaid"}, 0},
	} {
		var found rig.List[client.Message]
		if err := json.Unmarshal([]byte(i.Command(t, 0, append([]string{"messages", "list", "--json"}, test.args...)...)),
			&found); err != nil {
			t.Fatal(err)
		}
		if len(found.Items) != test.want || found.Items == nil {
			t.Errorf("messages list %q has %d items, want %d", test.args, len(found.Items), test.want)
		}
		for k, m := range found.Items {
			if want := "m" + strconv.Itoa(n-k); m.MessageID != want {
				t.Fatalf("messages list %q has %s as item %d, want %s", test.args, m.MessageID, k, want)
			}
		}
	}
	i.Command(t, 1, "messages", "list", "--limit", "0")
}

// TestSecretFromStandardInput passes a source's secret on standard input, as a script does.
func TestSecretFromStandardInput(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	create := func(secret string, args ...string) (string, error) {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), os.Args[0],
			append([]string{"sources", "create", "shop", "--url", i.Admin, "--secret-file", "-"}, args...)...)
		cmd.Env = append(os.Environ(), rig.AsInboxd+"=1", "INBOXD_TOKEN="+i.Token)
		cmd.Stdin = strings.NewReader(secret)
		out, err := cmd.CombinedOutput()
		if len(secret) > 1 && bytes.Contains(out, []byte(strings.TrimSpace(secret))) {
			t.Errorf("the secret is printed: %s", out)
		}
		return string(out), err
	}
	shop := []string{
		"--provider", "hmac", "--settings",
		`{"signature": {"in": "header:X-Signature"}, "message_id": ["{header:X-Id}"], "message_type": ["{header:X-Type}"]}`,
	}
	for _, bad := range []string{"", "\n", strings.Repeat("x", gateway.MaxSecretFile+1)} {
		if out, err := create(bad, shop...); err == nil || !strings.Contains(out, "the secret in - is empty or longer") {
			t.Errorf("a secret of %d bytes: %v %s", len(bad), err, out)
		}
	}
	if out, err := create(rig.ShopSecret+"\n", shop...); err != nil {
		t.Fatalf("%v %s", err, out)
	}
	i.Post(t, "signed with it")
}

// TestCommandOfANewerRelease: an instance refuses unknown parameters. So list commands send only the parameters that
// the user gave, and work with an instance of an older release.
func TestCommandOfANewerRelease(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := *w.Start(t)
	target, err := url.Parse(i.Admin)
	if err != nil {
		t.Fatal(err)
	}
	proxy := httptest.NewServer(&httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(target)
		query := r.In.URL.Query()
		query.Del("limit")
		if len(query) > 0 {
			t.Errorf("%s is asked with %v", r.In.URL.Path, query)
		}
	}})
	t.Cleanup(proxy.Close)
	i.Admin = proxy.URL
	for _, list := range []string{"messages", "deliveries", "quarantine", "jobs"} {
		i.Command(t, 0, list, "list")
	}
}
