package commands_test

import (
	"net/http"
	"os/exec"
	"regexp"
	"strings"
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
	pasteAdvice(t, i, 1, "handlers ping stripe")
	i.Expect(t, 0, "handlers ping stripe", "answered 200")
}

func TestAdviceForAdyenCanBePasted(t *testing.T) {
	t.Parallel()
	i := rig.NewWorld(t).Start(t)
	pasteAdvice(t, i, 0, "connect adyen --to "+rig.NewDownstream(t, nil).URL)
	i.Expect(t, 0, "export", "basic")
}

func TestConnectWarnsOfASecretInItsOutput(t *testing.T) {
	t.Parallel()
	flags := " --to " + rig.NewDownstream(t, nil).URL + " --secret-file " + rig.TempFile(t, appSecret)
	i := rig.NewWorld(t).Start(t)
	i.Expect(t, 0, "connect mpesa --name daraja"+flags, "This URL contains the secret")
}

// pasteAdvice runs a command, and then in a shell the pipeline that it has printed.
func pasteAdvice(t *testing.T, i *rig.Instance, status int, line string) {
	t.Helper()
	stdout, stderr := i.Say(t, status, strings.Fields(line)...)
	advice := exec.CommandContext(t.Context(), "sh", "-c", regexp.MustCompile(`echo .*`).FindString(stdout+stderr))
	advice.Env = rig.InboxdInPath(t, "INBOXD_URL="+i.Admin, "INBOXD_TOKEN="+i.Token)
	if out, err := advice.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", advice, err, out)
	}
}
