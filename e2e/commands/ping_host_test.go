package commands_test

import (
	"net/http"
	"os/exec"
	"regexp"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

func TestPingNamesTheHostHeader(t *testing.T) {
	t.Parallel()
	i := rig.NewWorld(t).Start(t)
	app := rig.NewDownstream(t, func(w http.ResponseWriter, r *http.Request, _ []byte) {
		if r.Host != "shop.example" {
			w.WriteHeader(http.StatusBadRequest)
		}
	})
	i.Expect(t, 0, "connect stripe --to "+app.URL+" --secret-file "+rig.TempFile(t, appSecret))
	stdout, stderr := i.Say(t, 1, "handlers", "ping", "stripe")
	advice := exec.CommandContext(t.Context(), "sh", "-c", regexp.MustCompile(`echo .*`).FindString(stdout+stderr))
	advice.Env = rig.InboxdInPath(t, "INBOXD_URL="+i.Admin, "INBOXD_TOKEN="+i.Token)
	if out, err := advice.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", advice, err, out)
	}
	i.Expect(t, 0, "handlers ping stripe", "answered 200")
}
