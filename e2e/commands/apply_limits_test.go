//go:build system

package commands_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/testing/long"
)

var applyEntries = flag.Int("apply-entries", long.Or(20, 100), "the number of entries in TestApplyOfManyEntries")

// asTeam returns the instance with an admin's token for the names that begin with "a-".
func asTeam(t *testing.T, i *rig.Instance) *rig.Instance {
	t.Helper()
	var created client.CreatedToken
	i.Call(t, http.MethodPost, "/tokens",
		map[string]any{"name": "team", "role": "admin", "sources": []string{"a-*"}, "handlers": []string{"a-*"}}, &created)
	team := *i
	team.Token = created.Secret
	return &team
}

// TestApplyOfManyEntries creates, changes and prunes a team's entries. With -v, it prints how long each step takes.
func TestApplyOfManyEntries(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	team := asTeam(t, w.Start(t))
	sources, handlers := "sources:\n", "handlers:\n"
	for n := range *applyEntries / 2 {
		sources += fmt.Sprintf("- {name: a-%d, provider: none, mock: true, rate_limit: NUMBER}\n", n)
		handlers += fmt.Sprintf("- {name: a-%d, url: 'http://127.0.0.1:9', sources: [a-%[1]d], concurrency: NUMBER}\n", n)
	}
	for _, step := range []struct{ name, file string }{
		{"create", strings.ReplaceAll(sources+handlers, "NUMBER", "1")},
		{"change", strings.ReplaceAll(sources+handlers, "NUMBER", "2")},
		{"prune", "sources: []"},
	} {
		const version = `SELECT version FROM snapshot_version`
		before := w.Count(t, version)
		began := time.Now()
		applyText(t, team, exitDifferences, step.file, prune+" --dry-run")
		planned := time.Now()
		applyText(t, team, 0, step.file, prune)
		t.Logf("%s: the dry run took %v, and the apply %v", step.name, planned.Sub(began), time.Since(planned))
		// Each update of the version in one transaction is slower than the one before.
		if n := w.Count(t, version) - before; n != 2 {
			t.Errorf("%s: the version rose by %d, want once for each table", step.name, n)
		}
		applyText(t, team, 0, step.file, prune, "no differences")
		if n := w.Count(t, version) - before; n > 2 {
			t.Errorf("%s: an apply without differences changed the version", step.name)
		}
	}
}

func TestDryRunLocksNothing(t *testing.T) {
	t.Parallel()
	w, i := rig.ShopAndBooks(t)
	applyText(t, i, 0,
		"sources: [{name: old, provider: none, mock: true}]\nhandlers: [{name: old, pull: true, sources: [old]}]", "")
	tx, err := w.Pool.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = tx.Rollback(t.Context()) }()
	// EXCLUSIVE conflicts with every write and every row lock.
	if _, err := tx.Exec(t.Context(), `SELECT pg_advisory_xact_lock(hashtextextended('inboxd.apply', 0));
		LOCK source, handler, snapshot_version, audit, token IN EXCLUSIVE MODE`); err != nil {
		t.Fatal(err)
	}
	done := make(chan int, 1)
	file := rig.YAMLFile(t, "inboxd.yaml", shopAndBooksFile+
		"  - {name: new, pull: true, sources: [new]}\n---\nsources: [{name: new, provider: none, mock: true}]")
	go func() {
		status, _, _ := rig.Run(t, "apply", file, "--dry-run", "--prune", "--owner", "inboxd",
			"--url", i.Admin, "--token", i.Token)
		done <- status
	}()
	rig.Eventually(t, "the dry run ends or waits", func() bool { return len(done) > 0 || w.Count(t, countLockWaits) > 0 })
	if len(done) == 0 {
		t.Error("the dry run waits for a lock")
		_ = tx.Rollback(t.Context())
	}
	if status := <-done; status != exitDifferences {
		t.Errorf("the dry run ended with %d", status)
	}
}

const countLockWaits = `
SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'`

