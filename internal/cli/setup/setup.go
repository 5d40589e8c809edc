package setup

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/cli/server"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/feature/spool"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/alert"
	"github.com/inboxd/inboxd/internal/lib/blob"
	"github.com/inboxd/inboxd/internal/lib/poolshare"
	"github.com/inboxd/inboxd/internal/lib/profile"
	"github.com/inboxd/inboxd/internal/lib/seal"
	"github.com/inboxd/inboxd/internal/lib/shell"
	"github.com/inboxd/inboxd/internal/part/postgres"
)

const (
	setupTokenPrefix = "setup-" // begins the name of setup's token, which is also that of its profile
	alertHandler     = "alerts"
)

// setup is one run of inboxd setup. Each step keeps what exists, so a run that has failed can be repeated.
type setup struct {
	*Command
	*cli.IO
	server *server.ServeCommand // the settings, as the server will read them
	db     *postgres.DB
	keys   seal.Keyring // of db; empty until provideKey has run
}

// Run performs the steps of the set-up.
func (cmd *Command) Run(ctx context.Context, c *cli.IO) (err error) {
	s := &setup{Command: cmd, IO: c}
	if ctx, s.server, err = cmd.settings(ctx, c); err != nil {
		return cli.UsageError{Err: err}
	}
	s.db, err = postgres.Open(ctx, s.server.DatabaseURL, 1, postgres.WithSecrets(postgres.Secrets{Keys: &s.keys}))
	if err != nil {
		return err
	}
	defer s.db.Close()
	for _, step := range []func(context.Context) error{
		s.db.Writable, s.checkConnections, s.migrate, s.makeFolder, s.provideKey, s.checkKey, s.checkSpool, s.save,
		s.signIn, s.addAlerts,
	} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	s.report("Console", cmp.Or(s.server.AdminURL, s.apiURL())+
		"; for a token, run: inboxd tokens create me --role admin")
	start := "inboxd serve " + shell.Flag("--env-file", cmd.EnvFile)
	if cmd.EnvFile == packageFile {
		start = "systemctl enable inboxd && systemctl restart inboxd"
	}
	_, err = fmt.Fprintf(c.Out, `
Back up the database, the settings and the key. Keep the key apart from the
database's backups: stored secrets and the spool can't be read without it.

Start or restart inboxd. Then, as this user, connect an app and check the result:
    %s
    inboxd connect PROVIDER --to URL --secret-file -
    inboxd doctor --production
`, start)
	return err
}

func (s *setup) report(what, text string) { fmt.Fprintf(s.Out, "%-10s%s\n", what, text) }

// checkConnections warns if the database allows fewer connections than an instance may open.
func (s *setup) checkConnections(ctx context.Context) error {
	limit, err := pg.ConnectionLimit(ctx, s.db.Pool())
	if need := poolshare.Plan(s.server.Connections, s.server.Flushers).Total(); err == nil && need > limit.Allowed {
		s.Warn(fmt.Sprintf("an instance needs up to %d connections, but %s allows %d. Raise that limit, or add "+
			"INBOXD_CONNECTIONS=2 to %s, with which it needs %d", need, limit.Name, limit.Allowed, s.EnvFile,
			poolshare.Plan(2, s.server.Flushers).Total()))
	}
	return err
}

func (s *setup) migrate(ctx context.Context) error {
	var result strings.Builder
	migrate := server.MigrateUp{DatabaseFlags: s.server.DatabaseFlags}
	if err := migrate.Run(ctx, &cli.IO{Out: &result, Err: s.Err}); err != nil {
		return err
	}
	s.report("Database", strings.TrimSpace(result.String()))
	durability, err := s.db.Durability(ctx)
	if err != nil {
		return err
	}
	for _, risk := range durability.Risks() {
		s.Warn(risk)
	}
	return nil
}

