package registry

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"

	"github.com/dustin/go-humanize/english"

	"github.com/dustin/go-humanize"
)

type sourcesIndex struct {
	cli.RemoteFlags
	Name string `arg:""`
}

func (cmd *sourcesIndex) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	started, err := client.Read[client.Indexing](api.StartIndexing(ctx, cmd.Name))
	if err != nil {
		return err
	}
	return cmd.Show(c, started, func(w io.Writer) {
		fmt.Fprintln(w, "The stored messages are being indexed. To see the progress: inboxd sources get", cmd.Name)
	})
}

// printLookupKeys prints a source's lookup keys, and how far its stored messages are indexed.
func printLookupKeys(ctx context.Context, w io.Writer, api *client.Client, source client.Source) {
	keys := slices.Concat(source.LookupKeys, source.SheetLookupKeys)
	if len(keys) == 0 {
		return
	}
	fmt.Fprintf(w, "\nLookup keys: %s\n", cli.Untrusted(strings.Join(keys, " ")))
	i, err := client.Read[client.Indexing](api.GetIndexing(ctx, source.Name))
	counts := fmt.Sprintf("%s, %s of them with a value", english.Plural(int(i.Examined), "message", "messages"),
		humanize.Comma(i.WithValues))
	switch {
	case err != nil:
		fmt.Fprintf(w, "The state of the indexing is unknown: %v\n", err)
	case i.Error != nil:
		fmt.Fprintf(w, "Indexing the stored messages fails, and is retried: %s\n", cli.Untrusted(*i.Error))
	case i.Running && i.Reached == nil:
		fmt.Fprintln(w, "The stored messages are being indexed. To see the progress: inboxd sources get", source.Name)
	case i.Running:
		fmt.Fprintf(w, "The stored messages are being indexed: %s, back to %s.\n", counts, cli.Stamp(*i.Reached))
	case i.FinishedAt != nil:
		fmt.Fprintf(w, "The stored messages were indexed at %s: %s.\n", cli.Stamp(*i.FinishedAt), counts)
	}
}
