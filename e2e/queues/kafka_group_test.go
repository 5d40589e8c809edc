//go:build system && !nokafka

package queues_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/kafkatest"
)

// unread is the start of a source's URL, for an instance that has only the role admin and so connects to no broker.
const unread = "kafka://127.0.0.1:1?topic="

// together is like unread, in one group for all sources.
const together = "kafka://127.0.0.1:1?group=together&topic="

func kafkaSource(name, url, user string) map[string]any {
	return map[string]any{
		"name": name, "provider": "queue", "queue": url,
		"credentials": map[string]any{"basic": map[string]string{"username": user, "password": kafkatest.Password}},
	}
}

// storeUnchecked stores a source that may share its group and topic with another.
func storeUnchecked(t *testing.T, i *rig.Instance, source map[string]any) {
	t.Helper()
	source["enabled"] = false
	i.Call(t, http.MethodPost, "/sources", source, nil)
	i.Call(t, http.MethodPatch, fmt.Sprint("/sources/", source["name"]), map[string]any{"enabled": true}, nil)
}

// groupFindings returns the source and severity of each finding about a shared group.
func groupFindings(found []client.Finding) string {
	var list []string
	for _, f := range found {
		if f.Kind == "queue_group_shared" {
			list = append(list, rig.OrEmpty(f.Source)+" "+string(f.Severity))
		}
	}
	slices.Sort(list)
	return strings.Join(list, ", ")
}

func wantGroupFindings(t *testing.T, i *rig.Instance, want string) {
	t.Helper()
	if got := groupFindings(i.Findings(t)); got != want {
		t.Errorf("the findings about shared groups are %q, want %q", got, want)
	}
}

// TestNewSourceNamesGroup: with a default group, two installations would each get half of a topic.
func TestNewSourceNamesGroup(t *testing.T) {
	t.Parallel()
	i := rig.NewWorld(t).Start(t, rig.OnlyAdmin)
	const refusal = "must name a consumer group"
	i.Expect(t, 0, "sources create erp --provider queue --queue "+unread+"orders&group=production-erp")
	i.Expect(t, 0, "sources create bus --provider queue --queue nats://127.0.0.1:1?stream=orders")

	for _, url := range []string{unread + "refunds", unread + "refunds&group=", "KAFKA+TLS://127.0.0.1:1?topic=refunds"} {
		i.Expect(t, 2, "sources create crm --provider queue --queue "+url, refusal)
		i.Expect(t, 2, "sources create crm --provider queue --no-enabled --queue "+url, refusal)
		for _, name := range []string{"erp", "bus"} {
			i.Expect(t, 2, "sources change "+name+" --queue "+url, refusal)
		}
		for _, name := range []string{"crm", "erp", "bus"} {
			file := rig.YAMLFile(t, "inboxd.yaml", fmt.Sprintf("sources: [{name: %s, provider: queue, queue: %q}]", name, url))
			i.Expect(t, 2, "apply --dry-run "+file, refusal)
			i.Expect(t, 2, "apply "+file, refusal)
		}
	}
}

// TestStoredSourceWithoutGroup: such a source keeps the group inboxd, and with it its offsets.
func TestStoredSourceWithoutGroup(t *testing.T) {
	t.Parallel()
	for name, stored := range map[string]string{"none": unread + "orders", "an empty one": unread + "orders&group="} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := rig.NewWorld(t)
			i := w.Start(t, rig.OnlyAdmin)
			file := func(url, more string) string {
				return rig.YAMLFile(t, "inboxd.yaml", fmt.Sprintf("sources: [{name: erp, provider: queue, queue: %q, "+
					"credentials: {basic: {username: shop, password: made-up}}, %s}]", url, more))
			}
			i.Expect(t, 0, "apply "+file(unread+"orders&group=new", ""))
			w.Exec(t, `UPDATE source SET queue = $1 WHERE name = 'erp'`, stored)
			const changes = `SELECT count(*) FROM audit WHERE action = $1`
			before := w.Count(t, changes, inbox.SourceChange)

			export := i.Command(t, 0, "export")
			if want := unread + "orders&group=inboxd"; !strings.Contains(export, want) {
				t.Errorf("the export doesn't have %s:\n%s", want, export)
			}
			exported := rig.YAMLFile(t, "export.yaml", export)
			for _, same := range []string{file(stored, ""), exported} {
				i.Expect(t, 0, "apply --dry-run "+same, "no differences")
				i.Expect(t, 0, "apply "+same, "no differences")
			}
			if after := w.Count(t, changes, inbox.SourceChange); after != before {
				t.Errorf("the old file and the export made %d changes", after-before)
			}
			rig.NewWorld(t).Start(t, rig.OnlyAdmin).Say(t, 0, "apply", exported)

			// Other settings can change, and a script that creates the source again learns that it exists.
			i.Expect(t, 0, "apply "+file(stored, "silent_after: 1h"))
			i.Expect(t, 0, "sources change erp --no-enabled")
			i.Expect(t, 0, "sources change erp --enabled --queue "+stored)
			status, _ := rig.Operators{URL: i.Admin, Token: i.Token}.
				Call(t.Context(), http.MethodPost, "/sources", kafkaSource("erp", stored, "shop"), nil)
			if status != http.StatusConflict {
				t.Errorf("creating the source again gets %d, want 409", status)
			}
			if w.Count(t, `SELECT count(*) FROM source WHERE queue = $1`, stored) != 1 {
				t.Error("the source's URL has changed")
			}

			i.Expect(t, 2, "apply "+file(unread+"refunds", ""), "&group=inboxd to keep")
		})
	}
}