// provideKey creates a key only for an installation that has none. The token of an earlier setup shows that another
// machine has one, even if nothing is encrypted yet.
func (s *setup) provideKey(ctx context.Context) error {
	path := s.server.SecretKeysFile
	if _, err := os.Stat(path); s.server.SecretKeys != "" || !os.IsNotExist(err) {
		s.report("Key", "kept in "+cmp.Or(path, s.EnvFile))
		return nil
	}
	sealed, errSealed := s.db.HasSealedSecrets(ctx)
	tokens, errTokens := s.db.Tokens(ctx)
	if err := cmp.Or(errSealed, errTokens); err != nil {
		return err
	}
	bySetup := func(t *inbox.OperatorToken) bool { return strings.HasPrefix(t.Name, setupTokenPrefix) }
	if sealed || slices.ContainsFunc(tokens, bySetup) || hasSpooled(ctx, s.server.Spool) {
		return fmt.Errorf("this installation already has an encryption key. Copy it from its other machine or a backup "+
			"to %s, and run setup again. Only if it is lost, write the output of `inboxd secrets key` there", path)
	}
	if err := gateway.MakeKeys(path, "first"); err != nil {
		return err
	}
	s.report("Key", "created in "+path)
	return nil
}

// checkKey loads the key. A wrong one is only a warning, because the secrets of a lost key can be entered again only
// through a running server.
func (s *setup) checkKey(ctx context.Context) error {
	secrets, err := s.server.Secrets()
	if err != nil {
		return err
	}
	s.keys.Fill(secrets.Keys)
	handlers, err := s.db.Handlers(ctx)
	sealed := func(secret inbox.Secret) bool { return seal.Sealed(secret.Reveal()) }
	if slices.ContainsFunc(handlers, func(h *inbox.Handler) bool { return slices.ContainsFunc(h.Secrets, sealed) }) {
		s.Warn("this key can't decrypt the stored secrets. Use the installation's key, or enter all secrets again")
	}
	return err
}

// hasSpooled reports whether a spool is known to have requests.
func hasSpooled(ctx context.Context, url string) bool {
	store, err := blob.Open(url)
	if err != nil {
		return false
	}
	m, _ := spool.Files{Store: store}.Measure(ctx)
	return m.Files+m.HeldFiles > 0
}

func (s *setup) checkSpool(ctx context.Context) error {
	if s.server.Spool == "" {
		return nil // the file turns it off
	}
	files, err := (&server.SpoolFlags{Spool: s.server.Spool, SecretSettings: s.server.SecretSettings}).OpenSpool()
	if err != nil {
		return err
	}
	const probe = "checks/setup"
	if err = files.BelongsTo(ctx, &spool.DB{Shared: s.db, URL: s.server.DatabaseURL}); err == nil {
		err = cmp.Or(files.Store.Put(ctx, probe, []byte("\n")), files.Store.Delete(ctx, probe))
	}
	if errors.Is(err, spool.ErrForeign) && s.file != nil {
		return fmt.Errorf("--spool: %w.\nA second installation, such as staging, would replace %s. Give it its own "+
			"folder, which also gets its spool, and its own ports:\n    INBOXD_LISTEN=127.0.0.1:8090 "+
			"INBOXD_ADMIN_LISTEN=127.0.0.1:8091 inboxd setup --env-file FOLDER/env --database-url URL", err, s.EnvFile)
	} else if err != nil {
		return fmt.Errorf("--spool: %w", err)
	}
	former := s.file.Values()["INBOXD_SPOOL"]
	if old, err := blob.Open(former); err == nil && old.String() != files.Store.String() && hasSpooled(ctx, former) {
		return fmt.Errorf("--spool: %s still has requests. Change it once `inboxd spool status` shows none", old)
	}
	s.report("Spool", files.Store.String())
	s.report("", "the spool keeps webhooks while the database is down")
	folder, isFolder := files.Store.(blob.Folder)
	switch {
	case !isFolder && s.values["AWS_ACCESS_KEY_ID"] == "":
		s.Warn("the settings have no AWS_ACCESS_KEY_ID, so the server needs an IAM role or its own credentials file")
	case isFolder && s.EnvFile == packageFile && !strings.HasPrefix(string(folder), packageFolder+"/"):
		s.Warn("give the spool to the user inboxd with chown -R, and add ReadWritePaths=" +
			shell.QuoteIfNeeded(string(folder)) + " with `systemctl edit inboxd`")
	}
	return nil
}

