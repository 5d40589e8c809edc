package setup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"os/user"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/cli/server"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/alert"
	"github.com/inboxd/inboxd/internal/lib/envfile"
	"github.com/inboxd/inboxd/internal/lib/owned"
	"github.com/inboxd/inboxd/internal/lib/saved"
	"github.com/inboxd/inboxd/internal/lib/seal"
)

// The settings file, the folder and the user of deploy/systemd/inboxd.service.
const packageFile, packageFolder, packageUser = cli.PackageFile, "/var/lib/inboxd", "inboxd"

// Command is `inboxd setup`.
type Command struct {
	DatabaseURL  string `type:"url" env:"-" placeholder:"URL" help:"URL of inboxd's PostgreSQL database. The first run also takes it, and the server's other settings, from the environment."`
	PublicURL    string `type:"url" placeholder:"URL" help:"Base URL that providers call, such as https://hooks.example.com. inboxd will check it every minute."`
	Spool        string `type:"url" env:"-" placeholder:"URL" help:"Bucket or folder for requests during an outage of the database: s3://bucket/prefix?region=… or file:///folder. AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY are stored with a bucket. The default is a folder next to the key."`
	AlertURL     string `type:"url" placeholder:"URL" help:"Where to send incidents: a webhook of Slack, Microsoft Teams or Discord, or PagerDuty's integration key. Other URLs get notices as JSON."`
	AlertFormat  string `placeholder:"FORMAT" help:"Format for an --alert-url at another host, such as slack for Mattermost."`
	HeartbeatURL string `type:"url" placeholder:"URL" help:"URL to call every minute, at a service that raises the alarm when the calls stop."`
	EnvFile      string `placeholder:"FILE" help:"Settings file to create or change. The default is /etc/inboxd/env if the package is installed, and otherwise ~/.local/state/inboxd/env."`

	folder string            // for the key and the spool
	file   envfile.File      // as it was before this run
	values map[string]string // what the file will have
}

// locate finds and reads the settings file, which need not exist.
func (cmd *Command) locate() (err error) {
	usual, err := cli.DefaultSetupFile()
	if err == nil || cmd.EnvFile != "" {
		cmd.EnvFile, err = filepath.Abs(cmp.Or(cmd.EnvFile, usual))
	}
	if err != nil {
		return fmt.Errorf("--env-file: %w", err)
	}
	cmd.folder = filepath.Dir(cmd.EnvFile)
	if cmd.EnvFile == packageFile {
		cmd.folder = packageFolder
	}
	cmd.file, err = cli.ReadEnvFile(cmd.EnvFile)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case errors.Is(err, fs.ErrPermission):
		return fmt.Errorf("%w; run setup as root, or name another file", err)
	}
	return err
}

var libpqVariable = regexp.MustCompile(`^PG(HOST|PORT|DATABASE|USER|PASS\w+|SERVICE\w*|SSL\w+|OPTIONS)$`)

// collect computes the new settings. The first run stores those of the environment, which the server may not inherit.
// Later runs ignore them, so that a forgotten variable can't replace the database or the key.
func (cmd *Command) collect(ctx context.Context, c *cli.IO, serve *kong.Node) error {
	if err := cmd.locate(); err != nil {
		return err
	}
	values := cmd.file.Values()
	first := values["INBOXD_DATABASE_URL"] == ""
	for _, variable := range os.Environ() {
		name, value, _ := strings.Cut(variable, "=")
		reads := func(flag *kong.Flag) bool { return flag.Name != "env-file" && slices.Contains(flag.Envs, name) }
		if !slices.ContainsFunc(serve.Flags, reads) && !libpqVariable.MatchString(name) {
			continue
		}
		_ = os.Unsetenv(name)
		switch {
		case value == "" || value == values[name]:
		case !first || (name == "INBOXD_SECRET_KEYS" && values[name] != ""):
			c.Warn(name + " is ignored. To change a setting, give setup its flag, or edit " + cmd.EnvFile)
		case strings.HasSuffix(name, "FILE") || strings.HasSuffix(name, "_DIR"):
			values[name], _ = filepath.Abs(value)
		default:
			values[name] = value
		}
	}
	c.Keyboard = cli.Keyboard(c.Out, c.Err)
	for _, q := range []struct {
		answer             *string
		variable, question string
		secret             bool
	}{
		{&cmd.DatabaseURL, "INBOXD_DATABASE_URL", "URL of the PostgreSQL database", true},
		{&cmd.PublicURL, "INBOXD_PUBLIC_URL", "URL that providers will call, or Enter to skip", false},
		{&cmd.Spool, "INBOXD_SPOOL", "Bucket for the spool (s3://…), or Enter for a folder", false},
		{&cmd.AlertURL, "", "Webhook URL or PagerDuty key for alerts, or Enter to skip", true},
		{&cmd.HeartbeatURL, "INBOXD_HEARTBEAT_URL", "Heartbeat URL, or Enter to skip", true},
	} {
		switch {
		case !first || c.Keyboard == nil || *q.answer != "" || values[q.variable] != "" || ctx.Err() != nil:
		case q.secret:
			typed, _ := cli.PromptHidden(ctx, c.Err, q.question+" (input is hidden): ")
			*q.answer = saved.URL(string(typed))
		default:
			*q.answer = saved.URL(c.Ask(ctx, q.question+": "))
		}
		if *q.answer != "" && q.variable != "" {
			values[q.variable] = *q.answer
		}
	}
	// Credentials with a session token would expire before the outage.
	if (first || cmd.Spool != "") && strings.HasPrefix(values["INBOXD_SPOOL"], "s3:") &&
		os.Getenv("AWS_SESSION_TOKEN") == "" {
		for _, name := range []string{"AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"} {
			values[name] = cmp.Or(os.Getenv(name), values[name])
		}
	}
	if values["INBOXD_SECRET_KEYS"] == "" && values["INBOXD_SECRET_KEYS_FILE"] == "" {
		values["INBOXD_SECRET_KEYS_FILE"] = filepath.Join(cmd.folder, "secret-keys")
	}
	if _, set := values["INBOXD_SPOOL"]; !set {
		values["INBOXD_SPOOL"] = (&url.URL{Scheme: "file", Path: filepath.Join(cmd.folder, "spool")}).String()
	}
	if values["INBOXD_PUBLIC_URL"] != "" && values["INBOXD_CHECK_PUBLIC_URL"] == "" {
		values["INBOXD_CHECK_PUBLIC_URL"] = "true"
	}
	cmd.values = values
	return ctx.Err()
}

