//go:build system

package commands_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"go.yaml.in/yaml/v4"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/testing/long"
	"github.com/inboxd/inboxd/program"
)

const exitDifferences = 6

// prune has the flags that prune what was applied from a file inboxd.yaml without an owner.
const prune = "--prune --owner inboxd"

// applyText applies a text as inboxd.yaml. The output, without the file's folder, must contain each of the texts.
func applyText(t *testing.T, i *rig.Instance, status int, file, flags string, texts ...string) string {
	t.Helper()
	path := rig.YAMLFile(t, "inboxd.yaml", file)
	stdout, stderr := i.Say(t, status, append([]string{"apply", path}, strings.Fields(flags)...)...)
	output := strings.ReplaceAll(stdout+stderr, filepath.Dir(path)+"/", "")
	for _, text := range texts {
		if !strings.Contains(output, text) {
			t.Errorf("apply %s doesn't print %q:\n%s", flags, text, output)
		}
	}
	return output
}

// schemaError validates a file with the schema for editors.
func schemaError(t *testing.T, file []byte) error {
	t.Helper()
	document, err := jsonschema.UnmarshalJSON(strings.NewReader(rig.Local(t, 0, "schema")))
	if err != nil {
		t.Fatal(err)
	}
	compiler := jsonschema.NewCompiler()
	if err := compiler.AddResource("inboxd.schema.json", document); err != nil {
		t.Fatal(err)
	}
	var value any
	if err := yaml.Unmarshal(file, &value); err != nil {
		t.Fatal(err)
	}
	return compiler.MustCompile("inboxd.schema.json").Validate(value)
}

func TestSchemaForEditors(t *testing.T) {
	t.Parallel()
	for _, path := range []string{"deploy/inboxd/example", "examples/orders/inboxd", "examples/embedded/inboxd"} {
		if err := schemaError(t, rig.ReadFile(t, "../../"+path+".yaml")); err != nil {
			t.Errorf("%s: %v", path, err)
		}
	}
	for _, wrong := range []string{
		"source: []", "prune: true", "sources: [{name: a}]",
		"handlers: [{name: a, url: u, sources: [a], concurrency: 0}]",
		"handlers: [{name: a, url: u, sources: [a], credentials: {baerer: a}}]",
	} {
		if schemaError(t, []byte(wrong)) == nil {
			t.Errorf("the schema accepts %s", wrong)
		}
	}
}