func TestSharedGroupIsRefused(t *testing.T) {
	t.Parallel()
	i := rig.NewWorld(t).Start(t, rig.OnlyAdmin)
	for _, tt := range []struct {
		name, topic, user string
		status            int
		says              string
	}{
		{"erp", "orders&group=one", "shop", http.StatusCreated, ""},
		{"same-topic", "orders&group=one", "shop", http.StatusUnprocessableEntity, "source erp, so each would get only a"},
		{"same-login", "returns&group=one", "shop", http.StatusCreated, ""},
		{"own-group", "orders&group=own", "bank", http.StatusCreated, ""},
		{"same-named-group", "orders&group=own", "bank", http.StatusUnprocessableEntity, "source own-group"},
		{"erp", "returns&group=one", "shop", http.StatusConflict, ""},
	} {
		status, err := rig.Operators{URL: i.Admin, Token: i.Token}.
			Call(t.Context(), http.MethodPost, "/sources", kafkaSource(tt.name, unread+tt.topic, tt.user), nil)
		if status != tt.status || !strings.Contains(fmt.Sprint(err), tt.says) {
			t.Errorf("%s gets %d, %v; want %d with %q", tt.name, status, err, tt.status, tt.says)
		}
	}
	i.Expect(t, 2, "sources create crm --provider queue --queue "+unread+"orders&group=one", "&group=production-crm")
	wantGroupFindings(t, i, "")

	i.Call(t, http.MethodPost, "/sources", kafkaSource("other-login", unread+"refunds&group=one", "bank"), nil)
	i.FindingWith(t, "queue_group_shared", "another login")
}

func TestSharedGroupInApply(t *testing.T) {
	t.Parallel()
	i := rig.NewWorld(t).Start(t, rig.OnlyAdmin)
	entry := func(name, topic string, fields ...string) string {
		url := together + topic
		if strings.Contains(topic, "&group=") {
			url = unread + topic
		}
		return fmt.Sprintf("- {name: %s, provider: queue, queue: %q, %s}\n", name, url, strings.Join(fields, ", "))
	}
	apply := func(status int, says string, entries ...string) {
		t.Helper()
		line := "apply --prune --owner shop " + rig.YAMLFile(t, "inboxd.yaml", "sources:\n"+strings.Join(entries, ""))
		if status != 0 {
			i.Expect(t, status, line+" --dry-run", says)
		}
		i.Expect(t, status, line, says)
	}
	const login = "credentials: {basic: {username: bank, password: made-up}}"
	apply(2, "&group=production-crm", entry("erp", "orders"), entry("crm", "orders"))
	apply(0, "", entry("erp", "orders"))
	apply(2, "only a part", entry("crm", "orders"), entry("erp", "orders"))
	apply(0, "", entry("erp", "orders"), entry("crm", "refunds", login))
	apply(0, "", entry("erp", "orders"))

	// Only the result counts: the other source is pruned, or a later entry moves it.
	apply(0, "", entry("crm", "orders"))
	apply(0, "", entry("erp", "orders"), entry("crm", "orders&group=crm"))

	// Stored sources are never refused, and don't block a new one.
	apply(0, "", entry("erp", "orders"), entry("crm", "orders"))
	apply(0, "", entry("erp", "orders"), entry("crm", "orders"))
	apply(0, "", entry("erp", "orders", "silent_after: 1h"), entry("crm", "orders"), entry("tax", "refunds"))
	wantGroupFindings(t, i, "crm note, erp note")
}

func TestSharedGroupFinding(t *testing.T) {
	t.Parallel()
	i := rig.NewWorld(t).Start(t, rig.OnlyAdmin)
	storeUnchecked(t, i, kafkaSource("payroll", together+"orders", "shop"))
	storeUnchecked(t, i, kafkaSource("crm", together+"orders", "shop"))
	storeUnchecked(t, i, kafkaSource("tax", together+"refunds", "bank"))
	rig.RegisterHandler(t, i, "all", "http://127.0.0.1:1", map[string]any{"sources": []string{"payroll", "crm", "tax"}})
	wantGroupFindings(t, i, "crm note, payroll note, tax note") // this installation may work
	rig.RegisterHandler(t, i, "crm", "http://127.0.0.1:1", map[string]any{"sources": []string{"crm"}})
	wantGroupFindings(t, i, "crm warning, payroll note, tax note")

	team := &rig.Instance{Admin: i.Admin, Token: rig.CreateToken(t, i, map[string]any{
		"name": "team", "role": "admin", "sources": []string{"crm*"}, "handlers": []string{"crm*"},
	})}
	for _, tt := range []struct {
		line   string
		status int
		says   string
	}{
		{"doctor", 1, "--queue 'URL_WITH_ITS_OWN_GROUP' --credentials-file -"},
		{"sources get crm --json", 0, "Copy the offsets to that group first"},
		{"sources create crm2 --provider queue --queue " + together + "orders", 5, "needs a token for all"},
	} {
		out, beside := team.Say(t, tt.status, strings.Fields(tt.line)...)
		out += beside
		if !strings.Contains(out, tt.says) || strings.Contains(out, "payroll") {
			t.Errorf("inboxd %s must show a team %q, and no other team's source:\n%s", tt.line, tt.says, out)
		}
	}
}
