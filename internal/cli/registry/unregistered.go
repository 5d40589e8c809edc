package registry

import (
	"context"
	"fmt"
	"io"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

type sourcesUnregistered struct{ cli.RemoteFlags }

func (cmd *sourcesUnregistered) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	found, err := client.Read[client.UnregisteredList](api.ListUnregistered(ctx))
	if err != nil {
		return err
	}
	return cmd.Show(c, found, func(w io.Writer) {
		fmt.Fprintln(w, "PATH\tREASON\tREQUESTS\tFIRST\tLAST\tMETHOD\tCLIENT\tUSER AGENT\tLIKELY SOURCE")
		for _, p := range found.Items {
			fmt.Fprintf(w, "%s\t%s\t%d\t%s\t%s\t%s\t%s\t%s\t%s\n", cli.Untrusted(p.Path), p.Reason, p.Requests,
				cli.Stamp(p.FirstAt), cli.Stamp(p.LastAt), cli.Untrusted(p.Method), cli.Untrusted(p.Client),
				cli.Untrusted(p.UserAgent), cli.OrDash(p.Meant))
		}
	})
}

// maxHints limits how many unregistered paths the list of sources mentions.
const maxHints = 5

// hintUnregistered prints the paths that are probably mistyped in a provider's configuration.
func hintUnregistered(w io.Writer, paths []client.UnregisteredPath) {
	shown := 0
	for _, p := range paths {
		if !p.Likely {
			continue
		}
		shown++
		if shown > maxHints {
			fmt.Fprintln(w, "`inboxd sources unregistered` lists more such paths")
			return
		}
		if shown == 1 {
			fmt.Fprintln(w)
		}
		times := "once"
		if p.Requests > 1 {
			times = fmt.Sprintf("%d times, last", p.Requests)
		}
		fmt.Fprintf(w, "requests came to %s, %s at %s%s\n", cli.Untrusted(p.Path), times, cli.Stamp(p.LastAt),
			pathMistake(p))
	}
}

// pathMistake describes the probable mistake in a path.
func pathMistake(p client.UnregisteredPath) string {
	switch {
	case p.Meant == nil:
		return "; no source has this path"
	case p.Reason == inbox.SourceDisabled:
		return "; " + *p.Meant + " is disabled"
	case p.Reason == inbox.WrongPathToken:
		return "; the path token of " + *p.Meant + " is missing or wrong"
	case p.Reason == tally.FurtherPath, p.Reason == tally.InvalidPath:
		return "; " + inbox.Advice(p.Reason)
	}
	return "; did you mean " + *p.Meant + "?"
}
