//go:build system

package commands_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// TestEmptyArgumentsWidenNothing passes what an unset variable of a shell leaves.
func TestEmptyArgumentsWidenNothing(t *testing.T) {
	t.Parallel()
	w, i := rig.ShopAndBooks(t)
	file := rig.YAMLFile(t, "inboxd.yaml", "sources: []")
	remote, database := " --url "+i.Admin+" --token "+i.Token, " --database-url "+w.URL
	for _, line := range []string{
		"tokens create worker --pull EMPTY" + database,
		"tokens create team --source EMPTY" + database,
		"tokens create team --handler=" + database,
		"archive replay 2026-01-31 --source EMPTY --archive " + t.TempDir() + database,
		"archive replay 2026-01-31 --message EMPTY --archive " + t.TempDir() + database,
		"archive replay 2026-01-31 --to-handler EMPTY --archive " + t.TempDir() + database,
		"parked discard --handler books --messages EMPTY" + remote,
		"parked done EMPTY --handler books" + remote,
		"parked retry --handler books --messages EMPTY" + remote,
		"deliveries retry --handler books --messages EMPTY" + remote,
		"replay --status DONE --source shop --to-handler EMPTY" + remote,
		"replay 1 --to-handler EMPTY" + remote,
		"messages erase --source shop --type EMPTY --reason r" + remote,
		"quarantine verify --refused-for EMPTY" + remote,
		"apply " + file + " --prune --owner EMPTY" + remote,
		"logout --profile EMPTY",
		"messages list --biz-key EMPTY" + remote,
		"messages export --type EMPTY" + remote,
		"deliveries done EMPTY --handler books --reason r" + remote,
		"handlers secrets rotate books --secret-file EMPTY" + remote,
		"handlers create all --source shop --pull --type EMPTY" + remote,
		"sources create open --provider none --from EMPTY" + remote,
		"sources create open2 --provider none --path-token-file EMPTY" + remote,
	} {
		args := strings.Fields(line)
		for n := range args {
			args[n] = strings.Replace(args[n], "EMPTY", "", 1)
		}
		if status, _, stderr := rig.Run(t, args...); status != rig.ExitUsage || !strings.Contains(stderr, " is empty") {
			t.Errorf("inboxd %s ended with %d: %s", strings.Join(args[:2], " "), status, stderr)
		}
	}

	// An empty value that is documented to remove a setting does that.
	for _, c := range []struct{ command, flag, value string }{
		{"handlers change books", "--expression", "body.amount == 4711"},
		{"handlers change books", "--default-content-type", "text/csv"},
		{"sources change shop", "--public-url", "https://hooks.example.com/shop"},
	} {
		for _, value := range []string{c.value, ""} {
			shown := i.Command(t, 0, append(strings.Fields(c.command), c.flag, value, "--json")...)
			if strings.Contains(shown, c.value) != (value != "") {
				t.Errorf("inboxd %s %s %q prints %s", c.command, c.flag, value, shown)
			}
		}
	}
}

//
//nolint:bodyclose // refused closes each body
func TestEmptyFieldsWidenNothing(t *testing.T) {
	t.Parallel()
	_, i := rig.ShopAndBooks(t)
	api, err := client.New(i.Admin, i.Token)
	if err != nil {
		t.Fatal(err)
	}
	refused := func(what string) func(*http.Response, error) {
		return func(response *http.Response, err error) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
			defer response.Body.Close()
			if response.StatusCode != http.StatusUnprocessableEntity {
				t.Errorf("%s: the status is %d, want 422", what, response.StatusCode)
			}
		}
	}
	ctx := t.Context()
	none := []string{}
	shop := new("shop")
	refused("sources")(api.CreateToken(ctx, client.NewToken{Name: "a", Role: "read", Sources: none}))
	refused("handlers")(api.CreateToken(ctx, client.NewToken{Name: "b", Role: "read", Handlers: none}))
	refused("pull")(api.CreateToken(ctx, client.NewToken{Name: "c", Role: "read", Pull: new("")}))
	refused("a job's messages")(api.CreateJob(ctx,
		client.NewJob{Action: "discard", Filter: client.JobFilter{Source: shop, Messages: none}}))
	refused("a replay's handlers")(api.ReplayMessage(ctx, "1", client.Replay{Handlers: none}))
	for what, filter := range map[string]client.ErasureFilter{
		"an erasure's messages":   {Source: shop, Messages: none},
		"an erasure's message":    {Source: shop, Messages: []string{""}},
		"an erasure's status":     {Source: shop, Status: []client.Status{}},
		"an erasure's expression": {Source: shop, Expression: new(" ")},
	} {
		refused(what)(api.CreateErasure(ctx, client.NewErasure{Filter: filter, Reason: new("r")}))
	}
	for what, filter := range map[string]client.QuarantineFilter{
		"ids": {Source: shop, IDs: none}, "refused_for": {RefusedFor: new("")}, "source": {Source: new("")},
	} {
		refused(what)(api.VerifyQuarantine(ctx, client.QuarantineVerification{Filter: filter}))
	}
}
