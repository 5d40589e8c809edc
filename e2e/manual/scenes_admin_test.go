//go:build system

package manual_test

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/testing/installed"
)

// adminScenes belong to the guides on alerts, access, secrets and backups.
var adminScenes = scenes{
	"guides/get-alerts":                 fakeSlack,
	"guides/get-alerts#add-a-heartbeat": checkSlackAndFakeHeartbeat,
	"guides/get-alerts#end":             awaitHeartbeat,

	"guides/give-access#sign-in":              moveToAdasMachine,
	"guides/give-access#take-the-access-away": checkAdasRole,
	"guides/give-access#end":                  checkRevokedAndScopedTokens,

	"guides/rotate-a-secret":              pasteSecondSecret,
	"guides/rotate-a-secret#after-a-leak": checkOverlapAndPasteThirdSecret,
	"guides/rotate-a-secret#end":          checkOnlyThirdSecretWorks,

	"guides/back-up":              mountBackupDisks,
	"guides/back-up#restore-them": loseDatabaseAndKey,
	"guides/back-up#switch-to-the-restored-database": func(t *testing.T, r *reader) {
		i := &rig.Instance{}
		i.Public = "http://" + r.public
		event := []byte(`{"id": "evt_2", "type": "payment_intent.succeeded"}`)
		status, header := rig.PostStripe(t, i, "shop", secondShopSecret, event)
		if status != http.StatusOK || header.Get("Inbox-Spooled") == "" {
			t.Errorf("during the restore, a webhook got %d and %v", status, header)
		}
	},
	"guides/back-up#end": checkRestoredSource,

	"guides/run-a-drill": prepareDrill,
}

// pasteAfter gives the text as standard input to the commands that have these words.
func pasteAfter(t *testing.T, r *reader, words, text string) {
	t.Helper()
	r.replace(words, words+" <"+rig.TempFile(t, text+"\n"))
}

// alertLog is the file in which the fake Slack and the fake heartbeat service record their requests.
const alertLog = "alert-requests"

func fakeSlack(t *testing.T, r *reader) {
	log, err := os.Create(filepath.Join(r.home, alertLog))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = log.Close() })
	r.serve(func(w http.ResponseWriter, req *http.Request) {
		body, _ := io.ReadAll(req.Body)
		_, _ = fmt.Fprintf(log, "%s %s %s\n", req.Method, req.URL.Path, body)
		_, _ = io.WriteString(w, "ok")
	})
	r.replace("https://hooks.slack.com", r.appURL)
	pasteAfter(t, r, "--to-file -", r.appURL+"/services/T1/B1/secret")
}

func checkSlackAndFakeHeartbeat(t *testing.T, r *reader) {
	rig.WantTexts(t, "Slack's requests", r.run(t, "cat ~/"+alertLog), "POST /services/T1/B1/secret", `"plain_text"`)
	r.replace("https://hc-ping.com", r.appURL)
}

func awaitHeartbeat(t *testing.T, r *reader) {
	r.run(t, "kill $!; wait; inboxd serve --env-file ~/.local/state/inboxd/env &")
	r.await(t, "cat ~/"+alertLog, "GET /your-check")
}

// lastToken returns the token that the page's latest block has printed.
func lastToken(t *testing.T, r *reader) string {
	t.Helper()
	printed := string(rig.ReadFile(t, filepath.Join(r.scripts, fmt.Sprint(r.count, ".out"))))
	token := regexp.MustCompile(`(?m)^\S{30,}$`).FindString(printed)
	if token == "" {
		t.Fatalf("no token in:\n%s", printed)
	}
	return token
}

func moveToAdasMachine(t *testing.T, r *reader) {
	r.replace("https://inboxd.example.com", "http://"+r.admin)
	pasteAfter(t, r, "inboxd login", lastToken(t, r))
	r.run(t, "export INBOXD_CONFIG_DIR=~/ada")
}

func checkAdasRole(t *testing.T, r *reader) {
	r.run(t, "inboxd handlers pause books")
	if output, ok := r.try(t, "inboxd sources create other --provider stripe --mock"); ok {
		t.Errorf("Ada can create a source:\n%s", output)
	}
	rig.WantTexts(t, "Ada's changes", r.run(t, "unset INBOXD_CONFIG_DIR; inboxd audit --actor ada"), "books")
}

