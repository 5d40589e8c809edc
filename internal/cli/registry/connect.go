package registry

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/lib/shell"
)

// ConnectCommand is `inboxd connect`.
type ConnectCommand struct {
	cli.RemoteFlags
	Provider    string            `arg:"" help:"Provider for which your app was written, such as stripe. See inboxd providers list."`
	AppURL      string            `name:"to" required:"" type:"url" placeholder:"URL" help:"URL at which your app takes the provider's webhooks."`
	SecretFile  []string          `placeholder:"F" help:"File with the provider's secret, which your app also has; - reads standard input. You can add the secret later."`
	Name        string            `placeholder:"NAME" help:"Name of the source and the handler. The default is the provider's."`
	Source      string            `placeholder:"NAME" help:"Existing source, to which only a handler is added, such as for a second app."`
	Variant     *string           `placeholder:"V" help:"Kind of webhook, if inboxd providers show lists several. The default is the recommended one."`
	Settings    string            `placeholder:"JSON" help:"Settings that the provider requires, as a JSON object."`
	KeepPath    *bool             `help:"Accept a further path, such as a payment's id, and append it to --to."`
	APIKeyFile  string            `placeholder:"F" help:"File with the provider's API key, with which inboxd checks for events that never arrived."`
	APIConfig   map[string]string `mapsep:"none" placeholder:"NAME=VALUE" help:"A value that the check for missing events needs besides the API key."`
	Concurrency *int              `placeholder:"N" help:"Hard limit of concurrent requests from each instance."`

	MaxConcurrency *int `placeholder:"N" help:"Let that rise up to N in a backlog. By default, 10 rise to 64."`

	DryRun bool `help:"Create nothing, and print the YAML for inboxd apply, without secrets."`
}

// Validate rejects invalid combinations of flags. kong calls it after parsing.
func (cmd *ConnectCommand) Validate() error {
	describesSource := cmd.SecretFile != nil || cmd.Variant != nil || cmd.Settings != "" || cmd.APIKeyFile != "" ||
		cmd.APIConfig != nil || cmd.KeepPath != nil
	if cmd.Source != "" && describesSource {
		return errors.New("--source keeps the source's secrets and settings; change them with inboxd sources change")
	}
	return nil
}

func (cmd *ConnectCommand) handlerName() string { return cmp.Or(cmd.Name, cmd.Source, cmd.Provider) }

func (cmd *ConnectCommand) request() (client.ConnectRequest, error) {
	request := client.ConnectRequest{
		URL: cmd.AppURL, Concurrency: cmd.Concurrency, MaxConcurrency: cmd.MaxConcurrency, DryRun: &cmd.DryRun,
	}
	if cmd.Source != "" {
		request.Source = client.NewSource{Name: cmd.Source, Provider: cmd.Provider}
		request.Handler = new(cmd.handlerName())
		return request, nil
	}
	flags := sourceFlags{
		Variant: cmd.Variant, Configuration: cmd.Settings, SecretFile: cmd.SecretFile, KeepPath: cmd.KeepPath,
		APIKeyFile: cmd.APIKeyFile, APIConfig: cmd.APIConfig,
	}
	in, err := flags.readFiles()
	request.Source = withFlags(client.NewSource{
		Name: cmd.handlerName(), Provider: cmd.Provider, Settings: in.Settings, Secrets: in.Secrets, APIKey: in.APIKey,
	}, &flags)
	return request, err
}

// Run creates the source and its handler, and prints what to do next.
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
	case refused && refusal.Type == client.ProblemNameTaken:
		return fmt.Errorf("%w\n%s", err, cmd.waysOn(ctx, api, request.Source.Name))
	case err != nil:
		return err
	}
	if cmd.Source != "" && !cmd.DryRun {
		defer hintMissed(ctx, c, api, cmd.handlerName())
	}
	switch {
	case cmd.JSON:
		warnOfConnection(c, made)
		return cmd.Show(c, made, nil)
	case cmd.DryRun:
		return cmd.showDryRun(c, made)
	}
	return cmd.showConnected(c, made, request.Source.Secrets)
}

// waysOn returns the commands for what a user may have meant, if a name is taken.
func (cmd *ConnectCommand) waysOn(ctx context.Context, api *client.Client, source string) string {
	text := "Nothing was changed."
	to := " --to " + shell.QuoteIfNeeded(cmd.AppURL)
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
