package connect_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/feature/connect"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

func TestClusterTestHasTheseSettings(t *testing.T) {
	t.Parallel()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	plan, err := connect.Choose(catalog, inbox.Source{Name: "shop", Provider: "stripe"})
	if err != nil {
		t.Fatal(err)
	}
	config, err := os.ReadFile("../../../e2e/chaos/config/inboxd.yml")
	if err != nil {
		t.Fatal(err)
	}
	_, handler, _ := strings.Cut(string(config), "name: ordered")
	for _, c := range plan.Handler {
		if want := fmt.Sprintf("%s: %v\n", c.Setting, c.Value); !strings.Contains(handler, want) {
			t.Errorf("the cluster test's ordered handler lacks %q", want)
		}
	}
}
