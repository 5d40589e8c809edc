package registry

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/cli/messages"
	"github.com/inboxd/inboxd/internal/cli/status"
	"github.com/inboxd/inboxd/internal/lib/shell"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// HandlersCommand is `inboxd handlers`.
type HandlersCommand struct {
	List         handlersList          `cmd:"" help:"List the handlers."`
	Get          handlersGet           `cmd:"" help:"Show a handler and its health."`
	Create       handlersCreate        `cmd:"" help:"Create a handler, and print the secret that signs its deliveries. The secret is shown only once."`
	Change       handlersChange        `cmd:"" aliases:"update" help:"Change a handler. Settings whose flags you omit stay unchanged."`
	Delete       handlersDelete        `cmd:"" help:"Delete a handler. Its unfinished deliveries get the status DISCARDED."`
	Pause        handlersPause         `cmd:"" help:"Pause deliveries to a handler. Its messages stay queued until you resume it."`
	Resume       handlersResume        `cmd:"" help:"Resume deliveries to a paused handler, including the messages that were queued."`
	Secrets      handlerSecretsCommand `cmd:"" help:"Manage the secrets that sign deliveries to a handler."`
	Ping         handlersPing          `cmd:"" help:"Send a handler a test delivery. Exits with status 1 if it fails."`
	Blocked      handlersBlocked       `cmd:"" help:"For a handler that receives messages in order, list the ordering keys that are blocked by a failed delivery."`
	Tenants      handlersTenants       `cmd:"" help:"For a handler with a tenant rate, list the tenants that have waited longest."`
	Release      handlersRelease       `cmd:"" help:"Send the deliveries that a tenant has now without waiting for its rate. Its later messages are limited again."`
	DismissOrder handlersDismissOrder  `cmd:"" help:"End the findings order_broken and order_swapped without sending anything. A later break is reported again."`
	Try          handlersTry           `cmd:"" help:"Show which recent messages a handler with these filters would receive, and what a transform builds from them. Nothing is delivered."`
}

func handlerTable(w io.Writer, handlers []client.HandlerView) {
	fmt.Fprintln(w, "NAME\tURL\tSOURCES\tTYPES\tCONCURRENCY\tTIMEOUT\tRETRIES\tPAUSED\tHEALTH\tPROBLEM")
	for _, h := range handlers {
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%s\t%d\t%t\t%s\n",
			h.Name, handlerTarget(h), strings.Join(h.Sources, ","), cli.Untrusted(strings.Join(h.MessageTypes, ",")),
			handlerSlots(h), h.Timeout, h.MaxRetryCount, h.Paused, status.HealthColumns(h.Health))
	}
}

// handlerSlots returns the text of a handler's CONCURRENCY column.
func handlerSlots(h client.HandlerView) string {
	if h.MaxConcurrency != nil && *h.MaxConcurrency > h.Concurrency {
		return fmt.Sprintf("%d-%d", h.Concurrency, *h.MaxConcurrency)
	}
	return strconv.Itoa(h.Concurrency)
}

// handlerTarget returns the text of a handler's URL column.
func handlerTarget(h client.HandlerView) cli.Untrusted {
	if h.Pull != nil && *h.Pull {
		return "(pull)"
	}
	return cli.Untrusted(h.URL)
}

type handlersList struct{ cli.RemoteFlags }

func (cmd *handlersList) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	found, err := client.Read[client.HandlerList](api.ListHandlers(ctx))
	if err != nil {
		return err
	}
	if len(found.Items) > 0 { // in a list, the warnings are about the installation, and so the same for all
		defer printWarnings(c, found.Items[0].Warnings)
	}
	return cmd.Show(c, found, func(w io.Writer) { handlerTable(w, found.Items) })
}

// handlerCommand is the base of commands that print a handler's current state.
type handlerCommand struct {
	cli.RemoteFlags
	Name string `arg:""`
}

func (cmd *handlerCommand) run(c *cli.IO, call func(api *client.Client) (*http.Response, error)) error {
	api, err := cmd.Connect()
	if err != nil {
		return err
	}
	now, err := client.Read[client.HandlerView](call(api))
	if err != nil {
		return err
	}
	defer printWarnings(c, now.Warnings)
	return cmd.Show(c, now, func(w io.Writer) {
		handlerTable(w, []client.HandlerView{now})
		status.PrintHealth(w, now.Health)
	})
}

