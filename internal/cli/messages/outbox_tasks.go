package messages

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
)

// TasksCommand is `inboxd sources tasks`.
type TasksCommand struct {
	List    tasksList    `cmd:"" help:"List the events in a service's outbox that inboxd failed to import (parked tasks), oldest first."`
	Retry   tasksRetry   `cmd:"" help:"Try again to import parked tasks from a service's outbox."`
	Discard tasksDiscard `cmd:"" help:"Delete parked tasks from a service's outbox. Their events are never delivered."`
}

type tasksList struct {
	cli.RemoteFlags
	cli.PageFlags
	Source string `arg:""`
}

func (cmd *tasksList) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	found, err := parkedTasks(ctx, c, api, cmd.Source, cmd.PageFlags)
	if err != nil {
		return err
	}
	return cmd.Show(c, found, func(w io.Writer) {
		fmt.Fprintln(w, "ID\tCREATED\tTYPE\tBIZ KEY\tORDERING KEY\tRETRIES\tBYTES\tERROR")
		for _, t := range found.Items {
			fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%d\t%d\t%s\n", t.ID, cli.Stamp(t.CreatedAt),
				cli.Untrusted(t.MessageType), cli.OrDash(t.BizKey), cli.OrDash(t.OrderingKey),
				t.RetryCount, t.BodySize, cli.Untrusted(t.LastError))
		}
	})
}

func parkedTasks(
	ctx context.Context, c *cli.IO, api *client.Client, source string, pages cli.PageFlags,
) (cli.List[client.Task], error) {
	return cli.Collect(c, pages, func(cursor *string, limit int) ([]client.Task, *string, error) {
		page, err := client.Read[client.TaskList](api.ListTasks(ctx, source,
			&client.ListTasksParams{Cursor: cursor, Limit: &limit}))
		return page.Items, page.Next, err
	})
}

// tasksFlags select tasks, and give a reason for the audit log.
type tasksFlags struct {
	cli.RemoteFlags
	Source string   `arg:""`
	IDs    []string `arg:"" name:"id" optional:"" help:"Numbers of the tasks, as inboxd sources tasks list shows them."`
	All    bool     `help:"Select all parked tasks."`
	Reason *string  `placeholder:"TEXT" help:"Reason for this action, recorded in the audit log."`
	Note   *string  `placeholder:"TEXT" help:"Longer note on this action, recorded in the audit log."`
}

// Validate requires either task numbers or --all.
func (f *tasksFlags) Validate() error {
	if f.All == (len(f.IDs) > 0) {
		return errors.New("give either task numbers or --all")
	}
	return nil
}

func (f *tasksFlags) each(
	ctx context.Context, c *cli.IO,
	act func(api *client.Client, id string, why client.Reason) (*http.Response, error),
) error {
	api, err := f.Connect()
	if err != nil {
		return err
	}
	if f.All {
		found, err := parkedTasks(ctx, c, api, f.Source, cli.PageFlags{Limit: cli.MaxPage, All: true})
		if err != nil {
			return err
		}
		for _, t := range found.Items {
			f.IDs = append(f.IDs, t.ID)
		}
	}
	for _, id := range f.IDs {
		if _, err := client.Read[struct{}](act(api, id, client.Reason{Reason: f.Reason, Note: f.Note})); err != nil {
			return err
		}
	}
	return nil
}

type tasksRetry struct {
	tasksFlags
	WaitFlags
}

func (cmd *tasksRetry) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	// Only a parked task shows its message_id and its ordering key.
	before, err := parkedTasks(ctx, c, api, cmd.Source, cli.PageFlags{Limit: cli.MaxPage, All: true})
	if err != nil && cmd.Wait {
		return err
	}
	err = cmd.each(ctx, c, func(api *client.Client, id string, why client.Reason) (*http.Response, error) {
		return api.RetryTask(ctx, cmd.Source, id, why)
	})
	if err != nil {
		return err
	}
	retried := slices.DeleteFunc(before.Items, func(t client.Task) bool { return !slices.Contains(cmd.IDs, t.ID) })
	for _, t := range retried {
		if t.OrderingKey != nil {
			fmt.Fprintf(c.Err, "Task %s may arrive out of order: later events with the key %s have passed it.\n",
				t.ID, cli.OrDash(t.OrderingKey))
		}
	}
	if !cmd.Wait {
		return nil
	}
	return cmd.awaitTasks(ctx, c, api, retried)
}

// awaitTasks waits until each task is stored as a message or parked again, and then for the messages' first attempts.
func (cmd *tasksRetry) awaitTasks(ctx context.Context, c *cli.IO, api *client.Client, tasks []client.Task) error {
	var (
		stored  []string
		failure error
	)
	err := follow(ctx, c, cmd.WaitTimeout, func() (string, bool, error) {
		parked, err := parkedTasks(ctx, c, api, cmd.Source, cli.PageFlags{Limit: cli.MaxPage, All: true})
		for ; err == nil && len(tasks) > 0; tasks = tasks[1:] {
			if i := slices.IndexFunc(parked.Items, func(t client.Task) bool { return t.ID == tasks[0].ID }); i >= 0 {
				fmt.Fprintf(c.Err, "Task %s is parked again: %s\n", tasks[0].ID,
					cli.Untrusted(parked.Items[i].LastError))
				failure = cli.ExitError(1)
				continue
			}
			if tasks[0].MessageID == "" { // it can only be parked again, and the API refuses an empty filter
				return fmt.Sprintf("%d not relayed yet", len(tasks)), false, nil
			}
			params := &client.ListMessagesParams{Source: &cmd.Source, MessageID: &tasks[0].MessageID}
			found, err := client.Read[client.MessageList](api.ListMessages(ctx, params))
			if err != nil || len(found.Items) == 0 {
				return fmt.Sprintf("%d not relayed yet", len(tasks)), false, err
			}
			stored = append(stored, found.Items[0].ID)
		}
		return "", true, err
	})
	if err != nil {
		return err
	}
	return cmp.Or(cmd.awaitMessages(ctx, c, api, stored), failure)
}

type tasksDiscard struct{ tasksFlags }

func (cmd *tasksDiscard) Run(ctx context.Context, c *cli.IO) error {
	return cmd.each(ctx, c, func(api *client.Client, id string, why client.Reason) (*http.Response, error) {
		return api.DiscardTask(ctx, cmd.Source, id, why)
	})
}
