package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"

	"github.com/inboxd/inboxd/client"
)

type connectCommand struct {
	remoteFlags
	Provider    string            `arg:"" help:"Provider for which your app was written, such as stripe. See inboxd providers list."`
	AppURL      string            `name:"to" required:"" type:"url" placeholder:"URL" help:"URL at which your app takes the provider's webhooks."`
	SecretFile  []string          `placeholder:"F" help:"File with the provider's secret, which your app also has; - reads standard input. You can add the secret later."`
	Name        string            `placeholder:"NAME" help:"Name of the source and the handler. The default is the provider's."`
	Variant     *string           `placeholder:"V" help:"Variant of the provider's sheet. The default is the recommended one."`
	Settings    string            `placeholder:"JSON" help:"Settings that the provider's sheet requires, as a JSON object."`
	APIKeyFile  string            `placeholder:"F" help:"File with the provider's API key, which turns the gap check on."`
	APIConfig   map[string]string `mapsep:"none" placeholder:"NAME=VALUE" help:"A value that the gap check needs besides the API key."`
	Concurrency *int              `placeholder:"N" help:"Maximum number of concurrent requests that each instance sends to your app. The default is 10."`
	DryRun      bool              `help:"Create nothing, and print the YAML for inboxd apply, without secrets."`
}

func (cmd *connectCommand) Run(ctx context.Context, c *commandIO) error {
	api, err := cmd.connectForSecrets(c)
	if err != nil {
		return err
	}
	flags := sourceFlags{
		Variant: cmd.Variant, Configuration: cmd.Settings, SecretFile: cmd.SecretFile,
		gapFlags: gapFlags{APIKeyFile: cmd.APIKeyFile, APIConfig: cmd.APIConfig},
	}
	in, err := flags.readFiles()
	if err != nil {
		return err
	}
	made, err := client.Read[client.Connected](api.ConnectProvider(ctx, client.ConnectRequest{
		URL: cmd.AppURL, Concurrency: cmd.Concurrency, DryRun: &cmd.DryRun, Source: withFlags(client.NewSource{
			Name: cmp.Or(cmd.Name, cmd.Provider), Provider: cmd.Provider,
			Settings: in.Settings, Secrets: in.Secrets, APIKey: in.APIKey,
		}, &flags),
	}))
	switch refusal, refused := errors.AsType[*client.Error](err); {
	case refused && refusal.Status == http.StatusNotFound:
		return errors.New("this server's release doesn't have connect. Upgrade the server first")
	case refused && refusal.Type == client.ProblemNameTaken:
		return fmt.Errorf("%w\nNothing was changed. Choose another --name, or see what the existing one lacks with: "+
			"inboxd doctor --production", err)
	case err != nil:
		return err
	case made.Source.SecretWarning != nil:
		c.warn(*made.Source.SecretWarning)
	}
	printWarnings(c, made.Warnings)
	if !cmd.DryRun || cmd.JSON {
		return cmd.show(c, made, func(w io.Writer) { printConnected(w, made) })
	}
	if err := cmd.show(c, nil, func(w io.Writer) { printChoices(w, "# ", made) }); err != nil {
		return err
	}
	return cmd.showExport(c, made.Configuration, "# Replace each *** with env:NAME, or enter it after inboxd apply.\n")
}

func printChoices(w io.Writer, prefix string, made client.Connected) {
	for _, c := range made.Choices {
		fmt.Fprintf(w, "%s%s: %s\t%s\n", prefix, oneLine(c.Setting), oneLine(c.Value), oneLine(c.Reason))
	}
}

func printConnected(w io.Writer, made client.Connected) {
	source := made.Source
	fmt.Fprintf(w, "Created the source and the handler %s.\n\n", source.Name)
	printChoices(w, "  ", made)
	printSheetWarnings(w, source)
	printSourceURL(w, source)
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
	fmt.Fprintf(w, "\nNext, check the app and the installation:\n    inboxd handlers ping %s\n"+
		"    inboxd doctor --production\n", source.Name)
}