// apiURL returns the address at which this machine reaches the operators' listener.
func (s *setup) apiURL() string {
	host, port, _ := net.SplitHostPort(s.server.AdminListen)
	if host == "" || net.ParseIP(host).IsUnspecified() {
		host = "127.0.0.1"
	}
	if s.server.AdminTLSCert != "" {
		return cmp.Or(s.server.AdminURL, "https://"+net.JoinHostPort(host, port))
	}
	return "http://" + net.JoinHostPort(host, port)
}

// signIn stores an admin's token in a new default profile, unless the profile of an earlier run is still valid.
func (s *setup) signIn(ctx context.Context) error {
	defer s.WarnOfLoginVariables()
	store := profile.UserStore()
	api := s.apiURL()
	for _, p := range cli.ProfilesAt(store, func(string) bool { return true }) {
		if !strings.HasPrefix(p.Name, setupTokenPrefix) {
			continue
		}
		if _, err := s.db.TokenByHash(ctx, sha256.Sum256([]byte(p.Token))); err == nil {
			s.report("Token", "kept in "+store.Path(p.Name))
			p.URL = api
			p.EnvFile = s.EnvFile
			return store.Save(p)
		}
	}
	name := setupTokenPrefix + strings.ToLower(rand.Text()[:6])
	token, err := s.db.CreateToken(ctx, cli.CommandLineActor(),
		&inbox.OperatorToken{Name: name, Role: inbox.RoleAdmin, Scope: inbox.Everything()})
	if err != nil {
		return err
	}
	if err := store.Save(profile.Profile{Name: name, URL: api, Token: token, EnvFile: s.EnvFile}); err != nil {
		return errors.Join(err, s.db.RevokeToken(ctx, cli.CommandLineActor(), name))
	}
	s.report("Token", "created in "+store.Path(name)+", and your commands now use it")
	return store.SetDefault(name)
}

// addAlerts creates the alert handler, or changes its URL and keeps its other settings.
func (s *setup) addAlerts(ctx context.Context) error {
	if s.AlertURL == "" {
		return nil
	}
	_, err := s.db.ChangeHandler(ctx, cli.CommandLineActor(), alertHandler, func(h *inbox.Handler) (err error) {
		if !slices.Equal(h.Sources, []string{inbox.OwnSource}) || !h.Credentials.Empty() || h.Transform != "" || h.Pull {
			return fmt.Errorf("the handler %s has its own purpose or credentials; use `inboxd handlers change`", h.Name)
		}
		h.URL = s.AlertURL
		h.Format = cmp.Or(inbox.Format(s.AlertFormat), h.Format)
		if h.Format != "" {
			_, err = alert.Parse(string(h.Format), h.URL)
		}
		return err
	})
	if errors.Is(err, inbox.ErrNotFound) {
		err = s.createAlerts(ctx)
	}
	if err != nil {
		return fmt.Errorf("--alert-url: %w", err)
	}
	s.report("Alerts", "once inboxd runs, test them with: inboxd handlers ping "+alertHandler)
	return nil
}

// createAlerts gets the API's defaults and checks from an instance that never runs.
func (s *setup) createAlerts(ctx context.Context) error {
	cfg := gateway.Config{DatabaseURL: s.server.DatabaseURL, Settings: s.server.Settings, Log: zerolog.Nop()}
	cfg.Settings.Roles = []string{"admin"}
	cfg.Settings.AdminListen = "127.0.0.1:0"
	g, err := gateway.New(ctx, cfg)
	if err != nil {
		return err
	}
	defer g.Close()
	entry, _ := json.Marshal(client.NewHandler{
		Name: alertHandler, URL: s.AlertURL, Format: cli.TextOrNil(s.AlertFormat),
		Sources: []string{inbox.OwnSource},
	})
	_, err = g.Apply(ctx, "inboxd setup", client.ApplyRequest{Owner: "inboxd setup", Handlers: []json.RawMessage{entry}})
	return err
}