// printWarnings prints the warnings in a response of the API.
func printWarnings(c *cli.IO, warnings []string) {
	for _, warning := range warnings {
		fmt.Fprintf(c.Err, "Warning: %s\n", cli.OneLine(warning))
	}
}

type handlersGet struct{ handlerCommand }

func (cmd *handlersGet) Run(ctx context.Context, c *cli.IO) error {
	return cmd.run(c, func(api *client.Client) (*http.Response, error) { return api.GetHandler(ctx, cmd.Name) })
}

// handlerFlags are a handler's settings, except its name, URL and sources. The field names must match those of the
// API's request types; see withFlags.
type handlerFlags struct {
	MessageTypes      []string `name:"type" placeholder:"GLOB" help:"Message types that the handler receives, as names or globs such as order.*."`
	Expression        *string  `allowempty:"" placeholder:"CEL" help:"CEL expression that a message must also match, such as 'body.amount >= 10000'. An empty value removes it. Test it with inboxd handlers try."`
	Format            *string  `allowempty:"" placeholder:"SERVICE" help:"Send inboxd's notices in the format of slack, teams, discord or pagerduty. Use it with --source inboxd and --to-file. An empty value removes it."`
	Concurrency       *int     `placeholder:"N" help:"Concurrent requests per instance. Named alone, it is a hard limit."`
	MaxConcurrency    *int     `placeholder:"N" help:"Let that rise up to N in a backlog; 0 is off. Usually 64."`
	RateLimit         *float64 `placeholder:"N" help:"Maximum delivery attempts per second, across all inboxd instances; 0 means no limit."`
	Timeout           *string  `placeholder:"D" help:"Timeout of one attempt, such as 30s."`
	MaxRetryCount     *int     `placeholder:"N" help:"Retries before a delivery is parked. The default lasts four days."`
	BackoffBase       *string  `placeholder:"D" help:"Delay before the first retry."`
	BackoffCap        *string  `placeholder:"D" help:"Maximum delay between retries."`
	BackoffFactor     *float64 `placeholder:"N" help:"Factor by which the retry delay grows after each failure."`
	BackoffJitter     *float64 `placeholder:"N" help:"Largest random fraction that is added to each retry delay, from 0 to 1."`
	MaxAge            *string  `placeholder:"D" help:"Stop retrying a message that is older than this, and park it for an operator; 0s means no limit."`
	PermanentStatuses []int    `name:"permanent-status" placeholder:"N" help:"HTTP status codes that count as permanent failures. The delivery is parked for an operator instead of retried."`
	Late              *string  `placeholder:"HOW" enum:"ignore,mark,hold" help:"What to do with a message whose event is older than an already delivered event with the same ordering key: ignore delivers it normally, mark adds the header inbox-late, hold parks it for an operator."`
	Ordering          *string  `placeholder:"HOW" enum:"auto,none,key" help:"Delivery order: key delivers messages with the same ordering key one at a time, in the order received; auto does that for each source whose key names one object; none guarantees no order."`
	WhenParked        *string  `placeholder:"HOW" enum:"block,skip" help:"With an order, what happens to later messages with the same key when a delivery is parked: block makes them wait, skip delivers them anyway."`
	PassRejected      *bool    `help:"Let later messages pass one that keeps failing. Retry early after a recovery."`
	PassAfter         *string  `placeholder:"D" help:"With --pass-rejected, how long later messages wait after the app has rejected one, from 1s to 45s."`
	BreakerFailures   *int     `placeholder:"N" help:"Open the circuit breaker after this many failures; 0 disables it. While it is open, deliveries wait and only occasional trial attempts are sent."`
	BreakerAttempts   *int     `placeholder:"N" help:"Number of recent attempts among which --breaker-failures are counted; 0 counts consecutive failures."`
	BreakerPause      *string  `placeholder:"D" help:"How long an open circuit breaker waits before each trial attempt."`
	CredentialsFile   string   `placeholder:"F" help:"JSON file with the credentials that inboxd presents to the handler (headers, bearer, basic, oauth2, tls); - reads standard input. They replace all earlier ones. The content {} removes them."`

	Transform          *string `allowempty:"" placeholder:"CEL" help:"CEL expression that builds the JSON body to send, such as '{\"id\": body.id}'. An empty value removes it. Test it with inboxd handlers try --transform."`
	BodyForm           *string `placeholder:"FORM" enum:"provider,item" help:"How to send an event that arrived in a batch: provider sends a batch of one, in the provider's form; item sends the event alone."`
	AsProvider         *bool   `help:"Send each attempt as the provider would send it now: with its query, and signed again with the source's secret. Use it for an app that checks the provider's signature, password or token itself."`
	SignedURL          *string `allowempty:"" placeholder:"URL" help:"With --as-provider, the URL that the app expects in the signature of a provider that signs its URL, such as Twilio or Square. The default is the handler's URL. An empty value removes it."`
	TypeInURL          *bool   `help:"Replace {type} in the path of the handler's URL by each message's type, for an app with a route for each topic."`
	KeepAnswers        *bool   `help:"Store the first KB of successful HTTP responses too, to find errors that an app sends with the status 200."`
	CheckAnswer        *bool   `help:"With --as-provider, retry a 200 whose body asks the provider for a resend."`
	Pull               *bool   `help:"Let workers fetch its deliveries through the API, instead of --to."`
	PullEvery          *string `placeholder:"D" help:"With --pull, how often the workers come, such as 24h. Deliveries may wait that long before the handler counts as failing. 0s means all the time."`
	DefaultContentType *string `allowempty:"" placeholder:"TYPE" help:"Content-Type to send to the handler for messages that arrived without one. An empty value removes it."`

	Delay       *string  `placeholder:"D" help:"How long the first attempt waits after a message arrives, such as 5s; at most 24h. Replays and an operator's retries don't wait."`
	LatestOnly  *bool    `help:"Of the waiting deliveries with one source, tenant, type and object, send only the newest. This suits only events that carry a whole state, so --type must name each type, without globs."`
	TenantRate  *float64 `placeholder:"N" help:"Maximum delivery attempts per second for each tenant, across all inboxd instances; 0 means no limit. The source's --tenant-key says where the tenant is."`
	TenantBurst *int     `placeholder:"N" help:"Number of attempts that an idle tenant gets at once, despite --tenant-rate; 0 allows one second's worth."`

	Incidents                *bool `hidden:"" help:"No effect: every handler of notices gets incidents."`
	IgnoreExpressionFailures *bool `help:"Don't warn when the handler misses a message because --expression fails on it."`
}

