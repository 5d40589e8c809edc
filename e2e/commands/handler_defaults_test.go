//go:build system

package commands_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// These are the settings that chosenFor returns.
const (
	passingHandler = "auto skip pass_rejected 5s breaker=10 keep_answers provider"
	strictHandler  = "key block 45s breaker=0 keep_answers provider"
	handlerOf047   = "none block 45s breaker=0 item"
)

// chosenFor returns the settings of a handler that are chosen at its creation.
func chosenFor(t *testing.T, i *rig.Instance, name string) string {
	t.Helper()
	var h client.HandlerView
	i.Call(t, http.MethodGet, "/handlers/"+name, nil, &h)
	word := func(on *bool, setting string) string {
		if on == nil {
			return ""
		}
		return setting
	}
	text := fmt.Sprintf("%s %s %s %s breaker=%d %s %s %s",
		h.Ordering, h.WhenParked, word(h.PassRejected, "pass_rejected"), *h.PassAfter, h.BreakerFailures,
		word(h.KeepAnswers, "keep_answers"), *h.BodyForm, word(h.CheckAnswer, "check_answer"))
	return strings.Join(strings.Fields(text), " ")
}

func wantChosen(t *testing.T, i *rig.Instance, name, want string) {
	t.Helper()
	if got := chosenFor(t, i, name); got != want {
		t.Errorf("the handler %s has %q, want %q", name, got, want)
	}
}

// shopFile returns a file with a source and with the entries of handlers, in which TO stands for a URL and that source.
func shopFile(t *testing.T, handlers string) string {
	t.Helper()
	handlers = strings.ReplaceAll(handlers, "TO", "url: 'http://127.0.0.1:9/books', sources: [shop]")
	return rig.YAMLFile(t, "shop.yaml",
		"owner: shop\nsources: [{name: shop, provider: stripe, mock: true}]\nhandlers: ["+handlers+"]")
}

func TestDefaultsOfANewHandler(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t, rig.OnlyAdmin)
	file := shopFile(t, "{name: applied, TO}")
	i.Expect(t, exitDifferences, "apply --dry-run "+file, `"auto"`, `"provider"`)
	i.Expect(t, 0, "apply "+file)
	wantChosen(t, i, "applied", passingHandler)
	if w.Count(t, `SELECT count(*) FROM handler WHERE ordering = 'key'`) != 1 {
		t.Error("0.5.0 would keep no order for the applied handler")
	}

	const to = " --source shop --to http://127.0.0.1:9/"
	for name, c := range map[string]struct{ flags, want string }{
		"plain":     {"", passingHandler},
		"faster":    {" --max-concurrency 50", passingHandler},
		"strict":    {" --ordering key", strictHandler},
		"existing":  {" --as-provider", passingHandler + " check_answer"},
		"unchecked": {" --as-provider --check-answer=false", passingHandler},
	} {
		i.Expect(t, 0, "handlers create "+name+to+name+c.flags)
		wantChosen(t, i, name, c.want)
	}

	i.Expect(t, 0, "handlers change plain --as-provider")
	wantChosen(t, i, "plain", passingHandler+" check_answer")

	i.Expect(t, 0, "handlers create later --ordering none"+to+"later")
	i.Expect(t, 0, "handlers change later --ordering key", "The order is strict")
	wantChosen(t, i, "later", strictHandler)
	i.Expect(t, 0, "handlers change later --ordering auto")
	wantChosen(t, i, "later", passingHandler)

	i.Expect(t, 0, "handlers create patient --pass-rejected=false"+to+"patient", "The order is strict")
	wantChosen(t, i, "patient", strings.Replace(strictHandler, "key", "auto", 1))
}

// Compose and Helm apply their file at each start, and the file is older than the defaults.
func TestFileGivesAnOldHandlerTheDefaults(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t, rig.OnlyAdmin)
	file := shopFile(t, "{name: books, TO}")
	i.Expect(t, 0, "apply "+file)
	w.Exec(t, `UPDATE handler SET ordering = DEFAULT, when_parked = DEFAULT, pass_rejected = DEFAULT,
		pass_after = DEFAULT, breaker_failures = 0, keep_answers = DEFAULT, body_form = DEFAULT, safe_defaults = DEFAULT`)

	export := rig.YAMLFile(t, "shop.yaml", i.Command(t, 0, "export"))
	i.Expect(t, 0, "apply "+export, "no differences")
	empty := rig.NewWorld(t).Start(t, rig.OnlyAdmin)
	empty.Expect(t, 0, "apply "+export)
	wantChosen(t, empty, "books", handlerOf047)

	passingItems := strings.Replace(passingHandler, "provider", "item", 1)
	i.Expect(t, exitDifferences, "apply --dry-run "+file, `-     ordering: "none"`)
	i.Expect(t, 0, "apply "+file, `still has body_form: "item"`)
	wantChosen(t, i, "books", passingItems)

	i.Expect(t, 0, "apply "+export)
	renamed := shopFile(t, "{name: ledger, TO}, {name: mail, url: 'http://127.0.0.1:9/mail', sources: [shop]}")
	i.Expect(t, 0, "apply --prune "+renamed, "ledger seems to replace books")
	wantChosen(t, i, "ledger", passingItems)
	wantChosen(t, i, "mail", passingHandler)
}
