//go:build system

package access_test

import (
	"net/http"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

func TestTokenThatLimitsOneListIsRefused(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	for _, flags := range []string{"", " --role admin", " --database-url " + w.URL} {
		i.Expect(t, rig.ExitUsage, "tokens create half --handler a-*"+flags, "--source '*'")
		i.Expect(t, rig.ExitUsage, "tokens create half --source a-*"+flags, "--handler '*'")
	}
	operators := rig.Operators{URL: i.Admin, Token: i.Token}
	for _, list := range []string{"sources", "handlers"} {
		token := map[string]any{"name": "half", "role": "read", list: []string{"a-*"}}
		if status, _ := operators.Call(t.Context(), http.MethodPost, "/tokens", token, nil); status != 422 {
			t.Errorf("POST /tokens with only %s = %d, want 422", list, status)
		}
	}

	for line, want := range map[string]string{
		"a --handler a-* --source *":   `'{*}' AND handlers = '{a-*}'`,
		"b --handler b-* --source a-*": `'{a-*}' AND handlers = '{b-*}'`,
		"c --source *":                 `'{*}' AND handlers = '{*}'`,
		"d":                            `'{*}' AND handlers = '{*}'`,
	} {
		i.Expect(t, 0, "tokens create "+line)
		if w.Count(t, `SELECT count(*) FROM token WHERE name = $1 AND sources = `+want, line[:1]) != 1 {
			t.Errorf("tokens create %s doesn't store sources = %s", line, want)
		}
	}
}
