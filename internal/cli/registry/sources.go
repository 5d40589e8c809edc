package registry

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"net/url"
	"path"
	"strconv"
	"strings"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/cli/messages"
	"github.com/inboxd/inboxd/internal/cli/status"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/saved"
	"github.com/inboxd/inboxd/internal/lib/shell"
)

// SourcesCommand is `inboxd sources`.
type SourcesCommand struct {
	List         sourcesList           `cmd:"" help:"List the sources."`
	Get          sourcesGet            `cmd:"" help:"Show a source, its URL and its health."`
	Create       sourcesCreate         `cmd:"" help:"Create a source, which receives the webhooks of one provider or reads a message queue."`
	Change       sourcesChange         `cmd:"" aliases:"update" help:"Change a source. Settings whose flags you omit stay unchanged."`
	Delete       sourcesDelete         `cmd:"" help:"Delete a source. Its stored messages are kept."`
	Test         sourcesTest           `cmd:"" help:"Send a signed test event to a source. Exits with status 1 if the source refuses it."`
	Index        sourcesIndex          `cmd:"" help:"Index a source's stored messages by its lookup keys again. A change of the keys does this by itself."`
	Unregistered sourcesUnregistered   `cmd:"" help:"List URL paths that received requests but match no source, such as a mistyped webhook URL."`
	Secrets      sourceSecretsCommand  `cmd:"" help:"Manage the secrets that verify a source's requests."`
	Tasks        messages.TasksCommand `cmd:"" help:"Manage parked tasks: events in a service's outbox table that inboxd failed to import."`
}

func sourceTable(w io.Writer, sources []client.Source) {
	fmt.Fprintln(w, "NAME\tPROVIDER\tVARIANT\tSECRETS\tACCESS\tMESSAGES KEPT\tOUTCOMES KEPT\tDUPLICATES DETECTED\t"+
		"ENABLED\tLAG\tHEALTH\tPROBLEM")
	for _, s := range sources {
		lag := "" // of the source's queue
		if s.QueueState != nil && s.QueueState.At != nil {
			lag = strconv.FormatInt(s.QueueState.Lag, 10)
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%d\t%s\t%s\t%s\t%s\t%t\t%s\t%s\n",
			s.Name, s.Provider, s.Variant, s.SecretCount, accessText(s.Access),
			days(s.MessageDays), days(s.OutcomeDays), days(s.KeyDays), s.Enabled, lag, status.HealthColumns(s.Health))
	}
}

// accessText summarizes the access rules that apply in addition to the provider's signature.
func accessText(a client.ShownAccess) cli.Untrusted {
	var needs []string
	if a.PathToken {
		needs = append(needs, "path token")
	}
	if a.Username != nil {
		needs = append(needs, "user "+*a.Username)
	}
	if len(a.Networks) > 0 {
		needs = append(needs, "from "+strings.Join(a.Networks, " "))
	}
	return cli.Untrusted(strings.Join(needs, ", "))
}

type sourcesList struct{ cli.RemoteFlags }

func (cmd *sourcesList) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	found, err := client.Read[client.SourceList](api.ListSources(ctx))
	if err != nil {
		return err
	}
	return cmd.Show(c, found, func(w io.Writer) {
		sourceTable(w, found.Items)
		// The error is ignored: a scoped token may not list unregistered paths.
		if unregistered, err := client.Read[client.UnregisteredList](api.ListUnregistered(ctx)); err == nil {
			hintUnregistered(w, unregistered.Items)
		}
	})
}

type sourcesGet struct {
	cli.RemoteFlags
	Name string `arg:""`
}

func (cmd *sourcesGet) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	found, err := client.Read[client.Source](api.GetSource(ctx, cmd.Name))
	if err != nil {
		return err
	}
	return cmd.Show(c, found, func(w io.Writer) {
		sourceTable(w, []client.Source{found})
		printSourceURL(w, found)
		printSheetWarnings(w, found)
		printLookupKeys(ctx, w, api, found)
		messages.PrintCompleteness(ctx, w, api, found)
		status.PrintHealth(w, found.Health)
	})
}

