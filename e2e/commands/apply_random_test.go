//go:build system

package commands_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/testing/long"
)

// randomEntry has the YAML of each field.
type randomEntry map[string]string

// set adds fields, which have the form "field: value; field: value".
func (e randomEntry) set(fields string) randomEntry {
	for field := range strings.SplitSeq(fields, "; ") {
		name, value, _ := strings.Cut(field, ": ")
		e[name] = value
	}
	return e
}

// with sets some of the choices.
func (e randomEntry) with(r *rand.Rand, most int, choices ...string) randomEntry {
	for range r.IntN(most + 1) {
		e.set(oneOf(r, choices...))
	}
	return e
}

func oneOf(r *rand.Rand, choices ...string) string { return choices[r.IntN(len(choices))] }

func randomFile(t *testing.T, sources, handlers []randomEntry) string {
	t.Helper()
	list := func(entries []randomEntry) (text string) {
		for _, e := range entries {
			text += "  -\n"
			for _, name := range slices.Sorted(maps.Keys(e)) {
				text += "    " + name + ": " + e[name] + "\n"
			}
		}
		return text
	}
	return rig.YAMLFile(t, "inboxd.yaml", "owner: git\nsources:\n"+list(sources)+"handlers:\n"+list(handlers))
}

var handlerChoices = []string{
	"ordering: none", "ordering: key", "when_parked: skip", "when_parked: block", "pass_rejected: false",
	"pass_rejected: true", "pass_after: 20s", "breaker_failures: 3", "breaker_failures: 0", "keep_answers: false",
	"concurrency: 4", "max_concurrency: 20", "max_retry_count: 3", "backoff_base: 2h; backoff_cap: 3h", "timeout: 5s",
	"body_form: item", "as_provider: true", "as_provider: true; check_answer: false", "breaker_pause: 1m",
	"message_types: [invoice.paid]", "message_types: [invoice.paid]; latest_only: true", "delay: 1h",
}

var stripeChoices = []string{
	"variant: objects", `tenant_key: ""`, `tenant_key: "{json:shop}"`, "settings: {duplicate: false}", "rate_limit: 5",
	"silent_after: 1h", `lookup_keys: ["{json:id}"]`,
}

// exported returns the entries of an export by their names.
func exported(t *testing.T, i *rig.Instance) map[string]map[string]any {
	t.Helper()
	entries := make(map[string]map[string]any)
	for _, list := range rig.Read[map[string][]map[string]any](t, []byte(i.Command(t, 0, "export", "--json"))) {
		for _, entry := range list {
			entries[entry["name"].(string)] = entry
		}
	}
	return entries
}

func TestOneFileGivesOneInstallation(t *testing.T) {
	t.Parallel()
	used := rig.NewWorld(t).Start(t, rig.OnlyAdmin)
	fresh := rig.NewWorld(t).Start(t, rig.OnlyAdmin)
	nothing := rig.YAMLFile(t, "inboxd.yaml", "owner: git\nsources: []\nhandlers: []")
	run := func(i *rig.Instance, line string) (int, string) {
		status, stdout, stderr := rig.Run(t, append(strings.Fields(line), "--url", i.Admin, "--token", i.Token)...)
		return status, stdout + stderr
	}

	compared := 0
	for seed := range uint64(long.Or(12, 200)) {
		r := rand.New(rand.NewPCG(seed, 157))
		file := func() string {
			sources := []randomEntry{
				randomEntry{"name": "pay", "provider": "stripe", "secrets": `["***"]`}.with(r, 2, stripeChoices...),
				{"name": "code", "provider": "github", "secrets": `["***"]`},
				{"name": "orders", "provider": "outbox", "secrets": `["***"]`},
			}
			var handlers []randomEntry
			for _, names := range [][]string{{"books", "books", "ledger"}, {"mail"}} {
				handlers = append(handlers, randomEntry{
					"name": oneOf(r, names...), "url": "http://127.0.0.1:9/" + names[0],
					"sources": oneOf(r, "[pay]", "[pay]", "[pay, code]", "[orders]", "[pay, orders]", `["*"]`),
				}.with(r, 3, handlerChoices...))
			}
			return randomFile(t, sources, handlers)
		}
		for range 3 { // a step that is refused is a part of the history too
			run(used, "apply "+file()+oneOf(r, "", " --prune"))
			run(used, "handlers change "+oneOf(r, "books ", "mail ")+oneOf(r, "--ordering none", "--ordering key",
				"--pass-rejected=false", "--keep-answers=false", "--breaker-failures 2", "--pass-after 9s", "--concurrency 2"))
		}

		last := file()
		if status, _ := run(fresh, "apply "+last); status == 0 {
			compared++
			status, said := run(used, "apply --prune "+last)
			if status != 0 {
				t.Fatalf("seed %d: only a new installation takes the file:\n%s", seed, said)
			}
			compareInstallations(t, seed, exported(t, used), exported(t, fresh), said)
		}

		export := rig.YAMLFile(t, "export.yaml", "owner: git\n"+used.Command(t, 0, "export"))
		used.Expect(t, 0, "apply "+export, "no differences")
		fresh.Expect(t, 0, "apply --prune "+nothing)
		fresh.Expect(t, 0, "apply "+export)
		if got, want := exported(t, fresh), exported(t, used); !reflect.DeepEqual(got, want) {
			t.Errorf("seed %d: the export gives %v on an empty database, want %v", seed, got, want)
		}
		used.Expect(t, 0, "apply --prune "+nothing)
		fresh.Expect(t, 0, "apply --prune "+nothing)
	}
	if compared < 6 {
		t.Errorf("only %d last files were valid", compared)
	}
}

