//go:build system

package commands_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

func TestWarningsOfANewHandler(t *testing.T) {
	t.Parallel()
	app := rig.NewDownstream(t, nil).URL
	_, i := connected(t, app)
	const sameURL, overwrite, signedURL = "The handler stripe has the same URL", "Old events can overwrite", "--signed-url"
	expectNo := func(line, text string) {
		t.Helper()
		out, beside := i.Say(t, 0, strings.Fields(line)...)
		if strings.Contains(out+beside, text) {
			t.Errorf("inboxd %s prints %q:\n%s%s", line, text, out, beside)
		}
	}

	i.Expect(t, 0, "connect stripe --source stripe --name twin --to "+app, sameURL)
	i.Expect(t, 0, "handlers create triplet --source stripe --to "+app, sameURL)

	expectNo("handlers create early --source stripe --ordering key --since all --to "+app+"/early", overwrite)
	postEvents(t, i, appSecret, http.StatusOK, "invoice.paid")
	i.Expect(t, 0, "handlers create ordered --source stripe --ordering key --since all --to "+app+"/ordered", overwrite)
	expectNo("handlers create unordered --source stripe --ordering none --since all --to "+app+"/unordered", overwrite)

	i.Expect(t, 0, "connect square --to "+app)
	i.Expect(t, 0, "handlers create till --source square --as-provider --to "+app+"/till", signedURL)
	expectNo("handlers create plain --source square --to "+app+"/plain", signedURL)
	expectNo("handlers create told --source square --as-provider --signed-url https://app.example --to "+app+"/told",
		signedURL)
}