type sourcesTest struct {
	cli.RemoteFlags
	Name   string  `arg:""`
	Type   *string `placeholder:"T" help:"Message type, such as charge.refunded; by default the sheet's."`
	Reason *string `placeholder:"TEXT" help:"Reason for this action, recorded in the audit log."`
	Note   *string `placeholder:"TEXT" help:"Longer note on this action, recorded in the audit log."`
	consentFlags
}

func (cmd *sourcesTest) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	if !cmd.Yes {
		if err := confirmUnlessMock(ctx, c, api, cmd.Name, !cmd.JSON); err != nil {
			return err
		}
	}
	tested, err := client.Read[client.SourceTested](api.TestSource(ctx, cmd.Name, client.SourceTest{
		MessageType: cmd.Type, Reason: cmd.Reason, Note: cmd.Note,
	}))
	if err != nil {
		return err
	}
	err = cmd.Show(c, tested, func(w io.Writer) {
		switch tested.Result {
		case client.TestStored:
			fmt.Fprintf(w, "stored as message %s\n", strings.Join(tested.Messages, ", "))
		case client.TestDuplicate:
			fmt.Fprintf(w, "duplicate of message %s\n", strings.Join(tested.Messages, ", "))
		default:
			fmt.Fprintf(w, "refused for %s: %s\nThe provider would get the response %d %s\n",
				cli.OrDash(tested.RefusedFor), cli.OrDash(tested.Advice), tested.ResponseStatus,
				cli.Untrusted(tested.ResponseBody))
		}
		for _, remark := range tested.Remarks {
			fmt.Fprintln(w, cli.Pasteable(remark))
		}
	})
	if err == nil && tested.Result == client.TestRefused {
		err = cli.ExitError(1)
	}
	return err
}

// sourceFlags are a source's settings, except its name and provider. The field names must match those of the API's
// request types; see withFlags.
type sourceFlags struct {
	Variant       *string  `placeholder:"V" help:"Verification method, for providers that offer several. inboxd providers show lists the variants."`
	Configuration string   `name:"settings" placeholder:"JSON" help:"Provider-specific settings as a JSON object, without secrets. inboxd providers show lists them."`
	Queue         *string  `type:"url" placeholder:"URL" help:"URL of a queue to read messages from, such as amqps://host/vhost?queue=orders. The source then accepts no HTTP requests. Put the password in --credentials-file."`
	SecretFile    []string `placeholder:"F" help:"File that contains a secret for verifying the provider's requests; - reads standard input."`
	SecretRef     []string `placeholder:"REF" help:"Store a reference instead of the secret: env:NAME or file:/path. Each inboxd instance resolves it on its own machine."`
	BodyLimit     *int64   `placeholder:"N" help:"Maximum body size in bytes. 0 uses the server's limit, or the provider's known maximum if that is larger."`
	Enabled       *bool    `negatable:"" help:"Whether the source accepts messages."`

	PublicURL      *string  `allowempty:"" type:"url" placeholder:"URL" help:"Exact URL that the provider calls, if it is not the server's --public-url followed by /in/{source}. An empty value removes it."`
	AnswerDeadline *string  `placeholder:"D" help:"Respond with 503 if a message isn't stored within this time, such as 2500ms. Set it slightly below the provider's timeout. 0s uses the provider's default."`
	RateLimit      *float64 `placeholder:"N" help:"Maximum requests per second that each inboxd instance accepts for the source. Further requests get a 503. 0 means no limit."`
	RateBurst      *int     `placeholder:"N" help:"Number of requests that may arrive in a burst despite --rate-limit; 0 allows one second's worth."`
	SilentAfter    *string  `placeholder:"D" help:"Report a problem if the source accepts no request for this long, such as 24h; 0s disables the check."`
	MessageDays    *int     `placeholder:"N" help:"Number of days to keep messages; 0 keeps them forever. Messages with unfinished deliveries are kept longer."`
	OutcomeDays    *int     `placeholder:"N" help:"Number of days to keep delivery results and failed attempts. Must be at least --message-days."`
	KeyDays        *int     `placeholder:"N" help:"Number of days for which a repeated message is recognised as a duplicate. Must be at least --outcome-days."`

	LookupKeys   []string `name:"lookup-key" sep:"none" placeholder:"TEMPLATE" xor:"lookup" help:"A value by which inboxd lookup finds the source's messages, such as {json:data.object.metadata.order_id}. Repeat the flag for several keys. They add to the sheet's keys, and replace the previous list."`
	NoLookupKeys bool     `xor:"lookup" help:"Remove the source's own lookup keys."`

	TenantKey *string `allowempty:"" placeholder:"TEMPLATE" help:"Where a message names its tenant, such as {header:X-Shopify-Shop-Domain}. A handler's --tenant-rate applies to each tenant. A new source gets its sheet's key. An empty value removes it."`

	IgnoreUnrouted []string `sep:"none" placeholder:"GLOB" xor:"unrouted" help:"Don't warn when no handler subscribes to messages of this type. Repeat the flag for several types. The list replaces the previous one."`
	ReportUnrouted bool     `xor:"unrouted" help:"Clear the --ignore-unrouted list, so that all messages without a handler are reported again."`

	KeepPath *bool `help:"Accept a further path after the source's URL, such as a payment's id, and pass it on."`

	IgnoreDifferentBodies *bool `help:"Don't warn when a request has the id of a known message but a different body. Such requests are still kept in the quarantine."`

	gapFlags

	CredentialsFile string `placeholder:"F" help:"JSON file with the credentials for the source's message queue, in the API's format; - reads standard input. The content {} removes them."`

	From          []string `placeholder:"CIDR,…" help:"Accept requests only from these networks and IP addresses. The value any removes the restriction."`
	NewPathToken  bool     `xor:"path-token" help:"Generate a secret token that must be the last segment of the source's URL. It is printed only once. A new source that anybody could feed gets one by default."`
	PathTokenFile string   `xor:"path-token" placeholder:"F" help:"File with a secret token that must be the last segment of the source's URL; - reads standard input."`
	NoPathToken   bool     `xor:"path-token" help:"Require no secret token in the source's URL, even if anybody could then send it events."`
	Username      *string  `allowempty:"" placeholder:"U" help:"Require HTTP basic authentication with this user name. An empty value turns it off."`
	PasswordFile  string   `placeholder:"F" help:"File that contains the password for HTTP basic authentication; - reads standard input."`
	Overlap       *string  `placeholder:"D" help:"How long the old path token or password stays valid after you replace it, or the token after you remove it. The default is 24h."`
}

