package apply

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"

	"github.com/alecthomas/kong"
	"github.com/dustin/go-humanize/english"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/lib/configfile"
)

//go:generate sh -c "go run ../../../cmd/inboxd schema >../../../deploy/inboxd.schema.json"

// Command is `inboxd apply`.
type Command struct {
	cli.RemoteFlags
	Path        string  `arg:"" optional:"" name:"file" help:"YAML file, or a folder of them; - reads standard input."`
	File        string  `short:"f" placeholder:"FILE" help:"The same as the argument FILE."`
	DryRun      bool    `help:"Show the differences and change nothing. The exit status is 6 if there are any."`
	Prune       bool    `help:"Delete the sources and handlers that the same owner applied before and no longer lists."`
	Owner       string  `placeholder:"NAME" help:"Owner of the entries. --prune needs it, or the field owner in the file."`
	Reason      *string `placeholder:"TEXT" help:"The reason for the audit log, such as a commit's hash."`
	ShowSecrets bool    `help:"Print the signing secrets that are generated for new handlers."`

	DiscardUnfinished bool `help:"With --prune, also delete a handler that has a backlog, and a source whose quarantine has authentic requests."`
}

// Validate requires exactly one file. kong would keep only the last -f, and --prune would delete what the others list.
func (cmd *Command) Validate(k *kong.Context) error {
	files := 0
	for _, step := range k.Path {
		if step.Positional != nil || (step.Flag != nil && step.Flag.Name == "file") {
			files++
		}
	}
	switch {
	case cmp.Or(cmd.File, cmd.Path) == "":
		return errors.New("missing FILE")
	case files > 1:
		return errors.New("give only one FILE. To apply several, put them into a folder")
	case cmd.DiscardUnfinished && !cmd.Prune:
		return errors.New("--discard-unfinished is allowed only with --prune")
	}
	return nil
}

// Run sends the file to the API, and prints the changes.
func (cmd *Command) Run(ctx context.Context, c *cli.IO) error {
	file, err := readConfiguration(cmp.Or(cmd.File, cmd.Path), cmd.Owner, os.Getenv)
	if err != nil {
		return err
	}
	if cmd.Prune && !file.hasChosenOwner {
		return cli.UsageError{Err: errors.New("--prune needs an owner, or it could delete the entries of another " +
			"file with the same name. Choose a name that no other file uses, and add the field owner to the file. " +
			"If no instance applies that file at its start, you can give --owner NAME instead")}
	}
	api, err := cmd.Connect()
	if err != nil {
		return err
	}
	file.request.DryRun = &cmd.DryRun
	file.request.Prune = &cmd.Prune
	file.request.Reason = cmd.Reason
	if cmd.DiscardUnfinished {
		file.request.DiscardUnfinished = new(true)
	}
	applied, err := file.send(ctx, api)
	if err != nil {
		return err
	}
	hidden := 0
	for i, change := range applied.Changes {
		if change.Secret != nil && !cmd.ShowSecrets { // the output often goes to the log of a CI job
			applied.Changes[i].Secret = nil
			hidden++
		}
	}
	if cmd.JSON {
		err = cmd.Show(c, applied, nil)
	} else {
		err = writeApplied(c.Out, applied, cmd.DryRun)
	}
	file.writeNotes(c.Err, applied)
	if hidden > 0 {
		fmt.Fprintf(c.Err, "note: %s generated and not shown. To get one that a handler can verify with:\n"+
			"    inboxd handlers secrets rotate NAME --overlap 0s\n",
			english.Plural(hidden, "signing secret was", "signing secrets were"))
	}
	if err == nil && cmd.DryRun && len(applied.Changes) > 0 {
		return cli.ExitError(cli.ExitDifferences)
	}
	return err
}

// send applies the configuration through the API.
func (f *configuration) send(ctx context.Context, api *client.Client) (client.Applied, error) {
	f.spellProviders(func() []string { return remoteSheetNames(ctx, api) })
	applied, err := client.Read[client.Applied](api.ApplyConfiguration(ctx, f.request))
	refusal, answered := errors.AsType[*client.Error](err)
	_, wrongServer := errors.AsType[*cli.WrongServerError](err)
	switch {
	case err == nil || wrongServer:
	case answered && refusal.Status < http.StatusInternalServerError:
		err = f.locate(refusal)
	case f.request.DryRun == nil || !*f.request.DryRun:
		err = fmt.Errorf("%w\nEither all changes were stored or none. It is safe to run the command again", err)
	}
	return applied, err
}

