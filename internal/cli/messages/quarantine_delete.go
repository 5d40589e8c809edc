package messages

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"

	"github.com/dustin/go-humanize/english"
	"golang.org/x/sync/errgroup"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/inbox"
)

// concurrentDeletes lets the deletions of a flood share their commits, and leaves connections for other operators.
const concurrentDeletes = 3

type quarantineDelete struct {
	cli.RemoteFlags
	IDs        []string `arg:"" optional:"" name:"id" help:"Numbers of the refused requests. Omit them with --source."`
	Source     string   `placeholder:"NAME" help:"Select the requests of this source. Needs --refused-for."`
	RefusedFor string   `placeholder:"REASON" help:"Select by the reason, such as different_body. Needs --source."`
	Yes        bool     `help:"Don't ask before deleting by source and reason. Without a terminal, that needs this flag."`
}

// Validate rejects invalid combinations of flags. kong calls it after parsing.
func (cmd *quarantineDelete) Validate() error {
	byNumber := len(cmd.IDs) > 0 && cmd.Source == "" && cmd.RefusedFor == ""
	byReason := len(cmd.IDs) == 0 && cmd.Source != "" && cmd.RefusedFor != ""
	if !byNumber && !byReason {
		return errors.New("give either request numbers, or both --source and --refused-for")
	}
	return nil
}

func (cmd *quarantineDelete) Run(ctx context.Context, c *cli.IO) error {
	api, err := cmd.Connect()
	if err != nil {
		return err
	}
	if len(cmd.IDs) == 0 {
		return cmd.deleteByReason(ctx, c, api)
	}

	for _, id := range cmd.IDs {
		if _, err := client.Read[struct{}](api.DeleteQuarantined(ctx, id)); err != nil {
			return err
		}
	}
	return nil
}

// deleteByReason deletes the requests that it has counted, and none that arrives later.
func (cmd *quarantineDelete) deleteByReason(ctx context.Context, c *cli.IO, api *client.Client) error {
	ids, err := cmd.find(ctx, api)
	if err != nil {
		return err
	}

	fmt.Fprintf(c.Err, "%s has %s refused for %s.\n", cmd.Source, countRequests(len(ids)), cmd.RefusedFor)
	if len(ids) == 0 {
		return fmt.Errorf("nothing was deleted. For the reasons, run: inboxd quarantine list --source %s", cmd.Source)
	}
	if err := cmd.confirm(ctx, c); err != nil {
		return err
	}

	deleted, err := deleteRequests(ctx, api, ids)
	if err != nil {
		return fmt.Errorf("deleted %d of %s; repeat the command for the rest: %w", deleted, countRequests(len(ids)), err)
	}
	fmt.Fprintf(c.Err, "Deleted %s.\n", countRequests(deleted))
	return nil
}

func countRequests(n int) string { return english.Plural(n, "request", "requests") }

// find returns the numbers of all requests with the source and the reason.
func (cmd *quarantineDelete) find(ctx context.Context, api *client.Client) (ids []string, _ error) {
	params := &client.ListQuarantineParams{Source: &cmd.Source, RefusedFor: &cmd.RefusedFor, Limit: new(500)}
	for more := true; more; more = params.Cursor != nil {
		page, err := client.Read[client.QuarantineList](api.ListQuarantine(ctx, params))
		if err != nil {
			return nil, err
		}

		for _, q := range page.Items {
			ids = append(ids, q.ID)
		}
		params.Cursor = page.Next
	}
	return ids, nil
}

// confirm fails unless the operator agrees to the deletion.
func (cmd *quarantineDelete) confirm(ctx context.Context, c *cli.IO) error {
	if cmd.Yes {
		return nil
	}

	risk := "These may be the only copies, and a deletion can't be undone."
	if cmd.RefusedFor == inbox.DifferentBody {
		risk = "inboxd has acknowledged them, so these are the only copies. A deletion can't be undone."
	}

	if c.Keyboard == nil {
		c.Keyboard = cli.Keyboard(c.Out, c.Err)
	}
	if c.Keyboard == nil || cmd.JSON {
		return cli.UsageError{Err: fmt.Errorf("nothing was deleted. %s Add --yes to delete them", risk)}
	}
	if !c.Confirm(ctx, risk+" Delete them?") {
		return errors.New("nothing was deleted")
	}
	return nil
}

// deleteRequests returns how many of the requests it has deleted. It skips those that have left the quarantine.
func deleteRequests(ctx context.Context, api *client.Client, ids []string) (int, error) {
	var deleted atomic.Int64
	group, running := errgroup.WithContext(ctx)
	group.SetLimit(concurrentDeletes)

	for _, id := range ids {
		if running.Err() != nil {
			break
		}
		group.Go(func() error {
			_, err := client.Read[struct{}](api.DeleteQuarantined(ctx, id))
			if cli.HasStatus(err, http.StatusNotFound) {
				return nil
			}
			if err == nil {
				deleted.Add(1)
			}
			return err
		})
	}

	err := group.Wait()
	return int(deleted.Load()), cmp.Or(err, ctx.Err())
}
