package server

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/cli/apply"
	"github.com/inboxd/inboxd/internal/cli/registry"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/devpg"
	"github.com/inboxd/inboxd/internal/lib/dsn"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/lib/profile"
	"github.com/inboxd/inboxd/internal/lib/shell"
	"github.com/inboxd/inboxd/internal/lib/webhookid"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/providers"
)

// DevCommand is `inboxd dev`.
type DevCommand struct {
	DatabaseURL string `type:"url" placeholder:"URL" help:"URL of your own PostgreSQL database. By default, inboxd starts a private server in --dir."`
	cli.PasswordFlags
	Dir         string `default:".inboxd" help:"Directory for the private PostgreSQL server's data, the API token and the encryption key."`
	Listen      string `default:"127.0.0.1:8080" help:"Address on which to receive webhooks. If it is in use, inboxd picks a free port."`
	AdminListen string `default:"127.0.0.1:8081" help:"Address of the HTTP API and the web console. If it is in use, inboxd picks a free port."`
	Apply       string `placeholder:"FILE" help:"Apply the sources and handlers of this YAML file or folder at the start."`
	Existing    bool   `help:"Use the database of --database-url even if it contains sources that inboxd dev didn't create."`
	Once        bool   `help:"Exit after the demo. The exit status is 0 only if every step passed."`
	Reset       bool   `help:"Delete the data of the private PostgreSQL server before starting."`
	LogLevel    string `default:"warn" enum:"debug,info,warn,error" help:"Minimum level of log messages: debug, info, warn or error."`
}

// The demonstration's source and handler.
const (
	demoSource  = "demo"
	demoHandler = "echo"
)

// stepTimeout is how long a step of the demonstration may take.
const stepTimeout = time.Minute

// Run starts an instance with the demo, and stops it when ctx is done.
func (cmd *DevCommand) Run(ctx context.Context, c *cli.IO) (err error) {
	d := &dev{out: c.Out}
	file, err := apply.ReadOptionalConfiguration(cmd.Apply)
	if err != nil {
		return err
	}
	if err := cmd.prepareDir(ctx); err != nil {
		return err
	}
	databaseURL, stopDatabase, err := devpg.Ensure(ctx, devpg.Options{
		URL: cmd.DatabaseURL, Dir: filepath.Join(cmd.Dir, "postgres"),
		Settings: map[string]string{"jit": "off"}, Log: d.log,
	})
	if err != nil {
		return err
	}
	defer func() {
		stop, cancel := context.WithTimeout(context.WithoutCancel(ctx), 30*time.Second)
		defer cancel()
		err = errors.Join(err, stopDatabase(stop))
	}()
	if !cmd.Existing {
		if err := refuseInstallation(ctx, databaseURL); err != nil {
			return err
		}
	}
	if err := postgres.Migrate(ctx, databaseURL); err != nil {
		return err
	}
	if cmd.DatabaseURL == "" { // the user's own database may become a real installation
		if err := postgres.KeepNumbers(ctx, databaseURL); err != nil {
			return err
		}
	}
	d.log("PostgreSQL is ready, the schema is up to date")
	token, err := cmd.token(ctx, databaseURL)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, cmd.revokeToken(context.WithoutCancel(ctx), databaseURL, token)) }()

	cfg := c.DefaultConfig(databaseURL)
	settings := &cfg.Settings
	settings.Listen = addressOrFreePort(cmd.Listen)
	settings.AdminListen = addressOrFreePort(cmd.AdminListen)
	settings.LogLevel = cmd.LogLevel
	settings.DrainDelay = 0
	if settings.SecretKeys, err = cmd.secretKey(); err != nil {
		return err
	}
	cfg.Log = settings.Logger(c.Err)
	g, err := gateway.New(ctx, cfg)
	if err != nil {
		return err
	}
	d.public = g.PublicURL()
	d.admin = g.AdminURL()
	d.token = token
	if d.api, err = client.New(d.admin, token); err != nil {
		return err
	}

	keysFile, err := filepath.Abs(filepath.Join(cmd.Dir, secretKeyFile))
	if err != nil {
		return err
	}
	published := profile.Dev{Dir: cmd.Dir, URL: d.admin, Token: token, DatabaseURL: databaseURL, KeysFile: keysFile}
	withdraw, err := published.Publish()
	if err != nil {
		return err
	}
	defer withdraw()

	// With --once, the end of the demonstration stops the gateway, like Ctrl-C.
	running, end := context.WithCancel(ctx)
	defer end()
	group, running := errgroup.WithContext(running)
	group.Go(func() error { return g.Run(d.tasks.Attach(running)) })
	group.Go(func() error {
		if file != nil {
			if err := file.ApplyInDev(running, c, d.api); err != nil {
				return err
			}
		}
		err := d.demonstrate(running, &cfg)
		if cmd.Once {
			end()
			return err
		}
		if running.Err() == nil {
			if err != nil {
				d.log("the demonstration failed: " + err.Error())
			}
			link, err := d.link(running, databaseURL)
			if err != nil {
				d.log("can't create a sign-in link, so sign in to the console with the token: " + err.Error())
			}
			d.printNextSteps(link, cmd.shownURL(databaseURL))
		}
		return nil
	})
	return group.Wait()
}

