//go:build system

package commands_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/providers"
)

func postEvents(t *testing.T, i *rig.Instance, secret string, want int, types ...string) {
	t.Helper()
	for n, messageType := range types {
		body := fmt.Appendf(nil, `{"id": "evt_%s_%d", "type": %q}`, messageType, n, messageType)
		if status, _ := rig.PostStripe(t, i, "stripe", secret, body); status != want {
			t.Fatalf("%s got %d, want %d", body, status, want)
		}
	}
}

// connected returns an instance on which inboxd connect stripe has run.
func connected(t *testing.T, to string) (*rig.World, *rig.Instance) {
	t.Helper()
	w := rig.NewWorld(t)
	i := w.Start(t, rig.Healthy)
	i.Expect(t, 0, "connect stripe --to "+to+" --secret-file "+rig.TempFile(t, appSecret))
	return w, i
}

func safeguards(t *testing.T, i *rig.Instance) []client.Finding {
	t.Helper()
	var missing client.FindingList
	i.Call(t, http.MethodGet, "/safeguards", nil, &missing)
	return missing.Items
}

func TestStartOver(t *testing.T) {
	t.Parallel()
	_, i := connected(t, "http://"+rig.FreeAddresses(t, 1)[0])
	postEvents(t, i, appSecret, http.StatusOK, "a", "a", "a", "a", "a")
	const replay = "replay --handler stripe~1 --status DISCARDED --to-handler "
	i.Expect(t, 0, "handlers delete stripe --discard-unfinished",
		"discarded: 5.", "don't delete their source", "inboxd "+replay+"NEW\n")
	app := rig.NewDownstream(t, nil)
	second := rig.NewDownstream(t, nil)
	i.Expect(t, rig.ExitConflict, "connect stripe --to "+app.URL, "To add a handler to the source")
	i.Expect(t, 0, "connect stripe --source stripe --name app --to "+app.URL,
		"Created the handler app", "order of arrival")
	i.Expect(t, 0, "export", "ordering: auto")
	i.Expect(t, 0, replay+"app")
	rig.Eventually(t, "the new handler gets them", func() bool { return app.Distinct() == 5 })

	add := "connect stripe --source stripe --name crm --to " + second.URL
	i.Expect(t, rig.ExitUsage, add+" --variant v1", "keeps the source's")
	i.Expect(t, rig.ExitUsage, strings.Replace(add, "connect stripe", "connect paddle", 1), "must be stripe")
	i.Expect(t, rig.ExitNotFound, strings.Replace(add, "source stripe", "source strip", 1), "strip")
	if file := i.Command(t, 0, strings.Fields(add+" --dry-run")...); strings.Contains(file, "provider: stripe") {
		t.Errorf("the file would change the source:\n%s", file)
	}
	i.Expect(t, 0, add, "crm matches 5 stored messages", "crm gets every type", "handlers change crm --type TYPE")
	postEvents(t, i, appSecret, http.StatusOK, "b")
	rig.Eventually(t, "both get a new event", func() bool { return app.Distinct() == 6 && second.Distinct() == 1 })
	for _, f := range safeguards(t, i) {
		if f.Handler != nil {
			t.Errorf("after connect: %s", f.Problem)
		}
	}
}

func TestNewURLAndSecret(t *testing.T) {
	t.Parallel()
	_, i := connected(t, rig.NewDownstream(t, nil).URL)
	i.Expect(t, 0, "sources change stripe --new-path-token", "The former URL now gets 404")
	i.Expect(t, 0, "sources change stripe --new-path-token", "The former URL works until 2")
	i.Expect(t, 0, "sources secrets rotate stripe --secret-file "+rig.TempFile(t, appSecret+"2"),
		"Give the new secret to the app of the handler stripe too, within 24h")
}

func TestRolledSecret(t *testing.T) {
	t.Parallel()
	app := rig.NewDownstream(t, nil)
	_, i := connected(t, app.URL)
	const rolled = "whsec_Rb6tN2wKq8Dm4XhC7vPs3GzL"
	postEvents(t, i, rolled, http.StatusUnauthorized, "a", "a", "a")
	postEvents(t, i, rolled+"forged", http.StatusUnauthorized, "b")
	i.Quarantined(t, 4)
	i.Expect(t, 0, "sources secrets add stripe --secret-file "+rig.TempFile(t, rolled),
		"would now pass: 3.", "inboxd quarantine verify --source stripe")
	postEvents(t, i, rolled, http.StatusOK, "c")
	rig.Eventually(t, "the leader reviews the quarantine", func() bool {
		return i.RunTask(t, "quarantine_review") == nil
	})
	if f := i.FindingWith(t, "requests_acceptable", "3 requests"); f.Severity != client.SeverityWarning {
		t.Errorf("the finding is %+v", f)
	}
	i.Expect(t, 0, "sources get stripe", "degraded")
	i.Command(t, 0, "quarantine", "verify", "--source", "stripe")
	i.AwaitNoFinding(t, "requests_acceptable")
	rig.Eventually(t, "the app gets them", func() bool { return app.Distinct() == 4 })
}