// AfterApply turns the flags that clear a list into empty lists. kong calls it after setting the flags.
func (f *sourceFlags) AfterApply() error {
	if f.ReportUnrouted {
		f.IgnoreUnrouted = []string{}
	}
	if f.NoLookupKeys {
		f.LookupKeys = []string{}
	}
	f.clearLists()
	return nil
}

// access returns the access rules that the flags set, or nil if they set none.
func (f *sourceFlags) access() (*client.Access, error) {
	access := &client.Access{Username: f.Username, Overlap: f.Overlap}
	switch {
	case len(f.From) == 1 && f.From[0] == "any":
		access.Networks = &[]string{}
	case len(f.From) > 0:
		access.Networks = &f.From
	}
	var err error
	switch {
	case f.NewPathToken:
		access.PathToken = new(rand.Text())
	case f.NoPathToken:
		access.PathToken = new("")
	default:
		access.PathToken, err = cli.ReadSecret(f.PathTokenFile)
	}
	if err == nil {
		access.Password, err = cli.ReadSecret(f.PasswordFile)
	}
	if err != nil || *access == (client.Access{}) {
		return nil, err
	}
	return access, nil
}

// sourceWithPath is a source together with its newly generated secret path.
type sourceWithPath struct {
	client.Source
	Path string `json:"path,omitempty"`
}

// printSource prints the source after it was created or changed.
func (f *sourceFlags) printSource(
	ctx context.Context, c *cli.IO, api *client.Client, remote *cli.RemoteFlags,
	now client.Source, access *client.Access,
) error {
	if now.SecretWarning != nil {
		c.Warn(*now.SecretWarning)
	}
	shown := sourceWithPath{Source: now}
	switch {
	case f.NewPathToken:
		shown.Path = "/in/" + now.Name + "/" + *access.PathToken
		if now.URL != nil {
			shown.URL = new(strings.TrimSuffix(*now.URL, inbox.HiddenPart) + *access.PathToken)
		}
	case now.Access.PathToken && now.URL != nil && !strings.HasSuffix(*now.URL, inbox.HiddenPart):
		shown.Path = "/in/" + now.Name + "/" + path.Base(*now.URL) // the server has generated the token
	}
	return remote.Show(c, shown, func(w io.Writer) {
		sourceTable(w, []client.Source{now})
		printSourceURL(w, shown.Source)
		if shown.Path != "" {
			fmt.Fprintf(w, "The path token is shown only once. The URL's path ends in %s\n", shown.Path)
		}
		if len(now.LookupKeys) > 0 {
			printLookupKeys(ctx, w, api, now)
		}
		printSheetWarnings(w, now)
	})
}

