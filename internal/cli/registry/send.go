package registry

import (
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/saved"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/providers"
)

// SendCommand is `inboxd send`.
type SendCommand struct {
	cli.APIFlags
	Token       string `type:"value" placeholder:"TOKEN" help:"API token. With it, the server signs the event, and send needs no database. --file needs the role admin."`
	DatabaseURL string `type:"url" placeholder:"URL" help:"URL of inboxd's PostgreSQL database. With it, send reads the source's secret, signs the event, and posts it over the network."`
	cli.PasswordFlags
	gateway.SecretSettings
	gateway.CatalogSettings
	Source string `arg:"" obvious:"" help:"Name of the source."`
	To     string `placeholder:"URL" help:"With --database-url: the base URL at which inboxd receives webhooks. The default is that of an instance running on this machine, or else http://127.0.0.1:8080."`
	Public string `name:"public-url" placeholder:"URL" help:"With --database-url: the server's --public-url. Needed if the provider signs the URL and the source has no public URL of its own."`
	Type   string `placeholder:"T" help:"Message type of the sample message, such as charge.refunded. The default depends on the provider."`
	File   string `short:"f" placeholder:"F" help:"Send this file as the body instead of a sample message; - reads standard input."`
	Count  int    `default:"1" help:"Number of messages to send. Each sample message gets a new ID."`
	Forge  bool   `help:"Sign with a wrong key, to check that the source responds with 401."`
	consentFlags
}

// needsConsent is false for a forged event, which reaches no handler.
func (cmd *SendCommand) needsConsent() bool { return !cmd.Yes && !cmd.Forge }

// Run sends the test messages, and prints the responses.
func (cmd *SendCommand) Run(ctx context.Context, c *cli.IO) error {
	if cmd.Count < 1 {
		return errors.New("--count must be 1 or more")
	}
	body, err := cmd.body()
	if err != nil {
		return err
	}
	prepare := cmd.throughDatabase
	if cmd.usesAPI() {
		prepare = cmd.throughAPI
	}
	send, err := prepare(ctx, c, body)
	if err != nil {
		return err
	}
	unexpected := 0
	for range cmd.Count {
		answer, err := send()
		if err != nil {
			return err
		}
		fmt.Fprintf(c.Out, "%s  %s\n", time.Now().Format(cli.ClockFormat), answer)
		if answer.asExpected(cmd.Forge) {
			continue
		}
		unexpected++
	}
	if unexpected > 0 {
		return cli.ExitError(1)
	}
	return nil
}

// sender sends one event.
type sender func() (SendResult, error)

// throughDatabase returns a function that signs one event with the source's stored secret, and posts it.
func (cmd *SendCommand) throughDatabase(ctx context.Context, c *cli.IO, body []byte) (sender, error) {
	verifier, source, err := gateway.LoadVerifier(
		ctx, cmd.DatabaseURL, &cmd.SecretSettings, &cmd.CatalogSettings, cmd.Source,
	)
	if err == nil && cmd.To == "" {
		cmd.To, err = cmd.listener(ctx)
	}
	if err == nil && cmd.needsConsent() && !providers.AreMockSecrets(source.Secrets) {
		err = confirmRealSource(ctx, c, cmd.Source, true)
	}
	if err != nil {
		return nil, err
	}
	path := "/in/" + cmd.Source
	if token := saved.Unquoted(source.PathToken().Reveal()); token != "" {
		path += "/" + token
	}
	return func() (SendResult, error) {
		signed, err := verifier.Sign(providers.Draft{
			Path: path, URL: source.URL(cmd.Public, path, ""), Body: body, MessageType: cmd.Type,
			Now: time.Now(), Forge: cmd.Forge,
		})
		if err != nil {
			return SendResult{}, err
		}
		if username, password := source.BasicAuth(); username != "" {
			basic := base64.StdEncoding.EncodeToString([]byte(username + ":" + password.Reveal()))
			signed.Header.Set("Authorization", "Basic "+basic)
		}
		return Post(ctx, cmd.To, signed)
	}, nil
}

func (cmd *SendCommand) body() ([]byte, error) {
	switch cmd.File {
	case "":
		return nil, nil
	case "-":
		return io.ReadAll(os.Stdin)
	}
	return os.ReadFile(cmd.File)
}

// listener returns the URL of the public listener of an instance on this machine.
func (cmd *SendCommand) listener(ctx context.Context) (string, error) {
	db, err := postgres.Open(ctx, cmd.DatabaseURL, 1)
	if err != nil {
		return "", err
	}
	defer db.Close()
	urls, err := db.Listeners(ctx, gateway.Hostname())
	return append(urls, "http://127.0.0.1:8080")[0], err
}

// SendResult is the gateway's response to a test message.
type SendResult struct {
	Status    int
	Message   string // the message's number
	Duplicate bool
	text      string // the response body, printed if the request was refused
	took      time.Duration
}

func (s SendResult) asExpected(forged bool) bool {
	if forged {
		return s.Status == http.StatusUnauthorized
	}
	return s.Status/100 == 2
}

func (s SendResult) String() string {
	text := fmt.Sprintf("%d %s in %s", s.Status, http.StatusText(s.Status), s.took.Round(100*time.Microsecond))
	switch {
	case s.Duplicate:
		text += ", duplicate of message " + s.Message
	case s.Message != "":
		text += ", stored as message " + s.Message
	case s.text != "":
		text += ", " + s.text
	}
	return text
}

// Post sends a signed request.
func Post(ctx context.Context, to string, signed *providers.Request) (SendResult, error) {
	url := strings.TrimSuffix(to, "/") + signed.Path
	if signed.RawQuery != "" {
		url += "?" + signed.RawQuery
	}
	request, err := http.NewRequestWithContext(ctx, signed.Method, url, bytes.NewReader(signed.Body))
	if err != nil {
		return SendResult{}, fmt.Errorf("create the request: %w", err)
	}
	request.Header = signed.Header.Clone()
	if request.UserAgent() == "" {
		request.Header.Set("User-Agent", inbox.TestUserAgent)
	}
	started := time.Now()
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return SendResult{}, fmt.Errorf("post to the source: %w; is inboxd running there?", err)
	}
	defer response.Body.Close()
	text, err := io.ReadAll(io.LimitReader(response.Body, 200))
	if err != nil {
		return SendResult{}, fmt.Errorf("read the response: %w", err)
	}
	return SendResult{
		Status: response.StatusCode, Message: response.Header.Get("Inbox-Message"),
		Duplicate: response.Header.Get("Inbox-Duplicate") != "",
		text:      cli.Printable(strings.TrimSpace(string(text))),
		took:      time.Since(started),
	}, nil
}
