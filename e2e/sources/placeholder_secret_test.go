//go:build system

package sources_test

import (
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// TestPlaceholderSecrets: they verify, with a warning in each answer and a finding. Only a person is asked first.
func TestPlaceholderSecrets(t *testing.T) {
	t.Parallel()
	i := rig.NewWorld(t).Start(t)
	save := func(secret string) string {
		file := filepath.Join(t.TempDir(), "secret")
		if err := os.WriteFile(file, []byte(secret), 0o600); err != nil {
			t.Fatal(err)
		}
		return file
	}
	reported := func(source string) bool {
		var findings client.FindingList
		i.Call(t, http.MethodGet, "/findings", nil, &findings)
		return slices.ContainsFunc(findings.Items, func(f client.Finding) bool {
			return f.Kind == "source_secret_doubtful" && f.Severity == client.SeverityWarning && *f.Source == source
		})
	}

	var made client.Source
	i.Call(t, http.MethodPost, "/sources", map[string]any{
		"name": "shop", "provider": "stripe", "secrets": []string{"whsec_xxxx"},
	}, &made)
	if made.SecretError != nil || made.SecretWarning == nil || !strings.Contains(*made.SecretWarning, "placeholder") {
		t.Errorf("the error is %v, and the warning %v", made.SecretError, made.SecretWarning)
	}
	doubtful := func(f client.Finding) bool { return f.Kind == "source_secret_doubtful" }
	if !slices.ContainsFunc(made.Health.Findings, doubtful) {
		t.Errorf("the source's health is %+v, without the placeholder", made.Health)
	}
	if status, _ := rig.PostStripe(t, i, "shop", "whsec_xxxx", []byte(`{"id": "evt_1"}`)); status != http.StatusOK {
		t.Errorf("a request signed with the placeholder is answered %d", status)
	}
	rig.Eventually(t, "the placeholder is a finding", func() bool { return reported("shop") })

	placeholder := save("<secret>")
	genuine := save("whsec_Zm9vYmFyYmF6cXV4MTIzNDU2Nzg5")
	for _, args := range [][]string{
		{"sources", "create", "script", "--provider", "stripe", "--secret-file", placeholder},
		{"sources", "change", "script", "--secret-file", genuine, "--username", "u", "--password-file", placeholder},
		{"sources", "secrets", "add", "script", "--secret-file", placeholder},
		{"sources", "secrets", "rotate", "script", "--secret-file", placeholder},
	} {
		if _, said := i.Say(t, 0, args...); !strings.Contains(said, "warning: ") || strings.Contains(said, "[y/N]") {
			t.Errorf("%q said %q, want a warning and no question", args[:3], said)
		}
	}
	i.Say(t, rig.ExitUsage, "sources", "create", "empty", "--provider", "stripe", "--secret-file", save("whsec_"))

	for _, test := range []struct {
		typed   string // "" if nothing may be asked
		refused bool
		args    []string
	}{
		{"\n", true, []string{"create", "typed", "--provider", "stripe", "--secret-file", placeholder}},
		{"y\n", false, []string{"create", "typed", "--provider", "stripe", "--secret-file", placeholder}},
		{"", false, []string{"change", "typed", "--rate-limit", "5"}},
		{"", false, []string{"secrets", "add", "typed", "--secret-file", genuine}},
		{"n\n", true, []string{"change", "typed", "--username", "u", "--password-file", placeholder}},
		{"n\n", true, []string{"secrets", "add", "shop", "--secret-file", placeholder}},
		{"n\n", true, []string{"secrets", "rotate", "shop", "--secret-file", placeholder}},
		{"", true, []string{"secrets", "rotate", "shop", "--secret-file", save("whsec_")}},
		{"", false, []string{"secrets", "rotate", "shop", "--secret-file", genuine, "--overlap", "0s"}},
	} {
		args := slices.Concat([]string{"sources"}, test.args, []string{"--api", i.Admin, "--token", i.Token})
		status, out := rig.RunInTerminal(t, test.typed, args...)
		if asked := strings.Contains(out, "[y/N]"); (status != 0) != test.refused || asked != (test.typed != "") {
			t.Errorf("%q with %q ended with %d: %s", test.args[:3], test.typed, status, out)
		}
	}
	rig.Eventually(t, "the finding is gone", func() bool { return !reported("shop") })
}
