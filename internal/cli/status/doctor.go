package status

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/shell"
	"github.com/inboxd/inboxd/internal/lib/startgate"
	"github.com/inboxd/inboxd/internal/part/doctor"
	"github.com/inboxd/inboxd/internal/part/postgres"
)

// DoctorCommand asks an instance for its findings. If that fails, it checks the database directly.
type DoctorCommand struct {
	cli.APIFlags
	Token       string `type:"value" placeholder:"TOKEN" help:"Token for the operators' API."`
	DatabaseURL string `type:"url" placeholder:"URL" help:"URL of inboxd's PostgreSQL database, which is checked directly if the API is unreachable."`
	cli.PasswordFlags
	gateway.SecretSettings
	cli.PrintFlags

	Production bool     `help:"Also report each missing safeguard, such as a spool or alerts."`
	Accept     []string `placeholder:"ID" xor:"decision" help:"Accept a finding of --production, which then is only a note."`
	Reopen     []string `placeholder:"ID" xor:"decision" help:"Undo --accept."`
}

// checkTimeout limits each step separately, so that later steps still run if a firewall drops packets.
const checkTimeout = 15 * time.Second

// findingsTimeout outlasts the wait of an instance that is migrating, whose answer then names that cause.
const findingsTimeout = startgate.Patience + 3*time.Second

// Run prints the findings.
func (cmd *DoctorCommand) Run(ctx context.Context, c *cli.IO) error {
	if len(cmd.Accept)+len(cmd.Reopen) > 0 {
		if err := cmd.decide(ctx); err != nil || !cmd.Production {
			return err
		}
	}
	status := 0
	found, err := cmd.fetchFindings(ctx)
	if err != nil {
		found = client.FindingList{Version: c.Version}
		findings := []inbox.Finding{cmd.explain(err)}
		if findings[0].Kind == tokenRefused {
			status = cli.ExitRefused
		}
		if cmd.DatabaseURL != "" {
			more, err := cmd.checkDatabase(ctx)
			if err != nil {
				more = []inbox.Finding{{
					Severity: inbox.SeverityError, Kind: "setting_wrong", Problem: "A setting can't be used: " + err.Error() + ".",
					Effect: "The database could not be checked.",
				}}
			}
			findings = append(findings, more...)
		}
		for _, f := range findings {
			shown := client.Finding{
				Severity: client.FindingSeverity(f.Severity), Kind: f.Kind,
				Source: cli.TextOrNil(f.Source), Handler: cli.TextOrNil(f.Handler),
				Problem: f.Problem, Effect: f.Effect, Commands: append([]string{}, f.Commands...),
				Cause: cli.TextOrNil(f.Cause), Needs: cli.TextOrNil(string(f.Needs)),
			}
			for _, other := range f.OtherCommands {
				shown.OtherCommands = append(shown.OtherCommands, client.OtherCommand(other))
			}
			for _, a := range f.Actions {
				shown.Actions = append(shown.Actions, client.FindingAction(a))
			}
			found.Items = append(found.Items, shown)
		}
	}
	if path := cmd.settingsFile(c); path != "" {
		for i := range found.Items {
			adviseSettingsFile(&found.Items[i], path)
		}
	}
	if err := cmd.Show(c, found, func(w io.Writer) { printFindings(w, found) }); err != nil {
		return err
	}
	if slices.ContainsFunc(found.Items, needsAttention) {
		status = max(status, 1)
	}
	if status > 0 {
		return cli.ExitError(status)
	}
	return nil
}

func (cmd *DoctorCommand) fetchFindings(ctx context.Context) (client.FindingList, error) {
	api, err := (&cli.RemoteFlags{APIFlags: cmd.APIFlags, Token: cmd.Token}).Connect()
	if err != nil {
		return client.FindingList{}, err
	}
	asking, cancel := context.WithTimeout(ctx, findingsTimeout)
	defer cancel()
	found, err := client.Read[client.FindingList](api.ListFindings(asking))
	if err == nil && cmd.Production {
		found.Items = append(found.Items, missingSafeguards(ctx, api)...)
	}
	if err == nil {
		found.Items = append(found.Items, probeURLs(ctx, api)...)
	}
	return found, err
}

// missingSafeguards reports a failure as a finding, so that the other findings can explain it.
func missingSafeguards(ctx context.Context, api *client.Client) []client.Finding {
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	missing, err := client.Read[client.FindingList](api.ListSafeguards(ctx))
	if err != nil {
		return []client.Finding{{
			Severity: client.SeverityWarning, Kind: "not_examined", Problem: "Could not check the safeguards: " + err.Error(),
			Effect: "The check needs the database, and an instance of this command's release.", Commands: []string{},
		}}
	}
	return missing.Items
}

// decide accepts or reopens findings.
func (cmd *DoctorCommand) decide(ctx context.Context) error {
	api, err := (&cli.RemoteFlags{APIFlags: cmd.APIFlags, Token: cmd.Token}).Connect()
	if err != nil {
		return err
	}
	for _, id := range append(cmd.Accept, cmd.Reopen...) {
		decision := client.Acceptance{ID: id, Accepted: new(len(cmd.Accept) > 0)}
		if _, err := client.Read[struct{}](api.AcceptFinding(ctx, decision)); err != nil {
			return err
		}
	}
	return nil
}

const maxProbedURLs = 3