// compareInstallations allows only the differences that the manual lists, and only if apply has said so.
func compareInstallations(t *testing.T, seed uint64, used, fresh map[string]map[string]any, said string) {
	t.Helper()
	if len(used) != len(fresh) {
		t.Errorf("seed %d: the installation has %d entries, want %d", seed, len(used), len(fresh))
	}
	kept := []string{"variant", "tenant_key", "settings", "body_form", "check_answer"}
	for name, want := range fresh {
		got := used[name]
		fields := maps.Clone(want)
		maps.Copy(fields, got)
		for field := range fields {
			isSaid := strings.Contains(said, name+" still has "+field) || strings.Contains(said, name+" seems to replace") ||
				strings.Contains(said, name+" gets each item")
			hasNoEffect := field == "body_form" && got["as_provider"] == true
			mayDiffer := slices.Contains(kept, field) && (isSaid || hasNoEffect)
			if !mayDiffer && !reflect.DeepEqual(got[field], want[field]) {
				t.Errorf("seed %d: %s has %s: %v, want %v. apply said:\n%s", seed, name, field, got[field], want[field], said)
			}
		}
	}
}

var (
	validSources = []string{
		"provider: stripe; secrets: [SECRET]", "provider: Stripe; mock: true", `provider: github; secrets: ["***"]`,
		"provider: stripe; secrets: [SECRET]; api_key: SECRET", "provider: none; access: {path_token: SECRET}",
		`provider: none; access: {path_token: ""}; public_url: "http://127.0.0.1:9/app"`,
		"provider: stripe; secrets: [SECRET]; variant: objects; message_days: 60; outcome_days: 70; key_days: 80",
		`provider: queue; queue: "kafka://127.0.0.1:9/?topic=t&group=g"; enabled: false`,
		`provider: queue; queue: "amqp://127.0.0.1:9/?queue=q"; enabled: false; ` +
			"credentials: {basic: {username: u, password: SECRET}}",
	}
	wrongSources = []string{
		"provider: padle", "variant: no-such", `tenant_key: "{jsn:a}"`, `lookup_keys: ["{json:"]`, "body_limit: -1",
		`settings: {ordering_key: "{json:"}`, "settings: {no_such: 1}", `ignore_unrouted: ["!a"]`, "secret: x",
		"provider: none; access: {}", `queue: "kafka://127.0.0.1:9/?topic=t"`, "api_config: {no_such: a}",
		"message_days: 60; outcome_days: 5", "name: Shop",
	}
	validTargets = []string{
		"url: http://127.0.0.1:9/app", "url: http://127.0.0.1:9/other", "pull: true",
		`url: "http://127.0.0.1:9/{type}"; type_in_url: true`, "url: http://127.0.0.1:9/; credentials: {bearer: SECRET}",
		`url: "nats://127.0.0.1:9/?subject=s"`, `url: http://127.0.0.1:9/; expression: "body.amount > 5"`,
	}
	wrongHandlers = []string{
		`expression: "body.amount >"`, `transform: "{"`, `message_types: ["!invoice.paid"]`, "latest_only: true",
		"url: ftp://a", "timeout: 5", "ordring: none", "backoff_cap: 1s", "pull_every: 1h", "max_age: 1m", "secrets: [a]",
		"signed_url: https://a.example", "format: slack", `url: "nats://127.0.0.1:9/"`, "sources: [Shop]",
	}
)

