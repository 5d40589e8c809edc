package connect_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/audience"
	"github.com/inboxd/inboxd/providers"
)

// TestSheetsHaveNoCommandForTheConsole covers what the console shows of each sheet.
func TestSheetsHaveNoCommandForTheConsole(t *testing.T) {
	t.Parallel()
	command := regexp.MustCompile(`inboxd (connect|handlers|providers|quarantine|sources)\b|\s--[a-z]|\$run`)
	inConsole := audience.WithConsole(t.Context())
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}

	for _, name := range catalog.Names() {
		if name == inbox.ProviderQueue {
			continue
		}
		p, _ := catalog.Provider(name)
		texts := []string{p.About}
		for _, v := range p.Variants {
			plan := planOf(t, p.Name, v.Name)
			texts = append(texts, catalog.Warnings(&inbox.Source{Name: "shop", Provider: name, Variant: v.Name})...)
			texts = append(texts, plan.Warnings(inConsole, "shop", "app", "")...)

			others := strings.Join(plan.Warnings(t.Context(), "shop", "app", ""), "\n")
			if strings.Contains(others, "$run") {
				t.Errorf("%s %s shows the mark of a command: %s", p.Name, v.Name, others)
			}
		}

		for _, text := range texts {
			if command.MatchString(text) {
				t.Errorf("%s has a command for the console: %s", p.Name, text)
			}
		}
	}
}