func discardedBy(applied client.Applied) (n int64) {
	for _, change := range applied.Changes {
		if change.DiscardedDeliveries != nil {
			n += *change.DiscardedDeliveries
		}
	}
	return n
}

func deliveriesText(n int64) string {
	return english.Plural(int(n), "unfinished delivery", "unfinished deliveries")
}

// writeApplied prints the diff and its summary.
func writeApplied(w io.Writer, applied client.Applied, dryRun bool) error {
	for _, change := range applied.Changes {
		writeChange(w, change)
		fmt.Fprintln(w)
	}
	_, err := fmt.Fprintln(w, summaryOf(applied, dryRun))
	return err
}

func summaryOf(applied client.Applied, dryRun bool) string {
	if len(applied.Changes) == 0 {
		return "no differences"
	}
	counts := make(map[client.AppliedChangeAction]int)
	for _, change := range applied.Changes {
		counts[change.Action]++
	}
	format, discarded := "%d created, %d changed, %d deleted, %d unchanged", "; %s discarded"
	if dryRun {
		format, discarded = "dry run: %d to create, %d to change, %d to delete, %d unchanged", "; %s would be discarded"
	}
	summary := fmt.Sprintf(format,
		counts[client.AppliedCreate], counts[client.AppliedUpdate], counts[client.AppliedDelete], applied.Unchanged)
	if counts[client.AppliedDelete] > 0 {
		summary += fmt.Sprintf(discarded, deliveriesText(discardedBy(applied)))
	}
	return summary
}

// writeChange prints one change. The signs are in the first column, where tools for diffs colour them.
func writeChange(w io.Writer, change client.AppliedChange) {
	sign := map[client.AppliedChangeAction]string{client.AppliedCreate: "+", client.AppliedDelete: "-"}[change.Action]
	fmt.Fprintf(w, "%s %s %s", cmp.Or(sign, "~"), change.Kind, change.Name)
	switch {
	case change.DiscardedDeliveries != nil:
		fmt.Fprintf(w, " (discards %s)", deliveriesText(*change.DiscardedDeliveries))
	case change.Action == client.AppliedDelete:
		fmt.Fprint(w, " (its stored messages are still delivered)")
	}
	fmt.Fprintln(w)
	for _, f := range change.Fields {
		if f.Before != nil {
			fmt.Fprintf(w, "-     %s: %s\n", cli.Printable(f.Field), cli.Printable(*f.Before))
		}
		if f.After != nil {
			fmt.Fprintf(w, "+     %s: %s\n", cli.Printable(f.Field), cli.Printable(*f.After))
		}
	}
	if change.Secret != nil {
		fmt.Fprintf(w, "      signing secret, shown only once: %s\n", *change.Secret)
	}
}

// ExportCommand is `inboxd export`.
type ExportCommand struct{ cli.RemoteFlags }

const exportHeader = `# Sources and handlers of inboxd, for: inboxd apply FILE
# Omitted settings have their defaults. *** stands for a secret that is stored in inboxd.
`

// Run prints the sources and handlers.
func (cmd *ExportCommand) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	export, err := client.Read[client.Exported](api.ExportConfiguration(ctx))
	if err != nil {
		return err
	}
	for _, note := range export.Notes {
		fmt.Fprintf(c.Err, "warning: %s\n", cli.Printable(note))
	}
	return ShowExport(c, cmd.PrintFlags, export, exportHeader)
}

// ShowExport prints sources and handlers as a file for apply.
func ShowExport(c *cli.IO, f cli.PrintFlags, export client.Exported, header string) error {
	document := struct {
		Sources  []json.RawMessage `json:"sources"`
		Handlers []json.RawMessage `json:"handlers"`
	}{export.Sources, export.Handlers}
	var compact bytes.Buffer
	encoder := json.NewEncoder(&compact)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(document); err != nil {
		return err
	}

	escaped := configfile.Escape(compact.Bytes())
	if f.JSON {
		return f.Show(c, json.RawMessage(escaped), nil)
	}
	text, err := configfile.ToYAML(escaped)
	if err != nil {
		return err
	}
	// An empty line before each entry. No value spans lines, so this can't change one.
	text = bytes.ReplaceAll(text, []byte("\n  - name: "), []byte("\n\n  - name: "))
	text = bytes.ReplaceAll(text, []byte("s:\n\n"), []byte("s:\n"))
	text = bytes.Replace(text, []byte("\nhandlers:"), []byte("\n\nhandlers:"), 1)
	_, err = io.WriteString(c.Out, header+string(text))
	return err
}