// shownURL returns the database URL, quoted for a shell. If the URL contains the user's own password, it returns a
// reference to the environment variable instead.
func (cmd *DevCommand) shownURL(databaseURL string) string {
	cfg, err := dsn.ParsePostgreSQL(databaseURL)
	if cmd.DatabaseURL != "" && (err != nil || strings.Contains(cfg.ConnString(), "password=")) {
		return `"$INBOXD_DATABASE_URL"`
	}
	return shell.Quote(databaseURL)
}

func (cmd *DevCommand) prepareDir(ctx context.Context) error {
	if cmd.Reset {
		if cmd.DatabaseURL != "" {
			return errors.New("--reset deletes the private PostgreSQL's data, so it can't be combined with --database-url")
		}
		if err := devpg.Remove(ctx, filepath.Join(cmd.Dir, "postgres")); err != nil {
			return err
		}
		if err := os.RemoveAll(filepath.Join(cmd.Dir, tokenFile)); err != nil {
			return err
		}
	}
	if err := os.MkdirAll(cmd.Dir, 0o755); err != nil || filepath.Base(cmd.Dir) != profile.DevDir {
		return err
	}
	// The folder contains a token and the encryption key, which must not be committed.
	return os.WriteFile(filepath.Join(cmd.Dir, ".gitignore"), []byte("*\n"), 0o644)
}

const tokenFile = "token"

// refuseInstallation returns an error if the database belongs to a real installation, which dev must not modify.
func refuseInstallation(ctx context.Context, databaseURL string) error {
	db, err := postgres.Open(ctx, databaseURL, 1)
	if err != nil {
		return err
	}
	defer db.Close()
	names, err := db.SourcesNotOf(ctx, devTokenPrefix)
	if err != nil || len(names) == 0 {
		return err
	}
	return fmt.Errorf("the database has sources that inboxd dev didn't create, such as %s. inboxd dev would migrate "+
		"the schema, register a source, a handler and an admin token, and deliver pending messages. Run it without "+
		"--database-url and INBOXD_DATABASE_URL, or add --existing to use this database anyway", names[0])
}

const (
	// devTokenPrefix is the name prefix of the tokens that dev creates.
	devTokenPrefix = "dev-"
	// devTokenLifetime limits how long a token stays valid if its process is killed before revoking it.
	devTokenLifetime = 7 * 24 * time.Hour
)

// token creates an API token, or reuses the token of an earlier run that was killed.
func (cmd *DevCommand) token(ctx context.Context, databaseURL string) (string, error) {
	db, err := postgres.Open(ctx, databaseURL, 1)
	if err != nil {
		return "", err
	}
	defer db.Close()
	path := filepath.Join(cmd.Dir, tokenFile)
	if kept, err := os.ReadFile(path); err == nil {
		if _, err := db.TokenByHash(ctx, sha256.Sum256(kept)); err == nil {
			return string(kept), nil
		}
	}
	token, err := db.CreateToken(ctx, inbox.Actor{Name: devActor}, &inbox.OperatorToken{
		Name: devTokenPrefix + randomText(6), Role: inbox.RoleAdmin, Scope: inbox.Everything(),
		ExpiresAt: time.Now().Add(devTokenLifetime),
	})
	if err != nil {
		return "", err
	}
	return token, os.WriteFile(path, []byte(token), 0o600)
}

const devActor = "inboxd dev"

// revokeToken revokes the token, because it has the admin role and was printed to the terminal.
func (cmd *DevCommand) revokeToken(ctx context.Context, databaseURL, token string) error {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	db, err := postgres.Open(ctx, databaseURL, 1)
	if err != nil {
		return err
	}
	defer db.Close()
	known, err := db.TokenByHash(ctx, sha256.Sum256([]byte(token)))
	if err == nil {
		err = db.RevokeToken(ctx, inbox.Actor{Name: devActor}, known.Name)
	}
	if err != nil && !errors.Is(err, inbox.ErrNotFound) {
		return fmt.Errorf("revoke the token of inboxd dev: %w", err)
	}
	return os.RemoveAll(filepath.Join(cmd.Dir, tokenFile))
}

