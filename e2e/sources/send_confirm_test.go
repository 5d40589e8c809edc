//go:build system

package sources_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

func TestSamplesToARealSourceNeedConsent(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	i.Command(t, 0, "sources", "create", "real", "--provider", "stripe", "--secret-file", rig.TempFile(t, "whsec_sample"))
	i.Command(t, 0, "sources", "create", "mock", "--provider", "stripe", "--mock")
	api := []string{"--url", i.Admin, "--token", i.Token}
	database := []string{"--database-url", w.URL, "--secret-keys", rig.SecretKeys, "--to", i.Public}

	for name, command := range map[string][]string{
		"send with a token":    slices.Concat([]string{"send"}, api),
		"send with a database": slices.Concat([]string{"send"}, database),
		"sources test":         slices.Concat([]string{"sources", "test"}, api),
	} {
		for _, c := range []struct {
			args, typed    string // without a terminal if nothing is typed
			status, stored int
			asks           bool
		}{
			{args: "real", status: rig.ExitUsage},
			{args: "real --yes", stored: 1},
			{args: "mock", stored: 1},
			{args: "real", typed: "n\n", status: 1, asks: true},
			{args: "real", typed: "y\n", stored: 1, asks: true},
			{args: "mock", typed: "n\n", stored: 1},
		} {
			args := slices.Concat(command, strings.Fields(c.args))
			before := w.Count(t, `SELECT count(*) FROM inbox_message`)
			var (
				status int
				out    string
			)
			if c.typed == "" {
				status, _, out = rig.Run(t, args...)
			} else {
				status, out = rig.RunInTerminal(t, c.typed, args...)
			}

			stored := w.Count(t, `SELECT count(*) FROM inbox_message`) - before
			if status != c.status || stored != c.stored || strings.Contains(out, "[y/N]") != c.asks {
				t.Errorf("%s, %+v: status %d, %d stored:\n%s", name, c, status, stored, out)
			}
		}
	}

	// A forged event reaches no handler.
	i.Expect(t, 0, "send real --forge", "401")
}
