package messages

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"

	"github.com/dustin/go-humanize/english"
)

// ErasuresCommand is `inboxd erasures`.
type ErasuresCommand struct {
	List   erasuresList   `cmd:"" help:"List erasures, newest first."`
	Get    erasuresGet    `cmd:"" help:"Show an erasure's counts, and the messages that it has left."`
	Cancel erasuresCancel `cmd:"" help:"Cancel a running erasure. Messages that it has already erased stay erased."`
}

type erasuresList struct {
	cli.RemoteFlags
	cli.PageFlags
}

func (cmd *erasuresList) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	found, err := cli.Collect(c, cmd.PageFlags, func(cursor *string, limit int) ([]client.Erasure, *string, error) {
		params := &client.ListErasuresParams{Cursor: cursor, Limit: &limit}
		page, err := client.Read[client.ErasureList](api.ListErasures(ctx, params))
		return page.Items, page.Next, err
	})
	if err != nil {
		return err
	}
	return cmd.Show(c, found, func(w io.Writer) { erasureTable(w, found.Items) })
}

type erasuresGet struct {
	cli.RemoteFlags
	ID   string `arg:"" help:"Number of the erasure, as inboxd erasures list shows it."`
	Wait bool   `help:"Wait for the erasure to end. Exits with status 1 unless it has searched all bodies and erased all matching messages."`
}

func (cmd *erasuresGet) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	erasure, err := client.Read[client.Erasure](api.GetErasure(ctx, cmd.ID))
	if err != nil {
		return err
	}
	if cmd.Wait {
		return awaitErasure(ctx, c, &cmd.RemoteFlags, api, erasure.ID)
	}
	return showErasure(c, cmd.PrintFlags, erasure)
}

type erasuresCancel struct {
	cli.RemoteFlags
	ID     string  `arg:"" help:"Number of the erasure, as inboxd erasures list shows it."`
	Reason *string `placeholder:"TEXT" help:"Reason for this action, recorded in the audit log."`
}

func (cmd *erasuresCancel) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	erasure, err := client.Read[client.Erasure](api.CancelErasure(ctx, cmd.ID, client.Reason{Reason: cmd.Reason}))
	if err != nil {
		return err
	}
	return showErasure(c, cmd.PrintFlags, erasure)
}

// awaitErasure waits for an erasure to end, and prints it. It fails unless all matching messages were erased. A body
// that couldn't be searched may match too.
func awaitErasure(ctx context.Context, c *cli.IO, f *cli.RemoteFlags, api *client.Client, id string) error {
	var e client.Erasure
	err := follow(ctx, c, 0, func() (progress string, done bool, err error) {
		e, err = client.Read[client.Erasure](api.GetErasure(ctx, id))
		progress = fmt.Sprintf("Erasure %s: %d searched, %d erased, %d left", id, e.Searched, e.Erased, e.Left)
		if e.Error != nil {
			progress = fmt.Sprintf("Erasure %s: %s", id, cli.OrDash(e.Error))
		} else if e.Searched == 0 {
			progress = fmt.Sprintf("Erasure %s waits for the leader, which must run this release", id)
		}
		return progress, e.Status != client.JobRunning, err
	})
	if err != nil {
		return fmt.Errorf("erasure %s continues, see `inboxd erasures get %[1]s`: %w", id, err)
	}
	if err := showErasure(c, f.PrintFlags, e); err != nil {
		return err
	}
	hasUnsearched := e.Unsearched != nil && *e.Unsearched > 0
	hasLeft := e.Left > 0 || len(e.LeftRequests) > 0 || e.NewMatches != nil || e.Skipped != nil
	if e.Status != client.JobDone || hasLeft || hasUnsearched {
		return cli.ExitError(1)
	}
	return nil
}

func showErasure(c *cli.IO, f cli.PrintFlags, e client.Erasure) error {
	return f.Show(c, e, func(w io.Writer) {
		erasureTable(w, []client.Erasure{e})
		if e.Left > 0 {
			why := "have unfinished deliveries. Erase again when those have finished, or add --discard-unfinished"
			if e.DiscardUnfinished {
				why = "had an attempt in flight. Erase again"
			}
			fmt.Fprintf(w, "Not erased: %s. These messages %s.\n", someNumbers(e.LeftMessages), why)
		}
		writeLeftRequests(w, "Not erased:", e.LeftRequests)
		if e.PartialMatches != nil {
			writePartial(w, "Not erased:", int(*e.PartialMatches), e.PartialMessages, e.PartialRequests)
		}
		if e.NewMatches != nil {
			fmt.Fprintf(w, "Not erased: %s that the confirmation didn't count. Erase again to include them.\n",
				english.Plural(int(*e.NewMatches), "new match", "new matches"))
		}
		if len(e.NewMessages) > 0 {
			fmt.Fprintf(w, "New messages: %s\n", someNumbers(e.NewMessages))
		}
		if e.Skipped != nil {
			fmt.Fprintf(w, "Skipped: %s that had changed since the confirmation.\n",
				english.Plural(int(*e.Skipped), "message", "messages"))
		}
		if e.Undecided > 0 {
			fmt.Fprintf(w, "The expression failed on %d of the %d searched, which were not selected.\n", e.Undecided, e.Searched)
		}
		writeUnsearched(w, e.Unsearched, e.UnsearchedDetail)
	})
}

func writeLeftRequests(w io.Writer, verb string, requests []string) {
	if len(requests) > 0 {
		fmt.Fprintf(w, "%s %s with the text or key, which the filter doesn't select.\n", verb,
			english.Plural(len(requests), "quarantined request", "quarantined requests"))
		writeRequestSteps(w, requests)
	}
}

// maxNamed is the number of messages that --messages takes.
const maxNamed = 500

// writePartial reports the n messages and requests that have the text only inside a longer word.
func writePartial(w io.Writer, verb string, n int, messages, requests []string) {
	if n == 0 {
		return
	}
	fmt.Fprintf(w, "%s %s in which the text is only a part of a longer word, number or address.\n", verb,
		english.Plural(n, "match", "matches"))
	if len(messages) > 0 {
		fmt.Fprintf(w, "  List the messages, and erase the customer's by number: inboxd messages list --messages %s\n",
			strings.Join(messages[:min(len(messages), maxNamed)], ","))
	}
	if len(requests) > 0 {
		writeRequestSteps(w, requests)
	}
}

func writeRequestSteps(w io.Writer, requests []string) {
	fmt.Fprintf(w, "  Quarantined: %s. Read each with `inboxd quarantine get N --body`, and remove the customer's with "+
		"`inboxd quarantine delete N`.\n", someNumbers(requests))
}

func erasureTable(w io.Writer, erasures []client.Erasure) {
	fmt.Fprintln(w, "ID\tCREATED\tBY\tREASON\tSTATUS\tSEARCHED\tERASED\tLEFT\tDISCARDED\tQUARANTINED\tERROR")
	for _, e := range erasures {
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%d\t%d\t%d\t%d\t%d\t%s\n", e.ID, cli.Stamp(e.CreatedAt),
			cli.Untrusted(e.By), cli.Untrusted(e.Reason), e.Status, e.Searched, e.Erased, e.Left, e.Discarded,
			e.Quarantined, cli.OrDash(e.Error))
	}
}