// settings returns the new settings as serve will read them, and a context with the database's password.
func (cmd *Command) settings(ctx context.Context, c *cli.IO) (context.Context, *server.ServeCommand, error) {
	args := []string{"serve", "--env-file="}
	parser, err := c.NewParser(ctx, args)
	if err == nil {
		err = cmd.collect(ctx, c, parser.Model.Children[0])
	}
	if err != nil {
		return ctx, nil, err
	}
	if cmd.values["INBOXD_DATABASE_URL"] == "" {
		return ctx, nil, errors.New("missing --database-url=URL (or INBOXD_DATABASE_URL in the environment)")
	}
	for name, value := range cmd.values {
		_ = os.Setenv(name, value)
	}
	parsed, err := parser.Parse(args)
	if err != nil {
		return ctx, nil, err
	}
	c.Settings = cli.SettingsFile{Path: cmd.EnvFile, Lines: cmd.file}
	c.WarnOfMistakes(cli.Selected(parsed))
	server := cli.Selected(parsed).Target.Addr().Interface().(*server.ServeCommand)
	settings := server.Settings
	if settings.SecretKeys == "" { // the key file may not exist yet
		settings.SecretKeys, _ = seal.NewKey("only-for-the-check")
	}
	ctx, err = cli.WithDatabasePassword(ctx, cli.FlagValues(cli.Selected(parsed)))
	return ctx, server, errors.Join(err, settings.Check(), cmd.checkAlertURL())
}

func (cmd *Command) checkAlertURL() error {
	if alert.IsRoutingKey(cmd.AlertURL) {
		cmd.AlertURL = alert.PagerDutyURL(alert.PagerDutyOrigin, cmd.AlertURL)
	}
	cmd.AlertFormat = cmp.Or(cmd.AlertFormat, alert.FormatOf(cmd.AlertURL))
	switch _, err := alert.Parse(cmd.AlertFormat, cmd.AlertURL); {
	case cmd.AlertURL != "" && (!inbox.IsWebURL(cmd.AlertURL) || inbox.CheckHandlerURL(cmd.AlertURL) != nil):
		return errors.New("--alert-url must be an http or https URL without a user, or PagerDuty's integration key")
	case cmd.AlertFormat == "" || err == nil:
		return nil
	case errors.Is(err, alert.ErrFormat):
		return fmt.Errorf("--alert-format %w", err)
	default:
		return fmt.Errorf("--alert-url %w", err)
	}
}

// makeFolder creates the folder. Under the package it gives all of it to the service, including a key that root has
// copied there. New files get the folder's owner.
func (cmd *Command) makeFolder(context.Context) error {
	if err := os.MkdirAll(cmd.folder, 0o700); err != nil || cmd.EnvFile != packageFile {
		return err
	}
	service, err := user.Lookup(packageUser)
	if err != nil {
		return fmt.Errorf("%s is for the systemd service: %w", packageFile, err)
	}
	uid, _ := strconv.Atoi(service.Uid)
	gid, _ := strconv.Atoi(service.Gid)
	folder, err := owned.OpenFolder(cmd.folder)
	if err != nil {
		return err
	}
	defer folder.Close()
	return fs.WalkDir(folder.FS(), ".", func(path string, _ fs.DirEntry, err error) error {
		if err = cmp.Or(err, folder.Lchown(path, uid, gid)); errors.Is(err, fs.ErrNotExist) {
			return nil // a running server has removed it
		}
		return err
	})
}

// save replaces the settings file atomically, if a value has changed. Only its owner can read the new file.
func (s *setup) save(context.Context) error {
	text, changed := s.file.With(s.values)
	if changed == nil {
		s.report("Settings", "kept in "+s.EnvFile)
		return nil
	}
	path, _ := filepath.EvalSymlinks(s.EnvFile)
	path = cmp.Or(path, s.EnvFile)
	folder, err := owned.MakeFolder(filepath.Dir(path))
	if err == nil {
		defer folder.Close()
		err = s.keepCopy(folder, path)
	}
	if err == nil {
		err = folder.Write(filepath.Base(path), []byte(text), folder.Rename)
	}
	if err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	s.report("Settings", "written to "+s.EnvFile+": "+strings.Join(changed, ", "))
	return nil
}

// keepCopy saves the settings under the first free name of path.1, path.2 and so on, if this run replaces one of them.
func (s *setup) keepCopy(folder owned.Folder, path string) error {
	replaces := false
	for name, value := range s.file.Values() {
		replaces = replaces || (value != "" && value != s.values[name])
	}
	if !replaces {
		return nil
	}
	text, _ := s.file.With(nil)
	for n := 1; ; n++ {
		name := fmt.Sprint(path, ".", n)
		if err := folder.Write(filepath.Base(name), []byte(text), folder.Link); !errors.Is(err, fs.ErrExist) {
			if err == nil {
				s.report("Copy", "the former settings are kept in "+name)
			}
			return err
		}
	}
}