// TestExportToEmptyInstallation copies 300 sources and handlers, with every kind of secret.
func TestExportToEmptyInstallation(t *testing.T) {
	t.Parallel()
	const hidden = "aGlkZGVuIHNlY3JldCB2YWx1ZQ" // is part of every secret
	reference := "file:" + rig.YAMLFile(t, "secret", "whsec_"+hidden+"==")
	allowReference := func(c *gateway.Config) { c.Settings.CredentialRefs = []string{reference} }
	empty := rig.NewWorld(t)
	first := rig.NewWorld(t).Start(t, allowReference)
	second := empty.Start(t, allowReference)
	expand := strings.NewReplacer("SECRET", hidden, "REFERENCE", reference)
	create := func(path, name, fields string) {
		first.Call(t, http.MethodPost, path, json.RawMessage(`{"name": "`+name+`", `+expand.Replace(fields)+`}`), nil)
	}
	rig.RegisterShop(t, first)
	sources := []string{
		`"provider": "stripe", "secrets": ["whsec_SECRET"], "message_days": 60, "silent_after": "90m"`,
		`"provider": "github", "secrets": ["SECRET", "REFERENCE", "SECRET2"], "enabled": false, "rate_limit": 0.5`,
		`"provider": "github", "secrets": ["REFERENCE"], "ignore_unrouted": ["no", "*.x", "1", ""], "key_days": 0`,
		`"provider": "none", "access": {"path_token": "SECRET", "networks": ["10.0.0.1", "fd00::/8"]}`,
		`"provider": "none", "access": {"username": "user", "password": "SECRET"}, "body_limit": 104857600`,
		`"provider": "outbox", "secrets": ["postgres://u:SECRET@127.0.0.1:9/db"], "settings": {"batch": 10},
			"enabled": false`,
		`"provider": "queue", "queue": "nats://SECRET@127.0.0.1:9/?stream=s", "enabled": false`,
		`"provider": "queue", "queue": "amqp://127.0.0.1:9/?queue=q", "enabled": false,
			"credentials": {"basic": {"username": "u", "password": "SECRET"}}`,
	}
	handlers := []string{
		`"url": "http://127.0.0.1:9/a?b=c", "expression": "body.a < 1 &&\n body.b == \"c: #d\"", "timeout": "90s"`,
		`"url": "http://127.0.0.1:9/?token=SECRET", "paused": true, "permanent_statuses": [410, 422]`,
		`"url": "http://127.0.0.1:9", "secrets": ["REFERENCE"], "credentials": {"bearer": "REFERENCE"}`,
		`"url": "http://127.0.0.1:9", "secrets": ["whsec_SECRET==", "REFERENCE"], "max_retry_count": 0`,
		`"url": "http://127.0.0.1:9", "credentials": {"headers": [{"name": "X-Key", "value": "SECRET"}],
			"basic": {"username": "u", "password": ""}}, "backoff_jitter": 0, "ordering": "key"`,
		`"url": "https://127.0.0.1:9", "credentials": {"oauth2": {"token_url": "https://127.0.0.1:9/?key=SECRET",
			"client_id": "c", "client_secret": "SECRET", "client_in": "body", "params": {"audience": "SECRET"}}}`,
		`"pull": true, "timeout": "5m"`,
		`"url": "amqp://127.0.0.1:9/?routing_key=k", "credentials": {"basic": {"username": "u", "password": "SECRET"}}`,
	}
	each := long.Or(16, 150)
	for n := range each - 1 { // besides the shop
		create("/sources", fmt.Sprint("s", n), sources[n%len(sources)])
	}
	for n := range each {
		create("/handlers", fmt.Sprint("h", n), fmt.Sprintf(`"sources": ["s%d"], `, n/2)+handlers[n%len(handlers)])
	}

	export := first.Command(t, 0, "export")
	if strings.Contains(export, hidden) || strings.Contains(export, rig.ShopSecret) {
		t.Fatalf("the export contains a secret:\n%s", export)
	}
	if err := schemaError(t, []byte(export)); err != nil {
		t.Error(err)
	}
	applyText(t, first, 0, export, "--dry-run", "no differences")
	output := applyText(t, second, 0, export, "", fmt.Sprint(2*each, " created, 0 changed"),
		"the source shop accepts no messages until you enter its secrets\n    inboxd sources change shop --secret-file",
		"the source s3 accepts no messages until you enter its access.path_token",
		"the handler h1 is sent nothing until you enter its url", "signing secrets were generated and not shown")
	if strings.Contains(output, "whsec_") {
		t.Errorf("apply prints a secret:\n%s", output)
	}
	if again := second.Command(t, 0, "export"); again != export {
		t.Errorf("the second export differs:\n%s\nfrom the first:\n%s", again, export)
	}
	applyText(t, second, 0, export, prune, "no differences", "the source shop accepts no messages")

	// Until its secret is entered, a source accepts nothing and a handler is sent nothing.
	post := func(path string) int {
		request := rig.ShopRequest(t.Context(), second.Public, "1", []byte("{}"))
		request.URL.Path = path
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		return response.StatusCode
	}
	for _, path := range []string{"/in/shop", "/in/s3", "/in/s3/env:INBOXD_SECRET_NOT_ENTERED", "/in/s4"} {
		if status := post(path); status != http.StatusServiceUnavailable && status != http.StatusNotFound {
			t.Errorf("POST %s without its secret = %d", path, status)
		}
	}
	second.Expect(t, 0, "handlers get h1", "a secret has not been entered yet: url")
	second.Expect(t, 1, "doctor", "inboxd handlers change h4 --credentials-file", "inboxd sources change s4 --username")

	rig.Local(t, 0, "secrets", "rekey", "--database-url", empty.URL, "--secret-keys", rig.SecretKeys)

	// Each way to enter a secret ends that, and the export still matches.
	secret := rig.YAMLFile(t, "secret", hidden)
	second.Expect(t, 0, "sources secrets rotate shop --secret-file "+rig.YAMLFile(t, "secret", rig.ShopSecret))
	second.Expect(t, 0, "sources secrets add s1 --secret-file "+secret)
	second.Expect(t, 0, "sources change s4 --username user --password-file "+secret)
	second.Expect(t, 0, "handlers change h1 --to http://127.0.0.1:9/?token="+hidden)
	if shop, s4 := post("/in/shop"), post("/in/s4"); shop != http.StatusOK || s4 != http.StatusUnauthorized {
		t.Errorf("with their secrets, shop responds with %d and s4 with %d, want 200 and 401", shop, s4)
	}
	output = applyText(t, second, 0, export, "", "no differences")
	for _, name := range []string{"source shop ", "source s1 ", "source s4 ", "handler h1 "} {
		if strings.Contains(output, name) {
			t.Errorf("apply still reports the %s", name)
		}
	}
}

