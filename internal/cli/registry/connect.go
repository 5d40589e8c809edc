package registry

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/cli/apply"
	"github.com/inboxd/inboxd/internal/lib/shell"
)

// ConnectCommand is `inboxd connect`.
type ConnectCommand struct {
	cli.RemoteFlags
	Provider    string            `arg:"" help:"Provider for which your app was written, such as stripe. See inboxd providers list."`
	AppURL      string            `name:"to" required:"" type:"url" placeholder:"URL" help:"URL at which your app takes the provider's webhooks."`
	SecretFile  []string          `placeholder:"F" help:"File with the provider's secret, which your app also has; - reads standard input. You can add the secret later."`
	Name        string            `placeholder:"NAME" help:"Name of the source and the handler. The default is the provider's."`
	Source      string            `nonempty:"" placeholder:"NAME" help:"Existing source, to which only a handler is added, such as for a second app."`
	Variant     *string           `placeholder:"V" help:"Variant of the provider's sheet. The default is the recommended one."`
	Settings    string            `placeholder:"JSON" help:"Settings that the provider's sheet requires, as a JSON object."`
	APIKeyFile  string            `placeholder:"F" help:"File with the provider's API key, which turns the gap check on."`
	APIConfig   map[string]string `mapsep:"none" placeholder:"NAME=VALUE" help:"A value that the gap check needs besides the API key."`
	Concurrency *int              `placeholder:"N" help:"Maximum number of concurrent requests that each instance sends to your app. The default is 10."`
	DryRun      bool              `help:"Create nothing, and print the YAML for inboxd apply, without secrets."`
}

// Validate rejects invalid combinations of flags. kong calls it after parsing.
func (cmd *ConnectCommand) Validate() error {
	describesSource := cmd.SecretFile != nil || cmd.Variant != nil || cmd.Settings != "" || cmd.APIKeyFile != "" ||
		cmd.APIConfig != nil
	if cmd.Source != "" && describesSource {
		return errors.New("--source keeps the source's secrets and settings; change them with inboxd sources change")
	}
	return nil
}

func (cmd *ConnectCommand) handlerName() string { return cmp.Or(cmd.Name, cmd.Source, cmd.Provider) }

func (cmd *ConnectCommand) request() (client.ConnectRequest, error) {
	request := client.ConnectRequest{URL: cmd.AppURL, Concurrency: cmd.Concurrency, DryRun: &cmd.DryRun}
	if cmd.Source != "" {
		request.Source = client.NewSource{Name: cmd.Source, Provider: cmd.Provider}
		request.Handler = new(cmd.handlerName())
		return request, nil
	}
	flags := sourceFlags{
		Variant: cmd.Variant, Configuration: cmd.Settings, SecretFile: cmd.SecretFile,
		gapFlags: gapFlags{APIKeyFile: cmd.APIKeyFile, APIConfig: cmd.APIConfig},
	}
	in, err := flags.readFiles()
	request.Source = withFlags(client.NewSource{
		Name: cmd.handlerName(), Provider: cmd.Provider, Settings: in.Settings, Secrets: in.Secrets, APIKey: in.APIKey,
	}, &flags)
	return request, err
}

// Run creates the source and its handler, and prints what it chose.
func (cmd *ConnectCommand) Run(ctx context.Context, c *cli.IO) error {
	api, err := cmd.ConnectForSecrets(c)
	if err != nil {
		return err
	}
	request, err := cmd.request()
	if err != nil {
		return err
	}
	made, err := client.Read[client.Connected](api.ConnectProvider(ctx, request))
	switch refusal, refused := errors.AsType[*client.Error](err); {
	case refused && refusal.Status == http.StatusNotFound && cmd.Source == "":
		return errors.New("this server's release doesn't have connect. Upgrade the server first")
	case refused && refusal.Type == client.ProblemNameTaken:
		return fmt.Errorf("%w\n%s", err, cmd.waysOn(ctx, api, request.Source.Name))
	case err != nil:
		return err
	case made.Source.SecretWarning != nil:
		c.Warn(*made.Source.SecretWarning)
	}
	printWarnings(c, made.Warnings)
	switch {
	case cmd.DryRun && !cmd.JSON:
		if err := cmd.Show(c, nil, func(w io.Writer) { printChoices(w, "# ", made) }); err != nil {
			return err
		}
		return apply.ShowExport(c, cmd.PrintFlags, made.Configuration,
			"# Replace each *** with env:NAME, or enter it after inboxd apply.\n")
	case cmd.Source == "" || cmd.DryRun:
		return cmd.Show(c, made, func(w io.Writer) { printConnected(w, made, request.Source.Secrets) })
	}
	defer hintMissed(ctx, c, api, cmd.handlerName())
	return cmd.Show(c, made, func(w io.Writer) {
		fmt.Fprintf(w, "Created the handler %s for the source %s.\n\n", cmd.handlerName(), cmd.Source)
		printChoices(w, "  ", made)
		printChecks(w, cmd.handlerName())
	})
}

// waysOn returns the commands for what a user may have meant, if a name is taken.
func (cmd *ConnectCommand) waysOn(ctx context.Context, api *client.Client, source string) string {
	text, to := "Nothing was changed.", " --to "+shell.QuoteIfNeeded(cmd.AppURL)
	existing, err := client.Read[client.Source](api.GetSource(ctx, source))
	if err != nil || existing.Provider != cmd.Provider {
		return text + " Choose another --name."
	}
	add := "\n    inboxd connect " + cmd.Provider + " --source " + source
	h, err := client.Read[client.HandlerView](api.GetHandler(ctx, cmd.handlerName()))
	if err == nil && slices.Contains(h.Sources, source) {
		text += " To send the events to this URL instead:\n    inboxd handlers change " + h.Name + to + " --retry" +
			"\nTo send them to it as a second app:" + add + " --name NAME" + to
	} else {
		text += " To add a handler to the source:" + add + " --name NAME" + to
	}
	return text + "\nFor another account at the provider, choose another --name."
}

func printChoices(w io.Writer, prefix string, made client.Connected) {
	for _, c := range made.Choices {
		fmt.Fprintf(w, "%s%s: %s\t%s\n", prefix, cli.OneLine(c.Setting), cli.OneLine(c.Value), cli.OneLine(c.Reason))
	}
}

func printConnected(w io.Writer, made client.Connected, secrets []string) {
	source := made.Source
	fmt.Fprintf(w, "Created the source and the handler %s.\n\n", source.Name)
	printChoices(w, "  ", made)
	printSheetWarnings(w, source)
	printSourceURL(w, source, secrets...)
	if source.Access.PathToken {
		fmt.Fprintln(w, "It already has a path token, which is shown only once.")
	}
	fmt.Fprintf(w, "Edit your app's endpoint if the provider has one, so that its secret stays. For the provider's "+
		"steps, see: inboxd providers show %s\n", source.Provider)
	if source.SecretError != nil {
		fmt.Fprintf(w, "\nThe source accepts nothing until it has the provider's secret. Next, enter it:\n"+
			"    inboxd sources change %s --secret-file -\n", source.Name)
		return
	}
	printChecks(w, source.Name)
}

func printChecks(w io.Writer, handler string) {
	fmt.Fprintf(w, "\nNext, check the app and the installation:\n    inboxd handlers ping %s\n"+
		"    inboxd doctor --production\n", handler)
}
