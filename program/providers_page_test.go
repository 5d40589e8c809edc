package program

import (
	"regexp"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// howTo matches the parts with which each provider's section begins.
var howTo = regexp.MustCompile("^\n.+:\n\n```sh\ninboxd .+\n```\n\n" +
	`\*\*At the provider:\*\* .+\.\n\n\*\*\[In an outage\]\(#outages\):\*\* .+\.\n`)

// TestProvidersPage: each sheet's section has a command, the set-up and the cost of an outage. The page states
// shared advice once.
func TestProvidersPage(t *testing.T) {
	t.Parallel()
	_, page, _ := run(t, "providers", "list", "--markdown")
	index, _, _ := strings.Cut(page, "\n## Lists of past events")
	sections := make(map[string]string)
	for _, section := range strings.Split(page, "\n### ")[1:] {
		name, text, _ := strings.Cut(section, "\n")
		sections[name] = text
		if !howTo.MatchString(text) {
			t.Errorf("the section of %s doesn't begin with a command, the set-up and the outage:\n%s", name, text)
		}
		// The site puts a provider's page into the category that links to it.
		if count := strings.Count(index, "](#"+name+")"); count != 1 {
			t.Errorf("the categories link to %s %d times, want 1", name, count)
		}
	}
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range catalog.Names() {
		p, _ := catalog.Provider(name)
		if sections[name] == "" {
			t.Errorf("the page has no section for %s", name)
		}
		if name != inbox.ProviderQueue && !strings.Contains(p.About, "source's URL") {
			t.Errorf("the set-up text of %s doesn't say where the source's URL goes", name)
		}
	}
	for _, c := range []struct{ name, want string }{
		{"shopify", "/webhooks --secret-file secret.txt\n"},
		{"shopify", "cover header:X-Shopify-Webhook-Id, header:X-Shopify-Topic.\n"}, // of the default variant
		{"supabase", " --variant db-webhook-header "},
		{"paypal", "The [signature](#unsigned-parts) doesn't protect the body.\n"},
		{"veeqo", "- The body [isn't signed](#unsigned-parts).\n- Fetch the order"},
		{"veeqo", "The retry policy is unknown. Assume that missed events are lost.\n"},
		{"zoom", "Zoom retries after 5, 20 and 60 minutes. Assume that missed events are lost.\n"},
		{"woocommerce", "WooCommerce doesn't retry, and disables"},
	} {
		if !strings.Contains(sections[c.name], c.want) {
			t.Errorf("the section of %s lacks %q:\n%s", c.name, c.want, sections[c.name])
		}
	}
	for _, once := range []string{"so that its URL is secret too", "anyone who has seen a request"} {
		if count := strings.Count(page, once); count != 1 {
			t.Errorf("the page has %q %d times, want 1", once, count)
		}
	}
}