func TestValidateAgreesWithTheServer(t *testing.T) {
	t.Parallel()
	reference := "file:" + rig.YAMLFile(t, "secret", "whsec_aGlkZGVuIHNlY3JldCB2YWx1ZQ")
	i := rig.NewWorld(t).Start(t, rig.OnlyAdmin, func(c *gateway.Config) {
		c.Settings.CredentialRefs = []string{reference}
	})
	entry := func(r *rand.Rand, name string, valid []string) randomEntry {
		return randomEntry{"name": name}.set(strings.ReplaceAll(oneOf(r, valid...), "SECRET", fmt.Sprintf("%q", reference)))
	}

	counts := make(map[int]int)
	for seed := range uint64(long.Or(80, 2000)) {
		r := rand.New(rand.NewPCG(seed, 157))
		sources := []randomEntry{entry(r, "shop", validSources), entry(r, "bank", validSources)}
		handlers := []randomEntry{entry(r, "books", validTargets).with(r, 2, handlerChoices...)}
		handlers[0]["sources"] = oneOf(r, "[shop]", "[shop, bank]", `["*"]`)
		switch n := int(seed / 4); seed % 4 { // each mistake has its turn
		case 0:
			sources[0].set(wrongSources[n%len(wrongSources)])
		case 1:
			handlers[0].set(wrongHandlers[n%len(wrongHandlers)])
		}
		if sources[0]["name"] != "shop" {
			handlers[0]["sources"] = "[bank]" // only the server knows that it lacks a source
		}

		file := randomFile(t, sources, handlers)
		want, _, refusal := rig.Run(t, "apply", "--dry-run", file, "--url", i.Admin, "--token", i.Token)
		if want == exitDifferences {
			want = 0
		}
		got, _, said := rig.Run(t, "validate", file)
		counts[got]++
		_, mistakes, _ := strings.Cut(said, "\n")
		_, serversMistakes, _ := strings.Cut(refusal, "\n")
		if got != want || (got != 0 && mistakes != serversMistakes) {
			t.Fatalf("seed %d: validate exits with %d:\n%s\nThe server with %d:\n%s\n%s",
				seed, got, said, want, refusal, rig.ReadFile(t, file))
		}

		if got == 0 {
			file = randomFile(t, hideValues(r, sources), hideValues(r, handlers))
			if status, _, said := rig.Run(t, "validate", file); status != 0 {
				t.Fatalf("seed %d: unset variables make a file invalid:\n%s\n%s", seed, said, rig.ReadFile(t, file))
			}
		}
	}
	if counts[0] < 20 || counts[2] < 20 {
		t.Errorf("the exit statuses were %v, want at least 20 valid and 20 invalid files", counts)
	}
}

// hideValues replaces some values by variables that are unset.
func hideValues(r *rand.Rand, entries []randomEntry) []randomEntry {
	for _, e := range entries {
		for _, name := range slices.Sorted(maps.Keys(e)) {
			switch {
			case name == "name" || r.IntN(2) == 0 || strings.HasPrefix(e[name], "{"):
			case strings.HasPrefix(e[name], "["):
				e[name] = `["${NO_SUCH_VARIABLE}"]`
			default:
				e[name] = "${NO_SUCH_VARIABLE}"
			}
		}
	}
	return entries
}

func TestValidateNeedsNoSecrets(t *testing.T) {
	t.Parallel()
	validate := func(status int, source, handler string, texts ...string) {
		t.Helper()
		text := `sources: [{name: "shop-${NO_STAGE}", secrets: ["${NO_SECRET}", env:NO_OTHER], ` + source + "}]\n" +
			`handlers: [{name: books, url: "${NO_URL}/hooks", concurrency: "${NO_SLOTS}", ` + handler + "}]"
		got, stdout, stderr := rig.Run(t, "validate", rig.YAMLFile(t, "inboxd.yaml", text))
		if got != status || strings.Contains(stderr, "unset0") {
			t.Errorf("validate exits with %d, want %d:\n%s\n%s", got, status, stderr, text)
		}
		rig.WantTexts(t, "validate", stdout+stderr, texts...)
	}
	const stripe, own = "provider: stripe", `sources: ["shop-${NO_STAGE}"]`
	validate(0, stripe, own, "valid: 1 source and 1 handler", "NO_SECRET, NO_SLOTS, NO_STAGE, NO_URL")
	validate(0, stripe, "sources: [strpe]", "inboxd.yaml:2: handler books: sources: has strpe, which the file doesn't")
	validate(0, stripe, "sources: [other], max_concurrency: 20, backoff_base: 1m")
	validate(0, `provider: "${NO_PROVIDER}"`, own+", max_concurrency: 20")
	validate(2, stripe, `sources: [strpe], expression: "body.amount >"`, "handler books: expression: ")
	validate(2, stripe, own+`, message_types: ["!a"]`, "message_types[0]: must not begin with !")
	validate(2, stripe, own+", latest_only: true", "latest_only: ")
	validate(2, "provider: padle", own, "inboxd.yaml:1: source shop-${NO_STAGE}: provider: ")
	validate(2, stripe+`, settings: {ordering_key: "{json:"}`, own, "settings.ordering_key")
}