// printSourceURL prints the URL to configure at the provider, with a hint if it is a loopback URL. secrets are those
// that the user has just entered, because some providers can send theirs only as a part of the URL.
func printSourceURL(w io.Writer, source client.Source, secrets ...string) {
	printURLToEnter(w, "at the provider", source, secrets)
}

func printURLToEnter(w io.Writer, where string, source client.Source, secrets []string) {
	if source.URL == nil {
		return
	}
	line := "\nEnter this URL " + where + ": %s\n"
	switch name := source.SecretParameter; {
	case name == nil:
		fmt.Fprintf(w, line, cli.Untrusted(*source.URL))
	case len(secrets) == 1 && !inbox.Secret(secrets[0]).Reference():
		fmt.Fprintf(w, line, cli.Untrusted(*source.URL+"?"+url.Values{*name: secrets}.Encode()))
		fmt.Fprintln(w, "Warning: This URL contains the secret. Keep this output out of logs, such as those of a script.")
	default:
		fmt.Fprintf(w, line+"Replace SECRET with the source's secret.\n",
			cli.Untrusted(*source.URL+"?"+*name+"=SECRET"))
	}
	called, err := url.Parse(*source.URL)
	if err != nil {
		return
	}
	address, err := netip.ParseAddr(called.Hostname())
	if called.Hostname() != "localhost" && (err != nil || !address.IsLoopback()) {
		return
	}
	way := "open a tunnel to this address"
	if source.Provider == "stripe" {
		way = "run `stripe listen --forward-to " + shell.QuoteIfNeeded(*source.URL) + "`, which has its own signing secret"
	}
	fmt.Fprintf(w, "Only this machine can reach this URL. To receive the provider's webhooks, set a public address "+
		"with `inboxd serve --public-url`, or %s.\n", way)
}

func (f *sourceFlags) settings() (*json.RawMessage, error) {
	if f.Configuration == "" {
		return nil, nil
	}
	if !strings.HasPrefix(saved.Trim(f.Configuration), "{") {
		return nil, errors.New(`--settings takes a JSON object; to read a file, use --settings "$(cat settings.json)"`)
	}
	var settings json.RawMessage
	if err := saved.JSON([]byte(f.Configuration), &settings); err != nil {
		return nil, fmt.Errorf("--settings isn't JSON: %w", err)
	}
	return &settings, nil
}

// readFiles returns the parts of a request that can come from files. withFlags adds the others.
func (f *sourceFlags) readFiles() (in client.SourceChange, err error) {
	if in.Settings, err = f.settings(); err != nil {
		return in, err
	}
	if in.Secrets, err = cli.ReadSecrets(f.SecretFile, f.SecretRef); err != nil {
		return in, err
	}
	if in.Access, err = f.access(); err != nil {
		return in, err
	}
	if in.Credentials, err = readCredentials(f.CredentialsFile); err != nil {
		return in, err
	}
	in.APIKey, err = f.apiKey()
	return in, err
}

type sourcesCreate struct {
	cli.RemoteFlags
	sourceFlags
	gateway.CatalogSettings
	Name     string `arg:"" help:"Name of the new source. It becomes part of the webhook URL, /in/NAME."`
	Provider string `required:"" placeholder:"SHEET" help:"Provider whose signature scheme verifies the source's requests, such as stripe. See inboxd providers list."`
	Mock     bool   `help:"Create a source for testing with inboxd send. Its secrets are generated, and so is a public URL if the provider signs the URL. Requests from the real provider are refused."`
}