func checkRevokedAndScopedTokens(t *testing.T, r *reader) {
	team := "export INBOXD_TOKEN=" + lastToken(t, r) + "\n"
	if output, ok := r.try(t, "INBOXD_CONFIG_DIR=~/ada inboxd messages list"); ok {
		t.Errorf("Ada's revoked token lists messages:\n%s", output)
	}
	listed := r.run(t, team+"inboxd sources create payments-stripe --provider stripe --mock >/dev/null\n"+
		"inboxd sources list")
	if !strings.Contains(listed, "payments-stripe") || strings.Contains(listed, "shop") {
		t.Errorf("the team's token lists\n%s\nwant only its own source", listed)
	}
}

// The secrets that the source shop has in turn.
const (
	firstShopSecret  = "whsec_Yx3kQ9mVb7Lr2TnW8cZd5HfJ"
	secondShopSecret = "whsec_Rb6tN2wKq8Dm4XhC7vPs3GzL"
	thirdShopSecret  = "whsec_Fj5cW9zTn3Hk7QrM2xBd8VgS"
)

func pasteSecondSecret(t *testing.T, r *reader) {
	r.run(t, "echo "+firstShopSecret+" | inboxd sources secrets rotate shop --secret-file - --overlap 0s")
	pasteAfter(t, r, "--secret-file -", secondShopSecret)
}

// checkEarlierSecrets waits until the source accepts the newest secret. Then it must answer the others with the status.
func checkEarlierSecrets(t *testing.T, r *reader, want int, newest string, earlier ...string) {
	t.Helper()
	i := &rig.Instance{}
	i.Public = "http://" + r.public
	post := func(secret string) int {
		status, _ := rig.PostStripe(t, i, "shop", secret, []byte(`{"id": "evt_1", "object": "event", "type": "ping"}`))
		return status
	}
	rig.Eventually(t, "shop accepts its new secret", func() bool { return post(newest) == http.StatusOK })
	for _, secret := range earlier {
		if got := post(secret); got != want {
			t.Errorf("the answer to %s = %d, want %d", secret, got, want)
		}
	}
}

func checkOverlapAndPasteThirdSecret(t *testing.T, r *reader) {
	checkEarlierSecrets(t, r, http.StatusOK, secondShopSecret, firstShopSecret)
	pasteAfter(t, r, "--secret-file -", thirdShopSecret)
}

func checkOnlyThirdSecretWorks(t *testing.T, r *reader) {
	checkEarlierSecrets(t, r, http.StatusUnauthorized, thirdShopSecret, firstShopSecret, secondShopSecret)
}

func mountBackupDisks(t *testing.T, r *reader) {
	installed.Program(t, "pg_dump")
	r.replace("/mnt/vault", t.TempDir())
	r.replace("/mnt/backups", t.TempDir())
	r.run(t, "echo "+secondShopSecret+" | inboxd sources secrets add shop --secret-file -")
}

// loseDatabaseAndKey leaves nothing that could stand in for the backup, and creates the empty database.
func loseDatabaseAndKey(t *testing.T, r *reader) {
	rig.Eventually(t, "the server owns its spool", func() bool {
		_, ok := r.try(t, "grep -rq lineage ~/.local/state/inboxd/spool")
		return ok
	})
	r.run(t, "rm ~/.local/state/inboxd/secret-keys ~/.local/state/inboxd/env")
	// Before PostgreSQL 15, the schema public belongs to the superuser, so the role can't drop it.
	rig.WorldAt(t, r.databaseURL).Exec(t, `DROP OWNED BY current_user CASCADE`)
	r.replace("postgres://inboxd@localhost/restored", "'"+r.databases.empty(t)+"'")
}

// checkRestoredSource: the source verifies an event with its encrypted secret, and the handler gets it.
func checkRestoredSource(t *testing.T, r *reader) {
	rig.WantTexts(t, "inboxd send", r.run(t, "inboxd send shop --yes"), "200 OK")
	r.await(t, "inboxd messages list --source shop | grep -c DONE", "3")
}

// prepareDrill creates the empty database, and finds ports for the copy.
func prepareDrill(t *testing.T, r *reader) {
	mountBackupDisks(t, r)
	ports := rig.FreeAddresses(t, 2)
	r.replace("postgres://inboxd@localhost/drill", "'"+r.databases.empty(t)+"'")
	r.replace("127.0.0.1:8090", ports[0])
	r.replace("127.0.0.1:8091", ports[1])
	r.servers.Store(ports[1], true)
	r.replace("$TOKEN", rig.WorldAt(t, r.databaseURL).Token)
}
