package providers

import "testing"

// These texts can be part of stored ids, so they must not depend on the parser or on the editor.
func TestTextsOfASheet(t *testing.T) {
	for name, tc := range map[string]struct{ sheet, want string }{
		"a number as written":           {"a: 010.50\n", "010.50"},
		"a hexadecimal number":          {"a: 0x1F\n", "0x1F"},
		"a boolean of YAML 1.1":         {"a: no\n", "no"},
		"a date":                        {"a: 2026-01-31\n", "2026-01-31"},
		"spaces at the end of a block":  {"a: >-\n  {json:id}  \n", "{json:id}"},
		"spaces before a kept line end": {"a: |\n  x \n", "x \n"},
		"spaces in quotes":              {"a: 'x '\n", "x "},
		"a tab in quotes":               {"a: 'x\ty'\n", "x\ty"},
		"the line ends of Windows":      {"\ufeffa: |\r\n  x\r\n  y\r\n", "x\ny\n"},
		"a no-break space":              {"a:\u00a0x\n", "x"},
		"Latin-1":                       {"# f\xfcr\na: \xfc\xdf\n", "\ufffd\ufffd"},
	} {
		t.Run(name, func(t *testing.T) {
			root, err := parseYAML("acme.yaml", []byte(tc.sheet))
			if err != nil {
				t.Fatal(err)
			}
			if got := root.fields[0].value.text; got != tc.want {
				t.Errorf("a = %q, want %q", got, tc.want)
			}
		})
	}
}