const secretKeyFile = "secret-key"

// secretKey returns the encryption key of the previous run, or creates one. --reset keeps the key, because the user's
// own database may contain secrets that were encrypted with it.
func (cmd *DevCommand) secretKey() (string, error) {
	path := filepath.Join(cmd.Dir, secretKeyFile)
	if err := gateway.MakeKeys(path, "dev"); err != nil {
		return "", err
	}
	return gateway.ReadKeys(path)
}

// addressOrFreePort returns address, or a free loopback port if address is in use.
func addressOrFreePort(address string) string {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return "127.0.0.1:0"
	}
	_ = listener.Close()
	return address
}

func randomText(bytes int) string {
	random := make([]byte, bytes)
	_, _ = rand.Read(random)
	return strings.ToLower(base64.RawURLEncoding.EncodeToString(random))
}

// dev is a running `inboxd dev`.
type dev struct {
	out    io.Writer
	public string // URL
	admin  string // URL of the operators' listener
	token  string
	api    *client.Client
	tasks  periodic.Control
}

func (d *dev) log(text string) {
	fmt.Fprintf(d.out, "%s  %s\n", time.Now().Format(cli.ClockFormat), text)
}

// demonstrate sends a signed, a forged and a duplicate webhook, and checks the responses and the delivery. It returns
// an error at the first step that fails.
func (d *dev) demonstrate(ctx context.Context, cfg *gateway.Config) error {
	echo, err := startEcho()
	if err != nil {
		return err
	}
	context.AfterFunc(ctx, func() { _ = echo.server.Close() })
	if err := d.register(ctx, echo.url); err != nil {
		return err
	}
	verifier, _, err := gateway.LoadVerifier(
		ctx, cfg.DatabaseURL, &cfg.Settings.SecretSettings, &cfg.Settings.CatalogSettings, demoSource)
	if err != nil {
		return err
	}
	signed, err := verifier.Sign(providers.Draft{Path: "/in/" + demoSource, Now: time.Now()})
	if err != nil {
		return err
	}
	first, err := d.step(ctx, "a signed event", signed)
	if err != nil {
		return err
	}
	if first.Status != http.StatusOK || first.Duplicate {
		return errors.New("the signed event was not stored with status 200")
	}
	forgery, err := verifier.Sign(providers.Draft{Path: "/in/" + demoSource, Now: time.Now(), Forge: true})
	if err != nil {
		return err
	}
	forged, err := d.step(ctx, "a forged event", forgery)
	if err != nil {
		return err
	}
	if forged.Status != http.StatusUnauthorized {
		return errors.New("the forged event was not refused with status 401")
	}
	// The duplicate comes last, because a source whose latest request was refused is reported as degraded.
	again, err := d.step(ctx, "the same again", signed)
	if err != nil {
		return err
	}
	if again.Status != http.StatusOK || !again.Duplicate || again.Message != first.Message {
		return errors.New("the repeated event was not recognised as a duplicate with status 200")
	}

	step, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	id, err := echo.await(step, first.Message)
	if err != nil {
		return err
	}
	d.log("at the handler    POST " + echo.url + " with webhook-id " + id + ", answered 200")
	if err := d.awaitDone(step, first.Message); err != nil {
		return err
	}
	d.log("final status      message " + first.Message + " is DONE at " + demoHandler)

	// Until these tasks have run, health may see the forgery but not the duplicate after it: in the quarantine, or in a
	// report from between the two. After a failure, a task's next run stores the counts.
	_ = d.tasks.RunNow(step, "request_counts")
	_ = d.tasks.RunNow(step, "report")
	return nil
}

func (d *dev) step(ctx context.Context, name string, signed *providers.Request) (registry.SendResult, error) {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	answer, err := registry.Post(ctx, d.public, signed)
	if err != nil {
		return registry.SendResult{}, fmt.Errorf("%s: %w", name, err)
	}
	d.log(fmt.Sprintf("%-17s %s", name, answer))
	return answer, nil
}

// register creates the demonstration's source and handler through the API. If an earlier run created the handler,
// register updates its URL.
func (d *dev) register(ctx context.Context, echoURL string) error {
	_, err := client.Read[client.Source](d.api.CreateSource(ctx, client.NewSource{
		Name: demoSource, Provider: "stripe", Mock: new(true),
	}))
	if err != nil && !nameTaken(err) {
		return fmt.Errorf("register the source: %w", err)
	}
	_, err = client.Read[client.CreatedHandler](d.api.CreateHandler(ctx, client.NewHandler{
		Name: demoHandler, URL: echoURL, Sources: []string{demoSource}, Timeout: new("5s"),
	}))
	if nameTaken(err) {
		_, err = client.Read[client.HandlerView](d.api.ChangeHandler(ctx, demoHandler, client.HandlerChange{URL: &echoURL}))
	}
	if err != nil {
		return fmt.Errorf("register the handler: %w", err)
	}
	d.log("source " + demoSource + " (provider stripe) and handler " + demoHandler + " are registered")
	return nil
}