type handlersCreate struct {
	cli.RemoteFlags
	handlerFlags
	Name      string   `arg:"" obvious:"" help:"Name of the new handler."`
	HandlerTo string   `type:"url" name:"to" placeholder:"URL" help:"URL to which the handler's messages are delivered."`
	Source    []string `required:"" placeholder:"NAME" help:"Sources whose messages the handler receives; * means all sources."`
	Paused    *bool    `help:"Create the handler paused. Its messages stay queued until you resume it."`
	toFileFlag
	sinceFlag
	messages.WaitFlags
}

// Validate rejects invalid combinations of flags. kong calls it after parsing.
func (cmd *handlersCreate) Validate() error {
	if pull := cmd.Pull != nil && *cmd.Pull; pull == (cmd.HandlerTo != "" || cmd.ToFile != "") {
		return errors.New("give either --to=URL or --pull; --to-file can replace --to")
	}
	if cmd.Wait && cmd.Since == nil {
		return errors.New("--wait needs --since")
	}
	return cmd.checkToFile(cmd.HandlerTo != "", &cmd.handlerFlags)
}

func (cmd *handlersCreate) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	credentials, err := readCredentials(cmd.CredentialsFile)
	if err != nil {
		return err
	}
	if cmd.ToFile != "" {
		if cmd.HandlerTo, err = cmd.readURL(cmd.Format, ""); err != nil {
			return err
		}
	}
	created, err := client.Read[client.CreatedHandler](api.CreateHandler(ctx, withFlags(client.NewHandler{
		Name: cmd.Name, URL: cmd.HandlerTo, Sources: cmd.Source, Paused: cmd.Paused, Credentials: credentials,
	}, &cmd.handlerFlags)))
	if err != nil {
		return err
	}
	err = cmd.Show(c, created, func(w io.Writer) {
		handlerTable(w, []client.HandlerView{created.Handler})
		if created.Handler.Format != nil { // its requests aren't signed
			fmt.Fprintf(w, "\nSend a test alert: inboxd handlers ping %s\n", cmd.Name)
			return
		}
		if created.Handler.Ordering == "key" {
			fmt.Fprintln(w, "\nThe handler keeps order: it gets the events of one ordering key one at a time.")
		} else if created.Handler.Ordering == "auto" {
			fmt.Fprintln(w, "\nIf a source's ordering key names one object, the handler gets its events one at a time.")
		}
		fmt.Fprintf(w, "\nSigning secret (shown only once): %s\n", created.Secret)
		if created.Handler.Pull != nil {
			fmt.Fprintln(w, pullTokenHint(ctx, api, &cmd.APIFlags, cmd.Name))
		}
	})
	if err != nil {
		return err
	}
	printWarnings(c, created.Handler.Warnings)
	if cmd.Since != nil {
		return cmd.deliverMissed(ctx, c, api, cmd.Name, cmd.WaitFlags)
	}
	hintMissed(ctx, c, api, cmd.Name)
	return nil
}

