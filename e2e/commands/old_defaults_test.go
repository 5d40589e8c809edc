//go:build system

package commands_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// oldSettings are the flags that give a handler the defaults of 0.4.7.
const oldSettings = " --ordering none --pass-rejected=false --breaker-failures 0 --keep-answers=false" +
	" --check-answer=false --body-form item"

// storeAsOld runs commands, and then marks all sources and handlers as an earlier release has left them.
func storeAsOld(t *testing.T, w *rig.World, i *rig.Instance, commands ...string) {
	t.Helper()
	for _, command := range commands {
		i.Shell(t, "inboxd "+command)
	}
	w.Exec(t, `UPDATE source SET safe_defaults = false`)
	w.Exec(t, `UPDATE handler SET safe_defaults = false`)
}

// oldDefaults returns the finding old_defaults about "source NAME" or "handler NAME", or the zero value.
func oldDefaults(found []client.Finding, subject string) client.Finding {
	for _, f := range found {
		isAbout := subject == "source "+rig.OrEmpty(f.Source) || subject == "handler "+rig.OrEmpty(f.Handler)
		if f.Kind == "old_defaults" && isAbout {
			return f
		}
	}
	return client.Finding{}
}

func TestOldDefaultsOfHandlers(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	to := " --to " + rig.NewDownstream(t, nil).URL
	storeAsOld(t, w, i,
		"sources create shop --provider stripe --mock", "sources create pay --provider alipay --mock",
		"sources create bank --provider adyen --mock",
		"handlers create plain --source shop"+to+oldSettings,
		"handlers create worker --source shop --pull"+oldSettings,
		"handlers create strict --source shop --ordering key --keep-answers=false"+to,
		"handlers create slow --source shop --pass-after 45s"+to,
		"handlers create till --source pay --as-provider --check-answer=false"+to,
		"handlers create items --source bank --body-form item"+to,
		"handlers create all --source '*'"+to+oldSettings,
		"handlers create alerts --source inboxd --format slack"+to,
		"handlers create safe --source shop"+to)
	i.Shell(t, "inboxd handlers create chosen --source shop"+to+oldSettings)
	i.Shell(t, "inboxd sources create code --provider github --mock")
	i.Shell(t, "inboxd handlers create beside --source shop --source code --ordering none"+to)
	i.Shell(t, "inboxd handlers create wide --source code --ordering none"+to)

	const passing = "--ordering auto --when-parked skip --pass-rejected --pass-after 5s"
	found := safeguards(t, i)
	rig.WantTexts(t, "the finding of beside", oldDefaults(found, "handler beside").Effect,
		"entry: ordering: none, when_parked: block, pass_after: 45s.")
	for name, want := range map[string]struct {
		severity     client.FindingSeverity
		flags, risky string // risky flags need a condition, and aren't in the command
	}{
		"plain":  {client.SeverityWarning, passing + " --breaker-failures 10 --keep-answers", ""},
		"worker": {client.SeverityWarning, passing, ""},
		"strict": {client.SeverityNote, "--keep-answers", ""},
		"slow":   {client.SeverityNote, "", "--pass-after 5s"},
		"till":   {client.SeverityNote, "", "--check-answer"},
		"items":  {client.SeverityNote, "", "--body-form provider"},
		"all":    {client.SeverityWarning, passing + " --breaker-failures 10 --keep-answers", "--body-form provider"},
		"beside": {client.SeverityWarning, passing, ""},
		"alerts": {}, "safe": {}, "chosen": {}, "wide": {},
	} {
		f := oldDefaults(found, "handler "+name)
		change := "inboxd handlers change " + name + " "
		if flags := strings.TrimPrefix(strings.Join(f.Commands, ";"), change); f.Severity != want.severity ||
			flags != want.flags {
			t.Errorf("%s has a finding %q with the flags %q, want %q with %q", name, f.Severity, flags, want.severity,
				want.flags)
		}
		if want.flags != "" {
			i.Shell(t, change+want.flags)
		}
		if want.risky != "" {
			rig.WantTexts(t, "the finding of "+name, f.Effect, "only when")
			if len(f.OtherCommands) != 1 || f.OtherCommands[0].Command != change+want.risky {
				t.Errorf("%s has the other commands %q, want one with %s", name, f.OtherCommands, want.risky)
			}
			i.Shell(t, change+want.risky)
		}
	}
	if kinds := rig.Kinds(safeguards(t, i)); slices.Contains(kinds, "old_defaults") {
		t.Errorf("after the commands, the findings are %+v", safeguards(t, i))
	}
}

// Release 0.4.7 has stored an acceptance for each setting.
func TestOldDefaultsStayAccepted(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	storeAsOld(t, w, i, "sources create shop --provider stripe --variant objects --mock",
		"handlers create shop --source shop --to "+rig.NewDownstream(t, nil).URL+oldSettings)
	handler := func() client.Finding { return oldDefaults(safeguards(t, i), "handler shop") }

	w.Exec(t, `INSERT INTO accepted_finding SELECT 'no_ordering', 0, id FROM handler`)
	if f := handler(); f.Severity != client.SeverityNote || strings.Contains(f.Commands[0], "--ordering") {
		t.Errorf("after no_ordering was accepted, the finding is %+v", f)
	}

	i.Expect(t, 0, "doctor --accept old_defaults:handler:shop")
	if f := handler(); f.Severity != client.SeverityNote || f.Actions[0].Label != "Reopen" {
		t.Errorf("the accepted finding is %+v", f)
	}
	if f := oldDefaults(safeguards(t, i), "source shop"); f.Actions[0].Label != "Accept" {
		t.Errorf("the finding of the source with the same name is %+v", f)
	}

	i.Expect(t, 0, "doctor --reopen old_defaults:handler:shop")
	if f := handler(); f.Severity != client.SeverityWarning {
		t.Errorf("the reopened finding is %+v", f)
	}
}