// TestApplyLocksOnlyItsEntries stops a team's apply after its writes, and changes another team's entries meanwhile.
func TestApplyLocksOnlyItsEntries(t *testing.T) {
	t.Parallel()
	w, admin := rig.ShopAndBooks(t)
	team := asTeam(t, admin)
	w.Exec(t, `CREATE FUNCTION hold() RETURNS trigger LANGUAGE plpgsql AS
		'BEGIN PERFORM pg_advisory_xact_lock(42); RETURN NULL; END';
		CREATE TRIGGER hold AFTER INSERT ON audit FOR EACH ROW WHEN (NEW.object LIKE 'inboxd (%') EXECUTE FUNCTION hold()`)
	tx, err := w.Pool.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	var running sync.WaitGroup
	defer running.Wait()
	defer func() { _ = tx.Rollback(t.Context()) }()
	if _, err := tx.Exec(t.Context(), `SELECT pg_advisory_xact_lock(42)`); err != nil {
		t.Fatal(err)
	}
	start := func(i *rig.Instance, args ...string) chan int {
		done := make(chan int, 1)
		running.Go(func() {
			status, _, _ := rig.Run(t, append(args, "--url", i.Admin, "--token", i.Token)...)
			done <- status
		})
		return done
	}
	file := rig.YAMLFile(t, "inboxd.yaml",
		"sources: [{name: a-in, provider: none, mock: true}]\nhandlers: [{name: a-out, pull: true, sources: [a-in]}]")
	applied := start(team, "apply", file)
	rig.Eventually(t, "the apply waits", func() bool { return w.Count(t, countLockWaits) == 1 })

	for _, command := range []string{"handlers pause books", "sources change shop --rate-limit 5"} {
		done := start(admin, strings.Fields(command)...)
		rig.Eventually(t, "the command ends or waits", func() bool { return len(done) > 0 || w.Count(t, countLockWaits) > 1 })
		if len(done) == 0 || <-done != 0 {
			t.Fatalf("%s fails or waits during another team's apply", command)
		}
	}
	if status := <-start(team, "apply", file, "--dry-run"); status != exitDifferences {
		t.Errorf("a dry run during the apply ended with %d", status)
	}
	// A source with the same name must wait without the version's lock, which the apply still needs.
	created := start(admin, "sources", "create", "a-in", "--provider", "none")
	rig.Eventually(t, "the new source waits", func() bool { return w.Count(t, countLockWaits) == 2 })
	if err := tx.Rollback(t.Context()); err != nil {
		t.Fatal(err)
	}
	if applied, created := <-applied, <-created; applied != 0 || created == 0 {
		t.Errorf("the apply ended with %d and sources create with %d, want only the apply to succeed", applied, created)
	}
	// The instance has loaded the pause, so it sees the apply's rows only if they have a later version.
	response, err := http.Post(admin.Public+"/in/a-in", "application/json", strings.NewReader("{}"))
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	const deliveries = `SELECT count(*) FROM delivery JOIN handler AS h ON h.id = handler_id WHERE name = 'a-out'`
	if n := w.Count(t, deliveries); n != 1 {
		t.Errorf("a webhook to the applied source got %d and has %d deliveries, want 1", response.StatusCode, n)
	}
}

