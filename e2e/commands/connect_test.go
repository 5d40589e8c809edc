//go:build system

package commands_test

import (
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/eventstest"
)

const appSecret = "whsec_Yx3kQ9mVb7Lr2TnW8cZd5HfJ"

func TestConnect(t *testing.T) {
	t.Parallel()
	stripe := eventstest.New(t, "stripe")
	w := rig.NewWorld(t)
	i := w.Start(t, rig.WithSheets(stripe))
	app := rig.NewDownstream(t, nil)
	to, secret := " --to "+app.URL, " --secret-file "+rig.TempFile(t, appSecret)
	team := rig.CreateToken(t, i, map[string]any{
		"name": "team", "role": "admin", "sources": []string{"team*"}, "handlers": []string{"team"},
	})
	asTeam := func(status int, line string) string {
		t.Helper()
		return rig.Local(t, status, strings.Fields(line+" --api "+i.Admin+" --token "+team)...)
	}

	// A dry run and a failure leave nothing behind, even if only the handler is refused.
	i.Expect(t, 0, "handlers create taken --source inboxd"+to)
	before := i.Command(t, 0, "export")
	file := i.Command(t, 0, strings.Fields("connect stripe --dry-run"+to+secret)...)
	i.Expect(t, rig.ExitConflict, "connect stripe --name taken"+to, "Another handler", "--name")
	i.Expect(t, rig.ExitConflict, "connect stripe --name taken --dry-run"+to, "Another handler")
	i.Expect(t, rig.ExitUsage, "connect stripe --to func:books", "http or https")
	i.Expect(t, rig.ExitUsage, "connect gitlab"+to, "variant", "signing-token")
	i.Expect(t, rig.ExitUsage, "connect paypal"+to, "webhook_id")
	i.Expect(t, rig.ExitUsage, "connect stripe --concurrency 0"+to, "concurrency")
	i.Expect(t, rig.ExitUsage, "connect outbox"+to, "must send webhooks")
	asTeam(rig.ExitRefused, "connect stripe --name team-2"+to)
	if after := i.Command(t, 0, "export"); after != before || strings.Contains(file, appSecret) {
		t.Fatalf("the dry run printed\n%s\nand the installation has\n%s", file, after)
	}

	rig.WantTexts(t, "the dry run", file, "  ordering: auto", "# concurrency: 10")
	i.Expect(t, 0, "connect stripe"+to, i.Public+"/in/stripe\n", "sources change stripe --secret-file")
	i.Expect(t, rig.ExitConflict, "connect stripe"+to+"/other", "Another source",
		"inboxd handlers change stripe"+to+"/other --retry\n", "inboxd connect stripe --source stripe --name NAME"+to)
	event := []byte(`{"id": "evt_1", "type": "invoice.paid"}`)
	for _, guess := range []string{appSecret, "", "***", inbox.MissingSecret.Reveal()} {
		if status, _ := rig.PostStripe(t, i, "stripe", guess, event); status != http.StatusServiceUnavailable {
			t.Errorf("without a secret, a request that is signed with %q got %d", guess, status)
		}
	}
	i.Expect(t, 0, "sources change stripe"+secret)
	if status, _ := rig.PostStripe(t, i, "stripe", appSecret, event); status != http.StatusOK {
		t.Errorf("with the secret, a request got %d", status)
	}
	i.Expect(t, 0, "apply --dry-run "+rig.YAMLFile(t, "stripe.yaml", file), "no differences")

	key := rig.TempFile(t, rig.ListedSource(stripe, "team")["api_key"].(string))
	line := "connect stripe --name team --concurrency 40 --api-key-file " + key + to + secret
	rig.WantTexts(t, "a team's dry run", asTeam(0, line+" --dry-run"),
		"on_gap: report", "concurrency: 40", "200 events a second")
	rig.WantTexts(t, "a team's connect", asTeam(0, line), "inboxd handlers ping team")
	rig.WantTexts(t, "the export", i.Command(t, 0, "export"), "api_key", "concurrency: 40")
	found := rig.Kinds(rig.Findings(t, "--production", "--api", i.Admin, "--token", team))
	if !slices.Contains(found, "not_examined") || slices.Contains(found, "no_spool") {
		t.Errorf("a team's doctor finds %v", found)
	}
	asTeam(rig.ExitNotFound, "doctor --accept no_spool")
	asTeam(rig.ExitNotFound, "connect stripe --source stripe --name team"+to)
}

func TestConnectIsShortAndPlain(t *testing.T) {
	t.Parallel()
	i := rig.NewWorld(t).Start(t)
	status, out := rig.RunInTerminal(t, "", "connect", "stripe", "--to", rig.NewDownstream(t, nil).URL,
		"--secret-file", rig.TempFile(t, appSecret), "--api", i.Admin, "--token", i.Token)
	inOrder := regexp.MustCompile(`(?s)Enter this URL.*valid signature.*4 days.*to 64.*inboxd export.*Warning: .*Next, `)
	if words := len(strings.Fields(out)); status != 0 || words > 180 || !inOrder.MatchString(out) {
		t.Errorf("connect ends with %d, and prints %d words:\n%s", status, words, out)
	}
	if terms := regexp.MustCompile(`sheet|variant|tenant|gap|breaker|parked`).FindAllString(out, -1); terms != nil {
		t.Errorf("connect uses the unexplained terms %q", terms)
	}
}