func TestOldDefaultsOfSources(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	to := " --to " + rig.NewDownstream(t, nil).URL
	storeAsOld(t, w, i,
		"sources create stripe --provider stripe --variant objects --tenant-key '' --settings '{\"duplicate\": false}'"+
			" --secret-file "+rig.TempFile(t, appSecret),
		"sources create store --provider shopify --variant webhooks-by-resource --mock",
		"sources create parcels --provider sf-express --variant url-token --mock",
		"handlers create books --source stripe --source parcels"+to)
	want := func(name, flags string, texts ...string) {
		t.Helper()
		f := oldDefaults(safeguards(t, i), "source "+name)
		got := strings.TrimPrefix(strings.Join(f.Commands, ";"), "inboxd sources change "+name+" ")
		if f.Severity != client.SeverityNote || got != flags {
			t.Errorf("%s has a finding %q with the flags %q, want a note with %q", name, f.Severity, got, flags)
		}
		rig.WantTexts(t, "the finding of "+name, f.Effect, append(texts, "change the file too")...)
	}
	want("store", "", "would get a new id")
	want("parcels", "", "expects the new bodies")

	const tenant, variant = "--tenant-key '{json:account}'", "--variant by-payment"
	want("stripe", variant+" "+tenant, "once in each version")

	i.Expect(t, 0, "handlers create strict --source stripe --ordering key"+to)
	want("stripe", tenant, "no handler has strict order")
	i.Expect(t, 0, "handlers delete strict")

	i.Expect(t, 0, "handlers pause books")
	body := []byte(`{"id": "evt_1", "type": "charge.updated", "data": {"object": {"id": "ch_1", "object": "charge"}}}`)
	if status, _ := rig.PostStripe(t, i, "stripe", appSecret, body); status != http.StatusOK {
		t.Fatalf("the event got %d", status)
	}
	want("stripe", "", "could overtake")

	i.Expect(t, 0, "handlers resume books")
	rig.Eventually(t, "it is delivered", func() bool { return w.Count(t, `SELECT count(*) FROM delivery`) == 0 })
	f := oldDefaults(safeguards(t, i), "source stripe")
	i.Shell(t, f.Commands[0])
	i.Shell(t, f.OtherCommands[0].Command)
	if f := oldDefaults(safeguards(t, i), "source stripe"); f.Kind != "" {
		t.Errorf("after its commands, the finding is %+v", f)
	}
}

func TestAnOldSourceThatAnybodyCanFeed(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t, rig.Healthy)
	storeAsOld(t, w, i, "sources create open --provider wise --variant by-resource --mock --no-path-token",
		"sources create intended --provider none --no-path-token", "sources create code --provider github --mock")
	i.Expect(t, 0, "sources create chosen --provider none --no-path-token") // it also reloads the snapshot
	reported := func() (names []string) {
		for _, f := range i.Findings(t) {
			if f.Kind == "old_defaults" && f.Severity == client.SeverityWarning {
				names = append(names, *f.Source)
			}
		}
		return names
	}
	rig.Eventually(t, "doctor reports two sources", func() bool {
		return slices.Equal(reported(), []string{"intended", "open"})
	})
	if f := oldDefaults(safeguards(t, i), "source open"); f.Kind != "" {
		t.Errorf("doctor --production has a second finding: %+v", f)
	}

	i.Expect(t, 0, "doctor --accept old_defaults:source:intended")
	i.Shell(t, oldDefaults(i.Findings(t), "source open").Commands[0])
	if names := reported(); names != nil {
		t.Errorf("doctor still reports %q", names)
	}
	if f := oldDefaults(safeguards(t, i), "source open"); !strings.Contains(f.Problem, `"Variant"`) {
		t.Errorf("with a secret URL, the finding is %+v, want one about the variant", f)
	}

	i.Expect(t, 0, "doctor --reopen old_defaults:source:intended")
	if names := reported(); !slices.Equal(names, []string{"intended"}) {
		t.Errorf("after --reopen, doctor reports %q", names)
	}
}

// A delivery from before the change is in no lane, so later events would overtake it.
func TestOrderIsSafeOnlyWithoutABacklog(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	storeAsOld(t, w, i, "sources create shop --provider stripe --mock",
		"handlers create books --source shop --to "+rig.NewDownstream(t, nil).URL+oldSettings,
		"handlers pause books", "send shop")

	f := oldDefaults(safeguards(t, i), "handler books")
	rig.WantTexts(t, "the finding", f.Effect, `"Ordering" only when the handler has no unfinished deliveries`)
	rig.WantTexts(t, "the other command", f.OtherCommands[0].Command, "--ordering auto")
	i.Expect(t, 1, "doctor --production", "only under the conditions above:\n    "+f.OtherCommands[0].Command)
	if strings.Contains(f.Commands[0], "--ordering") {
		t.Errorf("during a backlog, the safe command is %s", f.Commands[0])
	}
}
