package doctor

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/feature/connect"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

type versionAdvisor struct{ Advisor }

func (versionAdvisor) SettingsForVersions(s *inbox.Source) json.RawMessage {
	return connect.SettingsForVersions(s)
}

func TestAdviceOnDifferentBodies(t *testing.T) {
	t.Parallel()
	ofConnect := connect.SettingsForVersions(&inbox.Source{Provider: "stripe"})
	for name, test := range map[string]struct {
		source     inbox.Source
		says, omit string
	}{
		"another provider":     {inbox.Source{Provider: "github"}, "own_message", "API version"},
		"Stripe":               {inbox.Source{Provider: "stripe"}, "Deliver each version", `"own_message" under`},
		"Stripe after connect": {inbox.Source{Provider: "stripe", Settings: ofConnect}, "twice", "own_message"},
	} {
		judge := Judge{Vitals: &inbox.Vitals{}, Advisor: versionAdvisor{}}
		v := judge.begin(inbox.Subject{SourceID: 1}, "shop")
		judge.differentBodies(&v, &test.source, tally.Tally{Total: 1})
		got := fmt.Sprint(v.findings)
		if !strings.Contains(got, test.says) || strings.Contains(got, test.omit) {
			t.Errorf("%s: the finding is %s, want %q without %q", name, got, test.says, test.omit)
		}
		if !strings.Contains(got, "This is intended") {
			t.Errorf("%s: the finding can't be declared intended: %s", name, got)
		}
	}
}
