package listen

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/profile"
)

// Command forwards messages to a local service. It has three parts: poller fetches messages, sender
// sends them, and a output shows what happens.
type Command struct {
	cli.RemoteFlags
	Port        string        `arg:"" optional:"" help:"Short form of --to: 3000 means http://localhost:3000, and 3000/hooks adds a path."`
	To          string        `type:"url" placeholder:"URL" help:"URL of the local service, such as http://localhost:3000/hooks."`
	Source      []string      `placeholder:"NAME" help:"Forward only messages from these sources. By default, all sources that the token can read."`
	Type        []string      `sep:"none" placeholder:"GLOB" help:"Forward only messages of this type, such as 'payment.*'. The flag can be repeated."`
	Since       *time.Time    `span:"" placeholder:"TIME" help:"Begin with the stored messages since this time, or since this long ago, such as 1h. The default is now."`
	Timeout     time.Duration `default:"30s" help:"How long to wait for the local service's response. Increase it to use a debugger."`
	Header      []string      `sep:"none" placeholder:"'NAME: VALUE'" help:"Add a header to each request, such as the credentials of the production handler. The flag can be repeated."`
	AsProvider  bool          `help:"Send each request as the provider would send it now: with its query, and signed again with the source's secret. It needs the role admin."`
	SignedURL   string        `placeholder:"URL" help:"With --as-provider, the URL that the service expects in the signature of a provider that signs its URL. The default is the service's URL."`
	SkipVerify  bool          `help:"Accept any TLS certificate from the local service."`
	SecretFile  string        `placeholder:"F" help:"File with the signing secret to use instead of the stored one."`
	PrintSecret bool          `help:"Print the signing secret and exit."`
	Plain       bool          `help:"Print plain lines even in a terminal."`
}

// Run forwards events until ctx is done.
func (cmd *Command) Run(ctx context.Context, c *cli.IO) error {
	secret, key, err := cmd.signingSecret()
	if err != nil {
		return err
	}
	if cmd.PrintSecret {
		_, err := fmt.Fprintln(c.Out, secret)
		return err
	}
	sender, err := cmd.newSender(key)
	if err != nil {
		return cli.UsageError{Err: err}
	}
	poller := &poller{flags: cmd.RemoteFlags, queue: sender.queue, request: client.NewListener{
		Sources: cmd.Source, MessageTypes: cmd.Type, Since: cmd.Since, To: new(displayURL(sender.url)),
	}}
	if cmd.AsProvider {
		poller.request.AsProvider = &cmd.AsProvider
		sender.provider = &providerSigner{signedURL: cmd.SignedURL, api: poller.api.Load}
	}
	created, err := poller.start(ctx)
	if err != nil {
		return err
	}
	defer poller.stop(ctx)

	summary := summary{
		Listener: created.Listener, API: cmd.API, Secret: secret, SecretHeaders: created.SecretHeaders,
		Warnings: created.Warnings,
	}
	var output output
	if !cmd.JSON && !cmd.Plain && cli.Keyboard(c.Out, c.Err) != nil && os.Getenv("TERM") != "dumb" {
		output = newScreenOutput(c.Out, summary, sender.queue)
	} else {
		output = newLineOutput(c, cmd.JSON, summary)
	}
	poller.output = output
	sender.output = output

	running, stop := context.WithCancel(ctx)
	defer stop()
	group, running := errgroup.WithContext(running)
	group.Go(func() error { return poller.run(running) })
	group.Go(func() error { return sender.run(running) })
	group.Go(func() error {
		defer stop()
		return output.run(running)
	})
	err = group.Wait()
	if since, waiting := sender.queue.oldest(); waiting {
		fmt.Fprintf(c.Err, "Some events were not delivered. To get them, start again with --since %s\n",
			since.UTC().Format(time.RFC3339Nano))
	} else if poller.lost {
		fmt.Fprintf(c.Err, "The connection was down. To get the missed events, start again with --since %s\n",
			poller.resumeAt.UTC().Format(time.RFC3339Nano))
	}
	return err
}

// signingSecret returns the secret from --secret-file, or else the user's stored secret, and the key in it.
func (cmd *Command) signingSecret() (secret string, key []byte, err error) {
	given, err := cli.ReadSecret(cmd.SecretFile)
	if err != nil {
		return "", nil, err
	}
	path := cmd.SecretFile
	if given != nil {
		secret = *given
	} else {
		secret, path = profile.UserStore().SigningSecret(cmd.Token)
	}
	encoded, ok := strings.CutPrefix(secret, "whsec_")
	if key, err = base64.StdEncoding.DecodeString(encoded); !ok || err != nil || len(key) == 0 {
		return "", nil, fmt.Errorf("the signing secret in %s must be whsec_ followed by a key in base64", path)
	}
	return secret, key, nil
}