// nameTaken reports whether the API refused a name because it is already in use.
func nameTaken(err error) bool {
	refusal, ok := errors.AsType[*client.Error](err)
	return ok && refusal.Status == http.StatusConflict
}

// awaitDone waits until the message is delivered to the demonstration's handler. It ignores other subscribed handlers,
// which may be down.
func (d *dev) awaitDone(ctx context.Context, message string) error {
	for {
		m, err := client.Read[client.MessageDetail](d.api.GetMessage(ctx, message))
		for _, delivery := range m.Deliveries {
			if delivery.Handler == demoHandler && delivery.Status == client.DeliveryStatusDONE {
				return nil
			}
		}
		if !periodic.Sleep(ctx, 20*time.Millisecond) {
			return fmt.Errorf("message %s is not DONE at %s: %w", message, demoHandler, errors.Join(err, ctx.Err()))
		}
	}
}

// linkLifetime is how long the printed sign-in link is valid.
const linkLifetime = 10 * time.Minute

// link returns a console URL that signs the user in once. The credential is in the fragment, which browsers don't send
// to servers. The page removes it from the browser history.
func (d *dev) link(ctx context.Context, databaseURL string) (string, error) {
	page := d.admin + "/console/"
	db, err := postgres.Open(ctx, databaseURL, 1)
	if err != nil {
		return page, err
	}
	defer db.Close()
	token, err := db.TokenByHash(ctx, sha256.Sum256([]byte(d.token)))
	if err != nil {
		return page, err
	}
	text := rand.Text()
	err = db.CreateSession(ctx, inbox.Session{
		Hash: sha256.Sum256([]byte(text)), TokenID: token.ID, Life: linkLifetime, Once: true,
	})
	return page + "#once=" + text, err
}

// printNextSteps prints the URLs and the commands to try next.
func (d *dev) printNextSteps(link, databaseURL string) {
	self := shell.QuoteIfNeeded(os.Args[0])
	if strings.Contains(self, "go-build") {
		self = "go run ./cmd/inboxd"
	}
	connection, where := "", "In this folder, commands need no URL or token."
	if found, ok := profile.FindDev("."); !ok || found.Token != d.token {
		connection = " --api " + d.admin + " --token " + d.token
		where = "In the folder of --dir, commands need no URL or token."
	}
	fmt.Fprintf(d.out, `
Open the console     %s
  (the link signs in once, within ten minutes)
Point providers at   %s/in/{source}
Send a message       %s
Forward to your app  %s
HTTP API             %s/api/v1 (reference: %s/docs)
  with the token     %s
  for example        curl -H 'Authorization: Bearer %s' %s/api/v1/messages
Metrics              %s/metrics
Database             %s
%s
Press Ctrl-C to stop. The data is kept; start with --reset to delete it.
`, link, d.public, self+" send "+demoSource+connection, self+" listen 3000"+connection,
		d.admin, d.admin, d.token, d.token, d.admin, d.admin, databaseURL, where)
}

// echo is the demonstration's handler. It responds 200 to every request.
type echo struct {
	url    string
	server *http.Server
	ids    chan string // webhook-id of each request; never closed
}

func startEcho() (*echo, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, fmt.Errorf("start the echo handler: %w", err)
	}
	e := &echo{url: "http://" + listener.Addr().String() + "/echo", ids: make(chan string, 16)}
	e.server = &http.Server{
		ReadHeaderTimeout: 5 * time.Second,
		Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			_, _ = io.Copy(w, r.Body)
			select {
			case e.ids <- r.Header.Get("Webhook-Id"):
			default: // the demonstration has ended, so ids has no reader
			}
		}),
	}
	go func() { _ = e.server.Serve(listener) }()
	return e, nil
}

// await waits until the message with this number arrives, and returns its webhook-id. It skips other messages.
func (e *echo) await(ctx context.Context, message string) (string, error) {
	for {
		select {
		case id := <-e.ids:
			if _, number, _ := webhookid.Parse(id); inbox.FormatMessage(number) == message {
				return id, nil
			}
		case <-ctx.Done():
			return "", fmt.Errorf("the message did not arrive at the handler: %w", ctx.Err())
		}
	}
}
