//go:build system

package commands_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

func TestDeleteDifferentBodies(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	i.Say(t, 0, "sources", "create", "other", "--provider", "stripe", "--mock")

	const flood = 501 // two pages
	for n := range flood + 1 {
		i.MustPost(t, "m1", fmt.Sprintf(`{"n":%d}`, n))
	}
	rig.PostStripe(t, i, "shop", "a wrong secret", []byte("{}"))
	rig.PostStripe(t, i, "other", "a wrong secret", []byte("{}"))
	kept := func() int { return w.Count(t, `SELECT count(*) FROM quarantine`) }
	rig.Eventually(t, "all requests are quarantined", func() bool { return kept() == flood+2 })

	const line = "quarantine delete --source shop --refused-for different_body"
	const count = "shop has 501 requests refused for different_body."
	inTerminal := append(strings.Fields(line), "--api", i.Admin, "--token", i.Token)

	i.Expect(t, 2, "quarantine delete --source shop --yes", "both --source and --refused-for")
	i.Expect(t, 2, line+" 1 --yes", "either request numbers")
	i.Expect(t, 2, line, count, "only copies", "--yes")
	i.Expect(t, 1, "quarantine delete --source other --refused-for different_body --yes", "has 0 requests")
	_, output := rig.RunInTerminal(t, "n\n", inTerminal...)
	rig.WantTexts(t, "the refusal", output, count, "nothing was deleted")
	if n := kept(); n != flood+2 {
		t.Fatalf("%d of %d requests are left without a confirmation", n, flood+2)
	}

	_, output = rig.RunInTerminal(t, "y\n", inTerminal...)
	rig.WantTexts(t, "the confirmation", output, count, "Deleted 501 requests.")
	if n := kept(); n != 2 {
		t.Errorf("%d requests are left, want the 2 with another reason", n)
	}
}