type handlersChange struct {
	handlerCommand
	handlerFlags
	HandlerTo *string  `type:"url" name:"to" placeholder:"URL" help:"URL to which the handler's messages are delivered."`
	Source    []string `placeholder:"NAME" help:"Sources whose messages the handler receives; * means all sources."`
	toFileFlag
	sinceFlag
	retryFlag
}

// Validate rejects invalid combinations of flags. kong calls it after parsing.
func (cmd *handlersChange) Validate() error {
	if cmd.Wait && !cmd.Retry && cmd.Since == nil {
		return errors.New("--wait needs --retry or --since")
	}
	return cmd.checkToFile(cmd.HandlerTo != nil, &cmd.handlerFlags)
}

func (cmd *handlersChange) Run(ctx context.Context, c *cli.IO) error {
	credentials, err := readCredentials(cmd.CredentialsFile)
	if err != nil {
		return err
	}
	if err := cmd.readToFile(ctx); err != nil {
		return err
	}
	err = cmd.run(c, func(api *client.Client) (*http.Response, error) {
		return api.ChangeHandler(ctx, cmd.Name, withFlags(client.HandlerChange{
			URL: cmd.HandlerTo, Sources: cmd.Source, Credentials: credentials,
		}, &cmd.handlerFlags))
	})
	if err != nil {
		return err
	}
	api, err := cmd.Connect()
	if err != nil {
		return err
	}
	// A new URL needs no hint, because it ends the waits by itself.
	changesRequest := cmd.Transform != nil || cmd.AsProvider != nil || cmd.SignedURL != nil || cmd.TypeInURL != nil ||
		cmd.BodyForm != nil
	if cmd.Retry || (changesRequest && cmd.HandlerTo == nil) {
		err = cmd.retryFailed(ctx, c, cmd.retryFlag, nil)
	}
	if cmd.Since != nil {
		return cmp.Or(err, cmd.deliverMissed(ctx, c, api, cmd.Name, cmd.WaitFlags))
	}
	if cmd.Source != nil || cmd.MessageTypes != nil || cmd.Expression != nil {
		hintMissed(ctx, c, api, cmd.Name)
	}
	return err
}

type handlersDelete struct {
	cli.RemoteFlags
	Name              string `arg:""`
	DiscardUnfinished bool   `help:"Delete the handler even if it has a backlog. Its unfinished deliveries are discarded."`
}