// probeURLs checks whether the URLs that providers call are reachable from this machine. A DNS failure, an expired
// certificate or a proxy that can't reach inboxd would block providers too.
func probeURLs(ctx context.Context, api *client.Client) (found []client.Finding) {
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	sources, err := client.Read[client.SourceList](api.ListSources(ctx))
	if err != nil {
		return nil
	}
	tried := make(map[string]bool)
	for _, s := range sources.Items {
		if s.URL == nil || !s.Enabled {
			continue
		}
		baseURL, _, ok := strings.Cut(*s.URL, inbox.SourcePath(s.Name))
		if called, err := url.Parse(*s.URL); !ok && err == nil {
			baseURL = called.Scheme + "://" + called.Host
		}
		if tried[baseURL] || len(tried) == maxProbedURLs {
			continue
		}
		tried[baseURL] = true
		if _, problem := health.Probe(ctx, http.DefaultTransport, baseURL); problem != nil {
			found = append(found, client.Finding{
				Severity: client.SeverityWarning, Kind: "url_unreachable", Source: new(s.Name),
				Problem: fmt.Sprintf("The URL of the source %s can't be reached from this machine: %s.", s.Name, problem),
				Effect: "If its provider can't reach it either, no messages arrive. " +
					"The check passes with any status below 502, even a proxy's 403.",
				Commands: []string{"curl --verbose " + shell.QuoteIfNeeded(baseURL+"/healthz")},
			})
		}
	}
	return found
}

// tokenRefused is a kind of finding.
const tokenRefused = "token_refused"

// explain converts the error of an API request into a finding.
func (cmd *DoctorCommand) explain(err error) inbox.Finding {
	f := inbox.Finding{Severity: inbox.SeverityError}
	reason := strings.TrimSuffix(err.Error(), ".")
	refusal, refused := errors.AsType[*client.Error](err)
	wrongServer, isWrongServer := errors.AsType[*cli.WrongServerError](err)
	_, failed := errors.AsType[*net.OpError](err)
	switch {
	case isWrongServer, !refused && !failed && !errors.Is(err, context.DeadlineExceeded): // an invalid URL, or a TLS error
		f.Kind = "api_elsewhere"
		f.Problem = "inboxd's API can't be queried: " + reason + "."
		if isWrongServer {
			f.Problem = fmt.Sprintf("%s responds with %s and isn't inboxd's API, so the token was not sent.",
				wrongServer.URL, wrongServer.Status)
		}
		f.Effect = "Commands need the URL of inboxd's operators' listener: http:// followed by its --admin-listen " +
			"address, or https:// if it has a certificate."
		f.Commands = []string{"export INBOXD_API=URL"}
		return f
	case !refused:
		f.Kind = "api_away"
		f.Problem = "inboxd's API can't be reached: " + reason + "."
		f.Effect = "If no instance is running, providers get no response and nothing is delivered. If an instance " +
			"runs at another address, set INBOXD_API to its URL."
		f.Commands = []string{inbox.ServePlain.Command()}
		if !failed { // the connection was accepted, or packets are dropped
			f.Effect += " An instance without a spool doesn't answer until --migrate and --apply have ended, so " +
				"read its log before you start another."
		}
	case refusal.Status == http.StatusUnauthorized || refusal.Status == http.StatusForbidden:
		f.Kind = tokenRefused
		f.Problem = "inboxd's API refuses the token: " + reason + "."
		if cmd.Token == "" {
			f.Problem = "There is no token for inboxd's API."
		}
		f.Effect = "Commands that use the API will fail."
		f.Commands = []string{"export INBOXD_TOKEN=$(inboxd tokens create NAME)"}
	default:
		f.Kind = "api_failing"
		f.Problem = "inboxd's API responds with an error: " + reason + "."
		f.Effect = "Usually its database is unreachable, read-only or not migrated. An instance with a working spool " +
			"then keeps the requests there. Otherwise providers must retry them."
	}
	if cmd.DatabaseURL == "" {
		f.Effect += " Set INBOXD_DATABASE_URL to let inboxd doctor check the database directly."
	}
	return f
}

// checkDatabase runs the checks that an instance would run. It skips secret references, which only instances can
// resolve. Without a key, it also skips encrypted secrets.
func (cmd *DoctorCommand) checkDatabase(ctx context.Context) ([]inbox.Finding, error) {
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	secrets, err := cmd.Secrets()
	if err != nil {
		return nil, err
	}
	unseen := func(string) (inbox.Secret, error) { return "unseen", nil }
	secrets.Lookup = unseen
	secrets.LookupCredential = unseen
	db, err := postgres.Open(ctx, cmd.DatabaseURL, 1, postgres.WithSecrets(secrets))
	if err != nil {
		return nil, err
	}
	defer db.Close()
	store := doctor.Store(db)
	if secrets.Keys.Empty() {
		store = withoutKeys{db}
	}
	return doctor.Examine(ctx, store, nil, nil), nil
}

// withoutKeys hides secret errors, because no secret can be decrypted without a key.
type withoutKeys struct{ *postgres.DB }

func (s withoutKeys) Sources(ctx context.Context) ([]*inbox.Source, error) {
	list, err := s.DB.Sources(ctx)
	for _, source := range list {
		source.SecretFault = ""
	}
	return list, err
}

func (s withoutKeys) Handlers(ctx context.Context) ([]*inbox.Handler, error) {
	list, err := s.DB.Handlers(ctx)
	for _, handler := range list {
		handler.SecretFault = ""
	}
	return list, err
}

func needsAttention(f client.Finding) bool { return f.Severity != client.SeverityNote }

func printFindings(w io.Writer, found client.FindingList) {
	for i, f := range found.Items {
		if i > 0 {
			fmt.Fprintln(w)
		}
		printFinding(w, f)
	}
	if slices.ContainsFunc(found.Items, needsAttention) {
		return
	}
	if len(found.Items) > 0 {
		fmt.Fprintln(w)
	}
	fmt.Fprintf(w, "Nothing needs attention (checked by instance %s, release %s).\n",
		cli.Untrusted(found.Instance), cli.Untrusted(found.Version))
}