const shopAndBooksFile = `sources:
  - name: shop
    provider: hmac
    secrets: ["***"]
    settings:
      signature: {in: "header:X-Signature"}
      message_id: ["{header:X-Id}"]
      message_type: ["{header:X-Type}"]
handlers:
  - name: books
    url: http://127.0.0.1:9
    sources: [shop]
`

func TestApplyChangesAndPrunes(t *testing.T) {
	t.Parallel()
	w, i := rig.ShopAndBooks(t)
	rig.RegisterHandler(t, i, "manual", "http://127.0.0.1:9", map[string]any{"paused": true})
	const diff = `~ handler books
-     sources: ["*"]
+     sources: ["shop"]
-     concurrency: 20
+     concurrency: 10
`
	before := w.Count(t, `SELECT count(*) FROM audit`)
	applyText(t, i, exitDifferences, shopAndBooksFile, "--dry-run", diff,
		"0 to create, 1 to change, 0 to delete, 1 unchanged")
	if n := w.Count(t, `SELECT count(*) FROM audit`); n != before {
		t.Errorf("a dry run wrote %d audit entries", n-before)
	}
	applyText(t, i, 0, shopAndBooksFile, "--reason abc123", diff,
		"inboxd.yaml:10: handler books: The handler books stays paused")
	applyText(t, i, 0, "\ufeff"+strings.ReplaceAll(shopAndBooksFile, "\n", "\r\n"), "--dry-run", "no differences")
	const audited = `SELECT count(*) FROM audit WHERE reason = 'abc123' AND actor = 'test' AND note LIKE '%inboxd%'`
	if n := w.Count(t, audited); n != 2 {
		t.Errorf("the audit log has %d entries of the apply, want the change and the new owner", n)
	}
	for n := range 3 {
		status, _, err := rig.PostShop(t.Context(), http.DefaultClient, i.Public, fmt.Sprint(n), []byte("{}"))
		if status != http.StatusOK {
			t.Fatalf("the stored secret wasn't kept: %d, %v", status, err)
		}
	}

	const url = "    url: http://127.0.0.1:9\n"
	applyText(t, i, 0, strings.Replace(shopAndBooksFile, url, "    pull: true\n", 1), "", "+     pull: true")
	applyText(t, i, rig.ExitUsage, shopAndBooksFile+"    pull: true\n", "", "inboxd.yaml:11: handler books: url: ")
	applyText(t, i, rig.ExitUsage, strings.Replace(shopAndBooksFile, url, "", 1), "",
		"inboxd.yaml:10: handler books: url: ")
	applyText(t, i, 0, shopAndBooksFile, "", "+     pull: false")

	applyText(t, i, 0, "owner: other\nsources: [{name: other, provider: none, mock: true}]", "--prune",
		"1 created, 0 changed, 0 deleted",
		`Other owners keep theirs: 2 of "inboxd"`)
	onlyShop, onlyBooks, _ := strings.Cut(shopAndBooksFile, "handlers:")
	applyText(t, i, rig.ExitUsage, "handlers:"+onlyBooks, prune,
		"inboxd.yaml:4: handler books: sources[0]: is the source shop")
	applyText(t, i, rig.ExitUsage, "", prune, "the file is empty")
	applyText(t, i, rig.ExitUsage, "sources: [{name: other, provider: none, mock: true, secrets: ['***']}]", "",
		"secrets must be omitted")
	piped := exec.CommandContext(t.Context(), os.Args[0], "apply", "-", "--prune", "--api", i.Admin, "--token", i.Token)
	piped.Env = append(os.Environ(), rig.AsInboxd+"=1")
	piped.Stdin = strings.NewReader(onlyShop)
	if out, err := piped.CombinedOutput(); err == nil || !strings.Contains(string(out), "give --owner") {
		t.Errorf("apply - --prune without an owner: %v\n%s", err, out)
	}
	applyText(t, i, 0, onlyShop, "", "no differences", "The handler books was applied before and is no longer listed")
	const discard = prune + " --discard-unfinished"
	applyText(t, i, rig.ExitConflict, onlyShop, prune, "The handler books has 3 unfinished deliveries")
	applyText(t, i, exitDifferences, onlyShop, discard+" --dry-run", "- handler books (discards 3 unfinished deliveries)")
	applyText(t, i, 0, onlyShop, discard, "1 deleted, 1 unchanged; 3 unfinished deliveries discarded")
	i.Expect(t, rig.ExitNotFound, "handlers get books")
	i.Expect(t, 0, "handlers get manual")
	i.Expect(t, 0, "sources get other")
}