// TestDryRunHidesWhetherAGuessIsRight compares the answers to a stored secret and to another text in its place.
// They are the same for a scoped token. A file that was applied has no differences.
func TestDryRunHidesWhetherAGuessIsRight(t *testing.T) {
	t.Parallel()
	const right, wrong = "cmlnaHRyaWdodHJpZ2h0cmlnaHRyaWdo", "d3Jvbmd3cm9uZ3dyb25nd3Jvbmd3cm9u"
	const (
		stripe = `sources: [{name: s, provider: stripe, `
		open   = `sources: [{name: s, provider: none, `
		to     = `handlers: [{name: h, sources: ["*"], url: "https://127.0.0.1:9`
		oauth  = to + `", credentials: {oauth2: {client_id: c, `
	)
	for _, c := range []struct {
		name, stored, guess string // guess is the same as stored if it is empty
		status              int
	}{
		{"API key", stripe + `secrets: ["***"], api_key: rk_test_KEY}]`, "", 0},
		{"secret", stripe + `secrets: [whsec_KEY]}]`, "", 0},
		{"secret beside ***", stripe + `secrets: [whsec_KEY, whsec_other]}]`, stripe + `secrets: [whsec_KEY, "***"]}]`, 6},
		{"path token", open + `access: {path_token: KEY}}]`, "", 0},
		{"password", open + `access: {username: u, password: KEY}}]`, "", 0},
		{"in another field", stripe + `secrets: [KEY]}]`, stripe + `access: {path_token: KEY}}]`, exitDifferences},
		{"queue", `sources: [{name: s, provider: queue, enabled: false, queue: "nats://KEY@127.0.0.1:9/?stream=s"}]`, "", 0},
		{"URL", to + `/?token=KEY"}]`, "", 0},
		{"URL beside ***", to + `/?token=KEY&key=other"}]`, to + `/?token=KEY&key=***"}]`, exitDifferences},
		{"URL of an alert", to + `/KEY", format: slack}]`, "", 0},
		{"signing secret", to + `", secrets: [whsec_KEY]}]`, "", 0},
		{"bearer", to + `", credentials: {bearer: KEY}}]`, "", 0},
		{"URL and bearer", to + `/?token=KEY", credentials: {bearer: other}}]`, "", 0},
		{"token URL", oauth + `client_secret: other, token_url: "https://127.0.0.1:9/?key=KEY"}}}]`, "", 0},
		{
			"in a parameter", to + `", secrets: [whsec_KEY]}]`,
			oauth + `client_secret: other, token_url: "https://127.0.0.1:9", params: {a: whsec_KEY}}}}]`, exitDifferences,
		},
		// The real apply can only keep or refuse these.
		{"URL with stored credentials", to + `/?token=KEY", credentials: {bearer: other}}]`, to + `/?token=KEY"}]`, 0},
		{
			"credential beside ***", to + `", credentials: {bearer: KEY, headers: [{name: X-A, value: other}]}}]`,
			to + `", credentials: {bearer: KEY, headers: [{name: X-A, value: "***"}]}}]`, 0,
		},
		{
			"token URL beside ***", oauth + `client_secret: other, token_url: "https://127.0.0.1:9/?key=KEY"}}}]`,
			oauth + `client_secret: "***", token_url: "https://127.0.0.1:9/?key=KEY"}}}]`, 0,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			i := rig.NewWorld(t).Start(t)
			if c.name == "URL of an alert" {
				c.stored = strings.Replace(c.stored, `"*"`, "inboxd", 1)
			}
			if c.guess == "" {
				c.guess = c.stored
			}
			applyText(t, i, 0, strings.ReplaceAll(c.stored, "KEY", right), "")
			if c.guess == c.stored { // an admin without a scope gets the comparison
				applyText(t, i, 0, strings.ReplaceAll(c.guess, "KEY", right), "--dry-run", "no differences")
				applyText(t, i, exitDifferences, strings.ReplaceAll(c.guess, "KEY", wrong), "--dry-run")
			}
			token, _ := i.Say(t, 0, "tokens", "create", "team", "--role", "admin", "--handler", "h", "--source", "*")
			team, note := *i, "doesn't compare"
			team.Token = strings.TrimSpace(token)
			if c.name == "queue" || c.name == "URL of an alert" {
				c.status = rig.ExitRefused
				note = "needs a token for all"
			}
			toRight := applyText(t, &team, c.status, strings.ReplaceAll(c.guess, "KEY", right), "--dry-run", note)
			toWrong := applyText(t, &team, c.status, strings.ReplaceAll(c.guess, "KEY", wrong), "--dry-run")
			if toRight != toWrong {
				t.Errorf("the right guess gets\n%s\nand a wrong one\n%s", toRight, toWrong)
			}
			if c.guess == c.stored {
				applyText(t, i, 0, strings.ReplaceAll(c.stored, "KEY", right), "", "no differences")
			}
		})
	}
}

// TestTeamCantGuessWhatItMayNotChange uses real applies, in which a wrong guess would be refused without a trace.
func TestTeamCantGuessWhatItMayNotChange(t *testing.T) {
	t.Parallel()
	admin := rig.NewWorld(t).Start(t)
	team := asTeam(t, admin)
	for _, file := range []string{
		`handlers: [{name: a-all, sources: ["*"], url: "http://127.0.0.1:9", credentials: {bearer: "KEY"}}]`,
		`sources: [{name: a-db, provider: outbox, enabled: false, secrets: ["KEY"]}]`,
	} {
		const secret = "postgres://u:right@127.0.0.1:9/db"
		applyText(t, admin, 0, strings.ReplaceAll(file, "KEY", secret), "")
		applyText(t, team, rig.ExitRefused, strings.ReplaceAll(file, "KEY", secret), "")
		applyText(t, team, 0, strings.ReplaceAll(file, "KEY", "***"), "", "no differences")
	}
}

