package usage

import (
	"regexp"
	"strings"
	"testing"

	"github.com/inboxd/inboxd"
)

// The help shows a field's x-default, and the API's page shows its description.
func TestDefaultsAgreeWithTheDescriptions(t *testing.T) {
	t.Parallel()
	stated := regexp.MustCompile("By default `?(\\S+?)`?\\.\n(?: +x-default: (.*))?")
	for _, name := range []string{"NewSource", "NewHandler"} {
		schema := regexp.MustCompile(`\n    ` + name + `:\n(?:     .*\n|\n)+`).FindString(string(inboxd.OpenAPI))
		agreeing := 0
		for _, found := range stated.FindAllStringSubmatch(schema, -1) {
			switch described := found[1]; {
			case described == strings.Trim(found[2], `"'`):
				agreeing++
			case described != "false" && described != "empty":
				t.Errorf("%s: the default is %s in a description, but x-default is %q", name, described, found[2])
			}
		}
		if all := strings.Count(schema, "x-default:"); agreeing != all || all == 0 {
			t.Errorf("%s: %d of its %d defaults are described", name, agreeing, all)
		}
	}
}