func (cmd *sourcesCreate) Run(ctx context.Context, c *cli.IO) error {
	api, err := cmd.ConnectForSecrets(c)
	if err != nil {
		return err
	}
	in, err := cmd.readFiles()
	if err != nil {
		return err
	}
	if cmd.Mock {
		if in.Settings, in.Secrets, err = cmd.mock(in.Settings, in.Secrets); err != nil {
			return err
		}
	}
	created, err := client.Read[client.Source](api.CreateSource(ctx, withFlags(client.NewSource{
		Name: cmd.Name, Provider: cmd.Provider, Settings: in.Settings, Secrets: in.Secrets,
		Access: in.Access, Credentials: in.Credentials, APIKey: in.APIKey,
	}, &cmd.sourceFlags)))
	if err != nil {
		return err
	}
	return cmd.printSource(ctx, c, api, &cmd.RemoteFlags, created, in.Access)
}

// mock generates the secrets, and the settings and public URL if the flags don't provide them.
func (cmd *sourcesCreate) mock(settings *json.RawMessage, secrets []string) (*json.RawMessage, []string, error) {
	if len(secrets) > 0 {
		return nil, nil, errors.New("--mock generates the secrets: omit --secret-file and --secret-ref")
	}
	catalog, err := cmd.Catalog()
	if err != nil {
		return nil, nil, err
	}
	variant := ""
	if cmd.Variant != nil {
		variant = *cmd.Variant
	}
	mock, err := catalog.Mock(cmd.Provider, variant)
	if err != nil {
		return nil, nil, err
	}
	for _, secret := range mock.Secrets {
		secrets = append(secrets, secret.Reveal())
	}
	if settings == nil && mock.Settings != nil {
		settings = &mock.Settings
	}
	if cmd.PublicURL == nil && mock.PublicURL != "" {
		cmd.PublicURL = &mock.PublicURL
	}
	return settings, secrets, nil
}

type sourcesChange struct {
	cli.RemoteFlags
	sourceFlags
	Name     string  `arg:""`
	Provider *string `placeholder:"SHEET" help:"Provider whose signature scheme verifies the source's requests, such as stripe. See inboxd providers list."`
}

func (cmd *sourcesChange) Run(ctx context.Context, c *cli.IO) error {
	api, err := cmd.ConnectForSecrets(c)
	if err != nil {
		return err
	}
	in, err := cmd.readFiles()
	if err != nil {
		return err
	}
	in.Provider = cmd.Provider
	now, err := client.Read[client.Source](api.ChangeSource(ctx, cmd.Name, withFlags(in, &cmd.sourceFlags)))
	if err != nil {
		return err
	}
	if err := cmd.printSource(ctx, c, api, &cmd.RemoteFlags, now, in.Access); err != nil {
		return err
	}
	if cmd.NewPathToken {
		fmt.Fprintln(c.Err, endOfFormerURL(now))
	}
	if in.Secrets != nil {
		messages.HintAcceptable(ctx, c, api, cmd.Name)
	}
	return nil
}

// endOfFormerURL says how long a source's URL works after it has got a new path token.
func endOfFormerURL(s client.Source) string {
	if until := s.Access.ReplacedUntil; until != nil && until.After(s.UpdatedAt) {
		return "The former URL works until " + cli.Stamp(*until) + ". Enter the new one at the provider before that."
	}
	return "The former URL now gets 404. Enter the new one at the provider immediately."
}

type sourcesDelete struct {
	cli.RemoteFlags
	Name              string `arg:""`
	DiscardUnfinished bool   `help:"Delete the source even if its quarantine has authentic requests. They can never be delivered afterwards."`
}

func (cmd *sourcesDelete) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	handlers := signingBacklogs(ctx, api, cmd.Name)
	discard := client.DiscardUnfinished(cmd.DiscardUnfinished)
	if _, err := client.Read[struct{}](api.DeleteSource(ctx, cmd.Name, discard)); err != nil {
		return err
	}
	fmt.Fprintln(c.Err, "Its messages are kept, but a handler of a new source with this name won't get them.")
	for _, name := range handlers {
		fmt.Fprintf(c.Err, "The handler %s has unfinished deliveries from it, so it keeps its secret until they have "+
			"finished. They are signed as long as the handler's URL stays the same, but later replays aren't.\n", name)
	}
	return nil
}

// days formats a retention period.
func days(n int) string {
	if n == 0 {
		return "forever"
	}
	return strconv.Itoa(n) + "d"
}