// TestApplyKeepsWhatOperatorsDid covers the settings that a restart with the same file must not reset.
func TestApplyKeepsWhatOperatorsDid(t *testing.T) {
	t.Parallel()
	w, i := rig.ShopAndBooks(t)
	applyText(t, i, 0, shopAndBooksFile, "")
	i.Call(t, http.MethodPatch, "/sources/shop", json.RawMessage(`{"enabled": false, "message_days": 365,
		"access": {"networks": ["10.0.0.0/8"], "path_token": "0123456789abcdef"}}`), nil)
	i.Expect(t, 0, "sources secrets rotate shop --secret-file "+rig.YAMLFile(t, "secret", "the next secret"))
	applyText(t, i, 0, shopAndBooksFile, "", "no differences",
		"stays disabled", "keeps message_days: 365", "keeps its networks", "keeps its path token")
	explicit := strings.Replace(shopAndBooksFile, "    settings:", `    enabled: true
    message_days: 7
    access: {networks: [], path_token: ""}
    settings:`, 1)
	applyText(t, i, 0, explicit, "", "+     enabled: true", "+     message_days: 7",
		`-     access.networks: ["10.0.0.0/8"]`, `-     access.path_token: "***"`)
	if n := w.Count(t, `SELECT cardinality(secrets) FROM source`); n != 2 {
		t.Errorf("the source has %d secrets during its rotation, want 2", n)
	}
}

func TestApplyReportsAllMistakesAndChangesNothing(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	output := applyText(t, i, rig.ExitUsage, `sources:
  - {name: good, provider: none, mock: true}
  - {name: bad, provider: stripe}
  - {name: good, provider: none, mock: true}
  - {name: variable, provider: github, secrets: ["$SECRET"]}
  - {name: unset, provider: github, secrets: [env:NOT_SET_IN_THIS_TEST]}
  - {name: pending, provider: github, secrets: ["***"], settings: {nothing: 1}}
handlers:
  - name: a
    url: http://127.0.0.1:9
    sources: [good]
    timeuot: 5s
  - {name: b, url: "http://127.0.0.1:9", sources: [bad, nowhere]}
  - {name: c, url: "http://127.0.0.1:9", sources: [good], concurrency: many}
  - {name: d, url: "http://127.0.0.1:9", sources: [good], expression: "body.a >"}
  - {name: e, url: "http://127.0.0.1:9", sources: [good], secrets: [env:INBOXD_SECRET_NOT_ENTERED]}
  - {name: f, url: "http://127.0.0.1:9", sources: [good]}
`, "",
		"inboxd.yaml:3: source bad: secrets: ",
		"inboxd.yaml:4: source good: name: is also the name of the entry at inboxd.yaml:2",
		"inboxd.yaml:5: source variable: secrets[0]: looks like a variable",
		"inboxd.yaml:6: source unset: ", "inboxd.yaml:7: source pending: settings.nothing: ",
		"inboxd.yaml:12: handler a: timeuot: is not a known field. Did you mean timeout?",
		"inboxd.yaml:13: handler b: sources[1]: ", "inboxd.yaml:14: handler c: concurrency: ",
		"inboxd.yaml:15: handler d: expression: ", "inboxd.yaml:16: handler e: ")
	if strings.Contains(output, "sources[0]") {
		t.Errorf("a handler is blamed for the mistake of its source:\n%s", output)
	}
	applyText(t, i, rig.ExitUsage, "sources: []\nhandler: []", "",
		"inboxd.yaml:2: handler: is not a known field. Did you mean handlers?")

	// The database fails after the first entries were written.
	w.Exec(t, `CREATE FUNCTION fail() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE disk_full; END';
		CREATE TRIGGER fail BEFORE INSERT ON handler FOR EACH ROW EXECUTE FUNCTION fail()`)
	applyText(t, i, 1, shopAndBooksFile, "", "It is safe to run the command again")
	if n := w.Count(t, `SELECT count(*) FROM source`); n != 0 {
		t.Errorf("failed applies left %d sources", n)
	}
}