func (cmd *handlersDelete) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	only := &client.GetStatsParams{OnlyHandler: &cmd.Name}
	stats, _ := client.Read[client.Stats](api.GetStats(ctx, only)) // without a count, the advice is printed anyway
	discard := client.DiscardUnfinished(cmd.DiscardUnfinished)
	if _, err := client.Read[struct{}](api.DeleteHandler(ctx, cmd.Name, discard)); err != nil {
		return err
	}

	discarded := "Any unfinished deliveries are discarded."
	reference := cmd.Name
	at := slices.IndexFunc(stats.Handlers, func(h client.HandlerStats) bool { return !h.Deleted })
	if at >= 0 {
		reference = cmp.Or(stats.Handlers[at].Reference, reference)
		unfinished := status.BacklogSum(stats.Handlers[at].Backlog)
		switch {
		case unfinished.Count == 0:
			return nil
		case cmd.DiscardUnfinished:
			discarded = "Unfinished deliveries that are discarded: " + cli.FormatCount(unfinished) + "."
		default:
			discarded = "Attempts in flight may finish. Deliveries that stay unfinished are discarded."
		}
	}
	fmt.Fprintf(c.Err, "%s Their messages are kept for at least a week. To send them to a new handler, don't delete "+
		"their source, and run:\n    %s\n", discarded, tally.ReplayDiscards(reference, tally.NewHandler))
	return nil
}

type handlersPause struct {
	handlerCommand
	Reason *string `placeholder:"TEXT" help:"Reason for this action, recorded in the audit log."`
}

func (cmd *handlersPause) Run(ctx context.Context, c *cli.IO) error {
	return cmd.run(c, func(api *client.Client) (*http.Response, error) {
		return api.PauseHandler(ctx, cmd.Name, client.Reason{Reason: cmd.Reason})
	})
}

type handlersResume struct {
	handlerCommand
	Reason *string `placeholder:"TEXT" help:"Reason for this action, recorded in the audit log."`
	retryFlag
}

// Validate rejects invalid combinations of flags. kong calls it after parsing.
func (cmd *handlersResume) Validate() error {
	if cmd.Wait && !cmd.Retry {
		return errors.New("--wait needs --retry")
	}
	return nil
}

func (cmd *handlersResume) Run(ctx context.Context, c *cli.IO) error {
	var job *client.Job
	err := cmd.run(c, func(api *client.Client) (*http.Response, error) {
		if cmd.Retry {
			job = cmd.retryWhilePaused(ctx, c, api, cmd.Reason)
		}
		return api.ResumeHandler(ctx, cmd.Name, client.Reason{Reason: cmd.Reason})
	})
	if err != nil {
		return err
	}
	if job != nil {
		return cmd.awaitRetry(ctx, c, cmd.retryFlag, *job)
	}
	return cmd.retryFailed(ctx, c, cmd.retryFlag, cmd.Reason)
}

type handlersPing struct {
	cli.RemoteFlags
	Name string `arg:""`
}

func (cmd *handlersPing) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	ping, err := client.Read[client.Ping](api.PingHandler(ctx, cmd.Name))
	if err != nil {
		return err
	}
	err = cmd.Show(c, ping, func(w io.Writer) {
		switch {
		case !ping.OK:
			fmt.Fprintf(w, "failed after %s: %s: %s\n", ping.Duration, ping.Class, cli.OneLine(ping.Error))
		case ping.ResponseStatus != nil:
			fmt.Fprintf(w, "ok: answered %d in %s\n", *ping.ResponseStatus, ping.Duration)
		default: // a queue or a function has no status
			fmt.Fprintf(w, "ok: reached in %s\n", ping.Duration)
		}
		if ping.ResponseBody != "" {
			fmt.Fprintf(w, "%s\n", cli.Untrusted(cli.AnswerText(ping.ResponseBody)))
		}
		if ping.Note != nil {
			fmt.Fprintf(w, "%s\n", cli.Pasteable(*ping.Note))
		}
	})
	if err == nil && !ping.OK {
		err = cli.ExitError(1)
	}
	return err
}

type handlersBlocked struct {
	cli.RemoteFlags
	cli.PageFlags
	Name string `arg:""`
}