func TestWarningsOfConnect(t *testing.T) {
	t.Parallel()
	app := rig.NewDownstream(t, func(w http.ResponseWriter, r *http.Request, _ []byte) {
		if r.URL.Path == "/https" && r.Header.Get("X-Forwarded-Proto") != "https" {
			http.Redirect(w, r, "https://"+r.Host+"/https", http.StatusMovedPermanently)
		} else if r.URL.Path == "/strict" {
			w.WriteHeader(http.StatusBadRequest)
		}
	})
	_, i := connected(t, app.URL+"/strict")
	for line, want := range map[string]string{
		"supabase --variant auth-hook":   "allows every login",
		"mpesa":                          "because it contains mpesa",
		"mpesa --name daraja":            "accept every payment",
		"slack":                          "empty answer",
		"twilio":                         "empty TwiML",
		"discord --variant interactions": "deferred answer",
		"plaid":                          "the app's check fails",
		"yookassa":                       "/in/yookassa?token=SECRET\nReplace SECRET",
		"mollie":                         "inboxd sources change mollie --variant classic-token",
		"adyen --name pay":               "inboxd handlers change pay --credentials-file -",
		"square":                         "inboxd handlers change square --signed-url",
		"shopify":                        "callbackUrl",
		"none":                           "The provider token",
		"github --to " + app.URL + "/hook/{type}": "inboxd handlers change github --type-in-url",
	} {
		if !strings.Contains(line, "--to") {
			line += " --to " + app.URL
		}
		i.Expect(t, 0, "connect "+line, want)
	}
	i.Expect(t, 0, "sources change mollie --variant classic-token --lookup-key {form:id} --secret-file "+
		rig.TempFile(t, appSecret), "/in/mollie?token=SECRET")

	warned := func() (names []string) {
		for _, f := range safeguards(t, i) {
			if f.Kind == "answer_decides" || f.Kind == "app_check_fails" {
				names = append(names, rig.OrEmpty(f.Source)+rig.OrEmpty(f.Handler))
			}
		}
		return slices.Sorted(slices.Values(names))
	}
	want := []string{"daraja", "discord", "mpesa", "plaid", "slack", "supabase", "twilio"}
	if got := warned(); !slices.Equal(got, want) {
		t.Errorf("doctor --production warns of %v, want %v", got, want)
	}
	postEvents(t, i, appSecret, http.StatusOK, "issuing_authorization.request")
	if !slices.Contains(warned(), "stripe") {
		t.Error("doctor --production doesn't warn after a request of Stripe Issuing")
	}

	i.Expect(t, 1, "handlers ping stripe", appChecks)
	i.Expect(t, 0, "handlers change stripe --to "+app.URL+"/https")
	const header = `{"headers": [{"name": "X-Forwarded-Proto", "value": "https"}]}`
	i.Expect(t, 1, "handlers ping stripe", "echo '"+header+"' | inboxd handlers change stripe --credentials-file -")
	i.Expect(t, 0, "handlers change stripe --credentials-file "+rig.TempFile(t, header))
	i.Expect(t, 0, "handlers ping stripe")
}

func TestTokenInAHeader(t *testing.T) {
	t.Parallel()
	const token = "Hq7mZ2vR8kLx4TnB"
	var got rig.LockedBuffer
	app := rig.NewDownstream(t, func(_ http.ResponseWriter, r *http.Request, _ []byte) {
		fmt.Fprintln(&got, r.Header.Get("X-Carrier-Key"))
	})
	w := rig.NewWorld(t)
	i := w.Start(t)
	i.Expect(t, 0, `connect token --name carrier --settings {"signature":{"in":"header:X-Carrier-Key"}} --to `+app.URL+
		" --secret-file "+rig.TempFile(t, token), i.Public+"/in/carrier\n")
	for sent, want := range map[string]int{token: http.StatusOK, "": http.StatusUnauthorized} {
		status := i.PostSigned(t, &providers.Request{
			Method: http.MethodPost, Path: "/in/carrier", Header: http.Header{"X-Carrier-Key": {sent}},
			Body: []byte(`{"parcel": "A100", "status": "DELIVERED"}`),
		})
		if status != want {
			t.Errorf("the token %q got %d, want %d", sent, status, want)
		}
	}
	rig.Eventually(t, "the app gets the token", func() bool { return got.String() == token+"\n" })
	if shown := i.Command(t, 0, "messages", "list", "--text", token, "--json"); strings.Contains(shown, "carrier") {
		t.Errorf("the token is stored with the message: %s", shown)
	}
}

func TestSilentAfterIsSuggested(t *testing.T) {
	t.Parallel()
	w, i := connected(t, rig.NewDownstream(t, nil).URL)
	suggested := func() string {
		found := safeguards(t, i)
		at := slices.IndexFunc(found, func(f client.Finding) bool { return f.Kind == "no_silent_after" })
		if at < 0 || found[at].Severity != client.SeverityNote {
			return ""
		}
		return strings.TrimPrefix(found[at].Commands[0], "inboxd ")
	}
	i.Expect(t, 0, "handlers pause stripe")
	postEvents(t, i, appSecret, http.StatusOK, slices.Repeat([]string{"a"}, 12)...)
	if suggested() != "" {
		t.Errorf("a moment of history leads to: %s", suggested())
	}
	w.Exec(t, `SELECT make_partition('inbox_message', (now() AT TIME ZONE 'UTC')::date - d)
FROM generate_series(1, 12) AS d`)
	w.Exec(t, `UPDATE inbox_message
SET received_at = now() - interval '20 h' * ((SELECT max(id) FROM inbox_message) - id)`)
	if got, want := suggested(), "sources change stripe --silent-after 41h"; got != want {
		t.Fatalf("the suggestion is %q, want %q", got, want)
	}
	i.Expect(t, 0, suggested())
	if suggested() != "" {
		t.Error("the note outlasts its command")
	}
}
