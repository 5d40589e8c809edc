//go:build system

package commands_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// warns runs a command that must succeed and warn with the text. If that is empty, it must not warn.
func warns(t *testing.T, i *rig.Instance, text string, args ...string) {
	t.Helper()
	_, stderr := i.Say(t, 0, args...)
	if !strings.Contains(stderr, text) || (text == "" && strings.Contains(strings.ToLower(stderr), "warning")) {
		t.Errorf("%q prints %q, want the warning %q", args, stderr, text)
	}
}

func TestTypesThatLookLikeLists(t *testing.T) {
	t.Parallel()
	w, i := rig.ShopAndBooks(t)
	warns(t, i, "", "handlers", "create", "typed", "--pull", "--source", "shop", "--type", "a.b, a.c ")
	const file = `handlers: [{name: applied, pull: true, sources: [shop], message_types: [%s]}]`
	applyText(t, i, 0, fmt.Sprintf(file, `"a.b, a.c"`), "", "looks like a list")
	applyText(t, i, 0, fmt.Sprintf(file, `a.b, " a.c"`), "")
	applyText(t, i, 0, fmt.Sprintf(file, `a.b, " a.c"`), "--dry-run", "no differences")
	if n := w.Count(t, `SELECT count(*) FROM handler WHERE message_types = '{a.b,a.c}'`); n != 2 {
		t.Errorf("%d handlers have the types without white space, want 2", n)
	}
	for _, list := range []string{"a.b a.c", "a.{b,c}"} {
		warns(t, i, "a list", "handlers", "change", "typed", "--type", list)
		warns(t, i, "a list", "handlers", "try", "--type", list)
	}

	// An earlier release has stored the white space.
	w.Count(t, `UPDATE handler SET message_types = '{a.b," a.c"}' WHERE name = 'typed' RETURNING 1`)
	warns(t, i, "white space", "handlers", "change", "typed", "--timeout", "40s")
	if list, _ := i.Say(t, 0, "handlers", "list"); !strings.Contains(list, `" a.c" of the handler typed`) {
		t.Errorf("the list doesn't show the stored type as wrong:\n%s", list)
	}
}

func TestRotationWarnsOfOtherSenders(t *testing.T) {
	t.Parallel()
	i := rig.NewWorld(t).Start(t)
	secret := func(name string) string { return "--secret-file=" + rig.YAMLFile(t, name, "Zk3vQ8pLw2Rt7YbN5cHd"+name) }
	i.Say(t, 0, "sources", "create", "shops", "--provider", "woocommerce", secret("north"), secret("south"))
	warns(t, i, "All 2 earlier secrets", "sources", "secrets", "rotate", "shops", secret("north2"))
	warns(t, i, "", "sources", "secrets", "rotate", "shops", secret("north3"))
	i.Say(t, 0, "sources", "change", "shops", secret("north3"), secret("south")) // as the warning advises
	warns(t, i, "have ended", "sources", "secrets", "rotate", "shops", secret("north4"), "--overlap", "0s")
}

func TestTryWarnsOfComparisons(t *testing.T) {
	t.Parallel()
	i := rig.NewWorld(t).Start(t)
	i.Say(t, 0, "sources", "create", "shop", "--provider", "stripe", "--mock")
	i.Say(t, 0, "send", "shop")
	warns(t, i, "compared a string with a number", "handlers", "try", "body.id == 1")
	warns(t, i, "", "handlers", "try", `body.id == "1"`)
}

func TestDryRunThatComparesSecretsIsAudited(t *testing.T) {
	t.Parallel()
	i := rig.NewWorld(t).Start(t)
	const file = `sources: [{name: s, provider: github, secrets: ["%s"]}]`
	applyText(t, i, 0, fmt.Sprintf(file, "first"), "")
	applyText(t, i, 0, fmt.Sprintf(file, "***"), "--dry-run") // compares nothing
	applyText(t, i, exitDifferences, fmt.Sprintf(file, "second"), "--dry-run", "*** (new)")
	applyText(t, i, 0, fmt.Sprintf(file, "first"), "--dry-run", "no differences")
	applyText(t, i, rig.ExitUsage, fmt.Sprintf(file, "second")+"\nhandlers: [{name: h}]", "--dry-run")
	text, _ := i.Say(t, 0, "audit", "--action", "apply.dry_run", "--json")
	if strings.Count(text, `"source s"`) != 3 || strings.Contains(text, "first") || strings.Contains(text, "second") {
		t.Errorf("want three entries that name the source and no secret:\n%s", text)
	}
}
