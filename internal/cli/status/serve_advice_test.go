package status

import (
	"slices"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
)

func TestAdviseSettingsFile(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ command, path, want string }{
		{"inboxd serve", "my env", "inboxd serve --env-file 'my env'"},
		{"inboxd serve --roles processor", "env", "inboxd serve --env-file env --roles processor"},
		{"inboxd serve --public-url URL", "env", "inboxd serve --env-file env --public-url URL"},
		{"inboxd serve", cli.PackageFile, "systemctl restart inboxd"},
		{"inboxd secrets rekey", cli.PackageFile, "inboxd secrets rekey"},
	} {
		f := client.Finding{Commands: []string{"first", test.command}}
		adviseSettingsFile(&f, test.path)
		if want := []string{"first", test.want}; !slices.Equal(f.Commands, want) {
			t.Errorf("the commands are %q, want %q", f.Commands, want)
		}
	}
}