// TestDryRunForetellsTheApply covers the rules of the database, which a dry run doesn't write to.
func TestDryRunForetellsTheApply(t *testing.T) {
	t.Parallel()
	i := rig.NewWorld(t).Start(t)
	const to = `handlers: [{name: h, sources: [inboxd], `
	for _, c := range []struct {
		status int
		file   string
	}{
		{0, `sources: [{name: s, provider: stripe, secrets: ["***"], api_key: "***", access: {networks: [10.0.0.1]}}]`},
		{0, `sources: [{name: s, provider: github, secrets: [first secret], api_key: "", access: {path_token: "***"}}]`},
		{0, `sources: [{name: q, provider: queue, enabled: false, queue: "nats://***@127.0.0.1:9/?stream=s"}]`},
		{0, `sources: [{name: q, provider: queue, enabled: false, queue: "nats://t0ken@127.0.0.1:9/?stream=t"}]`},
		{0, `sources: [{name: q, provider: queue, enabled: false, queue: "nats://***@127.0.0.1:9/?stream=u"}]`},
		{0, to + `url: "http://127.0.0.1:9/a?token=***", credentials: {bearer: "***"}}]`},
		{0, to + `url: "http://127.0.0.1:9/a?token=t0ken", credentials: {}}]`},
		{0, to + `url: "http://127.0.0.1:9/b?token=***", timeout: 90s, permanent_statuses: [410]}]`},
		{0, to + `url: "http://127.0.0.1:9/b?token=***", format: slack}]`},
		{0, to + `url: "http://127.0.0.1:10/other", format: slack}]`},
		{0, to + `pull: true}]`},
		{0, to + `url: "http://127.0.0.1:9/***", format: slack}]`},
		{rig.ExitUsage, to + `pull: true, message_types: ["a\0"]}]`},
		{rig.ExitUsage, `sources: [{name: nul, provider: none, mock: true, ignore_unrouted: ["a\0"]}]`},
		{rig.ExitUsage, `sources: [{name: nul, provider: none, mock: true, settings: {message_type: ["a\0"]}}]`},
	} {
		path := rig.YAMLFile(t, "inboxd.yaml", c.file)
		dryStatus, planned, dryErrors := rig.Run(t, "apply", path, "--json", "--dry-run", "--url", i.Admin, "--token",
			i.Token)
		applied, errors := i.Say(t, c.status, "apply", path, "--json")
		if c.status != 0 && (dryStatus != c.status || dryErrors != errors) {
			t.Errorf("%s\nthe dry run ended with %d:\n%s\nthe apply:\n%s", c.file, dryStatus, dryErrors, errors)
		}
		var plan, result client.Applied
		_, _ = json.Unmarshal([]byte(planned), &plan), json.Unmarshal([]byte(applied), &result) // empty if refused
		plan.Notes, result.Notes = nil, nil
		got, _ := json.Marshal(plan)
		if want, _ := json.Marshal(result); string(got) != string(want) {
			t.Errorf("%s\nthe dry run reports %s\nand the apply %s", c.file, got, want)
		}
	}
}

func TestTeamAppliesItsExportWithAReferenceAsAPIKey(t *testing.T) {
	t.Parallel()
	admin := rig.NewWorld(t).Start(t)
	team := asTeam(t, admin)
	key := "file:" + rig.YAMLFile(t, "key", "ghp_key")
	applyText(t, admin, 0, `sources: [{name: a-code, provider: github, secrets: [a long secret], api_key: "`+key+`",
  api_config: {owner: o, repository: r, hook_id: "1"}}]`, "")
	export := team.Command(t, 0, "export")
	applyText(t, team, 0, export, "", "no differences")
	applyText(t, team, 0, strings.Replace(export, "    api_key:", "    rate_limit: 5\n    api_key:", 1), "", "1 changed")
	// The reference still can't be used to read something else.
	applyText(t, team, rig.ExitUsage, strings.Replace(export, "owner: o", "owner: other", 1), "",
		"api_key: must be given again")
}

// TestStoredSettingsCanBeSentBack uses settings that an earlier release accepted.
func TestStoredSettingsCanBeSentBack(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	applyText(t, i, 0, "sources: [{name: old, provider: none, mock: true}]", "")
	w.Exec(t, `UPDATE source SET settings = '{"message_id": ["{header:X-Api-Key}-{json:id}"]}'`)
	for settings, want := range map[string]int{
		`{"message_id":["{header:X-Api-Key}-{json:id}"]}`:                                       http.StatusOK,
		`{"message_id":["{header:X-Api-Key}-{json:id}"],"message_type":["{json:type}"]}`:        http.StatusOK,
		`{"message_id":["{header:X-Api-Key}-{json:id}"],"message_type":["{header:X-Api-Key}"]}`: 422,
		`{"message_id":["{header:X-Api-Key}"]}`:                                                 422,
	} {
		body := json.RawMessage(`{"settings":` + settings + `}`)
		api := rig.Operators{URL: i.Admin, Token: i.Token}
		status, err := api.Call(t.Context(), http.MethodPatch, "/sources/old", body, nil)
		if status != want {
			t.Errorf("PATCH with %s = %d, %v, want %d", settings, status, err, want)
		}
	}
	applyText(t, i, 0, strings.Replace(i.Command(t, 0, "export"), "    settings:", "    rate_limit: 5\n    settings:",
		1), "")
}
