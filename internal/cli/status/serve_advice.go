package status

import (
	"cmp"
	"net"
	"net/url"
	"strings"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/shell"
)

// settingsFile returns the settings file of the installation that doctor examines, or "" if it knows none.
func (cmd *DoctorCommand) settingsFile(c *cli.IO) string {
	if path := c.SetupFile(); (c.Login != nil && c.Login.EnvFile != "") || servesAPI(path, cmd.API) {
		return cmp.Or(c.Settings.Path, path)
	}
	return c.Settings.Path
}

// servesAPI reports whether an instance on this machine with the settings in path would listen at the URL.
func servesAPI(path, apiURL string) bool {
	api, err := url.Parse(apiURL)
	local := err == nil && (api.Hostname() == "localhost" || net.ParseIP(api.Hostname()).IsLoopback())
	file, _ := cli.ReadEnvFile(path) // only root may be able to read it; then assume the default port
	return local && strings.HasSuffix(cmp.Or(file.Values()["INBOXD_ADMIN_LISTEN"], ":8081"), ":"+api.Port())
}

// adviseSettingsFile adds the settings file to the advice to start an instance, which would otherwise lack the key and
// the spool. An instance that was started without the file can't name it.
func adviseSettingsFile(f *client.Finding, path string) {
	if f.Kind == "no_sealing_key" && namesKey(path) { // a new key couldn't decrypt the stored secrets
		f.Effect = "It can't store or read secrets. Restart it with the settings in " + path + ", which have the key."
		f.Commands = []string{inbox.ServePlain.Command()}
	}
	for i, command := range f.Commands {
		switch step, isServe := inbox.ServeOf(command); {
		case !isServe:
		case step == inbox.ServePlain && path == cli.PackageFile:
			f.Commands[i] = "systemctl restart inboxd"
		default:
			f.Commands[i] = step.Command(shell.Flag("--env-file", path))
		}
	}
}

func namesKey(path string) bool {
	file, _ := cli.ReadEnvFile(path)
	values := file.Values()
	return values["INBOXD_SECRET_KEYS"] != "" || values["INBOXD_SECRET_KEYS_FILE"] != ""
}
