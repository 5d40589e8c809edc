package providers

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
)

// misnamedSheet reports whether a file has an extension that editors give a sheet instead of .yaml, and returns the
// provider that the sheet would describe.
func misnamedSheet(file string) (provider string, ok bool) {
	if path.Ext(file) == ".yaml" {
		return "", false
	}
	for _, extension := range []string{".yml", ".yaml", ".yaml.txt", ".yml.txt"} {
		if cut := len(file) - len(extension); cut > 0 && strings.EqualFold(file[cut:], extension) {
			return file[:cut], true
		}
	}
	return "", false
}

// Ignored returns a warning for each file that Load skipped although it looks like a sheet, such as acme.yml.
func (c *Catalog) Ignored() []string {
	var warnings []string
	for _, provider := range slices.Sorted(maps.Keys(c.misnamed)) {
		warnings = append(warnings, c.whyIgnored(provider))
	}
	return warnings
}

func (c *Catalog) whyIgnored(provider string) string {
	return fmt.Sprintf("%s is ignored because its name doesn't end in .yaml: if it is a sheet, rename it to %s.yaml",
		c.misnamed[provider], provider)
}