func (cmd *Command) newSender(key []byte) (*sender, error) {
	if (cmd.Port == "") == (cmd.To == "") {
		return nil, errors.New("name the local service once: as a port, such as inboxd listen 3000, or with --to URL")
	}
	if cmd.Timeout <= 0 {
		return nil, errors.New("--timeout must be more than 0")
	}
	if cmd.Since != nil && cmd.Since.After(time.Now()) {
		return nil, errors.New("--since must be in the past")
	}
	if cmd.SignedURL != "" && !cmd.AsProvider {
		return nil, errors.New("--signed-url needs --as-provider")
	}
	if err := inbox.CheckPublicURL(cmd.SignedURL); cmd.SignedURL != "" && err != nil {
		return nil, fmt.Errorf("--signed-url %w", err)
	}
	target, err := parseLocalURL(cmp.Or(cmd.To, cmd.Port))
	if err != nil {
		return nil, err
	}
	header, err := cli.ParseHeaders(cmd.Header)
	if err != nil {
		return nil, err
	}
	return &sender{
		url: target, key: key, header: header, timeout: cmd.Timeout, client: localClient(cmd.SkipVerify),
		queue: newEventQueue(),
	}, nil
}

var barePort = regexp.MustCompile(`^:?(\d+(/.*)?)$`)

// parseLocalURL accepts a URL, a URL without a scheme, or a port on localhost with an optional path.
func parseLocalURL(text string) (*url.URL, error) {
	if !strings.Contains(text, "://") {
		text = "http://" + barePort.ReplaceAllString(text, "localhost:$1")
	}
	u, err := url.Parse(text)
	if err != nil || (u.Scheme != "http" && u.Scheme != "https") || u.Hostname() == "" {
		return nil, errors.New("the local service must be a port or an http or https URL, such as " +
			"http://localhost:3000/hooks")
	}
	if port, err := strconv.ParseUint(u.Port(), 10, 16); u.Port() != "" && (err != nil || port == 0) {
		return nil, fmt.Errorf("the port must be from 1 to 65535, not %s", u.Port())
	}
	return u, nil
}

// displayURL returns a URL without the parts that may contain secrets, because other operators see it.
func displayURL(u *url.URL) string {
	return inbox.MaskHandlerURL((&url.URL{Scheme: u.Scheme, Host: u.Host, Path: u.Path}).String(), nil)
}

// summary describes a listener that has just started.
type summary struct {
	client.Listener
	API           string   `json:"api"`
	Secret        string   `json:"secret"`
	SecretHeaders bool     `json:"secret_headers"`
	Warnings      []string `json:"warnings,omitempty"`
}

// lines returns the summary as text.
func (s *summary) lines() []string {
	lines := []string{
		fmt.Sprintf("Forwarding %s to %s", subscription(s.Listener), cli.Untrusted(s.To)),
		"Signing secret: " + s.Secret,
	}
	if !s.SecretHeaders {
		lines = append(lines, "The provider's own signature and other secret headers need the role admin.")
	}
	for _, warning := range s.Warnings {
		lines = append(lines, "Warning: "+cli.Untrusted(warning).String())
	}
	return lines
}

// subscription describes the messages that a listener receives, such as "payment.* from shop".
func subscription(l client.Listener) string {
	describe := func(globs []string, all string) string {
		if slices.Contains(globs, "*") {
			return all
		}
		return cli.Untrusted(strings.Join(globs, ", ")).String()
	}
	return describe(l.MessageTypes, "all events") + " from " + describe(l.Sources, "all sources")
}

// output shows what happens. Its methods may be called concurrently.
type output interface {
	// run returns when ctx is done, when the user quits, or when writing fails.
	run(ctx context.Context) error
	// connected reports that the API at this URL answers again.
	connected(api string)
	// disconnected reports that the API has stopped answering, or that the reason has changed.
	disconnected(reason error)
	notice(text string)
	attempted(a *attempt)
}

// ListenersCommand is `inboxd listeners`.
type ListenersCommand struct{ cli.RemoteFlags }

// Run lists the listeners.
func (cmd *ListenersCommand) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	found, err := client.Read[client.ListenerList](api.ListListeners(ctx))
	if err != nil {
		return err
	}
	return cmd.Show(c, found, func(w io.Writer) {
		fmt.Fprintln(w, "NAME\tTOKEN\tRECEIVES\tTO\tSTATE")
		for _, l := range found.Items {
			state := "connected"
			if !l.Connected {
				state = "disconnected, expires at " + cli.Stamp(l.ExpiresAt)
			}
			fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\n", l.Name, cli.Untrusted(l.Owner), subscription(l), cli.Untrusted(l.To),
				state)
		}
	})
}