// TestApplyKeepsTheGuards tries changes that single requests of the same token may not make.
func TestApplyKeepsTheGuards(t *testing.T) {
	t.Parallel()
	w, admin := rig.ShopAndBooks(t)
	team := *admin
	var created client.CreatedToken
	admin.Call(t, http.MethodPost, "/tokens",
		map[string]any{"name": "team", "role": "admin", "sources": []string{"a-*"}, "handlers": []string{"a-*"}}, &created)
	team.Token = created.Secret
	const own = `sources: [{name: a-in, provider: github, secrets: ["***"]}]
handlers: [{name: a-out, url: "http://127.0.0.1:9", sources: [a-in]}]`
	applyText(t, &team, 0, own, "", "2 created")
	if export := team.Command(t, 0, "export"); strings.Contains(export, "shop") || !strings.Contains(export, "a-out") {
		t.Errorf("the team's export is\n%s", export)
	}
	for _, refused := range []string{
		`sources: [{name: shop, provider: none}]`,
		`sources: [{name: a-in, provider: github, secrets: ["env:PATH"]}]`,
		`sources: [{name: a-in, provider: github, secrets: ["***", "env:PATH"]}]`,
		`sources: [{name: a-db, provider: outbox, secrets: ["***"]}]`,
		`handlers: [{name: books, url: "http://127.0.0.1:9", sources: [a-in]}]`,
		`handlers: [{name: a-out, url: "http://127.0.0.1:9", sources: ["*"]}]`,
		`handlers: [{name: a-out, url: "http://127.0.0.1:9", sources: [a-in], secrets: ["env:PATH"]}]`,
		`handlers: [{name: a-new, url: "http://127.0.0.1:9", sources: [a-in], secrets: ["env:PATH"]}]`,
		`handlers: [{name: a-out, url: "func:books", sources: [a-in]}]`,
		`handlers: [{name: a-new, url: "nats://127.0.0.1:9/?subject=a", sources: [a-in]}]`,
	} {
		applyText(t, &team, rig.ExitRefused, refused, "")
	}
	const queue = `handlers: [{name: a-q, url: "%s/?subject=a", sources: [a-in], credentials: {bearer: t0ken}}]`
	// That broker ignores credentials.
	applyText(t, &team, rig.ExitRefused, fmt.Sprintf(queue, rig.NATSWithToken(t, "")), "")
	applyText(t, &team, exitDifferences, fmt.Sprintf(queue, rig.NATSWithToken(t, "t0ken")), "--dry-run")

	// Both files are named inboxd.yaml.
	applyText(t, admin, 0, shopAndBooksFile, prune, " 0 deleted")
	applyText(t, &team, 0, "sources: []", prune, " 2 deleted")

	// A stored secret doesn't follow a change to another place, even for an admin.
	const keyed = `handlers:
  - {name: keyed, url: "http://127.0.0.1:9/?token=KEY", sources: [shop], credentials: {bearer: "KEY"}}`
	output := applyText(t, admin, 0, strings.ReplaceAll(keyed, "KEY", "hunter2"), "", "is a secret in plain text")
	output += applyText(t, admin, 0, strings.ReplaceAll(keyed, "KEY", "hunter3"), "",
		`+     url: "http://127.0.0.1:9/?token=*** (new)"`, `+     credentials.bearer: "*** (new)"`)
	if strings.Contains(output, "hunter") || w.Count(t, `SELECT count(*) FROM audit a WHERE a::text ~ 'hunter'`) > 0 {
		t.Errorf("a secret is in the audit log or the output:\n%s", output)
	}
	stored := strings.ReplaceAll(keyed, "KEY", "***")
	applyText(t, admin, 0, stored, "", "no differences")
	applyText(t, admin, rig.ExitUsage, strings.Replace(stored, ":9/?token=***", ":10", 1), "",
		"handler keyed: credentials: ")
	applyText(t, admin, rig.ExitUsage, strings.NewReplacer(":9", ":10", `{bearer: "***"}`, "{}").Replace(stored), "",
		"keyed: url: ")
	applyText(t, admin, rig.ExitUsage,
		strings.Replace(stored, "bearer:", "headers: [{name: X-A, value: a}], bearer:", 1), "",
		"handler keyed: credentials.bearer: has ***")
	for _, secrets := range []string{`["***"]`, `["***", "another"]`} {
		exposing := `sources: [{name: shop, provider: gitlab, variant: secret-token, secrets: ` + secrets + `}]`
		applyText(t, admin, rig.ExitUsage, exposing, "", "source shop: secrets: must be")
	}
}