func TestDoctorProduction(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t, rig.Healthy)
	app := rig.NewDownstream(t, nil)
	open := func(at *rig.Instance) []client.Finding {
		t.Helper()
		found := rig.Findings(t, "--production", "--api", at.Admin, "--token", at.Token)
		return slices.DeleteFunc(found, func(f client.Finding) bool {
			return f.Severity == client.SeverityNote || len(f.Actions) == 0 || f.Actions[0].Operation != "AcceptFinding"
		})
	}
	want := func(at *rig.Instance, kinds string) {
		t.Helper()
		if got := strings.Join(rig.Kinds(open(at)), " "); got != kinds {
			t.Fatalf("doctor --production finds %q, want %q", got, kinds)
		}
	}
	const (
		ofInstallation = "no_spool no_alerts no_heartbeat"
		ofSource       = " mock_secret"
		ofHandler      = " old_defaults"
	)
	i.Expect(t, 0, "sources create shop --provider stripe --mock")
	create := "handlers create books --source shop --to " + app.URL + oldSettings
	storeAsOld(t, w, i, create)
	want(i, ofInstallation+ofSource+ofHandler)
	if plain := rig.Kinds(i.Findings(t)); slices.Contains(plain, "no_spool") {
		t.Errorf("doctor finds %v", plain)
	}

	// An acceptance ends when it is reopened, and with its handler.
	i.Expect(t, 0, "doctor --accept no_spool --accept old_defaults:handler:books")
	want(i, "no_alerts no_heartbeat"+ofSource)
	i.Expect(t, 0, "doctor --reopen no_spool")
	i.Expect(t, 0, "audit", "finding.accept", "finding.reopen")
	i.Expect(t, 0, "handlers delete books")
	storeAsOld(t, w, i, create)
	want(i, ofInstallation+ofSource+ofHandler)

	// Each command removes its finding.
	typed := strings.NewReplacer("inboxd sources", "sources", "inboxd handlers", "handlers", "'", "",
		"--secret-file -", "--secret-file "+rig.TempFile(t, appSecret), "--to-file -", "--to "+app.URL+"/alerts")
	for _, f := range open(i) {
		if !strings.HasPrefix(f.Commands[0], "inboxd setup") {
			i.Expect(t, 0, typed.Replace(f.Commands[0]))
		}
	}
	want(i, "no_spool no_heartbeat")

	_ = i.Stop() // the end of the test checks the error
	safe := func(c *gateway.Config) { c.Settings.Spool, c.Settings.HeartbeatURL = "file://"+t.TempDir(), app.URL }
	i = w.Start(t, safe)
	want(i, "spool_temporary")
	i.Expect(t, 0, "doctor --accept spool_temporary")
	want(i, "")
	admin := w.Start(t, rig.OnlyAdmin)
	rig.Eventually(t, "an instance for the API sees the other's safeguards", func() bool { return len(open(admin)) == 0 })
	w.Start(t, safe)
	rig.Eventually(t, "two folders are found", func() bool {
		return slices.Contains(rig.Kinds(open(i)), "spools_differ")
	})
}

func TestConnectPrintsBriefWarnings(t *testing.T) {
	t.Parallel()
	i := rig.NewWorld(t).Start(t, func(c *gateway.Config) { c.Settings.PublicURL = "https://inbox.example" })
	for provider, test := range map[string]struct{ secret, brief, omits string }{
		"paddle":    {"pdl_ntfset_" + strings.Repeat("k", 40), "X-Forwarded-For", "--credentials-file"},
		"shopify":   {strings.Repeat("k", 32), "X-Shopify-Topic, so keep", "has no path token"},
		"chargebee": {"hook:" + strings.Repeat("k", 24), "can then forge", ""},
	} {
		connect := []string{"connect", provider, "--secret-file", rig.TempFile(t, test.secret), "--to"}
		stdout, stderr := i.Say(t, 0, append(connect, rig.NewDownstream(t, nil).URL)...)
		out := stdout + stderr
		words := len(strings.Fields(out))
		isLong := test.omits != "" && strings.Contains(out, test.omits)
		if words > 140 || !strings.Contains(out, test.brief) || isLong {
			t.Errorf("connect %s prints %d words, want at most 140, with %q:\n%s", provider, words, test.brief, out)
		}

		stdout, _ = i.Say(t, 0, append(connect, rig.NewDownstream(t, nil).URL, "--json", "--name", provider+"2")...)
		if !strings.Contains(stdout, test.brief) {
			t.Errorf("connect %s --json lacks %q: %s", provider, test.brief, stdout)
		}
	}
}