func (cmd *handlersBlocked) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	found, err := cli.Collect(c, cmd.PageFlags, func(cursor *string, limit int) ([]client.BlockedKey, *string, error) {
		params := &client.ListBlockedKeysParams{Cursor: cursor, Limit: &limit}
		page, err := client.Read[client.BlockedKeyList](api.ListBlockedKeys(ctx, cmd.Name, params))
		return page.Items, page.Next, err
	})
	if err != nil {
		return err
	}
	return cmd.Show(c, found, func(w io.Writer) {
		fmt.Fprintln(w, "SOURCE\tORDERING KEY\tDELIVERY\tCLAIM SEQ\tSTATUS\tRECEIVED\tWAITING\tERROR")
		name := cli.StatusesFor(c.Out)
		for _, k := range found.Items {
			fmt.Fprintf(w, "%s\t%s\t%s\t%d\t%s\t%s\t%s\t%s\n", k.Source, cli.Untrusted(k.OrderingKey), k.Delivery,
				k.ClaimSeq, name(string(k.Status)), cli.Stamp(k.ReceivedAt), cli.FormatCount(k.Waiting),
				cli.OrDash(k.LastError))
		}
	})
}

type handlersTry struct {
	cli.RemoteFlags
	Expression string   `arg:"" optional:"" help:"CEL expression to test, such as 'body.amount >= 10000'."`
	Source     []string `placeholder:"NAME" help:"Test messages of these sources. The default is all sources."`
	Type       []string `placeholder:"GLOB" help:"Message types that the handler would receive, as names or globs such as order.*."`
	Limit      *int     `placeholder:"N" help:"Number of recent messages to test, at most 200. The default is 50."`
	Transform  *string  `placeholder:"CEL" help:"Transform to test on the messages that match. Its input and output are shown for the newest of them."`
	Message    *string  `placeholder:"NUMBER" help:"Test only the message with this number, instead of recent messages."`
}

func (cmd *handlersTry) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	tried, err := client.Read[client.TriedSubscription](api.TrySubscription(ctx, client.Subscription{
		Sources: cmd.Source, MessageTypes: cmd.Type, Expression: &cmd.Expression, Limit: cmd.Limit,
		Transform: cmd.Transform, Message: cmd.Message,
	}))
	if err != nil {
		return err
	}
	defer printWarnings(c, tried.Warnings)
	return cmd.Show(c, tried, func(w io.Writer) {
		fmt.Fprintln(w, "MESSAGE\tRECEIVED\tSOURCE\tTYPE\tRESULT\tREASON")
		untransformed := 0
		for _, m := range tried.Items {
			if m.TransformError != nil {
				untransformed++
			}
			fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%s\n", m.Message, cli.Stamp(m.ReceivedAt), m.Source,
				cli.Untrusted(m.MessageType), m.Result, cli.OrDash(cmp.Or(m.Reason, m.TransformError)))
		}
		fmt.Fprintf(w, "\n%d matched, %d unmatched, %d failed\n", tried.Matched, tried.Unmatched, tried.Failed)
		if untransformed > 0 {
			fmt.Fprintf(w, "The transform fails on %d of the matched messages. Their deliveries would be parked.\n",
				untransformed)
		}
		messages.PrintTransformed(w, tried.Items)
	})
}

// pullTokenHint returns the sentence with the command that creates a token for a new pull handler. The command goes to
// the same installation, and has a name that no token has had.
func pullTokenHint(ctx context.Context, api *client.Client, flags *cli.APIFlags, handler string) string {
	tokens, err := client.Read[client.TokenList](api.ListTokens(ctx))
	name := handler
	for n := 2; slices.ContainsFunc(tokens.Items, func(t client.TokenView) bool { return t.Name == name }); n++ {
		name = fmt.Sprintf("%.55s-%d", handler, n)
	}
	command := fmt.Sprintf("inboxd tokens create %s --pull %s", name, handler)
	if cli.HasStatus(err, http.StatusForbidden) {
		return "Your token can't create tokens. " +
			"For its workers, ask an admin of all sources and handlers to run: " + command
	}
	for _, flag := range []string{"profile", "api"} {
		if value, ok := flags.Typed[flag]; ok {
			command += " " + shell.Flag("--"+flag, value)
		}
	}
	return "Create a token for its workers: " + command
}