// TestConcurrentApplies runs two versions of a file against two instances. One version must win completely.
func TestConcurrentApplies(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	var running sync.WaitGroup
	for version, i := range []*rig.Instance{w.Start(t), w.Start(t)} {
		file := "owner: both\nhandlers:\n"
		for n := range 10 {
			file += fmt.Sprintf("- {name: both-%d, url: 'http://127.0.0.1:9', sources: ['*'], concurrency: %d}\n"+
				"- {name: only-%[2]d-%[1]d, url: 'http://127.0.0.1:9', sources: ['*'], concurrency: %[2]d}\n", n, version+1)
		}
		path := rig.YAMLFile(t, "inboxd.yaml", file)
		running.Go(func() {
			for range 3 {
				if status, _, stderr := rig.Run(t, "apply", path, "--prune", "--url", i.Admin, "--token", i.Token); status != 0 {
					t.Errorf("apply ended with %d: %s", status, stderr)
				}
			}
		})
	}
	running.Wait()
	const live = ` FROM handler WHERE deleted_at IS NULL`
	if n, versions := w.Count(t, `SELECT count(*)`+live), w.Count(t, `SELECT count(DISTINCT concurrency)`+live); n != 20 ||
		versions != 1 {
		t.Errorf("there are %d handlers of %d versions, want 20 of one", n, versions)
	}
}

// TestServeApplies starts instances at the same time with the folder that docker-compose.yml mounts.
func TestServeApplies(t *testing.T) {
	t.Parallel()
	if compose := rig.ReadFile(t, "../../docker-compose.yml"); !bytes.Contains(compose, []byte("./deploy/inboxd:")) {
		t.Fatal("docker-compose.yml doesn't mount deploy/inboxd")
	}
	w := rig.NewWorld(t)
	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	defer running.Wait()
	defer stop()
	serve := func(log io.Writer, file string) int {
		return program.Run(ctx, []string{
			"serve", "--apply", file, "--database-url", w.URL, "--secret-keys", rig.SecretKeys, "--drain-delay=0s",
			"--listen=127.0.0.1:0", "--admin-listen=127.0.0.1:0", "--roles=ingest",
		}, log, log, nil)
	}
	var log rig.LockedBuffer
	wrong := rig.YAMLFile(t, "wrong.yaml", "sources:\n  - {name: a, provider: none, enabeld: true}")
	if status := serve(&log, wrong); status != rig.ExitUsage || !strings.Contains(log.String(), "wrong.yaml:2: source a") {
		t.Errorf("serve with a wrong file ended with %d:\n%s", status, log.String())
	}
	for range 3 {
		running.Go(func() {
			if status := serve(&log, "../../deploy/inboxd"); status != 0 {
				t.Errorf("serve ended with %d:\n%s", status, log.String())
			}
		})
	}
	rig.Eventually(t, "the instances run", func() bool {
		return strings.Count(log.String(), "applied the configuration") == 3 || t.Failed()
	})
	if n := w.Count(t, `SELECT count(*) FROM audit WHERE actor = 'inboxd serve' AND action LIKE 'source.%'`); n != 1 {
		t.Errorf("three instances made %d changes, want 1:\n%s", n, log.String())
	}
}

func TestApplyWithFileFlag(t *testing.T) {
	t.Parallel()
	file := rig.YAMLFile(t, "inboxd.yaml", "sources: [{name: shop, provider: stripe, mock: true}]")
	rig.NewWorld(t).Start(t).Expect(t, exitDifferences, "apply -f "+file+" --dry-run -o json", `"name": "shop"`)
}
