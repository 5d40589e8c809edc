package registry

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/cli/apply"
	"github.com/inboxd/inboxd/internal/core/defaults"
	"github.com/inboxd/inboxd/internal/feature/connect"
)

func warnOfConnection(c *cli.IO, made client.Connected) {
	if made.Source.SecretWarning != nil {
		c.Warn(*made.Source.SecretWarning)
	}
	printWarnings(c, made.Warnings)
}

// showDryRun prints a file for inboxd apply, with the reason for each setting in a comment.
func (cmd *ConnectCommand) showDryRun(c *cli.IO, made client.Connected) error {
	warnOfConnection(c, made)
	if err := cmd.Show(c, nil, func(w io.Writer) {
		for _, c := range made.Choices {
			fmt.Fprintf(w, "# %s: %s\t%s\n", cli.OneLine(c.Setting), cli.OneLine(c.Value), cli.OneLine(c.Reason))
		}
	}); err != nil {
		return err
	}
	return apply.ShowExport(c, cmd.PrintFlags, made.Configuration,
		"# Replace each *** with env:NAME, or enter it after inboxd apply.\n")
}

// showConnected prints the URL, what the app will get, the warnings and the next command. The output has two parts,
// because most warnings go to standard error.
func (cmd *ConnectCommand) showConnected(c *cli.IO, made client.Connected, secrets []string) error {
	if err := cmd.Show(c, nil, func(w io.Writer) {
		cmd.printCreated(w, made, secrets)
		if made.Summary != nil { // the schema makes it optional
			fmt.Fprintln(w, strings.ReplaceAll(cli.OneLine(*made.Summary), ". ", ".\n"))
		}
		fmt.Fprintf(w, "Requests at once: up to %d. For fewer: inboxd handlers change %s --concurrency N\n",
			mostRequests(made.Choices), cmd.handlerName())
		fmt.Fprintln(w, "Manual: docs/when-your-app-fails.md\nSettings: inboxd export")
		if cmd.Source == "" {
			printSheetWarnings(w, made.Source)
		}
	}); err != nil {
		return err
	}
	if len(made.Warnings) > 0 || made.Source.SecretWarning != nil {
		fmt.Fprintln(c.Err)
		warnOfConnection(c, made)
	}
	return cmd.Show(c, nil, func(w io.Writer) { cmd.printNext(w, made.Source) })
}

// mostRequests returns how many requests an instance can have in flight to the app.
func mostRequests(choices []client.ChosenSetting) (most int) {
	for _, c := range choices {
		if slices.Contains(defaults.SlotSettings, c.Setting) {
			slots, _ := strconv.Atoi(c.Value) // both are numbers
			most = max(most, slots)
		}
	}
	return most
}

func (cmd *ConnectCommand) printCreated(w io.Writer, made client.Connected, secrets []string) {
	if cmd.Source != "" {
		fmt.Fprintf(w, "Created the handler %s for the source %s.\n\n", cmd.handlerName(), cmd.Source)
		return
	}
	source := made.Source
	where, advice := whereToEnterURL(made.Choices)
	fmt.Fprintf(w, "Created the source and the handler %s.\n", source.Name)
	printURLToEnter(w, where, source, secrets)
	if source.Access.PathToken {
		fmt.Fprintln(w, "This URL is shown only once.")
	}
	fmt.Fprintf(w, "%s See: inboxd providers show %s\n\n", strings.ReplaceAll(advice, ". ", ".\n"), source.Provider)
}

func whereToEnterURL(choices []client.ChosenSetting) (where, advice string) {
	const keepPath = " --keep-path keeps a further path, unless the provider signs the path."
	advice = "Edit any existing endpoint at the provider, to keep its secret."
	for _, c := range choices {
		switch {
		case c.Setting != connect.URL:
		case c.Value == connect.FromApp:
			return "in your app", cli.OneLine(c.Reason) + keepPath
		default:
			advice += " " + cli.OneLine(c.Reason) + keepPath
		}
	}
	return "at the provider", advice
}

func (cmd *ConnectCommand) printNext(w io.Writer, source client.Source) {
	if cmd.Source == "" && source.SecretError != nil {
		fmt.Fprintf(w, "\nThe source accepts nothing until it has the provider's secret. Next, enter it:\n"+
			"    inboxd sources change %s --secret-file -\n", source.Name)
		return
	}
	fmt.Fprintf(w, "\nNext, run these checks:\n    inboxd handlers ping %s\n"+
		"    inboxd doctor --production\n", cmd.handlerName())
}
